"""A revision, and what it records about its deployment. revisions.py stores it."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from dataclasses import asdict, dataclass, field

from quorate.contract.codec import convert, without_control_characters
from quorate.deploy.scaled_counts import as_released
from quorate.deploy.stack_specs import Fingerprints
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_IMAGE, by_path

LABEL_FACTS = "quorate.facts"
"""The facts, as JSON. Unlike a config's content, a label can change. Older versions preserve it."""


@dataclass(frozen=True, kw_only=True)
class RevisionFacts:
    """A revision's result, its place among the releases, and its source.

    A release is identified by the number of its first revision, even after that one is pruned. A rollback, a
    restore and a database switch store a release again, with the same facts except `result` and `restores`.
    """

    result: str = ""
    """The `Stage` at which the deployment ended without converging. A killed one has none."""
    restores: int = 0
    """The revision that the deployment rolled back to, or 0."""
    release: int = 0
    """It is 0 in a revision that is not stored yet, or that an older version has stored."""
    previous: int = 0
    """The good release that this one replaced, or 0."""
    is_manual: bool = False
    """True if the specs were changed outside a deployment."""
    released_by: str = ""
    """Who last deployed its files. A deployment that changes nothing updates this and the fields below."""
    commit: str = ""
    """The commit of the built images."""
    checkout: str = ""
    """The commit of the files. It differs from `commit` after --no-build."""
    build_variables: dict[str, str] | None = None
    """A digest of each variable that the build used, or a secret's version, or None if they are unknown."""
    images: dict[str, str] | None = None
    """The digest of the image that the build gave each service, or None if they are unknown."""

    def as_labels(self) -> dict[str, str]:
        return {LABEL_FACTS: json.dumps(asdict(self), sort_keys=True)}


NO_FACTS = RevisionFacts()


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
    succeeded since. `is_observed` means that a later command found these specs running and stored them.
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
    is_observed: bool = False
    facts: RevisionFacts = NO_FACTS
    digests: Mapping[str, str] = field(default_factory=dict)
    """For services with a bare tag, the digest that their tasks ran until a deployment replaced it."""

    @property
    def is_good(self) -> bool:
        """True if a rollback may choose it."""
        return self.converged and not self.unverified

    def has(self, specs: Mapping[str, Raw], ignoring: Collection[str] = ()) -> bool:
        """Return whether these specs are this release, apart from the services named in `ignoring`.

        A release stays the same when its services are restarted or scaled.
        """

        def comparable(services: Mapping[str, Raw]) -> object:
            compared = {}
            for name, spec in services.items():
                if name not in ignoring:
                    compared[name] = (
                        spec if name in self.migrations else _without_named_digest(as_released(spec))
                    )
            return by_path(compared)

        return comparable(self.specs) == comparable(specs)


def _without_named_digest(spec: Raw) -> Raw:
    """From its second release on, a database relay also has its image's digest in this label."""
    labels = spec.get("Labels") or {}
    name, _, _ = labels.get(LABEL_IMAGE, "").partition("@")
    return {**spec, "Labels": {**labels, LABEL_IMAGE: name}}


def read_facts(text: str) -> RevisionFacts:
    """Parse the label. A missing or invalid one has no facts."""
    try:
        return convert(without_control_characters(json.loads(text)), RevisionFacts)
    except (ValueError, RecursionError):
        return NO_FACTS
