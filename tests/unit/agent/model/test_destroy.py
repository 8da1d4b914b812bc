"""A destroyed cluster terminates promptly, whatever the order and delay of its group deletions."""

from __future__ import annotations

from itertools import permutations

import pytest

from .traces import heal, new_world

ORDERS = [
    *permutations(("manager", "worker")),
    ("manager-use1-az1-1", "worker", "manager"),
    ("worker", "manager-use1-az4-1", "manager"),
]


@pytest.mark.slow
@pytest.mark.parametrize("delay", [0.0, 1.0, 10.0, 60.0, 400.0])
@pytest.mark.parametrize("order", ORDERS, ids="-".join)
def test_destroying_a_cluster_never_waits_for_a_lifecycle_hook_to_time_out(
    order: tuple[str, ...], delay: float
) -> None:
    """Pulumi deletes groups in parallel, and AWS is slow with each."""
    world = new_world({"layout": (2, 2, 1), "workers": 2})
    try:
        world.do(do="launch")
        world.do(do="expect whole")
        for what in order:
            world.do(do="close", what=what)
            world.do(do="wait", seconds=delay)
        world.do(do="wait", seconds=60.0)
        assert world.troubles() == []
    finally:
        world.close()


@pytest.mark.slow
def test_a_destroy_finishes_within_a_minute_of_load_balancer_deregistration() -> None:
    world = new_world({"layout": (1, 1, 1), "deregistration": 300.0})
    try:
        world.do(do="launch")
        world.do(do="expect whole")
        world.do(do="destroy")
        begun = world.clock.now
        heal(world)
        assert 300.0 <= world.clock.now - begun <= 360.0
    finally:
        world.close()
