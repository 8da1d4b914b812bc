"""Follow the new tasks that are in a long start period, during which Swarm reports nothing.

A service with data has that period for a recovery or an upgrade of its data. A task that follows a clean stop
of the same image on the same volumes has neither to do, so the release waits only for as long as the
service's own check allows.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime

from quorate.contract.labels import LABEL_PORT
from quorate.deploy.follow.convergence import FailedTask, ServiceProgress
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import container_of, image_digest, mounts_of
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.health_checks import describe_probe
from quorate.swarm.state.service_state import slot_name
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState

_SHORTEST_SECONDS = 60.0
"""No release gives up sooner, and a shorter start period is not followed."""
_REPORT_SECONDS = 2.0
"""The time in which Swarm reports a check that has passed."""
_QUIET_SECONDS = 10.0
_INSPECT_SECONDS = 30.0
"""Each inspection can cost an SSH session."""
_CLEAN_EXITS = (0, 143)
"""Java, for one, exits with 128 + SIGTERM after an orderly shutdown."""
_SECOND = 10**9
_DOCKER_TIMING = {"StartPeriod": 0, "Interval": 30 * _SECOND, "Timeout": 30 * _SECOND, "Retries": 3}
_COMMAND_CHARACTERS = 80


@dataclass
class _Start:
    """One task's start. Times are monotonic, and `container` is its node's latest description."""

    since: float
    inspected: float = -math.inf
    container: Raw = field(default_factory=dict)

    @property
    def state(self) -> Raw:
        return self.container.get("State") or {}

    @property
    def health(self) -> Raw:
        return self.state.get("Health") or {}

    @property
    def probes(self) -> Sequence[Raw]:
        return self.health.get("Log") or ()


@dataclass
class SlowStarts:
    """Explains the slow starts of one release, and fails those that have no reason to be slow.

    `before` is the stack before the release, and `remaining` returns the seconds until its timeout.
    """

    request: DeployRequest
    before: StackState
    mask: Callable[[str], str]
    remaining: Callable[[], float]
    _starts: dict[str, _Start] = field(default_factory=dict)

    def review(self, progress: ServiceProgress, state: StackState) -> tuple[ServiceProgress, str]:
        """Return the progress with any failing check, and a text with the time that it has left."""
        service = state.service(progress.service)
        task = _starting_task(service, state) if service and progress.state == "converging" else None
        if service is None or task is None:
            return progress, ""
        start = self._starts.setdefault(task.id, _Start(since=time.monotonic()))
        if not start.container and time.monotonic() - start.since < _QUIET_SECONDS:
            return progress, ""

        hostname = state.hostnames.get(task.node, task.node)
        own_check = self._own_check(service, task, state)
        is_ending = own_check is not None and _seconds_left(start, own_check) <= 0
        has_final_result = own_check is not None and _seconds_left(start, own_check, start.inspected) <= 0
        if time.monotonic() - start.inspected >= _INSPECT_SECONDS or (is_ending and not has_final_result):
            self._inspect(start, task, hostname)
        if start.health.get("Status") == "healthy":
            return progress, ""

        check = (start.container.get("Config") or {}).get("Healthcheck") or _check_of(task)
        name = f"{service.name}.{slot_name(service, task)}"
        progress = replace(progress, task=FailedTask(task.id, name, hostname, self._describe(start, check)))
        left = _seconds_left(start, check if own_check is None else own_check)
        if own_check is not None and left <= 0:
            reason = (
                f"it is not healthy after {_allowed_seconds(start, own_check):.0f} s. "
                "If it needs more time, set `healthcheck.start_period`"
            )
            return replace(progress, state="failed", reason=reason), ""
        return progress, _describe_left(min(left, self.remaining()))

    def _own_check(self, service: SwarmService, task: ServiceTask, state: StackState) -> Raw | None:
        """Return the service's own timing, or None if the task may need the whole start period."""
        own_check = self.request.rules.own_checks.get(service.name) if self.request.rules else None
        slot = slot_name(service, task)
        others = [old for old in state.tasks_of(service) if old != task and slot_name(service, old) == slot]
        if own_check is None or not others:
            return None
        old = max(others, key=lambda other: other.created)
        was_healthy = any(seen.id == old.id and seen.state == "running" for seen in self.before.tasks)
        has_stopped_cleanly = old.state == "shutdown" and old.exit_code in _CLEAN_EXITS
        is_unchanged = _image_and_mounts(old) == _image_and_mounts(task)
        return own_check if was_healthy and has_stopped_cleanly and is_unchanged else None

    def _inspect(self, start: _Start, task: ServiceTask, hostname: str) -> None:
        if inspect := self.request.readers.inspect_tasks:
            self.request.ask(StackEngine.renew_locks)
            with suppress(QuorateError):  # Swarm's own state of the task remains.
                start.container = inspect(hostname, [task.id])[task.id]
        now = time.monotonic()
        start.inspected = now
        # A task is also starting while its volume is attached, which is before any check.
        if start.state.get("Status") == "created":
            start.since = now
        elif started := start.state.get("StartedAt"):
            age = time.time() - datetime.fromisoformat(started).timestamp()
            if age >= 0:  # Otherwise, the clocks differ.
                start.since = max(start.since, now - age)

    def _describe(self, start: _Start, check: Raw) -> str:
        command = " ".join(self.mask(" ".join((check.get("Test") or ())[1:])).split())
        if len(command) > _COMMAND_CHARACTERS:
            command = f"{command[:_COMMAND_CHARACTERS]}..."
        subject = f"health check `{command}`" if command else "its health check"
        if not any(probe.get("ExitCode") for probe in start.probes):
            return f"{subject} has not passed"
        return f"{subject} fails: {describe_probe(start.probes, self.mask)}"


