"""Record a deployment in the stack's revisions and its log, and choose the release to roll back to.

Healthy services alone do not make a release: a deployment that stopped halfway leaves a mix of two. Each
deployment therefore logs its start before its first write, and the next one trusts the stack only if the log
shows that all services were written.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.client.access.leader_calls import Ask
from quorate.deploy.follow.convergence import has_converged
from quorate.deploy.revisions.lineage import attributed
from quorate.deploy.revisions.revision import NO_FACTS, RevisionFacts
from quorate.deploy.revisions.store import (
    UNSTORED,
    Origin,
    Revision,
    former_revision,
    mark_ended,
    read_revisions,
    record_revision,
    store_logged_facts,
)
from quorate.deploy.stack_specs import Fingerprints, container_of
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig
from quorate.swarm.state.deployments import (
    LABEL_LOG,
    LABEL_LOG_ENTRIES,
    LogEntry,
    Stage,
    read_entries,
    write_entries,
)
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, StackState, by_path


@dataclass
class DeploymentHistory:
    """The records of one deployment. `restores` is the revision that it rolls back to, or 0.

    `revision` is the number of the last one that it has stored, and `former` the release to roll back to.
    `content`, `serving` and `strict` are as in `LogEntry`. A rollback takes its `facts` from its target.
    """

    ask: Ask
    stack: str
    origin: Origin
    restores: int = 0
    revision: int = 0
    former: Revision | None = None
    _id: str = field(default_factory=lambda: secrets.token_hex(6))
    content: str = ""
    serving: int = 0
    strict: tuple[str, ...] = ()
    facts: RevisionFacts = NO_FACTS

    def begin(self, before: StackState, migrations: Collection[str]) -> None:
        """Store the current specs and log the start. Call it before changing anything."""
        if before.services or self.restores:
            entries = self.ask(partial(read_log, stack=self.stack))
            revisions = self.ask(partial(store_logged_facts, stack=self.stack, log=entries))
            for target in revisions:
                if target.number == self.restores:
                    self.facts = replace(target.facts, result="", restores=target.number)
            if before.services:
                self._store_present(before, migrations, revisions, entries)
                revisions = self.ask(partial(read_revisions, stack=self.stack))
                self.former = former_revision(revisions, specs={})
        self.ask(partial(self.log, stage=Stage.STARTED))

    def _store_present(
        self,
        before: StackState,
        migrations: Collection[str],
        revisions: Sequence[Revision],
        log: Sequence[LogEntry],
    ) -> None:
        one_shots = frozenset(migrations).union(revisions[-1].migrations if revisions else ())
        present = attributed(Revision(UNSTORED, before.specs, {}, migrations=one_shots), revisions, log)
        # The release of an application has already recorded what is serving.
        is_application = bool(self.content)
        if is_application and not _affects_rollbacks(present, revisions):
            return
        last = log[-1] if log else None
        record = partial(
            record_revision,
            stack=self.stack,
            specs=before.specs,
            fingerprints={},
            converged=not is_application and _is_release(before, revisions, last, migrations),
            migrations=dict.fromkeys(migrations, True),
            origin=present.origin if is_application else Origin(),
            facts=present.facts,
            is_observed=True,
        )
        self.ask(record)

    def record(
        self,
        specs: Mapping[str, Raw],
        fingerprints: Mapping[str, Fingerprints],
        migrations: Mapping[str, bool],
        *,
        converged: bool,
        all_written: bool,
        finished: Collection[str] = (),
    ) -> None:
        """Store the specs that the deployment has written."""
        record = partial(
            record_revision,
            stack=self.stack,
            specs=specs,
            fingerprints=fingerprints,
            converged=converged,
            migrations=migrations,
            origin=self.origin,
            finished=finished,
            facts=self.facts,
            serving=self.serving,
        )
        revision = self.ask(record)
        if self.revision == revision.number:
            return  # It has only been marked as converged.
        self.revision = revision.number
        # A deployment that has stopped early may have left the last release as it was. Never skip that one.
        revisions = self.ask(partial(read_revisions, stack=self.stack))
        former = former_revision(revisions, specs if all_written else {})
        # A rollback skips migrations, so it would change nothing if only they differ.
        if former and former.has(specs, ignoring=revision.migrations):
            former = None
        self.former = former

    def log(self, engine: StackEngine, stage: Stage, *, all_written: bool = False) -> None:
        """Append an entry to the stack's log, and record a bad ending in the revision. Idempotent."""
        entry = LogEntry(
            id=f"{self._id}-{stage}",
            at=time.time(),
            stage=stage,
            deployed_by=self.origin.deployed_by,
            commit=self.origin.commit,
            revision=self.revision,
            restores=self.restores,
            all_written=all_written,
            content=self.content,
            serving=self.serving,
            strict=() if stage is Stage.CONVERGED else self.strict,
            checkout=self.facts.checkout,
        )
        config = _find_log(engine, self.stack)
        entries = {LABEL_LOG_ENTRIES: write_entries([*_entries(config), entry])}
        if config:
            engine.label_config(config, entries)
        else:
            labels = {LABEL_STACK: self.stack, LABEL_LOG: "true", **entries}
            engine.create_config(_log_name(self.stack), labels, self.stack.encode())
        if self.revision and stage is not Stage.CONVERGED:
            mark_ended(engine, self.stack, self.revision, stage)


def read_log(engine: StackEngine, stack: str) -> list[LogEntry]:
    """Return the latest entries of a stack's log, the oldest first."""
    return _entries(_find_log(engine, stack))


def _affects_rollbacks(present: Revision, revisions: Sequence[Revision]) -> bool:
    """Return whether a rollback would need these specs if the deployment were interrupted.

    It must not run a service that has become a migration, and must know each image that had a volume.
    """
    stored = (item for revision in revisions for item in revision.specs.items())
    known = {(name, container_of(spec).get("Image")) for name, spec in stored}
    servers = present.specs.keys() - present.migrations
    if any((name, container_of(present.specs[name]).get("Image")) not in known for name in servers):
        return True
    last = revisions[-1] if revisions else present
    return not present.migrations.isdisjoint(last.specs.keys() - last.migrations)


def _is_release(
    state: StackState, revisions: Sequence[Revision], last: LogEntry | None, migrations: Collection[str]
) -> bool:
    """Return whether the stack runs one release as a whole. `last` is the latest entry of its log."""
    if not has_converged(state) or (last and not last.all_written):
        return False
    if not revisions:
        return last is None  # Another tool has deployed it.
    latest = revisions[-1]
    specs = state.specs
    if not latest.converged:
        # It has converged since its deployment ended, unless Swarm has rolled back a part of it.
        rolled_back = any(service.update.startswith("rollback") for service in state.services)
        was_deployed_last = last is not None and last.revision == latest.number
        return was_deployed_last and latest.has(specs) and not rolled_back
    # Changes by hand are part of the release. A changed migration shows that an older client was interrupted.
    return all(
        by_path(specs[name]) == by_path(latest.specs.get(name, {}))
        for name in {*migrations, *latest.migrations} & specs.keys()
    )


def _log_name(stack: str) -> str:
    return f"quorate-deployments.{stack}"


def _find_log(engine: StackEngine, stack: str) -> SwarmConfig | None:
    return next(
        (config for config in engine.configs(LABEL_LOG, "true") if config.name == _log_name(stack)), None
    )


def _entries(config: SwarmConfig | None) -> list[LogEntry]:
    return read_entries(config.labels.get(LABEL_LOG_ENTRIES, "")) if config else []
