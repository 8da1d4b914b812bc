"""List the outages of a drill, each with what `quorate.layout` predicts for it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations

from quorate.layout import survives, tolerance
from quorate_lab.hosts.states import MANAGER, HostState


@dataclass(frozen=True)
class Loss:
    """One outage: whole zones, or one host (its instance id), taken down at once."""

    name: str
    zones: tuple[str, ...]
    host: str | None
    keeps_quorum: bool
    """The prediction: a leader again, and the service back at its count; or no leader."""

    def takes(self, host: HostState) -> bool:
        """Says whether the host has no power in this outage."""
        return host.zone in self.zones or host.instance_id == self.host


def zone_losses(spread: dict[str, int]) -> Iterator[Loss]:
    """Yields every single zone; then every pair, where the layout promises that any two may be lost.

    `spread` is the number of managers by zone id.
    """
    yield from _zones_at_once(spread, 1)
    if tolerance(tuple(spread.values())).zones >= 2:
        yield from pair_losses(spread)


def pair_losses(spread: dict[str, int]) -> Iterator[Loss]:
    """Yields every pair of zones, whatever the layout promises."""
    yield from _zones_at_once(spread, 2)


def _zones_at_once(spread: dict[str, int], number: int) -> Iterator[Loss]:
    zones, counts = list(spread), tuple(spread.values())
    for lost in combinations(range(len(zones)), number):
        names = tuple(zones[index] for index in lost)
        yield Loss(f"zone {' + '.join(names)}", names, None, survives(counts, lost))


def host_losses(spread: dict[str, int], hosts: Sequence[HostState]) -> Iterator[Loss]:
    """Yields every single host."""
    counts = tuple(spread.values())
    for host in hosts:
        lost = int(host.role == MANAGER)
        name = f"host {host.name} ({host.role})"
        yield Loss(name, (), host.instance_id, survives(counts, nodes_lost=lost))
