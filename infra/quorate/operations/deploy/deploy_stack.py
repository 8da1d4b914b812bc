"""Deploy a stack: read, plan, check, write and follow, under the stack's lock.

Every step is idempotent, so a deployment can resume after an interruption or a leader change.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import TypeVar

from quorate.compat.merged_fields import merged_fields
from quorate.errors import Failed, QuorateError, UsageError
from quorate.operations.deploy.check.prepare import Prepared, check_plan
from quorate.operations.deploy.deploy_lock import DeployLock
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.follow.convergence import ServiceProgress, is_settled
from quorate.operations.deploy.follow.task_containers import HealthStops, new_anonymous_volumes
from quorate.operations.deploy.history import DeploymentHistory
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.plan.content_names import LABEL_VERSION_OF, unused_versions
from quorate.operations.deploy.plan.migrations import (
    known_migrations,
    running_migrations,
    unstarted_migrations,
    volume_reader,
)
from quorate.operations.deploy.plan.planner import has_versions, plan_stack
from quorate.operations.deploy.plan.preview import DeployPreview
from quorate.operations.deploy.read.cluster import ClusterReaders
from quorate.operations.deploy.read.dependencies import migrations_of
from quorate.operations.deploy.read.files import ComposeFiles
from quorate.operations.deploy.read.request import DeployRequest
from quorate.operations.deploy.read.secret_sources import secret_mask
from quorate.operations.deploy.read.specs import fingerprints_of, read_specs
from quorate.operations.deploy.revisions import (
    LABEL_REVISION_OF,
    Origin,
    Revision,
    read_revisions,
)
from quorate.operations.deploy.stack_specs import FILE_KINDS, StackSpecs
from quorate.operations.deploy.write.migration_runs import WITHDRAWN, MigrationRuns, withdraw_stalled
from quorate.operations.deploy.write.rollout import Rollout
from quorate.operations.deploy.write.rollout_order import moving_services
from quorate.operations.masking import SecretMask
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.pipelining import Request
from quorate.swarm.docker.stack_client import StackEngine, stack_listings
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.migrations import is_stalled
from quorate.swarm.state.services import ServiceTask
from quorate.swarm.state.stacks import LABEL_STACK, StackState

T = TypeVar("T")

_TASK_CREATION_SECONDS = 10.0
POLLS = Backoff(first=0.25, most=1.5, factor=1.01)
REGISTRATION_SECONDS = 30.0
"""How long nodes may be unknown to a new leader before it marks them as down."""
_SHARED_LISTS = (
    *map(listing, ("networks", "nodes", "services")),
    listing("tasks", desired_state=["running"]),
    listing("tasks", desired_state=["ready", "running", "complete"]),
)


@dataclass
class DeployOutcome:
    """The result so far. It is updated at each step, so that a failed deployment can report its progress.

    `written` means that a service may have changed. `former` is the rollback revision, and `added` the
    services that a rollback must remove. `new_stack` means that the stack had no services. `not_updated`
    names the services that still wait for others, and `logs` has the last output of unfinished migrations.
    `findings` are those about the new tasks, in addition to the preview's.
    `mask` hides the stack's secrets in other output of its tasks.
    """

    preview: DeployPreview | None = None
    written: bool = False
    revision: int | None = None
    services: Sequence[ServiceProgress] = ()
    former: Revision | None = None
    added: bool = False
    new_stack: bool = False
    not_updated: Sequence[str] = ()
    logs: dict[str, list[str]] = field(default_factory=dict)
    mask: SecretMask = field(default_factory=SecretMask, repr=False)
    findings: Sequence[Finding] = ()
    seen_tasks: Mapping[str, ServiceTask] = field(default_factory=dict, repr=False)
    """The last known state of each task by ID, including those that Swarm has since deleted."""

    @property
    def is_migrating(self) -> bool:
        """Whether a migration may still be running."""
        ended = {progress.service for progress in self.services if progress.state != "converging"}
        return bool(self.preview and self.preview.migrations.keys() - ended - set(self.not_updated))


@merged_fields(
    "readers",
    "leader stack source prune deadline say outcome _lock pools pinning volume_facts read_secret role_names "
    "read_report",
)
@dataclass
class StackDeploy:
    """A deployment of `source`, either files or a revision number. `say` takes a subject and a message."""

    leader: LeaderCalls
    stack: str
    source: ComposeFiles | int
    prune: bool
    deadline: Deadline
    say: Callable[[str, str], None]
    outcome: DeployOutcome = field(default_factory=DeployOutcome)
    _lock: DeployLock | None = None
    readers: ClusterReaders = field(default_factory=ClusterReaders, kw_only=True)
    rerun: Sequence[str] = field(default=(), kw_only=True)
    delete_volumes: Sequence[str] = field(default=(), kw_only=True)
    origin: Origin = field(default=Origin(), kw_only=True)
    migrate_for_images: bool = field(default=False, kw_only=True)
    mask: Callable[[str], str] = field(default=str, kw_only=True)
    """Hides values in the errors of tasks."""
    review: Callable[[], Mapping[str, str]] | None = field(default=None, kw_only=True)
    """A last test once all services have converged, which returns a reason for each that fails it.

    With a review, the outcome has the logs of all failed services.
    """
    _inspected: set[str] | None = field(default=None, init=False)

    def check(self) -> None:
        """Compute the preview without changing anything."""
        with self._snapshot(
            *stack_listings(self.stack), listing("configs", label=[f"{LABEL_REVISION_OF}={self.stack}"])
        ):
            self._prepare(self._read_source(), self._look())

    def run(self, approve: Callable[[DeployPreview], None]) -> None:
        """Deploy unless `approve` raises. Return when no service is converging, or on timeout."""
        with self.locked():
            before = self._wait_until_idle()
            source = self._read_source()
            with self._snapshot():
                prepared = self._prepare(source, before)
            approve(prepared.preview)
            if prepared.blockers:
                raise Failed(prepared.blockers[0].message)
            after = self._roll_out(source, prepared, before)
            self._inspect_tasks(prepared, before, after)

    def _prepare(self, source: ComposeFiles | Revision, before: StackState) -> Prepared:
        """Read, plan and check. None of these steps changes the swarm."""
        given = read_specs(self._request, source)
        plan = plan_stack(self._request, given, before)
        prepared = check_plan(self._request, plan)
        self.outcome.preview, self.outcome.mask = prepared.preview, secret_mask(prepared.specs)
        return prepared

    @cached_property
    def _request(self) -> DeployRequest:
        return DeployRequest(
            stack=self.stack,
            files=self.source if isinstance(self.source, ComposeFiles) else None,
            prune=self.prune,
            rerun=self.rerun,
            migrate_for_images=self.migrate_for_images,
            delete_volumes=self.delete_volumes,
            ask=self._ask,
            say=self.say,
            meanwhile=self._continue,
            readers=self.readers,
        )

    def _ask(self, call: Callable[[StackEngine], T]) -> T:
        def renewed(engine: StackEngine) -> T:
            if self._lock is not None:
                self._lock.renew(engine)
            return call(engine)

        return self.leader.ask(renewed)

    def _look(self) -> StackState:
        return self._ask(lambda engine: engine.stack(self.stack))

    def _wait(self, obstacle: Callable[[], str | None]) -> None:
        """Wait until nothing blocks the deployment, reporting each blocker. Raises Failed on timeout."""
        last = None
        for _ in POLLS.rounds(self.deadline):
            found = obstacle()
            if not found:
                return
            if found != last:
                self.say(self.stack, f"waiting for {found}")
            last = found
        raise Failed(
            f"{self.stack}: timed out after {self.deadline.seconds:g} s waiting for {last}; nothing was "
            "changed. Run the command again, or increase --timeout"
        )

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Hold the stack's lock. A copy of this object that is made meanwhile runs under the same lock."""
        if self._lock is not None:
            yield
            return
        lock = DeployLock(self.stack)
        try:
            self._wait(lambda: (holder := self._ask(lock.take)) and f"another deployment by {holder}")
            self._lock = lock
            self.leader.renewals.append(lock.renew)
            with self._ask(lambda engine: engine.owning_configs(LABEL_REVISION_OF, self.stack)):
                yield
        finally:
            if lock.renew in self.leader.renewals:
                self.leader.renewals.remove(lock.renew)
            self._lock = None
            with suppress(QuorateError):  # An unreleased lock expires.
                self.leader.ask_once(lock.release)

    def _wait_until_idle(self) -> StackState:
        """Wait for drains, and for migrations that an interrupted deployment has left running.

        A migration that could start at any moment is withdrawn instead.
        """
        snapshots: list[StackState] = []
        revisions = self._ask(partial(read_revisions, stack=self.stack))
        # Limit this wait: a task may be unschedulable, or deleted with its node.
        tasks_due = time.monotonic() + _TASK_CREATION_SECONDS

        def obstacle() -> str | None:
            snapshots[:] = [self._look()]
            if names := moving_services(snapshots[0]):
                return f"the steward to finish moving tasks of {', '.join(names)}"
            migrations = {
                *migrations_of(self._request.dependencies),
                *known_migrations(snapshots[0], revisions),
            }
            if any(is_stalled(s, snapshots[0].tasks) for s in snapshots[0].services if s.name in migrations):
                self._ask(partial(withdraw_stalled, stack=self.stack, names=migrations))
                snapshots[:] = [self._look()]
            if names := running_migrations(migrations, snapshots[0]):
                abort = f"quorate cluster docker -- service rm {' '.join(names)}"
                return f"an earlier run of {', '.join(names)} to finish (to abort it: `{abort}`)"
            if time.monotonic() < tasks_due and (names := unstarted_migrations(migrations, snapshots[0])):
                return f"an earlier run of {', '.join(names)} to start"
            return None

        self._wait(obstacle)
        return snapshots[0]

    def _read_source(self) -> ComposeFiles | Revision:
        if isinstance(self.source, ComposeFiles):
            return self.source
        number = self.source
        revisions = self._ask(partial(read_revisions, stack=self.stack))
        for revision in revisions:
            if revision.number == number:
                # The service may have been declared a migration only later.
                later = {name for other in revisions if other.number >= number for name in other.migrations}
                return replace(revision, migrations=frozenset(later & revision.specs.keys()))
        known = ", ".join(str(revision.number) for revision in revisions) or "none"
        raise UsageError(
            f"{self.stack} has no revision {number} (available: {known}). List them with --revisions"
        )

    @contextmanager
    def _snapshot(self, *others: Request) -> Iterator[None]:
        """Read the lists that the planners and checks share, once the leader knows the state of each node."""
        with ExitStack() as held:
            for _ in POLLS.rounds(Deadline(REGISTRATION_SECONDS)):
                held.close()
                self._ask(lambda engine: held.enter_context(engine.snapshot(*others, *_SHARED_LISTS)))
                if all(node.state != "unknown" for node in self._ask(StackEngine.nodes)):
                    break
            yield

    def _roll_out(
        self, source: ComposeFiles | Revision, prepared: Prepared, before: StackState
    ) -> StackState:
        """Write and follow, and record the result however the deployment ends. Return the last state."""
        restored = source if isinstance(source, Revision) else None
        origin = replace(self.origin, commit=restored.origin.commit) if restored else self.origin
        history = DeploymentHistory(self._ask, self.stack, origin, restored.number if restored else 0)
        history.begin(
            before, [name for name, action in prepared.preview.migrations.items() if action == "run"]
        )
        rollout = self._rollout(prepared, before)
        stage, self.outcome.written, self.outcome.new_stack = Stage.FAILED, True, not before.services
        try:
            stage = self._write_and_follow(source, prepared, rollout, history, before)
        except KeyboardInterrupt:
            stage = Stage.INTERRUPTED
            raise
        finally:
            self._conclude(stage, prepared, rollout, history)
        versioned = isinstance(source, ComposeFiles) and has_versions(source, prepared.specs)
        if stage is Stage.CONVERGED and self.prune and versioned:
            self._ask(partial(self._prune_versions, specs=prepared.specs))
        return rollout.state

    def _rollout(self, prepared: Prepared, before: StackState) -> Rollout:
        volumes = volume_reader(self._request, prepared.specs.services)
        return Rollout(
            self._ask,
            self.say,
            stack=self.stack,
            prepared=prepared,
            dependencies=self._request.dependencies,
            before=before,
            rollback=self._request.rollback,
            explain=HealthStops(self._request).review,
            mask=self.mask,
            migrations=MigrationRuns(
                self._ask, self.say, self.stack, prepared, volumes, lambda: self.leader.docker_host
            ),
        )

    def _write_and_follow(
        self,
        source: ComposeFiles | Revision,
        prepared: Prepared,
        rollout: Rollout,
        history: DeploymentHistory,
        before: StackState,
    ) -> Stage:
        rollout.start()
        for _ in POLLS.rounds(self.deadline):
            if not (rollout.waiting and rollout.advance()):
                break
        record = _recorder(source, prepared, rollout, history)
        record(converged=False)
        self._follow(rollout, partial(self._inspect_tasks, prepared, before))
        if self.review and not rollout.waiting and all(p.state == "converged" for p in rollout.services):
            reasons = self.review()
            rollout.services = [
                replace(p, state="failed", reason=reasons[p.service]) if p.service in reasons else p
                for p in rollout.services
            ]
        states = {progress.state for progress in rollout.services}
        if rollout.waiting or states - {"converged"}:
            self.outcome.logs = rollout.migration_logs(self.leader.docker_host, servers=bool(self.review))
            return Stage.FAILED if "failed" in states else Stage.TIMED_OUT
        record(converged=True)
        return Stage.CONVERGED

    def _conclude(
        self, stage: Stage, prepared: Prepared, rollout: Rollout, history: DeploymentHistory
    ) -> None:
        """Complete the outcome, withdraw the migrations that have not started, and log the end."""
        outcome, former = self.outcome, history.former
        outcome.services, outcome.not_updated = rollout.services, rollout.waiting
        outcome.seen_tasks = rollout.seen_tasks
        outcome.revision, outcome.former = history.revision or None, former
        # Only a recorded deployment knows which of its new services exist.
        present = rollout.state.specs.keys() | (() if history.revision else prepared.order)
        outcome.added = former is not None and bool(present - former.specs.keys())

        def finish(engine: StackEngine) -> None:
            if self._lock is not None:
                self._lock.renew(engine)  # It raises if the stack belongs to another deployment by now.
            unfinished = () if stage is Stage.CONVERGED else prepared.preview.migrations
            withdrawn = withdraw_stalled(engine, self.stack, unfinished)
            outcome.services = [
                replace(progress, state="failed", reason=WITHDRAWN)
                if progress.service in withdrawn
                else progress
                for progress in outcome.services
            ]
            # Specs that have not passed the review must not become a rollback target later.
            trusted = stage is Stage.CONVERGED or not (rollout.waiting or self.review)
            history.log(engine, stage, all_written=bool(history.revision) and trusted)

        # Without this entry, the next deployment only trusts the stack less. The steward withdraws too.
        with suppress(QuorateError):
            (self.leader.ask if stage in {Stage.CONVERGED, Stage.TIMED_OUT} else self.leader.ask_once)(finish)

    def _inspect_tasks(self, prepared: Prepared, before: StackState, after: StackState) -> None:
        """Add what only the nodes know. The deployment's result stands even if the leader is lost now."""
        running = {task.id for task in after.tasks if task.state == "running" and task.stays}
        if running == self._inspected:
            return
        with suppress(QuorateError):
            found = new_anonymous_volumes(self._request, before, after)
            known = {finding.cause for finding in prepared.preview.findings}
            self.outcome.findings = [finding for finding in found if finding.cause not in known]
            self._inspected = running

    def _follow(self, rollout: Rollout, meanwhile: Callable[[StackState], None] = lambda _: None) -> None:
        """Call `meanwhile` once, when all tasks run and only the period of stability remains."""
        was_called = False
        for _ in POLLS.rounds(self.deadline):
            if not rollout.poll():
                return
            if not was_called and all(is_settled(rollout.state, s) for s in rollout.state.services):
                was_called = True
                meanwhile(rollout.state)
                if not rollout.poll():  # A slow node may have used up the timeout.
                    return

    def _prune_versions(self, engine: StackEngine, specs: StackSpecs) -> None:
        """Remove the config and secret versions that no service or stored revision needs."""
        own = [LABEL_VERSION_OF, f"{LABEL_STACK}={self.stack}"]
        existing = {kind: engine.objects(kind, label=own) for kind in FILE_KINDS}
        if all(existing[kind].keys() <= specs.objects[kind].keys() for kind in FILE_KINDS):
            return
        users = [spec for revision in read_revisions(engine, self.stack) for spec in revision.specs.values()]
        users += [raw["Spec"] for raw in engine.objects("service").values()]
        for kind, name in unused_versions(self.stack, existing, users):
            if name not in specs.objects[kind]:
                engine.remove_object(kind, existing[kind][name])
                self.say(self.stack, f"removed unused {kind} {name}")

    def _continue(self, engine: StackEngine) -> None:
        """Enforce the timeout while the CLI runs, and renew the lock, which also detects a lost leader."""
        if self._lock is not None:
            self._lock.renew(engine)
        if self.deadline.passed:
            raise Failed(
                f"`docker stack deploy` timed out after {self.deadline.seconds:g} s. Increase --timeout"
            )


def _recorder(
    source: ComposeFiles | Revision, prepared: Prepared, rollout: Rollout, history: DeploymentHistory
) -> Callable[..., None]:
    """Return a function that records the stack as it is now, given whether it has `converged`."""
    written = set(prepared.order) - set(rollout.waiting)
    # A spec that Swarm has already rolled back does not match the file.
    taken_back = {service.name for service in rollout.state.services if service.update.startswith("rollback")}
    fingerprints = {
        name: known for name, known in fingerprints_of(source).items() if name in written - taken_back
    }
    migrations = {**dict.fromkeys(written, False), **dict.fromkeys(prepared.preview.migrations, True)}
    return partial(
        history.record, rollout.state.specs, fingerprints, migrations, all_written=not rollout.waiting
    )
