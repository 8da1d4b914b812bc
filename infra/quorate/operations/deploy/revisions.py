"""Stores the specs that a stack has had in the swarm itself, so that any operator or pipeline can go back.

`docker service rollback` cannot do that. Swarm remembers one former spec, and every write replaces it: a
drain's, the renewal of a registry's token, and a deploy that is run twice.

A revision is a config that no service uses, so it stays in the managers' Raft log, where the specs are in any
case. It has the stack's label: `docker stack rm` removes it with the networks that its specs name by id.
"""

from __future__ import annotations

import gzip
import json
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.operations.deploy.stack_file import Fingerprints
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, by_path

LABEL_REVISION_OF = "quorate.revision-of"
LABEL_CONVERGED = "quorate.converged"
MOST_REVISIONS = 10


@dataclass(frozen=True)
class Revision:
    """The spec of each service of a stack at one time, by name.

    `converged`: all of them were seen at their counts. `fingerprints`: of the services whose spec was made
    from a file by this command, that file's settings.
    """

    number: int
    specs: Mapping[str, Raw]
    fingerprints: Mapping[str, Fingerprints]
    converged: bool = False
    created: str = ""

    def has(self, specs: Mapping[str, Raw]) -> bool:
        """Says whether the stack is at this revision when it has these specs."""
        return by_path(self.specs) == by_path(specs)


def read_revisions(engine: StackEngine, stack: str) -> list[Revision]:
    """Returns the revisions of a stack, the oldest first."""
    return [revision for revision, _ in _stored(engine, stack)]


def record_revision(
    engine: StackEngine,
    stack: str,
    specs: Mapping[str, Raw],
    fingerprints: Mapping[str, Fingerprints],
    *,
    converged: bool,
) -> Revision:
    """Makes these specs the newest revision unless they are, and removes the oldest. May be repeated."""
    stored = _stored(engine, stack)
    last = stored[-1][0] if stored else Revision(0, {}, {})
    unchanged = {
        name: known
        for name, known in last.fingerprints.items()
        if name in specs and by_path(specs[name]) == by_path(last.specs[name])
    }
    new = Revision(last.number + 1, specs, {**unchanged, **fingerprints}, converged)
    mark = {LABEL_CONVERGED: "true"} if converged else {}
    if stored and last.has(specs) and last.fingerprints == new.fingerprints:
        if converged and not last.converged:
            engine.label_config(stored[-1][1], mark)
        return replace(last, converged=converged or last.converged)
    data = gzip.compress(json.dumps({"specs": specs, "fingerprints": new.fingerprints}).encode())
    labels = {LABEL_STACK: stack, LABEL_REVISION_OF: stack, **mark}
    engine.create_config(f"quorate-revision.{stack}.{new.number}", labels, data)
    # However many deploys fail in a row, the last good one stays.
    good = [revision for revision, _ in stored if revision.converged][-1:]
    for revision, config in stored[: 1 - MOST_REVISIONS]:
        if revision not in good:
            engine.remove_config(config)
    return new


def former_revision(revisions: Sequence[Revision], specs: Mapping[str, Raw]) -> Revision | None:
    """Returns where to go back to from these specs: the newest other revision, a converged one if any is."""
    others = [revision for revision in revisions if not revision.has(specs)]
    return max(others, key=lambda revision: (revision.converged, revision.number), default=None)


def _stored(engine: StackEngine, stack: str) -> list[tuple[Revision, SwarmConfig]]:
    found = []
    for config in engine.configs(LABEL_REVISION_OF, stack):
        try:
            number, content = int(config.name.rpartition(".")[2]), json.loads(gzip.decompress(config.data))
            specs, fingerprints = content["specs"], content["fingerprints"]
        except (OSError, EOFError, zlib.error, ValueError, LookupError, TypeError):
            continue  # somebody else's config with our label
        converged = LABEL_CONVERGED in config.labels
        found.append((Revision(number, specs, fingerprints, converged, f"{config.created[:19]}Z"), config))
    return sorted(found, key=lambda pair: pair[0].number)
