"""Find the anonymous volumes of running tasks. Only a node knows of an image's `VOLUME`."""

from __future__ import annotations

import posixpath
import time
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import dataclass, field

from quorate.contract.inventory import LocalMount, MountKind
from quorate.errors import QuorateError
from quorate.operations.deploy.read.request import DeployRequest
from quorate.operations.deploy.stack_specs import mounts_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, container_settings
from quorate.swarm.state.volume_marks import MountClass, marked_class

_REPORTED_SECONDS = 300.0
"""How long a task must have run before its node's stored inventory is trusted to include it."""
_SESSIONS = 8
"""The number of nodes that are queried concurrently."""
_RENEWAL_SECONDS = 10.0


@dataclass
class AnonymousVolumes:
    """The `paths` of the anonymous volumes by service, and the `errors` of unresponsive nodes.

    `specs` has the spec that each service's examined task runs, which an unfinished update has outdated.
    """

    paths: dict[str, list[str]] = field(default_factory=dict)
    errors: dict[str, str] = field(default_factory=dict)
    specs: dict[str, Raw] = field(default_factory=dict)


def read_anonymous_volumes(
    request: DeployRequest, state: StackState, names: Iterable[str]
) -> AnonymousVolumes:
    """Examine one running task of each named service, with as few SSH sessions as possible."""
    volumes = AnonymousVolumes()
    inspect = request.readers.inspect_tasks
    services = {service.name: service for service in state.services if not _is_all_disposable(service)}
    oldest = {name: _oldest_running(state, services[name]) for name in sorted(names) if name in services}
    running = {name: tasks for name, tasks in oldest.items() if tasks}
    if inspect is None or not running:
        return volumes
    for name, tasks_by_node in running.items():
        any_task = next(iter(tasks_by_node.values()))
        volumes.specs[name] = {**services[name].spec, "TaskTemplate": any_task.template}
    reported = _reported_paths(request, running)
    # An inventory may be outdated, so it is only a fallback where data may be at stake.
    volumes.paths |= reported
    unread = [name for name in running if name not in reported or has_named_volume(volumes.specs[name])]
    pool = ThreadPoolExecutor(_SESSIONS)
    try:
        sessions = []
        for node, tasks in _on_fewest_nodes({name: running[name] for name in unread}):
            hostname = state.hostnames.get(node, node)
            task_ids = [task.id for task in tasks.values()]
            sessions.append((tasks, pool.submit(inspect, hostname, task_ids)))
        while wait([session for _, session in sessions], _RENEWAL_SECONDS).not_done:
            request.ask(StackEngine.renew_locks)
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    for tasks, session in sessions:
        try:
            volumes.paths |= {name: _paths(session.result()[task.id], task) for name, task in tasks.items()}
        except QuorateError as error:
            volumes.errors |= {name: str(error) for name in tasks if name not in reported}
    return volumes


def has_named_volume(spec: Raw) -> bool:
    """Return whether a service can write to a named volume or a bind mount."""
    return any(mount.get("Source") and not mount.get("ReadOnly") for mount in mounts_of(spec))


def _is_all_disposable(service: SwarmService) -> bool:
    """Only a mark that covers every path matches the empty one."""
    mount = LocalMount(MountKind.ANONYMOUS, f"{service.name}:")
    return marked_class(mount, service.spec) is MountClass.DISPOSABLE


def _oldest_running(state: StackState, service: SwarmService) -> dict[str, ServiceTask]:
    """Return, by node, the running tasks of the oldest spec. After a paused update, those have the data."""
    tasks = [task for task in state.tasks_of(service) if task.state == "running" and task.stays]
    if not tasks:
        return {}
    oldest = container_settings(tasks[0].template)
    return {task.node: task for task in tasks if container_settings(task.template) == oldest}


def _on_fewest_nodes(
    running: Mapping[str, Mapping[str, ServiceTask]],
) -> Iterator[tuple[str, dict[str, ServiceTask]]]:
    """Yield nodes with their tasks by service, until every service has appeared once."""
    while running:
        services_per_node = Counter(node for tasks in running.values() for node in tasks)
        node = max(services_per_node, key=lambda node: services_per_node[node])
        yield node, {name: tasks[node] for name, tasks in running.items() if node in tasks}
        running = {name: tasks for name, tasks in running.items() if node not in tasks}


def _reported_paths(
    request: DeployRequest, running: Mapping[str, Mapping[str, ServiceTask]]
) -> dict[str, list[str]]:
    """Return the paths of the services that a node's inventory is known to cover."""
    settled = {}
    for name, tasks in running.items():
        for node, task in tasks.items():
            if time.time() - task.changed >= _REPORTED_SECONDS:
                settled[name] = node
    inventories = request.readers.volume_facts().inventories if settled else None
    if not inventories:
        return {}
    by_node = {node.id: inventories.get(node.instance or "") for node in request.ask(StackEngine.nodes)}
    paths = {}
    for name, node in settled.items():
        inventory = by_node.get(node)
        if not inventory or inventory.from_specs or inventory.truncated:
            continue
        paths[name] = [
            mount.name.removeprefix(f"{name}:")
            for mount in inventory.mounts
            if mount.kind is MountKind.ANONYMOUS and mount.name.startswith(f"{name}:")
        ]
    return paths


def _paths(container: Raw, task: ServiceTask) -> list[str]:
    written = mounts_of({"TaskTemplate": task.template})
    named = {posixpath.normpath(mount["Target"]) for mount in written if mount.get("Source")}
    mounts: Sequence[Raw] = container.get("Mounts") or ()
    return sorted({mount["Destination"] for mount in mounts if mount["Type"] == "volume"} - named)
