"""Inject errors, throttling, latency, empty responses and dropped connections.

Metadata requests have actions such as `metadata:GET /latest/user-data` and `metadata:PUT /latest/api/token`.
They match only faults whose action starts with `metadata:`.
"""

from __future__ import annotations

import random
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from fnmatch import fnmatchcase
from itertools import count
from threading import Lock
from typing import Any

from quorate.errors import UsageError
from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call
from quorate_lab.cloud.principals import Principal

METADATA = "metadata"
KINDS = ("error", "throttle", "latency", "empty", "cut", "lost")


@dataclass(frozen=True)
class Fault:
    """A failure to inject, and the AWS calls that it applies to.

    `action` is a glob for `service:Action`, such as `ec2:Describe*`. `principal` is a glob for
    `role/instance` or `operator`. The request body must contain `containing`, such as a zone or a name, and
    must not contain `unless`. `seconds` delays the response, for any kind of fault. `times` limits the number
    of affected calls; None means until the fault is removed. `probability` applies to each call. A `lost`
    fault executes the call, and then returns the error instead of its response.
    """

    kind: str
    action: str = "*"
    principal: str = "*"
    containing: str = ""
    code: str = "InternalFailure"
    message: str = "fault on demand"
    status: int = 500
    seconds: float = 0.0
    times: int | None = None
    probability: float = 1.0
    unless: str = ""

    def __post_init__(self) -> None:
        if self.kind not in KINDS:
            raise UsageError(f"invalid kind {self.kind!r}: expected one of {', '.join(KINDS)}")
        if not 0 <= self.probability <= 1:
            raise UsageError(
                f"invalid probability {self.probability}: expected 0 to 1; omit it to affect every call"
            )
        if self.seconds < 0:
            raise UsageError(f"invalid seconds {self.seconds}: the delay cannot be negative")

    def matches(self, principal: Principal, call: Call) -> bool:
        """Return whether this injected fault applies to an AWS call."""
        if call.service == METADATA and not self.action.startswith(f"{METADATA}:"):
            return False
        return (
            fnmatchcase(call.name, self.action)
            and fnmatchcase(principal.name, self.principal)
            and self.containing.encode() in call.body
            and not (self.unless and self.unless.encode() in call.body)
        )

    def answer(self, call: Call) -> Answer | None:
        """Return the injected fault's response to an AWS call, or None if the call should still run."""
        if self.kind == "error":
            return calls.error(call, self.code, self.message, self.status)
        if self.kind == "throttle":
            return calls.throttled(call)
        if self.kind == "empty":
            return calls.empty(call)
        return None


def parse(document: object) -> Fault:
    """Parse a fault from a JSON object. Raises UsageError for an unknown key or an invalid value."""
    if not isinstance(document, Mapping):
        raise UsageError("a fault must be a JSON object, such as {'kind': 'throttle', 'action': 'ssm:*'}")
    known = Fault.__dataclass_fields__
    for key in document:
        if key not in known:
            raise UsageError(f"{key}: unknown fault key; expected one of {', '.join(known)}")
    try:
        return Fault(**document)
    except TypeError as failure:
        raise UsageError(f"{document!r}: {failure}") from None


class Faults:
    """The faults being injected into AWS calls, in the order in which they were added."""

    def __init__(self, seed: int | None = None) -> None:
        self._lock = Lock()
        self._ids = count(1)
        self._faults: dict[int, Fault] = {}
        self._random = random.Random(seed)  # noqa: S311

    def add(self, fault: Fault) -> int:
        """Start injecting a fault into AWS calls, and return its ID for `remove`."""
        with self._lock:
            number = next(self._ids)
            self._faults[number] = fault
            return number

    def remove(self, number: int) -> bool:
        """Stop injecting the fault with this ID. Return whether it existed."""
        with self._lock:
            return self._faults.pop(number, None) is not None

    def clear(self) -> None:
        with self._lock:
            self._faults.clear()

    def to_json(self) -> dict[str, Any]:
        with self._lock:
            return {
                "schema": 1,
                "faults": [{"id": number, **asdict(f)} for number, f in self._faults.items()],
            }

    def strike(self, principal: Principal, call: Call) -> Fault | None:
        """Return the first injected fault that fires for an AWS call, if any, and count the occurrence."""
        if not self._faults:
            return None
        with self._lock:
            for number, fault in self._faults.items():
                if not fault.matches(principal, call) or self._random.random() >= fault.probability:
                    continue
                if fault.times is not None:
                    if fault.times <= 1:
                        del self._faults[number]
                    else:
                        self._faults[number] = replace(fault, times=fault.times - 1)
                return fault
        return None
