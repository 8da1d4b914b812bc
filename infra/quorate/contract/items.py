"""The table's items by id; `quorate.components.iam.policies` says who may read and write which."""

from __future__ import annotations

ITEM_KEY = "id"
"""The attribute by which the table finds an item."""

PLAN_ITEM = "plan"
CLAIM_ITEM = "claim"
EPOCH_ITEM = "epoch"
DISSOLVE_ITEM = "dissolve"
"""Written by an operator, never by a node: its attribute `cluster_id` names the swarm that is to end."""
REQUEST_ITEM = "request#change"
"""Written by operators alone, see `requests.py`."""
ANSWER_ITEM = "answer#change"
"""Written by the leader's steward alone."""
CHECK_ITEM = "request#check"
"""Written by operators alone, see `forecasts.py`."""
FORECAST_ITEM = "answer#check"
"""Written by the leader's steward alone."""
REPORT_ITEM = "report"
"""Written by the leader's steward alone, see `reports.py`."""
SCALING_ITEM = "report#scaling"
"""Written by the leader's steward alone, see `scaling_reports.py`."""
INVENTORY_ITEM = "inventory"
"""The last known local data of each node. Only the leader's steward reads and writes it."""
ROLL_ITEM = "request#roll"
"""Written by operators alone: a roll that is under way, with the size that its pool had before."""
HOLD_PREFIX = "hold#"
"""Before a pool's name: written by operators alone and read by the leader, see `pool_scaling.py`."""
ASKED_ITEMS = (REQUEST_ITEM, CHECK_ITEM)
LOOK_ITEMS = (PLAN_ITEM, CLAIM_ITEM, DISSOLVE_ITEM, ANSWER_ITEM, FORECAST_ITEM, *ASKED_ITEMS)
"""What the leader reads at each look."""

DOCUMENT = "document"
"""The attribute that holds a plan, a request or an answer, as one JSON text."""
REQUEST_ID = "request"
"""The attribute by which a request is compared and swapped."""
