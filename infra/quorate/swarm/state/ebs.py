"""EBS volumes and snapshots as EC2 describes them, and the tags that identify durable volumes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.contract.durable_volumes import (
    TAG_SERIAL,
    TAG_SNAPSHOTS,
    TAG_STATE,
    TAG_VOLUME,
    DurableVolume,
    Role,
    schedule_tag,
)
from quorate.contract.volume_options import DAILY, NO_SNAPSHOTS, SNAPSHOT_SECONDS, VolumeOptions


@dataclass(frozen=True)
class Attachment:
    """`state` is attaching, attached, detaching or busy."""

    instance: str
    device: str
    state: str


@dataclass(frozen=True)
class EbsVolume:
    """An EBS volume. `zone` is a zone ID, `size` is in GiB, and `created` is a Unix time."""

    id: str
    zone: str
    state: str
    size: int
    type: str = "gp3"
    iops: int = 0
    throughput: int = 0
    attachment: Attachment | None = None
    tags: Mapping[str, str] = field(default_factory=dict)
    created: float = 0.0
    snapshot: str = ""
    """The snapshot that it was created from."""

    @property
    def name(self) -> str:
        """The Docker volume name."""
        return self.tags.get(TAG_VOLUME, "")

    @property
    def exists(self) -> bool:
        return self.state not in {"deleting", "deleted"}

    @property
    def usable(self) -> bool:
        return self.state in {"available", "in-use"}

    @property
    def serial(self) -> int:
        text = self.tags.get(TAG_SERIAL, "")
        return int(text) if text.isascii() and text.isdigit() and len(text) < 20 else 0

    @property
    def options(self) -> VolumeOptions:
        """The driver options that describe it."""
        schedule = self.tags.get(TAG_SNAPSHOTS, "").rpartition("/")[2]
        return VolumeOptions(
            self.size,
            self.type,
            iops=self.iops if self.type in {"gp3", "io1", "io2"} else 0,
            throughput=self.throughput if self.type == "gp3" else 0,
            snapshots=schedule if schedule in SNAPSHOT_SECONDS else DAILY,
        )


@dataclass(frozen=True)
class EbsSnapshot:
    """A snapshot. `started` is the Unix time of the data in it, and `size` its volume's size in GiB."""

    id: str
    volume_id: str
    state: str
    started: float
    size: int = 0
    progress: str = ""
    tags: Mapping[str, str] = field(default_factory=dict)

    @property
    def name(self) -> str:
        """The Docker volume name."""
        return self.tags.get(TAG_VOLUME, "")

    @property
    def completed(self) -> bool:
        return self.state == "completed"


def state_tags(cluster: str, volume: DurableVolume) -> dict[str, str]:
    """Return the tags that mirror a record. Only a volume that tasks can use has a snapshot schedule.

    Without a schedule, its snapshots do not expire. That also keeps the last good one of a volume in trouble.
    """
    is_healthy = volume.ready and not volume.damaged and not volume.expiring
    schedule = volume.options.snapshots if is_healthy and volume.role is Role.ACTIVE else NO_SNAPSHOTS
    return {
        TAG_STATE: volume.state_tag,
        TAG_SERIAL: str(volume.serial),
        TAG_SNAPSHOTS: schedule_tag(cluster, schedule),
    }


def read_volume(raw: Mapping[str, Any], zone_ids: Mapping[Any, str]) -> EbsVolume:
    """Parse one DescribeVolumes entry. `zone_ids` maps zone names to IDs."""
    attachments = (
        Attachment(entry.get("InstanceId", ""), entry.get("Device", ""), entry["State"])
        for entry in raw.get("Attachments", ())
        if entry["State"] != "detached"
    )
    return EbsVolume(
        id=raw["VolumeId"],
        zone=zone_ids[raw["AvailabilityZone"]],
        state=raw["State"],
        size=int(raw["Size"]),
        type=raw["VolumeType"],
        iops=int(raw.get("Iops", 0)),
        throughput=int(raw.get("Throughput", 0)),
        attachment=next(attachments, None),
        tags=_tags(raw),
        created=raw["CreateTime"].timestamp(),
        snapshot=raw.get("SnapshotId", ""),
    )


def read_snapshot(raw: Mapping[str, Any]) -> EbsSnapshot:
    """Parse one DescribeSnapshots entry."""
    return EbsSnapshot(
        id=raw["SnapshotId"],
        volume_id=raw.get("VolumeId", ""),
        state=raw["State"],
        started=raw["StartTime"].timestamp(),
        size=int(raw.get("VolumeSize", 0)),
        progress=raw.get("Progress", ""),
        tags=_tags(raw),
    )


def _tags(raw: Mapping[str, Any]) -> dict[str, str]:
    return {tag["Key"]: tag.get("Value", "") for tag in raw.get("Tags", ())}
