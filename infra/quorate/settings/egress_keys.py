"""The types of keys about what leaves the nodes: further rules, further endpoints, and flow logs."""

from __future__ import annotations

import re
from enum import StrEnum
from ipaddress import IPv4Network
from typing import Annotated, Literal

from pydantic import AfterValidator, BaseModel, Field, StringConstraints

from quorate.settings.key_types import KEY_MODEL, Bound, Count, Text, check_unique

MOST_RULES = 40
MOST_RESOURCES = 40
LAST_PORT = 65_535
PEER_ID = re.compile(r"(sg|pl)-([0-9a-f]{8}|[0-9a-f]{17})")
# https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_IpRange.html
RULE_DESCRIPTION = r"^[A-Za-z0-9 ._:/()#,@\[\]+=&;{}!$*-]{0,255}$"
RESOURCE_ARN = r"^arn:aws[a-z-]*:[a-z0-9-]+:[a-z0-9*-]*:([0-9]{12})?:[!-~]{1,300}$"
BUCKET = r"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$"


class EndpointService(StrEnum):
    """The services that tasks may get an interface endpoint to."""

    ECR = "ecr"
    KMS = "kms"
    LOGS = "logs"
    MONITORING = "monitoring"
    SECRETS_MANAGER = "secretsmanager"
    SNS = "sns"
    SQS = "sqs"
    STS = "sts"


class FlowLogTarget(StrEnum):
    """The place where the VPC's flow logs are stored."""

    NONE = "none"
    CLOUDWATCH = "cloudwatch"
    S3 = "s3"


def _check_peer(peer: str) -> str:
    # EC2 would store 10.0.0.7 or 10.0.0.0/255.0.0.0 in another form, or not at all.
    if not PEER_ID.fullmatch(peer) and str(IPv4Network(peer)) != peer:
        raise ValueError("not a network as EC2 writes it")
    return peer


A_PORT = Bound(f"must be a whole number from 1 to {LAST_PORT}", "TCP and UDP have no other ports")


class OutboundRule(BaseModel):
    """A destination that every node, and so every task, may open connections to."""

    model_config = KEY_MODEL

    to: Annotated[
        Text,
        AfterValidator(_check_peer),
        Field(description="The destination."),
        Bound(
            "must be an IPv4 network such as 10.30.0.0/16 with no host bits set, a security group sg-… or a "
            "prefix list pl-…",
            "a rule of a security group names one of these; for one address write it with /32",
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
        Bound("must be tcp or udp", "only these have ports; write a rule for each"),
    ] = "tcp"
    description: Annotated[
        Text,
        StringConstraints(pattern=RULE_DESCRIPTION),
        Field(description="The rule's purpose, which EC2 shows beside it."),
        Bound(
            "must be at most 255 of letters, digits, spaces and ._-:/()#,@[]+=&;{}!$*", "EC2 takes no others"
        ),
    ] = ""

    @property
    def ports(self) -> tuple[int, int]:
        """The first and the last port."""
        return self.port, self.last_port or self.port


OutboundRules = Annotated[
    tuple[OutboundRule, ...],
    Field(max_length=MOST_RULES),
    Bound(
        f"must be a list of at most {MOST_RULES} rules {{to, port, lastPort, protocol, description}}",
        "a security group has 60 outbound rules unless its quota was raised, and the swarm needs some",
    ),
]
EndpointServices = Annotated[
    tuple[EndpointService, ...],
    AfterValidator(check_unique),
    Bound(
        f"must be a list of different names out of {', '.join(EndpointService)}",
        "the program knows the endpoints of these, and adds those that nodes need by itself",
    ),
]
ResourceArns = Annotated[
    tuple[Annotated[Text, StringConstraints(pattern=RESOURCE_ARN)], ...],
    Field(max_length=MOST_RESOURCES),
    AfterValidator(check_unique),
    Bound(
        f"must be a list of at most {MOST_RESOURCES} different ARNs such as arn:aws:s3:::partner-data/*",
        "each goes into the endpoints' policies, which have 20,480 letters",
    ),
]
BucketName = Annotated[
    Text,
    StringConstraints(pattern=f"^$|{BUCKET}"),
    Bound(
        "must be a bucket's name, 3 to 63 of a-z, 0-9, . and -, or be left out",
        "S3 has no other names; leave out s3:// and arn:aws:s3:::",
    ),
]
