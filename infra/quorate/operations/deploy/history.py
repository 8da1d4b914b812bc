"""Record a deployment in the stack's revisions and its log, and choose the release to roll back to.

Healthy services alone do not make a release: a deployment that stopped halfway leaves a mix of two. Each
deployment therefore logs its start before its first write, and the next one trusts the stack only if the log
shows that all services were written.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from quorate.operations.deploy.follow.convergence import has_converged
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.revisions import (
    Origin,
    Revision,
    former_revision,
    read_revisions,
    record_revision,
)
from quorate.operations.deploy.stack_specs import Fingerprints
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
    `content`, `serving` and `strict` are as in `LogEntry`.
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

    def begin(self, before: StackState, migrations: Collection[str]) -> None:
        """Store the current specs and log the start. Call it before changing anything."""
        if before.services:
            revisions = self.ask(partial(read_revisions, stack=self.stack))
            entries = self.ask(partial(read_log, stack=self.stack))
            last = entries[-1] if entries else None
            # The release of an application has already recorded what is serving.
            is_application = bool(self.content)
            converged = not is_application and _is_release(before, revisions, last, migrations)
            # If the deployment is interrupted, no other revision tells a rollback of a new migration.
            record = partial(
                record_revision,
                stack=self.stack,
                specs=before.specs,
                fingerprints={},
                converged=converged,
                migrations=dict.fromkeys(migrations, True),
            )
            self.ask(record)
            revisions = self.ask(partial(read_revisions, stack=self.stack))
            self.former = former_revision(revisions, specs={})
        self.ask(partial(self.log, stage=Stage.STARTED))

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
        """Append an entry to the stack's log. Idempotent."""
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
        )
        config = _find_log(engine, self.stack)
        entries = {LABEL_LOG_ENTRIES: write_entries([*_entries(config), entry])}
        if config:
            engine.label_config(config, entries)
        else:
            labels = {LABEL_STACK: self.stack, LABEL_LOG: "true", **entries}
            engine.create_config(_log_name(self.stack), labels, self.stack.encode())


def read_log(engine: StackEngine, stack: str) -> list[LogEntry]:
    """Return the latest entries of a stack's log, the oldest first."""
    return _entries(_find_log(engine, stack))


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
