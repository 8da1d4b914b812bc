"""Classify mounts by where their contents are stored: on a node's disk, in one zone, or shared."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping
from enum import StrEnum
from typing import Any

from quorate.contract.inventory import LocalMount, MountKind

SHARED_FILESYSTEMS = frozenset({"nfs", "nfs4", "cifs", "efs", "glusterfs", "ceph"})
EBS_DRIVER = re.compile(r"(?<![a-z])ebs(?![a-z])")
"""Matches plugin names such as rexray/ebs:latest."""
MEMORY_FILESYSTEMS = frozenset({"tmpfs", "ramfs"})
RUNTIME_DIRECTORIES = ("/dev/", "/proc/", "/run/", "/sys/", "/var/run/")
"""Directories that are not backed by a disk."""
SYSTEM_PATHS = (
    "/etc/group",
    "/etc/hostname",
    "/etc/hosts",
    "/etc/localtime",
    "/etc/machine-id",
    "/etc/os-release",
    "/etc/passwd",
    "/etc/resolv.conf",
    "/etc/ssl/certs",
    "/etc/timezone",
    "/lib/modules",
    "/usr/lib/modules",
    "/usr/share/zoneinfo",
    "/var/lib/dbus/machine-id",
)
"""Files and directories of which every node has its own. Other paths in /etc may have a service's data."""
ASSETS_DIRECTORY = "/.quorate-assets"
"""The directory on EFS for `quorate.assets`. No volume has it, because no name starts with a dot."""


class VolumePlace(StrEnum):
    """Where a volume's data is stored. Each value completes the sentence "The volume is ..."."""

    NODE = "on its node"
    ATTACHED = "attached to its node"
    """A block device that attaches to one node at a time, within its zone."""
    SHARED = "shared"


def volume_place(mount: Mapping[str, Any]) -> VolumePlace | None:
    """Return where the data of one of a container's `Mounts` is; None unless it is a persistent volume."""
    if mount.get("Type") == "cluster":
        # A service spec does not name the CSI driver. Assume a block device, because treating one as shared
        # would start a second task that can never attach it.
        return VolumePlace.ATTACHED
    if mount.get("Type") != "volume":
        return None
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    return driver_place(driver.get("Name") or "local", driver.get("Options") or {})


def driver_place(name: str, options: Mapping[str, str]) -> VolumePlace | None:
    """Return where a volume driver with these options stores data; None for memory or assets."""
    if name == "local":
        if options.get("type") in MEMORY_FILESYSTEMS or holds_assets(options):
            return None
        return VolumePlace.SHARED if options.get("type") in SHARED_FILESYSTEMS else VolumePlace.NODE
    # Cloudstor, the Docker for AWS plugin, calls EBS volumes "relocatable".
    on_ebs = EBS_DRIVER.search(name) or options.get("backing") == "relocatable"
    return VolumePlace.ATTACHED if on_ebs else VolumePlace.SHARED


def holds_assets(options: Mapping[str, str]) -> bool:
    """Return whether a volume has only copies of an image's files, which a release can make again."""
    return options.get("device", "").startswith(f":{ASSETS_DIRECTORY}/")


def zonal_volumes(template: Mapping[str, Any]) -> list[str]:
    """Return the names of the volumes in a `TaskTemplate` whose data is confined to one zone.

    Anonymous volumes are excluded, because each task gets a new one.
    """
    mounts = (template.get("ContainerSpec") or {}).get("Mounts") or ()
    zonal = {VolumePlace.NODE, VolumePlace.ATTACHED}
    return [mount["Source"] for mount in mounts if mount.get("Source") and volume_place(mount) in zonal]


def is_runtime_path(path: str) -> bool:
    """Return whether a host path is, by its name alone, a socket, a device or a part of the system."""
    path = posixpath.normpath(path)
    prefixes = (*RUNTIME_DIRECTORIES, *(f"{system_path}/" for system_path in SYSTEM_PATHS))
    return f"{path}/".startswith(prefixes) or path.endswith((".sock", ".socket"))


def local_mount(mount: Mapping[str, Any], service: str) -> LocalMount | None:
    """Return what one of a service's `Mounts` stores on a node's disk; None if it stores nothing there."""
    source = mount.get("Source") or ""
    writers = () if mount.get("ReadOnly") else (service,)
    if mount.get("Type", "bind") == "bind":
        stores = writers and not is_runtime_path(source)
        return LocalMount(MountKind.BIND, posixpath.normpath(source), writers) if stores else None
    if volume_place(mount) is not VolumePlace.NODE:
        return None
    if source:
        return LocalMount(MountKind.VOLUME, source, writers)
    target = posixpath.normpath(mount.get("Target") or "/")
    return LocalMount(MountKind.ANONYMOUS, f"{service}:{target}", (service,))


def local_mounts(spec: Mapping[str, Any]) -> list[LocalMount]:
    """Return what the tasks of a service spec store on their nodes' disks."""
    mounts = ((spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}).get("Mounts") or ()
    return [local for mount in mounts if (local := local_mount(mount, spec.get("Name", "")))]
