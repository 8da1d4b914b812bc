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
"""The mark of a target's answer to a relay that has connected with the client's address."""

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
"""Applied once. The chains are the load balancers' own, since VMs have rules in `nat` as well."""


@dataclass(frozen=True)
class InstanceClient:
    """An instance as a client of load balancers: its own security groups have to let it out."""

    address: str
    groups: tuple[str, ...]


def flow_mark(port: NodePort, target: TargetView) -> int:
    """Returns the number by which the kernel knows the connections from this port to this target; never 0."""
    way = f"{port.node.address}:{port.listener.port} {target.address}:{target.port}"
    return zlib.crc32(way.encode()) or 1


def render_forwarding(
    balancers: Sequence[BalancerView],
    groups: SecurityGroups,
    instances: Sequence[InstanceClient],
    lost_zones: Collection[str],
) -> str:
    """Returns the chains of `HOOKS`, whole. Connections that exist go on as they began."""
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
                shut_in, sources = _clients(balancer, port, transport, groups, instances)
                yield from (f"-s {address} {new} -j DROP" for address in shut_in)
                yield from (f"-s {source} {new} -j MARK --set-mark {mark}" for source in sources)
        # Without an answer, as on AWS. The fabric would reset a whole connection for one invalid packet.
        for address in dict.fromkeys((node.address, node.private_address)):
            yield f"-d {address} {NEW},INVALID -m mark ! --mark {mark} -j DROP"


def _clients(
    balancer: BalancerView,
    port: NodePort,
    transport: str,
    groups: SecurityGroups,
    instances: Sequence[InstanceClient],
) -> tuple[list[str], list[str]]:
    """Returns the addresses of instances that may not go out to a port, and the sources that it lets in."""
    number, address = port.listener.port, port.node.address
    # A rule that names a group holds between private addresses alone.
    private = address == port.node.private_address
    own = balancer.security_groups if private else ()
    shut_in = [
        one.address for one in instances if not groups.lets_out(one.groups, transport, number, address, own)
    ]
    if not balancer.security_groups:
        return shut_in, [ANYWHERE]
    rules = [rule for group in groups.of(balancer.security_groups) for rule in group.ingress]
    rules = [rule for rule in rules if rule.allows(transport, number)]
    members = [one.address for one in instances if private and any(r.group in one.groups for r in rules)]
    return shut_in, [*(rule.cidr for rule in rules if rule.cidr), *members]


def _translate(port: NodePort) -> Iterator[str]:
    receivers = port.receivers
    for transport in port.listener.transports:
        if port.relayed and transport == "tcp":
            continue
        # The rest of a forgotten connection finds no target, and so the fabric resets it.
        first = " --syn" if transport == "tcp" else ""
        new = f"-A TARGETS -d {port.node.address} -p {transport} --dport {port.listener.port}{first}"
        for index, target in enumerate(receivers):
            mark, left = flow_mark(port, target), len(receivers) - index
            share = f" -m statistic --mode random --probability {1 / left:.6f}" if left > 1 else ""
            yield f"{new}{share} -j CONNMARK --set-mark {mark}"
            yield f"{new} -m connmark --mark {mark} -j DNAT --to-destination {target.address}:{target.port}"
