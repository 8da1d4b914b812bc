"""Read security groups and their rules directly from the daemon's EC2 backend."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Network
from typing import Any

ALL = "-1"
PROTOCOLS = {"6": "tcp", "17": "udp", "1": "icmp", "50": "esp", "all": ALL}
"""IANA's numbers of protocols, and the word that EC2 takes for all, as iptables or this module names them."""
ANYWHERE = "0.0.0.0/0"
HTTPS = 443


@dataclass(frozen=True)
class SecurityGroupRule:
    """The packets that one rule allows; exactly one of `cidr`, `group`, `prefix_list` is the other end."""

    protocol: str
    ports: tuple[int, int] | None
    cidr: str | None = None
    group: str | None = None
    prefix_list: str | None = None

    def allows(self, protocol: str, port: int) -> bool:
        """Says whether the rule allows this protocol and port."""
        if self.protocol not in {ALL, protocol}:
            return False
        return self.ports is None or self.ports[0] <= port <= self.ports[1]


@dataclass(frozen=True)
class SecurityGroup:
    id: str
    name: str
    ingress: tuple[SecurityGroupRule, ...] = ()
    egress: tuple[SecurityGroupRule, ...] = ()


@dataclass(frozen=True)
class SecurityGroups:
    """Every group by its id; `endpoints` are those that an interface endpoint to AWS carries."""

    by_id: Mapping[str, SecurityGroup] = field(default_factory=dict)
    endpoints: frozenset[str] = frozenset()

    def of(self, ids: Iterable[str]) -> tuple[SecurityGroup, ...]:
        return tuple(self.by_id[one] for one in ids if one in self.by_id)

    def lets_out(
        self, ids: Iterable[str], protocol: str, port: int, address: str, its: tuple[str, ...]
    ) -> bool:
        """Says whether one of these groups lets packets out to an address, which has the groups `its`."""
        return any(
            rule.group in its
            or (rule.cidr is not None and IPv4Address(address) in IPv4Network(rule.cidr, False))
            for group in self.of(ids)
            for rule in group.egress
            if rule.allows(protocol, port)
        )

    def reaches_aws(self, ids: Iterable[str]) -> bool:
        """Says whether HTTPS leaves to AWS: to anywhere, to a gateway endpoint's list, or to an interface
        endpoint whose own group lets it in. The lab's AWS and its registry stand for all that is behind."""
        own = tuple(ids)
        for group in self.of(own):
            for rule in group.egress:
                if not rule.allows("tcp", HTTPS):
                    continue
                if rule.cidr == ANYWHERE or rule.prefix_list or self._endpoint_lets_in(rule.group, own):
                    return True
        return False

    def _endpoint_lets_in(self, endpoint: str | None, own: tuple[str, ...]) -> bool:
        if endpoint not in self.endpoints or endpoint not in self.by_id:
            return False
        rules = self.by_id[endpoint].ingress
        return any(rule.allows("tcp", HTTPS) and (rule.group in own or rule.cidr) for rule in rules)


def read() -> SecurityGroups:
    """Reads all groups of the lab's EC2 as they are now; works in the daemon's process alone."""
    from quorate_lab.cloud import moto_backends

    groups: dict[str, SecurityGroup] = {}
    endpoints: set[str] = set()
    for backend in moto_backends.ec2_in_use():
        for of_vpc in list(backend.groups.values()):
            for raw in list(of_vpc.values()):
                groups[raw.id] = SecurityGroup(
                    raw.id, raw.name, _rules(raw.ingress_rules), _rules(raw.egress_rules)
                )
        for endpoint in list(backend.vpc_end_points.values()):
            if endpoint.state != "deleted":
                endpoints |= set(endpoint.security_group_ids or ())
    return SecurityGroups(groups, frozenset(endpoints))


def _rules(raw: Iterable[Any]) -> tuple[SecurityGroupRule, ...]:
    return tuple(rule for one in list(raw) for rule in [_rule(one)] if rule is not None)


def _rule(raw: Any) -> SecurityGroupRule | None:
    """None for what the lab has no packets of (IPv6)."""
    word = str(raw.ip_protocol).lower()
    protocol = PROTOCOLS.get(word, word)
    ports = None
    if protocol in {"tcp", "udp"}:
        ports = int(raw.from_port), int(raw.to_port)
    cidr = (raw.ip_range or {}).get("CidrIp")
    group = (raw.source_group or {}).get("GroupId")
    listed = raw.prefix_list_id
    if not (cidr or group or listed):
        return None
    return SecurityGroupRule(protocol, ports, cidr, group, listed)
