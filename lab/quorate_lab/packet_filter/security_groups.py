"""Read security groups and their rules directly from the simulated EC2's in-memory state."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Network
from typing import Any

ALL = "-1"
PROTOCOLS = {"6": "tcp", "17": "udp", "1": "icmp", "50": "esp", "all": ALL}
"""Maps IANA protocol numbers, and EC2's `all`, to the names that iptables and this module use."""
ANYWHERE = "0.0.0.0/0"
HTTPS = 443


@dataclass(frozen=True)
class SecurityGroupRule:
    """A security group rule. Exactly one of `cidr`, `group` and `prefix_list` identifies the peer."""

    protocol: str
    ports: tuple[int, int] | None
    cidr: str | None = None
    group: str | None = None
    prefix_list: str | None = None

    def allows(self, protocol: str, port: int) -> bool:
        """Return whether this security group rule allows this protocol and port."""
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
    """All security groups by ID. `endpoints` holds the IDs of the groups attached to interface endpoints."""

    by_id: Mapping[str, SecurityGroup] = field(default_factory=dict)
    endpoints: frozenset[str] = frozenset()

    def of(self, ids: Iterable[str]) -> tuple[SecurityGroup, ...]:
        return tuple(self.by_id[group_id] for group_id in ids if group_id in self.by_id)

    def lets_out(
        self, ids: Iterable[str], protocol: str, port: int, address: str, its: tuple[str, ...]
    ) -> bool:
        """Return whether a security group in `ids` allows egress to `address`, or to its groups (`its`)."""
        return any(
            rule.group in its
            or (rule.cidr is not None and IPv4Address(address) in IPv4Network(rule.cidr, False))
            for group in self.of(ids)
            for rule in group.egress
            if rule.allows(protocol, port)
        )

    def reaches_aws(self, ids: Iterable[str]) -> bool:
        """Return whether these security groups allow outbound HTTPS to AWS and the lab's image registry.

        The rule's destination can be any address, a gateway endpoint's prefix list, or an interface endpoint
        whose own group allows the connection.
        """
        group_ids = tuple(ids)
        for group in self.of(group_ids):
            for rule in group.egress:
                if not rule.allows("tcp", HTTPS):
                    continue
                if rule.cidr == ANYWHERE or rule.prefix_list or self._endpoint_lets_in(rule.group, group_ids):
                    return True
        return False

    def _endpoint_lets_in(self, endpoint: str | None, group_ids: tuple[str, ...]) -> bool:
        if endpoint not in self.endpoints or endpoint not in self.by_id:
            return False
        rules = self.by_id[endpoint].ingress
        return any(rule.allows("tcp", HTTPS) and (rule.group in group_ids or rule.cidr) for rule in rules)


def read() -> SecurityGroups:
    """Read the current security groups from moto. Works only inside the daemon."""
    from quorate_lab.cloud import moto_backends

    groups: dict[str, SecurityGroup] = {}
    endpoints: set[str] = set()
    for backend in moto_backends.ec2_in_use():
        for vpc_groups in list(backend.groups.values()):
            for raw in list(vpc_groups.values()):
                groups[raw.id] = SecurityGroup(
                    raw.id, raw.name, _rules(raw.ingress_rules), _rules(raw.egress_rules)
                )
        for endpoint in list(backend.vpc_end_points.values()):
            if endpoint.state != "deleted":
                endpoints |= set(endpoint.security_group_ids or ())
    return SecurityGroups(groups, frozenset(endpoints))


def _rules(raw: Iterable[Any]) -> tuple[SecurityGroupRule, ...]:
    return tuple(rule for entry in list(raw) for rule in [_rule(entry)] if rule is not None)


def _rule(raw: Any) -> SecurityGroupRule | None:
    """Convert moto's security group rule to the lab's, or return None for IPv6, which the lab lacks."""
    name = str(raw.ip_protocol).lower()
    protocol = PROTOCOLS.get(name, name)
    ports = None
    if protocol in {"tcp", "udp"}:
        ports = int(raw.from_port), int(raw.to_port)
    cidr = (raw.ip_range or {}).get("CidrIp")
    group = (raw.source_group or {}).get("GroupId")
    prefix_list = raw.prefix_list_id
    if not (cidr or group or prefix_list):
        return None
    return SecurityGroupRule(protocol, ports, cidr, group, prefix_list)
