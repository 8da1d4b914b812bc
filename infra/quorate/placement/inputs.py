"""The properties of nodes, services and tasks that affect scheduling."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.placement.addresses import NetworkUse

Port = tuple[str, int]
"""Protocol and port number."""


@dataclass(frozen=True)
class NodeInfo:
    """A node, as in SwarmKit's nodeinfo.go. `cpus` is in nano-CPUs and `memory` in bytes."""

    id: str
    hostname: str = ""
    address: str = ""
    role: str = "worker"
    zone: str = ""
    ready: bool = True
    active: bool = True
    cpus: int = 0
    memory: int = 0
    os: str = "linux"
    arch: str = "x86_64"
    labels: Mapping[str, str] = field(default_factory=dict)
    engine_labels: Mapping[str, str] = field(default_factory=dict)
    generic_resources: Mapping[str, int] = field(default_factory=dict)
    """The amount of each kind that the node offers. Simulations ignore these."""
    volume_plugin: bool = True
    """Whether its engine reports the driver for durable volumes."""


@dataclass(frozen=True)
class Service:
    """A service's placement requirements. `replicas` is None for a global service.

    `spread`: placement preference descriptors, such as node.labels.quorate.zone.
    `platforms`: (OS, architecture) pairs, in which an empty string matches anything.
    `max_per_node`: the replica limit per node, or 0 for no limit.
    `memory_limit`: in bytes, or 0. It does not affect scheduling.
    """

    id: str
    name: str
    replicas: int | None
    cpus: int = 0
    memory: int = 0
    constraints: tuple[str, ...] = ()
    spread: tuple[str, ...] = ()
    platforms: tuple[tuple[str, str], ...] = ()
    host_ports: frozenset[Port] = frozenset()
    max_per_node: int = 0
    memory_limit: int = field(default=0, compare=False)
    durable: bool = False
    """Whether it mounts a durable volume."""


@dataclass(frozen=True)
class Task:
    """The service and node of a live task."""

    service: str
    node: str


@dataclass(frozen=True)
class Occupancy:
    """A snapshot of a swarm's nodes, services and live tasks."""

    nodes: tuple[NodeInfo, ...]
    services: tuple[Service, ...]
    tasks: tuple[Task, ...]
    networks: tuple[NetworkUse, ...] = ()
    """Empty unless the addresses were counted."""
