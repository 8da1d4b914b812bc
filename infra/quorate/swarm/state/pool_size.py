"""The size of a pool's Auto Scaling group, and the changes that the group allows.

Both `quorate cluster scale` and the leader check this before draining a node for termination.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import Failed

ENDED = frozenset({"Successful", "Failed", "Cancelled"})
"""The final status codes of a scaling activity."""


@dataclass(frozen=True)
class PoolSize:
    """The current state of a pool's group.

    `instances`: lifecycle states by instance ID.
    `protected`: instances with scale-in protection.
    `suspended`: the group's suspended processes.
    """

    desired: int
    smallest: int
    largest: int
    instances: Mapping[str, str] = field(default_factory=dict)
    protected: frozenset[str] = frozenset()
    suspended: frozenset[str] = frozenset()

    @property
    def staying(self) -> frozenset[str]:
        """The instances that are not terminating."""
        return frozenset(
            instance for instance, state in self.instances.items() if not state.startswith("Terminat")
        )

    @property
    def unprotected(self) -> frozenset[str]:
        """The remaining instances without scale-in protection, which AWS ignores when terminating by ID."""
        return self.staying - self.protected

    @property
    def above_minimum(self) -> int:
        """The number of instances that can be terminated without replacement."""
        return max(0, self.desired - self.smallest)

    @property
    def launched(self) -> int:
        """The desired capacity that triggers neither a launch nor a termination."""
        return max(min(len(self.staying), self.desired), self.smallest)

    def require_endable(self, group: str) -> None:
        """Raise Failed if the group cannot terminate instances."""
        if "Terminate" in self.suspended:
            raise Failed(
                f"cannot terminate nodes: the Terminate process of {group} is suspended. "
                "Resume it with `aws autoscaling resume-processes`"
            )


def failed_launch(activities: Iterable[Mapping[str, Any]], since: float) -> str:
    """Return the error of the latest failed activity since Unix time `since`, or an empty string.

    DescribeScalingActivities lists activities in progress first, then ended ones, newest first. `activities`
    must have that order, and is read only as far as necessary.
    """
    for activity in (activity for activity in activities if activity["StatusCode"] in ENDED):
        if activity["StartTime"].timestamp() < since:
            break
        if activity["StatusCode"] != "Successful":
            return " ".join(str(activity.get("StatusMessage") or activity["Description"]).split())
    return ""
