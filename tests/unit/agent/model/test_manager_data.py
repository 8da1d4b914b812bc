"""Managers that run tasks keep their disks until an operator consents. The real steward runs on the model."""

from contextlib import ExitStack, closing

import pytest

from quorate.agent.steward import apply
from quorate.agent.steward.data import collector
from quorate.agent.steward.drain import terminating_nodes
from quorate.agent.steward.membership import pause_departing
from quorate.contract.inventory import LocalMount, MountKind
from quorate.swarm.rules.termination import Assessment

from . import cloud
from .processes import Violation
from .upgrade_steps import FOLLOWER, LAST_FOLLOWER, report, run_until
from .world import World

HOOK_SECONDS = 200.0


@pytest.fixture
def start(monkeypatch):
    """By default, one schedulable manager and no workers, as in the `trial` size of `quorate init`."""
    monkeypatch.setattr(cloud, "TERMINATION_SECONDS", HOOK_SECONDS)
    with ExitStack() as stack:

        def start(layout=(1,), workers=0, retain=True):
            world = World(layout, workers, retain=retain, survive="none", schedulable=True)
            stack.enter_context(closing(world))
            world.do(do="launch")
            world.do(do="expect whole")
            return world

        yield start


def instance(world, where):
    return world.cloud.instances[world.in_slot(where).instance]


def node(world, machine):
    return world.cluster().nodes[world.hosts[machine.id].node]


def kept(world):
    return {
        warning.subject: warning.message
        for warning in report(world).warnings
        if warning.code == "manager-kept"
    }


def stop_and_start(world, event="write volume"):
    old = instance(world, "leader")
    world.do(do=event, where="leader")
    world.pass_by(40)
    world.do(do="stop all")
    world.pass_by(HOOK_SECONDS + 10)
    assert old.lifecycle == "Terminating:Retained"
    world.do(do="start all")
    world.pass_by(90)
    return old


def fail_roll(world, **options):
    old = instance(world, "leader")
    world.do(do="image", image="engine fails")
    world.do(do="roll managers", seconds=20, **options)
    assert run_until(world).code == "launch-failed"
    return old


def roll_back_image(world):
    world.do(do="image", image="works")
    world.do(do="terminate", where="manager-use1-az1-1")
    world.pass_by(60)


def replace(world, old, **options):
    world.do(do="roll managers", kind="replace", nodes=[old.id], **options)
    return run_until(world)


@pytest.mark.parametrize(
    ("event", "remedy"),
    [("write volume", "replace i-01 --interrupt --delete-volumes"), ("protect", "set-instance-protection")],
)
def test_a_manager_with_data_or_protection_that_aws_retains_is_not_terminated(start, event, remedy):
    world = start()
    old = stop_and_start(world, event)
    assert old.lifecycle == "Terminating:Retained" and world.managers_healthy()
    assert (node(world, old).role, node(world, old).availability) == ("worker", "active")
    assert remedy in kept(world)[old.id]

    world.do(do="heal")  # removes the volume and the protection
    world.do(do="expect whole", seconds=60)
    assert old.ended


@pytest.mark.slow
def test_a_warning_with_a_truncated_volume_list_still_has_its_suggested_command(start):
    world = start()
    old = instance(world, "leader")
    world.hosts[old.id].mounts = tuple(LocalMount(MountKind.VOLUME, f"shop_{n}") for n in range(40))
    world.do(do="end in order", where=old.id)
    world.pass_by(60)
    assert "--delete-volumes" in kept(world)[old.id] and "holds volume shop_0" in kept(world)[old.id]


def test_replace_terminates_a_retained_manager_only_with_consent_to_delete_its_data(start):
    world = start()
    old = stop_and_start(world)
    assert replace(world, old, delete_volumes=["other"]).code == "holds-data" and not old.ended
    assert replace(world, old, delete_volumes=["db"]).state == "done" and old.ended
    assert len(world.hosts) == 2


@pytest.mark.slow
def test_replace_terminates_a_retained_manager_whose_slot_was_removed(start):
    world = start((3,))
    old = instance(world, "manager-use1-az1-3")
    world.do(do="write volume", where=old.id)
    world.do(do="plan", layout=(1,))
    world.pass_by(60)
    assert world.managers_healthy() and list(kept(world)) == [old.id]
    assert replace(world, old, delete_volumes=[]).state == "done" and old.ended


@pytest.mark.parametrize(
    "consent",
    [pytest.param(None, marks=pytest.mark.slow), []],
    ids=["no consent", "consent of the failed roll"],
)
def test_data_written_to_a_manager_that_awaits_its_successor_is_kept(start, consent):
    world = start()
    old = fail_roll(world, delete_volumes=consent)
    assert (old.lifecycle, node(world, old).availability) == ("Terminating:Wait", "active")
    world.do(do="write volume", where=old.id)
    roll_back_image(world)
    assert not old.ended and world.managers_healthy() and old.id in kept(world)


