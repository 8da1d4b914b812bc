"""Reason codes of the steward's membership actions and notes."""

from __future__ import annotations

from enum import StrEnum

MANAGER_KEPT = "manager-kept"
"""The code of the warning about a former manager that keeps its disk. Its subject is the instance ID."""


class MembershipCode(StrEnum):
    """Programs compare these; the accompanying text may change."""

    # Why the steward acts
    SLOT_VACANT = "slot-vacant"
    DEPARTING = "departing"
    REQUESTED = "requested"
    INSTANCE_GONE = "instance-gone"
    UNRESPONSIVE = "unresponsive"
    TERMINATING = "terminating"
    RETAINED = "retained"
    PROMOTION_FAILED = "promotion-failed"
    ORPHANED_VOTER = "orphaned-voter"
    PROMOTED_WORKER = "promoted-worker"
    JOIN_INTERRUPTED = "join-interrupted"
    LAUNCH_HOOK_PENDING = "launch-hook-pending"
    MIXED_ENGINES = "mixed-engines"
    AWS_UNREACHABLE = "aws-unreachable"
    TEARDOWN = "teardown"

    # Why it waits
    AWAITING_SUCCESSOR = "awaiting-successor"
    AWAITING_LOG = "awaiting-log"
    SUCCESSOR_UNTESTED = "successor-untested"
    ROLE_CHANGING = "role-changing"
    QUEUED = "queued"
    DRAINING = "draining"
    QUORUM_AT_RISK = "quorum-at-risk"
    ZONE_OUTAGE = "zone-outage"
    DRILL = "drill"
    REPLACEMENT_PAUSED = "replacement-paused"
    AWS_UNKNOWN = "aws-unknown"

    # Why it may need an operator
    ENGINE_DOWNGRADE = "engine-downgrade"
    SUCCESSOR_REJECTED = "successor-rejected"
    TERMINATION_BLOCKED = "termination-blocked"
    LAUNCH_SUSPENDED = "launch-suspended"
    SLOT_CONFLICT = "slot-conflict"
    WRONG_ZONE = "wrong-zone"
    IDENTITY_CONFLICT = "identity-conflict"
    UNMANAGED_NODE = "unmanaged-node"
    FOREIGN_CLAIM = "foreign-claim"
    TEARDOWN_UNCONFIRMED = "teardown-unconfirmed"
