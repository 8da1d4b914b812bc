"""Write a checked deployment and follow it, and record its result however it ends."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Self

from quorate.client.access.leader_calls import LeaderCalls
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.finished_services import finished_services
from quorate.deploy.follow.convergence import ServiceProgress, is_ready
from quorate.deploy.follow.slow_starts import SlowStarts
from quorate.deploy.follow.stop_obstacles import StopObstacles
from quorate.deploy.follow.task_containers import HealthStops, new_anonymous_volumes
from quorate.deploy.history import DeploymentHistory
from quorate.deploy.outcome import DeployOutcome
from quorate.deploy.plan.content_names import LABEL_VERSION_OF, unused_versions
from quorate.deploy.plan.migrations import volume_reader
from quorate.deploy.plan.planner import has_versions
from quorate.deploy.progress_events import Detail
from quorate.deploy.read.files import ComposeFiles
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.specs import fingerprints_of
from quorate.deploy.read.task_images import replaced_digests
from quorate.deploy.revisions.store import Revision, mark_digests, read_revisions
from quorate.deploy.stack_specs import FILE_KINDS, StackSpecs
from quorate.deploy.write.migration_runs import WITHDRAWN, MigrationRuns, withdraw_stalled
from quorate.deploy.write.rollout import Rollout
from quorate.errors import QuorateError
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.stacks import LABEL_STACK, StackState


class Deployment:
    """One attempt to apply a checked plan to a stack.

    Enter it, and call `write`, `follow` and `finish` in that order.

    `polls` paces a wait until the timeout, and `remaining` returns the seconds until then. If the caller
    verifies the deployment before it calls `finish`, it sets `is_verified`.
    """

    def __init__(
        self,
        leader: LeaderCalls,
        request: DeployRequest,
        *,
        source: ComposeFiles | Revision,
        prepared: Prepared,
        before: StackState,
        history: DeploymentHistory,
        outcome: DeployOutcome,
        polls: Callable[[], Iterable[object]],
        mask: Callable[[str], str],
        is_verified: bool,
        remaining: Callable[[], float] = lambda: math.inf,
    ) -> None:
        self._leader = leader
        self._request = request
        self._source = source
        self._prepared = prepared
        self._before = before
        self._history = history
        self._outcome = outcome
        self._polls = polls
        self._is_verified = is_verified
        self._stage = Stage.FAILED
        self._inspected: set[str] | None = None
        volumes = volume_reader(request, prepared.specs.services)
        self._rollout = Rollout(
            request.ask,
            request.say,
            stack=request.stack,
            prepared=prepared,
            dependencies=request.dependencies,
            before=before,
            rollback=request.rollback,
            explain=HealthStops(request).review,
            mask=mask,
            migrations=MigrationRuns(
                request.ask, request.say, request.stack, prepared, volumes, lambda: leader.docker_host, mask
            ),
            rules=request.rules,
            slow_starts=SlowStarts(request, before, mask, remaining) if request.rules else None,
            stop_obstacles=StopObstacles(request),
        )

    def __enter__(self) -> Self:
        migrations = self._prepared.preview.migrations
        self._history.begin(self._before, [name for name in migrations if migrations[name] == "run"])
        if not self._request.rules:
            self._record_digests()
        self._outcome.written = True
        self._outcome.new_stack = not self._before.services
        return self

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        if isinstance(error, KeyboardInterrupt):
            self._stage = Stage.INTERRUPTED
        self._conclude()
        if error is None:
            source = self._source
            specs = self._prepared.specs
            versioned = isinstance(source, ComposeFiles) and has_versions(source, specs)
            if self._stage is Stage.CONVERGED and self._request.prune and versioned:
                self._request.ask(partial(self._prune_versions, specs=specs))
            self._inspect_tasks()

    @property
    def has_converged(self) -> bool:
        if self._rollout.waiting:
            return False
        return all(progress.state == "converged" for progress in self._rollout.services)

    def write(self) -> None:
        """Write each service once its dependencies are ready, and store the result as a revision."""
        self._rollout.start()
        for _ in self._polls():
            if not (self._rollout.waiting and self._rollout.advance()):
                break
        self._record = self._recorder()
        self._record(converged=False)

    def follow(self, meanwhile: Callable[[], None] | None = None) -> None:
        """Wait until no service is converging. Call `meanwhile` if only the period of stability remains."""
        rollout = self._rollout
        was_inspected = False
        for _ in self._polls():
            if not rollout.poll():
                return
            state = rollout.state
            if not was_inspected and all(is_ready(state, service) for service in state.services):
                was_inspected = True
                self._inspect_tasks()
                if meanwhile:
                    meanwhile()
                if not rollout.poll():  # A slow node may have used up the timeout.
                    return

    def reject(self, reasons: Mapping[str, str]) -> None:
        """Count these services as failed, although their tasks are running."""
        known = {name: ServiceProgress(name, "failed", ready=0, wanted=0) for name in reasons}
        known |= {progress.service: progress for progress in self._rollout.services}
        self._rollout.services = [
            replace(progress, state="failed", reason=reasons[name]) if name in reasons else progress
            for name, progress in sorted(known.items())
        ]

    @property
    def has_retained(self) -> bool:
        """True if dropped services had to stay until the release is verified."""
        return bool(self._rollout.retained)

    def remove_retained(self) -> bool:
        """Remove the dropped services that had to stay until now, and return whether there were any."""
        for service in self._rollout.retained:
            self._request.ask(partial(StackEngine.remove_service, service_id=service.id))
            self._request.say(service.name, "removed")
        return self.has_retained

    def finish(self) -> None:
        """Mark the revision as good if all services have converged, and otherwise read their logs."""
        rollout = self._rollout
        if rollout.has_rewritten:
            self._record = self._recorder()
            self._record(converged=False)
        if self.has_converged:
            rollout.decide_first_runs()
            finished = finished_services(rollout.state) if self._request.rules else ()
            self._record(converged=True, finished=finished)
            self._stage = Stage.CONVERGED
        else:
            self._outcome.logs = rollout.last_logs(self._leader.docker_host)
            has_failed = any(progress.state == "failed" for progress in rollout.services)
            self._stage = Stage.FAILED if has_failed else Stage.TIMED_OUT

    def _record_digests(self) -> None:
        """Let a rollback return to the images that services with a bare tag run now."""
        request = self._request
        migrations = self._prepared.preview.migrations
        specs = {name: spec for name, spec in self._prepared.specs.services.items() if name not in migrations}
        if digests := replaced_digests(request, specs, self._before):
            request.ask(partial(mark_digests, stack=request.stack, specs=self._before.specs, digests=digests))

    def _recorder(self) -> Callable[..., None]:
        """Return a function that records the stack as it is now, given whether it has `converged`."""
        rollout = self._rollout
        prepared = self._prepared
        written = set(prepared.order) - set(rollout.waiting)
        # A spec that has already been rolled back does not match the file.
        matching = written - rollout.rolled_back
        fingerprints = {name: own for name, own in fingerprints_of(self._source).items() if name in matching}
        is_migration = dict.fromkeys(written, False) | dict.fromkeys(prepared.preview.migrations, True)
        dropped = {service.name for service in rollout.retained}
        specs = {name: spec for name, spec in rollout.state.specs.items() if name not in dropped}
        return partial(
            self._history.record, specs, fingerprints, is_migration, all_written=not rollout.waiting
        )

    def _conclude(self) -> None:
        """Complete the outcome, withdraw the migrations that have not started, and log the end."""
        outcome = self._outcome
        history = self._history
        rollout = self._rollout
        stage = self._stage
        outcome.services = rollout.services
        outcome.not_updated = rollout.waiting
        outcome.seen_tasks = rollout.seen_tasks
        outcome.revision = history.revision or None
        outcome.former = history.former
        present = set(rollout.state.specs)
        if not history.revision:
            # Only a recorded deployment knows which of its new services exist.
            present.update(self._prepared.order)
        outcome.added = history.former is not None and bool(present - history.former.specs.keys())

        def finish(engine: StackEngine) -> None:
            engine.renew_locks()  # It raises if the stack belongs to another deployment by now.
            unfinished = () if stage is Stage.CONVERGED else self._prepared.preview.migrations
            withdrawn = withdraw_stalled(engine, self._request.stack, unfinished)
            outcome.services = list(outcome.services)
            for index, progress in enumerate(outcome.services):
                if progress.service in withdrawn:
                    outcome.services[index] = replace(progress, state="failed", reason=WITHDRAWN)
            # Specs that have not been verified must not become a rollback target later.
            trusted = stage is Stage.CONVERGED or not (rollout.waiting or self._is_verified)
            history.log(engine, stage, all_written=bool(history.revision) and trusted)

        # Without this entry, the next deployment only trusts the stack less. The steward withdraws too.
        with suppress(QuorateError):
            if stage in {Stage.CONVERGED, Stage.TIMED_OUT}:
                self._leader.ask(finish)
            else:
                self._leader.ask_once(finish)

    def _inspect_tasks(self) -> None:
        """Add what only the nodes know. The deployment's result stands even if the leader is lost now."""
        state = self._rollout.state
        running = {task.id for task in state.tasks if task.state == "running" and task.stays}
        if running == self._inspected:
            return
        with suppress(QuorateError):
            findings = new_anonymous_volumes(self._request, self._before, state)
            known = {finding.cause for finding in self._prepared.preview.findings}
            self._outcome.findings = [finding for finding in findings if finding.cause not in known]
            self._inspected = running

    def _prune_versions(self, engine: StackEngine, specs: StackSpecs) -> None:
        """Remove the config and secret versions that no service or stored revision needs."""
        labels = [LABEL_VERSION_OF, f"{LABEL_STACK}={self._request.stack}"]
        with engine.snapshot(*(listing(f"{kind}s", label=labels) for kind in FILE_KINDS)):
            existing = {kind: engine.objects(kind, label=labels) for kind in FILE_KINDS}
        if all(existing[kind].keys() <= specs.objects[kind].keys() for kind in FILE_KINDS):
            return
        revisions = read_revisions(engine, self._request.stack)
        users = [spec for revision in revisions for spec in revision.specs.values()]
        users += [raw["Spec"] for raw in engine.objects("service").values()]
        for kind, name in unused_versions(self._request.stack, existing, users):
            if name not in specs.objects[kind]:
                engine.remove_object(kind, existing[kind][name])
                self._request.say(self._request.stack, Detail(f"removed unused {kind} {name}"))
