"""The lab's Pulumi resource type for EC2 launch templates."""

from __future__ import annotations

import base64
import binascii
from copy import deepcopy
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, Ec2Row, retag, tag_list, tag_map
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

PROFILE: Final = {"arn": "Arn", "name": "Name"}
METADATA: Final = {
    "httpEndpoint": "HttpEndpoint",
    "httpTokens": "HttpTokens",
    "httpPutResponseHopLimit": "HttpPutResponseHopLimit",
    "instanceMetadataTags": "InstanceMetadataTags",
}
DISK: Final = {
    "encrypted": "Encrypted",
    "kmsKeyId": "KmsKeyId",
    "volumeType": "VolumeType",
    "volumeSize": "VolumeSize",
    "iops": "Iops",
    "throughput": "Throughput",
    "deleteOnTermination": "DeleteOnTermination",
}
INTERFACE: Final = {
    "associatePublicIpAddress": "AssociatePublicIpAddress",
    "deleteOnTermination": "DeleteOnTermination",
    "deviceIndex": "DeviceIndex",
    "securityGroups": "Groups",
}
PLACEMENT: Final = {"groupName": "GroupName"}
FLAGS: Final = ("encrypted", "deleteOnTermination", "associatePublicIpAddress")
WHOLE: Final = ("httpPutResponseHopLimit", "volumeSize", "iops", "throughput", "deviceIndex")
KEPT_IF_OMITTED: Final = ("volumeType", "volumeSize", "iops", "throughput")
"""The official provider copies these disk fields from the previous version."""


def _fields(names: dict[str, str]) -> dict[str, Property]:
    return {
        name: Property(
            Shape.FLAG_TEXT
            if name in FLAGS
            else Shape.WHOLE
            if name in WHOLE
            else Shape.TEXT_SET
            if name == "securityGroups"
            else Shape.TEXT,
            computed=name in KEPT_IF_OMITTED,
        )
        for name in names
    }


def _to_aws(names: dict[str, str], block: Values) -> dict[str, Any]:
    return {
        names[name]: value == "true" if name in FLAGS else value
        for name, value in block.items()
        if name in names and value != ""
    }


def _from_aws(names: dict[str, str], outputs: dict[str, Any]) -> Values:
    return {
        name: str(outputs[key]).lower() if name in FLAGS else outputs[key]
        for name, key in names.items()
        if key in outputs
    }


def _with_kept_fields(new: Values, deployed: Values) -> Values:
    merged = deepcopy(new)
    disks, previous_disks = (values.get("blockDeviceMappings", ()) for values in (merged, deployed))
    for disk, previous in zip(disks, previous_disks, strict=False):
        if "ebs" in disk:
            kept = {name: value for name, value in previous["ebs"].items() if name in KEPT_IF_OMITTED}
            disk["ebs"] = kept | disk["ebs"]
    return merged


