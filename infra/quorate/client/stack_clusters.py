"""Find the clusters among a stack's resources, and the resources that belong to none of them.

Resources have the format of `pulumi stack export`. Pulumi stores a `Cluster` component before its first
resource and deletes it after its last, so this also describes an unfinished update or destroy.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.client.stack_state import State, accounts_of
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX

CLUSTER_TYPE = "quorate:components:Cluster"
_COMPONENTS = "quorate:components:"
_IDENTITY_PROVIDER = "aws:iam/openIdConnectProvider:OpenIdConnectProvider"
_TARGET_GROUP = "aws:lb/targetGroup:TargetGroup"
_TAGGED_CHILDREN = {
    "aws:cloudwatch/logGroup:LogGroup": "logs-(manager|worker|containers)",
    "aws:cloudwatch/metricAlarm:MetricAlarm": (
        "databases-.+-(connections|cpu|memory|storage)|monitoring-(site-errors|(no-targets|certificate)-.+)"
    ),
    "aws:iam/role:Role": "github-(deploy|patch)",
    "aws:s3/bucket:Bucket": "transfers",
}
"""The names of the resources that `Cluster` declares directly below itself, by type."""
_UNTAGGED_CHILDREN = {
    "aws:cloudwatch/logMetricFilter:LogMetricFilter": "monitoring-site-errors",
    "aws:iam/rolePolicy:RolePolicy": "github-(deploy|patch)",
    "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration": "transfers",
    "aws:s3/bucketPolicy:BucketPolicy": "transfers",
    "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock": "transfers",
    "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration": "transfers",
}

Resource = Mapping[str, Any]


@dataclass(frozen=True)
class StackCluster:
    """A `Cluster` of a stack. `region` is "" if no resource names it yet."""

    name: str
    region: str
    exports: Mapping[str, Any]
    resources: tuple[Resource, ...]
    """The component, and everything that Quorate has declared below it."""

    @property
    def urn(self) -> str:
        return str(self.resources[0]["urn"])

    @property
    def urns(self) -> set[str]:
        return {resource["urn"] for resource in self.resources}

    @property
    def state(self) -> State:
        """The stack's state without its other resources."""
        return {"deployment": {"resources": self.resources}}

    @property
    def accounts(self) -> set[str]:
        return accounts_of(self.state)


def clusters_in(resources: Sequence[Resource]) -> list[StackCluster]:
    """Return the clusters in order of their names."""
    regions = {
        resource["urn"]: (resource.get("inputs") or {}).get("region")
        for resource in resources
        if resource["type"] == "pulumi:providers:aws"
    }
    clusters = {}
    for component in (resource for resource in resources if resource["type"] == CLUSTER_TYPE):
        name = _name(component)
        exports = component.get("outputs") or {}
        members = (component, *_members(component, resources))
        providers = (member.get("provider", "").rpartition("::")[0] for member in members)
        candidates = (exports.get("region"), *map(regions.get, providers))
        region = next((region for region in candidates if region and isinstance(region, str)), "")
        clusters[name] = StackCluster(name, region, exports, members)
    return [clusters[name] for name in sorted(clusters)]


def owned_clusters(resources: Sequence[Resource]) -> list[StackCluster]:
    """Return the clusters of which a state has a resource in AWS.

    An update that fails at a taken name leaves only components, which have another stack's cluster's name.
    """
    return [
        cluster
        for cluster in clusters_in(resources)
        if not all(member["type"].startswith(_COMPONENTS) for member in cluster.resources)
    ]


def other_resources(resources: Sequence[Resource]) -> list[Resource]:
    """Return the resources that `pulumi destroy` would remove, although they belong to no cluster."""
    claimed = {urn for cluster in clusters_in(resources) for urn in cluster.urns}
    return [
        resource
        for resource in resources
        if resource.get("custom") and not resource.get("external")
        if not resource["type"].startswith("pulumi:providers:") and resource["urn"] not in claimed
    ]


def _members(cluster: Resource, resources: Sequence[Resource]) -> Iterator[Resource]:
    """A program can make the cluster the parent of its resources, but cannot reach the inner components."""
    for child in _children(cluster, resources):
        if child["type"].startswith(_COMPONENTS) and child["type"] != CLUSTER_TYPE:
            yield from _subtree(child, resources)
        elif _is_declared_by(_name(cluster), child):
            yield child


def _is_declared_by(cluster: str, child: Resource) -> bool:
    """A user's resource can also have the cluster's tag, or the name of one of Quorate's."""
    if child["type"] == _IDENTITY_PROVIDER:
        return bool(child.get("retainOnDelete"))
    if child["type"] == _TARGET_GROUP:
        return _tag(child, TAG_CLUSTER) == cluster and bool(_tag(child, f"{TAG_PREFIX}listener"))
    names = _TAGGED_CHILDREN if _tag(child, TAG_CLUSTER) == cluster else _UNTAGGED_CHILDREN
    pattern = names.get(child["type"])
    return bool(pattern and re.fullmatch(pattern, _name(child).removeprefix(f"{cluster}/")))


def _subtree(root: Resource, resources: Sequence[Resource]) -> Iterator[Resource]:
    yield root
    for child in _children(root, resources):
        yield from _subtree(child, resources)


def _children(parent: Resource, resources: Sequence[Resource]) -> list[Resource]:
    return [resource for resource in resources if resource.get("parent") == parent["urn"]]


def _tag(resource: Resource, key: str) -> object:
    tags = (resource.get("inputs") or {}).get("tags")
    return tags.get(key) if isinstance(tags, dict) else None


def _name(resource: Resource) -> str:
    return str(resource["urn"].split("::", 3)[3])
