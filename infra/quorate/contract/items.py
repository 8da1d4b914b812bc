"""IDs of the DynamoDB items. `quorate.components.iam.policies` controls access to them."""

from __future__ import annotations

ITEM_KEY = "id"
"""The table's partition key."""

PLAN_ITEM = "plan"
CLAIM_ITEM = "claim"
EPOCH_ITEM = "epoch"
DISSOLVE_ITEM = "dissolve"
"""Written only by operators. Its `cluster_id` attribute identifies the swarm to dissolve."""
REQUEST_ITEM = "request#change"
"""Written only by operators; see `requests.py`."""
ANSWER_ITEM = "answer#change"
"""Written only by the leader's steward."""
CHECK_ITEM = "request#check"
"""Written only by operators; see `forecasts.py`."""
FORECAST_ITEM = "answer#check"
"""Written only by the leader's steward."""
REPORT_ITEM = "report"
"""Written only by the leader's steward; see `reports.py`."""
SCALING_ITEM = "report#scaling"
"""Written only by the leader's steward; see `scaling_reports.py`."""
INVENTORY_ITEM = "inventory"
"""The last known local data of each node. Written only by the leader's steward."""
ROLL_ITEM = "request#roll"
"""The roll in progress and the original size of its pool. Written only by operators."""
HOLD_PREFIX = "hold#"
"""Followed by a pool name. Written only by operators and read by the leader; see `pool_scaling.py`."""
REQUEST_ITEMS = (REQUEST_ITEM, CHECK_ITEM)
POLLED_ITEMS = (PLAN_ITEM, CLAIM_ITEM, DISSOLVE_ITEM, ANSWER_ITEM, FORECAST_ITEM, *REQUEST_ITEMS)
"""The items that the leader reads on every poll."""

DOCUMENT = "document"
"""The attribute that stores a plan, request or response as a JSON string."""

STACK_TAGS = "tags"
"""The plan item's attribute with the stack's `tags` as JSON. Older stewards would warn about a new key."""
