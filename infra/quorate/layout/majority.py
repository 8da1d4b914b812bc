"""Quorum size and node fault tolerance.

Raft needs a majority of all members, reachable or not (Ongaro and Ousterhout, "In Search of an
Understandable Consensus Algorithm", section 5.1); Docker's table for Swarm is at
https://docs.docker.com/engine/swarm/admin_guide/#add-manager-nodes-for-fault-tolerance.
"""

from __future__ import annotations

from quorate.layout import bounds
from quorate.layout.bounds import Spread


def quorum(managers: int) -> int:
    """Return the smallest majority of `managers`."""
    return bounds.managers(managers) // 2 + 1


def tolerated_nodes(managers: int) -> int:
    """Return how many of `managers` can fail without losing the quorum."""
    return (bounds.managers(managers) - 1) // 2


def survives(spread: Spread, zones_lost: tuple[int, ...] = (), nodes_lost: int = 0) -> bool:
    """Return whether the quorum survives losing these zones (by index) and `nodes_lost` other managers."""
    lost = sum(spread[zone] for zone in set(zones_lost)) + nodes_lost
    return lost <= tolerated_nodes(sum(spread))
