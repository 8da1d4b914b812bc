"""`replace` of one worker."""

import pytest

from quorate.cluster.pools.roll import Pace, roll_pool
from quorate.contract.requests import Request

from .simulated_pool import NEW, OLD, SimulatedPool


@pytest.mark.parametrize("launch", [OLD, NEW])
def test_replace_terminates_only_the_named_worker_and_only_after_its_successor_joins(monkeypatch, launch):
    world = SimulatedPool(monkeypatch)
    world.pool.members["i-w3"] = launch
    pace = Pace(bake_seconds=0.0, instances=("i-w3",))
    done = roll_pool(world.table, world.pool, pace, Request("", "roll", seconds=20), world.say)
    assert (done.came, world.pool.writes, world.pool.desired) == (("i-w5",), [5, "i-w3"], 4)
