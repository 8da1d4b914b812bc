"""Write a stack's services, each once its dependencies are ready, and report their progress."""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from quorate.errors import QuorateError
from quorate.operations.cluster.logs.lines import LogLine
from quorate.operations.cluster.logs.task_logs import last_lines
from quorate.operations.deploy.check.prepare import Prepared
from quorate.operations.deploy.follow.convergence import Convergence, ServiceProgress, progress_text
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.plan.preview import replaces_tasks
from quorate.operations.deploy.plan.replica_counts import present_counts
from quorate.operations.deploy.read.dependencies import Dependencies, migrations_of
from quorate.operations.deploy.read.secret_sources import mask_secrets
from quorate.operations.deploy.stack_specs import with_force_update
from quorate.operations.deploy.write.rollout_order import RolloutOrder, moving_services
from quorate.operations.deploy.write.stack_writes import with_ids, write_objects, write_service
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.services import DEFAULT_RESTART_DELAY_SECONDS, Raw
from quorate.swarm.state.stacks import StackState

_LOG_LINES = 20
_LOG_WINDOW = 1000
_STALE_NETWORK = re.compile(
    r"^invalid config for network |^(starting container failed: .*)?network \S+ not found"
)
"""Errors of a task that never started, because its node still had an earlier network of the same name."""
_START_RETRIES = 3
_Write = Callable[[StackEngine], list[str]]


