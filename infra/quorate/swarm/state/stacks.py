"""A snapshot of the services and tasks in a Docker stack."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.swarm.state.first_runs import without_first_run
from quorate.swarm.state.followed_pins import with_followed_pin
from quorate.swarm.state.paused_services import resumed_spec
from quorate.swarm.state.pins import with_pin
from quorate.swarm.state.reduced_count import unreduced_spec
from quorate.swarm.state.resumed_updates import without_resumption
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, read_service, read_task
from quorate.swarm.state.start_first import restored_spec
from quorate.swarm.state.volume_zone import with_volume_zone

LABEL_STACK = "com.docker.stack.namespace"
"""The Docker CLI's stack membership label. `docker stack rm` removes everything that has it."""
LABEL_IMAGE = "com.docker.stack.image"
"""The service label that holds the image as written in the Compose file, before digest resolution."""


@dataclass(frozen=True)
class StackState:
    """The observed state of a stack.

    `outdated`: the IDs of tasks from a previous spec or job run.
    `hostnames`: all hostnames by node ID.
    `node_states`: the state of each node by ID, such as `ready` or `down`. It is empty if they were not read.
    """

    services: tuple[SwarmService, ...] = ()
    tasks: tuple[ServiceTask, ...] = ()
    outdated: frozenset[str] = frozenset()
    hostnames: Mapping[str, str] = field(default_factory=dict)
    node_states: Mapping[str, str] = field(default_factory=dict)

    @property
    def specs(self) -> dict[str, Raw]:
        """Service specs by name, without pins, zone constraints and temporary changes, such as a stop."""
        own = (replace(service, spec=without_resumption(service.spec)) for service in self.services)
        resumed = (replace(service, spec=resumed_spec(service.spec)) for service in own)
        services = (replace(service, spec=without_first_run(unreduced_spec(service))) for service in resumed)
        return {
            service.name: as_written(restored_spec(service) if service.touched else service.spec)
            for service in services
        }

    def service(self, name: str) -> SwarmService | None:
        return next((service for service in self.services if service.name == name), None)

    def tasks_of(self, service: SwarmService) -> list[ServiceTask]:
        return [task for task in self.tasks if task.service == service.id]

    def serving_tasks(self, service: SwarmService) -> list[ServiceTask]:
        """Return the tasks that are ready and are not being stopped, whichever spec they have."""
        return [task for task in self.tasks_of(service) if task.state == "running" and task.stays]

    def is_lost(self, task: ServiceTask) -> bool:
        """Return whether a task had not ended when its node went down or was removed."""
        if task.state == "orphaned":
            return True
        if not (task.node and self.node_states and (task.alive or task.state == "pending")):
            return False
        return self.node_states.get(task.node, "down") == "down"


def as_written(spec: Raw) -> Raw:
    """Return a spec without the constraints that keep its tasks with their data."""
    return with_followed_pin(with_volume_zone(with_pin(spec, None), ""))


def read_stack(services: Sequence[Raw], tasks: Sequence[Raw], nodes: Sequence[Raw]) -> StackState:
    """Read the engine's lists of a stack's services, of their tasks, and of all nodes.

    The runs of jobs are omitted: they have the stack's label only so that `docker stack rm` removes them.
    """
    runs = {raw["ID"] for raw in services if read_service(raw).run_of}
    services = [raw for raw in services if raw["ID"] not in runs]
    tasks = [raw for raw in tasks if raw.get("ServiceID") not in runs]
    present = {
        raw["ID"]: (container_settings(raw["Spec"].get("TaskTemplate")), _run(raw.get("JobStatus") or {}))
        for raw in services
    }
    return StackState(
        services=tuple(sorted(map(read_service, services), key=lambda service: service.name)),
        tasks=tuple(map(read_task, sorted(tasks, key=lambda raw: str(raw.get("CreatedAt", ""))))),
        outdated=frozenset(
            raw["ID"]
            for raw in tasks
            if (container_settings(raw.get("Spec")), _run(raw)) != present.get(raw.get("ServiceID"))
        ),
        hostnames={raw["ID"]: raw.get("Description", {}).get("Hostname", "") for raw in nodes},
        node_states={raw["ID"]: raw.get("Status", {}).get("State", "") for raw in nodes},
    )


def container_settings(template: Raw | None) -> dict[str, Any]:
    """Return the template settings that make Swarm replace a task when they change.

    A task survives a constraint change if its node still matches (`IsTaskDirty` in SwarmKit's
    orchestrator/task.go). The runtime is excluded, because the engine reports it only for services.
    """
    own = {key: value for key, value in (template or {}).items() if key not in {"Placement", "Runtime"}}
    return by_path(own)


def by_path(document: Raw, prefix: str = "") -> dict[str, Any]:
    """Flatten a document into dotted paths. Lists are single values; null and [] are omitted."""
    found: dict[str, Any] = {}
    for key, value in document.items():
        if isinstance(value, Mapping):
            found |= by_path(value, f"{prefix}{key}.")
        elif value is not None and value != []:
            found[f"{prefix}{key}"] = value
    return found


def _run(raw: Raw) -> int:
    return int((raw.get("JobIteration") or {}).get("Index", 0))
