"""How a copy differs from the live data, in a form that databases and volumes share."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from quorate.deploy.findings import Finding

EMPTY_SOURCE = "empty-source"
_NAMES_IN_A_LIST = 5


@dataclass(frozen=True)
class Comparison:
    """The result for one store. Each of its `hazards` needs --allow."""

    differences: Sequence[str] = ()
    hazards: Sequence[Finding] = ()
    target: str = ""
    """Names the database that is replaced, and the server's others."""
    opener: Sequence[str] = ()
    """The arguments of a `quorate` command that opens the copy."""


def changes(subject: str, live: Mapping[str, object], copy: Mapping[str, object]) -> Iterator[str]:
    """Yield one line unless both sides are equal. It has only their keys, because a value may be secret."""
    groups = {
        "removes": live.keys() - copy.keys(),
        "adds": copy.keys() - live.keys(),
        "changes": {name for name in live.keys() & copy.keys() if live[name] != copy[name]},
    }
    if parts := [f"{verb} {abridged(sorted(names))}" for verb, names in groups.items() if names]:
        yield f"{subject}: {'; '.join(parts)}"


def abridged(names: Collection[str], separator: str = ", ", total: int = 0) -> str:
    """`total` is the length of a list of which `names` is only the start."""
    shown = separator.join(list(names)[:_NAMES_IN_A_LIST])
    hidden = (total or len(names)) - _NAMES_IN_A_LIST
    return f"{shown} and {hidden:,} more" if hidden > 0 else shown