class Rollout:
    """The writes of one deployment. `ask` calls the leader, and `say` takes a subject and a message.

    `state` is the stack's latest snapshot, and `services` the progress of the services written so far.
    """

    def __init__(
        self,
        ask: Ask,
        say: Callable[[str, str], None],
        *,
        stack: str,
        prepared: Prepared,
        dependencies: Dependencies,
        before: StackState,
        rollback: bool,
    ) -> None:
        self.state = before
        self.services: Sequence[ServiceProgress] = ()
        self._ask, self._say, self._stack = ask, say, stack
        self._prepared, self._rollback = prepared, rollback
        self._order = RolloutOrder(prepared, dependencies, before)
        # Swarm schedules in any order, so any service that fits may be the one that needs a new node.
        fitting = set(prepared.order) - {outcome.service for outcome in prepared.preview.unplaced}
        awaiting_nodes = fitting if prepared.preview.growth else ()
        self._convergence = Convergence((), before, before, awaiting_nodes, migrations_of(dependencies))
        self._ids: dict[str, Mapping[str, str]] = {}
        self._shown: dict[str, str] = {}
        self._retries: Counter[str] = Counter()
        self._retry_at: dict[str, float] = {}

    @property
    def waiting(self) -> Sequence[str]:
        """The services that have not been written."""
        return sorted(self._order.waiting)

    def start(self) -> None:
        """Write the networks, configs and secrets, and the services that have no dependencies."""
        batch = self._take_batch()
        specs = self._prepared.specs
        self._ids = {
            kind: self._ask(partial(write_objects, kind=kind, specs=objects))
            for kind, objects in specs.objects.items()
            if specs.uses(kind)
        }
        self._write(batch)

    def advance(self) -> bool:
        """Poll once, and write the services that are now unblocked. Return whether to keep waiting."""
        converging = self.poll()
        if batch := self._take_batch():
            self._write(batch)
            return bool(self.waiting)
        progress = {service.service: service for service in self.services}
        blockers = {name: self._order.blockers(name, self.state, progress) for name in self.waiting}
        moving = [name for name in moving_services(self.state) if blockers.get(name) == []]
        for name, others in blockers.items():
            if cause := "the steward to finish moving its tasks" if name in moving else ", ".join(others):
                self._show(name, f"waiting for {cause}")
        return converging or bool(moving)

    def poll(self) -> bool:
        """Report changes in progress. Return whether a service is still converging."""
        self._look()
        self.services = [*map(self._retry_start, self._convergence.look(self.state, time.monotonic()))]
        scheduled = {service.name for service in self.state.services if schedule_of(service)}
        for progress in self.services:
            if progress.state == "converged" and progress.service in self._prepared.preview.migrations:
                self._show(progress.service, "the migration has completed")
            elif progress.state == "failed" or progress.service not in scheduled:
                self._show(progress.service, progress_text(progress))
        return any(progress.state == "converging" for progress in self.services)

    def migration_logs(self, docker_host: str) -> dict[str, list[str]]:
        """Return the last output of each unfinished migration's failed task, or else its running ones."""
        logs = {}
        for progress in self.services:
            name = progress.service
            if progress.state == "converged" or name not in self._prepared.preview.migrations:
                continue
            ids = {service.id for service in self.state.services if service.name == name}
            tasks = [task for task in self.state.tasks if task.service in ids]
            failed = [task for task in tasks if progress.task and task.id == progress.task.id]
            try:
                found = last_lines(docker_host, failed or [task for task in tasks if task.alive], _LOG_WINDOW)
            except QuorateError as error:
                self._say(name, f"cannot read its log: {error}")
                continue
            if found.unread and not found.lines:
                self._say(name, "cannot read its log from its node")
            else:
                logs[name] = mask_secrets(_last_of_each_stream(found.lines), self._prepared.specs)
        return logs

    def _look(self) -> None:
        self.state = self._ask(partial(StackEngine.stack, name=self._stack))

    def _show(self, name: str, text: str) -> None:
        if self._shown.get(name) != text:
            self._shown[name] = text
            self._say(name, text)

    def _take_batch(self) -> list[str]:
        """Return the services to write next, after removing those that may hold their ports."""
        batch = self._order.next_services(self.state, self.services)
        for service_id in self._order.take_removals(batch, self.services):
            self._ask(partial(StackEngine.remove_service, service_id=service_id))
        return batch

    def _retry_start(self, progress: ServiceProgress) -> ServiceProgress:
        """Start a migration again if a stale network stopped it. Swarm does that only for other services."""
        name, now = progress.service, time.monotonic()
        stale = progress.state == "failed" and progress.task and _STALE_NETWORK.search(progress.task.error)
        alone = self._prepared.preview.migrations.get(name) == "run" and progress.wanted == 1
        if not (stale and alone and self._retries[name] < _START_RETRIES):
            return progress
        if now >= self._retry_at.setdefault(name, now + DEFAULT_RESTART_DELAY_SECONDS):
            del self._retry_at[name]
            self._retries[name] += 1
            self._write([name])
        return replace(progress, state="converging", reason="trying again")

    def _write(self, batch: Sequence[str]) -> None:
        prepared = self._prepared
        # The autoscaler may have changed a count while a migration was running.
        labels = {name: prepared.specs.services[name].get("Labels") or {} for name in batch}
        specs = prepared.specs.with_counts(present_counts(labels, self.state.specs, time.time()))
        for name in batch:
            spec, migration = with_ids(specs.services[name], self._ids), prepared.preview.migrations.get(name)
            if self._retries[name]:
                spec = with_force_update(
                    spec, spec["TaskTemplate"].get("ForceUpdate", 0) + self._retries[name]
                )
            write: _Write = partial(
                write_service,
                spec=spec,
                login=specs.logins.get(name, ""),
                skip_unchanged=self._rollback,
                keeps_tasks=name not in prepared.replaced,
            )
            self._order.waiting = [other for other in self._order.waiting if other != name]
            if migration != "skip":
                for warning in self._ask(_without_restart(write, spec) if migration else write):
                    self._say(name, warning)
        self._look()
        self._convergence.add(batch, self.state)


def _last_of_each_stream(lines: Sequence[LogLine]) -> list[str]:
    """Keep an error visible when buffered standard output is flushed after it."""
    remaining = Counter(line.stream for line in lines)
    kept = []
    for line in lines:
        if remaining[line.stream] <= _LOG_LINES:
            kept.append(line.text)
        remaining[line.stream] -= 1
    return kept


def _without_restart(write: _Write, spec: Raw) -> _Write:
    """Keep a retry after a lost response from restarting a job that the first attempt has started."""
    runs: list[tuple[str, int] | None] = []

    def write_once(engine: StackEngine) -> list[str]:
        live = engine.service(spec["Name"])
        runs.append((live.id, live.iteration) if live else None)
        if live and runs[-1] != runs[0] and not replaces_tasks(spec, live.spec, engine.objects("network")):
            return []
        return write(engine)

    return write_once
