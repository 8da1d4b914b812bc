"""Present EBS volumes to hosts as loop devices.

Each host has a private /sys/block that lists only its volumes, with the serial numbers that NVMe would
report. A detached device is cut off, and stays allocated until its host loses power, so that a stale device
name on that host can never refer to another volume.
"""

from __future__ import annotations

import os
import shutil
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.disk_files import DiskFiles
from quorate_lab.hosts.loop_device import LoopDevice
from quorate_lab.hosts.names import Names

_COPY_SECONDS = 30.0
"""How long to retry copying a volume that is written to during each attempt."""


@dataclass
class _Attachment:
    instance_id: str
    size_gib: int
    device: LoopDevice | None = None
    """None while the host has no power."""


class HostDisks:
    """Attaches simulated EBS volumes to lab hosts as loop devices. Thread-safe."""

    def __init__(self, names: Names, warn: Callable[[str], None]) -> None:
        self._names = names
        self._warn = warn
        self._files = DiskFiles(names.disks)
        self._attachments: dict[str, _Attachment] = {}
        self._allocated: dict[str, list[LoopDevice]] = {}
        """The devices of each host that has power, including detached ones."""
        self._lock = threading.Lock()

    # Calls from the cloud

    def attach(self, volume_id: str, size_gib: int, instance_id: str) -> None:
        with self._lock:
            self._attachments[volume_id] = attachment = _Attachment(instance_id, size_gib)
            if instance_id in self._allocated:
                self._plug_in(volume_id, attachment)

    def detach(self, volume_id: str, *, force: bool) -> bool:
        with self._lock:
            attachment = self._attachments.get(volume_id)
            if attachment is None:
                return True
            if not force and self._is_held(attachment):
                return False
            self._unplug(self._attachments.pop(volume_id))
            return True

    def grow(self, volume_id: str, size_gib: int) -> None:
        with self._lock:
            if attachment := self._attachments.get(volume_id):
                attachment.size_gib = size_gib
                if attachment.device:
                    self._files.sized(volume_id, size_gib)
                    attachment.device.follow_size()

    def copy(self, source_id: str, target_id: str) -> None:
        """Make a crash-consistent copy of an EBS volume or snapshot. Raises Failed if writes never pause."""
        with self._lock:
            attachment = self._attachments.get(source_id)
            device = attachment.device if attachment else None
            if device is None:
                self._files.copy(source_id, target_id)
                return
            deadline = time.monotonic() + _COPY_SECONDS
            while time.monotonic() < deadline:
                with _containers_paused(device):
                    if (before := device.completed_writes()) is not None:
                        self._files.copy(source_id, target_id)
                        if device.completed_writes() == before:
                            return
                time.sleep(0.01)
            raise Failed(f"{source_id} cannot be copied: it was written for {_COPY_SECONDS:.0f} s on end")

    def delete(self, disk_id: str) -> None:
        self._files.delete(disk_id)

    # Calls from the hosts

    def power_on(self, instance_id: str) -> None:
        """Create block devices on a booting lab host for the EBS volumes attached to its instance."""
        with self._lock:
            self._allocated.setdefault(instance_id, [])
            for volume_id, attachment in self._attachments.items():
                if attachment.instance_id == instance_id:
                    self._unplug(attachment)
                    self._plug_in(volume_id, attachment)

    @contextmanager
    def power_cut(self, instance_id: str) -> Iterator[None]:
        """Fail all I/O to a lab host's EBS volumes, and free their devices after the block kills the host.

        Killing the host first would unmount the volumes cleanly.
        """
        with self._lock:
            devices = self._allocated.pop(instance_id, [])
            for attachment in self._attachments.values():
                if attachment.instance_id == instance_id:
                    self._unplug(attachment)
        try:
            yield
        finally:
            for device in devices:
                device.close()

    def _is_held(self, attachment: _Attachment) -> bool:
        """Return whether an EBS volume needs a forced detach, as its host has it mounted or is off."""
        if attachment.instance_id not in self._allocated:
            return True
        return attachment.device is not None and attachment.device.is_mounted()

    def _plug_in(self, volume_id: str, attachment: _Attachment) -> None:
        try:
            device = LoopDevice(self._files.sized(volume_id, attachment.size_gib))
        except OSError as error:
            self._warn(f"{volume_id} will not appear on its host, because it needs a loop device: {error}")
            return
        attachment.device = device
        self._allocated[attachment.instance_id].append(device)
        listing = self._names.block_devices(attachment.instance_id)
        draft = listing.with_name(device.name)
        (draft / "device").mkdir(parents=True)
        (draft / "device/serial").write_text(f"{volume_id.replace('-', ''):<20}\n")
        for attribute in ("dev", "size", "ro", "queue"):
            (draft / attribute).symlink_to(device.sysfs / attribute)
        draft.rename(listing / device.name)

    def _unplug(self, attachment: _Attachment) -> None:
        if device := attachment.device:
            device.cut()
            shutil.rmtree(self._names.block_devices(attachment.instance_id) / device.name, ignore_errors=True)
            attachment.device = None


@contextmanager
def _containers_paused(device: LoopDevice) -> Iterator[None]:
    """Pause (SIGSTOP) the containers that have this loop device mounted, during the `with` block."""
    paused = []
    depth = _pid_namespace_depth(Path("/proc/self")) + 2  # a host, then a container
    try:
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                if _pid_namespace_depth(process) >= depth and _mounts(process, device):
                    os.kill(int(process.name), signal.SIGSTOP)
                    paused.append(int(process.name))
        time.sleep(0.02 if paused else 0)  # Their last requests complete.
        yield
    finally:
        for pid in paused:
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)


def _pid_namespace_depth(process: Path) -> int:
    return len((process / "status").read_text().partition("NSpid:")[2].partition("\n")[0].split())


def _mounts(process: Path, device: LoopDevice) -> bool:
    number = device.number
    return any(line.split()[2] == number for line in (process / "mountinfo").read_text().splitlines())
