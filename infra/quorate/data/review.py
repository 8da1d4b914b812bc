"""Compare a copy with the live data, and decide whether the switch to it needs --allow."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace

from quorate.data.comparison import EMPTY_SOURCE, Comparison
from quorate.data.session import DataSession
from quorate.data.stores import Store
from quorate.errors import Failed
from quorate.swarm.data.record import Copy

OnComparison = Callable[[Store, Comparison], None]


def review(copy: Copy, stores: Iterable[Store], report: OnComparison) -> Copy:
    """Return the copy with its hazards. Data that was live before has none, so a switch can be undone."""
    # The other hazards depend on the source, which only the command that loads it can see.
    codes = set(copy.hazards) - {EMPTY_SOURCE}
    for store in stores:
        comparison = store.compare(copy.name)
        report(store, comparison if copy.is_load else replace(comparison, hazards=()))
        codes.update(hazard.code for hazard in comparison.hazards)
    return replace(copy, hazards=tuple(sorted(codes))) if copy.is_load else copy


def require_allowed(copy: Copy, allowed: Collection[str]) -> None:
    if refused := [code for code in copy.hazards if code not in allowed]:
        raise Failed(
            f"the switch to copy {copy.name} needs {' '.join(_allow_options(refused))}. "
            f"See `quorate docs {refused[0]}`"
        )


def restore_command(session: DataSession, copy: Copy, allowed: Collection[str], *options: str) -> str:
    return session.suggest("data", "restore", copy.name, *_allow_options({*copy.hazards, *allowed}), *options)


def _allow_options(codes: Iterable[str]) -> list[str]:
    return [word for code in sorted(codes) for word in ("--allow", code)]
