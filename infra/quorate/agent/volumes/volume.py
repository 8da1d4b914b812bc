"""The rules for one EBS volume on this node.

The kernel's mount table is the only state that matters, so the plugin can be killed at any point. The volume
is mounted only after an exclusive open has proved that nothing else has it, and at a path that belongs to one
container. A container that starts late therefore finds no path, instead of becoming a second writer.
"""

from __future__ import annotations

import hashlib
import math
import os
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from threading import Lock

from quorate.agent.journal import Journal
from quorate.agent.volumes import importing
from quorate.agent.volumes.disks import DATA, Damaged, Device, Disks
from quorate.agent.volumes.grants import GrantStore
from quorate.contract.volume_grants import FROM_LOCAL, FROM_STREAM, Grant, GrantState, MountStatus
from quorate.contract.volume_options import parse_owner
from quorate.errors import Failed, QuorateError

STATE_DIRECTORY = "volumes"
"""Below the agent's state directory."""
MOUNTS_DIRECTORY = "mounts"
PREPARE_POINT = "prepare"
START_SECONDS = 20.0
"""How long a container may take from Mount until the kernel shows it. No Unmount follows an engine crash."""
RETRY_SECONDS = 2.0
SLOW_RETRY_SECONDS = 60.0  # after a failed check, import or resize
_MIN_GROWTH_BYTES = 256 * 2**20  # ext4 may leave the end of a device unused


@dataclass(frozen=True)
class Node:
    """What the volumes of a node share. `local_volume` returns an unused local volume's directory."""

    disks: Disks
    grants: GrantStore
    mounts: Path
    local_volume: Callable[[str], Path | None]
    journal: Journal
    clock: Callable[[], float] = time.monotonic


