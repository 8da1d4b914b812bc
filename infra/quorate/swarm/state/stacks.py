"""The services of one Docker stack and their tasks at one moment, as plain values."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, read_service, read_task
from quorate.swarm.state.start_first import restored_spec

LABEL_STACK = "com.docker.stack.namespace"
"""By this label the docker CLI knows what belongs to a stack; `docker stack rm` removes all that has it."""
LABEL_IMAGE = "com.docker.stack.image"
"""On a service: its image as the file names it, before the CLI adds the digest."""


@dataclass(frozen=True)
class StackState:
    """One look at a stack.

    `outdated`: the ids of tasks that were made from a former spec, or for a former run of a job.
    `hostnames`: of all nodes, by their ids.
    """

    services: tuple[SwarmService, ...] = ()
    tasks: tuple[ServiceTask, ...] = ()
    outdated: frozenset[str] = frozenset()
    hostnames: Mapping[str, str] = field(default_factory=dict)

    @property
    def specs(self) -> dict[str, Raw]:
        """The spec of each service by its name, without what the steward adds for the time of a move."""
        return {one.name: restored_spec(one) if one.touched else one.spec for one in self.services}

    def tasks_of(self, service: SwarmService) -> list[ServiceTask]:
        return [task for task in self.tasks if task.service == service.id]


def read_stack(services: Sequence[Raw], tasks: Sequence[Raw], nodes: Sequence[Raw]) -> StackState:
    """Read the engine's lists of a stack's services, of their tasks, and of all nodes."""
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
    )


def container_settings(template: Raw | None) -> dict[str, Any]:
    """Return what a task must share with its service's template, or Swarm replaces it.

    A task stays where only constraints change and its node meets them (SwarmKit's orchestrator/task.go,
    `IsTaskDirty`). The engine names the runtime in a service and not in its tasks.
    """
    own = {key: value for key, value in (template or {}).items() if key not in {"Placement", "Runtime"}}
    return by_path(own)


def by_path(document: Raw, prefix: str = "") -> dict[str, Any]:
    """Return the values of a nested document by dotted paths. A list is one value; null and [] are none."""
    found: dict[str, Any] = {}
    for key, value in document.items():
        if isinstance(value, Mapping):
            found |= by_path(value, f"{prefix}{key}.")
        elif value is not None and value != []:
            found[f"{prefix}{key}"] = value
    return found


def _run(raw: Raw) -> int:
    return int((raw.get("JobIteration") or {}).get("Index", 0))
