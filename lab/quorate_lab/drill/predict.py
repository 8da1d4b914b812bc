"""List the outages for `quorate lab drill` to simulate, each with its predicted effect on quorum."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations

from quorate.layout import survives, tolerance
from quorate_lab.hosts.states import MANAGER, HostState


@dataclass(frozen=True)
class Loss:
    """An outage of either several zones at once, or one host, given by its instance ID."""

    name: str
    zones: tuple[str, ...]
    host: str | None
    keeps_quorum: bool
    """The prediction. If true, a leader is elected and the service recovers; if false, there is no leader."""

    def takes(self, host: HostState) -> bool:
        """Return whether this outage powers off the given host."""
        return host.zone in self.zones or host.instance_id == self.host


def zone_losses(spread: dict[str, int]) -> Iterator[Loss]:
    """Yield an outage for each zone, then for each pair of zones if the layout tolerates losing two.

    `spread` is the number of managers by zone id.
    """
    yield from _zones_at_once(spread, 1)
    if tolerance(tuple(spread.values())).zones >= 2:
        yield from pair_losses(spread)


def pair_losses(spread: dict[str, int]) -> Iterator[Loss]:
    """Yield an outage for each pair of zones, even if the layout does not tolerate it."""
    yield from _zones_at_once(spread, 2)


def _zones_at_once(spread: dict[str, int], number: int) -> Iterator[Loss]:
    zones, counts = list(spread), tuple(spread.values())
    for lost in combinations(range(len(zones)), number):
        names = tuple(zones[index] for index in lost)
        yield Loss(f"zone {' + '.join(names)}", names, None, survives(counts, lost))


def host_losses(spread: dict[str, int], hosts: Sequence[HostState]) -> Iterator[Loss]:
    """Yield one simulated outage per host, each of which powers off only that host."""
    counts = tuple(spread.values())
    for host in hosts:
        lost = int(host.role == MANAGER)
        name = f"host {host.name} ({host.role})"
        yield Loss(name, (), host.instance_id, survives(counts, nodes_lost=lost))
