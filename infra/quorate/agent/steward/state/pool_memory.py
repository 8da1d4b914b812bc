"""The memory of the rules in `autoscale/` that size pools. A new leader begins without any."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.contract.scaling_reports import ScaledPool
from quorate.placement.unneeded import UnneededNodes

FIRST_RETRY_SECONDS = 600.0
MAX_RETRY_SECONDS = 7200.0


@dataclass(frozen=True)
class Retry:
    """Exponential backoff: when the next attempt may start, and why the last one failed."""

    at: float = -math.inf
    delay: float = 0.0
    reason: str = ""

    def failed(self, now: float, reason: str) -> Retry:
        delay = min(MAX_RETRY_SECONDS, 2 * self.delay or FIRST_RETRY_SECONDS)
        return Retry(now + delay, delay, reason)


@dataclass(frozen=True)
class Rebalancing:
    """The state of zone rebalancing in one pool."""

    node: str = ""
    """The ID of the node being removed; empty between moves."""
    size: int = 0
    """The desired capacity before the move."""
    surge: bool = True
    """Whether the successor is launched first."""
    since: float = 0.0
    """When the move began; between moves, since when the pool has been unbalanced."""
    excess: float = math.inf
    """The imbalance before the move."""
    until: float = 0.0
    """The drain's deadline in seconds since 1970; 0 while the node is not being drained."""
    terminated: str = ""
    terminated_at: float = 0.0
    failure: str = ""
    undoing: bool = False
    """The move failed, and `node` is removed only to restore the pool's size."""
    searching: bool = False
    retry: Retry = Retry()


@dataclass(frozen=True)
class PoolMemory:
    """Moments are those of the monotonic clock, in seconds; `reported` and `notes` are for operators."""

    asked: Mapping[str, tuple[int, float]] = field(default_factory=dict)
    """By pool a desired capacity that its group does not show yet, and when it was asked for."""
    ended_at: Mapping[str, float] = field(default_factory=dict)
    """Instances whose end was asked for, and that their group still lists as staying."""
    expected_since: Mapping[str, float] = field(default_factory=dict)
    """Instances that have no labelled node yet."""
    waiting_since: Mapping[str, float] = field(default_factory=dict)
    """Pools that expect nodes: since they do, or since the last one joined."""
    refused_since: Mapping[str, float] = field(default_factory=dict)
    """Pools for which AWS reports a failed launch."""
    failed_at: Mapping[str, float] = field(default_factory=dict)
    """Pools, and when they last failed to deliver."""
    search: UnneededNodes = field(default_factory=UnneededNodes)
    unneeded_since: Mapping[str, float] = field(default_factory=dict)
    """The nodes of `search`, by id."""
    leaving: Mapping[str, float] = field(default_factory=dict)
    """Nodes that are being given back, each with the end of its time in seconds since 1970."""
    called_off: Mapping[str, str] = field(default_factory=dict)
    """Nodes that are to take tasks again, each with the reason."""
    reported: tuple[ScaledPool, ...] = ()
    notes: tuple[str, ...] = ()
    scale_in_retry: Mapping[str, Retry] = field(default_factory=dict)
    """Pools whose last scale-in drain failed."""
    rebalancing: Mapping[str, Rebalancing] = field(default_factory=dict)
