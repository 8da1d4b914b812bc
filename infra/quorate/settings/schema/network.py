"""The `network` keys: an existing VPC and its subnets."""

from __future__ import annotations

from typing import Annotated

from pydantic import BaseModel, Field, StringConstraints

from quorate.settings.schema.fields import KEY_MODEL, Bound, Text, ZoneIdText

ID_DIGITS = "([0-9a-f]{8}|[0-9a-f]{17})"


class ZoneSubnets(BaseModel):
    """The subnets of one zone."""

    model_config = KEY_MODEL

    private: Annotated[
        Text,
        StringConstraints(pattern=f"^subnet-{ID_DIGITS}$"),
        Field(description="The subnet for nodes. It cannot be changed while the zone is in use."),
        Bound("must be a subnet ID such as subnet-0123456789abcdef0", "the zone's nodes are launched in it"),
    ]
    public: Annotated[
        Text,
        StringConstraints(pattern=f"^(subnet-{ID_DIGITS})?$"),
        Field(description="The subnet for internet-facing load balancers."),
        Bound(
            "must be a subnet ID such as subnet-0123456789abcdef0",
            "it is exported in the subnets output",
        ),
    ] = ""


class ExistingNetwork(BaseModel):
    """An existing VPC that the stack uses but does not modify."""

    model_config = KEY_MODEL

    vpc_id: Annotated[
        Text,
        StringConstraints(pattern=f"^vpc-{ID_DIGITS}$"),
        Field(description="The VPC ID. Its CIDR blocks have the same overlap restrictions as vpcCidr."),
        Bound("must be a VPC ID such as vpc-0123456789abcdef0", "`aws ec2 describe-vpcs` lists them"),
    ]
    subnets: Annotated[
        dict[ZoneIdText, ZoneSubnets],
        Field(description="The subnets for each zone, by zone ID."),
        Bound(
            "must be an object such as {use1-az1: {private: subnet-…, public: subnet-…}}",
            "Quorate does not create or choose subnets in an existing VPC",
        ),
    ]
