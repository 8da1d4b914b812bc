"""Allocate Linux loop devices that the kernel frees automatically, even after a crash. Source: loop(4)."""

from __future__ import annotations

import errno
import fcntl
import os
import struct
from contextlib import suppress
from pathlib import Path

_CONTROL = "/dev/loop-control"
_LOOP_MAJOR = 7
_GET_FREE = 0x4C82
_CONFIGURE = 0x4C0A
_SET_STATUS = 0x4C04
_SET_CAPACITY = 0x4C07
_AUTOCLEAR = 4
_SECTOR_BYTES = 512
_ALLOCATION_TRIES = 20
"""Another program can take a free device before this one has configured it."""


class LoopDevice:
    """A Linux loop device backed by a file. It exists until it is closed and no longer mounted or open.

    Every ioctl goes to the descriptor that configured the device, so none can reach another program's.
    """

    def __init__(self, file: Path) -> None:
        """Allocate a loop device backed by `file`. Raises OSError if none is available."""
        with file.open("r+b") as backing:
            self.name, self._handle = _allocate(backing.fileno())

    @property
    def path(self) -> Path:
        return Path("/dev", self.name)

    @property
    def sysfs(self) -> Path:
        return Path("/sys/devices/virtual/block", self.name)

    @property
    def number(self) -> str:
        """The device number as mountinfo shows it, such as `7:3`."""
        number = os.fstat(self._handle).st_rdev
        return f"{os.major(number)}:{os.minor(number)}"

    def is_mounted(self) -> bool:
        """Return whether any mount namespace has the device mounted."""
        try:
            os.close(os.open(self.path, os.O_RDONLY | os.O_EXCL | os.O_CLOEXEC))
        except OSError as error:
            if error.errno != errno.EBUSY:
                raise
            return True
        return False

    def completed_writes(self) -> tuple[int, int] | None:
        """Return the loop device's counts of completed writes and discards, or None if I/O is in flight."""
        counters = [int(word) for word in (self.sysfs / "stat").read_text().split()]
        return None if counters[8] else (counters[4], counters[11])

    def follow_size(self) -> None:
        """Resize the loop device to the current size of its backing file."""
        fcntl.ioctl(self._handle, _SET_CAPACITY)

    def cut(self) -> None:
        """Make all further I/O to the loop device fail, as a power cut would. Unflushed data is lost.

        The device shrinks to one sector. A size of zero would disable the range check of older kernels.
        """
        fcntl.ioctl(self._handle, _SET_STATUS, _status(_SECTOR_BYTES))

    def close(self) -> None:
        os.close(self._handle)


def available() -> bool:
    """Return whether this process may allocate loop devices."""
    return os.access(_CONTROL, os.R_OK | os.W_OK)


def backed_from(directory: Path) -> list[str]:
    """Return the names of the loop devices whose files are under a directory."""
    names = []
    for file in Path("/sys/block").glob("loop*/loop/backing_file"):
        with suppress(OSError):
            if file.read_text().startswith(f"{directory}/"):
                names.append(file.parents[1].name)
    return names


def _allocate(backing: int) -> tuple[str, int]:
    configuration = struct.pack("II", backing, 0) + _status(0) + bytes(64)
    for _ in range(_ALLOCATION_TRIES):
        with Path(_CONTROL).open("rb") as control:
            name = f"loop{fcntl.ioctl(control, _GET_FREE)}"
        handle = os.open(f"/dev/{name}", os.O_RDWR | os.O_CLOEXEC)
        try:
            if os.major(os.fstat(handle).st_rdev) != _LOOP_MAJOR:
                raise OSError(errno.ENODEV, f"/dev/{name} is not a loop device")
            fcntl.ioctl(handle, _CONFIGURE, configuration)
        except OSError as error:
            os.close(handle)
            if error.errno != errno.EBUSY:
                raise
        else:
            return name, handle
    raise OSError(errno.EBUSY, "other programs took every free loop device")


def _status(size_limit: int) -> bytes:
    """Return a `struct loop_info64` with a size limit in bytes, or 0 for none."""
    return struct.pack("5Q4I176x", 0, 0, 0, 0, size_limit, 0, 0, 0, _AUTOCLEAR)
