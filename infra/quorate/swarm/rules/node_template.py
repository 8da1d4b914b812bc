"""Describe the node that a pool would launch next."""

from __future__ import annotations

from dataclasses import replace

from quorate.contract.architectures import machine_of
from quorate.contract.labels import LABEL_POOL, LABEL_ROLE, LABEL_ZONE
from quorate.contract.plan import PlannedPool
from quorate.contract.pool_scaling import AutoscaledPool
from quorate.placement.inputs import NodeInfo

USABLE_MEMORY = 0.9  # assumed fraction of instance memory, until a node reports the actual amount
MIN_MEMORY_SHARE = 0.8  # reports below this fraction are ignored


def node_template(
    planned: AutoscaledPool, plain: PlannedPool, zone: str, members: list[NodeInfo]
) -> NodeInfo:
    """Return a new node of the pool's smallest type, with the labels that the steward would give it."""
    smallest = planned.smallest
    alike = (node.memory for node in members if MIN_MEMORY_SHARE <= node.memory / smallest.memory <= 1)
    return NodeInfo(
        id="",
        zone=zone,
        cpus=smallest.cpus * 10**9,
        memory=min(alike, default=int(USABLE_MEMORY * smallest.memory)),
        arch=machine_of(smallest.name),
        labels={**plain.labels, LABEL_ZONE: zone, LABEL_ROLE: "worker", LABEL_POOL: planned.name},
        volume_plugin=not members or any(node.volume_plugin for node in members),
    )


def successor_template(plain: PlannedPool, zone: str, members: list[NodeInfo]) -> NodeInfo:
    """Return a new node of a fixed pool, whose types are not in the plan, like the smallest of its nodes."""
    smallest = min(members, key=lambda node: (node.memory, node.cpus))
    return replace(
        smallest,
        id="",
        hostname="",
        zone=zone,
        ready=True,
        active=True,
        labels={**plain.labels, LABEL_ZONE: zone, LABEL_ROLE: "worker", LABEL_POOL: plain.name},
        volume_plugin=any(node.volume_plugin for node in members),
    )
