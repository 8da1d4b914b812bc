"""Decide once, before a release writes anything, what it restores if it fails."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.contract.databases import LABEL_SWITCHING
from quorate.contract.labels import LABEL_PORT
from quorate.deploy.findings import Finding
from quorate.deploy.finished_services import finished_services
from quorate.deploy.history import read_log
from quorate.deploy.revisions.lineage import attributed, with_logged_facts
from quorate.deploy.revisions.store import (
    LABEL_REVISION_OF,
    UNSTORED,
    Revision,
    mark_finished,
    read_revisions,
    record_revision,
    with_later_migrations,
)
from quorate.deploy.scaled_counts import as_released, keep_scaled_count, released_settings
from quorate.deploy.stack_specs import FILE_KINDS, Fingerprints, container_of, referenced
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.pipelining import Request
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.deployments import LABEL_LOG, LogEntry, Stage
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.service_state import RECOVERY_SECONDS, Phase, service_state
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState, by_path

_REPEAT_SECONDS = 3600.0
"""How long the same release continues an unfinished one. After that, its tasks count as serving."""


@dataclass(frozen=True)
class StackHistory:
    """A stack's revisions and its log, the oldest first."""

    revisions: Sequence[Revision]
    log: Sequence[LogEntry]

    @staticmethod
    def listings(stack: str) -> list[Request]:
        labels = (f"{LABEL_REVISION_OF}={stack}", f"{LABEL_LOG}=true")
        return [listing("configs", label=[label]) for label in labels]

    @classmethod
    def read(cls, engine: StackEngine, stack: str) -> StackHistory:
        with engine.snapshot(*cls.listings(stack)):
            log = read_log(engine, stack)
            return cls(with_logged_facts(read_revisions(engine, stack), log), log)

    @property
    def last_good(self) -> Revision | None:
        return next((revision for revision in reversed(self.revisions) if revision.converged), None)

    def find(self, number: int) -> Revision | None:
        for revision in self.revisions:
            if revision.number == number:
                return with_later_migrations(revision, self.revisions)
        return None

    def verified(self, state: StackState) -> set[str]:
        """Name the services that have the spec of the last good release."""
        good = self.last_good.specs if self.last_good else {}
        return {
            name
            for name, spec in state.specs.items()
            if name in good and by_path(as_released(spec)) == by_path(as_released(good[name]))
        }

    def changes_since(self, seen: StackHistory, stack: str) -> list[Finding]:
        """Report a deployment that has come in between. One that was killed may have stored no revision."""
        has_other_revision = _latest_revision(self) != _latest_revision(seen)
        last = self.log[-1] if self.log else None
        has_new_attempt = last is not None and last not in seen.log and last.stage != Stage.CONVERGED
        if not has_other_revision and not has_new_attempt:
            return []
        change = f"{stack} was removed"
        if last:
            user = last.deployed_by or "another user"
            if self.revisions and has_other_revision:
                change = f"{user} deployed revision {self.revisions[-1].number}"
            else:
                change = f"{user} deployed {stack}"
            if last.commit:
                change += f" from commit {last.commit:.8}"
        remedy = "Check that your source includes that change, and deploy again"
        return [Finding("release-changed", stack, f"{change} after this command had started", remedy)]


def _latest_revision(history: StackHistory) -> tuple[int, str] | None:
    """Return the number and the creation time that identify the latest revision."""
    if not history.revisions:
        return None
    latest = history.revisions[-1]
    return latest.number, latest.created


def content_digest(specs: Mapping[str, Raw], fingerprints: Mapping[str, Fingerprints]) -> str:
    """Identify a release by what it asks for, so that a repeated command is recognized."""
    content = {
        name: [
            fingerprints.get(name) or container_of(as_released(spec)),
            container_of(spec).get("Image"),
            [sorted(referenced(spec, kind)) for kind in FILE_KINDS],
        ]
        for name, spec in specs.items()
    }
    return hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()[:16]


def unfinished_attempt(history: StackHistory, content: str, now: float) -> LogEntry | None:
    """Return the last entry of the deployment that this one repeats."""
    if not history.log:
        return None
    last = history.log[-1]
    is_recent = now - last.at < _REPEAT_SECONDS
    if is_recent and last.content == content and last.stage != Stage.CONVERGED:
        return last
    return None


