"""Every quorum check counts a voter that has no node."""

from dataclasses import replace
from types import SimpleNamespace

from quorate.agent.steward.decide import decide
from quorate.agent.steward.requests.check_managers import describe_tolerance, why_degraded
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.quorum import goal_holds
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.requests import ROLL_MANAGERS

from ...scenes import changed, snapshot_of, whole, words

UNREACHABLE = {"reach": "unreachable"}


def changes(layout, hosts, orphans):
    """Return the membership changes of a scene that lasts 32 seconds."""
    memory = Memory()
    actions = set()
    for at in range(0, 33, 4):
        snapshot = snapshot_of(changed(whole(layout), {"hosts": hosts, "at": at}))
        decision = decide(replace(snapshot, orphaned_voters=orphans), memory)
        memory = decision.memory
        actions.update(map(words, decision.actions))
    return {action for action in actions if action.startswith(("promote", "demote", "evict"))}


def test_a_promotion_waits_if_its_failure_would_cost_the_quorum():
    hosts = {"c1": {"role": "worker", "reach": None}}
    assert changes((1, 1, 1), hosts, {}) == {"promote n-c1"}
    assert changes((1, 1, 1), hosts, {"late": None}) == set()


def test_a_demotion_that_the_orphan_blocks_is_rolled_back():
    hosts = {"a2": {"role": "worker"}, "c1": UNREACHABLE}
    assert changes((2, 1, 1), hosts, {"late": 7}) == {"promote n-a2"}


def test_an_eviction_needs_a_quorum_that_counts_the_orphan():
    assert changes((1, 1, 1), {}, {"late": 7}) == {"evict late"}
    assert changes((1, 1, 1), {"c1": UNREACHABLE}, {"late": 7}) == set()


def test_an_eviction_overlaps_no_other_membership_change():
    assert changes((2, 2, 1), {}, {"late": 7, "later": 8}) == {"evict late"}
    assert changes((2, 2, 1), {"c1": {"reach": None}}, {"late": 7}) == set()


def view_with(orphans):
    snapshot = snapshot_of(changed(whole(), {"orphans": orphans}))
    return ClusterView(snapshot, snapshot.plan, snapshot.groups)


def test_the_survival_goal_counts_the_orphan():
    assert goal_holds(view_with([]))
    assert not goal_holds(view_with(["late"]))


def test_a_manager_roll_reports_the_lower_tolerance():
    assert describe_tolerance(view_with(["late"])).startswith("1 of 5 managers may fail, but not zone")


def test_a_manager_roll_pauses():
    view = view_with(["late"])
    request = SimpleNamespace(kind=ROLL_MANAGERS)
    assert why_degraded(view, request, view.assignment_of["i-b1"]) == "late is unreachable"
