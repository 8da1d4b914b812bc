"""Finds, stops and restarts the services that use an operation's volume."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.agent.steward.volumes.actions import UpdateService
from quorate.agent.steward.volumes.operations.run import Abort, Run
from quorate.agent.steward.volumes.operations.stopped_services import started_spec, stopped_spec
from quorate.contract.labels import LABEL_ZONE
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.durable_mounts import durable_mounts, other_volume_mounts, volume_names
from quorate.swarm.state.reduced_count import intended_count
from quorate.swarm.state.reruns import finished_slots
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_zone import with_volume_zone

SETTLE_SECONDS = 1.5  # The view's services can be a second older than the last write.


def durable_users(run: Run) -> list[SwarmService]:
    """Return the services that mount the volume with the driver, even if they are stopped."""
    return [service for service in run.view.services if run.name in durable_names(run, service)]


def local_users(run: Run) -> list[SwarmService]:
    """Return the services that mount the name without the driver."""
    return [
        service
        for service in run.view.services
        if run.name in volume_names(service, other_volume_mounts(service.template), run.view.tasks)
    ]


def durable_names(run: Run, service: SwarmService) -> list[str]:
    return list(volume_names(service, durable_mounts(service.template), run.view.tasks))


def tasks_of(run: Run, service: SwarmService) -> list[ServiceTask]:
    return [task for task in run.view.tasks if task.service == service.id]


def eligible_nodes(run: Run, services: Sequence[SwarmService]) -> list[Node]:
    """Return the nodes with the plugin that could run these services, wherever their volumes are."""
    unconstrained = [replace(service, spec=with_volume_zone(service.spec, "")) for service in services]
    eligible = []
    for node in run.view.nodes:
        if not node.ready or node.availability != "active" or not node.has_volume_plugin:
            continue
        if not node.instance or node.instance in run.view.leaving or not node.labels.get(LABEL_ZONE):
            continue
        if all(may_run_on(service, node) for service in unconstrained):
            eligible.append(node)
    return eligible


def require_restartable(run: Run, service: SwarmService) -> None:
    """Abort unless scaling the service to zero and back leaves it as it was."""
    tasks = tasks_of(run, service)
    slots = {task.slot for task in tasks if task.wanted in {"ready", "running"}}
    per_slot = any(mount.per_slot for mount in durable_mounts(service.template))
    if service.touched:
        raise Abort(f"the tasks of {service.name} are being moved. Wait for that to finish")
    if service.replicas is None or (service.replicas and finished_slots(service, tasks)):
        raise Abort(
            f"{service.name} is global, a job or has finished, so it cannot be stopped and restarted. "
            "Remove the service first, and deploy it again afterwards"
        )
    highest_slot = max(slots, default=0)
    if per_slot and 0 < service.replicas < highest_slot:
        raise Abort(
            f"a restart would renumber the slots of {service.name}, and so change their volumes. "
            f"Scale it to {highest_slot} first"
        )


def stop_services(run: Run, services: Sequence[SwarmService]) -> bool:
    """Scale the services to zero, and return whether their tasks have stopped on all responsive nodes."""
    for service in services:
        if service.replicas == 0:
            continue
        if service.id not in run.operation.stopped:
            require_restartable(run, service)
            run.update(stopped={**run.operation.stopped, service.id: intended_count(service)})
        update_service(run, service, stopped_spec(service, run.operation.stopped[service.id], run.name))
    return not any(is_running(run, service) for service in services)


def is_running(run: Run, service: SwarmService) -> bool:
    responsive = {node.id for node in run.view.nodes if not node.down}
    alive = any(task.alive and task.node in responsive for task in tasks_of(run, service))
    return alive or service.replicas != 0


def start_services(run: Run) -> bool:
    """Restore the replica counts, and return whether that is done. A count that a user has set stays."""
    stopped = run.operation.stopped
    waiting = [service for service in run.view.services if service.id in stopped and service.replicas == 0]
    for service in waiting:
        update_service(run, service, started_spec(run.draft, service, stopped[service.id], run.name))
    if not stopped:
        return True
    return not waiting and run.lasted("started") >= SETTLE_SECONDS


def update_service(run: Run, service: SwarmService, spec: Raw) -> None:
    run.write(UpdateService(service, spec), f"update service {service.name}")
