"""The lab's Pulumi resource types for RDS instances and their subnet and parameter groups."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate.errors import Failed
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE: Final = ("DBInstanceNotFound", "DBSubnetGroupNotFoundFault", "DBParameterGroupNotFound")
_PARAMETER: Final = {"ParameterName": "name", "ParameterValue": "value", "ApplyMethod": "applyMethod"}
_PARAMETERS_PER_CALL: Final = 20
_MUTABLE: Final = {
    "AutoMinorVersionUpgrade": "autoMinorVersionUpgrade",
    "CopyTagsToSnapshot": "copyTagsToSnapshot",
    "DBInstanceClass": "instanceClass",
    "DBParameterGroupName": "parameterGroupName",
    "DeletionProtection": "deletionProtection",
    "MultiAZ": "multiAz",
    "PubliclyAccessible": "publiclyAccessible",
    "StorageType": "storageType",
    "VpcSecurityGroupIds": "vpcSecurityGroupIds",
}
_AFTER_RESTORE: Final = {
    "AllocatedStorage": "allocatedStorage",
    "BackupRetentionPeriod": "backupRetentionPeriod",
    "ManageMasterUserPassword": "manageMasterUserPassword",
    "MaxAllocatedStorage": "maxAllocatedStorage",
    "Iops": "iops",
    "PreferredBackupWindow": "backupWindow",
    "PreferredMaintenanceWindow": "maintenanceWindow",
}
_LOGS: Final = "enabledCloudwatchLogsExports"
_FIXED: Final = {
    "DBSubnetGroupName": "dbSubnetGroupName",
    "Engine": "engine",
    "EngineLifecycleSupport": "engineLifecycleSupport",
    "Port": "port",
}
_INHERITED: Final = {
    "EngineVersion": "engineVersion",
    "KmsKeyId": "kmsKeyId",
    "MasterUsername": "username",
    "StorageEncrypted": "storageEncrypted",
}


def _tags(aws: AwsClients, arn: str) -> Values:
    return {
        "arn": arn,
        "tags": tag_map(aws.call("rds", "list_tags_for_resource", ResourceName=arn)["TagList"]),
    }


def _retag(aws: AwsClients, resource: str, change: InputChange) -> None:
    arn = aws.arn("rds", resource)
    tags = change.new.get("tags", {})
    if removed := [key for key in change.old.get("tags", {}) if key not in tags]:
        aws.call("rds", "remove_tags_from_resource", ResourceName=arn, TagKeys=removed)
    if tags and "tags" in change.names:
        aws.call("rds", "add_tags_to_resource", ResourceName=arn, Tags=tag_list(tags))


class SubnetGroup(ResourceType):
    token = "aws:rds/subnetGroup:SubnetGroup"
    page = PAGE + "db_subnet_group"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_db_subnet_group schema: name is ForceNew"),
        "description": Property(Shape.TEXT),
        "subnetIds": Property(Shape.TEXT_SET, required=True),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    name_property = "name"
    _fields: ClassVar = {
        "DBSubnetGroupName": "name",
        "DBSubnetGroupDescription": "description",
        "SubnetIds": "subnetIds",
    }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call(
            "rds",
            "create_db_subnet_group",
            Tags=tag_list(inputs.get("tags", {})),
            **pick(inputs, **self._fields),
        )
        return Created(inputs["name"], {"arn": aws.arn("rds", f"subgrp:{inputs['name']}")}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        if (response := aws.lookup("rds", "describe_db_subnet_groups", GONE, DBSubnetGroupName=id_)) is None:
            return None
        (found,) = response["DBSubnetGroups"]
        return {
            "name": id_,
            "description": found["DBSubnetGroupDescription"],
            "subnetIds": sorted(subnet["SubnetIdentifier"] for subnet in found["Subnets"]),
            **_tags(aws, found["DBSubnetGroupArn"]),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        aws.call("rds", "modify_db_subnet_group", **pick(change.new, **self._fields))
        _retag(aws, f"subgrp:{id_}", change)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("rds", "delete_db_subnet_group", GONE, DBSubnetGroupName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [inputs["name"]] if self.read(aws, inputs["name"], inputs) else []


class ParameterGroup(ResourceType):
    token = "aws:rds/parameterGroup:ParameterGroup"
    page = PAGE + "db_parameter_group"
    properties: ClassVar = {
        "name": Property(
            Shape.TEXT, computed=True, replaces="aws_db_parameter_group schema: name is ForceNew"
        ),
        "family": Property(
            Shape.TEXT, required=True, replaces="aws_db_parameter_group schema: family is ForceNew"
        ),
        "description": Property(
            Shape.TEXT, replaces="aws_db_parameter_group schema: description is ForceNew"
        ),
        "parameters": Property(
            Shape.BLOCK_SET,
            fields={
                "name": Property(Shape.TEXT, required=True),
                "value": Property(Shape.TEXT, required=True),
                "applyMethod": Property(Shape.TEXT, default="immediate"),
            },
        ),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    name_property = "name"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        arguments = pick(
            inputs, DBParameterGroupName="name", DBParameterGroupFamily="family", Description="description"
        )
        aws.call("rds", "create_db_parameter_group", Tags=tag_list(inputs.get("tags", {})), **arguments)
        return Created(inputs["name"])

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        self._send(aws, "modify_db_parameter_group", id_, inputs.get("parameters", []))
        return {"arn": aws.arn("rds", f"pg:{id_}")}

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        response = aws.lookup("rds", "describe_db_parameter_groups", GONE, DBParameterGroupName=id_)
        if not (response and response["DBParameterGroups"]):
            return None
        (found,) = response["DBParameterGroups"]
        listed = aws.call("rds", "describe_db_parameters", DBParameterGroupName=id_, Source="user")[
            "Parameters"
        ]
        return {
            "name": id_,
            "family": found["DBParameterGroupFamily"],
            "description": found["Description"],
            "parameters": [{name: entry.get(key) for key, name in _PARAMETER.items()} for entry in listed],
            **_tags(aws, found["DBParameterGroupArn"]),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        kept = {entry["name"] for entry in change.new.get("parameters", ())}
        removed = [entry for entry in change.old.get("parameters", ()) if entry["name"] not in kept]
        self._send(aws, "reset_db_parameter_group", id_, removed)
        _retag(aws, f"pg:{id_}", change)
        return self.finish_create(aws, id_, change.new, {}, wait)

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("rds", "delete_db_parameter_group", GONE, DBParameterGroupName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [inputs["name"]] if self.read(aws, inputs["name"], inputs) else []

    @staticmethod
    def _send(aws: AwsClients, action: str, group: str, parameters: list[Values]) -> None:
        for start in range(0, len(parameters), _PARAMETERS_PER_CALL):
            batch = [pick(entry, **_PARAMETER) for entry in parameters[start : start + _PARAMETERS_PER_CALL]]
            aws.call("rds", action, DBParameterGroupName=group, Parameters=batch)


class Instance(ResourceType):
    token = "aws:rds/instance:Instance"
    page = PAGE + "db_instance"
    properties: ClassVar = {
        "identifier": Property(Shape.TEXT, computed=True),
        "engine": Property(Shape.TEXT, computed=True, replaces="aws_db_instance schema: engine is ForceNew"),
        "engineVersion": Property(Shape.TEXT, computed=True),
        "autoMinorVersionUpgrade": Property(Shape.FLAG, default=True),
        "engineLifecycleSupport": Property(Shape.TEXT, computed=True),
        "instanceClass": Property(Shape.TEXT, required=True),
        "multiAz": Property(Shape.FLAG, computed=True),
        "storageType": Property(Shape.TEXT, computed=True),
        "storageEncrypted": Property(
            Shape.FLAG, replaces="aws_db_instance schema: storage_encrypted is ForceNew"
        ),
        "kmsKeyId": Property(
            Shape.TEXT, computed=True, replaces="aws_db_instance schema: kms_key_id is ForceNew"
        ),
        _LOGS: Property(Shape.TEXT_SET),
        "allocatedStorage": Property(Shape.WHOLE, computed=True),
        "maxAllocatedStorage": Property(Shape.WHOLE),
        "iops": Property(Shape.WHOLE, computed=True),
        "backupWindow": Property(Shape.TEXT, computed=True),
        "maintenanceWindow": Property(Shape.TEXT, computed=True),
        "dbSubnetGroupName": Property(Shape.TEXT, computed=True),
        "vpcSecurityGroupIds": Property(Shape.TEXT_SET, computed=True),
        "publiclyAccessible": Property(Shape.FLAG, default=False),
        "port": Property(Shape.WHOLE, computed=True),
        "parameterGroupName": Property(Shape.TEXT, computed=True),
        "username": Property(
            Shape.TEXT, computed=True, replaces="aws_db_instance schema: username is ForceNew"
        ),
        "manageMasterUserPassword": Property(Shape.FLAG),
        "backupRetentionPeriod": Property(Shape.WHOLE, computed=True),
        "copyTagsToSnapshot": Property(Shape.FLAG, default=False),
        "deletionProtection": Property(Shape.FLAG, default=False),
        "finalSnapshotIdentifier": Property(Shape.TEXT),
        "skipFinalSnapshot": Property(Shape.FLAG, default=False),
        "applyImmediately": Property(Shape.FLAG, default=False),
        "snapshotIdentifier": Property(
            Shape.TEXT, computed=True, replaces="aws_db_instance schema: snapshot_identifier is ForceNew"
        ),
        "restoreToPointInTime": Property(
            Shape.BLOCK,
            replaces="aws_db_instance schema: restore_to_point_in_time is ForceNew",
            fields={
                "sourceDbInstanceIdentifier": Property(Shape.TEXT),
                "restoreTime": Property(Shape.TEXT),
                "useLatestRestorableTime": Property(Shape.FLAG),
            },
        ),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "address", "resourceId", "masterUserSecrets", "username"})
    name_property = "identifier"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        if point := inputs.get("restoreToPointInTime"):
            action = "restore_db_instance_to_point_in_time"
            arguments = pick(
                point | inputs,
                TargetDBInstanceIdentifier="identifier",
                SourceDBInstanceIdentifier="sourceDbInstanceIdentifier",
                RestoreTime="restoreTime",
                UseLatestRestorableTime="useLatestRestorableTime",
            )
        elif inputs.get("snapshotIdentifier"):
            action = "restore_db_instance_from_db_snapshot"
            arguments = pick(
                inputs, DBInstanceIdentifier="identifier", DBSnapshotIdentifier="snapshotIdentifier"
            )
        else:
            action = "create_db_instance"
            arguments = pick(inputs, DBInstanceIdentifier="identifier", **_INHERITED, **_AFTER_RESTORE)
        arguments |= pick(inputs, EnableCloudwatchLogsExports=_LOGS, **_FIXED, **_MUTABLE)
        created = aws.call("rds", action, Tags=tag_list(inputs.get("tags", {})), **arguments)
        return Created(created["DBInstance"]["DbiResourceId"])

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        self._wait(aws, id_, wait)
        if inputs.get("restoreToPointInTime") or inputs.get("snapshotIdentifier"):
            self._modify(aws, id_, inputs)
        return self._outputs(self._describe(aws, id_))

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        if not (found := self._describe(aws, id_)):
            return None
        fields = {**_FIXED, **_MUTABLE, **_AFTER_RESTORE, **_INHERITED}
        return {
            **inputs,
            **{name: found[key] for key, name in fields.items() if key in found},
            **self._outputs(found),
            "engineVersion": found["EngineVersion"].partition(".")[0],
            _LOGS: sorted(found.get("EnabledCloudwatchLogsExports", ())),
            "manageMasterUserPassword": "MasterUserSecret" in found,
            "vpcSecurityGroupIds": sorted(
                group["VpcSecurityGroupId"] for group in found["VpcSecurityGroups"]
            ),
            "tags": tag_map(found["TagList"]),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        self._modify(aws, id_, {name: change.new.get(name) for name in change.names})
        _retag(aws, f"db:{change.new['identifier']}", change)
        return self._outputs(self._describe(aws, id_))

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        if found := self._describe(aws, id_):
            final = pick(
                inputs,
                FinalDBSnapshotIdentifier="finalSnapshotIdentifier",
                SkipFinalSnapshot="skipFinalSnapshot",
            )
            aws.call("rds", "delete_db_instance", DBInstanceIdentifier=found["DBInstanceIdentifier"], **final)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        found = aws.lookup("rds", "describe_db_instances", GONE, DBInstanceIdentifier=inputs["identifier"])
        return [entry["DbiResourceId"] for entry in found["DBInstances"]] if found else []

    def _modify(self, aws: AwsClients, id_: str, values: Values) -> None:
        found = self._describe(aws, id_)
        arguments = pick(values, EngineVersion="engineVersion", **_MUTABLE, **_AFTER_RESTORE)
        present = set(found.get("EnabledCloudwatchLogsExports", ()))
        wanted = set(values.get(_LOGS, present) or ())
        if wanted != present:
            arguments["CloudwatchLogsExportConfiguration"] = {
                "EnableLogTypes": sorted(wanted - present),
                "DisableLogTypes": sorted(present - wanted),
            }
        aws.call(
            "rds",
            "modify_db_instance",
            DBInstanceIdentifier=found["DBInstanceIdentifier"],
            ApplyImmediately=True,
            **arguments,
        )

    def _wait(self, aws: AwsClients, id_: str, wait: Wait) -> None:
        wait.until(lambda: self._describe(aws, id_)["DBInstanceStatus"] != "creating", f"creating {id_}")
        if self._describe(aws, id_)["DBInstanceStatus"] == "failed":
            raise Failed(f"RDS instance {id_} has failed; see the lab's log/daemon.log")

    @staticmethod
    def _describe(aws: AwsClients, id_: str) -> dict[str, Any]:
        found = aws.call(
            "rds", "describe_db_instances", Filters=[{"Name": "dbi-resource-id", "Values": [id_]}]
        )
        return next(iter(found["DBInstances"]), {})

    @staticmethod
    def _outputs(found: dict[str, Any]) -> Values:
        secret = found.get("MasterUserSecret")
        return {
            "arn": found["DBInstanceArn"],
            "address": found["Endpoint"]["Address"],
            "resourceId": found["DbiResourceId"],
            "username": found["MasterUsername"],
            "masterUserSecrets": [{"secretArn": secret["SecretArn"]}] if secret else [],
        }


RDS_ROWS: Final = (SubnetGroup, ParameterGroup, Instance)
