"""Add the outages of single hosts to the zone outages that `cluster drill` also predicts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.layout import survives
from quorate.layout.losses import Loss, pair_losses, zone_losses
from quorate_lab.hosts.states import MANAGER, HostState

__all__ = ["Loss", "host_losses", "pair_losses", "zone_losses"]


def host_losses(spread: dict[str, int], hosts: Sequence[HostState]) -> Iterator[Loss]:
    """Yield one simulated outage per host, each of which powers off only that host."""
    counts = tuple(spread.values())
    for host in hosts:
        lost = int(host.role == MANAGER)
        name = f"host {host.name} ({host.role})"
        yield Loss(name, (), host.instance_id, survives(counts, nodes_lost=lost))
