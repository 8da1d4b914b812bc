"""Finds the instance behind a word for a node, and the managers in the order in which they may lead."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Any

from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.errors import Unknown, UsageError
from quorate.operations.aws_errors import describe_clusters
from quorate.operations.cluster.request_table import CALLS, RequestTable, asking

LEADER = "leader"
"""The word for whichever manager leads."""


@dataclass(frozen=True)
class RunningNode:
    """A running instance of the cluster. `name` is its host name; `slot` is empty for a worker."""

    instance: str
    name: str
    address: str
    slot: str


def running_nodes(table: RequestTable) -> list[RunningNode]:
    """Returns the cluster's running instances by name; raises Unknown where there is none, or no answer."""
    filters = [
        {"Name": f"tag:{TAG_CLUSTER}", "Values": [table.cluster]},
        {"Name": "instance-state-name", "Values": ["running"]},
    ]
    with asking("ec2 DescribeInstances"):
        client: Any = table.session.client("ec2", config=CALLS)
        pages = client.get_paginator("describe_instances").paginate(Filters=filters)
        found = [_read(raw) for page in pages for one in page["Reservations"] for raw in one["Instances"]]
    if not found:
        raise Unknown(
            f"cluster {table.cluster} has no running instances in {table.session.region_name}. "
            f"{describe_clusters(table.session)}. Check --cluster and --region"
        )
    return sorted(found, key=lambda node: node.name)


def managers_leader_first(table: RequestTable) -> list[RunningNode]:
    """Returns the slots' instances: the last report's leader, its reachable managers, then the others."""
    managers = [node for node in running_nodes(table) if node.slot]
    if not managers:
        raise Unknown(
            f"cluster {table.cluster} has no running managers. Run `quorate cluster status` to check its "
            "groups"
        )
    report = None
    # The report only saves attempts, and the way in is wanted most when the table is in trouble.
    with suppress(Unknown):
        report = table.report()
    leader = report.leader if report else ""
    reachable = {one.name for one in report.managers if one.reachable} if report else set()
    return sorted(managers, key=lambda node: (node.name != leader, node.name not in reachable))


def named_node(word: str, nodes: Sequence[RunningNode]) -> RunningNode:
    """Returns the one node with this host name, instance id, address or slot; raises UsageError otherwise."""
    found = [node for node in nodes if word and word in (node.name, node.instance, node.address, node.slot)]
    if len(found) > 1:
        instances = ", ".join(node.instance for node in found)
        raise UsageError(f"node {word!r} is ambiguous: it matches {instances}. Specify one instance ID")
    if not found:
        known = [LEADER, *(name for node in nodes for name in (node.name, node.instance, node.slot) if name)]
        near = "".join(f" (did you mean {name!r}?)" for name in get_close_matches(word, known, n=1))
        raise UsageError(
            f"node {word!r:.80} not found: no running instance has this hostname, ID, address or "
            f"slot{near}. List the nodes with `quorate cluster docker -- node ls`"
        )
    return found[0]


def _read(raw: Mapping[str, Any]) -> RunningNode:
    address = str(raw.get("PrivateIpAddress", ""))
    tags = {tag["Key"]: tag["Value"] for tag in raw.get("Tags", ())}
    # The image names a host after its address, whatever EC2's DNS calls it.
    name = f"ip-{address.replace('.', '-')}"
    return RunningNode(raw["InstanceId"], name, address, tags.get(f"{TAG_PREFIX}slot", ""))