def find_serving(state: StackState, history: StackHistory, now: float, *, responds: bool) -> Revision | None:
    """Return the specs of the tasks that are serving, or None if no release ever has.

    A service that has no such task gets its spec from the last good release. `responds` says whether all
    routes answer below 500.
    """
    good = history.last_good
    specs = state.specs
    observed = {
        service.name: _serving_spec(service, specs[service.name], state, history, now)
        for service in state.services
    }
    serving = {name: spec for name, spec in observed.items() if spec}
    is_public = any(LABEL_PORT in spec["Labels"] for spec in serving.values())
    has_only_failed = good is None and bool(history.revisions)
    is_useful = is_public or serving == specs
    if not observed or (has_only_failed and not is_useful):
        return None
    is_complete = serving == specs and responds and _was_written_whole(specs, history, now)
    substitutes = good.specs if good else specs
    for name in observed.keys() - serving.keys():
        if earlier := substitutes.get(name):
            serving[name] = keep_scaled_count(earlier, specs[name])
    migrations = frozenset(service.name for service in state.services if is_migration(service))
    finished = finished_services(state)
    one_shots = migrations | finished
    found = Revision(
        UNSTORED,
        serving,
        fingerprints={},
        converged=is_complete or bool(good and good.has(serving, ignoring=one_shots)),
        migrations=migrations,
        finished=finished,
        unverified=not _is_verified(serving, history, ignoring=one_shots, responds=responds),
    )
    return attributed(found, history.revisions, history.log)


def _is_verified(
    specs: Mapping[str, Raw], history: StackHistory, *, ignoring: frozenset[str], responds: bool
) -> bool:
    """Return whether the serving specs may become a rollback target.

    After an unverified release, a response proves nothing: its 4xx status has become the site's normal one.
    """
    verified = [revision for revision in history.revisions if revision.is_good]
    if any(revision.has(specs, ignoring=ignoring) for revision in verified):
        return True
    last_verified = verified[-1].number if verified else 0
    later = (revision for revision in history.revisions if revision.number > last_verified)
    return responds and not any(revision.unverified for revision in later)


def store_serving(engine: StackEngine, stack: str, serving: Revision) -> Revision:
    """Return the stored revision of this release, after adding one if there is none. Idempotent."""

    def settings(revision: Revision) -> object:
        ignored = serving.migrations | serving.finished
        return by_path({name: spec for name, spec in revision.specs.items() if name not in ignored})

    history = StackHistory.read(engine, stack)
    for revision in reversed(history.revisions):
        is_same_release = revision is history.last_good or revision.facts.release == serving.facts.release
        if revision.converged and is_same_release and settings(revision) == settings(serving):
            common = serving.finished.intersection(revision.specs)
            unchanged = {
                name
                for name in common
                if container_of(revision.specs[name]) == container_of(serving.specs[name])
            }
            finished = revision.finished | unchanged
            if finished != revision.finished:
                mark_finished(engine, stack, revision.number, finished)
            migrations = revision.migrations | serving.migrations
            return replace(revision, migrations=migrations, finished=finished | serving.finished)
    return store_as_latest(engine, stack, serving)


def store_as_latest(engine: StackEngine, stack: str, serving: Revision) -> Revision:
    """Store the serving specs, even if an earlier revision has them. Idempotent."""
    stored = record_revision(
        engine,
        stack,
        serving.specs,
        fingerprints={},
        converged=serving.converged,
        migrations=dict.fromkeys(serving.migrations, True),
        finished=serving.finished,
        unverified=serving.unverified,
        origin=serving.origin,
        facts=serving.facts,
        is_observed=True,
    )
    return replace(stored, finished=serving.finished, unverified=serving.unverified)


def _serving_spec(
    service: SwarmService, spec: Raw, state: StackState, history: StackHistory, now: float
) -> Raw | None:

    if LABEL_SWITCHING in service.labels or is_held(spec):
        return None
    if is_migration(service) or service.is_job:
        return spec
    if earlier := [task for task in state.serving_tasks(service) if task.id in state.outdated]:
        # Its update is unfinished. Only a revision has the labels that belong to the oldest task.
        template = earlier[0].template
        # Prefer a good revision, and among those the latest.
        best_first = sorted(
            history.revisions, key=lambda revision: (revision.converged, revision.number), reverse=True
        )
        for revision in best_first:
            stored = revision.specs.get(service.name)
            if stored and released_settings(stored["TaskTemplate"]) == released_settings(template):
                return keep_scaled_count(stored, spec)
        return {**spec, "TaskTemplate": {**template, "Placement": spec["TaskTemplate"].get("Placement")}}
    status = service_state(service, state.tasks, now)
    # A slot in a crash loop counts as ready between its crashes, so another one must be ready too.
    required = 2 if status.phase is Phase.CRASH_LOOPING else 1
    if status.healthy or status.ready >= required:
        return spec
    return None


def _was_written_whole(specs: Mapping[str, Raw], history: StackHistory, now: float) -> bool:
    """A deployment that stopped halfway leaves a mix of two releases, and a failed one is known to be bad."""
    if not history.log or history.log[-1].all_written:
        return True
    if now - history.log[-1].at < RECOVERY_SECONDS:
        return False  # No command has watched its tasks.
    latest = history.revisions[-1] if history.revisions else None
    # A deployment stores its revision only after it has written the services.
    if latest is None or not latest.has(specs) or latest.is_observed:
        return False
    return latest.facts.result in {"", Stage.INTERRUPTED}
