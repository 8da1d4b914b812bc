"""A pool roll whose command has stopped sending heartbeats."""

import time
from dataclasses import replace
from threading import Event
from types import SimpleNamespace

import pytest

from quorate.cluster.pools import roll_heartbeat
from quorate.cluster.pools.roll_heartbeat import RollHeartbeat, RollLost
from quorate.contract.pool_rolls import ABANDONED_SECONDS
from quorate.contract.requests import Request
from quorate.errors import Failed, Unknown

from ....sampling import sampled
from .simulated_pool import NEW, ORIGINAL, SimulatedPool


@pytest.fixture
def world(monkeypatch):
    world = SimulatedPool(monkeypatch)
    world.pool.autoscaled = lambda: False
    return world


def left_behind(world, pool, *, abandoned):
    """The world's clock starts at 1000."""
    renewed = 1000 - (ABANDONED_SECONDS if abandoned else 60)
    world.table.record = Request("old", "roll", (pool,), "ana", count=4, renewed=renewed)


@pytest.mark.parametrize("pool", ["general", "batch"])
def test_an_unfinished_recent_roll_blocks_a_new_one_and_says_for_how_long(world, pool):
    left_behind(world, pool, abandoned=False)
    with pytest.raises(Failed, match="stops blocking other work 15 minutes after"):
        world.roll()
    assert not world.pool.writes


@pytest.mark.parametrize(("autoscaled", "size"), [(False, 4), (True, 5)])
def test_an_abandoned_roll_can_still_be_resumed(world, autoscaled, size):
    left_behind(world, "general", abandoned=True)
    world.pool.autoscaled, world.pool.desired = lambda: autoscaled, 5
    world.step(0)
    world.roll(resume=True)
    assert list(world.pool.members.values()) == [NEW] * size and world.table.record is None


@pytest.mark.parametrize("pool", sampled(["general", "batch"], every=2))
def test_a_new_roll_discards_an_abandoned_roll_and_keeps_its_extra_nodes(world, pool):
    left_behind(world, pool, abandoned=True)
    world.pool.desired = 5
    world.step(0)
    assert not world.check_roll().refused and world.table.record.id == "old"
    world.roll()
    assert list(world.pool.members.values()) == [NEW] * 5
    assert any(f"scale {pool}=4" in line for line in world.lines)


def test_resuming_an_abandoned_roll_is_refused_while_other_work_is_active(world):
    left_behind(world, "general", abandoned=True)
    world.request = Request("r", "roll-managers")
    with pytest.raises(Failed, match="roll of the managers is in progress"):
        world.roll(resume=True)
    assert not world.pool.writes


def test_a_roll_command_suspended_until_it_counts_as_abandoned_changes_nothing_more(world, monkeypatch):
    def suspend_while_the_canary_launches():
        if world.pool.writes:
            monkeypatch.setattr(
                roll_heartbeat, "time", SimpleNamespace(time=lambda: 2000 + ABANDONED_SECONDS)
            )

    world.on_step = suspend_while_the_canary_launches
    with pytest.raises(RollLost, match="--resume"):
        world.roll()
    assert world.pool.writes == [5] and world.table.record.count == 4


def test_a_roll_command_suspended_during_a_drain_does_not_terminate_the_node(world, monkeypatch):
    def suspend_during_the_drain():
        if world.table.drains:
            monkeypatch.setattr(
                roll_heartbeat, "time", SimpleNamespace(time=lambda: 2000 + ABANDONED_SECONDS)
            )

    world.on_step = suspend_during_the_drain
    with pytest.raises(RollLost, match="--resume"):
        world.roll()
    assert world.pool.members.keys() >= set(ORIGINAL)
    assert world.request.kind == "drain", "another command may rely on the drain"


def test_a_roll_command_suspended_before_a_drain_does_not_start_it(world, monkeypatch):
    def suspend_during_the_last_check():
        if world.pool.writes and world.check:
            monkeypatch.setattr(
                roll_heartbeat, "time", SimpleNamespace(time=lambda: 2000 + ABANDONED_SECONDS)
            )

    world.on_step = suspend_during_the_last_check
    with pytest.raises(RollLost):
        world.roll()
    assert world.table.drains == []


def test_a_suspended_roll_command_cannot_renew_or_end_a_roll_that_another_resumed(world):
    left_behind(world, "general", abandoned=False)
    first, renewed = world.table.record, []

    def wake_up():
        renewed.append(world.table.renew_roll(first))
        world.table.end_roll(first)
        assert world.table.record is not None

    world.on_step = lambda: world.pool.writes and wake_up()
    world.roll(resume=True)
    assert renewed and not any(renewed)


def test_roll_heartbeats_continue_during_waits_and_after_a_failed_heartbeat(monkeypatch):
    monkeypatch.setattr(roll_heartbeat, "HEARTBEAT_SECONDS", 0.01)
    record, sent, done = Request("r", "roll", ("general",), renewed=time.time() - 60), [], Event()

    def renew(renewed):
        sent.append(renewed)
        if len(sent) == 1:
            raise Unknown("timed out")
        done.set()
        return True

    with RollHeartbeat(SimpleNamespace(renew_roll=renew), record).running():
        assert done.wait(30)
    assert sent[1].renewed > record.renewed and replace(sent[1], renewed=record.renewed) == record


def test_a_roll_stops_if_another_command_has_ended_it():
    record = Request("r", "roll", ("general",), renewed=time.time())
    heartbeat = RollHeartbeat(SimpleNamespace(renew_roll=lambda _: False), record)
    heartbeat.send()
    with pytest.raises(RollLost, match="another command"):
        heartbeat.require_held()


def test_a_late_heartbeat_does_not_revive_a_roll_that_has_ended():
    record, sent = Request("r", "roll", ("general",), renewed=time.time() - ABANDONED_SECONDS), []
    RollHeartbeat(SimpleNamespace(renew_roll=sent.append), record).send()
    assert sent == []