class LaunchTemplate(Ec2Row):
    token = "aws:ec2/launchTemplate:LaunchTemplate"
    page = PAGE + "launch_template"
    kind = "launch-template"
    describe = ("describe_launch_templates", "LaunchTemplateIds", "LaunchTemplates")
    absent = ("InvalidLaunchTemplateId.NotFound", "InvalidLaunchTemplateName.NotFoundException")
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_launch_template schema: name is ForceNew"),
        "description": Property(Shape.TEXT),
        "imageId": Property(Shape.TEXT),
        "instanceType": Property(Shape.TEXT),
        "userData": Property(Shape.TEXT),
        "iamInstanceProfile": Property(Shape.BLOCK, fields=_fields(PROFILE)),
        "metadataOptions": Property(Shape.BLOCK, computed=True, fields=_fields(METADATA)),
        "blockDeviceMappings": Property(
            Shape.BLOCKS,
            fields={
                "deviceName": Property(Shape.TEXT),
                "ebs": Property(Shape.BLOCK, fields=_fields(DISK)),
            },
        ),
        "networkInterfaces": Property(Shape.BLOCKS, fields=_fields(INTERFACE)),
        "placement": Property(Shape.BLOCK, fields=_fields(PLACEMENT)),
        "tagSpecifications": Property(
            Shape.BLOCKS,
            fields={"resourceType": Property(Shape.TEXT), "tags": Property(Shape.TEXT_MAP)},
        ),
        "updateDefaultVersion": Property(Shape.FLAG, default=False),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "defaultVersion", "latestVersion"})
    name_property = "name"

    def check(self, inputs: Values) -> list[CheckFailure]:
        data = inputs.get("userData")
        if isinstance(data, str):
            try:
                base64.b64decode(data, validate=True)
            except binascii.Error:
                return [CheckFailure("userData", "is not base64; EC2 takes user-data encoded so")]
        return []

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        template = aws.call(
            "ec2",
            "create_launch_template",
            LaunchTemplateName=inputs["name"],
            LaunchTemplateData=self._data(inputs),
            **pick(inputs, VersionDescription="description"),
            **self.tagged(inputs),
        )["LaunchTemplate"]
        return Created(template["LaunchTemplateId"], self._outputs(aws, template), finished=True)

    @staticmethod
    def _data(inputs: Values) -> dict[str, Any]:
        data = pick(inputs, ImageId="imageId", InstanceType="instanceType", UserData="userData")
        if inputs.get("iamInstanceProfile"):
            data["IamInstanceProfile"] = _to_aws(PROFILE, inputs["iamInstanceProfile"])
        if inputs.get("metadataOptions"):
            data["MetadataOptions"] = _to_aws(METADATA, inputs["metadataOptions"])
        if inputs.get("blockDeviceMappings"):
            data["BlockDeviceMappings"] = [
                pick(disk, DeviceName="deviceName")
                | ({"Ebs": _to_aws(DISK, disk["ebs"])} if "ebs" in disk else {})
                for disk in inputs["blockDeviceMappings"]
            ]
        if inputs.get("networkInterfaces"):
            data["NetworkInterfaces"] = [_to_aws(INTERFACE, entry) for entry in inputs["networkInterfaces"]]
        if inputs.get("placement"):
            data["Placement"] = _to_aws(PLACEMENT, inputs["placement"])
        if inputs.get("tagSpecifications"):
            data["TagSpecifications"] = [
                {"ResourceType": entry["resourceType"], "Tags": tag_list(entry.get("tags", {}))}
                for entry in inputs["tagSpecifications"]
            ]
        return data

    def _outputs(self, aws: AwsClients, template: dict[str, Any]) -> Values:
        return {
            "arn": aws.arn("ec2", f"launch-template/{template['LaunchTemplateId']}"),
            "defaultVersion": template["DefaultVersionNumber"],
            "latestVersion": template["LatestVersionNumber"],
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        template = self.seen(aws, id_)
        if template is None:
            return None
        latest = aws.call(
            "ec2", "describe_launch_template_versions", LaunchTemplateId=id_, Versions=["$Latest"]
        )["LaunchTemplateVersions"][0]
        data = latest["LaunchTemplateData"]
        return self._outputs(aws, template) | {
            "name": template["LaunchTemplateName"],
            "description": latest.get("VersionDescription", ""),
            "imageId": data.get("ImageId", ""),
            "instanceType": data.get("InstanceType", ""),
            "userData": data.get("UserData", ""),
            "iamInstanceProfile": _from_aws(PROFILE, data.get("IamInstanceProfile", {})),
            "metadataOptions": _from_aws(METADATA, data.get("MetadataOptions", {})),
            "blockDeviceMappings": [
                {"deviceName": disk.get("DeviceName"), "ebs": _from_aws(DISK, disk.get("Ebs", {}))}
                for disk in data.get("BlockDeviceMappings", [])
            ],
            "networkInterfaces": [_from_aws(INTERFACE, entry) for entry in data.get("NetworkInterfaces", [])],
            "placement": _from_aws(PLACEMENT, data.get("Placement", {})),
            "tagSpecifications": [
                {"resourceType": entry["ResourceType"], "tags": tag_map(entry.get("Tags"))}
                for entry in data.get("TagSpecifications", [])
            ],
            "tags": tag_map(template.get("Tags")),
        }

    def fresh(self, new: Values, changed: list[str]) -> set[str]:
        versions = {"latestVersion"} if set(changed) - {"tags", "updateDefaultVersion"} else set()
        return versions | (
            {"defaultVersion"} if new.get("updateDefaultVersion") and set(changed) - {"tags"} else set()
        )

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        retag(aws, id_, change.old, change.new)
        if not set(change.names) - {"tags"}:
            return {}
        if set(change.names) - {"tags", "updateDefaultVersion"}:
            aws.call(
                "ec2",
                "create_launch_template_version",
                LaunchTemplateId=id_,
                LaunchTemplateData=self._data(_with_kept_fields(change.new, self.read(aws, id_, {}) or {})),
                **pick(change.new, VersionDescription="description"),
            )
        outputs = self._outputs(aws, self.seen(aws, id_) or {})
        if change.new.get("updateDefaultVersion") and outputs["defaultVersion"] != outputs["latestVersion"]:
            latest = outputs["latestVersion"]
            aws.call("ec2", "modify_launch_template", LaunchTemplateId=id_, DefaultVersion=str(latest))
            outputs["defaultVersion"] = latest
        return outputs

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("ec2", "delete_launch_template", self.absent, LaunchTemplateId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        response = aws.lookup(
            "ec2", "describe_launch_templates", self.absent, LaunchTemplateNames=[inputs["name"]]
        ) or {"LaunchTemplates": []}
        return [
            template["LaunchTemplateId"]
            for template in response["LaunchTemplates"]
            if tag_map(template.get("Tags")) == inputs.get("tags", {})
        ]
