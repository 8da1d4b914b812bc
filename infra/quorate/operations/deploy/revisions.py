"""Store a stack's previous specs in the swarm, so that any operator or pipeline can roll back.

`docker service rollback` is not enough. Swarm keeps one previous spec, and every update replaces it,
including a drain, a registry token renewal or a repeated deployment.

A revision is a config that no service uses, so it stays in the managers' Raft log, which already contains the
specs. It has the stack's label, so `docker stack rm` removes it along with the networks that it refers to.
"""

from __future__ import annotations

import gzip
import json
import zlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from functools import lru_cache
from typing import Any

from quorate.operations.deploy.scaled_counts import as_released
from quorate.operations.deploy.stack_specs import Fingerprints
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, by_path

LABEL_REVISION_OF = "quorate.revision-of"
LABEL_CONVERGED = "quorate.converged"
_LABEL_FINISHED = "quorate.finished"
_LABEL_UNVERIFIED = "quorate.unverified"
_TIMESTAMP_LENGTH = len("YYYY-MM-DDThh:mm:ss")
MAX_REVISIONS = 10
UNSTORED = 0
"""The number of the specs that restart or scale services, which are no release."""


@dataclass(frozen=True)
class Origin:
    """Who deployed a revision, and the commit of its Compose files. Each is empty if it is unknown."""

    deployed_by: str = ""
    commit: str = ""


@dataclass(frozen=True)
class Revision:
    """A snapshot of a stack's service specs, by name.

    `converged` means that all services were seen to converge. `fingerprints` has the file settings of the
    services that this command deployed from a file. `migrations` names those that a rollback must not run.
    `finished` names the other services that were seen to run to completion. `unverified` means that it was
    released to a stopped application or found serving a failing site, and that no release or start of it has
    succeeded since.
    """

    number: int
    specs: Mapping[str, Raw]
    fingerprints: Mapping[str, Fingerprints]
    converged: bool = False
    created: str = ""
    migrations: frozenset[str] = frozenset()
    origin: Origin = Origin()
    finished: frozenset[str] = frozenset()
    unverified: bool = False

    def has(self, specs: Mapping[str, Raw], ignoring: Collection[str] = ()) -> bool:
        """Return whether these specs are this release, apart from the services named in `ignoring`.

        A release stays the same when its services are restarted or scaled.
        """

        def comparable(services: Mapping[str, Raw]) -> object:
            compared = {}
            for name, spec in services.items():
                if name not in ignoring:
                    compared[name] = spec if name in self.migrations else as_released(spec)
            return by_path(compared)

        return comparable(self.specs) == comparable(specs)


def read_revisions(engine: StackEngine, stack: str) -> list[Revision]:
    """Return the revisions of a stack, the oldest first."""
    return [revision for revision, _ in _stored(engine, stack)]


def record_revision(
    engine: StackEngine,
    stack: str,
    specs: Mapping[str, Raw],
    fingerprints: Mapping[str, Fingerprints],
    *,
    converged: bool,
    migrations: Mapping[str, bool] | None = None,
    origin: Origin = Origin(),
    finished: Collection[str] = (),
    unverified: bool = False,
) -> Revision:
    """Store these specs as the latest revision and prune the oldest ones. Idempotent.

    `migrations` says which of the deployed services are migrations. Others remain what they were.
    """
    stored = _stored(engine, stack)
    last = Revision(number=0, specs={}, fingerprints={})
    last_config = None
    if stored:
        last, last_config = stored[-1]
    unchanged = {
        name: digests
        for name, digests in last.fingerprints.items()
        if name in specs and by_path(as_released(specs[name])) == by_path(as_released(last.specs[name]))
    }
    marked = {**dict.fromkeys(last.migrations, True), **(migrations or {})}
    names = frozenset(name for name in specs if marked.get(name))
    new = Revision(
        last.number + 1, specs, {**unchanged, **fingerprints}, converged, migrations=names, origin=origin
    )
    mark = {LABEL_CONVERGED: "true"} if converged else {}
    if finished:
        mark[_LABEL_FINISHED] = " ".join(sorted(finished))
    if unverified:
        mark[_LABEL_UNVERIFIED] = "true"
    has_same_records = last.fingerprints == new.fingerprints and last.migrations == names
    if last_config is not None and has_same_records and by_path(last.specs) == by_path(specs):
        missing_labels = mark.items() - last_config.labels.items()
        if missing_labels:
            engine.label_config(last_config, mark)
        return replace(last, converged=converged or last.converged)
    content = {"specs": specs, "fingerprints": new.fingerprints, "migrations": sorted(names)}
    content |= asdict(origin)
    data = gzip.compress(json.dumps(content).encode())
    labels = {LABEL_STACK: stack, LABEL_REVISION_OF: stack, **mark}
    engine.create_config(f"quorate-revision.{stack}.{new.number}", labels, data)
    # Keep the last good revision, however many deployments fail.
    good = [revision for revision, _ in stored if revision.converged]
    verified = [revision for revision in good if not revision.unverified]
    kept = MAX_REVISIONS - 1  # The new revision counts too.
    for revision, config in stored[:-kept]:
        if revision not in (*good[-1:], *verified[-1:]):
            engine.remove_config(config)
    return new


