"""Engine upgrades and manager rolls, with the real steward on the fault model."""

import json
from contextlib import ExitStack, closing
from dataclasses import replace

import pytest

from quorate.agent.steward.membership import check_voters, mixed_engines
from quorate.contract.backups import BACKUP_REQUEST_ITEM, BACKUP_STATUS_ITEM, BackupConfig, BackupStatus
from quorate.swarm.cloud.dynamodb import TableItems

from .processes import Violation
from .raft import NEW_ENGINE, OLD_ENGINE
from .upgrade_steps import FOLLOWER, LAST_FOLLOWER, report, run_until, voters
from .world import World


@pytest.fixture
def start():
    """Form a cluster with a custom snapshot interval, and then publish the new engine."""
    with ExitStack() as stack:

        def start(layout=(1, 1, 1), engine=OLD_ENGINE):
            world = World(layout, 0, retain=True, survive="zone" if len(layout) > 1 else "none")
            stack.enter_context(closing(world))
            world.do(do="engine", version=engine)
            world.do(do="launch")
            world.do(do="expect whole")
            world.cluster().spec["Raft"]["SnapshotInterval"] = 7000
            world.do(do="engine", version=NEW_ENGINE)
            return world

        yield start


def put(world, item, document):
    world.cloud.table[item] = {"id": {"S": item}, "document": {"S": document}}


def assert_upgraded(world):
    world.do(do="expect whole")
    assert {node.engine for node in world.cluster().members()} == {NEW_ENGINE}
    assert world.cluster().spec == {
        "Labels": {},
        "Raft": {"SnapshotInterval": 7000},
        "Dispatcher": {"HeartbeatPeriod": 5 * 10**9},
    }


@pytest.mark.parametrize("crash", ["never", "snapshot after every entry"])
def test_replacing_a_single_manager_upgrades_it_and_restores_its_raft_settings(start, crash):
    world = start((1,))
    world.do(do="kill when", unit="steward", says=crash)
    world.do(do="end in order", where="leader")
    assert_upgraded(world)


@pytest.mark.parametrize("proof", [True, False])
def test_a_manager_is_not_removed_while_its_successor_lacks_the_raft_log(start, monkeypatch, proof):
    world = start()
    before = voters(world)
    monkeypatch.setattr(mixed_engines, "_needs_snapshot", lambda *_: False)
    world.do(do="end in order", where=FOLLOWER)
    if proof:
        world.pass_by(30)
        assert "awaiting-log" in report(world).note_codes
        world.pass_by(60)
        assert (
            voters(world)
            == before
            == {manager.instance for manager in report(world).managers if manager.reachable}
        )
    else:
        with monkeypatch.context() as patch, pytest.raises(Violation, match="holds the log"):
            patch.setattr(check_voters, "stored_version", lambda *_: 10**9)
            world.pass_by(60)


def test_a_frozen_swarm_is_reported_as_not_writable(start, monkeypatch):
    world = start((1,))
    world.pass_by(5)
    assert report(world).writable is True
    monkeypatch.setattr(mixed_engines, "_needs_snapshot", lambda *_: False)
    world.do(do="end in order", where="leader")
    world.pass_by(60)
    assert report(world).writable is False


@pytest.mark.parametrize("layout", [(1,), (2, 2, 1)])
def test_a_roll_replaces_one_manager_at_a_time_with_the_leader_last(start, layout):
    world = start(layout)
    before, leader = voters(world), world.in_slot("leader").instance
    world.do(do="roll managers")
    answer = run_until(world)
    assert (answer.state, set(answer.roll.replaced), answer.roll.replaced[-1]) == ("done", before, leader)
    assert_upgraded(world)
    assert report(world).manager_engines == (NEW_ENGINE,)


@pytest.mark.slow
def test_a_roll_survives_a_killed_leader_and_pauses_for_a_lost_zone(start):
    world = start((2, 2, 1))
    world.do(do="roll managers")
    run_until(world, lambda _: world.cluster().spec["Labels"])
    world.do(do="terminate", where="leader")
    run_until(world, lambda answer: len(answer.roll.replaced) == 2, full=False)
    world.do(do="zone down", zone="use1-az4")
    launched = len(world.hosts)
    world.pass_by(90)
    assert len(world.hosts) <= launched + 1
    world.do(do="zones up")
    assert run_until(world, full=False).state == "done"
    assert_upgraded(world)


