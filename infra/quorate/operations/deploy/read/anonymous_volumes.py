"""Find the anonymous volumes of running tasks. Only a node knows of an image's `VOLUME`."""

from __future__ import annotations

import posixpath
import time
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.contract.inventory import MountKind
from quorate.errors import QuorateError
from quorate.operations.deploy.read.request import DeployRequest
from quorate.operations.deploy.stack_specs import mounts_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState

_REPORTED_SECONDS = 300.0
"""How long a task must have run before its node's stored inventory is trusted to include it."""


@dataclass
class AnonymousVolumes:
    """The `paths` of the anonymous volumes by service, and the `errors` of unresponsive nodes."""

    paths: dict[str, list[str]] = field(default_factory=dict)
    errors: dict[str, str] = field(default_factory=dict)


def read_anonymous_volumes(
    request: DeployRequest, state: StackState, names: Iterable[str]
) -> AnonymousVolumes:
    """Examine one running task of each named service, with as few SSH sessions as possible."""
    found, inspect = AnonymousVolumes(), request.readers.inspect_tasks
    services = {service.name: service for service in state.services}
    running = {
        name: tasks
        for name in sorted(names)
        if name in services and (tasks := _running(state, services[name]))
    }
    if inspect is None or not running:
        return found
    reported = _reported_paths(request, running)
    # An inventory may be outdated, so it is only a fallback where data may be at stake.
    found.paths |= reported
    unread = {name for name in running if name not in reported or has_named_volume(services[name].spec)}
    while unread:
        ((node, _),) = Counter(node for name in sorted(unread) for node in running[name]).most_common(1)
        tasks = {name: running[name][node].id for name in sorted(unread) if node in running[name]}
        unread -= tasks.keys()
        request.ask(StackEngine.api_version)  # Any call renews the deployment's lock.
        try:
            containers = inspect(state.hostnames.get(node, node), list(tasks.values()))
        except QuorateError as error:
            found.errors |= {name: str(error) for name in tasks if name not in reported}
        else:
            found.paths |= {
                name: _paths(containers[task], running[name][node]) for name, task in tasks.items()
            }
    return found


def has_named_volume(spec: Raw) -> bool:
    """Return whether a service can write to a named volume or a bind mount."""
    return any(mount.get("Source") and not mount.get("ReadOnly") for mount in mounts_of(spec))


def _running(state: StackState, service: SwarmService) -> dict[str, ServiceTask]:
    """Return a running task for each node. Swarm deletes the anonymous volumes of the others anyway."""
    return {task.node: task for task in state.tasks_of(service) if task.state == "running" and task.stays}


def _reported_paths(
    request: DeployRequest, running: Mapping[str, Mapping[str, ServiceTask]]
) -> dict[str, list[str]]:
    """Return the paths of the services that a node's inventory is known to cover."""
    settled = {
        name: node
        for name, tasks in running.items()
        for node, task in tasks.items()
        if time.time() - task.changed >= _REPORTED_SECONDS
    }
    inventories = request.readers.volume_facts().inventories if settled else None
    if not inventories:
        return {}
    by_node = {node.id: inventories.get(node.instance or "") for node in request.ask(StackEngine.nodes)}
    return {
        name: [
            mount.name.removeprefix(f"{name}:")
            for mount in inventory.mounts
            if mount.kind is MountKind.ANONYMOUS and mount.name.startswith(f"{name}:")
        ]
        for name, node in settled.items()
        if (inventory := by_node.get(node)) and not (inventory.from_specs or inventory.truncated)
    }


def _paths(container: Raw, task: ServiceTask) -> list[str]:
    written = mounts_of({"TaskTemplate": task.template})
    named = {posixpath.normpath(mount["Target"]) for mount in written if mount.get("Source")}
    mounts: Sequence[Raw] = container.get("Mounts") or ()
    return sorted({mount["Destination"] for mount in mounts if mount["Type"] == "volume"} - named)
