"""Compute how many identical nodes guarantee that a task fits, for any placement of other tasks.

Swarm spreads tasks in no defined service order and never moves one to free capacity, so finding one valid
packing is not enough. Instead, weight each other task by its largest possible contribution to blocking a node
through CPU, memory, a host port or the replica limit. The weights on a blocked node sum to at least 1, so any
node count above the total weight leaves a node available. The result is minimal for a single service.
"""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from math import floor, gcd

from quorate.placement.inputs import NodeInfo, Service


def nodes_needed(service: Service, services: Sequence[Service], node: NodeInfo) -> int | None:
    """Return how many nodes like `node` are sufficient for `service`, which is one of `services`.

    Return None if it can never fit. Global tasks are assumed to be placed first.
    """
    everywhere = [other for other in services if other.replicas is None and other is not service]
    cpus = node.cpus - service.cpus - sum(other.cpus for other in everywhere)
    memory = node.memory - service.memory - sum(other.memory for other in everywhere)
    if min(cpus, memory) < 0 or any(other.host_ports & service.host_ports for other in everywhere):
        return None
    if not service.replicas:
        return 0
    others = [
        (other, count) for other in services if (count := (other.replicas or 0) - (other is service)) > 0
    ]
    too_many_cpus = _least_sum_above(cpus, [other.cpus for other, _ in others])
    too_much_memory = _least_sum_above(memory, [other.memory for other, _ in others])
    closed = Fraction(0)
    for other, count in others:
        shares = (
            Fraction(other.cpus if service.cpus else 0, too_many_cpus),
            Fraction(other.memory if service.memory else 0, too_much_memory),
            Fraction(bool(other.host_ports & service.host_ports)),
            Fraction(1, service.max_per_node) if other is service and service.max_per_node else Fraction(0),
        )
        closed += count * min(Fraction(1), max(shares))
    return floor(closed) + 1


def _least_sum_above(capacity: int, reservations: Sequence[int]) -> int:
    """Return a lower bound for any sum of these reservations that exceeds `room`."""
    step = gcd(*reservations) or 1
    return (capacity // step + 1) * step
