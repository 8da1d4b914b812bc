"""Derives the classes, replica counts and probable nodes of local mounts from service specs."""

from __future__ import annotations

import glob
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase

from quorate.contract.inventory import LocalMount, MountKind, merge_mounts
from quorate.contract.labels import LABEL_SCHEDULABLE
from quorate.placement.filters import satisfies
from quorate.placement.inputs import NodeInfo
from quorate.swarm.state.inventories import NodeInventory, Replicas
from quorate.swarm.state.services import UPDATING, ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_marks import MARKS, MountClass, marked_class, read_patterns
from quorate.swarm.state.volumes import is_runtime_path, local_mounts

UNKNOWN_ATTRIBUTES = ("engine.", "node.platform.")
"""A snapshot lacks these, so constraints on them are assumed to be met."""
TEMPLATE = re.compile(r"\{\{(.*?)\}\}")
SWARM_ID = "[0-9a-z]" * 25


def may_run_on(service: SwarmService, node: Node) -> bool:
    """Return whether the node meets the service's constraints and is not a drained manager."""
    # A former manager keeps its label, and never ran tasks if that says so.
    if node.availability == "drain" and (node.member or node.labels.get(LABEL_SCHEDULABLE) == "false"):
        return False
    info = NodeInfo(node.id, node.hostname, node.address, node.role, labels=node.labels)
    constraints = (constraint.strip() for constraint in constraints_of(service.spec))
    return all(
        constraint.lower().startswith(UNKNOWN_ATTRIBUTES) or satisfies(info, constraint)
        for constraint in constraints
    )


def _resolves_to(service: SwarmService, source: LocalMount, mount: LocalMount) -> bool:
    """Return whether a spec's mount, whose name may be a template such as `db-{{.Task.Slot}}`, is `mount`."""
    slot = SWARM_ID if service.replicas is None else "[0-9]*"
    placeholders = {
        ".Service.Name": service.name,
        ".Service.ID": service.id,
        ".Task.Name": f"{service.name}.{slot}.{SWARM_ID}",
        ".Task.Slot": slot,
        ".Task.ID": SWARM_ID,
        ".Node.ID": SWARM_ID,
    }
    pattern = "".join(
        placeholders.get(part.strip(), "*") if index % 2 else glob.escape(part)
        for index, part in enumerate(TEMPLATE.split(source.name))
    )
    # A name that consists of other placeholders alone could be any volume.
    return source.kind is mount.kind and bool(pattern.strip("*-_.")) and fnmatchcase(mount.name, pattern)


class ServiceSpecs:
    """An index over all services and the tasks of those that have local mounts."""

    def __init__(self, services: Sequence[SwarmService], tasks: Iterable[ServiceTask]) -> None:
        self._by_name = {service.name: service for service in services}
        self._mounts = {service.id: local_mounts(service.spec) for service in services}
        self._users: dict[str, list[str]] = defaultdict(list)
        for service in services:
            for mount in self._mounts[service.id]:
                self._users[mount.name].append(service.name)
        self._tasks_on: dict[str, list[ServiceTask]] = defaultdict(list)
        self._tasks_of: dict[str, list[ServiceTask]] = defaultdict(list)
        for task in tasks:
            self._tasks_on[task.node].append(task)
            self._tasks_of[task.service].append(task)
        self._idle = [
            service
            for service in services
            if self._mounts[service.id] and not any(task.node for task in self._tasks_of[service.id])
        ]

    def classify(self, mounts: Iterable[LocalMount]) -> NodeInventory:
        """Sort mounts by their services' labels. Where the services disagree, the safest class wins."""
        found: dict[MountClass, list[LocalMount]] = defaultdict(list)
        for mount in merge_mounts(mounts):
            if mount.kind is MountKind.BIND and is_runtime_path(mount.name):
                continue  # A node's stored inventory may still list a system file.
            names = mount.services or tuple(sorted(self._users.get(mount.name, ())))
            classes = {
                self._class_of(mount, service) if service else MountClass.DATA
                for service in map(self._by_name.get, names)
            }
            safest = next(
                (mount_class for mount_class in MountClass if mount_class in classes), MountClass.DATA
            )
            found[safest].append(replace(mount, services=names))
        return NodeInventory(
            data=tuple(found[MountClass.DATA]),
            replicated=tuple(found[MountClass.REPLICATED]),
            disposable=tuple(found[MountClass.DISPOSABLE]),
        )

    def _class_of(self, mount: LocalMount, service: SwarmService) -> MountClass:
        """Classify a mount that the service has written to. `true` covers only those of its current spec."""
        found = marked_class(mount, service.spec)
        # An image's VOLUME is not in the spec, and a node lists it only while its task runs.
        if found is MountClass.DATA or mount.kind is MountKind.ANONYMOUS:
            return found
        if any(_resolves_to(service, current, mount) for current in self._mounts[service.id]):
            return found
        labels = {k: v for k, v in service.labels.items() if k not in MARKS or "*" not in read_patterns(v)}
        return marked_class(mount, {**service.spec, "Labels": labels})

    def in_use_on(self, node: Node) -> Iterator[LocalMount]:
        """Yield the mounts of the tasks that were alive when the node last reported to Swarm."""
        for task in self._tasks_on[node.id]:
            if task.alive:
                yield from self._mounts.get(task.service, ())

    def possibly_left_on(self, node: Node) -> Iterator[LocalMount]:
        """Yield the mounts of the node's former tasks, and of idle services that may have run there."""
        services = {task.service for task in self._tasks_on[node.id]}
        # Scaling to 0 deletes a service's task history, so only its constraints limit where it has run.
        services |= {service.id for service in self._idle if may_run_on(service, node)}
        for key in services:
            yield from (mount for mount in self._mounts.get(key, ()) if mount.kind is not MountKind.ANONYMOUS)

    def replicas(self) -> dict[str, Replicas]:
        """Return the task counts of the services whose tasks were listed, by name."""
        found = {}
        for name, service in self._by_name.items():
            wanted = [task for task in self._tasks_of[service.id] if task.wanted in {"running", "ready"}]
            if wanted and not service.is_job:
                found[name] = Replicas(
                    desired=service.replicas or len({task.node for task in wanted}),
                    running_on=tuple(task.node for task in wanted if task.state == "running"),
                    is_global=service.replicas is None,
                    updating=service.update in UPDATING,
                )
        return found
