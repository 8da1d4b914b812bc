"""The keys of `network`: a VPC that exists, and its subnets in each zone."""

from __future__ import annotations

from typing import Annotated

from pydantic import BaseModel, Field, StringConstraints

from quorate.settings.key_types import KEY_MODEL, Bound, Text, ZoneIdText

ID_DIGITS = "([0-9a-f]{8}|[0-9a-f]{17})"


class ZoneSubnets(BaseModel):
    """The subnets of one zone."""

    model_config = KEY_MODEL

    private: Annotated[
        Text,
        StringConstraints(pattern=f"^subnet-{ID_DIGITS}$"),
        Field(description="The subnet of the zone's nodes. It stays as long as the zone does."),
        Bound("must be a subnet's id such as subnet-0123456789abcdef0", "the zone's nodes are started there"),
    ]
    public: Annotated[
        Text,
        StringConstraints(pattern=f"^(subnet-{ID_DIGITS})?$"),
        Field(description="The zone's subnet for load balancers, which the stack's outputs name."),
        Bound(
            "must be a subnet's id such as subnet-0123456789abcdef0, or be left out",
            "what is built beside the cluster looks for it there",
        ),
    ] = ""


class ExistingNetwork(BaseModel):
    """A VPC that belongs to somebody else: the stack uses it, and changes nothing of it."""

    model_config = KEY_MODEL

    vpc_id: Annotated[
        Text,
        StringConstraints(pattern=f"^vpc-{ID_DIGITS}$"),
        Field(description="The VPC. Each of its CIDR blocks has to keep clear of what vpcCidr has to."),
        Bound("must be a VPC's id such as vpc-0123456789abcdef0", "`aws ec2 describe-vpcs` lists them"),
    ]
    subnets: Annotated[
        dict[ZoneIdText, ZoneSubnets],
        Field(description="The subnets of each of zones, by its id."),
        Bound(
            "must be an object such as {use1-az1: {private: subnet-…, public: subnet-…}}",
            "Quorate makes no subnet in a VPC that exists, and chooses none",
        ),
    ]
