"""Physical names and tags of a cluster's resources, and the options of a component's parts."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, field

import pulumi

from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX, ClusterNames
from quorate.settings.ingress_keys import ListenerKeys
from quorate.settings.ways_in import Scheme, target_group_key

LONGEST_ROLE = 64  # letters that IAM takes
LONGEST_BALANCER = 32  # letters that Elastic Load Balancing takes, also for a target group
DIGEST_LETTERS = 8


@dataclass(frozen=True)
class Naming(ClusterNames):
    """The names of one cluster's resources, and the tags that each of them carries."""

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
        """Returns the name of a pool's IAM role, its policy and its profile."""
        return fit_role_name(self.pool_group(pool))

    def balancer(self, scheme: Scheme) -> str:
        """Returns the name of a load balancer, with which its DNS name begins."""
        return self._balancing_name("private" if scheme is Scheme.INTERNAL else "public", scheme)

    def target_group(self, listener: ListenerKeys) -> str:
        """Returns the name of a listener's target group; its successor has another."""
        return self._balancing_name(listener.name, target_group_key(listener))

    def _balancing_name(self, part: str, key: str) -> str:
        """Returns a name of letters, digits and single hyphens that ends in a digest of cluster and `key`."""
        digest = hashlib.sha256(f"{self.cluster} {key}".encode()).hexdigest()[:DIGEST_LETTERS]
        # AWS keeps the beginning internal- for the DNS names of internal load balancers.
        words = re.sub("[_-]+", "-", f"{self.cluster}-{part}").lower()
        stem = re.sub("^internal-", "internal", words)[: LONGEST_BALANCER - DIGEST_LETTERS - 1]
        return f"{stem.rstrip('-')}-{digest}"

    def tags(self, name: str, **quorate: str) -> dict[str, pulumi.Input[str]]:
        """Returns the operator's tags, then Name, quorate:cluster and quorate:<key> for each of `quorate`."""
        return {
            **{key: self.input(value) for key, value in self.own_tags.items()},
            "Name": name,
            TAG_CLUSTER: self.cluster,
            **{f"{TAG_PREFIX}{key}": value for key, value in quorate.items()},
        }


def fit_role_name(name: str) -> str:
    """Returns `name`, or where IAM takes none so long its beginning and a digest of all of it."""
    if len(name) <= LONGEST_ROLE:
        return name
    digest = hashlib.sha256(name.encode()).hexdigest()[:DIGEST_LETTERS]
    return f"{name[: LONGEST_ROLE - DIGEST_LETTERS - 1]}-{digest}"


def child(parent: pulumi.Resource) -> pulumi.ResourceOptions:
    """Returns the options of a part of `parent`."""
    return pulumi.ResourceOptions(parent=parent)


def named_child(parent: pulumi.Resource) -> pulumi.ResourceOptions:
    """Returns the same for a part with a physical name, whose successor cannot exist beside it."""
    return pulumi.ResourceOptions(parent=parent, delete_before_replace=True)
