"""IAM statements for the cluster's RDS instances. None of them can change an instance."""

from __future__ import annotations

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import PolicyStatement, allow, policy_document
from quorate.contract.databases import instance_identifier
from quorate.settings import Settings


def read_master_passwords(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """RDS tags each secret with its instance, and nobody else can set a tag that starts with `aws:`."""
    if not settings.databases:
        return []
    secrets = f"{arns.regional('secretsmanager')}:secret:rds!db-*"
    own = {"aws:ResourceTag/aws:rds:primaryDBInstanceArn": _instances(arns)}
    return [allow("MasterPasswords", ["secretsmanager:GetSecretValue"], secrets, StringLike=own)]


def describe_databases(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """Allow the database check of `cluster verify`."""
    return [allow("Databases", ["rds:DescribeDBInstances"], _instances(arns))] if settings.databases else []


def database_policy(arns: Arns, settings: Settings) -> str:
    """Allow `deploy`, `status`, `verify` and `logs`. The operator's policy has no room for these."""
    actions = ["rds:DescribeDBInstances", "rds:DescribeDBLogFiles", "rds:DownloadDBLogFilePortion"]
    return policy_document(
        [allow("Databases", actions, _instances(arns)), *read_master_passwords(arns, settings)]
    )


def _instances(arns: Arns) -> str:
    return f"{arns.regional('rds')}:db:{instance_identifier(arns.naming.cluster, '*')}"
