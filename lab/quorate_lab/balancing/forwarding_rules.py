"""Render load balancers as rules for `iptables-restore --noflush`.

The `mangle` table applies the load balancer's security groups to client traffic and marks accepted packets
with their node. The `nat` table selects a target. The packet filter then checks traffic to the target, using
the mark to identify the node.
"""

from __future__ import annotations

import zlib
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from quorate_lab.balancing.target_choice import NodePort, node_ports
from quorate_lab.cloud.balancer_views import BalancerView, TargetView
from quorate_lab.packet_filter.iptables import node_mark
from quorate_lab.packet_filter.security_groups import ANYWHERE, SecurityGroups

TO_RELAY = 1
"""The packet mark for a target's replies to a relay that connected from the client's address."""

NEW = "-m conntrack --ctstate NEW"

HOOKS = """\
*mangle
:ADMIT - [0:0]
-A PREROUTING -j ADMIT
COMMIT
*nat
:TARGETS - [0:0]
-A PREROUTING -j TARGETS
COMMIT
"""
"""Installed once. Load balancers use separate chains because VMs also have rules in the `nat` table."""


@dataclass(frozen=True)
class InstanceClient:
    """An EC2 instance that connects to a load balancer. Its security groups must allow the egress."""

    address: str
    groups: tuple[str, ...]


def flow_mark(port: NodePort, target: TargetView) -> int:
    """Return the nonzero conntrack mark for connections from this listener port to this target."""
    flow = f"{port.node.address}:{port.listener.port} {target.address}:{target.port}"
    return zlib.crc32(flow.encode()) or 1


def render_forwarding(
    balancers: Sequence[BalancerView],
    groups: SecurityGroups,
    instances: Sequence[InstanceClient],
    lost_zones: Collection[str],
) -> str:
    """Return the load balancers' complete iptables chains as text.

    Established connections are not affected.
    """
    ports = [port for balancer in balancers for port in node_ports(balancer)]
    admit = [rule for balancer in balancers for rule in _admit(balancer, groups, instances, lost_zones)]
    if any(port.relayed and port.listener.preserves_address for port in ports):
        admit.append(f"-p tcp -m socket --transparent -j MARK --set-mark {TO_RELAY}")
    lines = [
        *("*mangle", ":ADMIT - [0:0]", *(f"-A ADMIT {rule}" for rule in admit), "COMMIT"),
        *("*nat", ":TARGETS - [0:0]"),
        *(rule for port in ports for rule in _translate(port)),
        "COMMIT",
    ]
    return "".join(f"{line}\n" for line in lines)


def _admit(
    balancer: BalancerView,
    groups: SecurityGroups,
    instances: Sequence[InstanceClient],
    lost_zones: Collection[str],
) -> Iterator[str]:
    for node in balancer.nodes:
        if node.zone_id in lost_zones:
            yield f"-m conntrack --ctorigdst {node.address} -j DROP"
            continue
        mark = node_mark(node.private_address)
        for port in (NodePort(node, listener) for listener in balancer.listeners):
            for transport in port.listener.transports if port.receivers else ():
                new = f"-d {node.address} -p {transport} --dport {port.listener.port} {NEW}"
                blocked, sources = _clients(balancer, port, transport, groups, instances)
                yield from (f"-s {address} {new} -j DROP" for address in blocked)
                yield from (f"-s {source} {new} -j MARK --set-mark {mark}" for source in sources)
        # Drop silently, as AWS does. Otherwise one invalid packet would make the fabric reset the connection.
        for address in dict.fromkeys((node.address, node.private_address)):
            yield f"-d {address} {NEW},INVALID -m mark ! --mark {mark} -j DROP"


def _clients(
    balancer: BalancerView,
    port: NodePort,
    transport: str,
    groups: SecurityGroups,
    instances: Sequence[InstanceClient],
) -> tuple[list[str], list[str]]:
    """Return the addresses of instances that may not send to a listener, and the networks that it accepts."""
    number = port.listener.port
    address = port.node.address
    # A rule that references a security group applies only between private addresses.
    private = address == port.node.private_address
    balancer_groups = balancer.security_groups if private else ()
    blocked = [
        instance.address
        for instance in instances
        if not groups.lets_out(instance.groups, transport, number, address, balancer_groups)
    ]
    if not balancer.security_groups:
        return blocked, [ANYWHERE]
    rules = [rule for group in groups.of(balancer.security_groups) for rule in group.ingress]
    rules = [rule for rule in rules if rule.allows(transport, number)]
    members = [
        instance.address
        for instance in instances
        if private and any(r.group in instance.groups for r in rules)
    ]
    return blocked, [*(rule.cidr for rule in rules if rule.cidr), *members]


def _translate(port: NodePort) -> Iterator[str]:
    receivers = port.receivers
    for transport in port.listener.transports:
        if port.relayed and transport == "tcp":
            continue
        # Later packets of a connection deleted from conntrack match no target, so the fabric resets it.
        first = " --syn" if transport == "tcp" else ""
        new = f"-A TARGETS -d {port.node.address} -p {transport} --dport {port.listener.port}{first}"
        for index, target in enumerate(receivers):
            mark = flow_mark(port, target)
            remaining = len(receivers) - index
            share = f" -m statistic --mode random --probability {1 / remaining:.6f}" if remaining > 1 else ""
            yield f"{new}{share} -j CONNMARK --set-mark {mark}"
            yield f"{new} -m connmark --mark {mark} -j DNAT --to-destination {target.address}:{target.port}"
