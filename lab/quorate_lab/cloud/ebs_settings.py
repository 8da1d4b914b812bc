"""The storage behind the simulated EBS, its delays, and the faults that it injects on request."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Protocol

from quorate.errors import UsageError
from quorate_lab.cloud.timing import EbsTiming, Timing

STUCK = ("create", "attach", "detach", "snapshot", "modify")
"""The operations that can get stuck."""
FAILING = ("create", "snapshot")
"""The operations that can end in the `error` state."""


class Disks(Protocol):
    """Stores the contents of volumes and snapshots by their IDs, and presents volumes to instances."""

    def attach(self, volume_id: str, size_gib: int, instance_id: str) -> None:
        """Make the volume appear on the instance, now or whenever it has power."""

    def detach(self, volume_id: str, *, force: bool) -> bool:
        """Remove the volume from its instance. Without `force`, return False if the instance holds it."""

    def grow(self, volume_id: str, size_gib: int) -> None:
        """Enlarge the volume, and its device if it is attached."""

    def copy(self, source_id: str, target_id: str) -> None:
        """Copy a volume or snapshot as it is at one instant."""

    def delete(self, disk_id: str) -> None:
        """Delete the contents of a volume or snapshot."""


class EbsSettings:
    """How EBS behaves in one cloud. Without `disks`, volumes have no contents and no devices."""

    def __init__(self, timing: Timing) -> None:
        self.timing = timing.ebs
        self.clock = timing.clock
        self.disks: Disks | None = None
        self.holding = False
        """Whether stuck operations stay stuck."""
        self._default_timing = timing.ebs
        self._stuck: Counter[str] = Counter()
        self._failing: Counter[str] = Counter()

    def change(self, document: Mapping[str, Any]) -> None:
        """Apply `delays` in seconds, and how many of the next operations get `stuck` or `fail`.

        Raises UsageError for an unknown key or operation.
        """
        known = {"delays": tuple(EbsTiming.__dataclass_fields__), "stuck": STUCK, "fail": FAILING}
        for key, values in document.items():
            if key not in known:
                raise UsageError(f"unknown key {key!r}: expected one of {', '.join(known)}")
            for name in values.keys() - known[key]:
                raise UsageError(f"{key}: unknown name {name!r}: expected one of {', '.join(known[key])}")
        self.timing = replace(self.timing, **{k: float(v) for k, v in document.get("delays", {}).items()})
        self._stuck.update({name: int(count) for name, count in document.get("stuck", {}).items()})
        self._failing.update({name: int(count) for name, count in document.get("fail", {}).items()})
        self.holding = True

    def reset(self) -> None:
        """Restore the default delays, inject no more faults, and let stuck operations finish."""
        self.timing, self.holding = self._default_timing, False
        self._stuck.clear()
        self._failing.clear()

    def end_of(self, operation: str) -> float:
        """Return when an operation that starts now will end, or infinity if it gets stuck."""
        if _take(self._stuck, operation):
            return math.inf
        return self.clock() + float(getattr(self.timing, operation))

    def has_ended(self, end: float) -> bool:
        return not self.holding if end == math.inf else end <= self.clock()

    def fails(self, operation: str) -> bool:
        """Return whether an operation that starts now will end in the `error` state."""
        return _take(self._failing, operation)


def _take(counts: Counter[str], operation: str) -> bool:
    if counts[operation] <= 0:
        return False
    counts[operation] -= 1
    return True
