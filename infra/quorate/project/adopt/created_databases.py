"""Find the RDS resources and the EFS backup policy that an interrupted update created."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

_Inputs = Mapping[str, Any]


def database_finders(client: Callable[[str], Any]) -> dict[str, Callable[[_Inputs], list[str]]]:
    """Return a lookup for each type. Each raises AWS's error if the resource does not exist."""

    def instance(inputs: _Inputs) -> list[str]:
        found = client("rds").describe_db_instances(DBInstanceIdentifier=inputs["identifier"])["DBInstances"]
        return [entry["DbiResourceId"] for entry in found if entry["DBInstanceStatus"] != "deleting"]

    def subnet_group(inputs: _Inputs) -> list[str]:
        found = client("rds").describe_db_subnet_groups(DBSubnetGroupName=inputs["name"])
        return [group["DBSubnetGroupName"] for group in found["DBSubnetGroups"]]

    def parameter_group(inputs: _Inputs) -> list[str]:
        found = client("rds").describe_db_parameter_groups(DBParameterGroupName=inputs["name"])
        return [group["DBParameterGroupName"] for group in found["DBParameterGroups"]]

    def backup_policy(inputs: _Inputs) -> list[str]:
        policy = client("efs").describe_backup_policy(FileSystemId=inputs["fileSystemId"])["BackupPolicy"]
        return [inputs["fileSystemId"]] if policy["Status"] in ("ENABLED", "ENABLING") else []

    return {
        "aws:rds/instance:Instance": instance,
        "aws:rds/subnetGroup:SubnetGroup": subnet_group,
        "aws:rds/parameterGroup:ParameterGroup": parameter_group,
        "aws:efs/backupPolicy:BackupPolicy": backup_policy,
    }
