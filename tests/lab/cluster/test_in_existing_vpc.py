"""A cluster forms in an existing VPC, and leaves the VPC unchanged."""

from __future__ import annotations

import json
from ipaddress import IPv4Address, IPv4Network

import pytest

from quorate_lab.lab import Lab

from ...existing_vpc import ForeignVpc
from .conftest import Witness

WORKER = {"name": "general", "min": 1, "max": 1, "zones": ["use1-az2"], "instanceTypes": ["t3.small"]}


@pytest.mark.part("operations")
def test_a_swarm_forms_in_an_existing_vpc_and_destroy_leaves_the_vpc_unchanged(empty: Lab) -> None:
    empty.start()
    witness, zones = Witness(empty), ("use1-az1", "use1-az2")
    vpc = ForeignVpc(witness.aws("ec2"), zones=zones).with_nat_gateways()
    before = vpc.description()
    keys = {"network": vpc.network, "zones": zones, "managers": 1, "workers": [WORKER]}

    empty.up(
        {"quorate:survive": "none", **{f"quorate:{key}": json.dumps(value) for key, value in keys.items()}}
    )

    addresses = {node["Spec"]["Role"]: IPv4Address(node["Status"]["Addr"]) for node in witness.nodes()}
    assert addresses["manager"] in IPv4Network("10.40.10.0/24")
    assert addresses["worker"] in IPv4Network("10.40.11.0/24")

    empty.destroy()

    assert witness.instances() == []
    assert vpc.description() == before
