"""Resolve node names to instances, and find the likely leader."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Any

from quorate.client.aws.errors import describe_clusters, describe_setup_error, translate_aws_errors
from quorate.client.aws.filters import Filters, aws_filters
from quorate.client.aws.instances import RUNNING, describe_instances, list_instances
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.hostnames import hostname_of
from quorate.errors import Unknown, UsageError
from quorate.suggestions import suggest

LEADER = "leader"
"""The node name that selects the current leader."""


@dataclass(frozen=True)
class RunningNode:
    """A running instance of the cluster. `name` is its hostname; `slot` is empty for a worker."""

    instance: str
    name: str
    address: str
    slot: str

    @property
    def names(self) -> frozenset[str]:
        names = (self.name, self.instance, self.address, self.slot)
        return frozenset(name for name in names if name)


def running_nodes(table: RequestTable) -> list[RunningNode]:
    """Return the running instances by name. Raises Unknown if there are none or the AWS call fails.

    During a zone outage, the instances of that zone are omitted.
    """
    tagged = {f"tag:{TAG_CLUSTER}": table.cluster}
    with translate_aws_errors("ec2 DescribeInstances"):
        ec2: Any = table.session.client("ec2", config=CALLS)
    try:
        with translate_aws_errors("ec2 DescribeInstances"):
            nodes = [_read(raw) for raw in list_instances(ec2, tagged | RUNNING)]
    except Unknown as error:
        if describe_setup_error(error.__cause__ or error):
            raise
        nodes = _by_zone(table, ec2, tagged)
        if not nodes:
            raise
    if not nodes:
        raise Unknown(
            f"cluster {table.cluster} has no running instances in {table.session.region_name}. "
            f"{describe_clusters(table.session)}. Check --cluster and --region"
        )
    return sorted(nodes, key=lambda node: node.name)


def _by_zone(table: RequestTable, ec2: Any, tagged: Filters) -> list[RunningNode]:
    """Return the running instances of the zones that respond. EC2 then accepts only queries by ID."""
    zones = defaultdict(list)
    with suppress(Unknown), translate_aws_errors("autoscaling DescribeAutoScalingGroups"):
        autoscaling = table.session.client("autoscaling", config=CALLS)
        pages = autoscaling.get_paginator("describe_auto_scaling_groups").paginate(
            Filters=aws_filters(tagged)
        )
        for instance in pages.search("AutoScalingGroups[].Instances[]"):
            if instance:
                zones[instance["AvailabilityZone"]].append(instance["InstanceId"])
    nodes = []
    for ids in zones.values():
        with suppress(Unknown):
            nodes += [_read(raw) for raw in describe_instances(ec2, ids) if raw["State"]["Name"] == "running"]
    return nodes


def managers_leader_first(table: RequestTable) -> list[RunningNode]:
    """Return the managers in order: the last reported leader, reachable managers, then the rest."""
    managers = [node for node in running_nodes(table) if node.slot]
    if not managers:
        raise Unknown(
            f"cluster {table.cluster} has no running managers. Run {suggest('cluster status')} to check its "
            "groups"
        )
    report = None
    # The report is only a hint. Node access must still work when the table is unavailable.
    with suppress(Unknown):
        report = table.report()
    leader = report.leader if report else ""
    reachable = {node.name for node in report.managers if node.reachable} if report else set()
    # False sorts before True.
    return sorted(managers, key=lambda node: (node.name != leader, node.name not in reachable))


def named_node(word: str, nodes: Sequence[RunningNode]) -> RunningNode:
    """Resolve a hostname, instance ID, address or slot to exactly one node, or raise UsageError."""
    matches = [node for node in nodes if word in node.names]
    if len(matches) > 1:
        instances = ", ".join(node.instance for node in matches)
        raise UsageError(f"node {word!r} is ambiguous: it matches {instances}. Specify one instance ID")
    if not matches:
        known = [LEADER]
        for node in nodes:
            known += [name for name in (node.name, node.instance, node.slot) if name]
        similar = get_close_matches(word, known, n=1)
        hint = f" (did you mean {similar[0]!r}?)" if similar else ""
        raise UsageError(
            f"node {word!r:.80} not found: no running instance has this hostname, ID, address or slot{hint}. "
            f"Nodes in a disrupted zone are omitted. List the nodes with {suggest('cluster nodes')}"
        )
    return matches[0]


def _read(raw: Mapping[str, Any]) -> RunningNode:
    address = str(raw.get("PrivateIpAddress", ""))
    tags = {tag["Key"]: tag["Value"] for tag in raw.get("Tags", ())}
    return RunningNode(raw["InstanceId"], hostname_of(address), address, tags.get(f"{TAG_PREFIX}slot", ""))
