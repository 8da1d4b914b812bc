"""Block devices, their ext4 file systems, and the processes that use them.

Methods raise OSError or Failed if they cannot tell. An error never means "blank", "unused" or "detached".
"""

from __future__ import annotations

import errno
import os
import re
import signal
import struct
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import Failed

DATA = "data"
"""The directory that containers get. Programs such as `initdb` reject a root with `lost+found`."""
_MISSING = frozenset({errno.ENOENT, errno.ENOTDIR, errno.ENODEV, errno.ENXIO})
_EXITED = frozenset({errno.ENOENT, errno.ESRCH, errno.EINVAL})  # EINVAL: a zombie has no mount table
_EXT4_MAGIC = 0xEF53
_FEATURE_64BIT = 0x80
_STATE_OFFSET, _STATE_ERRORS = 1024 + 0x3A, 0x2  # s_state in the superblock
_UNCORRECTED = 4  # a bit of e2fsck's exit code. Lower bits mean that it repaired the file system.


class Damaged(Failed):
    """The file system needs an operator, so retrying cannot help."""


@dataclass(frozen=True)
class Device:
    path: Path
    number: int


@dataclass(frozen=True)
class Mount:
    """A line of a mount table. `root` is the mounted directory within the file system."""

    id: int
    device: int
    root: Path
    point: Path


class Disks:
    """The gateway to the kernel and e2fsprogs."""

    def __init__(self, sys_block: Path, devices: Path) -> None:
        self._sys_block = sys_block
        self._devices = devices

    def find(self, volume_id: str) -> Device | None:
        """Return the device whose NVMe serial number is this volume's. udev's links can be stale."""
        for entry in self._sys_block.iterdir():
            try:
                if (entry / "device/serial").read_bytes().strip() == volume_id.replace("-", "").encode():
                    path = self._devices / entry.name
                    return Device(path, path.stat().st_rdev)
            except OSError as error:
                if error.errno not in _MISSING:
                    raise
        return None

    def format_if_blank(self, volume_id: str, device: Device) -> bool:
        """Create a file system unless the device has one. Return whether it was blank."""
        # The kernel cannot give the name of an open device to another volume.
        with _opened(device) as descriptor:
            if self.find(volume_id) != device:
                raise Failed(f"{volume_id} is no longer attached as {device.path}")
            if _file_system_bytes(descriptor) is not None:
                return False
            _run("mkfs.ext4", "-q", "-F", "-m0", "-b4096", "-Enodiscard", device.path)
        return True

    def mount(self, device: Device, point: Path) -> None:
        """Check the file system, which may have lost power, and mount it. Raises Damaged."""
        with _opened(device) as descriptor:
            if _file_system_bytes(descriptor) is None:
                raise Damaged("it has no ext4 file system")
        code, output = _attempt("e2fsck", "-p", device.path)
        if code >= 0 and code & _UNCORRECTED:
            raise Damaged(f"e2fsck cannot repair its file system safely (exit code {code})")
        if not 0 <= code < _UNCORRECTED:
            raise Failed(f"e2fsck failed with exit code {code}: {output}")
        point.mkdir(mode=0o700, parents=True, exist_ok=True)
        _run("mount", "--no-mtab", "-t", "ext4", "-o", "errors=remount-ro", device.path, point)

    def mounts(self, directory: Path) -> list[Mount]:
        """Return this namespace's mounts on the children of a directory, without touching their devices."""
        return [mount for mount in _mount_table("self") if mount.point.parent == directory]

    def unmount(self, directory: Path) -> None:
        """Unmount and remove the children of a directory, and then the directory."""
        for mount in self.mounts(directory):
            _run("umount", "--no-mtab", "--no-canonicalize", mount.point)
        with suppress(FileNotFoundError):
            # Removing a mount point also detaches the copies that other namespaces have captured.
            for point in directory.iterdir():
                point.rmdir()
            directory.rmdir()

    def is_released(self, device: Device) -> bool:
        """Return whether no namespace has the device mounted, which also means that it is flushed."""
        try:
            with _opened(device, os.O_EXCL):
                return True
        except OSError as error:
            if error.errno != errno.EBUSY:
                raise
            return False

    def is_used(self, device: int) -> bool:
        """Return whether a container has the device's data directory mounted."""
        own = _own_mounts()
        return any(_uses(process, device, own) for process in _processes())

    def kill_users(self, device: int) -> int:
        """Kill the processes of those containers, without the engine's help. Return their number."""
        own = _own_mounts()
        processes = [process for process in _processes() if _uses(process, device, own)]
        for process in processes:
            with suppress(ProcessLookupError):
                handle = os.pidfd_open(process)
                try:
                    if _uses(process, device, own):  # The ID may have been reused before it was opened.
                        signal.pidfd_send_signal(handle, signal.SIGKILL)
                finally:
                    os.close(handle)
        return len(processes)

    def sizes(self, device: Device) -> tuple[int, int]:
        """Return the sizes of the device and of its file system, in bytes."""
        with _opened(device) as descriptor:
            return os.lseek(descriptor, 0, os.SEEK_END), _file_system_bytes(descriptor) or 0

    def has_errors(self, device: Device) -> bool:
        """Return whether the kernel has recorded an error. Newer ones stop writes without a mount flag."""
        with _opened(device) as descriptor:
            return bool(int.from_bytes(os.pread(descriptor, 2, _STATE_OFFSET), "little") & _STATE_ERRORS)

    def grow(self, device: Device) -> None:
        """Grow a mounted file system. Unlike an offline resize, this is safe to interrupt."""
        _run("resize2fs", device.path)


