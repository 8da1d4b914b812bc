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
from dataclasses import asdict, replace
from functools import lru_cache
from typing import Any

from quorate.deploy.revisions.lineage import needed_revisions, placed_after, with_logged_facts
from quorate.deploy.revisions.revision import LABEL_FACTS, NO_FACTS, RevisionFacts, read_facts
from quorate.deploy.revisions.revision import Origin as Origin  # noqa: PLC0414 - exported
from quorate.deploy.revisions.revision import Revision as Revision  # noqa: PLC0414 - exported
from quorate.deploy.scaled_counts import as_released
from quorate.deploy.stack_specs import Fingerprints
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig
from quorate.swarm.state.deployments import LogEntry, Stage
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, by_path

LABEL_REVISION_OF = "quorate.revision-of"
LABEL_CONVERGED = "quorate.converged"
_LABEL_DIGEST = "quorate.digest."
"""Followed by a service's name."""
_LABEL_FINISHED = "quorate.finished"
_LABEL_UNVERIFIED = "quorate.unverified"
_TIMESTAMP_LENGTH = len("YYYY-MM-DDThh:mm:ss")
_NO_ORIGIN = Origin()
MAX_REVISIONS = 10
UNSTORED = 0
"""The number of the specs that restart or scale services, which are no release."""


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
    origin: Origin = _NO_ORIGIN,
    finished: Collection[str] = (),
    unverified: bool = False,
    facts: RevisionFacts = NO_FACTS,
    is_observed: bool = False,
    serving: int = 0,
) -> Revision:
    """Store these specs as the latest revision, unless it has them already. Idempotent.

    `migrations` says which of the deployed services are migrations. Others remain what they were.
    `serving` is the revision that the deployment began with. Old revisions are pruned, except for observed
    specs, which are stored before a rollback has recorded its target.
    """
    stored = _stored(engine, stack)
    revisions = with_logged_facts([revision for revision, _ in stored], log=())
    last = revisions[-1] if revisions else Revision(number=0, specs={}, fingerprints={})
    unchanged = {
        name: digests
        for name, digests in last.fingerprints.items()
        if name in specs and by_path(as_released(specs[name])) == by_path(as_released(last.specs[name]))
    }
    marked = {**dict.fromkeys(last.migrations, True), **(migrations or {})}
    new = Revision(
        last.number + 1,
        specs,
        {**unchanged, **fingerprints},
        converged,
        migrations=frozenset(name for name in specs if marked.get(name)),
        origin=origin,
        is_observed=is_observed,
        facts=facts,
    )
    mark = {LABEL_CONVERGED: "true"} if converged else {}
    if finished:
        mark[_LABEL_FINISHED] = " ".join(sorted(finished))
    if unverified:
        mark[_LABEL_UNVERIFIED] = "true"
    if revisions and _repeats(new, last):
        new = replace(last, converged=converged or last.converged, facts=_repeated_facts(new, last))
        _label(engine, stored[-1][1], mark | new.facts.as_labels())
        revisions.pop()
    else:
        if not facts.release:
            new = replace(new, facts=placed_after(revisions, new, serving))
        labels = {LABEL_STACK: stack, LABEL_REVISION_OF: stack, **mark, **new.facts.as_labels()}
        engine.create_config(f"quorate-revision.{stack}.{new.number}", labels, _encode(new))
    if not is_observed and len(stored) >= MAX_REVISIONS:
        revisions.append(new)
        kept = needed_revisions(revisions, in_use=() if converged else (facts.restores, serving))
        kept.update(revision.number for revision in revisions[-MAX_REVISIONS:])
        for revision, config in stored:
            if revision.number not in kept:
                engine.remove_config(config)
    return new


def _repeats(new: Revision, last: Revision) -> bool:
    """A rollback gets its own revision, unless the latest one already stands for its target."""
    restores = new.facts.restores
    is_released = last.converged and last.facts.release == new.facts.release
    if restores not in {0, last.number, last.facts.restores} and not is_released:
        return False
    has_same_records = last.fingerprints == new.fingerprints and last.migrations == new.migrations
    return has_same_records and by_path(last.specs) == by_path(new.specs)


