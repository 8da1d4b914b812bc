"""Write a stack's services, each once its dependencies are ready, and report their progress."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from quorate.client.access.leader_calls import Ask
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.finished_services import finished_services
from quorate.deploy.follow.convergence import (
    STABLE_SECONDS,
    Convergence,
    ServiceProgress,
    is_ready,
    is_settled,
    monitor_seconds,
    progress_text,
    ready_text,
    with_masked_error,
)
from quorate.deploy.follow.slow_starts import SlowStarts
from quorate.deploy.follow.stop_obstacles import FALLBACK_WARNING, StopObstacles
from quorate.deploy.follow.stopping import SlowStops, has_stopping_tasks
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.plan.replica_counts import present_counts
from quorate.deploy.progress_events import Detail, ServiceEvent
from quorate.deploy.read.dependencies import Dependencies
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.write.adoption import risks_adoption, with_new_tasks
from quorate.deploy.write.leftovers import stop_leftovers
from quorate.deploy.write.migration_runs import MigrationRuns
from quorate.deploy.write.resumption import Resumption
from quorate.deploy.write.rollout_order import RolloutOrder, moving_services
from quorate.deploy.write.single_runs import REPEATS_WARNING, SingleRuns
from quorate.deploy.write.stack_writes import with_ids, write_objects, write_service
from quorate.deploy.write.unchanged import has_settings, is_steady, is_unchanged
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.first_runs import clean_exit, is_done, is_undecided, undecided_spec
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.migrations import is_migration, withdrawn_spec
from quorate.swarm.state.paused_services import is_paused, paused_spec
from quorate.swarm.state.services import Raw, SwarmService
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
        rules: ReleaseRules | None = None,
        slow_starts: SlowStarts | None = None,
        stop_obstacles: StopObstacles | None = None,
    ) -> None:
        self.state = before
        self.seen_tasks = {task.id: task for task in before.tasks}
        self.services: Sequence[ServiceProgress] = ()
        self._has_fallen_back = False
        self._call_leader = ask
        self._report = say
        self._stack = stack
        self._mask = mask
        self._prepared = prepared
        self._rollback = rollback
        self._explain = explain
        self._migrations = migrations or MigrationRuns(ask, say, stack, prepared)
        migration_names = () if rollback else prepared.preview.migrations
        self._order = RolloutOrder(prepared, dependencies, before, migration_names, rules)
        self._rules = rules
        self._single_runs = SingleRuns(ask, rules or ReleaseRules(), explain)
        self._slow_stops = SlowStops(say)
        self._slow_starts = slow_starts
        self._stop_obstacles = stop_obstacles
        self._time_left: dict[str, str] = {}
        self._stopping: list[str] = []
        # Swarm schedules in any order, so any service that fits may be the one that needs a new node.
        fitting = set(prepared.order) - {outcome.service for outcome in prepared.preview.unplaced}
        awaiting_nodes = fitting if prepared.preview.growth else ()
        self._convergence = Convergence(
            names=(), before=before, written=before, awaiting_nodes=awaiting_nodes, migrations=migration_names
        )
        self._resumption = Resumption(ask, say, self._convergence.lost, prepared.specs.logins)
        self._ids: dict[str, Mapping[str, str]] = {}
        self._shown: dict[str, str] = {}
        self._polled = -math.inf

    @property
    def waiting(self) -> Sequence[str]:
        """The services that have not been written."""
        return sorted(self._order.waiting)

    @property
    def retained(self) -> Sequence[SwarmService]:
        """The dropped services that stay until the release is verified."""
        return self._order.retained

    @property
    def has_rewritten(self) -> bool:
        """Whether a service was written again: without its delayed stop, or after Swarm's rollback."""
        return self._has_fallen_back or self._resumption.has_repeated

    @property
    def rolled_back(self) -> set[str]:
        """The services that Swarm, or the command in its place, has rolled back."""
        by_swarm = {service.name for service in self.state.services if service.update.startswith("rollback")}
        return by_swarm | self._resumption.rolled_back

    def decide_first_runs(self) -> None:
        self._single_runs.conclude(self._stack)
        for name in sorted(self._single_runs.repeated):
            self._report(name, REPEATS_WARNING)

    def start(self) -> None:
        """Write the networks, configs and secrets, and the services that have no dependencies."""
        batch = self._take_batch()
        specs = self._prepared.specs
        self._ids = {
            kind: self._call_leader(partial(write_objects, kind=kind, specs=objects))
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
        unblocked = {name for name, others in blockers.items() if not others}
        moving = [name for name in moving_services(self.state) if name in unblocked]
        for name, others in blockers.items():
            if name in moving:
                self._show(name, "waiting for the steward to finish moving its tasks")
            elif others:
                self._show(name, f"waiting for {', '.join(others)}")
        for name in self._stopping:
            self._show(name, "waiting for the tasks of removed services to stop")
        return converging or bool(moving or self._stopping)

    def poll(self) -> bool:
        """Report changes in progress. Return whether a service may still converge."""
        if self._can_skip_poll():
            return True
        self._read_stack()
        self._polled = time.monotonic()
        observed = self._convergence.look(self.state, self._polled)
        self.services = [self._review(progress) for progress in observed]
        if self._rules:
            self._slow_stops.look(self.state, self._polled)
        scheduled = {service.name for service in self.state.services if schedule_of(service)}
        paused = {service.name for service in self.state.services if is_paused(service.spec)}
        for progress in self.services:
            if progress.state == "converged" and progress.service in paused:
                self._show(progress.service, "stays stopped", progress)
            elif progress.state == "converged" and progress.service in self._prepared.preview.migrations:
                result = "has completed" if self._migrations.is_run(progress.service) else "was not run again"
                self._show(progress.service, f"the migration {result}", progress)
            elif progress.state == "failed" or progress.service not in scheduled:
                self._show(progress.service, self._text(progress), progress, self._summary(progress))
        awaited = self._order.awaited(self.services)
        if awaited and any(progress.state == "failed" for progress in self.services):
            self._show(self._stack, "waiting for the other services, because the failing one may need them")
        return bool(awaited)

    def last_logs(self, docker_host: str) -> dict[str, list[str]]:
        """Return the last output of each unconverged service's failed task, or else of its running ones."""
        unconverged = [progress for progress in self.services if progress.state != "converged"]
        logs = {
            progress.service: self._migrations.read_log(docker_host, progress, self.state)
            for progress in unconverged
        }
        return {name: lines for name, lines in logs.items() if lines is not None}

    def _can_skip_poll(self) -> bool:
        """In a large stack, watch only the changing services. Every result comes from a full poll."""
        now = time.monotonic()
        converging = {progress.service for progress in self.services if progress.state == "converging"}
        if (
            len(self.state.services) <= _FEW_SERVICES
            or not converging
            or now - self._polled >= _FULL_POLL_SECONDS
            or self._convergence.becomes_stable(self._polled, now)
        ):
            return False
        has_its_tasks = is_ready if self._rules else is_settled
        services = (service for service in self.state.services if service.name in converging)
        ids = [service.id for service in services if not has_its_tasks(self.state, service)]
        if not ids:
            return True
        if len(ids) > _FEW_SERVICES:
            return False
        part = self._call_leader(partial(StackEngine.part_of_stack, service_ids=ids))
        self.seen_tasks |= {task.id: task for task in part.tasks}
        return bool(part.services) and not any(has_its_tasks(part, service) for service in part.services)

    def _read_stack(self) -> None:
        self.state = self._call_leader(partial(StackEngine.stack, name=self._stack))
        self.seen_tasks |= {task.id: task for task in self.state.tasks}

    def _show(self, name: str, text: str, progress: ServiceProgress | None = None, summary: str = "") -> None:
        if self._shown.get(name) == text:
            return
        self._shown[name] = text
        if name == self._stack:
            self._report(name, Detail(text))
            return
        is_internal = self._rules is not None and name in self._rules.image_independent
        event = ServiceEvent(
            text, progress, summary=summary, is_changed=self._is_changed(name), is_internal=is_internal
        )
        self._report(name, event)

    def _is_changed(self, name: str) -> bool:
        preview = self._prepared.preview
        if name in preview.migrations:
            return self._migrations.is_run(name)
        is_listed = any(change.service == name and change.action != "unchanged" for change in preview.changes)
        return is_listed or name in self._prepared.replaced

    def _text(self, progress: ServiceProgress) -> str:
        left = self._time_left.get(progress.service)
        return f"{progress_text(progress)}; {left}" if left else progress_text(progress)

    def _summary(self, progress: ServiceProgress) -> str:
        text = ready_text(progress)
        if progress.service in self._prepared.preview.migrations:
            text = "the migration has failed" if progress.state == "failed" else "migrating"
        if left := self._time_left.get(progress.service):
            text += f", {left}"  # A terminal cuts the end of a long line.
        if progress.task and progress.state == "converging":
            return f"{text}; {progress.task.error}"
        return text

    def _take_batch(self) -> list[str]:
        """Return the services to write next, after removing those that may hold their ports."""
        batch = self._order.next_services(self.state, self.services)
        for service_id in self._order.take_removals(batch, self.services):
            self._call_leader(partial(StackEngine.remove_service, service_id=service_id))
        successors = list(filter(self._order.is_successor, batch))
        is_early = bool(successors) and self._call_leader(partial(has_stopping_tasks, stack=self._stack))
        self._stopping = successors if is_early else []
        return [name for name in batch if name not in self._stopping]

    def _fall_back(self, progress: ServiceProgress) -> bool:
        """Write a service again if its tasks cannot delay their stop signal. Return whether it did."""
        name = progress.service
        prepared = self._prepared
        if self._stop_obstacles is None or name not in prepared.specs.services:
            return False
        spec = self._stop_obstacles.fallback(prepared.specs.services[name], progress, self.state)
        if spec is None:
            return False
        self._report(name, FALLBACK_WARNING)
        specs = replace(prepared.specs, services={**prepared.specs.services, name: spec})
        self._prepared = replace(prepared, specs=specs, replaced={*prepared.replaced, name})
        self._has_fallen_back = True
        self._order.waiting.append(name)
        self._write([name])
        return True

    def _review(self, progress: ServiceProgress) -> ServiceProgress:
        if self._fall_back(progress):
            return ServiceProgress(progress.service, "converging", ready=0, wanted=progress.wanted)
        progress = self._explain(progress)
        live = self.state.service(progress.service)
        if live:
            progress = self._resumption.review(progress, live, self.state)
        if progress.service in self._prepared.preview.migrations:
            progress = self._migrations.review(progress, self.state, partial(self._write, [progress.service]))
        elif live:
            progress = self._single_runs.review(progress, live, self.state, partial(self._track, [live.name]))
        progress = with_masked_error(progress, self._mask)
        if self._slow_starts:
            progress, self._time_left[progress.service] = self._slow_starts.review(progress, self.state)
        return progress

    def _write(self, batch: Sequence[str]) -> None:
        prepared = self._prepared
        if self.state.services:
            self._read_stack()
        # The autoscaler may have changed a count while a migration was running.
        labels = {name: prepared.specs.services[name].get("Labels") or {} for name in batch}
        specs = prepared.specs.with_counts(present_counts(labels, self.state.specs, time.time()))
        for name in batch:
            spec = with_ids(specs.services[name], self._ids)
            if name in prepared.preview.migrations:
                self._run_migration(spec)
            elif self._rules and self._rules.stays_stopped and self._rules.stays_stopped(spec):
                self._update_stopped(spec, self.state.service(name), self._rules)
            else:
                self._update(spec, self.state.service(name))
        self._track(batch)

    def _track(self, written: Sequence[str]) -> None:
        self._read_stack()
        self._convergence.add(written, self.state)
        self._polled = -math.inf  # The next poll must be a full one.

    def _run_migration(self, planned: Raw) -> None:
        name = planned["Name"]
        spec = self._migrations.spec_to_run(name, planned, self.state)
        self._order.waiting = [other for other in self._order.waiting if other != name]
        if self._rules:  # Swarm keeps monitoring the update after the task has completed.
            self._convergence.watch(name, STABLE_SECONDS)
        if spec is not None:
            login = self._prepared.specs.logins.get(name, "")
            write = partial(write_service, spec=spec, login=login, skip_unchanged=self._rollback)
            for warning in self._call_leader(_without_restart(write, spec)):
                self._report(name, warning)

    def _update_stopped(self, spec: Raw, live: SwarmService | None, rules: ReleaseRules) -> None:
        """Write a service so that `quorate start` begins what this release would have begun."""
        name = spec["Name"]
        self._order.waiting.remove(name)
        self._convergence.watch(name, seconds=0)
        has_finished = live is not None and not live.is_job and name in finished_services(self.state)
        if has_finished and name not in self._prepared.replaced:
            return
        if name in rules.first_runs or (self._rollback and live and is_undecided(live)):
            spec = undecided_spec(spec, until=0)
        wanted = SwarmService(name, version=0, spec=spec)
        if rules.defers_migrations and is_migration(wanted):
            spec = withdrawn_spec(wanted)
        login = self._prepared.specs.logins.get(name, "")
        write = partial(write_service, spec=paused_spec(spec), login=login, skip_unchanged=not login)
        for warning in self._call_leader(write):
            self._report(name, warning)

    def _update(self, spec: Raw, live: SwarmService | None) -> None:
        """Write a service, unless it already has this spec and a write would not help."""
        name = spec["Name"]
        rules = self._rules
        ids = self._ids.get("network", {})
        self._order.waiting.remove(name)
        networks = {network: {"Id": key} for network, key in ids.items()}
        login = self._prepared.specs.logins.get(name, "")
        keeps_tasks = name not in self._prepared.replaced
        is_same = live is not None and keeps_tasks and has_settings(live, spec, ids)
        if rules:
            is_verified = keeps_tasks and name in rules.verified
            may_skip = is_verified and is_same and not login
            if live and may_skip and is_steady(live, self.state, time.time()):
                self._convergence.watch(name, seconds=0)
                return
            self._single_runs.inspected.add(name)
            longer = 0 if is_verified else rules.watch_seconds.get(name, 0)
            watch_seconds = monitor_seconds(spec) or longer
            self._convergence.watch(name, max(STABLE_SECONDS, watch_seconds))
            if (seconds := rules.first_runs.get(name)) is not None:
                if live and keeps_tasks and (is_done(live) or clean_exit(live, self.state.tasks)):
                    return
                # With 0 seconds, the steward may never decide the first run.
                until = time.time() + seconds if seconds else 0
                spec = undecided_spec(spec, until)
        if live and risks_adoption(spec, live, self.state, networks):
            if is_same and live.update == "updating":
                return  # Swarm is still running the update of an interrupted deployment.
            spec = with_new_tasks(spec, live, self.state)
            keeps_tasks = False
        if live and keeps_tasks and not login and is_unchanged(spec, live, self.state, ids):
            return
        if live and stop_leftovers(self._call_leader, spec, live, self.state, networks):
            self._report(name, "stopped the unready tasks of an earlier update")
        write: _Write = partial(
            write_service,
            spec=spec,
            login=login,
            skip_unchanged=self._rollback,
            keeps_tasks=keeps_tasks,
            known=None if self._rollback else live,
        )
        if live is None or replaces_tasks(spec, live.spec, networks):
            write = _without_repeat(write, spec, networks)
        for warning in self._call_leader(write):
            self._report(name, warning)


def _without_repeat(write: _Write, spec: Raw, networks: Mapping[str, Raw]) -> _Write:
    """Keep a retry after a lost response from disturbing the update that the first attempt has started."""
    is_retry = False

    def write_once(engine: StackEngine) -> list[str]:
        nonlocal is_retry
        if is_retry:
            live = engine.service(spec["Name"])
            if live and not replaces_tasks(spec, live.spec, networks):
                return []
        is_retry = True
        return write(engine)

    return write_once


def _without_restart(write: _Write, spec: Raw) -> _Write:
    """Keep a retry after a lost response from restarting a job that the first attempt has started."""
    runs: list[tuple[str, int] | None] = []

    def write_once(engine: StackEngine) -> list[str]:
        live = engine.service(spec["Name"])
        runs.append((live.id, live.iteration) if live else None)
        has_new_run = runs[-1] != runs[0]
        if live and has_new_run and not replaces_tasks(spec, live.spec, engine.objects("network")):
            return []
        return write(engine)

    return write_once
