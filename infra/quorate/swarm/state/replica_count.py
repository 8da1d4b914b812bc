"""The replica count that a service's owner has set, as opposed to a temporary one."""

from __future__ import annotations

from quorate.swarm.state.reduced_count import intended_count
from quorate.swarm.state.services import SwarmService


def configured_count(service: SwarmService) -> int | None:
    """Return the count without a reduction or a rebalance's extra replica, or None if not replicated."""
    own = service.own_count
    return own if own is not None and service.replicas == own + 1 else intended_count(service)
