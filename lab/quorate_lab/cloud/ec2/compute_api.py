"""Override the EC2 API actions that moto handles differently from AWS."""

from __future__ import annotations

import time
from collections.abc import Callable
from fnmatch import fnmatchcase
from typing import Any, ClassVar

from moto.core.responses import ActionResult
from moto.ec2.exceptions import EC2ClientError, InvalidInstanceIdError
from moto.ec2.models import ec2_backends
from moto.ec2.responses import EC2Response
from moto.ec2.utils import parse_user_data

from quorate_lab.cloud.ec2.ebs_api import EbsApi
from quorate_lab.cloud.ec2.machine_images import add_public_images
from quorate_lab.cloud.ec2.placement_groups import PlacementGroupApi
from quorate_lab.cloud.ec2.security_rules import check_description

SPOT_FILTERS: dict[str, Callable[[dict[str, Any]], str]] = {
    "instance-id": lambda request: request["InstanceId"],
    "spot-instance-request-id": lambda request: request["SpotInstanceRequestId"],
    "state": lambda request: request["State"],
    "status-code": lambda request: request["Status"]["Code"],
}


class ComputeApi(PlacementGroupApi, EbsApi, EC2Response):
    """moto's EC2 actions. Termination does not notify Auto Scaling, whose health check detects it instead."""

    def describe_instances(self) -> ActionResult:
        """List EC2 instances, omitting those too new to be visible. An error names every unknown ID."""
        cutoff = time.monotonic() - self.ec2_backend.unlisted_seconds
        reservations = self.ec2_backend.reservations.values()
        known = {
            instance.id
            for reservation in reservations
            for instance in reservation.instances
            if instance.created_at <= cutoff
        }
        if unknown := [
            instance_id for instance_id in self._get_param("InstanceIds", []) if instance_id not in known
        ]:
            raise InvalidInstanceIdError(unknown)
        result: Any = super().describe_instances().result
        listed = [
            reservation
            for reservation in result["Reservations"]
            if any(instance.id in known for instance in reservation.instances)
        ]
        return ActionResult({**result, "Reservations": listed})

    def run_instances(self) -> ActionResult:
        """Let a mapping of the root device inherit its size from the AMI. moto requires one."""
        add_public_images(self.ec2_backend)
        image = self.ec2_backend.amis.get(self._get_param("ImageId"))
        for mapping in self._get_param("BlockDeviceMappings", []):
            if image and mapping.get("DeviceName") == image.root_device_name and "Ebs" in mapping:
                mapping["Ebs"].setdefault("VolumeSize", image.ebs_snapshot.volume.size)
        return super().run_instances()

    def get_ebs_default_kms_key_id(self) -> ActionResult:
        return ActionResult({"KmsKeyId": self.ec2_backend.default_kms_key_id or "alias/aws/ebs"})

    def terminate_instances(self) -> ActionResult:
        self.error_on_dryrun()
        terminated = self.ec2_backend.terminate_instances(self._get_param("InstanceIds", []))
        return ActionResult(
            {
                "TerminatingInstances": [
                    {
                        "InstanceId": instance.id,
                        "CurrentState": {"Code": 32, "Name": "shutting-down"},
                        "PreviousState": previous,
                    }
                    for instance, previous in terminated
                ]
            }
        )

    def modify_security_group_rules(self) -> ActionResult:
        for change in self._get_param("SecurityGroupRules", []):
            check_description(change["SecurityGroupRule"].get("Description"))
        return super().modify_security_group_rules()

    def register_image(self) -> ActionResult:
        """Register an AMI, keeping the architecture and root device name that moto drops."""
        image = self.ec2_backend.register_image(self._get_param("Name"), self._get_param("Description", ""))
        # The default is the same as on AWS (EC2 API Reference, RegisterImage).
        image.architecture = self._get_param("Architecture", "i386")
        image.root_device_name = self._get_param("RootDeviceName", image.root_device_name)
        return ActionResult({"ImageId": image.id})

    def describe_spot_instance_requests(self) -> ActionResult:
        """List the Spot requests of Auto Scaling groups. Reject unsupported filters."""
        filters = self._filters_from_querystring()
        ids = self._get_param("SpotInstanceRequestIds", [])
        if ids:
            filters["spot-instance-request-id"] = ids
        requests = [request.to_answer() for request in self.ec2_backend.spot_requests.values()]
        for name, values in filters.items():
            if name not in SPOT_FILTERS:
                raise EC2ClientError("InvalidParameterValue", f"The filter '{name}' is invalid")
            requests = [
                request
                for request in requests
                if any(fnmatchcase(SPOT_FILTERS[name](request), value) for value in values)
            ]
        return ActionResult({"SpotInstanceRequests": requests})

    def copy_image(self) -> ActionResult:
        """Copy an AMI with its root device name and the requested KMS key and tags, which moto drops."""
        response = super().copy_image()
        result: Any = response.result
        copy = self.ec2_backend.amis[result["ImageId"]]
        source_backend = ec2_backends[self.current_account][self._get_param("SourceRegion")]
        source = source_backend.amis[self._get_param("SourceImageId")]
        copy.root_device_name = source.root_device_name
        copy.ebs_snapshot.volume.id = "vol-ffffffff"  # EC2's placeholder for a copy's volume
        if self._get_param("CopyImageTags"):
            copy.add_tags(dict(source_backend.tags.get(source.id, {})))
        if key := self._get_param("KmsKeyId"):
            copy.ebs_snapshot.encrypted = True
            copy.ebs_snapshot.kms_key_id = key
        return response

    def create_launch_template_version(self) -> ActionResult:
        """Create a launch template version that inherits the data of its SourceVersion.

        Source: EC2 API Reference, CreateLaunchTemplateVersion.
        """
        response = super().create_launch_template_version()
        result: Any = response.result
        created = result["LaunchTemplateVersion"]
        template = self.ec2_backend.get_launch_template(created["LaunchTemplateId"])
        version = template.get_version(created["VersionNumber"])
        source = self._get_param("SourceVersion")
        if source:
            source_version = template.get_version(source)
            if "TagSpecifications" not in version.data:
                version.instance_tags = source_version.instance_tags
            overrides = dict(version.data)
            version.data.update(source_version.data)
            version.data.update(overrides)
        if isinstance(version.data.get("UserData"), str):
            version.data["UserData"] = parse_user_data(version.data["UserData"])
        return response


class ComputeUrls:
    """The URL patterns and handlers of the simulated EC2 API, in the form that moto expects."""

    url_bases: ClassVar[list[str]] = [r"https?://ec2\.(.+)\.amazonaws\.com(|\.cn)"]
    url_paths: ClassVar[dict[str, Any]] = {"{0}/": ComputeApi.dispatch}
