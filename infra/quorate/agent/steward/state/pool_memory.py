"""State of the pool autoscaling rules between passes. A new leader starts with empty state."""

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
        delay = 2 * self.delay if self.delay else FIRST_RETRY_SECONDS
        delay = min(delay, MAX_RETRY_SECONDS)
        return Retry(now + delay, delay, reason)


@dataclass(frozen=True)
class ZoneBalancing:
    """The state of zone balancing in one pool."""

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
class Surge:
    """The extra nodes of a fixed pool that has grown to get a node in a volume's zone."""

    size: int
    """The desired capacity to return to."""
    peak: int
    """The last desired capacity that the surge requested."""
    at: float
    """The time of that request."""
    shrinking: bool = False

    @property
    def label(self) -> str:
        return f"{self.size}/{self.peak}"


@dataclass(frozen=True)
class PoolMemory:
    """Pool autoscaler state. Times are monotonic seconds; `reported` and `notes` are shown to operators."""

    asked: Mapping[str, tuple[int, float]] = field(default_factory=dict)
    """By pool: a requested capacity that the group does not show yet, and the time of the request."""
    ended_at: Mapping[str, float] = field(default_factory=dict)
    """Instances whose termination was requested but is not yet visible in their group."""
    expected_since: Mapping[str, float] = field(default_factory=dict)
    """Instances that have no labelled node yet."""
    waiting_since: Mapping[str, float] = field(default_factory=dict)
    """Pools waiting for nodes. The timer restarts whenever a node joins."""
    refused_since: Mapping[str, float] = field(default_factory=dict)
    """Pools for which AWS reports a failed launch."""
    failed_at: Mapping[str, float] = field(default_factory=dict)
    """When each pool last failed to provide a node."""
    search: UnneededNodes = field(default_factory=UnneededNodes)
    unneeded_since: Mapping[str, float] = field(default_factory=dict)
    """When each node in `search` became unneeded, by node ID."""
    leaving: Mapping[str, float] = field(default_factory=dict)
    """Nodes being scaled in, with their drain deadlines in Unix time."""
    called_off: Mapping[str, str] = field(default_factory=dict)
    """Nodes whose scale-in was cancelled, with the reason."""
    reported: tuple[ScaledPool, ...] = ()
    notes: tuple[str, ...] = ()
    scale_in_retry: Mapping[str, Retry] = field(default_factory=dict)
    """Pools whose last scale-in drain failed."""
    rebalancing: Mapping[str, ZoneBalancing] = field(default_factory=dict)
    surges: Mapping[str, Surge] = field(default_factory=dict)
    surge_retry: Mapping[str, Retry] = field(default_factory=dict)
    """Pools whose last surge got no node in the volume's zone."""
    without_node: Mapping[str, str] = field(default_factory=dict)
    """By service name, why no node will come for its volume."""
