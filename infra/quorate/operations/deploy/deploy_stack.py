"""Deploy a stack: lock it, preview, record the current revision, update, and wait for the tasks.

Every step is idempotent, so a deployment can resume after an interruption or a leader change.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TypeVar

from quorate.errors import Failed, QuorateError, UsageError
from quorate.operations.deploy.capacity import Offers
from quorate.operations.deploy.content_names import unused_versions, with_content_names
from quorate.operations.deploy.convergence import Convergence, ServiceProgress, has_converged
from quorate.operations.deploy.convert import convert
from quorate.operations.deploy.deploy_lock import DeployLock
from quorate.operations.deploy.durable_zones import StackVolumes, VolumeFacts, has_named_volumes, plan_volumes
from quorate.operations.deploy.jobs import plan_jobs
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.pinning import Pinning, plan_pins
from quorate.operations.deploy.prepare import Prepared, prepare
from quorate.operations.deploy.preview import (
    DeployPreview,
    change_by_spec,
    file_changes,
)
from quorate.operations.deploy.replica_counts import present_counts
from quorate.operations.deploy.revisions import Revision, former_revision, read_revisions, record_revision
from quorate.operations.deploy.stack_file import FileService, Fingerprints
from quorate.operations.deploy.stack_specs import FILE_KINDS, Objects, StackSpecs
from quorate.operations.deploy.write import with_ids, write_objects, write_service
from quorate.placement import Occupancy
from quorate.placement.offers import Offer
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.services import HALTED
from quorate.swarm.state.stacks import StackState, as_written

T = TypeVar("T")

POLLS = Backoff(first=0.25, most=1.5, factor=1.01)
REGISTRATION_SECONDS = 30.0
"""How long nodes may be unknown to a new leader before it marks them as down."""


@dataclass(frozen=True)
class ComposeFiles:
    """The files to deploy. `services` is None if the Docker CLI cannot print them.

    `version` is the Compose format version. `counts` overrides replica counts by service.
    """

    names: Sequence[str]
    services: Mapping[str, FileService] | None
    with_registry_auth: bool = False
    version: str = ""
    counts: Mapping[str, int] = field(default_factory=dict)
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    content_names: bool = False


@dataclass
class DeployOutcome:
    """The result so far. It is updated at each step, so that a failed deployment can report its progress.

    `written` means that a service may have changed. `former` is the rollback revision, and `added` the
    services that a rollback must remove. `new_stack` means that the stack had no services.
    """

    preview: DeployPreview | None = None
    written: bool = False
    revision: int | None = None
    services: Sequence[ServiceProgress] = ()
    former: Revision | None = None
    added: bool = False
    new_stack: bool = False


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
    pools: Offers | None = None
    pinning: Pinning | None = None
    volume_facts: Callable[[], VolumeFacts] = VolumeFacts

    def check(self) -> None:
        """Compute the preview without changing anything."""
        self._prepare(self._read_source(), self._look())

    def run(self, approve: Callable[[DeployPreview], None]) -> None:
        """Deploy unless `approve` raises. Return when no service is converging, or on timeout."""
        lock = DeployLock(self.stack)
        try:
            self._wait_for_lock(lock)
            before = self._wait_for_moves()
            source = self._read_source()
            prepared = self._prepare(source, before)
            found = prepared.preview
            approve(found)
            if found.problems:
                raise Failed(found.problems[0].message)
            self._record_before(before)
            self._write(prepared)
            written = self._look()
            # A spec that Swarm has already rolled back does not match the file.
            taken_back = {
                service.name for service in written.services if service.update.startswith("rollback")
            }
            fingerprints = {
                name: known for name, known in _fingerprints(source).items() if name not in taken_back
            }
            self._record_after(written, fingerprints, converged=False)
            # Swarm schedules in any order, so any service that fits may be the one that needs a new node.
            fitting = set(prepared.order) - {outcome.service for outcome in found.unplaced}
            self._follow(Convergence(prepared.order, before, written, fitting if found.growth else ()))
            if all(progress.state == "converged" for progress in self.outcome.services):
                self._record_after(written, fingerprints, converged=True)
                if self.prune and isinstance(source, ComposeFiles) and source.content_names:
                    self._ask(partial(self._prune_versions, specs=prepared.specs))
        finally:
            with suppress(QuorateError):  # An unreleased lock expires.
                self.leader.ask_once(lock.release)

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

    def _wait_for_lock(self, lock: DeployLock) -> None:
        self._wait(lambda: (holder := self._ask(lock.take)) and f"another deployment by {holder}")
        self._lock = lock

    def _wait_for_moves(self) -> StackState:
        """Wait for drains: updating a moving service would stop old tasks before the new ones run."""
        snapshots: list[StackState] = []

        def moving() -> str | None:
            snapshots[:] = [self._look()]
            # A paused move never finishes on its own, and the new spec may fix it.
            names = [
                service.name
                for service in snapshots[0].services
                if service.touched and service.update not in HALTED
            ]
            return f"the steward to finish moving tasks of {', '.join(names)}" if names else None

        self._wait(moving)
        return snapshots[0]

    def _read_source(self) -> ComposeFiles | Revision:
        if isinstance(self.source, ComposeFiles):
            return self.source
        number = self.source
        revisions = self._ask(partial(read_revisions, stack=self.stack))
        for revision in revisions:
            if revision.number == number:
                return revision
        known = ", ".join(str(revision.number) for revision in revisions) or "none"
        raise UsageError(
            f"{self.stack} has no revision {number} (available: {known}). List them with --revisions"
        )

    def _prepare(self, source: ComposeFiles | Revision, before: StackState) -> Prepared:
        current = before.specs
        specs = StackSpecs(source.specs) if isinstance(source, Revision) else self._convert(source)
        # An older client stores pins in its revisions.
        specs = replace(specs, services={name: as_written(spec) for name, spec in specs.services.items()})
        existing: Objects = {
            kind: self._ask(partial(StackEngine.objects, kind=kind)) if specs.uses(kind) else {}
            for kind in specs.objects
        }
        if isinstance(source, ComposeFiles) and source.content_names:
            specs = self._ask(partial(with_content_names, specs=specs, existing=existing))
        labels = {name: spec.get("Labels") or {} for name, spec in specs.services.items()}
        counts = present_counts(labels, current, time.time())
        for name, count in sorted(counts.items()):
            self.say(name, f"keeping the autoscaled replica count of {count}")
        rollback = isinstance(source, Revision)
        jobs = self._ask(
            partial(plan_jobs, specs=specs.with_counts(counts), before=before, rollback=rollback)
        )
        specs = jobs.specs
        if isinstance(source, Revision):
            changes = [
                change_by_spec(spec, current.get(name)) for name, spec in sorted(specs.services.items())
            ]
        else:
            last = next(reversed(self._ask(partial(read_revisions, stack=self.stack))), None)
            changes = file_changes(specs.services, _fingerprints(source), current, last)
        for _ in POLLS.rounds(Deadline(REGISTRATION_SECONDS)):
            if all(node.state != "unknown" for node in self._ask(StackEngine.nodes)):
                break
        volumes = self._plan_volumes(specs, before)
        specs = replace(specs, services=volumes.constrain(specs.services))
        pins = None
        if self.pinning is not None:
            plan = partial(plan_pins, pinning=self.pinning, before=before, networks=existing["network"])
            pins = self._ask(partial(plan, specs=specs.services))
        check = partial(
            prepare, stack=self.stack, prune=self.prune, pools=self._offers, pins=pins, volumes=volumes
        )
        prepared = self._ask(partial(check, specs=specs, current=current, changes=changes, existing=existing))
        self.outcome.preview = replace(prepared.preview, warnings=(*prepared.preview.warnings, *jobs.notes))
        return replace(prepared, preview=self.outcome.preview, removed=(*prepared.removed, *jobs.recreated))

    def _plan_volumes(self, specs: StackSpecs, before: StackState) -> StackVolumes:
        if not has_named_volumes(specs.services):
            return StackVolumes()
        rollback = not isinstance(self.source, ComposeFiles)
        plan = partial(plan_volumes, facts=self.volume_facts(), prune=self.prune, rollback=rollback)
        return self._ask(partial(plan, specs=specs.services, before=before))

    def _convert(self, files: ComposeFiles) -> StackSpecs:
        options = ["--with-registry-auth"] * files.with_registry_auth
        run = partial(
            convert, stack=self.stack, files=files.names, options=options, variables=files.variables
        )
        specs = self._ask(lambda engine: run(engine, meanwhile=partial(self._continue, engine)))
        for warning in specs.warnings:
            self.say(self.stack, warning)
        return specs.with_counts(files.counts)

    def _offers(self, now: Occupancy) -> Sequence[Offer]:
        try:
            return self.pools(now) if self.pools else ()
        except QuorateError as error:
            self.say("warning", f"the growth of autoscaled pools is not counted: {error}")
            return ()

    def _record_before(self, before: StackState) -> None:
        """Store the current specs and select the rollback revision, before changing anything."""
        self.outcome.new_stack = not before.services
        if before.services:
            converged = has_converged(before)
            self._ask(
                lambda engine: record_revision(engine, self.stack, before.specs, {}, converged=converged)
            )
            self.outcome.former = former_revision(self._ask(partial(read_revisions, stack=self.stack)), {})
            changes = self.outcome.preview.changes if self.outcome.preview else ()
            self.outcome.added = any(change.action == "create" for change in changes)

    def _write(self, prepared: Prepared) -> None:
        self.outcome.written = True
        specs = prepared.specs
        # Remove services first, because they may hold a port that another service needs.
        for service_id in prepared.removed:
            self._ask(partial(StackEngine.remove_service, service_id=service_id))
        ids = {
            kind: self._ask(partial(write_objects, kind=kind, specs=objects))
            for kind, objects in specs.objects.items()
            if specs.uses(kind)
        }
        write = partial(write_service, skip_unchanged=not isinstance(self.source, ComposeFiles))
        for name in prepared.order:
            spec = with_ids(specs.services[name], ids)
            login, keeps_tasks = specs.logins.get(name, ""), name not in prepared.replaced
            for warning in self._ask(partial(write, spec=spec, login=login, keeps_tasks=keeps_tasks)):
                self.say(name, warning)

    def _prune_versions(self, engine: StackEngine, specs: StackSpecs) -> None:
        """Remove the config and secret versions that no service or stored revision needs."""
        existing = {kind: engine.objects(kind) for kind in FILE_KINDS}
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

    def _record_after(
        self, written: StackState, fingerprints: Mapping[str, Fingerprints], *, converged: bool
    ) -> None:
        specs = written.specs
        record = partial(
            record_revision, stack=self.stack, specs=specs, fingerprints=fingerprints, converged=converged
        )
        self.outcome.revision = self._ask(record).number
        former = former_revision(self._ask(partial(read_revisions, stack=self.stack)), specs)
        self.outcome.former = former
        self.outcome.added = former is not None and bool(set(specs) - set(former.specs))

    def _follow(self, convergence: Convergence) -> None:
        shown: dict[str, str] = {}
        for _ in POLLS.rounds(self.deadline):
            self.outcome.services = convergence.look(self._look(), time.monotonic())
            for progress in self.outcome.services:
                if shown.get(progress.service) != (text := progress_text(progress)):
                    shown[progress.service] = text
                    self.say(progress.service, text)
            if all(progress.state != "converging" for progress in self.outcome.services):
                return


def progress_text(progress: ServiceProgress) -> str:
    """Describe a service's progress, including any failed task and its error."""
    parts = [f"{progress.ready} of {progress.wanted} tasks"]
    if progress.state == "converged":
        parts.append("converged")
    if task := progress.task:
        parts.append(f"task {task.name} ({task.id:.12}){task.node and f' on {task.node}'}: {task.error}")
    return "; ".join([*parts, progress.reason] if progress.reason else parts)


def _fingerprints(source: ComposeFiles | Revision) -> Mapping[str, Fingerprints]:
    if isinstance(source, Revision):
        return source.fingerprints
    return {name: file_service.fingerprints for name, file_service in (source.services or {}).items()}
