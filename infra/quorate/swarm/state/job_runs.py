"""Scheduled jobs and their runs. This module performs no I/O.

Swarm's job mode cannot run work exactly once. It reruns a failed job at every election, never notices a dead
node, and duplicates tasks once an engine has led twice (moby#53632). A scheduled job is therefore only a
template: it is deployed with no completions, so that no update starts it. Each run is a copy in replicated
mode that never restarts. The only update of a started run scales it to zero, so Swarm never replaces a task.

Runs are numbered, and Swarm's service names are unique. Of two writers that have both seen the previous run
end, only one can create the next, and that single write also records the due time.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import count
from typing import Any

from quorate.contract.labels import (
    LABEL_DRAIN_RULE,
    LABEL_JOB_DUE,
    LABEL_JOB_NAME,
    LABEL_JOB_RUN,
    LABEL_JOB_SCHEDULE,
    LABEL_JOB_STOPPED,
    LABEL_JOB_TIMEOUT,
    LABEL_SCALE,
)
from quorate.scaling.job_schedule import JobSchedule, read_job_schedule
from quorate.scaling.schedule import LONGEST_SECONDS, read_duration
from quorate.swarm.state.completion import run_to_completion
from quorate.swarm.state.failed_pulls import explained_error
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService

REQUEST_SECONDS = 60.0
"""How long a requested run may wait for the steward, so that none starts much later."""
_MAX_NAME_LENGTH = 63
_SERVICE_FIELD = re.compile(r"\{\{\s*\.Service\.(Name|ID)\s*\}\}")
_UNASSIGNED = frozenset({"new", "allocated", "pending"})


class RunPhase(StrEnum):
    REQUESTED = "requested"
    STARTING = "starting"
    RUNNING = "running"
    SUCCEEDED = "succeeded"
    FAILED = "failed"


@dataclass(frozen=True)
class JobRun:
    """One run of a job, with its service and tasks."""

    service: SwarmService
    tasks: tuple[ServiceTask, ...]

    @property
    def number(self) -> int:
        return _number(self.service, LABEL_JOB_RUN)

    @property
    def due(self) -> int:
        """The Unix time for which it was scheduled, or 0 if an operator requested it."""
        return _number(self.service, LABEL_JOB_DUE)

    @property
    def stop_cause(self) -> str:
        """Why the steward has stopped it, or an empty string."""
        return _one_line(self.service.labels.get(LABEL_JOB_STOPPED, ""))

    @property
    def phase(self) -> RunPhase:
        """A task on a down node counts as running until Swarm gives it up, because it may still be."""
        wanted = self.service.replicas or 0
        if not wanted and not self.service.former_spec:
            return RunPhase.REQUESTED
        unfinished = [task for task in self.tasks if is_unfinished(task)]
        if unfinished or len(self.tasks) < wanted:
            running = any(task.state == "running" for task in unfinished)
            return RunPhase.RUNNING if running else RunPhase.STARTING
        return RunPhase.SUCCEEDED if wanted and not self.failed_task else RunPhase.FAILED

    @property
    def ended(self) -> bool:
        return self.phase in {RunPhase.SUCCEEDED, RunPhase.FAILED}

    @property
    def began(self) -> float:
        """The Unix time of its creation. Its end has no reliable time: see `ServiceTask`."""
        return self.service.created

    @property
    def failed_task(self) -> ServiceTask | None:
        """The first task that has ended without success."""
        ended = (task for task in self.tasks if not is_unfinished(task))
        return next((task for task in ended if task.state != "complete"), None)

    @property
    def cause(self) -> str:
        """Why the run has failed or has not started, on one line, or an empty string."""
        if self.stop_cause:
            return self.stop_cause
        phase = self.phase
        task = self.failed_task
        if phase is RunPhase.STARTING:
            task = next(filter(is_unfinished, self.tasks), None)
            waiting = f"its task is {task.state}" if task else "Swarm has not created its task"
            return _one_line(task.error if task else "") or waiting
        if phase is not RunPhase.FAILED:
            return ""
        if task and task.state == "orphaned":
            return "its node was lost"
        return _one_line(explained_error(task) if task else "") or "it was stopped before it had finished"


def is_unfinished(task: ServiceTask) -> bool:
    """Return whether the task may be running, or will run."""
    return task.alive or (task.state in _UNASSIGNED and task.wanted in {"ready", "running", "complete"})


def runs_of(job: str, services: Iterable[SwarmService], tasks: Sequence[ServiceTask]) -> list[JobRun]:
    """Return the runs of the job with this name, oldest first."""
    runs = (
        JobRun(service, tuple(task for task in tasks if task.service == service.id))
        for service in services
        if service.run_of == job
    )
    return sorted(runs, key=lambda run: run.number)


def schedule_of(service: SwarmService) -> JobSchedule | None:
    """Return the service's schedule, or None if it has none or `schedule_error` describes an error."""
    if LABEL_JOB_SCHEDULE not in service.labels or schedule_error(service):
        return None
    return read_job_schedule(service.labels[LABEL_JOB_SCHEDULE])


def schedule_error(service: SwarmService) -> str:
    """Return why the service's schedule label is invalid, or an empty string."""
    if (text := service.labels.get(LABEL_JOB_SCHEDULE)) is None:
        return ""
    try:
        read_job_schedule(text)
        reason = why_not_runnable(service)
    except ValueError as error:
        reason = str(error)
    return reason and f"invalid label {LABEL_JOB_SCHEDULE}={text!r:.60}: {reason}"


