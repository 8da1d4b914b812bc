"""Make this machine's Python behave like that of a lab host. Python imports `sitecustomize` at startup."""

from __future__ import annotations

import ctypes
import datetime
import os
import signal
import time
from pathlib import Path
from typing import Any

Real = datetime.datetime

# These system calls have the same numbers on every architecture.
_PIDFD_SEND_SIGNAL = 424
_PIDFD_OPEN = 434
_MFD_CLOEXEC = 1


def _call(function: str, *arguments: object) -> int:
    result: int = getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments)
    if result < 0:
        code = ctypes.get_errno()
        raise OSError(code, os.strerror(code))
    return result


def _add_system_calls() -> None:
    """Add the calls that a node's Python has, but portable builds such as conda-forge's lack."""

    def memfd_create(name: str, flags: int = _MFD_CLOEXEC) -> int:
        return _call("memfd_create", os.fsencode(name), flags)

    def pidfd_open(pid: int, flags: int = 0) -> int:
        return _call("syscall", _PIDFD_OPEN, pid, flags)

    def pidfd_send_signal(handle: int, number: int) -> None:
        _call("syscall", _PIDFD_SEND_SIGNAL, handle, number, None, 0)

    vars(os).setdefault("memfd_create", memfd_create)
    vars(os).setdefault("pidfd_open", pidfd_open)
    vars(signal).setdefault("pidfd_send_signal", pidfd_send_signal)


def _shift(seconds: float) -> None:
    """Offset the wall clock of `time` and `datetime`. Monotonic clocks are not affected."""
    real_time = time.time
    real_ns = time.time_ns
    gmtime = time.gmtime
    localtime = time.localtime

    class Kind(type):
        def __instancecheck__(cls, value: object) -> bool:
            return isinstance(value, Real)

    class Shifted(Real, metaclass=Kind):
        @classmethod
        def now(cls, tz: datetime.tzinfo | None = None) -> Any:
            return Real.now(tz) + datetime.timedelta(seconds=seconds)

        @classmethod
        def utcnow(cls) -> Any:
            return Real.now(datetime.UTC).replace(tzinfo=None) + datetime.timedelta(seconds=seconds)

        @classmethod
        def today(cls) -> Any:
            return cls.now()

    changed: dict[str, Any] = {
        "time": lambda: real_time() + seconds,
        "time_ns": lambda: real_ns() + int(seconds * 1e9),
        "gmtime": lambda at=None: gmtime(time.time() if at is None else at),
        "localtime": lambda at=None: localtime(time.time() if at is None else at),
    }
    for name, function in changed.items():
        setattr(time, name, function)
    datetime.datetime = Shifted  # type: ignore[misc]


_add_system_calls()
if "QUORATE_LAB_CLOCK" in os.environ:
    _shift(float(Path(os.environ["QUORATE_LAB_CLOCK"]).read_text()))
