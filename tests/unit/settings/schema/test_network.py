"""Each invalid value of the keys `network` and `preflight` gets a one-line error."""

from __future__ import annotations

from typing import Any

import pytest

SUBNETS = {f"use1-az{n}": {"private": f"subnet-0000000{n}"} for n in (1, 2, 4)}


def network(**zones: Any) -> dict[str, Any]:
    subnets = {**SUBNETS, **{zone.replace("_", "-"): value for zone, value in zones.items()}}
    return {
        "network": {"vpcId": "vpc-12345678", "subnets": {z: s for z, s in subnets.items() if s is not None}}
    }


REFUSED = {
    "no object": ({"network": "vpc-12345678"}, "network = vpc-12345678: must be an object {vpcId, subnets}"),
    "no VPC": ({"network": {"subnets": SUBNETS}}, "network.vpcId = (not set): must be a VPC ID"),
    "a VPC's name": (
        {"network": {"vpcId": "main", "subnets": SUBNETS}},
        "network.vpcId = main: must be a VPC",
    ),
    "a zone's name": (
        network(us_east_1a=SUBNETS["use1-az1"]),
        "network.subnets.us-east-1a = us-east-1a: must",
    ),
    "no subnet's id": (
        network(use1_az1={"private": "a"}),
        "network.subnets.use1-az1.private = a: must be a sub",
    ),
    "a misspelt key": (
        network(use1_az1={**SUBNETS["use1-az1"], "pubic": "a"}),
        "network.subnets.use1-az1.pubic = a: unknown key (did you mean public",
    ),
    "a zone without subnets": (
        network(use1_az4=None),
        'network.subnets = ["use1-az1", "use1-az2"]: must include subnets for use1-az4',
    ),
    "a block beside it": (
        {**network(), "vpcCidr": "10.30.0.0/16"},
        "vpcCidr = 10.30.0.0/16: must be omitted",
    ),
    "flow logs of it": ({**network(), "flowLogs": "cloudwatch"}, "flowLogs = cloudwatch: must be omitted"),
    "its endpoints' policies": (
        {**network(), "egress": "endpoints", "endpointResources": ["arn:aws:s3:::theirs/*"]},
        'endpointResources = ["arn:aws:s3:::theirs/*"]: must be omitted',
    ),
    "preflight switched off": ({"preflight": "off"}, "preflight = off: must be one of refuse, warn"),
}


@pytest.mark.parametrize(("keys", "beginning"), REFUSED.values(), ids=REFUSED)
def test_an_invalid_network_value_gets_a_one_line_error(
    lines: Any, keys: dict[str, Any], beginning: str
) -> None:
    (line,) = lines(**keys)

    assert line.startswith(f"quorate:{beginning}")


def test_the_default_vpc_cidr_is_ignored_in_an_existing_vpc(settings: Any, lines: Any) -> None:
    assert lines(overlayCidr="10.16.0.0/12")
    assert settings(**network(), overlayCidr="10.16.0.0/12").network.vpc_id == "vpc-12345678"
