"""Deploy a stack: lock it, preview, record the current revision, update, and wait for the tasks.

Every step is idempotent, so a deployment can resume after an interruption or a leader change.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from tempfile import NamedTemporaryFile
from typing import TypeVar

from quorate.errors import Failed, QuorateError, UsageError
from quorate.operations.deploy.compose import stack_deploy
from quorate.operations.deploy.convergence import Convergence, ServiceProgress, found_whole
from quorate.operations.deploy.data_warnings import data_warnings
from quorate.operations.deploy.deploy_lock import DeployLock
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.preview import DeployPreview, change_by_file, change_by_spec, preview
from quorate.operations.deploy.replica_counts import present_counts
from quorate.operations.deploy.revisions import Revision, former_revision, read_revisions, record_revision
from quorate.operations.deploy.stack_file import FileService, Fingerprints, counts_file
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import HALTED
from quorate.swarm.state.stacks import StackState, by_path

T = TypeVar("T")

LOOKS = Backoff(first=0.5, most=1.5)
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

    def check(self) -> None:
        """Compute the preview without changing anything."""
        source, now = self._read_source(), self._look()
        self._preview(self._keep_counts(source, now), now, ask_registries=True)

    def run(self, approve: Callable[[DeployPreview], None]) -> None:
        """Deploy unless `approve` raises. Return when no service is converging, or on timeout."""
        lock = DeployLock(self.stack)
        try:
            self._wait_for_lock(lock)
            before = self._wait_for_moves()
            source = self._keep_counts(self._read_source(), before)
            self._preview(source, before, ask_registries=False)
            if self.outcome.preview is not None:
                approve(self.outcome.preview)
            self._record_before(before)
            names, fingerprints = self._write(source)
            written = self._look()
            if self.outcome.preview is None:
                # An old docker CLI cannot print the file, so the specs are known only now.
                for warning in data_warnings(written.specs.values()):
                    self.say("warning", warning)
            # A spec that Swarm has already rolled back does not match the file.
            taken_back = {one.name for one in written.services if one.update.startswith("rollback")}
            fingerprints = {name: known for name, known in fingerprints.items() if name not in taken_back}
            self._record_after(written, fingerprints, converged=False)
            self._follow(Convergence(names, before, written))
            if all(one.state == "converged" for one in self.outcome.services):
                self._record_after(written, fingerprints, converged=True)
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
        for _ in LOOKS.rounds(self.deadline):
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
        looks: list[StackState] = []

        def moving() -> str | None:
            looks[:] = [self._look()]
            # A paused move never finishes on its own, and the new spec may fix it.
            names = [one.name for one in looks[0].services if one.touched and one.update not in HALTED]
            return f"the steward to finish moving tasks of {', '.join(names)}" if names else None

        self._wait(moving)
        return looks[0]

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

    def _keep_counts(self, source: ComposeFiles | Revision, now: StackState) -> ComposeFiles | Revision:
        """Return the source with the current replica counts of autoscaled services."""
        if isinstance(source, Revision):
            labels = {name: spec.get("Labels") or {} for name, spec in source.specs.items()}
        else:
            labels = {name: one.labels for name, one in (source.services or {}).items()}
        counts = present_counts(labels, now.specs, time.time())
        for name, count in counts.items():
            self.say(name, f"keeping the autoscaled replica count of {count}")
        return _with_counts(source, counts) if counts else source

    def _preview(self, source: ComposeFiles | Revision, before: StackState, *, ask_registries: bool) -> None:
        specs = before.specs
        if isinstance(source, Revision):
            wanted = source.specs
            warnings = data_warnings(wanted.values())
            arriving = [read_service({"ID": name, "Spec": spec}) for name, spec in wanted.items()]
            changes = [change_by_spec(spec, specs.get(name)) for name, spec in sorted(wanted.items())]
        elif (services := source.services) is not None:
            last = next(reversed(self._ask(partial(read_revisions, stack=self.stack))), None)
            images = {one.image for name, one in services.items() if ask_registries and name in specs}
            digests = {image: self._ask(partial(StackEngine.digest, image=image)) for image in images}
            warnings = data_warnings(one.storage for one in services.values())
            arriving = [one.demands for one in services.values()]
            changes = [
                change_by_file(one, specs.get(name), last, digests.get(one.image))
                for name, one in sorted(services.items())
            ]
        else:
            return
        for _ in LOOKS.rounds(Deadline(REGISTRATION_SECONDS)):
            if all(node.state != "unknown" for node in self._ask(StackEngine.nodes)):
                break
        now = self._ask(StackEngine.occupancy)
        found = preview(now, arriving, changes, prune=self.prune, stack=list(specs))
        self.outcome.preview = replace(found, warnings=warnings)

    def _record_before(self, before: StackState) -> None:
        """Store the current specs and select the rollback revision, before changing anything."""
        self.outcome.new_stack = not before.services
        if before.services:
            converged = found_whole(before)
            self._ask(
                lambda engine: record_revision(engine, self.stack, before.specs, {}, converged=converged)
            )
            self.outcome.former = former_revision(self._ask(partial(read_revisions, stack=self.stack)), {})
            changes = self.outcome.preview.changes if self.outcome.preview else ()
            self.outcome.added = any(change.action == "create" for change in changes)

    def _write(self, source: ComposeFiles | Revision) -> tuple[Sequence[str], Mapping[str, Fingerprints]]:
        """Update all services. Return their names and the file settings that each was built from."""
        self.outcome.written = True
        if isinstance(source, Revision):
            self._ask(partial(_restore, stack=self.stack, revision=source, prune=self.prune))
            return list(source.specs), source.fingerprints
        files = source
        options = ["--prune"] * self.prune + ["--with-registry-auth"] * files.with_registry_auth

        def deploy(engine: StackEngine) -> list[str]:
            with NamedTemporaryFile("w", prefix="quorate-counts-", suffix=".yaml") as counts:
                print(counts_file(self.stack, files.version, files.counts), file=counts, flush=True)
                names = [*files.names, counts.name] if files.counts else files.names
                go_on = partial(self._go_on, engine)
                return stack_deploy(self.leader.docker_host, self.stack, names, options, go_on)

        for warning in self._ask(deploy):
            self.say(self.stack, warning)
        if files.services is None:
            return list(self._look().specs), {}
        return list(files.services), {name: one.fingerprints for name, one in files.services.items()}

    def _go_on(self, engine: StackEngine) -> None:
        """Enforce the timeout while the CLI runs, and renew the lock, which also detects a lost leader."""
        assert self._lock is not None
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
        said: dict[str, str] = {}
        for _ in LOOKS.rounds(self.deadline):
            self.outcome.services = convergence.look(self._look(), time.monotonic())
            for one in self.outcome.services:
                if said.get(one.service) != (text := progress_text(one)):
                    said[one.service] = text
                    self.say(one.service, text)
            if all(one.state != "converging" for one in self.outcome.services):
                return


def progress_text(progress: ServiceProgress) -> str:
    """Describe a service's progress, including any failed task and its error."""
    parts = [f"{progress.ready} of {progress.wanted} tasks"]
    if progress.state == "converged":
        parts.append("converged")
    if task := progress.task:
        parts.append(f"task {task.name} ({task.id:.12}){task.node and f' on {task.node}'}: {task.error}")
    return "; ".join([*parts, progress.reason] if progress.reason else parts)


def _with_counts(source: ComposeFiles | Revision, counts: Mapping[str, int]) -> ComposeFiles | Revision:
    if isinstance(source, Revision):
        specs = {
            name: {**source.specs[name], "Mode": {"Replicated": {"Replicas": count}}}
            for name, count in counts.items()
        }
        return replace(source, specs={**source.specs, **specs})
    services = {
        name: replace(one, demands=replace(one.demands, replicas=counts.get(name, one.demands.replicas)))
        for name, one in (source.services or {}).items()
    }
    return replace(source, services=services, counts=counts)


def _restore(engine: StackEngine, stack: str, revision: Revision, prune: bool) -> None:
    """Apply a revision's specs. Unchanged services are skipped, because a job would run again."""
    living = {service.name: service for service in engine.stack(stack).services}
    # Remove services first, because they may hold a port that a restored service needs.
    for name in sorted(set(living) - set(revision.specs)) if prune else ():
        engine.remove_service(living[name].id)
    for name, spec in revision.specs.items():
        service = living.get(name)
        if service is None:
            engine.create_service(spec)
        elif (
            by_path(service.spec) != by_path(spec)
            or service.update in HALTED
            or service.update.startswith("rollback")
        ):
            engine.update_service(service, spec)
