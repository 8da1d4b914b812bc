"""An operator's command deletes a disk only with a fresh clearance."""

from types import SimpleNamespace

import pytest

from quorate.cluster.pools import clearance, scale
from quorate.cluster.pools.clearance import Clearance, resize, terminate
from quorate.cluster.pools.group import PoolGroup
from quorate.contract.requests import Request
from quorate.errors import Failed
from quorate.swarm.state.pool_size import PoolSize

from .simulated_pool import ORIGINAL, SimulatedPool


@pytest.fixture
def world(monkeypatch):
    return SimulatedPool(monkeypatch)


@pytest.mark.parametrize("given", [Clearance(frozenset({"i-w2"})), Clearance(frozenset(ORIGINAL), at=0.0)])
def test_a_termination_check_that_is_stale_or_for_other_instances_allows_no_removal(world, given):
    with pytest.raises(Failed, match="i-w1 may hold data"):
        terminate(world.pool, "i-w1", given)
    with pytest.raises(Failed, match="may hold data"):
        resize(world.pool, world.pool.size(), 3, given)
    assert world.pool.writes == []


def test_a_scale_in_suspended_between_terminations_checks_the_nodes_volumes_again(world, monkeypatch):
    end, real = world.pool.end, clearance.time.time

    def end_then_sleep(instance, **options):
        end(instance, **options)
        monkeypatch.setattr(clearance, "time", SimpleNamespace(time=lambda: real() + 3600))
        for other in world.pool.members:
            world.store(other, "rows")

    world.pool.end = end_then_sleep
    with pytest.raises(Failed, match="holds volume rows"):
        world.scale(1)
    assert len(world.pool.members) == 3


def test_scale_out_never_lowers_the_desired_size_which_would_let_aws_choose_a_node(world):
    with pytest.raises(scale.Resized):
        scale.scale_out(world.table, world.pool, 3, Request("", "roll", seconds=20), world.say)
    assert world.pool.writes == []


@pytest.mark.parametrize(("listed", "marked"), [({}, ["i-1"]), ({"i-1": "InService"}, [])])
def test_a_warm_pool_instance_is_not_replaced_once_it_has_entered_service(listed, marked):
    calls = []
    client = SimpleNamespace(set_instance_health=lambda InstanceId, **_: calls.append(InstanceId))
    PoolGroup.replace_warm(SimpleNamespace(size=lambda: PoolSize(1, 0, 2, listed), _client=client), "i-1")
    assert calls == marked
