"""Manager groups retain instances whose termination was not approved, and the steward terminates them."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from .traces import new_world
from .world import World

HOOK_SECONDS = 900.0


@pytest.fixture
def world() -> Iterator[World]:
    """Yield a healthy cluster of three managers and a worker."""
    made = new_world({"layout": (1, 1, 1), "workers": 1, "retain": True})
    try:
        made.do(do="launch")
        made.do(do="expect whole")
        yield made
    finally:
        made.close()


def retained(world: World) -> list[str]:
    return [
        instance.id
        for instance in world.cloud.instances.values()
        if instance.lifecycle == "Terminating:Retained"
    ]


def test_managers_stopped_past_their_hook_timeout_return_and_are_then_replaced(
    world: World,
) -> None:
    before = set(world.cloud.instances)
    world.do(do="stop all")
    world.do(do="wait", seconds=HOOK_SECONDS + 100)
    assert len(retained(world)) == 3
    world.do(do="start all")
    world.do(do="expect whole")
    assert len(world.swarms) == 1
    assert retained(world) == []
    assert not before & {node.instance for node in world.swarms["s1"].nodes.values()}


@pytest.mark.parametrize(
    "order",
    [("manager", "worker"), pytest.param(("worker", "manager"), marks=pytest.mark.slow)],
    ids="-".join,
)
def test_a_cluster_with_a_leader_can_be_destroyed_although_aws_retains_its_managers(
    world: World, order: tuple[str, ...]
) -> None:
    """The managers return, and the cluster is destroyed before their successors have joined."""
    world.do(do="stop all")
    world.do(do="wait", seconds=HOOK_SECONDS + 100)
    world.do(do="image", image="no agent")
    world.do(do="start all")
    world.do(do="wait", seconds=1.0)
    assert retained(world)
    for what in order:
        world.do(do="close", what=what)
        world.do(do="wait", seconds=10.0)
    world.do(do="wait", seconds=60.0)
    assert world.troubles() == []


@pytest.mark.slow
@pytest.mark.parametrize("image", ["engine fails", "no agent"])
def test_repeated_launches_of_a_broken_image_leave_no_retained_instance(world: World, image: str) -> None:
    groups = [group for group in world.cloud.groups.values() if group.role == "manager"]
    before = sum(group.launched for group in groups)
    world.do(do="image", image=image)
    for slot in world.slots:
        world.do(do="end in order", where=slot)
    while any(group.launched < 11 for group in groups):
        world.do(do="wait", seconds=100)
        assert retained(world) == []
        assert world.clock.now < 20_000, before
    assert len(world.swarms["s1"].members()) == 3


@pytest.mark.slow
def test_successors_that_time_out_while_all_managers_are_stopped_are_not_retained(world: World) -> None:
    """AWS lets a launch hook wait for 100 timeouts, here two, and then replaces the new instances."""
    world.cloud.timeouts = 2
    old = set(world.cloud.instances)
    world.do(do="stop all")
    world.do(do="wait", seconds=5000)
    assert all(group.launched > 3 for group in world.cloud.groups.values() if group.role == "manager")
    assert set(retained(world)) <= old
    world.do(do="start all")
    world.do(do="expect whole")
    assert (len(world.swarms), retained(world)) == (1, [])


@pytest.mark.slow
def test_a_broken_image_leaves_no_retained_instance_before_the_first_leader() -> None:
    world = new_world({"layout": (1, 1, 1), "workers": 0, "retain": True})
    try:
        world.do(do="image", image="engine fails")
        world.do(do="launch")
        while any(group.launched < 10 for group in world.cloud.groups.values() if group.role == "manager"):
            world.do(do="wait", seconds=100)
            assert retained(world) == []
            assert world.clock.now < 20_000
    finally:
        world.close()