def _starting_task(service: SwarmService, state: StackState) -> ServiceTask | None:
    """Return the oldest new task that is in a long start period. A routed task has Quorate's own probe."""
    current = (task for task in state.tasks_of(service) if task.id not in state.outdated)
    tasks = [task for task in current if task.state == "starting" and task.stays]
    if not tasks or LABEL_PORT in service.labels:
        return None
    oldest = min(tasks, key=lambda task: task.created)
    return oldest if _check_of(oldest).get("StartPeriod", 0) >= _SHORTEST_SECONDS * _SECOND else None


def _seconds_left(start: _Start, check: Raw, now: float | None = None) -> float:
    elapsed = (time.monotonic() if now is None else now) - start.since
    return _allowed_seconds(start, check) + _REPORT_SECONDS - elapsed


def _allowed_seconds(start: _Start, check: Raw) -> float:
    """Return when Docker would call the container unhealthy. An interval begins when a probe has ended."""
    timing = {key: check.get(key) or default for key, default in _DOCKER_TIMING.items()}
    probe_seconds = max(map(_duration, start.probes), default=timing["Timeout"] / _SECOND)
    cycle_seconds = timing["Interval"] / _SECOND + probe_seconds
    return float(max(_SHORTEST_SECONDS, timing["StartPeriod"] / _SECOND + timing["Retries"] * cycle_seconds))


def _duration(probe: Raw) -> float:
    return (datetime.fromisoformat(probe["End"]) - datetime.fromisoformat(probe["Start"])).total_seconds()


def _describe_left(seconds: float) -> str:
    """Round, because a log gets a line for each change."""
    if seconds > 90:
        return f"{round(seconds / 60)} min left"
    return f"{max(10, round(seconds / 10) * 10)} s left"


def _check_of(task: ServiceTask) -> Raw:
    return container_of({"TaskTemplate": task.template}).get("Healthcheck") or {}


def _image_and_mounts(task: ServiceTask) -> tuple[str, dict[str, Raw]]:
    spec = {"TaskTemplate": task.template}
    return image_digest(spec), {mount["Target"]: mount for mount in mounts_of(spec)}