def _repeated_facts(new: Revision, last: Revision) -> RevisionFacts:
    """Files that change no service still say where the release now comes from."""
    # A deployment that has stopped before its first change has the specs of the last good one too.
    if new.is_observed or new.facts.restores or (last.converged and not new.converged):
        return last.facts
    old = last.facts
    return replace(
        new.facts, result=old.result, restores=old.restores, release=old.release, previous=old.previous
    )


def store_logged_facts(engine: StackEngine, stack: str, log: Sequence[LogEntry]) -> list[Revision]:
    """Label the revisions of older versions before the log forgets them, and return all revisions."""
    stored = _stored(engine, stack)
    revisions = with_logged_facts([revision for revision, _ in stored], log)
    for revision, (_, config) in zip(revisions, stored, strict=True):
        _label(engine, config, revision.facts.as_labels())
    return revisions


def mark_ended(engine: StackEngine, stack: str, number: int, stage: Stage) -> None:
    """Record how a deployment has ended without converging. Interrupting a retry does not undo a failure."""
    for revision, config in _stored(engine, stack):
        keeps_result = revision.converged or (revision.facts.result and stage is Stage.INTERRUPTED)
        if revision.number == number and not keeps_result:
            _label(engine, config, replace(revision.facts, result=stage).as_labels())


def mark_finished(engine: StackEngine, stack: str, number: int, names: Collection[str]) -> None:
    """Record the services of a revision that have run to completion since its deployment."""
    for revision, config in _stored(engine, stack):
        if revision.number == number:
            engine.label_config(config, {_LABEL_FINISHED: " ".join(sorted(names))})


def mark_digests(
    engine: StackEngine, stack: str, specs: Mapping[str, Raw], digests: Mapping[str, str]
) -> None:
    """Record the digests that services with these `specs` run, in the latest revisions that have them."""
    for name, digest in digests.items():
        present = by_path(as_released(specs[name])["TaskTemplate"])
        for revision, config in reversed(_stored(engine, stack)):
            spec = revision.specs.get(name)
            if not spec or name in revision.digests or by_path(as_released(spec)["TaskTemplate"]) != present:
                break
            engine.label_config(config, {f"{_LABEL_DIGEST}{name}": digest})


def mark_unverified(engine: StackEngine, stack: str) -> None:
    """Record that the latest revision has not run, unless it repeats a release that has."""
    stored = _stored(engine, stack)
    latest, config = stored[-1]
    verified = (revision for revision, _ in stored if revision.is_good)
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


def _label(engine: StackEngine, config: SwarmConfig, labels: Mapping[str, str]) -> None:
    if labels.items() - config.labels.items():
        engine.label_config(config, labels)


def _encode(revision: Revision) -> bytes:
    content = {
        "specs": revision.specs,
        "fingerprints": revision.fingerprints,
        "migrations": sorted(revision.migrations),
    }
    # Older versions recognize observed specs by their lack of an origin.
    origin = asdict(revision.origin)
    content |= {"observed": origin} if revision.is_observed else origin
    return gzip.compress(json.dumps(content).encode())


@lru_cache(maxsize=3 * MAX_REVISIONS)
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
            named = dict(content.get("observed", content))
            origin = Origin(str(named.get("deployed_by", "")), str(named.get("commit", "")))
        except (OSError, EOFError, zlib.error, ValueError, LookupError, TypeError):
            continue  # an unrelated config with the same label
        revision = Revision(
            number,
            specs,
            fingerprints,
            converged=LABEL_CONVERGED in config.labels,
            created=f"{config.created[:_TIMESTAMP_LENGTH]}Z",
            migrations=migrations,
            origin=origin,
            finished=frozenset(config.labels.get(_LABEL_FINISHED, "").split()),
            unverified=config.labels.get(_LABEL_UNVERIFIED) == "true",
            is_observed=not content.get("deployed_by"),
            facts=read_facts(config.labels.get(LABEL_FACTS, "")),
            digests={
                key.removeprefix(_LABEL_DIGEST): digest
                for key, digest in config.labels.items()
                if key.startswith(_LABEL_DIGEST)
            },
        )
        stored.append((revision, config))
    return sorted(stored, key=lambda pair: pair[0].number)