def mark_finished(engine: StackEngine, stack: str, number: int, names: Collection[str]) -> None:
    """Record the services of a revision that have run to completion since its deployment."""
    for revision, config in _stored(engine, stack):
        if revision.number == number:
            engine.label_config(config, {_LABEL_FINISHED: " ".join(sorted(names))})


def mark_unverified(engine: StackEngine, stack: str) -> None:
    """Record that the latest revision has not run, unless it repeats a release that has."""
    stored = _stored(engine, stack)
    latest, config = stored[-1]
    verified = (revision for revision, _ in stored if revision.converged and not revision.unverified)
    if not any(revision.has(latest.specs, ignoring=latest.migrations) for revision in verified):
        engine.label_config(config, {_LABEL_UNVERIFIED: "true"})


def mark_verified(engine: StackEngine, stack: str) -> None:
    """Record that the stack's present release has started successfully."""
    for revision, config in _stored(engine, stack):
        if revision.unverified and revision.has(engine.stack(stack).specs, ignoring=revision.migrations):
            engine.label_config(config, {_LABEL_UNVERIFIED: "false"})


def former_revision(revisions: Sequence[Revision], specs: Mapping[str, Raw]) -> Revision | None:
    """Return the rollback target: the latest different revision that has converged."""
    latest_first = sorted(revisions, key=lambda revision: revision.number, reverse=True)
    return next((other for other in latest_first if other.converged and not other.has(specs)), None)


def with_later_migrations(revision: Revision, revisions: Sequence[Revision]) -> Revision:
    """Add the services that were declared to be migrations only after this revision."""
    newer = [other for other in revisions if other.number >= revision.number]
    later = {name for other in newer for name in other.migrations}
    return replace(revision, migrations=revision.migrations | (later & revision.specs.keys()))


@lru_cache(maxsize=2 * MAX_REVISIONS)
def _decode(data: bytes) -> Any:
    return json.loads(gzip.decompress(data))


def _stored(engine: StackEngine, stack: str) -> list[tuple[Revision, SwarmConfig]]:
    """Return each revision with the config that stores it, sorted by revision number."""
    stored = []
    for config in engine.configs(LABEL_REVISION_OF, stack):
        try:
            _, _, suffix = config.name.rpartition(".")
            number = int(suffix)
            content = _decode(config.data)
            specs = content["specs"]
            fingerprints = content["fingerprints"]
            migrations = frozenset(content.get("migrations", ()))
            origin = Origin(str(content.get("deployed_by", "")), str(content.get("commit", "")))
        except (OSError, EOFError, zlib.error, ValueError, LookupError, TypeError):
            continue  # an unrelated config with the same label
        converged = LABEL_CONVERGED in config.labels
        created = f"{config.created[:_TIMESTAMP_LENGTH]}Z"
        finished = frozenset(config.labels.get(_LABEL_FINISHED, "").split())
        unverified = config.labels.get(_LABEL_UNVERIFIED) == "true"
        revision = Revision(
            number, specs, fingerprints, converged, created, migrations, origin, finished, unverified
        )
        stored.append((revision, config))
    return sorted(stored, key=lambda pair: pair[0].number)
