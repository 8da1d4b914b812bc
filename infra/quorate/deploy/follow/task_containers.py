"""Ask the nodes what Swarm does not report about the new tasks."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace

from quorate.deploy.check.anonymous_volumes import anonymous_volume, data_paths
from quorate.deploy.findings import Finding
from quorate.deploy.follow.convergence import FailedTask, ServiceProgress
from quorate.deploy.read.anonymous_volumes import read_anonymous_volumes
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import container_of, mounts_of
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.health_checks import UNHEALTHY
from quorate.swarm.state.service_state import task_error
from quorate.swarm.state.services import Raw, ServiceTask
from quorate.swarm.state.stacks import StackState

_DEFAULT_RETRIES = 3
_CLEAN_EXIT = task_error(ServiceTask(id="", service="", state="complete"))
_FAILED_EXIT = re.compile(r"task: non-zero exit \(\d+\)")
_SIGKILL = "task: non-zero exit (137)"
_KILLED = f"{_SIGKILL}: dockerexec: {UNHEALTHY}"
_HEALTH_STOP = f"its health check failed, so Swarm stopped the {UNHEALTHY}"


def new_anonymous_volumes(request: DeployRequest, before: StackState, state: StackState) -> Iterator[Finding]:
    """Name the anonymous volumes of new tasks, before they have collected data.

    Each node costs an SSH session, so this skips a task with the same image and mounts as its predecessor.
    """
    earlier = {task.id: task for task in before.tasks if task.state == "running" and task.stays}
    known = [origin for origin in map(_volume_origin, earlier.values()) if origin]
    started = (task for task in state.tasks if task.id not in earlier and task.id not in state.outdated)
    new = tuple(task for task in started if _volume_origin(task) not in known)
    wanted = state.specs
    volumes = read_anonymous_volumes(request, replace(state, tasks=new), wanted)
    if any(volumes.paths.values()):
        nodes = request.ask(StackEngine.occupancy).nodes
        plan = request.readers.volume_facts().plan
        for name, paths in volumes.paths.items():
            for path in data_paths([wanted[name]], paths, nodes, plan):
                yield anonymous_volume(
                    wanted[name],
                    path,
                    is_application=bool(request.rules),
                    pins_volumes=not plan or plan.pin_volumes,
                )
    for name, error in volumes.errors.items():
        yield Finding("check-skipped", name, f"the anonymous volumes of {name} are not checked: {error:.200}")


@dataclass
class HealthStops:
    """Finds the causes that Swarm omits: a lack of memory, and a health check if the process exits with 0."""

    request: DeployRequest
    _unhealthy: dict[str, bool] = field(default_factory=dict)
    _skipped: set[str] = field(default_factory=set)
    """The services that have no health check."""
    _kills: dict[str, str] = field(default_factory=dict)
    _crashes: set[tuple[str, str]] = field(default_factory=set)
    """Each service and error that had another cause than memory, so that a crash loop costs one login."""

    def review(self, progress: ServiceProgress) -> ServiceProgress:
        """Correct the error of a service's failed task. Its node is queried once."""
        task = progress.task
        if task and task.error == _KILLED and self.request.rules:  # The code would suggest a lack of memory.
            return replace(progress, task=replace(task, error=_HEALTH_STOP))
        # A parent such as npm may hide a kill's code.
        if task and _FAILED_EXIT.fullmatch(task.error):
            if (progress.service, task.error) in self._crashes:
                return progress
            if task.id not in self._kills:
                self._kills[task.id] = _kill_error(task.error, self._inspect(task))
            if self._kills[task.id] == task.error != _SIGKILL:
                self._crashes.add((progress.service, task.error))
            return replace(progress, task=replace(task, error=self._kills[task.id]))
        if task is None or task.error != _CLEAN_EXIT or progress.service in self._skipped:
            return progress
        if task.id not in self._unhealthy:
            container = self._inspect(task)
            self._unhealthy[task.id] = _failed_health_check(container)
            if container and not (container.get("State") or {}).get("Health"):
                self._skipped.add(progress.service)
        if self._unhealthy[task.id]:
            return replace(progress, task=replace(task, error=_HEALTH_STOP))
        return progress

    def _inspect(self, task: FailedTask) -> Raw:
        if inspect := self.request.readers.inspect_tasks:
            self.request.ask(StackEngine.renew_locks)
            with suppress(QuorateError):  # Swarm's own error remains.
                return inspect(task.node, [task.id])[task.id]
        return {}


def _kill_error(error: str, container: Raw) -> str:
    if not (container.get("State") or {}).get("OOMKilled"):
        return error
    limit = (container.get("HostConfig") or {}).get("Memory")
    return f"{error}: ran out of memory ({f'limit {limit / 2**20:.0f} MiB' if limit else 'no limit'})"


def _failed_health_check(container: Raw) -> bool:
    """Docker calls every stopped container unhealthy, so only the number of failed probes tells."""
    check = (container.get("Config") or {}).get("Healthcheck") or {}
    health = (container.get("State") or {}).get("Health") or {}
    retries: int = check.get("Retries") or _DEFAULT_RETRIES
    failures: int = health.get("FailingStreak", 0)
    return failures >= retries


def _volume_origin(task: ServiceTask) -> tuple[object, ...] | None:
    """Return what determines a task's volumes, or None if its image has no digest and may have changed."""
    spec = {"TaskTemplate": task.template}
    image = container_of(spec).get("Image", "")
    return (task.service, image, mounts_of(spec)) if "@" in image else None
