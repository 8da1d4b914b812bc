"""While a drill's record applies, the steward does not react to silent nodes. Afterwards it does."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Applier
from quorate.agent.steward.decide import decide
from quorate.agent.steward.drill.watch import DrillWatch
from quorate.agent.steward.membership.handover import Silence, consider_handover
from quorate.agent.steward.state import actions
from quorate.agent.steward.state.decision import Decision
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.volumes.background import BackgroundMover
from quorate.agent.timers import DEFAULT_TIMERS
from quorate.contract.drills import MAX_HOLD_SECONDS, Drill, DrillHold
from quorate.contract.durable_volumes import Phase
from quorate.errors import Failed
from quorate.swarm.state.swarm_spec import SwarmSpec

from ..scenes import changed, snapshot_of, whole
from .autoscale.played_pools import Fleet, PlayedPools
from .autoscale.volume_cluster import in_zone_a
from .volumes.move_steps import forced, moved, running
from .volumes.world import UNRESPONSIVE

HOLD = DrillHold("d1", "a drill of zone b is in progress")
SILENT = {"b2": {"state": "down", "reach": "unreachable"}, "w1": {"state": "down"}}


def snapshot(at=0.0, hosts=SILENT, drill=HOLD, **change):
    return replace(snapshot_of(changed(whole(), {"hosts": hosts, "at": at, **change})), drill=drill)


def start_drill(simulation):
    """Add the hold to a simulation's snapshots, until `del simulation.snapshot`."""
    plain = simulation.snapshot
    simulation.snapshot = lambda: replace(plain(), drill=HOLD)


def test_a_drill_record_applies_until_its_deadline():
    record = Drill("d1", "b", until=1000).to_json()
    assert DrillWatch().hold(record, 0, 999).id == "d1"
    assert DrillWatch().hold(record, 0, 1000) is None


@pytest.mark.parametrize("record", ["", "[]", '{"until": "soon"}', Drill("d1", "b", 1e300).to_json()])
def test_an_unreadable_or_endless_drill_record_applies_for_a_limited_time(record):
    watch = DrillWatch()
    assert watch.hold(record, 50, 1e9) and watch.hold(record, 49 + MAX_HOLD_SECONDS, 1e9)
    assert watch.hold(record, 50 + MAX_HOLD_SECONDS, 1e9) is None
    assert watch.hold(Drill("d2", "b", 2e9).to_json(), 51 + MAX_HOLD_SECONDS, 1e9).id == "d2"


def test_the_leader_removes_a_drill_record_only_once_it_has_expired():
    spec = SwarmSpec(1, {"Labels": {"own": "1"}}).with_drill("record")
    active, expired = (replace(snapshot(hosts={}, drill=hold), swarm_spec=spec) for hold in (HOLD, None))
    assert (decide(active, Memory()).actions, decide(expired, Memory()).actions) == (
        (),
        (actions.EndDrill(),),
    )
    assert spec.with_drill(None).raw == {"Labels": {"own": "1"}}


def test_a_silent_node_is_replaced_only_a_full_timeout_after_a_drill():
    memory, marked = Memory(), {}
    for at in (0, 50, 500, 510, 560, 620, 631):
        decision = decide(snapshot(at, drill=HOLD if at <= 500 else None), memory)
        memory, marked[at] = decision.memory, decision.actions
    assert {at: taken for at, taken in marked.items() if taken} == {631: (actions.MarkUnhealthy("i-b2"),)}


def test_a_terminated_manager_is_still_demoted_during_a_drill():
    dead = {"b2": {"ec2": "terminated", "lifecycle": None, "state": "down", "reach": "unreachable"}}
    later = snapshot(1, dead)
    decision = decide(later, decide(snapshot(0, dead), Memory()).memory)
    assert decision.actions == (actions.Demote("n-b2"),)
    assert execute(decision.actions[0], later) == ["worker"]


def execute(action, polled):
    """Return the roles that the applier writes. It has no other way to reach the engine or AWS."""
    roles = []
    engine = type("Engine", (), {"update_node": lambda _, node, role: roles.append(role)})()
    Applier(None, engine, None, None, Journal("steward", quiet=True), None)._execute(action, polled)
    return roles