@pytest.mark.parametrize(
    ("image", "seconds"), [pytest.param("engine fails", 900, marks=pytest.mark.slow), ("no agent", 60)]
)
def test_an_image_that_cannot_join_stops_the_roll_and_keeps_every_manager(start, image, seconds):
    world = start((1,))
    before = voters(world)
    world.do(do="image", image=image)
    world.do(do="roll managers", seconds=seconds)
    assert (run_until(world).code, voters(world)) == ("launch-failed", before)


def test_cancelling_a_roll_lets_only_the_current_manager_replacement_finish(start):
    world = start()
    before = voters(world)
    world.do(do="roll managers")
    run_until(world, lambda answer: answer.roll.launched)
    world.do(do="cancel")
    assert run_until(world).state == "cancelled"
    world.do(do="expect whole")
    assert len(voters(world) & before) == 2


@pytest.mark.parametrize(
    ("event", "code"), [("host stop", "degraded"), ("write volume", "holds-data"), ("protect", "protected")]
)
def test_a_refused_roll_changes_nothing(start, event, code):
    world = start()
    world.do(do=event, where=LAST_FOLLOWER)
    world.pass_by(12)
    world.do(do="roll managers")
    answer = run_until(world)
    assert (answer.state, answer.code, len(world.hosts)) == ("refused", code, 3)


def test_data_written_during_a_roll_stops_it_until_the_operator_consents(start):
    world = start()
    world.do(do="roll managers")
    run_until(world, lambda answer: answer.roll.launched)
    world.do(do="write volume", where="leader")
    assert run_until(world).code == "holds-data"
    world.do(do="roll managers", kind="replace", nodes=[world.in_slot("leader").node], delete_volumes=["db"])
    assert run_until(world).state == "done"
    assert_upgraded(world)


def test_the_replace_command_replaces_an_unreachable_manager_but_no_healthy_one(start):
    world = start()
    world.do(do="host stop", where=FOLLOWER)
    world.pass_by(12)
    world.do(do="roll managers", kind="replace", nodes=[LAST_FOLLOWER])
    assert run_until(world).code == "degraded"
    world.do(do="roll managers", kind="replace", nodes=[FOLLOWER])
    assert run_until(world, full=False).state == "done"


def test_an_engine_downgrade_is_refused_even_if_the_image_has_no_tag(start):
    world = start((1,), NEW_ENGINE)
    before = voters(world)
    world.do(do="engine", version=OLD_ENGINE)
    for tag, state in ((OLD_ENGINE, "refused"), ("", "failed")):
        world.do(do="roll managers", engine=tag)
        answer = run_until(world)
        assert (answer.state, answer.code, voters(world)) == (state, "engine-downgrade", before)
    world.do(do="engine", version=NEW_ENGINE)
    world.do(do="roll managers", kind="replace", nodes=answer.roll.launched)
    assert run_until(world).state == "done"
    assert_upgraded(world)


@pytest.mark.parametrize(("failure", "code", "hosts"), [("", "", 2), ("disk full", "backup-failed", 1)])
def test_a_manager_roll_waits_for_the_backup_that_it_requested(start, failure, code, hosts):
    world = start((1,))
    plan = replace(TableItems(world.cloud.table).plan(), backup=BackupConfig("bucket", 3600, 7))
    put(world, "plan", json.dumps(plan.to_json()))
    put(world, BACKUP_STATUS_ITEM, BackupStatus("earlier").to_json())
    world.do(do="roll managers")
    world.pass_by(30)
    assert len(world.hosts) == 1
    request = world.cloud.table[BACKUP_REQUEST_ITEM]["document"]["S"]
    put(world, BACKUP_STATUS_ITEM, BackupStatus("new", request=request, failure=failure).to_json())
    answer = run_until(world)
    assert (answer.code, len(world.hosts)) == (code, hosts)
    assert ("quorate cluster replace" in answer.reason) == bool(failure)


def test_an_unattended_replacement_promotes_the_successor_only_after_its_bake_time(start):
    world = start((1,))
    before = voters(world)
    world.do(do="roll managers", kind="replace", unattended=True, bake_seconds=30.0)
    run_until(world, lambda answer: answer.roll.healthy_since)
    world.pass_by(25)
    assert voters(world) == before
    assert run_until(world).state == "done"
    assert_upgraded(world)
