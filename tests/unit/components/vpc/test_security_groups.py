"""Reachability, evaluated from the declared rules as EC2 does: source egress, then target ingress."""

from __future__ import annotations

from typing import Any

import pytest

from .reachability import EGRESS, INGRESS, NODES, WORLD, _allows, covers, groups_of, reaches

GROUP = "aws:ec2/securityGroup:SecurityGroup"


SWARM = [("tcp", 7946), ("udp", 7946), ("udp", 4789), ("50", None)]


@pytest.mark.parametrize("egress", ["per-zone", "endpoints"])
@pytest.mark.parametrize("source", NODES)
@pytest.mark.parametrize("target", NODES)
def test_gossip_and_plain_or_encrypted_overlay_traffic_pass_between_all_nodes(
    deploy: Any, source: str, target: str, egress: str
) -> None:
    stack = deploy(egress=egress)

    assert all(reaches(stack, source, target, protocol, port) for protocol, port in SWARM)


def test_every_node_reaches_port_2377_of_managers_but_not_of_workers(deploy: Any) -> None:
    stack = deploy()

    assert reaches(stack, "manager", "manager", "tcp", 2377)
    assert reaches(stack, "worker", "manager", "tcp", 2377)
    assert not reaches(stack, "manager", "worker", "tcp", 2377)
    assert not reaches(stack, "worker", "worker", "tcp", 2377)


def test_only_managers_can_reach_the_sampler_port_of_nodes(deploy: Any) -> None:
    stack = deploy()

    readers = {(a, b) for a in (*NODES, WORLD) for b in NODES if reaches(stack, a, b, "tcp", 9377)}
    assert readers == {("manager", "manager"), ("manager", "worker")}


def test_the_setting_for_metrics_scrapers_opens_only_the_sampler_port_to_them(deploy: Any) -> None:
    stack = deploy(metricsFrom=["203.0.113.0/24", "sg-0123456789abcdef0"])

    for role in NODES:
        assert [
            port for port in (22, 2377, 7946, 9323, 9377) if reaches(stack, WORLD, role, "tcp", port)
        ] == [9377]
        assert not _allows(stack, EGRESS, ("worker", role), "tcp", 9377)
    rules = [item.inputs for item in stack.of(INGRESS)]
    (rule,) = [rule for rule in rules if rule.get("referencedSecurityGroupId") == "sg-0123456789abcdef0"]
    assert (rule["fromPort"], rule["toPort"]) == (9377, 9377)
    assert rule["securityGroupId"] in groups_of(stack, "worker") & groups_of(stack, "manager")


@pytest.mark.parametrize("port", [22, 80, 2375, 2376, 443, 3389, 8080])
def test_security_groups_block_ssh_http_and_docker_api_ports_between_nodes(deploy: Any, port: int) -> None:
    stack = deploy()

    assert not any(reaches(stack, a, b, "tcp", port) for a in NODES for b in NODES)


@pytest.mark.parametrize("egress", ["per-zone", "endpoints"])
def test_no_security_group_ingress_rule_allows_a_source_outside_the_cluster(deploy: Any, egress: str) -> None:
    rules = [item.inputs for item in deploy(egress=egress).of(INGRESS)]

    assert rules
    assert all(rule.keys().isdisjoint({"cidrIpv4", "cidrIpv6", "prefixListId"}) for rule in rules)
    groups = {f"SecurityGroup/{item.name}" for item in deploy(egress=egress).of(GROUP)}
    assert {rule["referencedSecurityGroupId"] for rule in rules} <= groups


def test_nodes_behind_nat_reach_the_internet_only_over_https(deploy: Any) -> None:
    stack = deploy()

    for role in NODES:
        assert reaches(stack, role, WORLD, "tcp", 443)
        assert not any(reaches(stack, role, WORLD, "tcp", port) for port in (22, 25, 80, 2377))
        assert not reaches(stack, role, WORLD, "udp", 443)


def test_nodes_behind_endpoints_reach_only_the_interface_and_gateway_endpoints(deploy: Any) -> None:
    stack = deploy(egress="endpoints")

    https = [item.inputs for item in stack.of(EGRESS) if item.inputs.get("fromPort") == 443]
    assert not any(reaches(stack, role, WORLD, "tcp", 443) for role in NODES)
    assert {rule["prefixListId"] for rule in https if "prefixListId" in rule} == {
        "pl-network-s3",
        "pl-network-dynamodb",
    }
    (endpoints,) = {
        rule["referencedSecurityGroupId"] for rule in https if "referencedSecurityGroupId" in rule
    }
    guarded = [
        item.inputs["securityGroupIds"]
        for item in stack.of("aws:ec2/vpcEndpoint:VpcEndpoint")
        if item.inputs["vpcEndpointType"] == "Interface"
    ]
    assert guarded and all(groups == [endpoints] for groups in guarded)
    (entrance,) = [item.inputs for item in stack.of(INGRESS) if item.inputs["securityGroupId"] == endpoints]
    assert entrance["referencedSecurityGroupId"] in groups_of(stack, "manager") & groups_of(stack, "worker")
    assert covers(entrance, "tcp", 443) and entrance["fromPort"] == entrance["toPort"]


def test_security_group_rules_are_separate_resources_with_ports_only_for_tcp_and_udp(deploy: Any) -> None:
    stack = deploy()

    assert not any({"ingress", "egress"} & item.inputs.keys() for item in stack.of(GROUP))
    for item in [*stack.of(INGRESS), *stack.of(EGRESS)]:
        ported = item.inputs["ipProtocol"] in ("tcp", "udp")
        assert ("fromPort" in item.inputs) is ("toPort" in item.inputs) is ported
        assert item.inputs["description"]