@pytest.mark.parametrize(
    "action",
    [
        actions.MarkUnhealthy("i-b2"),
        actions.Demote("n-b2"),
        actions.Remove("n-w1"),
        actions.HandOver("n-a1", "now"),
        actions.SetDesired("general", "group", 9, ""),
        actions.EndInstance("general", "i-w1", True, ""),
    ],
    ids=lambda action: type(action).__name__,
)
def test_the_applier_refuses_a_reaction_to_a_drill_that_a_rule_has_chosen(action):
    with pytest.raises(Failed, match=HOLD.description):
        execute(action, snapshot())


@pytest.mark.parametrize("drill", [HOLD, None])
def test_a_leader_without_aws_announces_a_drill_and_starts_no_handover_during_it(drill):
    blind = snapshot(999, hosts={}, drill=drill, plan_known=False)
    now = datetime.now(UTC)
    decision, _ = consider_handover(blind, Decision(), Silence(0), unlisted=False, now=now, nonce="n")
    assert bool(decision.actions) is (drill is None)
    assert [(w.code, w.subject) for w in decide(blind, Memory()).warnings] == [("drill", "d1")] * bool(drill)


def test_pending_tasks_get_new_nodes_only_after_a_drill():
    cluster = PlayedPools()
    cluster.run(61)
    start_drill(cluster)
    cluster.swarm.deploy("shop", 9, cpus=1)
    cluster.run(40)
    assert not cluster.calls and HOLD.description in cluster.scaler.notes[0]
    del cluster.snapshot
    assert cluster.until(lambda: cluster.calls) < 20


def test_a_pool_launches_no_node_for_a_waiting_volume_during_a_drill():
    cluster = in_zone_a()
    start_drill(cluster)
    cluster.machines[cluster.host.id].lifecycle = "Terminating:Wait"
    cluster.run(150)
    assert not cluster.host and not cluster.calls and cluster.warnings.count(HOLD.description) == 1
    del cluster.snapshot
    assert cluster.until(lambda: cluster.calls) < 20


def test_the_down_nodes_of_a_zone_that_a_pool_has_left_are_replaced_only_after_a_drill():
    cluster = PlayedPools(Fleet(desired=3, autoscale=False))
    cluster.run(5)
    start_drill(cluster)
    cluster.lose_zone("c")
    cluster.fleets["web"].zones = ("a", "b")
    cluster.run(40)
    assert not cluster.calls and cluster.warnings.count(HOLD.description) == 1  # no refused write
    del cluster.snapshot
    assert cluster.until(lambda: cluster.calls) < 20


def drilled_volume():
    world, holder = running(tick=1)
    start_drill(world)
    world.run(3)
    world.calls.clear()
    return world, holder


def test_a_durable_volume_stays_attached_and_granted_through_a_drill_of_its_zone():
    world, holder = drilled_volume()
    neighbour = next(host for host in world.hosts.values() if host.zone == holder.zone and host is not holder)
    for host in (holder, neighbour):
        world.partition(host)
    world.run(3 * UNRESPONSIVE)
    world.depose()
    world.run(3 * UNRESPONSIVE)
    assert (world.volume().phase, bool(holder.containers)) == (Phase.USE, True)

    world.recover(holder)
    assert world.run_until(lambda: world.host_of() is holder) < 10
    assert "detach_volume" not in world.calls


@pytest.mark.parametrize("lifecycle", ["InService", "Terminating:Wait"])
def test_a_claim_by_a_new_node_forces_a_volume_only_a_full_timeout_after_a_drill(lifecycle):
    world, holder = drilled_volume()
    world.partition(holder)
    holder.lifecycle = lifecycle
    world.run(3 * UNRESPONSIVE)
    assert holder.containers and "detach_volume" not in world.calls

    del world.snapshot
    assert moved(world, holder) > UNRESPONSIVE and forced(world) == ["node-unresponsive"]


def test_a_durable_volume_follows_its_task_without_force_once_its_holder_is_back():
    world, holder = drilled_volume()
    world.partition(holder)
    world.run(2 * UNRESPONSIVE)
    world.recover(holder)
    assert moved(world, holder) < 15 and not forced(world)


def test_a_durable_volume_leaves_a_terminated_instance_during_a_drill():
    world, holder = drilled_volume()
    world.power_off(holder, "terminated")
    assert moved(world, holder) < 10


def test_the_volume_mover_learns_of_a_drill_from_a_poll_that_aws_did_not_answer():
    mover = BackgroundMover(None, "", None, Journal("steward"), DEFAULT_TIMERS, lambda: 1)
    mover._snapshot = complete = snapshot(drill=None)
    mover.follow(snapshot(plan_known=False))
    assert mover._snapshot == replace(complete, drill=HOLD)
