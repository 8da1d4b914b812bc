"""Workers keep running but cannot reach the managers, and neither can their successors."""

from contextlib import closing

import pytest

from quorate.agent.steward.membership.replacement_brake import ReplacementBrake

from .processes import Violation
from .world import World


@pytest.fixture
def world():
    with closing(World((1, 1, 1), workers=6)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
        world.do(do="wait", seconds=20)
        connected = world.connected
        world.connected = lambda a, b: connected(a, b) and a.user_data.manages == b.user_data.manages
        yield world


@pytest.mark.slow
def test_in_the_fault_model_partitioned_workers_cause_only_one_replacement(world):
    fleet = [instance for instance in world.cloud.instances.values() if "worker" in instance.group]
    world.do(do="wait", seconds=200)
    assert sum(instance.ended for instance in fleet) == 1
    world.do(do="terminate", where="leader")
    world.do(do="wait", seconds=300)
    assert '"replacement-paused"' in world.cloud.table["report"]["document"]["S"]
    del world.connected
    world.do(do="expect whole")
    assert sum(instance.ended for instance in fleet) == 1


def test_the_fault_model_detects_a_steward_that_replaces_workers_without_pausing(world, monkeypatch):
    monkeypatch.setattr(ReplacementBrake, "reason_to_wait", lambda *_: None)
    with pytest.raises(Violation, match="before a successor"):
        world.do(do="wait", seconds=300)