class Volume:
    """Call the methods only while holding `lock`. `status` can be read at any time."""

    def __init__(self, volume_id: str, node: Node) -> None:
        self.id = volume_id
        self._node = node
        self._disks = node.disks
        self._directory = node.mounts / volume_id
        self.lock = Lock()
        self.status = MountStatus(volume_id, 0)
        # An earlier process may have just answered a Mount.
        self._starting_until = node.clock() + START_SECONDS
        self._retry_at = self._grow_at = -math.inf
        self._was_empty = False

    def advance(self) -> None:
        """Take the next step that the grant requires, and record any failure in `status`."""
        grant = self._current_grant()
        if grant and self.status.done:
            return
        try:
            device = self._fence(grant)
            if grant and self._node.clock() >= self._retry_at:
                self._follow(grant, device)
        except (QuorateError, OSError) as error:
            self._record_failure(error)

    def mount(self, caller: str) -> Path | None:
        """Return the caller's data directory, or None if it has to wait. Raises Damaged."""
        grant = self._current_grant()
        if not grant or grant.state is not GrantState.USE or self._node.clock() < self._retry_at:
            return None
        try:
            return self._mount(grant, self._point(caller))
        except Damaged as error:
            is_known = self.status.damaged
            self.status = MountStatus(self.id, grant.generation, damaged=True)
            self._record_failure(error, pause=SLOW_RETRY_SECONDS)
            if is_known:
                return None  # The waiting task keeps the volume on this node for its repair.
            raise
        except (QuorateError, OSError) as error:
            self._record_failure(error)
            return None

    def unmount(self, caller: str) -> None:
        """Unmount unless the container still runs: `docker cp` repeats its Mount and Unmount."""
        for mount in self._disks.mounts(self._directory):
            if mount.point == self._point(caller):
                self._starting_until = -math.inf
                if not self._disks.is_used(mount.device):
                    self._disks.unmount(self._directory)
                    self._node.journal.info("unmounted", volume=self.id)

    def is_mounted_for(self, caller: str) -> bool:
        """Safe to call without the lock."""
        return any(mount.point == self._point(caller) for mount in self._disks.mounts(self._directory))

    def _point(self, caller: str) -> Path:
        return self._directory / hashlib.sha256(caller.encode(errors="replace")).hexdigest()[:16]

    def _current_grant(self) -> Grant | None:
        grant = self._node.grants.grant(self.id)
        if grant and grant.generation != self.status.generation:
            self.status, self._retry_at = MountStatus(self.id, grant.generation), -math.inf
            self._node.journal.info(f"granted: {grant.state}", name=grant.name, volume=self.id)
        return grant

    def _fence(self, grant: Grant | None) -> Device | None:
        """Kill any container that has lost the volume, and drop its mount. Return the device."""
        device = self._disks.find(self.id)
        withdrawn = grant.stop if grant else self._node.grants.current is not None
        mounts = self._disks.mounts(self._directory)
        attached = {device.number} if device else set()
        mounted = {mount.device for mount in mounts}
        lost = mounted | attached if withdrawn else mounted - attached
        for number in lost:
            if self._disks.kill_users(number):
                reason = "its grant was withdrawn" if withdrawn else "its device was detached"
                self._node.journal.warning(f"killed the container: {reason}", volume=self.id, once=self.id)
                return device  # The mount identifies the container until the next pass finds it gone.
        if lost or not mounts:
            self._disks.unmount(self._directory)
        for number in lost:
            self._disks.kill_users(number)  # a container that started in the meantime
        return device

    def _follow(self, grant: Grant, device: Device | None) -> None:
        match grant.state:
            case GrantState.RELEASE if self._take_back(device) if device else self._is_unmounted():
                self.status = MountStatus(self.id, grant.generation, done=True)
                self._node.journal.info("released", volume=self.id)
            case GrantState.PREPARE if device and self._prepare(grant, device):
                self.status = MountStatus(self.id, grant.generation, done=True)
                self._node.journal.info("prepared", volume=self.id)
            case GrantState.USE if device:
                self._maintain(device)

    def _is_unmounted(self) -> bool:
        return not self._disks.mounts(self._directory)

    def _take_back(self, device: Device) -> bool:
        """Unmount unless a container has the volume. Return whether the kernel confirms the release."""
        if self._disks.mounts(self._directory) and (
            self._node.clock() < self._starting_until or self._disks.is_used(device.number)
        ):
            return False
        self._disks.unmount(self._directory)
        return self._disks.is_released(device)

    def _mount(self, grant: Grant, point: Path) -> Path | None:
        device = self._fence(grant)
        if not device:
            return None
        mounts = self._disks.mounts(self._directory)
        if not any(mount.point == point and mount.device == device.number for mount in mounts):
            if not self._take_back(device):
                return None
            self._disks.mount(device, point)
            self.status, self._grow_at = MountStatus(self.id, grant.generation), -math.inf
            self._node.journal.forget(self.id)
            self._node.journal.info("mounted", name=grant.name, volume=self.id, device=device.path)
        if not (point / DATA).is_dir():
            self._disks.unmount(self._directory)
            raise Damaged(f"its file system has no {DATA} directory")
        if grant.owner:
            self._set_owner(point / DATA, grant.owner)
        self._starting_until = self._node.clock() + START_SECONDS
        return point / DATA

    def _set_owner(self, directory: Path, owner: str) -> None:
        """Change the directory's owner, unless it holds the data of a user other than root.

        Between two mounts, Docker gives an empty volume the content and the owner of the image's directory.
        """
        try:
            ids = parse_owner(owner)
        except ValueError as error:
            raise Failed(str(error)) from error
        with os.scandir(directory) as entries:
            is_empty = next(entries, None) is None
        is_new = is_empty or self._was_empty
        self._was_empty = is_empty
        found = directory.lstat()
        if (found.st_uid, found.st_gid) == ids:
            return
        if is_new or found.st_uid == 0:
            os.chown(directory, *ids, follow_symlinks=False)
        else:
            message = f"ignored owner {owner}: the volume has data of {found.st_uid}:{found.st_gid}"
            self._node.journal.warning(message, volume=self.id)

    def _maintain(self, device: Device) -> None:
        """Measure a mounted file system, and grow it to the size of its device."""
        mounts = self._disks.mounts(self._directory)
        if not mounts:
            self.status = replace(self.status, size_bytes=0, used_bytes=0, inode_percent=0)
            return
        usage = os.statvfs(mounts[0].point)
        size = usage.f_blocks * usage.f_frsize
        free = usage.f_bavail * usage.f_frsize
        inodes = 100 * (usage.f_files - usage.f_favail) // max(1, usage.f_files)
        self.status = replace(self.status, size_bytes=size, used_bytes=size - free, inode_percent=inodes)
        if usage.f_flag & os.ST_RDONLY or self._disks.has_errors(device):
            self.status = replace(self.status, damaged=True)
            self._record_failure(Damaged("its file system is read-only after an error"), pause=0.0)
            return
        device_bytes, file_system_bytes = self._disks.sizes(device)
        if device_bytes - file_system_bytes < _MIN_GROWTH_BYTES:
            self.status = replace(self.status, error="")
        elif self._node.clock() >= self._grow_at:
            self._grow_at = self._node.clock() + SLOW_RETRY_SECONDS
            try:
                self._disks.grow(device)
            except Failed as error:
                self._record_failure(error, pause=0.0)  # The volume remains usable.
            else:
                self._node.journal.info("grew the file system", volume=self.id, bytes=device_bytes)

    def _prepare(self, grant: Grant, device: Device) -> bool:
        """Format and fill the volume. Return whether it is complete and unmounted."""
        point = self._directory / PREPARE_POINT
        if not any(mount.point == point for mount in self._disks.mounts(self._directory)):
            # A cached grant may date from before the volume had data.
            fresh = self._node.grants.refresh() and self._node.grants.grant(self.id) == grant
            if not fresh or not self._take_back(device):
                return False
            if self._disks.format_if_blank(self.id, device):
                self._node.journal.info("formatted", name=grant.name, volume=self.id, device=device.path)
            self._disks.mount(device, point)
            self._starting_until = -math.inf
        try:
            if not self._fill(grant, point):
                return False
        except (QuorateError, OSError) as error:
            self._record_failure(error, pause=SLOW_RETRY_SECONDS)
            return False
        self._disks.unmount(self._directory)
        return self._disks.is_released(device)

    def _fill(self, grant: Grant, root: Path) -> bool:
        if grant.source == FROM_STREAM:
            return importing.is_complete(root)
        if grant.source == FROM_LOCAL:
            source = self._node.local_volume(grant.name)
            if source:
                importing.copy_directory(source, root)
            return source is not None
        if grant.source:
            raise Failed(f"unknown import source {grant.source!r:.40}. Upgrade this node")
        if not importing.is_complete(root):
            importing.create_empty(root)
        return True

    def _record_failure(self, error: Exception, pause: float = RETRY_SECONDS) -> None:
        self.status = replace(self.status, error=str(error)[:500])
        self._retry_at = max(self._retry_at, self._node.clock() + pause)
        self._node.journal.warning(str(error), volume=self.id, once=self.id)
