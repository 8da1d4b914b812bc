"""Warns about two Swarm defects that make jobs run more often than they were asked to."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass

from quorate.contract.reports import ReportedWarning
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.job_reservations import counts_finished_jobs, has_reservations, holds_reservations
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.snapshot import Node

_CHECK_SECONDS = 30.0
_DUMP_SECONDS = 600.0  # a dump pauses the engine, and its result changes only with an election
_DUMP_TIMEOUT_SECONDS = 20.0


def count_job_orchestrators(docker_host: str) -> int:
    with closing(StackEngine(docker_host, _DUMP_TIMEOUT_SECONDS)) as engine:
        return engine.count_job_orchestrators()


@dataclass
class JobWarnings:
    """Checks the jobs for one leader. `warnings` is for `status`."""

    engine: Engine
    docker_host: str
    clock: Callable[[], float] = time.monotonic
    warnings: tuple[ReportedWarning, ...] = ()
    _orchestrators: int = 0
    _check_at: float = -math.inf
    _dump_at: float = -math.inf

    def note_election(self) -> None:
        """Check again at once, because the engine may have been re-elected."""
        self._check_at = self._dump_at = -math.inf

    def step(self, nodes: Sequence[Node]) -> None:
        """Refresh the warnings if they are due. Raises as `Engine` does."""
        if self.clock() < self._check_at:
            return
        jobs = [service for service in self.engine.services() if service.is_job]
        affected = bool(jobs) and counts_finished_jobs(nodes)
        self.warnings = tuple(self._reservation_warnings(jobs)) if affected else ()
        # Swarm never starts the tasks of a scheduled job.
        unscheduled = any(not schedule_of(job) for job in jobs)
        if unscheduled and self.clock() >= self._dump_at:
            self._orchestrators = count_job_orchestrators(self.docker_host)
            self._dump_at = self.clock() + _DUMP_SECONDS
        if unscheduled and self._orchestrators > 1:
            self.warnings += tuple(_duplicate_warning(node) for node in nodes if node.leader)
        self._check_at = self.clock() + _CHECK_SECONDS

    def _reservation_warnings(self, jobs: Sequence[SwarmService]) -> Iterator[ReportedWarning]:
        tasks = self.engine.tasks(services=[job.id for job in jobs])
        holding = {task.service for task in tasks if holds_reservations(task)}
        for job in jobs:
            if job.id in holding or (has_reservations(job.template) and not schedule_of(job)):
                yield ReportedWarning(
                    "job-reservations",
                    job.name,
                    f"job {job.name} keeps its reservations after each run, so Swarm can evict running tasks "
                    "and run it again. Remove it with `docker service rm`, and create it without them or "
                    "with `quorate cluster deploy`",
                )


def _duplicate_warning(leader: Node) -> ReportedWarning:
    name = leader.hostname_or_id
    return ReportedWarning(
        "duplicate-job-runs",
        name,
        f"jobs can run more than once, because the engine of {name} has become the leader a second time "
        f"without a restart. Run `quorate cluster replace {name}` before you start a job",
    )
