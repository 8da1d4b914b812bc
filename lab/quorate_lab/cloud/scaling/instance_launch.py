"""Launch an instance from its group's launch template."""

from __future__ import annotations

from typing import Any

from moto.autoscaling.models import FakeAutoScalingGroup
from moto.core.exceptions import ServiceException
from moto.ec2.models.launch_templates import LaunchTemplateVersion
from moto.iam.models import iam_backends
from moto.kms.models import kms_backends
from moto.ssm.models import ssm_backends

from quorate_lab.cloud import ec2
from quorate_lab.cloud.scaling.choice import GroupSubnet, Purchase

SERVICE_ROLE = "AWSServiceRoleForAutoScaling"
_GROUP_TAG = "aws:autoscaling:groupName"
_RESOLVE = "resolve:ssm:"


class LaunchFailed(Exception):
    """The error raised when Auto Scaling cannot launch an instance. The message uses AWS's wording."""


def version_of(group: FakeAutoScalingGroup, purchase: Purchase) -> LaunchTemplateVersion:
    """Return the launch template version for the next instance. Raises LaunchFailed if it does not exist."""
    chosen = purchase.template
    default_template = group.ec2_launch_template
    identity = (chosen or {}).get("LaunchTemplateId") or (default_template.id if default_template else None)
    if chosen and not chosen.get("LaunchTemplateId"):
        identity = group.ec2_backend.launch_template_name_to_ids.get(chosen.get("LaunchTemplateName", ""))
    template = group.ec2_backend.launch_templates.get(identity or "")
    if template is None:
        raise LaunchFailed(
            "You must use a valid fully-formed launch template. The specified launch template, with template "
            f"ID {identity}, does not exist."
        )
    number = (chosen or {}).get("Version") or group.launch_template_version
    try:
        return template.get_version(number)
    except (ServiceException, ValueError):
        raise LaunchFailed(
            "You must use a valid fully-formed launch template. Could not find the specified version "
            f"{number} for the launch template with ID {identity}."
        ) from None


def launch(
    group: FakeAutoScalingGroup, subnet: GroupSubnet, purchase: Purchase
) -> tuple[ec2.ComputeInstance, int]:
    """Launch an Auto Scaling group's instance, and return it with its template version.

    Raises LaunchFailed.
    """
    version = version_of(group, purchase)
    data = version.data
    profile = _profile(group, data.get("IamInstanceProfile") or {})
    volumes = [d for d in data.get("BlockDeviceMappings") or [] if d.get("Ebs")]
    for volume in volumes:
        _check_volume_key(group, volume["Ebs"].get("KmsKeyId"))
    image_id = _image(group, version.image_id)
    if (image := group.ec2_backend.amis.get(image_id)) is not None:
        # The root volume is created from the AMI's snapshot, so that snapshot's key must be usable too.
        _check_volume_key(group, image.ebs_snapshot.kms_key_id)
        _check_root_size(image, volumes)
    interfaces = data.get("NetworkInterfaces") or []
    arguments: dict[str, Any] = {
        "instance_type": purchase.instance_type or version.instance_type,
        "is_instance_type_default": False,
        "region_name": group.region,
        "subnet_id": subnet.subnet_id,
        "key_name": data.get("KeyName"),
        "security_group_ids": _security_groups(group, subnet, data),
        "associate_public_ip": interfaces[0].get("AssociatePublicIpAddress") if interfaces else None,
        "tags": {"instance": _tags(group, version), "volume": _template_tags(data, "volume")},
        "launch_template": {"LaunchTemplateId": version.template.id, "Version": str(version.number)},
        "metadata_options": data.get("MetadataOptions") or {},
        "placement_group": (data.get("Placement") or {}).get("GroupName", ""),
        "ebs_optimized": data.get("EbsOptimized") or False,
        "monitoring_state": "enabled" if (data.get("Monitoring") or {}).get("Enabled") else "disabled",
    }
    if volumes:
        arguments["block_device_mappings"] = volumes
    if purchase.spot:
        arguments["instance_market_options"] = "spot"
    try:
        reservation = group.ec2_backend.run_instances(image_id, 1, version.user_data, [], **arguments)
        instance = reservation.instances[0]
        if profile:
            group.ec2_backend.associate_iam_instance_profile(instance.id, **profile)
    except ServiceException as error:
        raise LaunchFailed(f"{error.message} Launching EC2 instance failed.") from error
    return instance, version.number  # type: ignore[return-value]


