"""The registry of durable volumes, and the EBS tags from which it can be rebuilt.

Only the leader's steward writes the registry. It records each step before it calls EC2 or instructs a node.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import StrEnum
from functools import cached_property

from quorate.contract.cluster_names import TAG_PREFIX
from quorate.contract.codec import Record
from quorate.contract.volume_options import DAILY, SNAPSHOT_SECONDS, VolumeOptions
from quorate.contract.volume_requests import VolumeOperation

VOLUMES_ITEM = "volumes"

TAG_DATA_OF = f"{TAG_PREFIX}data-of"
"""The cluster that owns a volume or snapshot. Policies use it, because root disks have the cluster tag."""
TAG_VOLUME = f"{TAG_PREFIX}volume"
"""The Docker volume name."""
TAG_STATE = f"{TAG_PREFIX}state"
"""BLANK, READY, STAGED or RETIRED."""
TAG_SERIAL = f"{TAG_PREFIX}serial"
"""`DurableVolume.serial`. If several volumes of one name are tagged ready, the highest is the current one."""
TAG_SNAPSHOTS = f"{TAG_PREFIX}snapshots"
"""`CLUSTER/SCHEDULE`. One tag names both, because Data Lifecycle Manager matches any of its target tags."""
TAG_REQUEST = f"{TAG_PREFIX}request"
"""On a snapshot: the step of an operation that took it."""
STATE_TAGS = (TAG_STATE, TAG_SERIAL, TAG_SNAPSHOTS)
"""The tags that managers may change after creation."""
BLANK = "blank"
READY = "ready"


@dataclass(frozen=True)
class DurableVolumesConfig:
    """The plan's `durableVolumes`. `key` is the ARN of the KMS key for new volumes."""

    key: str
    tags: tuple[tuple[str, str], ...] = ()
    """The stack's own tags, for volumes and snapshots."""
    policies: tuple[tuple[str, str], ...] = ()
    """Each schedule with the ID of its snapshot policy. Empty if managers cannot reach that service."""
    retention_days: int = 0
    """The configured age at which scheduled snapshots expire, or 0 if it is unknown."""


class Role(StrEnum):
    ACTIVE = "active"
    """The volume that tasks get under its name. A name has at most one."""
    STAGED = "staged"
    """The target of a restore or import that is not complete."""
    RETIRED = "retired"
    """Replaced or abandoned. It is detached, and kept until an operator deletes it."""


class Phase(StrEnum):
    """The steps of one attachment, in order."""

    FREE = "free"
    ATTACH = "attach"
    PREPARE = "prepare"
    USE = "use"
    RELEASE = "release"
    DETACH = "detach"


@dataclass(frozen=True)
class PastRestore:
    """The snapshot from which data was restored, or an empty string if it never was, and the Unix time."""

    snapshot: str
    at: float


@dataclass(frozen=True)
class DurableVolume:
    """One EBS volume. `zone` is a zone ID."""

    key: str
    """Identifies the record, and is the ClientToken of CreateVolume."""
    name: str
    zone: str
    options: VolumeOptions
    """The desired settings. The size never decreases."""
    role: Role = Role.ACTIVE
    volume_id: str = ""
    """Empty until EC2 has accepted the creation."""
    snapshot: str = ""
    """The snapshot that it is created from."""
    ready: bool = False
    """Whether it has a file system. It is never formatted or replaced by a blank volume afterwards."""
    serial: int = 0
    """The registry's revision when it became active."""
    failure: str = ""
    """Why EC2 could not create it."""

    phase: Phase = Phase.FREE
    holder: str = ""
    """The instance that it is, or may be, attached to. Empty only in phase FREE."""
    device: str = ""
    """The device name of the current or last attachment."""
    generation: int = 0
    """The registry's revision when the holder's grant last changed."""
    forced: bool = False
    """Whether the holder loses it without having released it."""

    held: bool = False
    """Set by an operation: no task gets the volume, and its holder is asked to release it."""
    source: str = ""
    """Set by an import: FROM_LOCAL or FROM_STREAM."""
    prepare_on: str = ""
    """Set by an import: the instance that fills the staged volume."""
    inherited_restore: PastRestore | None = None
    """Set by a move: the `last_restore` of the volume that it has copied."""
    operator_forced_at: float = 0.0
    """The Unix time of its last `detach --force`."""

    damaged: bool = False
    """Whether a node has reported errors in the file system, and none has mounted it cleanly since."""
    expiring: bool = False
    """Whether its last snapshot is about to expire."""
    replaced_at: float = 0.0
    """The Unix time at which the leader last took a snapshot for that reason, or took the first one."""

    @property
    def last_restore(self) -> PastRestore:
        return self.inherited_restore or PastRestore(self.snapshot, self.serial / 1000)

    @property
    def state_tag(self) -> str:
        if self.role is not Role.ACTIVE:
            return self.role.value
        return READY if self.ready else BLANK


@dataclass(frozen=True)
class VolumeRegistry(Record):
    """Every durable volume of a cluster, and the operation that is running or finished last.

    `revision` increases with each write. It starts at the Unix time in milliseconds, so that a rebuilt
    registry repeats no generation. `deleted` has the names that an operator has deleted: once their volumes
    are gone, they may get a blank one although their snapshots remain.
    """

    revision: int
    volumes: tuple[DurableVolume, ...] = ()
    deleted: tuple[str, ...] = ()
    operation: VolumeOperation | None = None

    _name = "volume registry"
    _remedy = f"Delete the item {VOLUMES_ITEM}: the leader rebuilds it from the volumes' tags"
    _required = ("volumes",)
    _checks_schema = True

    def active(self, name: str) -> DurableVolume | None:
        """Return the volume that tasks get under this name."""
        return next((volume for volume in self.named(name) if volume.role is Role.ACTIVE), None)

    def named(self, name: str) -> list[DurableVolume]:
        """Return the active, staged and retired volumes of this name."""
        return list(self._by_name.get(name, ()))

    @cached_property
    def by_key(self) -> dict[str, DurableVolume]:
        return {volume.key: volume for volume in self.volumes}

    @cached_property
    def _by_name(self) -> dict[str, list[DurableVolume]]:
        index: dict[str, list[DurableVolume]] = {}
        for volume in self.volumes:
            index.setdefault(volume.name, []).append(volume)
        return index

    def held_by(self, instance: str) -> list[DurableVolume]:
        """Return the volumes that the instance has not released."""
        unreleased = (volume for volume in self.volumes if volume.phase is not Phase.DETACH)
        return [volume for volume in unreleased if volume.holder == instance]

    def with_volume(self, volume: DurableVolume) -> VolumeRegistry:
        """Add a record, or replace the one with the same key."""
        return replace(self, volumes=tuple((self.by_key | {volume.key: volume}).values()))

    def without_volume(self, key: str) -> VolumeRegistry:
        return replace(self, volumes=tuple(volume for volume in self.volumes if volume.key != key))


def retention_seconds(days: int, schedule: str) -> int:
    """Return when a schedule's snapshots expire. Each outlives the next one's start by a whole interval."""
    return max(days * SNAPSHOT_SECONDS[DAILY], 2 * SNAPSHOT_SECONDS.get(schedule, 0))


def schedule_tag(cluster: str, schedule: str) -> str:
    """Return the value of TAG_SNAPSHOTS that a cluster's snapshot policy selects."""
    return f"{cluster}/{schedule}"
