"""Declare security groups and their rules."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

import pulumi
from pulumi_aws import ec2, vpc

from quorate.components.naming import Naming, child, named_child


@dataclass(frozen=True)
class Ports:
    """One port or a range. `first` is None for protocols without ports."""

    protocol: str
    first: int | None
    last: int | None = None


@dataclass(frozen=True)
class Scope:
    """Declares a group or a rule with the Pulumi name `logical` and the AWS name `name`."""

    parent: pulumi.Resource
    naming: Naming
    logical: str
    name: str

    def part(self, suffix: str) -> Scope:
        """Return a scope in which both names end with `suffix`."""
        return replace(self, logical=f"{self.logical}-{suffix}", name=f"{self.name}-{suffix}")

    def group(self, description: str, vpc_id: pulumi.Input[str]) -> ec2.SecurityGroup:
        return ec2.SecurityGroup(
            self.logical,
            name=self.name,
            description=description,
            vpc_id=vpc_id,
            tags=self.naming.tags(self.name),
            opts=named_child(self.parent),
        )

    def inbound(self, group: ec2.SecurityGroup, ports: Ports, description: str, **source: Any) -> None:
        vpc.SecurityGroupIngressRule(self.logical, **self._arguments(group, ports, description), **source)

    def outbound(self, group: ec2.SecurityGroup, ports: Ports, description: str, **target: Any) -> None:
        vpc.SecurityGroupEgressRule(self.logical, **self._arguments(group, ports, description), **target)

    def between(
        self, source: ec2.SecurityGroup, target: ec2.SecurityGroup, ports: Ports, inbound: str, outbound: str
    ) -> None:
        """Allow traffic with a rule in each group. `inbound` and `outbound` are their descriptions."""
        self.part("in").inbound(target, ports, inbound, referenced_security_group_id=source.id)
        self.part("out").outbound(source, ports, outbound, referenced_security_group_id=target.id)

    def _arguments(self, group: ec2.SecurityGroup, ports: Ports, description: str) -> dict[str, Any]:
        return {
            "security_group_id": group.id,
            "ip_protocol": ports.protocol,
            "from_port": ports.first,
            "to_port": ports.last or ports.first,
            "description": description,
            "tags": self.naming.tags(self.name),
            "opts": child(self.parent),
        }
