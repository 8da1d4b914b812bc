"""The size of a pool's group, and which changes of it the group allows.

`quorate cluster scale` and the leader both ask here before they drain a node for its end.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import Failed


@dataclass(frozen=True)
class PoolSize:
    """A pool's group now: `instances` by id, each with its lifecycle state.

    `protected`: the instances that somebody protects from scale-in. `suspended`: processes of the group that
    somebody has suspended.
    """

    desired: int
    smallest: int
    largest: int
    instances: Mapping[str, str] = field(default_factory=dict)
    protected: frozenset[str] = frozenset()
    suspended: frozenset[str] = frozenset()

    @property
    def staying(self) -> frozenset[str]:
        """The instances that AWS does not end already."""
        return frozenset(one for one, state in self.instances.items() if not state.startswith("Terminat"))

    @property
    def unprotected(self) -> frozenset[str]:
        """The staying instances that nobody protects. AWS would end a protected one, too, if asked by id."""
        return self.staying - self.protected

    @property
    def above_minimum(self) -> int:
        """For how many instances that end the group may want one less. It replaces every further one."""
        return max(0, self.desired - self.smallest)

    @property
    def launched(self) -> int:
        """The desired capacity that asks for no further launch, and for no end."""
        return max(min(len(self.staying), self.desired), self.smallest)

    def require_endable(self, group: str) -> None:
        """Raises Failed where the group would end no instance that is drained for it."""
        if "Terminate" in self.suspended:
            raise Failed(
                (
                    f"cannot terminate nodes: the Terminate process of {group} is suspended. "
                    "Resume it with `aws autoscaling resume-processes`"
                )
            )


def failed_launch(activities: Iterable[Mapping[str, Any]], since: float) -> str:
    """Returns why the first of a group's activities failed that began after `since`; empty if none did.

    `activities`: as DescribeScalingActivities lists them, the newest first. `since`: in seconds since 1970.
    """
    for activity in activities:
        if activity["StartTime"].timestamp() >= since and activity["StatusCode"] in {"Failed", "Cancelled"}:
            return " ".join(str(activity.get("StatusMessage") or activity["Description"]).split())
    return ""
