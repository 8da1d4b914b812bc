"""Render hosts, security groups and zone partitions as input for iptables-restore(8).

A new connection between hosts needs an egress rule on the sender and an ingress rule on the receiver.
Established connections pass, and all other packets are logged and dropped. A packet mark identifies load
balancer traffic, so its security groups apply even when the client address is preserved. External clients
have no groups, so only the receiver's rules apply.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address

from quorate_lab.hosts.fabric import AWS_ADDRESS, OUTSIDE_LINK, REGISTRY_ADDRESS
from quorate_lab.packet_filter.security_groups import ALL, SecurityGroupRule, SecurityGroups

REPORTS = 5
"""The NFLOG group that receives denied packets. Groups are local to a network namespace."""
OUT, IN, SPOOFED = "out", "in", "spoofed"
"""The NFLOG prefixes that identify which check denied a packet."""

TRACKED = (
    "-m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT",
    "-p tcp --tcp-flags RST RST -j ACCEPT",
    "-m conntrack --ctstate INVALID -j DROP",
)
"""Rules that accept the packets of established connections.

TCP resets are accepted too. A rebooted host resets its peers' old connections, which conntrack does not
recognize. Without those resets, each peer would wait for minutes.
"""


@dataclass(frozen=True)
class FilteredHost:
    """A host's network attachment and security group IDs, as input for the packet filters."""

    key: str
    """A unique suffix for the names of the host's iptables chains."""
    name: str
    address: str
    cable: str
    bridge: str
    zone: str
    groups: tuple[str, ...]


@dataclass(frozen=True)
class FilteredNode:
    """A load balancer node's addresses and security groups, used to filter its traffic to targets."""

    name: str
    address: str
    """The node's private address in its subnet."""
    front: str
    """The address that clients connect to."""
    groups: tuple[str, ...]


def node_mark(address: str) -> int:
    """Return the packet mark for a load balancer node's traffic, given its private address."""
    return int(IPv4Address(address))


@dataclass(frozen=True)
class ServicePorts:
    """The TCP ports on which the simulated AWS and the image registry listen in the simulated VPC."""

    aws: int
    registry: int
    unfiltered: tuple[str, ...] = ()
    """iptables matches for traffic that bypasses security groups, as DHCP does in a VPC."""


def render(
    hosts: Sequence[FilteredHost],
    groups: SecurityGroups,
    cut: Iterable[str],
    services: ServicePorts,
    nodes: Sequence[FilteredNode] = (),
) -> str:
    """Return the complete iptables `filter` table as text, which iptables-restore applies atomically."""
    chains: dict[str, list[str]] = {
        "CUT": list(_cut(hosts, frozenset(cut))),
        "HOSTS": [],
        "INGRESS": [],
        "NODES": [],
    }
    from_hosts = chains["HOSTS"]
    ingress = chains["INGRESS"]
    from_hosts += ["-j CUT", *_spoofed(hosts), *TRACKED]
    from_hosts += [
        *(f"-d {node.front} -j ACCEPT" for node in nodes),
        "-j NODES",
        f"-i {OUTSIDE_LINK}+ -g INGRESS",
    ]
    members: dict[str, list[FilteredHost]] = defaultdict(list)
    for host in hosts:
        from_hosts.append(f"-s {host.address} -g e-{host.key}")
        ingress.append(f"-d {host.address} -g i-{host.key}")
        for group in host.groups:
            members[group].append(host)
    from_hosts.append("-j DROP")
    ingress.append("-j ACCEPT")
    for group in groups.by_id:
        chains[f"to-{group}"] = [f"-d {host.address} -g INGRESS" for host in members[group]]
        chains[f"from-{group}"] = [f"-s {host.address} -j ACCEPT" for host in members[group]]
    for host in hosts:
        chains[f"e-{host.key}"] = [*_egress(host, groups, services), *_report(OUT)]
        chains[f"i-{host.key}"] = [*_ingress(host, groups), *_report(IN)]
    for node in nodes:
        mark = node_mark(node.address)
        chains["NODES"].append(f"-m mark --mark {mark} -g n-{mark}")
        chains[f"n-{mark}"] = (
            [*_to_peers(node.groups, groups), *_report(OUT)] if node.groups else ["-g INGRESS"]
        )
        for group_ids in groups.of(node.groups):
            chains[f"from-{group_ids.id}"].append(f"-m mark --mark {mark} -j ACCEPT")
    output = ["-j CUT", "-m conntrack --ctstate NEW -j NODES"]
    incoming = [*(f"{match} -j ACCEPT" for match in services.unfiltered), "-i s-+ -j HOSTS"]
    return _table(chains, {"INPUT": incoming, "FORWARD": ["-j HOSTS"], "OUTPUT": output})


