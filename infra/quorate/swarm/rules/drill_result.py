"""What `cluster drill` and `lab drill` measure during an outage, and how they judge it."""

from __future__ import annotations

from collections.abc import Iterable, Set
from dataclasses import asdict, dataclass
from typing import Any

from quorate.layout import quorum
from quorate.swarm.state.snapshot import Node

LEADER = "leader"
NO_LEADER = "no leader"
PREDICTION_SECONDS = 120.0
"""The time within which a predicted recovery happens."""
ELECTION_SECONDS = 60.0
"""The predicted time to a leader. A round takes up to 20 s, and a split vote needs another."""


@dataclass(frozen=True)
class DrillResult:
    """The predicted and observed outcome of one outage. A duration is None if its event did not happen.

    The first two durations start with the outage, and `seconds_to_recovery` starts at its end.
    `seconds_to_last_failure` is when the outage's last failed request was sent. `outage_seconds` is None if
    the outage lasted until the measurement was complete. `differences` has any further failed predictions.
    """

    lost: str
    predicted: str
    seen: str
    seconds_to_leader: float | None
    seconds_to_full_count: float | None
    failed_requests: int
    requests: int
    seconds_to_recovery: float | None = None
    seconds_to_last_failure: float | None = None
    outage_seconds: float | None = None
    differences: tuple[str, ...] = ()

    @property
    def is_short(self) -> bool:
        """Whether the outage ended before its services had to reach their counts."""
        return self.outage_seconds is not None and self.outage_seconds < PREDICTION_SECONDS

    @property
    def mismatches(self) -> tuple[str, ...]:
        """The differences between the outcome and the prediction."""
        if self.predicted != self.seen:
            return (f"predicted {self.predicted}, observed {self.seen}", *self.differences)
        if self.seen == LEADER and self.seconds_to_full_count is None and not self.is_short:
            return ("a service did not reach its predicted replica count", *self.differences)
        return self.differences

    @property
    def as_predicted(self) -> bool:
        return not self.mismatches

    def to_json(self) -> dict[str, Any]:
        return {**asdict(self), "differences": self.mismatches, "as_predicted": self.as_predicted}


def has_leader(nodes: Iterable[Node], lost: Set[str]) -> bool:
    """Return whether a leader and a quorum remain without the nodes that have these IDs."""
    members = [node for node in nodes if node.reachability is not None]
    alive = [node for node in members if node.reachable and node.id not in lost]
    return any(node.leader for node in alive) and len(alive) >= quorum(len(members))
