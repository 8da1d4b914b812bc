"""Evaluates the declared security group rules for a packet."""

from __future__ import annotations

from ipaddress import ip_address, ip_network
from typing import Any

INGRESS = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule"
EGRESS = "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule"
WORLD = "203.0.113.9"
NODES = ("manager", "worker")


def groups_of(stack: Any, role: str) -> set[str]:
    """The security groups on the nodes of `role`, from their launch templates."""
    found = set()
    for template in stack.of("aws:ec2/launchTemplate:LaunchTemplate"):
        if template.inputs["tags"]["quorate:role"] == role:
            found.add(frozenset(template.inputs["networkInterfaces"][0]["securityGroups"]))
    assert len(found) == 1
    return set(found.pop())


def covers(rule: dict[str, Any], protocol: str, port: int | None) -> bool:
    if rule["ipProtocol"] == "-1":
        return True
    if rule["ipProtocol"] != protocol:
        return False
    return port is None or rule["fromPort"] <= port <= rule["toPort"]


def reaches(stack: Any, source: str, target: str, protocol: str, port: int | None) -> bool:
    """Whether a packet from a node of `source` gets to a node of `target`; either may be outside."""
    leaves = _allows(stack, EGRESS, (source, target), protocol, port)
    return leaves and _allows(stack, INGRESS, (target, source), protocol, port)


def _allows(stack: Any, kind: str, ends: tuple[str, str], protocol: str, port: int | None) -> bool:
    owner, peer = ends
    if owner == WORLD:
        return True
    peers = set() if peer == WORLD else groups_of(stack, peer)
    for rule in (item.inputs for item in stack.of(kind)):
        if rule["securityGroupId"] not in groups_of(stack, owner) or not covers(rule, protocol, port):
            continue
        if rule.get("referencedSecurityGroupId") in peers:
            return True
        if peer == WORLD and ip_address(WORLD) in ip_network(rule.get("cidrIpv4", "255.255.255.255/32")):
            return True
    return False
