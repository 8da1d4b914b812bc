"""How soon the steward demotes a dead manager, and promotes another."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import Demote, Promote
from quorate.agent.steward.state.memory import Memory

from ...scenes import changed, snapshot_of, whole


def demotions(decision):
    return [action for action in decision.actions if isinstance(action, Demote)]


@pytest.mark.parametrize(("reach", "expected"), [("unreachable", 1), ("reachable", 0)])
def test_a_terminated_manager_is_polled_again_when_its_confirmation_is_due(reach, expected):
    scene = changed(whole(), {"hosts": {"c1": {"ec2": "terminated", "reach": reach}}})

    first = decide(snapshot_of(replace(scene, at=0)), Memory())
    early = decide(snapshot_of(replace(scene, at=0.375)), first.memory)
    due = decide(snapshot_of(replace(scene, at=0.5)), early.memory)

    assert [len(demotions(decision)) for decision in (first, early, due)] == [0, 0, expected]
    assert (early.look_again, due.look_again) == (0.125, 0.25)


def short_of_managers(voters, terminated="", unreachable=""):
    """Return a cluster that plans seven managers, has only `voters`, and can promote a2."""
    scene = whole((3, 2, 2), workers=0)
    hosts = {name: None for name in scene.hosts if name not in voters.split()}
    hosts |= {name: {"ec2": "shutting-down"} for name in terminated.split()}
    hosts |= {name: {"reach": "unreachable"} for name in unreachable.split()}
    hosts["a2"] = {"role": "worker", "reach": None}
    return changed(scene, {"hosts": hosts})


def with_a_successor_for_terminated_c1():
    successor = {"assignment": "manager-c-1", "zone": "c"}
    hosts = {"c1": {"ec2": "shutting-down", "lifecycle": "Terminating:Wait"}, "c1x": successor}
    return changed(whole((1, 1, 1), workers=0), {"hosts": hosts})


def poll(scene, seconds, memory):
    """Return the decision at each of these times."""
    decisions = []
    for second in seconds:
        decisions.append(decide(snapshot_of(replace(scene, at=second)), memory))
        memory = decisions[-1].memory
    return decisions


def promotions(decision):
    return [action.node for action in decision.actions if isinstance(action, Promote)]


@pytest.mark.parametrize(
    "scene",
    [
        pytest.param(short_of_managers("a1 b1 c1", "c1"), id="one of three"),
        pytest.param(short_of_managers("a1 b1 b2 c1 c2", "c1 c2"), id="two of five"),
        pytest.param(short_of_managers("a1 b1 b2 c1 c2", "c1", "b2"), id="another is unreachable"),
        pytest.param(replace(short_of_managers("a1 b1 c1", "c1"), me="c1", leader="c1"), id="the leader"),
        pytest.param(with_a_successor_for_terminated_c1(), id="at the planned count"),
    ],
)
def test_a_promotion_waits_while_it_would_rely_on_a_terminated_managers_vote(scene):
    decisions = poll(scene, range(30), Memory())

    assert not any(map(promotions, decisions))
    assert any("EC2 reports i-c1 as shutting-down" in note.text for note in decisions[-1].notes)


def test_a_waiting_promotion_follows_the_demotion_of_the_terminated_manager():
    scene = short_of_managers("a1 b1 c1", "c1")
    *_, waiting = poll(scene, range(30), Memory())

    scene = changed(scene, {"hosts": {"c1": {"reach": "unreachable"}}})
    (detected,) = poll(scene, [30], waiting.memory)
    scene = changed(scene, {"hosts": {"c1": {"role": "worker", "reach": None}}})
    (demoted,) = poll(scene, [31], detected.memory)

    assert [action.node for action in demotions(detected)] == ["n-c1"]
    assert (promotions(detected), promotions(demoted)) == ([], ["n-a2"])


@pytest.mark.parametrize(
    "scene",
    [
        pytest.param(short_of_managers("a1"), id="a new cluster"),
        pytest.param(short_of_managers("a1 b1 c1"), id="none is terminated"),
        pytest.param(short_of_managers("a1 b1 c1 c2", "c1"), id="the quorum stays the same"),
        pytest.param(short_of_managers("a1 b1 b2 c1 c2", "c1"), id="the others reach the new quorum"),
        pytest.param(short_of_managers("a1", "a1"), id="the only voter is terminated"),
        pytest.param(short_of_managers("a1 c1", "c1"), id="one of two is terminated"),
        pytest.param(short_of_managers("a1 b1 c1", "b1 c1"), id="two of three are terminated"),
        pytest.param(short_of_managers("a1 b1 b2 c1 c2", "c1 c2", "b2"), id="three of five are lost"),
    ],
)
def test_a_vacant_slot_is_filled_at_once_if_waiting_cannot_save_the_quorum(scene):
    _, second = poll(scene, range(2), Memory())

    assert promotions(second) == ["n-a2"]