def _tags(group: FakeAutoScalingGroup, version: LaunchTemplateVersion) -> dict[str, str]:
    template = {
        "aws:ec2launchtemplate:id": version.template.id,
        "aws:ec2launchtemplate:version": str(version.number),
    }
    return {**version.instance_tags, **group.get_propagated_tags(), _GROUP_TAG: group.name, **template}


def _template_tags(data: Any, resource: str) -> dict[str, str]:
    return {
        tag["Key"]: tag.get("Value", "")
        for specification in data.get("TagSpecifications") or []
        if specification.get("ResourceType") == resource
        for tag in specification.get("Tags") or []
    }


def _security_groups(group: FakeAutoScalingGroup, subnet: GroupSubnet, data: Any) -> list[str]:
    group_ids = list(data.get("SecurityGroupIds") or [])
    for interface in data.get("NetworkInterfaces") or []:
        if int(interface.get("DeviceIndex") or 0) == 0:
            group_ids.extend(interface.get("Groups") or [])
    if group_ids:
        return group_ids
    vpc_id = group.ec2_backend.get_subnet(subnet.subnet_id).vpc_id
    default = group.ec2_backend.get_default_security_group(vpc_id)
    return [default.id] if default else []


def _profile(group: FakeAutoScalingGroup, requested: dict[str, str]) -> dict[str, str]:
    if not requested:
        return {}
    profiles = iam_backends[group.account_id]["aws"].instance_profiles.values()
    for field, attribute in (("Arn", "arn"), ("Name", "name")):
        value = requested.get(field)
        if value and any(getattr(profile, attribute) == value for profile in profiles):
            return {f"iam_instance_profile_{attribute}": value}
    given = requested.get("Arn") or requested.get("Name")
    raise LaunchFailed(f"Invalid IAM Instance Profile: {given}. Launching EC2 instance failed.")


def _check_root_size(image: Any, volumes: list[dict[str, Any]]) -> None:
    """Source: botocore, `EbsBlockDevice.VolumeSize`."""
    least = image.ebs_snapshot.volume.size
    for volume in volumes:
        size = int(volume["Ebs"].get("VolumeSize") or least)
        if volume.get("DeviceName") == image.root_device_name and size < least:
            raise LaunchFailed(
                f"Volume of size {size}GB is smaller than snapshot '{image.ebs_snapshot.id}', expect size >= "
                f"{least}GB. Launching EC2 instance failed."
            )


def _check_volume_key(group: FakeAutoScalingGroup, key_id: str | None) -> None:
    """Check that a grant or the key policy lets Auto Scaling's service-linked role use a KMS key.

    Source: "Required AWS KMS key policy for use with encrypted volumes".
    """
    if not key_id or key_id.endswith("alias/aws/ebs"):
        return
    keys = kms_backends[group.account_id][group.region]
    try:
        key = keys.keys.get(keys.any_id_to_key_id(key_id))
    except ServiceException:
        key = None
    granted = key is not None and (
        any(SERVICE_ROLE in grant.grantee_principal for grant in key.grants.values())
        or SERVICE_ROLE in (key.policy or "")
    )
    if key is None or key.key_state != "Enabled" or not granted:
        raise LaunchFailed(
            f"Client.InvalidKMSKey.InvalidState: the key {key_id} is not enabled or not granted to "
            f"{SERVICE_ROLE}. Launching EC2 instance failed."
        )


def names_parameter(group: FakeAutoScalingGroup) -> bool:
    """Return whether a group's launch template takes its image from an SSM parameter."""
    return str(version_of(group, Purchase()).data.get("ImageId")).startswith(_RESOLVE)


def _image(group: FakeAutoScalingGroup, image_id: str) -> str:
    if not image_id.startswith(_RESOLVE):
        return image_id
    name = image_id.removeprefix(_RESOLVE)
    parameter = ssm_backends[group.account_id][group.region].get_parameter(name)
    if parameter is None:
        raise LaunchFailed(f"The parameter {name} that names the image does not exist.")
    return str(parameter.value)