def test_a_roll_stops_when_data_appears_on_the_manager_being_replaced(start):
    world = start()
    old = instance(world, "leader")
    world.do(do="roll managers")
    run_until(world, lambda answer: answer.roll.launched)
    world.do(do="write volume", where=old.id)
    assert run_until(world).code == "holds-data" and not old.ended


def test_a_manager_that_awaits_its_successor_is_paused_unless_it_holds_data(start):
    world = start(workers=1)
    old = fail_roll(world)
    assert node(world, old).availability == "pause"
    world.do(do="write volume", where=old.id)
    world.pass_by(40)
    assert node(world, old).availability == "active" and "quorate.departing" not in node(world, old).labels


def test_a_paused_manager_is_reactivated_when_no_other_node_is_left(start):
    world = start(workers=1)
    old = fail_roll(world)
    world.do(do="scale", workers=0)
    world.pass_by(20)
    assert node(world, old).availability == "active"


def test_a_paused_manager_is_reactivated_for_a_service_that_only_it_can_run(start, monkeypatch):
    world = start(workers=1)
    old = fail_roll(world)
    # The model's scheduler knows no roles, so this stands for the constraint node.role==manager.
    monkeypatch.setattr(pause_departing, "may_run_on", lambda _, candidate: candidate.role == "manager")
    world.pass_by(20)
    assert node(world, old).availability == "pause"
    world.do(do="deploy", replicas=1)
    world.pass_by(20)
    assert node(world, old).availability == "active"


def test_a_managers_termination_is_delayed_for_its_data_if_aws_cannot_retain_it(start):
    world = start(retain=False)
    old = instance(world, "leader")
    world.do(do="write volume", where=old.id)
    world.do(do="end in order", where=old.id)
    world.pass_by(HOOK_SECONDS + 60)
    assert old.lifecycle == "Terminating:Wait" and "pulumi up" in kept(world)[old.id]


def test_quorum_repair_does_not_wait_for_a_manager_that_is_retained_for_its_data(start):
    world = start((1, 1, 1), workers=3)  # with a worker in each zone, so that no zone looks failed
    first, second = instance(world, FOLLOWER), instance(world, LAST_FOLLOWER)
    world.do(do="write volume", where=first.id)
    world.pass_by(40)
    for machine in (first, second):
        world.do(do="host stop", where=machine.id)
        world.pass_by(170)
        assert world.managers_healthy()
    assert (first.ended, second.ended, list(kept(world))) == (False, True, [first.id])


def test_destroying_the_cluster_terminates_a_manager_that_was_retained_for_its_data(start):
    world = start()
    old = stop_and_start(world)
    world.do(do="destroy")
    world.pass_by(60)
    assert old.ended and not world.troubles()


@pytest.mark.parametrize("enforced", [True, False])
@pytest.mark.parametrize("retained", [True, False], ids=["retained", "hook"])
def test_the_last_termination_check_protects_a_volume_even_if_an_earlier_rule_fails(
    start, monkeypatch, retained, enforced
):
    world = start()
    old = instance(world, "leader")
    monkeypatch.setattr(
        terminating_nodes, "assess_release", lambda _, machine, __: Assessment(machine.id, machine.id)
    )

    def run():
        if retained:
            stop_and_start(world)
        else:
            world.do(do="write volume", where=old.id)
            world.do(do="end in order", where=old.id)
            world.pass_by(60)

    if enforced:
        run()
        assert not old.ended and any("no clearance" in warning.message for warning in report(world).warnings)
    else:
        monkeypatch.setattr(apply, "require_clearance", lambda *_: None)
        with pytest.raises(Violation, match="with its volume"):
            run()


def test_an_instance_that_never_joined_is_checked_for_volumes_before_termination(start):
    world = start()
    world.cloud.deregistration = 5.0
    world.do(do="image", image="no agent")
    world.do(do="end in order", where="leader")
    world.pass_by(1)
    new = instance(world, "manager-use1-az1-1")
    world.do(do="write volume", where=new.id)
    world.cloud.begin_end(new.id, world.clock.now)
    world.pass_by(30)
    assert not new.ended and new.id in kept(world)


def test_the_fault_model_detects_a_termination_without_a_fresh_volume_check(start, monkeypatch):
    world = start()
    world.pass_by(40)
    monkeypatch.setattr(collector, "poll", lambda known, *_: known)
    world.pass_by(100)
    world.do(do="end in order", where="leader")
    with pytest.raises(Violation, match="fresh inventory"):
        world.pass_by(60)
