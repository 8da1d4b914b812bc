"""IAM statements for Session Manager access, for nodes and operators.

AWS's managed policy for the SSM agent is avoided because it can read every parameter in the account. See
docs/maintainers/aws-assumptions.md for sources.
"""

from __future__ import annotations

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import PolicyStatement, allow
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.contract.node_access import LOGIN_USER, SSH_DOCUMENT
from quorate.settings import Settings
from quorate.settings.schema.access import Access

SSM_AGENT = (
    "ssm:UpdateInstanceInformation",
    "ssmmessages:CreateControlChannel",
    "ssmmessages:CreateDataChannel",
    "ssmmessages:OpenControlChannel",
    "ssmmessages:OpenDataChannel",
)


def node_sessions(settings: Settings) -> list[PolicyStatement]:
    """Return the SSM agent's permissions, or none with `access: none`."""
    if settings.access is Access.NONE:
        return []
    key = [allow("SessionKey", ["kms:Decrypt"], settings.session_key)] if settings.session_key else []
    return [allow("Sessions", SSM_AGENT, "*"), *_session_log(settings.session_log), *key]


def operator_sessions(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """Return the permissions to log in to this cluster's nodes only."""
    if settings.access is Access.NONE:
        return []
    instances = f"{arns.regional('ec2')}:instance/*"
    cluster = arns.naming.cluster
    # AWS-owned documents have no account ID in their ARN.
    document = f"arn:{arns.region.partition}:ssm:{arns.region.name}:*:document/{SSH_DOCUMENT}"
    key = [allow("SessionKey", ["kms:GenerateDataKey"], settings.session_key)] if settings.session_key else []
    return [
        allow(
            "SendKey",
            ["ec2-instance-connect:SendSSHPublicKey"],
            instances,
            StringEquals={f"aws:ResourceTag/{TAG_CLUSTER}": cluster, "ec2:osuser": LOGIN_USER},
        ),
        allow(
            "StartSession",
            ["ssm:StartSession"],
            instances,
            StringEquals={f"ssm:resourceTag/{TAG_CLUSTER}": cluster},
        ),
        allow("BySsh", ["ssm:StartSession"], document),
        # Used by the plugin. It has no resource-level permissions, but requires a session token.
        allow("OpenSession", ["ssmmessages:OpenDataChannel"], "*"),
        # The plugin resumes a session when AWS closes its connection. AWS tags each session with its owner,
        # which, unlike the session's name, also identifies SSO users and assumed roles.
        allow(
            "OwnSessions",
            ["ssm:ResumeSession", "ssm:TerminateSession"],
            f"{arns.regional('ssm')}:session/*",
            StringEquals={"ssm:resourceTag/aws:ssmmessages:session-id": "${aws:userid}"},
        ),
        *key,
    ]


def _session_log(arn: str) -> list[PolicyStatement]:
    if not arn:
        return []
    if arn.split(":")[2] == "s3":
        return [
            allow("SessionLog", ["s3:PutObject"], f"{arn.rstrip('/')}/*"),
            allow("FindSessionLog", ["s3:GetEncryptionConfiguration"], arn.partition("/")[0]),
        ]
    writing = ["logs:CreateLogStream", "logs:DescribeLogStreams", "logs:PutLogEvents"]
    return [
        allow("SessionLog", writing, f"{arn.removesuffix(':*')}:*"),
        allow("FindSessionLog", ["logs:DescribeLogGroups"], "*"),
    ]
