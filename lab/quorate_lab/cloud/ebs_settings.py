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
    """The interface that stores EBS volume and snapshot contents, and exposes volumes as block devices."""

    def attach(self, volume_id: str, size_gib: int, instance_id: str) -> None:
        """Expose an EBS volume as a block device on an instance, now or when it is next powered on."""

    def detach(self, volume_id: str, *, force: bool) -> bool:
        """Detach an EBS volume, and return whether it is detached. One that is still in use needs `force`."""

    def grow(self, volume_id: str, size_gib: int) -> None:
        """Enlarge an EBS volume, and its block device if it is attached."""

    def copy(self, source_id: str, target_id: str) -> None:
        """Make a point-in-time copy of an EBS volume's or snapshot's contents under a new ID."""

    def delete(self, disk_id: str) -> None:
        """Delete the contents of a volume or snapshot."""


class EbsSettings:
    """The simulated EBS's delays, injected faults and storage. Without `disks`, volumes hold no data."""

    def __init__(self, timing: Timing) -> None:
        self.timing = timing.ebs
        self.clock = timing.clock
        self.disks: Disks | None = None
        self.holding = False
        """Whether EBS operations that an injected fault has made stuck must stay stuck."""
        self._default_timing = timing.ebs
        self._stuck: Counter[str] = Counter()
        self._failing: Counter[str] = Counter()

    def change(self, document: Mapping[str, Any]) -> None:
        """Set the EBS `delays` in seconds, and how many of the next operations get `stuck` or `fail`.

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
        """Restore the default EBS delays, stop injecting faults, and let stuck operations finish."""
        self.timing = self._default_timing
        self.holding = False
        self._stuck.clear()
        self._failing.clear()

    def end_of(self, operation: str) -> float:
        """Return when an EBS operation that starts now will end, or infinity if a fault makes it stuck."""
        if _take(self._stuck, operation):
            return math.inf
        return self.clock() + float(getattr(self.timing, operation))

    def has_ended(self, end: float) -> bool:
        return not self.holding if end == math.inf else end <= self.clock()

    def fails(self, operation: str) -> bool:
        """Return whether an injected fault makes this EBS operation fail, and consume that fault."""
        return _take(self._failing, operation)


def _take(counts: Counter[str], operation: str) -> bool:
    if counts[operation] <= 0:
        return False
    counts[operation] -= 1
    return True
