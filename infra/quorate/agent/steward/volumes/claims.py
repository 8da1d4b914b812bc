"""Derives from Swarm's tasks which instance needs which volume."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from quorate.contract.labels import LABEL_ZONE
from quorate.contract.volume_options import VolumeOptions, parse_options
from quorate.swarm.state.durable_mounts import durable_mounts
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

_CLAIMING = frozenset({"ready", "running", "complete"})  # A job's task runs with the desired state complete.


@dataclass(frozen=True)
class Claim:
    """A task's need for a volume. `options` are not validated, and `zone` is the zone of its node."""

    name: str
    service: str
    instance: str
    zone: str
    options: Mapping[str, str]

    @property
    def valid_options(self) -> VolumeOptions | None:
        try:
            return parse_options(self.options)
        except ValueError:
            return None


def find_claims(
    services: Iterable[SwarmService], tasks: Iterable[ServiceTask], nodes: Iterable[Node]
) -> dict[str, list[Claim]]:
    """Return the claims by volume name, oldest first.

    A task claims its volumes while it waits to start, because the engine mounts them when it creates the
    container. It stops claiming them when Swarm tells it to stop: the release then waits for its container.
    """
    names = {service.id: service.name for service in services}
    hosts = {node.id: node for node in nodes if not node.down}
    claims: dict[str, list[Claim]] = {}
    for task in sorted(tasks, key=lambda task: (task.created, task.id)):
        node = hosts.get(task.node)
        service = names.get(task.service)
        if not (node and service and task.alive and task.wanted in _CLAIMING):
            continue
        zone = node.labels.get(LABEL_ZONE)
        if node.instance and zone:
            mounts = {mount.volume_name(service, task.slot): mount for mount in durable_mounts(task.template)}
            for name, mount in mounts.items():
                claims.setdefault(name, []).append(Claim(name, service, node.instance, zone, mount.options))
    return claims


def find_unscheduled(services: Iterable[SwarmService], tasks: Iterable[ServiceTask]) -> dict[str, str]:
    """Return, by volume name, the service of a task that needs the volume but has no node."""
    names = {service.id: service.name for service in services}
    unscheduled = {}
    for task in tasks:
        if task.service in names and task.state == "pending" and task.wanted in _CLAIMING:
            service = names[task.service]
            for mount in durable_mounts(task.template):
                unscheduled[mount.volume_name(service, task.slot)] = service
    return unscheduled
