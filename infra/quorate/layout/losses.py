"""The outages that a drill simulates, each with its predicted effect on quorum."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import combinations
from typing import Protocol

from quorate.layout.majority import survives
from quorate.layout.survival import tolerance


class _Host(Protocol):
    @property
    def zone(self) -> str: ...
    @property
    def instance_id(self) -> str: ...


@dataclass(frozen=True)
class Loss:
    """An outage of either several zones at once, or one host, given by its instance ID."""

    name: str
    zones: tuple[str, ...]
    host: str | None
    keeps_quorum: bool
    """The prediction. If true, a leader is elected and services recover; if false, there is no leader."""

    def takes(self, host: _Host) -> bool:
        """Return whether this outage includes the given host."""
        return host.zone in self.zones or host.instance_id == self.host


def zone_losses(spread: dict[str, int]) -> Iterator[Loss]:
    """Yield an outage for each zone, then for each pair of zones if the layout tolerates losing two.

    `spread` is the number of managers by zone ID.
    """
    yield from _zones_at_once(spread, 1)
    if tolerance(tuple(spread.values())).zones >= 2:
        yield from pair_losses(spread)


def pair_losses(spread: dict[str, int]) -> Iterator[Loss]:
    """Yield an outage for each pair of zones, even if the layout does not tolerate it."""
    yield from _zones_at_once(spread, 2)


def zone_loss(spread: dict[str, int], *zones: str) -> Loss:
    """Return the outage of these zones, which need not have a manager."""
    lost = tuple(index for index, zone in enumerate(spread) if zone in zones)
    return Loss(f"zone {' + '.join(zones)}", zones, None, survives(tuple(spread.values()), lost))


def _zones_at_once(spread: dict[str, int], number: int) -> Iterator[Loss]:
    return (zone_loss(spread, *zones) for zones in combinations(spread, number))
