"""Write a stack's services, each once its dependencies are ready, and report their progress."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from quorate.operations.deploy.check.prepare import Prepared
from quorate.operations.deploy.follow.convergence import (
    Convergence,
    ServiceProgress,
    is_settled,
    progress_text,
    with_masked_error,
)
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.plan.preview import replaces_tasks
from quorate.operations.deploy.plan.replica_counts import present_counts
from quorate.operations.deploy.read.dependencies import Dependencies
from quorate.operations.deploy.write.migration_runs import MigrationRuns
from quorate.operations.deploy.write.rollout_order import RolloutOrder, moving_services
from quorate.operations.deploy.write.stack_writes import with_ids, write_objects, write_service
from quorate.operations.deploy.write.unchanged import is_unchanged
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState

_Write = Callable[[StackEngine], list[str]]
_FEW_SERVICES = 10
_FULL_POLL_SECONDS = 3.0


class Rollout:
    """The writes of one deployment. `ask` calls the leader, and `say` takes a subject and a message.

    `state` is the stack's latest snapshot, and `services` the progress of the services written so far.
    `explain` adds what only the nodes know about a failed task, and `mask` hides values in its error.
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
        migrations: MigrationRuns | None = None,
        explain: Callable[[ServiceProgress], ServiceProgress] = lambda progress: progress,
        mask: Callable[[str], str] = str,
    ) -> None:
        self.state = before
        self.seen_tasks = {task.id: task for task in before.tasks}
        self.services: Sequence[ServiceProgress] = ()
        self._ask, self._say, self._stack, self._mask = ask, say, stack, mask
        self._prepared, self._rollback, self._explain = prepared, rollback, explain
        self._migrations = migrations or MigrationRuns(ask, say, stack, prepared)
        names = () if rollback else prepared.preview.migrations
        self._order = RolloutOrder(prepared, dependencies, before, names)
        # Swarm schedules in any order, so any service that fits may be the one that needs a new node.
        fitting = set(prepared.order) - {outcome.service for outcome in prepared.preview.unplaced}
        awaiting_nodes = fitting if prepared.preview.growth else ()
        self._convergence = Convergence((), before, before, awaiting_nodes, names)
        self._ids: dict[str, Mapping[str, str]] = {}
        self._shown: dict[str, str] = {}
        self._polled = -math.inf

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
        if self._can_skip_poll():
            return True
        self._look()
        self._polled = time.monotonic()
        self.services = [*map(self._review, self._convergence.look(self.state, self._polled))]
        scheduled = {service.name for service in self.state.services if schedule_of(service)}
        for progress in self.services:
            if progress.state == "converged" and progress.service in self._prepared.preview.migrations:
                self._show(progress.service, "the migration has completed")
            elif progress.state == "failed" or progress.service not in scheduled:
                self._show(progress.service, progress_text(progress))
        states = {progress.state for progress in self.services}
        if states >= {"failed", "converging"}:
            self._show(self._stack, "waiting for the other services, because the failing one may need them")
        return "converging" in states

    def migration_logs(self, docker_host: str, *, servers: bool = False) -> dict[str, list[str]]:
        """Return the last output of each unfinished migration's failed task, or else its running ones.

        With `servers`, include the other services that have not converged.
        """
        logs = {
            progress.service: self._migrations.read_log(docker_host, progress, self.state)
            for progress in self.services
            if progress.state != "converged"
            and (servers or progress.service in self._prepared.preview.migrations)
        }
        return {name: lines for name, lines in logs.items() if lines is not None}

    def _can_skip_poll(self) -> bool:
        """In a large stack, watch only the changing services. Every result comes from a full poll."""
        now, converging = time.monotonic(), {p.service for p in self.services if p.state == "converging"}
        if (
            len(self.state.services) <= _FEW_SERVICES
            or not converging
            or now - self._polled >= _FULL_POLL_SECONDS
            or self._convergence.becomes_stable(self._polled, now)
        ):
            return False
        ids = [s.id for s in self.state.services if s.name in converging and not is_settled(self.state, s)]
        if not 0 < len(ids) <= _FEW_SERVICES:
            return not ids
        part = self._ask(partial(StackEngine.part_of_stack, service_ids=ids))
        self.seen_tasks |= {task.id: task for task in part.tasks}
        return bool(part.services) and not any(is_settled(part, service) for service in part.services)

    def _look(self) -> None:
        self.state = self._ask(partial(StackEngine.stack, name=self._stack))
        self.seen_tasks |= {task.id: task for task in self.state.tasks}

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

    def _review(self, progress: ServiceProgress) -> ServiceProgress:
        progress = self._explain(progress)
        if progress.service in self._prepared.preview.migrations:
            progress = self._migrations.review(progress, self.state, partial(self._write, [progress.service]))
        return with_masked_error(progress, self._mask)

    def _write(self, batch: Sequence[str]) -> None:
        prepared = self._prepared
        if self.state.services:
            self._look()
        present = {service.name: service for service in self.state.services}
        # The autoscaler may have changed a count while a migration was running.
        labels = {name: prepared.specs.services[name].get("Labels") or {} for name in batch}
        specs = prepared.specs.with_counts(present_counts(labels, self.state.specs, time.time()))
        for name in batch:
            planned, migration = (
                with_ids(specs.services[name], self._ids),
                name in prepared.preview.migrations,
            )
            spec = self._migrations.spec_to_run(name, planned, self.state) if migration else planned
            self._order.waiting = [other for other in self._order.waiting if other != name]
            if spec is None:
                continue
            live, login = None if migration else present.get(name), specs.logins.get(name, "")
            keeps_tasks = not migration and name not in prepared.replaced
            networks = self._ids.get("network", {})
            if live and keeps_tasks and not login and is_unchanged(spec, live, self.state, networks):
                continue
            write: _Write = partial(
                write_service,
                spec=spec,
                login=login,
                skip_unchanged=self._rollback,
                keeps_tasks=keeps_tasks,
                known=None if self._rollback else live,
            )
            for warning in self._ask(_without_restart(write, spec) if migration else write):
                self._say(name, warning)
        self._look()
        self._convergence.add(batch, self.state)
        self._polled = -math.inf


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
