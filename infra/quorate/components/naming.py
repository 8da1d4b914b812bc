"""Resource names, tags and child resource options."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

import pulumi

from quorate.contract.cluster_names import (
    TAG_CLUSTER,
    TAG_PREFIX,
    TRUNCATED_ROLE,
    ClusterNames,
    fit_role_name,
)
from quorate.settings.network.load_balancers import Scheme, name_digest, target_group_key
from quorate.settings.schema.ingress import ListenerKeys

LONGEST_BALANCER = 32  # limit for load balancers and target groups


@dataclass(frozen=True)
class Naming(ClusterNames):
    """The names and tags of one cluster's resources."""

    own_tags: Mapping[str, str] = field(default_factory=dict)
    prefix: str = ""
    outputs: Mapping[str, pulumi.Output[str]] = field(default_factory=dict)

    def logical(self, name: str) -> str:
        """Return a Pulumi name that is unique among the clusters of a program."""
        return self.prefix + name

    def input(self, value: str) -> pulumi.Input[str]:
        """Return the Output that a setting was passed as, or the plain value."""
        return self.outputs.get(value, value)

    def pool_role(self, pool: str) -> str:
        """Return the name of a pool's IAM role, its policy and its profile."""
        return fit_role_name(self.pool_group(pool))

    def service_role(self, name: str) -> str:
        """Return the IAM name of one of `serviceRoles`."""
        return fit_role_name(f"{self.cluster}-service-{name}")

    @property
    def service_role_pattern(self) -> str:
        """An IAM wildcard that matches every `service_role`, even a truncated one."""
        return f"{self.cluster}-service-"[:TRUNCATED_ROLE] + "*"

    def balancer(self, scheme: Scheme) -> str:
        """Return a load balancer's name, which is also the start of its DNS name."""
        return self._balancing_name("private" if scheme is Scheme.INTERNAL else "public", scheme)

    def target_group(self, listener: ListenerKeys) -> str:
        """Return a target group's name, which changes whenever the group must be replaced."""
        return self._balancing_name(listener.name, target_group_key(listener))

    def _balancing_name(self, part: str, key: str) -> str:
        """Return a valid load balancing name that ends in a hash of the cluster name and `key`."""
        digest = name_digest(self.cluster, key)
        # AWS reserves the prefix internal-.
        name_parts = re.sub("[_-]+", "-", f"{self.cluster}-{part}").lower()
        stem = re.sub("^internal-", "internal", name_parts)[: LONGEST_BALANCER - len(digest) - 1]
        return f"{stem.rstrip('-')}-{digest}"

    def tags(self, name: str, **quorate: str) -> dict[str, pulumi.Input[str]]:
        """Return the user's tags plus Name, quorate:cluster, and quorate:<key> for each keyword."""
        return {
            **{key: self.input(value) for key, value in self.own_tags.items()},
            "Name": name,
            TAG_CLUSTER: self.cluster,
            **{f"{TAG_PREFIX}{key}": value for key, value in quorate.items()},
        }


def child(parent: pulumi.Resource) -> pulumi.ResourceOptions:
    """Return the options for a child resource."""
    return pulumi.ResourceOptions(parent=parent)


def named_child(parent: pulumi.Resource) -> pulumi.ResourceOptions:
    """Return the options for a child with a fixed name, which must be deleted before it is replaced."""
    return pulumi.ResourceOptions(parent=parent, delete_before_replace=True)
