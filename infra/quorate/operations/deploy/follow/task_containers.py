"""After the rollout, ask the nodes what Swarm does not report about the new tasks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.errors import QuorateError
from quorate.operations.deploy.check.anonymous_volumes import anonymous_volume, data_paths
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.follow.convergence import ServiceProgress
from quorate.operations.deploy.read.anonymous_volumes import has_named_volume, read_anonymous_volumes
from quorate.operations.deploy.read.request import DeployRequest
from quorate.operations.deploy.stack_specs import container_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.health_checks import MAX_PROBES, UNHEALTHY
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState, container_settings

_DEFAULT_RETRIES = 3


def new_anonymous_volumes(request: DeployRequest, before: StackState, state: StackState) -> Iterator[Finding]:
    """Name the anonymous volumes of new tasks, before they have collected data.

    Each node costs an SSH session, so this skips a stateless service whose image only has a new tag.
    """
    current, wanted = before.specs, state.specs
    names = [
        name
        for name, spec in wanted.items()
        if name not in current
        or (
            container_settings(spec["TaskTemplate"]) != container_settings(current[name]["TaskTemplate"])
            and (has_named_volume(spec) or _repository(spec) != _repository(current[name]))
        )
    ]
    found = read_anonymous_volumes(request, state, names)
    if any(found.paths.values()):
        nodes, plan = request.ask(StackEngine.occupancy).nodes, request.readers.volume_facts().plan
        for name, paths in found.paths.items():
            yield from (
                anonymous_volume(wanted[name], path)
                for path in data_paths([wanted[name]], paths, nodes, plan)
            )
    for name, error in found.errors.items():
        yield Finding("check-skipped", name, f"the anonymous volumes of {name} are not checked: {error:.200}")


def with_health_stops(request: DeployRequest, services: Sequence[ServiceProgress]) -> list[ServiceProgress]:
    """Correct the error of each task that its health check stopped. Swarm omits that if it exits with 0."""
    result, inspect = list(services), request.readers.inspect_tasks
    exited = [
        (index, task)
        for index, progress in enumerate(services)
        if (task := progress.task) and task.node and "exit" in task.error and UNHEALTHY not in task.error
    ]
    for index, task in exited[:MAX_PROBES]:
        with suppress(QuorateError):  # Swarm's own error remains.
            if inspect and _failed_health_check(inspect(task.node, [task.id])[task.id]):
                error = f"its health check failed, so Swarm stopped the {UNHEALTHY}"
                result[index] = replace(result[index], task=replace(task, error=error))
    return result


def _failed_health_check(container: Raw) -> bool:
    """Docker calls every stopped container unhealthy, so only the number of failed probes tells."""
    retries = ((container.get("Config") or {}).get("Healthcheck") or {}).get("Retries") or _DEFAULT_RETRIES
    return bool(((container.get("State") or {}).get("Health") or {}).get("FailingStreak", 0) >= retries)


def _repository(spec: Raw) -> str:
    path, _, name = container_of(spec).get("Image", "").partition("@")[0].rpartition("/")
    return f"{path}/{name.partition(':')[0]}"
