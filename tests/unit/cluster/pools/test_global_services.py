"""A roll keeps the old nodes until the new ones run the global services that were healthy."""

from dataclasses import replace

import pytest

from quorate.errors import Failed

from .global_service_pool import PROXY, TEMPLATE, GlobalServicePool
from .roll_checks import assert_restored, assert_rolled, interrupt_roll, raises_code
from .simulated_pool import ORIGINAL


@pytest.fixture
def world(monkeypatch):
    return GlobalServicePool(monkeypatch)


def test_a_rejected_global_service_task_fails_a_roll_at_once_and_the_old_nodes_stay(world):
    world.new = "rejected"
    with raises_code("task-failed", r"task proxy\.n-w5 .* is rejected on w5 \(the node could not pull proxy"):
        world.roll()
    assert_restored(world)
    assert world.now < 15


@pytest.mark.parametrize(("state", "text"), [("pending", "unsupported platform"), (None, "no task on w5")])
def test_a_global_service_task_that_never_runs_on_a_new_node_makes_a_roll_time_out(world, state, text):
    world.new = state
    with raises_code("timed-out", text):
        world.roll()
    assert_restored(world)


def test_a_global_service_that_was_already_broken_does_not_stop_a_roll(world):
    world.old = world.new = "rejected"
    world.roll()
    assert_rolled(world)


def test_a_roll_does_not_wait_for_a_service_whose_constraints_exclude_the_new_nodes(world):
    template = {**TEMPLATE, "Placement": {"Constraints": ["node.hostname==w1"]}}
    world.service, world.new = replace(PROXY, spec={**PROXY.spec, "TaskTemplate": template}), None
    world.roll()
    assert_rolled(world)


def test_a_resumed_roll_still_fails_if_its_canary_node_rejects_a_global_service(world):
    world.new = "rejected"
    interrupt_roll(world, lambda: "n-w5" in world.swarm.available)
    with raises_code("task-failed"):
        world.roll(resume=True)
    assert_restored(world)


def test_repeated_failing_rolls_cost_a_pool_at_its_max_only_one_node_in_total(world):
    world.new, world.pool.largest = "rejected", 4
    for _ in range(2):
        with raises_code("task-failed"):
            world.roll()
    assert list(world.pool.members) == [*ORIGINAL[1:], "i-w5"]


def test_a_roll_keeps_the_old_nodes_if_a_check_says_nothing_about_global_services(world):
    read = world.table.forecast

    def forecast():
        found = read()
        is_about_new_node = found and not set(found.chosen) <= set(ORIGINAL)
        return replace(found, global_health=None) if is_about_new_node else found

    world.table.forecast = forecast
    with pytest.raises(Failed, match="cannot check the global services"):
        world.roll()
    assert set(ORIGINAL) <= set(world.pool.members)
