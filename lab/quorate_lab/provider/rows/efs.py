"""The lab's Pulumi resource types for EFS file systems and mount targets."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE: Final = ("FileSystemNotFound", "MountTargetNotFound")


def dns_name(file_system_id: str, region: str) -> str:
    return f"{file_system_id}.efs.{region}.amazonaws.com"


class FileSystem(ResourceType):
    token = "aws:efs/fileSystem:FileSystem"
    page = PAGE + "efs_file_system"
    properties: ClassVar = {
        "creationToken": Property(
            Shape.TEXT, computed=True, replaces="aws_efs_file_system schema: creation_token is ForceNew"
        ),
        "encrypted": Property(
            Shape.FLAG, computed=True, replaces="aws_efs_file_system schema: encrypted is ForceNew"
        ),
        "throughputMode": Property(Shape.TEXT, default="bursting"),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "dnsName"})
    name_property = "creationToken"

    @staticmethod
    def _outputs(aws: AwsClients, found: dict[str, Any]) -> Values:
        return {"arn": found["FileSystemArn"], "dnsName": dns_name(found["FileSystemId"], aws.region)}

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        arguments = pick(
            inputs, CreationToken="creationToken", Encrypted="encrypted", ThroughputMode="throughputMode"
        )
        created = aws.call("efs", "create_file_system", Tags=tag_list(inputs.get("tags", {})), **arguments)
        return Created(created["FileSystemId"], self._outputs(aws, created), finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        response = aws.lookup("efs", "describe_file_systems", GONE, FileSystemId=id_)
        if response is None:
            return None
        (found,) = response["FileSystems"]
        return {
            **self._outputs(aws, found),
            "creationToken": found["CreationToken"],
            "encrypted": found["Encrypted"],
            "throughputMode": found["ThroughputMode"],
            "tags": tag_map(found["Tags"]),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "throughputMode" in change.names:
            mode = change.new.get("throughputMode", "bursting")
            aws.call("efs", "update_file_system", FileSystemId=id_, ThroughputMode=mode)
        before = change.old.get("tags", {})
        after = change.new.get("tags", {})
        if removed := [key for key in before if key not in after]:
            aws.call("efs", "untag_resource", ResourceId=id_, TagKeys=removed)
        if after and "tags" in change.names:
            aws.call("efs", "tag_resource", ResourceId=id_, Tags=tag_list(after))
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("efs", "delete_file_system", GONE, FileSystemId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = aws.call("efs", "describe_file_systems", CreationToken=inputs["creationToken"])["FileSystems"]
        return [
            system["FileSystemId"] for system in found if tag_map(system["Tags"]) == inputs.get("tags", {})
        ]


class MountTarget(ResourceType):
    token = "aws:efs/mountTarget:MountTarget"
    page = PAGE + "efs_mount_target"
    properties: ClassVar = {
        "fileSystemId": Property(
            Shape.TEXT, required=True, replaces="aws_efs_mount_target schema: file_system_id is ForceNew"
        ),
        "subnetId": Property(
            Shape.TEXT, required=True, replaces="aws_efs_mount_target schema: subnet_id is ForceNew"
        ),
        "securityGroups": Property(Shape.TEXT_SET, computed=True),
    }
    outputs = frozenset({"ipAddress"})

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        arguments = pick(
            inputs, FileSystemId="fileSystemId", SubnetId="subnetId", SecurityGroups="securityGroups"
        )
        created = aws.call("efs", "create_mount_target", **arguments)
        return Created(created["MountTargetId"], {"ipAddress": created["IpAddress"]}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        response = aws.lookup("efs", "describe_mount_targets", GONE, MountTargetId=id_)
        if response is None:
            return None
        (found,) = response["MountTargets"]
        groups = aws.call("efs", "describe_mount_target_security_groups", MountTargetId=id_)
        return {
            "fileSystemId": found["FileSystemId"],
            "subnetId": found["SubnetId"],
            "securityGroups": sorted(groups.get("SecurityGroups") or ()),
            "ipAddress": found["IpAddress"],
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        groups = change.new["securityGroups"]
        aws.call("efs", "modify_mount_target_security_groups", MountTargetId=id_, SecurityGroups=groups)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("efs", "delete_mount_target", GONE, MountTargetId=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        response = aws.lookup("efs", "describe_mount_targets", GONE, FileSystemId=inputs["fileSystemId"])
        targets = response["MountTargets"] if response else []
        return [target["MountTargetId"] for target in targets if target["SubnetId"] == inputs["subnetId"]]


class BackupPolicy(ResourceType):
    token = "aws:efs/backupPolicy:BackupPolicy"
    page = PAGE + "efs_backup_policy"
    properties: ClassVar = {
        "fileSystemId": Property(
            Shape.TEXT, required=True, replaces="aws_efs_backup_policy schema: file_system_id is ForceNew"
        ),
        "backupPolicy": Property(
            Shape.BLOCK, required=True, fields={"status": Property(Shape.TEXT, required=True)}
        ),
    }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        policy = pick(inputs["backupPolicy"], Status="status")
        aws.call("efs", "put_backup_policy", FileSystemId=inputs["fileSystemId"], BackupPolicy=policy)
        return Created(inputs["fileSystemId"], finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = aws.lookup("efs", "describe_backup_policy", (*GONE, "PolicyNotFound"), FileSystemId=id_)
        return (
            {"fileSystemId": id_, "backupPolicy": pick(found["BackupPolicy"], status="Status")}
            if found
            else None
        )

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return self.make(aws, change.new, None).outputs

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("efs", "put_backup_policy", GONE, FileSystemId=id_, BackupPolicy={"Status": "DISABLED"})

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = self.read(aws, inputs["fileSystemId"], inputs)
        return [inputs["fileSystemId"]] if found and found["backupPolicy"] == inputs["backupPolicy"] else []
