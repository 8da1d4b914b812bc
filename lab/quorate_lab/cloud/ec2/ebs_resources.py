"""Simulated EBS volumes, modifications and snapshots, with the intermediate states that moto lacks."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any

from moto.ec2.models.elastic_block_store import Snapshot, Volume


@dataclass
class Modification:
    """The progress of one ModifyVolume request. The volume has its new size from the `optimizing` state."""

    volume_id: str
    original: dict[str, Any]
    target: dict[str, Any]
    start_time: datetime
    started_at: float
    ends_at: float
    state: str = "modifying"

    def to_response(self) -> dict[str, Any]:
        return {
            "VolumeId": self.volume_id,
            "ModificationState": self.state,
            "Progress": 100 if self.state == "completed" else 0,
            "StartTime": self.start_time,
            **{f"Original{name}": value for name, value in self.original.items()},
            **{f"Target{name}": value for name, value in self.target.items()},
        }

    def get_filter_value(self, name: str) -> Any:
        return {"volume-id": self.volume_id, "modification-state": self.state}.get(name)


class EbsVolume(Volume):
    """A simulated EBS volume with intermediate states. Those created at instance launch skip them."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.phase = "available"
        """`creating`, `available` (also while attached), `deleting` or `error`."""
        self.outcome: str | None = "available"
        """The phase that follows `creating` or `deleting`, or None if the volume then disappears."""
        self.ends_at: float | None = None
        """When the current creation, deletion, attachment or detachment ends."""
        self.forced = False
        self.changes: list[Modification] = []
        self.last_snapshot_at: float | None = None

    @property
    def status(self) -> str:
        return super().status if self.phase == "available" else self.phase

    @property
    def availability_zone_id(self) -> str | None:
        return self.zone.zone_id if self.zone else None

    @property
    def settings(self) -> dict[str, Any]:
        """The settings that ModifyVolume can change, by parameter name."""
        return {
            "Size": self.size,
            "VolumeType": self.volume_type,
            "Iops": self.iops,
            "Throughput": self.throughput,
        }

    def apply(self, settings: dict[str, Any]) -> None:
        self.size, self.volume_type = settings["Size"], settings["VolumeType"]
        self.iops, self.throughput = settings["Iops"], settings["Throughput"]


class EbsSnapshot(Snapshot):
    """A simulated EBS snapshot, which records its volume's size and KMS key at the time it was taken."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._size = self.volume.size
        self.kms_key_id = self.kms_key_id or getattr(self.volume, "kms_key_id", None)
        self.outcome = "completed"
        self.ends_at: float | None = None

    @property
    def volume_size(self) -> int:
        return int(self._size)

    @property
    def progress(self) -> str:
        return "100%" if self.status == "completed" else "0%"
