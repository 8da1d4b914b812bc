"""Key types for outbound rules, VPC endpoints and flow logs."""

from __future__ import annotations

import re
from enum import StrEnum
from ipaddress import IPv4Network
from typing import Annotated, Literal

from pydantic import AfterValidator, BaseModel, Field, StringConstraints

from quorate.settings.schema.fields import KEY_MODEL, Bound, Count, Text, check_unique

MAX_RULES = 40
MAX_RESOURCES = 40
LAST_PORT = 65_535
PEER_ID = re.compile(r"(sg|pl)-([0-9a-f]{8}|[0-9a-f]{17})")
# https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_IpRange.html
RULE_DESCRIPTION = r"^[A-Za-z0-9 ._:/()#,@\[\]+=&;{}!$*-]{0,255}$"
RESOURCE_ARN = r"^arn:aws[a-z-]*:[a-z0-9-]+:[a-z0-9*-]*:([0-9]{12})?:[!-~]{1,300}$"
BUCKET = r"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$"


class EndpointService(StrEnum):
    """Services for which an interface endpoint can be added."""

    ECR = "ecr"
    KMS = "kms"
    LOGS = "logs"
    MONITORING = "monitoring"
    SECRETS_MANAGER = "secretsmanager"
    SNS = "sns"
    SQS = "sqs"
    STS = "sts"


FLOW_LOG_DAYS = 90
"""The retention of flow logs in CloudWatch Logs."""


class FlowLogTarget(StrEnum):
    """The destination of VPC flow logs."""

    NONE = "none"
    CLOUDWATCH = "cloudwatch"
    S3 = "s3"


def _check_peer(peer: str) -> str:
    # EC2 would rewrite or reject forms such as 10.0.0.7 and 10.0.0.0/255.0.0.0.
    if not PEER_ID.fullmatch(peer) and str(IPv4Network(peer)) != peer:
        raise ValueError("not a canonical CIDR block")
    return peer


A_PORT = Bound(f"must be an integer from 1 to {LAST_PORT}", "this is the TCP and UDP port range")


class OutboundRule(BaseModel):
    """A destination that all nodes and their tasks can connect to."""

    model_config = KEY_MODEL

    to: Annotated[
        Text,
        AfterValidator(_check_peer),
        Field(description="The destination."),
        Bound(
            "must be an IPv4 network such as 10.30.0.0/16 with no host bits set, a security group sg-… or a "
            "prefix list pl-…",
            "it becomes a security group rule; use /32 for a single address",
        ),
    ]
    port: Annotated[
        Count, Field(ge=1, le=LAST_PORT, description="The port, or the first of a range."), A_PORT
    ]
    last_port: Annotated[
        Annotated[Count, Field(ge=1, le=LAST_PORT)] | None,
        Field(description="The last port of a range."),
        A_PORT,
    ] = None
    protocol: Annotated[
        Literal["tcp", "udp"],
        Field(description="The protocol."),
        Bound("must be tcp or udp", "to allow both, add two rules"),
    ] = "tcp"
    description: Annotated[
        Text,
        StringConstraints(pattern=RULE_DESCRIPTION),
        Field(description="The description of the security group rule."),
        Bound(
            "must be at most 255 characters from letters, digits, spaces and ._-:/()#,@[]+=&;{}!$*",
            "EC2 rejects other characters",
        ),
    ] = ""

    @property
    def ports(self) -> tuple[int, int]:
        """The first and the last port."""
        return self.port, self.last_port or self.port


OutboundRules = Annotated[
    tuple[OutboundRule, ...],
    Field(max_length=MAX_RULES),
    Bound(
        f"must be a list of at most {MAX_RULES} rules {{to, port, lastPort, protocol, description}}",
        "the default quota is 60 outbound rules per security group, and Quorate uses some of them",
    ),
]
EndpointServices = Annotated[
    tuple[EndpointService, ...],
    AfterValidator(check_unique),
    Bound(
        f"must be a list of unique names from {', '.join(EndpointService)}",
        "endpoints that the nodes require are added automatically",
    ),
]
ResourceArns = Annotated[
    tuple[Annotated[Text, StringConstraints(pattern=RESOURCE_ARN)], ...],
    Field(max_length=MAX_RESOURCES),
    AfterValidator(check_unique),
    Bound(
        f"must be a list of at most {MAX_RESOURCES} unique ARNs such as arn:aws:s3:::partner-data/*",
        "endpoint policies are limited to 20,480 characters",
    ),
]
BucketName = Annotated[
    Text,
    StringConstraints(pattern=f"^$|{BUCKET}"),
    Bound(
        "must be a bucket name of 3 to 63 lowercase letters, digits, dots and hyphens",
        "omit the s3:// or arn:aws:s3::: prefix",
    ),
]
