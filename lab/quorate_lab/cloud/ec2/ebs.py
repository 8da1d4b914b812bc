"""The lifecycle of EBS volumes and snapshots.

    creating -> available -> attaching -> attached -> detaching [-> busy] -> available -> deleting
             -> error, or gone if its KMS key is unusable

Transitions never block. A request starts one, and `advance` ends it. Sources: EC2 API Reference (the volume
and snapshot actions, and "Error codes"), and the EBS User Guide.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from typing import Any, ClassVar

from moto.core.exceptions import ServiceException
from moto.core.utils import utcnow
from moto.ec2.exceptions import EC2ClientError
from moto.kms.models import kms_backends

from quorate_lab.cloud.ebs_settings import EbsSettings
from quorate_lab.cloud.ec2 import ebs_limits
from quorate_lab.cloud.ec2.ebs_resources import EbsSnapshot, EbsVolume, Modification

ATTACHMENT_LIMIT = 28
"""Most Nitro instance types share this many attachments between volumes and network interfaces."""
MODIFICATIONS_PER_DAY = 4
_DAY_SECONDS = 86400
_BUSY_SECONDS = 0.25
"""The interval between attempts to detach a volume that its instance still holds."""
_DEVICE = re.compile(r"(?:/dev/)?(?:sd(?P<sd>[a-z])|xvd(?P<xvd>[a-d]?[a-z]))\d*")


class Ebs:
    """Simulates one region's EBS volume and snapshot operations. The caller must hold the cloud's lock."""

    settings: ClassVar[EbsSettings]
    """The settings of all regions, set by `ec2.install`."""

    def __init__(self, backend: Any) -> None:
        self._backend = backend
        self._tokens: dict[str, tuple[Mapping[str, Any], str]] = {}
        """The request and volume ID of each client token."""
        self._stuck_devices: set[tuple[str, str]] = set()
        """The instances and device names of attachments that got stuck. Using one again gets stuck too."""

    # Requests

    def create(self, request: Mapping[str, Any]) -> EbsVolume:
        """Start creating an EBS volume, and return it. A repeated client token returns the earlier volume."""
        token = request.get("ClientToken")
        if token in self._tokens:
            earlier, volume_id = self._tokens[token]
            if earlier != request or volume_id not in self._backend.volumes:
                raise EC2ClientError(
                    "IdempotentParameterMismatch", f"The client token {token} was used by another request."
                )
            return self.volume(volume_id)
        zone = self._zone(request)
        snapshot = self._source(request)
        settings = ebs_limits.checked(
            {
                "Size": request.get("Size", snapshot.volume_size if snapshot else None),
                "VolumeType": request.get("VolumeType", "gp2"),
                "Iops": request.get("Iops"),
                "Throughput": request.get("Throughput"),
            }
        )
        if request.get("KmsKeyId") and not request.get("Encrypted"):
            raise EC2ClientError("InvalidParameterDependency", "KmsKeyId requires Encrypted to be set.")
        source_key = snapshot.kms_key_id if snapshot else None
        key_id = request.get("KmsKeyId") or source_key
        key = self._key(key_id) if key_id else None
        volume: EbsVolume = self._backend.create_volume(
            size=settings["Size"],
            zone_name=zone,
            snapshot_id=request.get("SnapshotId"),
            encrypted=bool(request.get("Encrypted") or key_id),
            kms_key_id=key.arn if key else key_id,
        )
        volume.apply(settings)
        volume.phase, volume.ends_at = "creating", self.settings.end_of("create")
        if not (self._is_usable(key_id) and self._is_usable(source_key)):
            volume.outcome = None
        elif self.settings.fails("create"):
            volume.outcome = "error"
        elif snapshot and self.settings.disks:
            self.settings.disks.copy(snapshot.id, volume.id)
        if token:
            self._tokens[token] = (request, volume.id)
        return volume

    def attach(self, volume_id: str, instance_id: str, device: str) -> EbsVolume:
        volume = self.volume(volume_id)
        instance = self._backend.get_instance(instance_id)
        if volume.attachment:
            raise EC2ClientError("VolumeInUse", f"{volume_id} is already attached to an instance")
        _require_ready(volume)
        if instance.state not in {"running", "stopped"}:
            raise EC2ClientError("IncorrectState", f"Instance '{instance_id}' is not 'running'.")
        if volume.availability_zone != instance.placement.zone:
            raise EC2ClientError(
                "InvalidVolume.ZoneMismatch",
                f"The volume '{volume_id}' is not in the same availability zone as instance '{instance_id}'",
            )
        point = _attachment_point(device)
        if point is None or point in map(_attachment_point, instance.block_device_mapping):
            problem = f"Attachment point {device} is already in use" if point else "It is not a device name."
            raise EC2ClientError(
                "InvalidParameterValue", f"Invalid value '{device}' for unixDevice. {problem}"
            )
        if len(instance.block_device_mapping) + len(instance.nics) >= ATTACHMENT_LIMIT:
            raise EC2ClientError(
                "AttachmentLimitExceeded", f"Instance '{instance_id}' has reached its attachment limit."
            )
        if not self._is_usable(volume.kms_key_id):
            raise EC2ClientError(
                "CustomerKeyHasBeenRevoked", f"The encrypted volume '{volume_id}' cannot access its KMS key."
            )
        self._backend.attach_volume(volume_id, instance_id, device)
        _set_attachment_state(volume, "attaching")
        stuck = (instance_id, point) in self._stuck_devices
        volume.ends_at = math.inf if stuck else self.settings.end_of("attach")
        volume.forced = False
        if volume.ends_at == math.inf:
            self._stuck_devices.add((instance_id, point))
        return volume

    def detach(self, volume_id: str, instance_id: str | None, device: str | None, force: bool) -> EbsVolume:
        """Start detaching an EBS volume. `force` also completes an earlier detach that is stuck or busy."""
        volume = self.volume(volume_id)
        attachment = volume.attachment
        if attachment is None:
            raise EC2ClientError("IncorrectState", f"Volume '{volume_id}' is in the '{volume.status}' state.")
        instance = attachment.instance
        if instance_id not in {None, instance.id} or device not in {None, attachment.device}:
            raise EC2ClientError(
                "InvalidAttachment.NotFound", f"The volume {volume_id} is not attached to {instance_id} there"
            )
        if attachment.device == instance.root_device_name and instance.state != "stopped":
            raise EC2ClientError("IncorrectState", f"Unable to detach root volume '{volume_id}'")
        if force and not volume.forced:
            volume.ends_at = self.settings.clock() + self.settings.timing.detach
            volume.forced = True
        elif attachment.status in {"attaching", "attached"}:
            volume.ends_at = self.settings.end_of("detach")
        _set_attachment_state(volume, "detaching")
        return volume

    def modify(self, volume_id: str, request: Mapping[str, Any]) -> Modification:
        volume = self.volume(volume_id)
        now = self.settings.clock()
        _require_ready(volume)
        if volume.changes and volume.changes[-1].state != "completed":
            raise EC2ClientError(
                "IncorrectModificationState",
                f"Volume {volume_id} cannot be modified in modification state {volume.changes[-1].state}",
            )
        if sum(now - change.started_at < _DAY_SECONDS for change in volume.changes) >= MODIFICATIONS_PER_DAY:
            raise EC2ClientError(
                "VolumeModificationRateExceeded", "You've reached the maximum modification rate per volume."
            )
        target = original = volume.settings
        if request.get("VolumeType", volume.volume_type) != volume.volume_type:
            has_iops = request["VolumeType"] in {"gp3", "io1", "io2"}
            target = target | {"Iops": 3000 if has_iops else None, "Throughput": None}
        target = ebs_limits.checked({name: request.get(name, value) for name, value in target.items()})
        if target["Size"] < volume.size:
            raise EC2ClientError("InvalidParameterValue", "New size cannot be smaller than existing size")
        change = Modification(volume_id, original, target, utcnow(), now, self.settings.end_of("modify"))
        volume.changes.append(change)
        return change

    def delete(self, volume_id: str) -> None:
        volume = self.volume(volume_id)
        if volume.attachment:
            raise EC2ClientError(
                "VolumeInUse", f"Volume {volume_id} is currently attached to {volume.attachment.instance.id}"
            )
        if volume.phase == "creating":
            _require_ready(volume)
        if volume.phase != "deleting":
            volume.phase, volume.outcome, volume.ends_at = "deleting", None, self.settings.end_of("delete")

    def create_snapshot(self, volume_id: str, description: str) -> EbsSnapshot:
        """Snapshot an EBS volume's current contents. The snapshot is `pending` until its delay has passed."""
        volume = self.volume(volume_id)
        now = self.settings.clock()
        _require_ready(volume)
        last = volume.last_snapshot_at
        if last is not None and now - last < self.settings.timing.between_snapshots:
            raise EC2ClientError(
                "SnapshotCreationPerVolumeRateExceeded",
                "The maximum per volume CreateSnapshot request rate has been exceeded.",
            )
        snapshot: EbsSnapshot = self._backend.create_snapshot(volume_id, description)
        snapshot.status = "pending"
        snapshot.outcome = "error"
        snapshot.ends_at = self.settings.end_of("snapshot")
        volume.last_snapshot_at = now
        if not self.settings.fails("snapshot"):
            if self.settings.disks:
                self.settings.disks.copy(volume_id, snapshot.id)
            snapshot.outcome = "completed"
        return snapshot

    def delete_snapshot(self, snapshot_id: str) -> None:
        self._backend.delete_snapshot(snapshot_id)
        self._forget(snapshot_id)

    def volume(self, volume_id: str) -> EbsVolume:
        volume: EbsVolume = self._backend.get_volume(volume_id)
        return volume

    # Transitions

    def advance(self) -> list[float]:
        """Complete the EBS operations whose delay has passed. Return the completion times of the others."""
        ends: list[float | None] = []
        for volume in list(self._backend.volumes.values()):
            if volume.ends_at is not None and self.settings.has_ended(volume.ends_at):
                self._end_transition(volume)
            ends += [volume.ends_at, self._advance_modification(volume)]
        for snapshot in self._backend.snapshots.values():
            if snapshot.ends_at is not None and self.settings.has_ended(snapshot.ends_at):
                snapshot.status = snapshot.outcome
                snapshot.ends_at = None
            ends.append(snapshot.ends_at)
        return [end for end in ends if end is not None and end != math.inf]

    def release(self, instance: Any) -> None:
        """Forcibly remove a terminating instance's EBS block devices. moto then marks them as detached."""
        for _, mapping in instance.get_block_device_mapping:
            self.volume(mapping.volume_id).ends_at = None
            if self.settings.disks:
                self.settings.disks.detach(mapping.volume_id, force=True)

    def _end_transition(self, volume: EbsVolume) -> None:
        volume.ends_at = None
        attachment = volume.attachment
        disks = self.settings.disks
        if attachment is None and volume.outcome is None:
            del self._backend.volumes[volume.id]
            self._forget(volume.id)
        elif attachment is None:
            volume.phase = str(volume.outcome)
        elif attachment.status == "attaching":
            if disks:
                disks.attach(volume.id, volume.size, attachment.instance.id)
            _set_attachment_state(volume, "attached")
        elif not disks or disks.detach(
            volume.id, force=volume.forced or attachment.instance.state == "stopped"
        ):
            self._backend.detach_volume(volume.id, attachment.instance.id, attachment.device)
        else:
            _set_attachment_state(volume, "busy")
            volume.ends_at = self.settings.clock() + _BUSY_SECONDS

    def _advance_modification(self, volume: EbsVolume) -> float | None:
        if not volume.changes or (change := volume.changes[-1]).state == "completed":
            return None
        if change.state == "modifying" and self.settings.has_ended(change.ends_at):
            volume.apply(change.target)
            if self.settings.disks:
                self.settings.disks.grow(volume.id, volume.size)
            change.state, change.ends_at = "optimizing", self.settings.end_of("optimize")
        if change.state == "optimizing" and self.settings.has_ended(change.ends_at):
            change.state = "completed"
            return None
        return change.ends_at

    def _forget(self, disk_id: str) -> None:
        self._backend.tags.pop(disk_id, None)
        if self.settings.disks:
            self.settings.disks.delete(disk_id)

    # Validation

    def _zone(self, request: Mapping[str, Any]) -> str:
        name = request.get("AvailabilityZone")
        zone_id = request.get("AvailabilityZoneId")
        if bool(name) == bool(zone_id):
            raise EC2ClientError(
                "InvalidParameterCombination", "Specify either AvailabilityZone or AvailabilityZoneId."
            )
        for zone in self._backend.zones[self._backend.region_name]:
            if zone.name == name or zone.zone_id == zone_id:
                return str(zone.name)
        raise EC2ClientError("InvalidZone.NotFound", f"The zone '{name or zone_id}' does not exist.")

    def _source(self, request: Mapping[str, Any]) -> EbsSnapshot | None:
        if "SnapshotId" not in request:
            if "VolumeInitializationRate" in request:
                raise EC2ClientError(
                    "InvalidParameterCombination", "VolumeInitializationRate requires a snapshot."
                )
            return None
        snapshot: EbsSnapshot = self._backend.get_snapshot(request["SnapshotId"])
        if snapshot.status != "completed":
            raise EC2ClientError("IncorrectState", f"Snapshot is in invalid state - {snapshot.status}")
        if request.get("Size", snapshot.volume_size) < snapshot.volume_size:
            raise EC2ClientError(
                "InvalidParameterValue", f"Volume of {request['Size']}GiB is smaller than its snapshot."
            )
        return snapshot

    def _key(self, key_id: str) -> Any:
        keys = kms_backends[self._backend.account_id][self._backend.region_name]
        try:
            return keys.keys.get(keys.any_id_to_key_id(key_id))
        except (ServiceException, KeyError, AttributeError):
            return None

    def _is_usable(self, key_id: str | None) -> bool:
        if not key_id or key_id.endswith("alias/aws/ebs"):
            return True
        key = self._key(key_id)
        return key is not None and key.key_state == "Enabled"


def _require_ready(volume: EbsVolume) -> None:
    if volume.phase != "available":
        raise EC2ClientError("IncorrectState", f"{volume.id} is not 'available', but '{volume.phase}'.")


def _attachment_point(device: str) -> str | None:
    """Return a device name's drive letters (`f` for `/dev/sdf` and `xvdf`), or None if it is invalid."""
    match = _DEVICE.fullmatch(device)
    return match["sd"] or match["xvd"] if match else None


def _set_attachment_state(volume: EbsVolume, state: str) -> None:
    attachment = volume.attachment
    assert attachment is not None
    attachment.status = state
    attachment.instance.block_device_mapping[attachment.device].status = state
