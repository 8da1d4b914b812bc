"""When a departing manager leaves, and what the notes say while it or its successor waits."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import ROLL_MANAGERS, Request, RollProgress, StewardAnswer
from quorate.swarm.state.snapshot import Requests

from ...scenes import changed, snapshot_of, whole, words

THREE, FIVE = (1, 1, 1), (2, 2, 1)
DEPARTING = {"lifecycle": "Terminating:Wait"}
SILENT = {"state": "down", "reach": "unreachable"}
VOTING = {"role": "manager", "reach": "reachable"}
OVERDUE = (0, 1, 6, 400)


def successor(zone, **fields):
    return {"assignment": f"manager-{zone}-1", "zone": zone, **fields}


def polls(managers, seconds=(0, 1, 6), requests=None, **change):
    """Return the decisions at these times, while nothing changes."""
    scene = changed(whole(managers, workers=0), change)
    memory = Memory()
    decisions = []
    for second in seconds:
        decisions.append(decide(replace(snapshot_of(replace(scene, at=second)), requests=requests), memory))
        memory = decisions[-1].memory
    return decisions


def changes(decisions):
    kinds = {"Promote", "Demote", "MarkUnhealthy"}
    return {words(a) for decision in decisions for a in decision.actions if type(a).__name__ in kinds}


def note_about(instance, decisions):
    return next(note.text for note in decisions[-1].notes if note.about == instance)


@pytest.mark.parametrize("managers", [THREE, FIVE])
def test_a_silent_manager_keeps_its_vote_until_a_successor_has_joined(managers):
    hosts = {"c1": DEPARTING | SILENT}

    assert changes(polls(managers, hosts=hosts)) == set()
    assert changes(polls(managers, hosts=hosts | {"c1x": successor("c")})) == {"demote n-c1"}


def test_a_silent_manager_does_not_leave_for_a_successor_in_the_wrong_zone():
    hosts = {"c1": DEPARTING | SILENT, "c1x": successor("c") | {"zone": "b", "address": "10.0.1.99"}}

    assert changes(polls(THREE, hosts=hosts)) == set()


def test_a_silent_manager_leaves_at_once_if_that_lowers_the_quorum():
    assert changes(polls(FIVE, hosts={"b2": None, "c1": DEPARTING | SILENT})) == {"demote n-c1"}


def test_a_silent_manager_that_its_group_omits_leaves_only_once_a_successor_is_listed():
    hosts = {"b2": None, "c1": SILENT | {"lifecycle": None}}

    assert changes(polls(FIVE, hosts=hosts)) == set()
    assert changes(polls(FIVE, hosts=hosts | {"c1x": successor("c", node=None)})) == {"demote n-c1"}


def test_no_manager_loses_its_vote_while_all_are_being_stopped():
    stopping = DEPARTING | {"ec2": "stopping"}
    hosts = {"b1": stopping, "c1": stopping | SILENT, "c1x": successor("c")}

    assert changes(polls(THREE, hosts=hosts)) == set()


def test_two_of_five_retained_managers_keep_their_votes_while_they_boot():
    retained = {"lifecycle": "Terminating:Retained"}
    hosts = dict.fromkeys(["a1", "a2", "b1"], retained) | dict.fromkeys(["b2", "c1"], retained | SILENT)

    assert changes(polls(FIVE, hosts=hosts)) == set()


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        pytest.param({"a2": None, "b2": None}, {"demote n-c1"}, id="a growth has stalled"),
        pytest.param({"b1": SILENT}, {"demote n-c1"}, id="another hangs"),
        pytest.param({"b1": {"ec2": "shutting-down"}}, set(), id="another is about to be removed"),
    ],
)
def test_a_replaced_manager_does_not_prolong_an_even_count(others, expected):
    hosts = others | {"c1": DEPARTING, "c1x": successor("c", **VOTING)}

    assert changes(polls(FIVE, hosts=hosts)) == expected


def test_a_silent_manager_does_not_delay_the_replacement_of_its_hung_successor():
    hosts = {"c1": DEPARTING | SILENT, "c1x": successor("c", state="down")}

    assert changes(polls(THREE, (0, 130), hosts=hosts, powered=["c1x"])) == {"unhealthy i-c1x"}


def test_a_silent_manager_whose_group_is_closing_leaves_without_a_successor():
    decisions = polls(THREE, hosts={"c1": DEPARTING | SILENT}, deleting=["manager-c-1"])

    assert changes(decisions) == {"demote n-c1"}


def test_two_silent_managers_whose_groups_are_closing_do_not_wait_for_each_other():
    hosts = dict.fromkeys(["a2", "b2"], DEPARTING | SILENT)

    assert changes(polls(FIVE, hosts=hosts, deleting=["manager-a-2", "manager-b-2"])) == {"demote n-a2"}


def test_a_shrink_removes_two_silent_managers_while_their_zone_is_down():
    hosts = dict.fromkeys(["b1", "b2", "b3"], SILENT)
    closed = [f"manager-{slot}" for slot in ("a-2", "b-2", "b-3", "c-2")]

    assert changes(polls((2, 3, 2), hosts=hosts, layout=THREE, deleting=closed)) == {"demote n-b2"}


@pytest.mark.parametrize("ec2", ["terminated", None])
@pytest.mark.parametrize(
    ("others", "is_demoted"),
    [
        pytest.param({}, True, id="the others vote"),
        pytest.param({"hosts": {"b1": SILENT, "c1": SILENT}}, False, id="two are silent"),
        pytest.param({"unconfirmed": ["b1", "c1"]}, False, id="two are unconfirmed"),
        pytest.param({"groups_known": False}, False, id="the groups are unknown"),
        pytest.param({"plan_known": False}, False, id="the plan is unknown"),
    ],
)
def test_a_surplus_manager_that_one_poll_shows_gone_leaves_only_if_no_quorum_needs_it(
    ec2, others, is_demoted
):
    hosts = {"a2": {"ec2": ec2, "lifecycle": None}, **others.get("hosts", {})}
    shrink = {"layout": THREE, "deleting": ["manager-a-2", "manager-b-2"], "hosts": hosts}

    assert ("demote n-a2" in changes(polls(FIVE, seconds=(0,), **others | shrink))) == is_demoted


def test_a_move_keeps_two_silent_managers_until_a_successor_has_joined():
    move = {"layout": (2, 0, 1, 2), "deleting": ["manager-b-1", "manager-b-2"]}

    assert changes(polls(FIVE, hosts=dict.fromkeys(["b1", "b2"], SILENT), **move)) == set()


def test_a_replaced_manager_leaves_an_odd_count_above_the_plan_although_a_slot_is_vacant():
    hosts = {"c1": None, "a1": DEPARTING, "a1x": successor("a", **VOTING)}
    shrink = {"layout": THREE, "deleting": ["manager-a-2", "manager-b-2"]}

    assert changes(polls(FIVE, hosts=hosts, **shrink)) == {"demote n-a1"}


@pytest.mark.parametrize(
    "dead",
    [
        pytest.param({"hosts": {"b1": None}, "orphans": ["n-late"]}, id="without a node"),
        pytest.param(
            {"hosts": {"b1": SILENT | {"ec2": None, "lifecycle": None}, "b1x": successor("b", node=None)}},
            id="no longer listed",
        ),
    ],
)
def test_a_replaced_manager_stays_while_a_dead_voter_makes_the_count_even(dead):
    hosts = dead["hosts"] | {"c1": DEPARTING, "c1x": successor("c", **VOTING)}

    assert "until a manager works in manager-b-1" in note_about(
        "i-c1", polls(THREE, **dead | {"hosts": hosts})
    )


def test_no_demotion_relies_on_managers_that_are_shutting_down():
    ending = {"ec2": "shutting-down"}
    hosts = {"a2": DEPARTING, "b1": ending, "c1": ending}

    decisions = polls(FIVE, (0, 100_000), hosts=hosts)  # The hook is about to expire.

    assert changes(decisions) == set()
    assert "EC2 reports i-b1 as shutting-down and EC2 reports i-c1" in note_about("i-a2", decisions)


@pytest.mark.parametrize(
    ("doubt", "cause"),
    [
        ({"hosts": {"c1": {"ec2": "stopping"}}}, "EC2 reports i-c1 as stopping"),
        ({"hosts": {}, "unconfirmed": ["c1"]}, "i-c1 has not confirmed that it holds the Raft log"),
    ],
)
def test_a_fourth_voter_is_not_promoted_on_the_vote_of_a_doubtful_third(doubt, cause):
    hosts = doubt["hosts"] | {"b1": DEPARTING, "b1x": successor("b")}

    decisions = polls(THREE, OVERDUE, **doubt | {"hosts": hosts})

    assert changes(decisions) == set()
    assert cause in note_about("i-b1x", decisions)
    assert "activity history" not in note_about("i-b1", decisions)


@pytest.mark.parametrize("lifecycle", ["InService", "Terminating"])
def test_a_manager_moves_out_of_a_failed_zone_in_which_its_termination_hangs(lifecycle):
    hosts = {"c1": SILENT | {"lifecycle": lifecycle}, "d1": successor("d")}
    move = {"layout": (1, 1, 0, 1), "deleting": ["manager-c-1"], "retaining": ["manager-c-1"]}

    assert changes(polls(THREE, hosts=hosts, unknown_zones=["c"], **move)) == {"demote n-c1"}


def test_a_manager_that_stays_for_another_slot_names_that_slots_group():
    decisions = polls(THREE, OVERDUE, hosts={"b1": None, "c1": DEPARTING, "c1x": successor("c", **VOTING)})

    assert "until a manager works in manager-b-1" in note_about("i-c1", decisions)
    assert "activity history of q-manager-b-1." in note_about("i-c1", decisions)


def test_a_seventh_voter_is_not_promoted_beside_a_terminated_one():
    hosts = {"a1": DEPARTING, "a1x": successor("a", **VOTING)}
    hosts |= {"c1": DEPARTING | {"ec2": "shutting-down"}, "c1x": successor("c")}

    decisions = polls(FIVE, hosts=hosts)

    assert changes(decisions) == set()
    assert "another manager leaves: the swarm has 6 managers for 5 slots" in note_about("i-c1x", decisions)


@pytest.mark.parametrize(
    ("hosts", "cause"),
    [
        ({"b1": None, "c1x": successor("c", **VOTING)}, "until a manager works in manager-b-1"),
        ({"b1": {"ec2": "stopping"}, "c1x": successor("c")}, "EC2 reports i-b1 as stopping"),
    ],
)
def test_a_roll_reports_the_cause_of_its_wait(hosts, cause):
    progress = StewardAnswer("r", until=1e9, roll=RollProgress(current="i-c1", slot="manager-c-1"))
    roll = Requests(Request("r", ROLL_MANAGERS), progress)

    decisions = polls(THREE, requests=roll, hosts=hosts | {"c1": DEPARTING})

    (answer,) = [action.answer for action in decisions[-1].actions if hasattr(action, "answer")]
    assert cause in str(answer.events)
