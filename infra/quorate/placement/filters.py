"""Determine why a node cannot run another task of a service.

As in SwarmKit's manager/scheduler/filter.go, a filter passes every node if the service does not use it.
"""

from __future__ import annotations

import ipaddress
import re
from collections import Counter
from dataclasses import dataclass, field

from quorate.placement.inputs import NodeInfo, Port, Service

CONSTRAINT = re.compile(r"\s*(?P<key>[a-z][\w.\-/]*)\s*(?P<sign>==|!=)\s*(?P<value>.*?)\s*", re.IGNORECASE)
ARCHITECTURES = {"amd64": "x86_64", "arm64": "aarch64"}


@dataclass
class NodeLoad:
    """A node's allocated resources: reservations, host ports, and task counts by service ID."""

    node: NodeInfo
    cpus: int = 0
    memory: int = 0
    tasks: int = 0
    ports: set[Port] = field(default_factory=set)
    of_service: Counter[str] = field(default_factory=Counter)

    def copy(self) -> NodeLoad:
        """Return an independent copy."""
        return NodeLoad(
            self.node, self.cpus, self.memory, self.tasks, set(self.ports), self.of_service.copy()
        )

    def has_room(self, service: Service) -> bool:
        """Return whether another task passes the filters that depend on the node's current tasks.

        Unlike `refusal`, this builds no message, because simulations call it for every node and service.
        """
        return not (
            (service.cpus and self.node.cpus - self.cpus < service.cpus)
            or (service.memory and self.node.memory - self.memory < service.memory)
            or (service.host_ports and service.host_ports & self.ports)
            or (service.max_per_node and self.of_service[service.id] >= service.max_per_node)
        )

    def take(self, service: Service) -> None:
        """Add one task of the service."""
        self.cpus += service.cpus
        self.memory += service.memory
        self.tasks += 1
        if service.host_ports:
            self.ports |= service.host_ports
        self.of_service[service.id] = self.of_service.get(service.id, 0) + 1

    def give_back(self, service: Service) -> None:
        """Remove one task of the service."""
        self.cpus -= service.cpus
        self.memory -= service.memory
        self.tasks -= 1
        self.ports -= service.host_ports
        self.of_service[service.id] -= 1


def refusal(load: NodeLoad, service: Service) -> str | None:
    """Return the reason from the first failing filter, in Swarm's order, or None."""
    return next((reason for check in _FILTERS if (reason := check(load, service))), None)


def suits(node: NodeInfo, service: Service) -> bool:
    """Return whether the node is eligible for the service, ignoring capacity."""
    empty = NodeLoad(node)
    return not any(check(empty, service) for check in (_ready, _plugin, _constraints, _platform))


def _ready(load: NodeLoad, service: Service) -> str | None:
    return None if load.node.ready and load.node.active else "not active"


def _resources(load: NodeLoad, service: Service) -> str | None:
    if service.cpus and load.node.cpus - load.cpus < service.cpus:
        return f"less than {service.cpus / 1e9:g} CPU unreserved"
    if service.memory and load.node.memory - load.memory < service.memory:
        return f"less than {service.memory / 2**20:g} MiB unreserved"
    return None


def _plugin(load: NodeLoad, service: Service) -> str | None:
    return "no plugin for durable volumes" if service.durable and not load.node.volume_plugin else None


def _constraints(load: NodeLoad, service: Service) -> str | None:
    unmet = [constraint for constraint in service.constraints if not satisfies(load.node, constraint)]
    noun = "constraints" if len(unmet) > 1 else "constraint"
    return f"{noun} {' and '.join(unmet)}" if unmet else None


def _platform(load: NodeLoad, service: Service) -> str | None:
    node = load.node
    here = (node.os.lower(), _architecture(node.arch))
    for os, arch in service.platforms:
        if os.lower() in ("", here[0]) and _architecture(arch) in ("", here[1]):
            return None
    return f"platform {node.os}/{node.arch}" if service.platforms else None


def _host_ports(load: NodeLoad, service: Service) -> str | None:
    for protocol, number in sorted(service.host_ports & load.ports):
        return f"host port {number}/{protocol} is in use"
    return None


def _max_replicas(load: NodeLoad, service: Service) -> str | None:
    here = load.of_service[service.id]
    if service.max_per_node and here >= service.max_per_node:
        return f"already {here} of at most {service.max_per_node} per node"
    return None


_FILTERS = (_ready, _resources, _plugin, _constraints, _platform, _host_ports, _max_replicas)


def satisfies(node: NodeInfo, constraint: str) -> bool:
    """Evaluate a constraint such as `node.labels.disk==ssd`. An invalid constraint never matches."""
    match = CONSTRAINT.fullmatch(constraint)
    if match is None:
        return False
    key = match["key"]
    value = match["value"]
    if key.lower() == "node.ip":
        met = _within(node.address, value)
    else:
        found = attribute(node, key)
        if found is None:
            return False
        met = found.lower() == value.lower()
    return met if match["sign"] == "==" else not met


def attribute(node: NodeInfo, key: str) -> str | None:
    """Return the value of a descriptor such as node.role or node.labels.x ("" for an unset label)."""
    plain = {
        "node.id": node.id,
        "node.hostname": node.hostname,
        "node.role": node.role,
        "node.platform.os": node.os,
        "node.platform.arch": node.arch,
    }
    low = key.lower()
    if low in plain:
        return plain[low]
    for prefix, labels in (("node.labels.", node.labels), ("engine.labels.", node.engine_labels)):
        if low.startswith(prefix):
            return labels.get(key[len(prefix) :], "")
    return None


def _within(address: str, value: str) -> bool:
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(value, strict=False)
    except ValueError:
        return False


def _architecture(name: str) -> str:
    return ARCHITECTURES.get(name.lower(), name.lower())
