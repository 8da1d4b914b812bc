"""The EBS actions of the EC2 API."""

from __future__ import annotations

from typing import Any

from moto.core.responses import ActionResult, EmptyResult
from moto.ec2.exceptions import EC2ClientError
from moto.ec2.responses.elastic_block_store import ElasticBlockStore
from moto.ec2.utils import generic_filter

from quorate_lab.cloud.ec2.ebs import Ebs


class EbsApi(ElasticBlockStore):
    """Handles EC2's volume and snapshot calls, with the validation and delays that moto's handlers lack."""

    def _current_ebs(self) -> Ebs:
        """Return the region's simulated EBS, after completing the operations whose delay has passed."""
        self.error_on_dryrun()
        ebs: Ebs = self.ec2_backend.ebs
        ebs.advance()
        return ebs

    def create_volume(self) -> ActionResult:
        volume = self._current_ebs().create(dict(self._get_params()))
        volume.add_tags(self._parse_tag_specification().get("volume", {}))
        return ActionResult(volume)

    def attach_volume(self) -> ActionResult:
        arguments = map(self._get_param, ("VolumeId", "InstanceId", "Device"))
        return ActionResult(self._current_ebs().attach(*arguments).attachment)

    def detach_volume(self) -> ActionResult:
        volume_id, instance_id, device = map(self._get_param, ("VolumeId", "InstanceId", "Device"))
        force = bool(self._get_bool_param("Force", False))
        return ActionResult(self._current_ebs().detach(volume_id, instance_id, device, force).attachment)

    def modify_volume(self) -> ActionResult:
        change = self._current_ebs().modify(self._get_param("VolumeId"), self._get_params())
        return ActionResult({"VolumeModification": change.to_response()})

    def delete_volume(self) -> ActionResult:
        self._current_ebs().delete(self._get_param("VolumeId"))
        return EmptyResult()

    def create_snapshot(self) -> ActionResult:
        volume_id = self._get_param("VolumeId")
        description = self._get_param("Description", "")
        snapshot = self._current_ebs().create_snapshot(volume_id, description)
        snapshot.add_tags(self._parse_tag_specification().get("snapshot", {}))
        return ActionResult(snapshot)

    def delete_snapshot(self) -> ActionResult:
        self._current_ebs().delete_snapshot(self._get_param("SnapshotId"))
        return EmptyResult()

    def describe_volumes(self) -> ActionResult:
        self._refuse_page_size_with("VolumeIds")
        ebs = self._current_ebs()
        for volume_id in self._get_param("VolumeIds", []):
            ebs.volume(volume_id)  # moto's error would name every requested volume.
        return super().describe_volumes()

    def describe_snapshots(self) -> ActionResult:
        self._refuse_page_size_with("SnapshotIds")
        self._current_ebs()
        snapshots = self.ec2_backend.describe_snapshots(
            self._get_param("SnapshotIds", []), self._filters_from_querystring()
        )
        if named := self._get_param("OwnerIds", []):  # moto ignores this parameter.
            owners = {self.current_account if owner == "self" else owner for owner in named}
            snapshots = [snapshot for snapshot in snapshots if snapshot.owner_id in owners]
        return ActionResult({"Snapshots": snapshots})

    def describe_volumes_modifications(self) -> ActionResult:
        """List each volume's latest modification. Naming a volume that has none is an error."""
        ebs = self._current_ebs()
        named = self._get_param("VolumeIds", [])
        changes: list[Any] = []
        for volume in map(ebs.volume, named or self.ec2_backend.volumes):
            if named and not volume.changes:
                raise EC2ClientError(
                    "InvalidVolumeModification.NotFound",
                    f"Modification for volume '{volume.id}' does not exist.",
                )
            changes += volume.changes[-1:]
        matches = generic_filter(self._filters_from_querystring(), changes)
        return ActionResult({"VolumesModifications": [change.to_response() for change in matches]})

    def _refuse_page_size_with(self, ids: str) -> None:
        if self._get_param(ids) and self._get_param("MaxResults"):
            raise EC2ClientError(
                "InvalidParameterCombination", f"The parameter {ids} cannot be used with MaxResults"
            )