def _file_system_bytes(descriptor: int) -> int | None:
    """Return the size in the ext4 superblock, or None if the device was read and has none.

    `blkid` does not do: it has one exit code for a blank device and for one that it cannot read.
    """
    block = os.pread(descriptor, 1024, 1024)
    if len(block) < 1024:
        raise Failed("cannot read the superblock: the device returned too few bytes")
    low, shift, magic, revision, features, high = struct.unpack_from("<4xI16xI28xH18xI16xI236xI", block)
    # A new encrypted volume reads as random bytes, and one in 65,536 has the magic number by chance.
    if magic != _EXT4_MAGIC or revision > 1:
        return None
    blocks: int = low | (high << 32 if features & _FEATURE_64BIT else 0)
    return blocks << (10 + min(int(shift), 6))


def _processes() -> list[int]:
    """Return the process IDs, with the likely containers first."""
    return sorted((int(path.name) for path in Path("/proc").iterdir() if path.name.isdigit()), reverse=True)


def _own_mounts() -> set[int]:
    return {mount.id for mount in _mount_table("self")}


def _uses(process: int, device: int, own: set[int]) -> bool:
    try:
        table = _mount_table(str(process))
    except OSError as error:
        if error.errno not in _EXITED:
            raise
        return False
    return any(
        mount.device == device
        and mount.root.is_relative_to(f"/{DATA}")
        and mount.id not in own
        # `docker cp` mounts the volume below Docker's directory, where bystanders can see it.
        and "/var/lib/docker/overlay2/" not in str(mount.point)
        for mount in table
    )


def _mount_table(process: str) -> list[Mount]:
    """Parse /proc/PID/mountinfo, as described in proc(5)."""
    mounts = []
    for line in Path(f"/proc/{process}/mountinfo").read_bytes().split(b"\n"):
        if b" - ext4 " in line:
            number, _, device, root, point = line.split(b" ")[:5]
            major, minor = map(int, device.split(b":"))
            mounts.append(Mount(int(number), os.makedev(major, minor), _unescape(root), _unescape(point)))
    return mounts


def _unescape(field: bytes) -> Path:
    return Path(os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), field)))


@contextmanager
def _opened(device: Device, flags: int = 0) -> Iterator[int]:
    descriptor = os.open(device.path, os.O_RDONLY | flags)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def _attempt(*argv: str | Path) -> tuple[int, str]:
    result = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return result.returncode, " ".join(result.stderr.decode(errors="replace").split())[-300:]


def _run(*argv: str | Path) -> None:
    code, output = _attempt(*argv)
    if code:
        raise Failed(f"{argv[0]} failed with exit code {code}: {output}")