def timeout_of(service: SwarmService) -> int | None:
    """Return the seconds that each run may take, or None if there is no valid limit."""
    if LABEL_JOB_TIMEOUT not in service.labels or timeout_error(service):
        return None
    return read_timeout(service.labels[LABEL_JOB_TIMEOUT])


def timeout_error(service: SwarmService) -> str:
    """Return why the service's timeout label is invalid, or an empty string."""
    if (text := service.labels.get(LABEL_JOB_TIMEOUT)) is None:
        return ""
    try:
        read_timeout(text)
        reason = why_not_runnable(service)
    except ValueError as error:
        reason = str(error)
    return reason and f"invalid label {LABEL_JOB_TIMEOUT}={text!r:.60}: {reason}"


def read_timeout(text: str) -> int:
    """Parse the timeout label into seconds. Raises ValueError, which states the limits."""
    return read_duration(text.strip(), 1, LONGEST_SECONDS)


def why_not_runnable(service: SwarmService) -> str:
    """Return why the service cannot be the template of a run, or an empty string."""
    if (mode := _job_mode(service)) is None:
        return f"it is {'a global' if service.is_job else 'not a'} job. Set `mode: replicated-job`"
    if task_count(service) > max(mode.get("MaxConcurrent", 1), 1):
        return "it has more completions than concurrent tasks, but a run starts all of its tasks at once"
    return ""


def task_count(job: SwarmService) -> int:
    """Return the number of tasks in each run of a replicated job."""
    mode = _job_mode(job) or {}
    return int(mode.get("TotalCompletions") or mode.get("MaxConcurrent") or 1)


def template_spec(job: SwarmService) -> Raw:
    """Return the job's spec with no completions, so that writing it starts no task."""
    return {**job.spec, "Mode": {"ReplicatedJob": {"MaxConcurrent": task_count(job), "TotalCompletions": 0}}}


def next_run_spec(job: SwarmService, services: Sequence[SwarmService], due: float | None) -> Raw:
    """Return the spec of the job's next run. Without a due time, it is a request, which has no tasks yet."""
    taken = {service.name.lower() for service in services}
    last = max((run.number for run in runs_of(job.name, services, ())), default=0)
    number = next(number for number in count(last + 1) if _run_name(job.name, number).lower() not in taken)
    spec = run_spec(job, number, due)
    return {**spec, "Mode": {"Replicated": {"Replicas": 0}}} if due is None else spec


def run_spec(job: SwarmService, number: int, due: float | None = None) -> Raw:
    """Return the spec that starts a run."""
    omitted = (LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT, LABEL_JOB_STOPPED, LABEL_SCALE, LABEL_DRAIN_RULE)
    labels = {key: value for key, value in job.labels.items() if not key.startswith(omitted)}
    labels |= {LABEL_JOB_NAME: job.name, LABEL_JOB_RUN: str(number), LABEL_DRAIN_RULE: "hold"}
    container = _with_job_identity(job.template.get("ContainerSpec") or {}, job)
    container["Labels"] = {**(container.get("Labels") or {}), LABEL_JOB_NAME: job.name}
    template = {**job.template, "ContainerSpec": container, "RestartPolicy": {"Condition": "none"}}
    # The job holds its ingress ports, and a finished run must not keep a virtual IP.
    ports = (job.spec.get("EndpointSpec") or {}).get("Ports") or ()
    return {
        "Name": _run_name(job.name, number),
        "Labels": labels if due is None else {**labels, LABEL_JOB_DUE: f"{due:.0f}"},
        "TaskTemplate": run_to_completion(template),
        "Mode": {"Replicated": {"Replicas": task_count(job)}},
        "Networks": job.spec.get("Networks"),
        "EndpointSpec": {
            "Mode": "dnsrr",
            "Ports": [port for port in ports if port.get("PublishMode") == "host"],
        },
    }


def stopped_spec(run: JobRun, cause: str) -> Raw:
    """Return the spec that stops a run's tasks. The run then fails, whatever their exit codes."""
    labels = {**run.service.labels, LABEL_JOB_STOPPED: cause}
    return {**run.service.spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": 0}}}


def _with_job_identity(container: Raw, job: SwarmService) -> dict[str, Any]:
    """Expand the templates for the service's name and ID, so that every run mounts the same volumes."""

    def expand(value: Any) -> Any:
        if isinstance(value, str):
            return _SERVICE_FIELD.sub(lambda match: job.name if match[1] == "Name" else job.id, value)
        if isinstance(value, dict):
            return {key: expand(item) for key, item in value.items()}
        return list(map(expand, value)) if isinstance(value, list) else value

    templated = {"Env", "Hostname", "Mounts"}  # Swarm leaves a command as it is.
    return {key: expand(value) if key in templated else value for key, value in container.items()}


def _run_name(job: str, number: int) -> str:
    suffix = f"-run-{number}"
    if len(job + suffix) > _MAX_NAME_LENGTH:
        suffix = f"-{hashlib.sha256(job.encode()).hexdigest()[:8]}{suffix}"
    return job[: _MAX_NAME_LENGTH - len(suffix)] + suffix


def _job_mode(service: SwarmService) -> Raw | None:
    mode: Raw | None = (service.spec.get("Mode") or {}).get("ReplicatedJob")
    return mode


def _number(service: SwarmService, label: str) -> int:
    text = service.labels.get(label, "")
    return int(text) if re.fullmatch(r"[0-9]{1,11}", text) else 0


def _one_line(text: str) -> str:
    return " ".join(text.split())[:500]
