"""Find the anonymous volumes of running tasks. Only a node knows of an image's `VOLUME`."""

from __future__ import annotations

import posixpath
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field
from functools import partial
from typing import TypeVar

from quorate.contract.inventory import LocalMount, MountKind
from quorate.deploy.read.mounted_files import mounted_files
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import mounts_of
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, container_settings
from quorate.swarm.state.volume_marks import MountClass, marked_class

_T = TypeVar("_T")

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
    by_node = dict(_on_fewest_nodes({name: running[name] for name in unread}))
    calls = [
        partial(inspect, state.hostnames.get(node, node), [task.id for task in tasks.values()])
        for node, tasks in by_node.items()
    ]
    for tasks, session in zip(by_node.values(), _concurrently(request, calls), strict=True):
        try:
            volumes.paths |= {name: _paths(session.result()[task.id], task) for name, task in tasks.items()}
        except QuorateError as error:
            volumes.errors |= {name: str(error) for name in tasks if name not in reported}
    no_data = _with_only_mounted_files(request, state, volumes.paths)
    for name, paths in volumes.paths.items():
        volumes.paths[name] = [path for path in paths if (services[name].id, path) not in no_data]
    return volumes


def _concurrently(request: DeployRequest, calls: Sequence[Callable[[], _T]]) -> list[Future[_T]]:
    """Keep the locks until every call has ended."""
    pool = ThreadPoolExecutor(_SESSIONS)
    try:
        sessions = [pool.submit(call) for call in calls]
        while wait(sessions, _RENEWAL_SECONDS).not_done:
            request.ask(StackEngine.renew_locks)
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    return sessions


def _with_only_mounted_files(
    request: DeployRequest, state: StackState, paths: Mapping[str, Sequence[str]]
) -> set[tuple[str, str]]:
    """Return service IDs with paths. Each replica has its own volume, so all of them are examined."""
    examine = request.readers.hold_only_mounts
    if examine is None:
        return set()
    by_node: dict[str, list[tuple[ServiceTask, str]]] = {}
    found = set()
    for service in state.services:
        for path in paths.get(service.name, ()):
            tasks = state.serving_tasks(service)
            if all(mounted_files(task, path) for task in tasks):
                found.add((service.id, path))
                for task in tasks:
                    by_node.setdefault(task.node, []).append((task, path))
    calls = [partial(examine, state.hostnames.get(node, node), volumes) for node, volumes in by_node.items()]
    for volumes, session in zip(by_node.values(), _concurrently(request, calls), strict=True):
        for (task, path), has_only_mounts in zip(volumes, session.result(), strict=True):
            if not has_only_mounts:
                found.discard((task.service, path))
    return found


def has_named_volume(spec: Raw) -> bool:
    """Return whether a service can write to a named volume or a bind mount."""
    return any(mount.get("Source") and not mount.get("ReadOnly") for mount in mounts_of(spec))


def _is_all_disposable(service: SwarmService) -> bool:
    """Only a mark that covers every path matches the empty one."""
    mount = LocalMount(MountKind.ANONYMOUS, f"{service.name}:")
    return marked_class(mount, service.spec) is MountClass.DISPOSABLE


def _oldest_running(state: StackState, service: SwarmService) -> dict[str, ServiceTask]:
    """Return, by node, the running tasks of the oldest spec. After a paused update, those have the data."""
    tasks = state.serving_tasks(service)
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
        anonymous = (mount.name for mount in inventory.mounts if mount.kind is MountKind.ANONYMOUS)
        paths[name] = [own.removeprefix(f"{name}:") for own in anonymous if own.startswith(f"{name}:")]
    return paths


def _paths(container: Raw, task: ServiceTask) -> list[str]:
    written = mounts_of({"TaskTemplate": task.template})
    named = {posixpath.normpath(mount["Target"]) for mount in written if mount.get("Source")}
    mounts: Sequence[Raw] = container.get("Mounts") or ()
    return sorted({mount["Destination"] for mount in mounts if mount["Type"] == "volume"} - named)
