"""Counts the alike nodes on which a task always finds room, wherever the other tasks stand.

Swarm spreads tasks, in no defined order among services, and never moves one to make room. So a packing that
exists proves nothing. Instead each other task gets the share that it can have in closing one node to this
task, by CPU, memory, a host port or the bound of replicas. The shares on a closed node add up to 1 or more;
with one node more than their sum, one is open. For a single service that is the least number that will do.
"""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from math import floor, gcd

from quorate.placement.inputs import NodeInfo, Service


def nodes_needed(service: Service, services: Sequence[Service], node: NodeInfo) -> int | None:
    """Returns a number of nodes like `node` that is enough for `service`, which is one of `services`.

    None where no number is. The tasks of global services are taken to be on each node before the others.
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


def _least_sum_above(room: int, reservations: Sequence[int]) -> int:
    """Returns a number that every sum of such reservations reaches which is more than `room`."""
    step = gcd(*reservations) or 1
    return (room // step + 1) * step
