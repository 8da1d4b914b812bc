"""The timers and counters that the leader keeps between passes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Literal

from quorate.agent.steward.state.awaited_successor import AwaitedSuccessor
from quorate.agent.steward.state.pool_memory import PoolMemory


@dataclass(frozen=True)
class Memory:
    """State carried between passes. Times are seconds on the monotonic clock.

    Each `*_since` field records when a condition was first observed. An entry is dropped when a poll no
    longer observes the condition. `poll_gaps.py` handles failed polls.

    `fit_since` is keyed by the "node/instance" pairs eligible for promotion, and `widened_since` by service.
    `terminating_since`, `interrupted_since`, `launching_since` and `silent_since` are keyed by instance.
    Unless noted, the others are keyed by node ID. `heartbeat_at` and `marked_at` record when an instance last
    received a termination hook heartbeat or was marked unhealthy.
    """

    arrived_since: Mapping[str, float] = field(default_factory=dict)
    fit_since: Mapping[str, float] = field(default_factory=dict)
    gone_since: Mapping[str, float] = field(default_factory=dict)
    launching_since: Mapping[str, float] = field(default_factory=dict)
    leading_since: Mapping[str, float] = field(default_factory=dict)
    silent_since: Mapping[str, float] = field(default_factory=dict)
    stuck_since: Mapping[str, float] = field(default_factory=dict)
    terminating_since: Mapping[str, float] = field(default_factory=dict)
    interrupted_since: Mapping[str, float] = field(default_factory=dict)
    unfinished_since: Mapping[str, float] = field(default_factory=dict)
    widened_since: Mapping[str, float] = field(default_factory=dict)
    heartbeat_at: Mapping[str, float] = field(default_factory=dict)
    marked_at: Mapping[str, float] = field(default_factory=dict)
    moves: Mapping[str, int] = field(default_factory=dict)
    """The number of move attempts in the current drain, by service ID."""
    pools: PoolMemory = field(default_factory=PoolMemory)
    unregistered_since: Mapping[str, float] = field(default_factory=dict)
    """Load balancer targets that are missing from their target group, as "target group/instance"."""
    zone_polled_at: Mapping[str, float] = field(default_factory=dict)
    """When each zone's instances were last read successfully."""
    replacing_since: Mapping[str, float] = field(default_factory=dict)
    """Replacements that delay the end of a move: by task, or by service if it is halted or aborted."""
    awaited_successors: Mapping[str, AwaitedSuccessor] | None = None
    """By pool; None until this leader's first complete poll."""
    kept_at: Mapping[str, float] = field(default_factory=dict)
    """When each former manager was last kept for its services, by instance."""
    resumed_at: Mapping[str, float] = field(default_factory=dict)
    """When each pool stopped waiting for a successor, if that was recent."""
    grace_since: Mapping[str, float] = field(default_factory=dict)
    """The timers of `membership/demotion_grace.py`, by condition."""
    unreported_since: Mapping[str, float] = field(default_factory=dict)
    """The instances whose sampler has never returned an inventory."""
    spread_moves: Mapping[str, int] = field(default_factory=dict)
    """The tasks that `autoRebalance` has moved in its current attempt, by service ID."""


Since = Literal[
    "arrived_since",
    "fit_since",
    "gone_since",
    "launching_since",
    "leading_since",
    "silent_since",
    "stuck_since",
    "terminating_since",
    "interrupted_since",
    "unfinished_since",
    "widened_since",
    "replacing_since",
    "unregistered_since",
    "grace_since",
    "unreported_since",
]
