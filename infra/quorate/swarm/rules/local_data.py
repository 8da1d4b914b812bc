"""Decide which services are pinned for their local data, and find that data. `deploy` uses the same rules."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.plan import Plan
from quorate.scaling.scale_labels import scale_labels
from quorate.swarm.rules.pool_marks import with_pool_marks
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.homes import is_mount
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.pins import with_pin
from quorate.swarm.state.reduced_count import unreduced_spec
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload
from quorate.swarm.state.snapshot import Node, Snapshot
from quorate.swarm.state.volume_marks import MountClass, marked_class
from quorate.swarm.state.volumes import local_mounts


def unpinned(
    services: Iterable[SwarmService], plan: Plan | None, nodes: Sequence[Node]
) -> list[SwarmService]:
    """Return the services as their users wrote them, with the pools' disposable patterns applied."""
    workload = Workload(
        tuple(replace(service, spec=with_pin(unreduced_spec(service), None)) for service in services)
    )
    snapshot = Snapshot(0.0, "", "", "", tuple(nodes), plan=plan, workload=workload)
    return list(with_pool_marks(snapshot).workload.services)


def data_mounts(service: SwarmService) -> list[LocalMount]:
    """Return the local mounts that hold data. A replica counts as data unless there are several."""
    ignored = {MountClass.DISPOSABLE, *([MountClass.REPLICATED] if (service.replicas or 0) > 1 else [])}
    mounts = () if service.disposable else local_mounts(service.spec)
    return [mount for mount in mounts if marked_class(mount, service.spec) not in ignored]


def named_mounts(service: SwarmService) -> tuple[str, ...]:
    """Return the names of the data mounts that the service's next task on the same node would reuse."""
    return tuple(
        sorted({mount.name for mount in data_mounts(service) if mount.kind is not MountKind.ANONYMOUS})
    )


def why_not_pinnable(service: SwarmService) -> str:
    """Return why the service cannot be pinned, or an empty string."""
    obstacles = (
        (service.is_job, "it is a job, and an update would run it again"),
        (service.replicas is None, "it is global"),
        (service.restart_condition == "none", "its restart condition is none, and an update could rerun it"),
        ((service.replicas or 0) > 1, f"it has {service.replicas} replicas"),
        (scale_labels(service.labels), "it is autoscaled"),
        (not data_mounts(service), "it has no local data"),
        (not named_mounts(service), "each of its tasks gets a new anonymous volume"),
    )
    return next((reason for applies, reason in obstacles if applies), "")


def task_instance(tasks: Iterable[ServiceTask], nodes: Iterable[Node]) -> str | None:
    """Return the instance that runs the service's task or is about to, if there is exactly one."""
    assigned = {task.node for task in tasks if task.alive and task.wanted in {"ready", "running"}}
    instances = {node.instance for node in nodes if node.id in assigned}
    return instances.pop() if len(instances) == 1 else None


def find_copies(
    service: SwarmService, nodes: Iterable[Node], inventories: Mapping[str, NodeInventory]
) -> list[str]:
    """Return the instances that have reported the service's data and that meet its constraints.

    A volume that only other services have written to counts if it exists once, because they then share it.
    """
    sources = named_mounts(service)
    own = set()
    shared = set()
    for instance in {node.instance for node in nodes if node.instance and may_run_on(service, node)}:
        inventory = inventories.get(instance)
        for mount in inventory.mounts if inventory and not inventory.from_specs else ():
            if any(is_mount(mount.name, source) for source in sources):
                if service.name in mount.services or not mount.services:
                    own.add(instance)
                elif mount.kind is MountKind.VOLUME:
                    shared.add(instance)
    return sorted(own or (shared if len(shared) == 1 else ()))


def first_home(
    running_on: str | None, copies: Sequence[str], inventories: Mapping[str, NodeInventory]
) -> str | None:
    """Choose the instance for a service without a home, or return None if nothing indicates one.

    The task's instance wins, unless it has reported no copy while exactly one other instance has: the task
    has then only just started, away from its data.
    """
    inventory = inventories.get(running_on or "")
    incomplete = inventory is None or inventory.from_specs or inventory.truncated
    may_have_data = running_on is not None and incomplete
    return copies[0] if len(copies) == 1 and not may_have_data else running_on