def _table(chains: Mapping[str, Sequence[str]], built_in: Mapping[str, Sequence[str]]) -> str:
    lines = ["*filter"]
    lines += [f":{name} {'DROP' if name == 'FORWARD' else 'ACCEPT'} [0:0]" for name in built_in]
    lines += [f":{name} - [0:0]" for name in chains]
    lines += [f"-A {name} {rule}" for name, rules in {**chains, **built_in}.items() for rule in rules]
    return "\n".join([*lines, "COMMIT", ""])


def _cut(hosts: Sequence[FilteredHost], zones: frozenset[str]) -> Iterator[str]:
    """Yield iptables rules that block all traffic across a partitioned zone's boundary, including to AWS."""
    inside: dict[str, set[str]] = defaultdict(set)
    for host in hosts:
        if host.zone in zones:
            inside[host.zone].add(host.bridge)
    for bridges in inside.values():
        for bridge in sorted(bridges):
            yield from (f"-i {bridge} -o {other} -j RETURN" for other in sorted(bridges))
    for bridges in inside.values():
        for bridge in sorted(bridges):
            yield f"-i {bridge} -j DROP"
            yield f"-o {bridge} -j DROP"


def _spoofed(hosts: Sequence[FilteredHost]) -> Iterator[str]:
    """Yield iptables rules for EC2's source check: an instance may send only from its own address."""
    for host in hosts:
        foreign = f"-m physdev --physdev-in {host.cable} ! -s {host.address}"
        yield f"{foreign} -j NFLOG --nflog-group {REPORTS} --nflog-prefix {SPOOFED}"
        yield f"{foreign} -j DROP"


def _egress(host: FilteredHost, groups: SecurityGroups, services: ServicePorts) -> Iterator[str]:
    if groups.reaches_aws(host.groups):
        yield f"-d {AWS_ADDRESS} -p tcp --dport {services.aws} -j ACCEPT"
        yield f"-d {REGISTRY_ADDRESS} -p tcp --dport {services.registry} -j ACCEPT"
        # ECR: Docker tries TLS first, and must get an immediate refusal instead of a timeout.
        yield from (f"-d {REGISTRY_ADDRESS} -p tcp --dport {port} -j ACCEPT" for port in (443, 80))
    yield from _to_peers(host.groups, groups)


def _to_peers(group_ids: Iterable[str], groups: SecurityGroups) -> Iterator[str]:
    for rule in _unique_rules(group.egress for group in groups.of(group_ids)):
        if rule.group in groups.by_id:
            yield f"{_protocol_match(rule)} -j to-{rule.group}".strip()
        elif rule.cidr:
            yield f"{_protocol_match(rule)} -d {rule.cidr} -g INGRESS".strip()


def _ingress(host: FilteredHost, groups: SecurityGroups) -> Iterator[str]:
    for rule in _unique_rules(group.ingress for group in groups.of(host.groups)):
        if rule.group in groups.by_id:
            yield f"{_protocol_match(rule)} -j from-{rule.group}".strip()
        elif rule.cidr:
            yield f"{_protocol_match(rule)} -s {rule.cidr} -j ACCEPT".strip()


def _unique_rules(rules: Iterable[Sequence[SecurityGroupRule]]) -> list[SecurityGroupRule]:
    return list(dict.fromkeys(rule for group_rules in rules for rule in group_rules))


def _protocol_match(rule: SecurityGroupRule) -> str:
    if rule.protocol == ALL:
        return ""
    ports = f" --dport {rule.ports[0]}:{rule.ports[1]}" if rule.ports else ""
    return f"-p {rule.protocol}{ports}"


def _report(where: str) -> list[str]:
    return [f"-j NFLOG --nflog-group {REPORTS} --nflog-prefix {where}", "-j DROP"]
