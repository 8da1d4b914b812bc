"""Which events the steward records, and with which reasons."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.action_events import ActionEvents
from quorate.agent.steward.autoscale.scaling_report import DecisionLog
from quorate.agent.steward.reporting.leader_events import LeaderEvents
from quorate.agent.steward.state import actions
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.requests import Request, StewardAnswer
from quorate.swarm.state.snapshot import Group, GroupInstance, Node, Requests, Snapshot

SNAPSHOT = Snapshot(0, "me", "i-0", "swarm", (Node("n1", "10.0.0.1", name="i-1"),))
DRAIN = Request("r1", "drain", ("i-1",))
NEW, RUNNING = {"requests": Requests(DRAIN)}, {"requests": Requests(DRAIN, StewardAnswer("r1"))}
TIMED_OUT = StewardAnswer("r1", "failed", code="timed-out")


@pytest.fixture
def journal():
    return Journal("steward", on_event=Mock())


def recorded(journal):
    events = (call.args[0] for call in journal.on_event.mock_calls)
    return [f"{event.action} {event.subject} {event.reason}" for event in events]


@pytest.mark.parametrize(
    ("action", "state", "expected"),
    [
        (actions.Promote("n1", code="slot-vacant"), {}, ["promote i-1 slot-vacant"]),
        (actions.MarkUnhealthy("i-9", code="unresponsive"), {}, ["replace i-9 unresponsive"]),
        (actions.Drain("n1"), {}, ["drain i-1 terminating"]),
        (actions.Drain("n1"), RUNNING, ["drain i-1 requested"]),
        (actions.Pause("n1", 0), {"interrupted": {"i-1"}}, ["pause i-1 spot-interruption"]),
        (actions.WriteAnswer(StewardAnswer("r1")), NEW, ["request-open r1 requested"]),
        (actions.WriteAnswer(StewardAnswer("r1")), RUNNING, []),
        (actions.WriteAnswer(TIMED_OUT), RUNNING, ["request-failed r1 timed-out"]),
        (actions.Heartbeat("group", "i-1"), {}, []),
    ],
)
def test_steward_actions_are_recorded_as_events_with_their_reasons(journal, action, state, expected):
    ActionEvents(journal).record(replace(SNAPSHOT, **state), [action])
    assert recorded(journal) == expected


def test_an_instance_termination_is_recorded_as_one_event(journal):
    ActionEvents(journal).record(SNAPSHOT, [actions.CompleteHook("web", "i-1", code="terminating")] * 2)
    assert recorded(journal) == ["terminate i-1 terminating"]


def test_a_scaling_decision_is_recorded_as_one_event(journal):
    DecisionLog(journal).decided("pool web", "tasks are pending")
    events = ActionEvents(journal)
    for size in (2, 2, None, 3, 3):
        events.record(replace(SNAPSHOT, groups=size and {"web": Group("web", size)}), [])
    assert recorded(journal) == ["scale pool web autoscale", "resize web capacity-changed"]


def test_a_failure_to_record_an_event_is_only_logged(journal, capsys):
    journal.on_event.side_effect = KeyError
    ActionEvents(journal).record(SNAPSHOT, [actions.Drain("n1")])
    assert "KeyError" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("polls", "expected"),
    [
        ([False, None, False], []),
        ([True, None, True], ["lead i-1 steward-started"]),
        ([False, None, True, True], ["lead i-1 elected"]),
        ([False, *[None] * 9, True], ["lose-leader i-1 no-leader", "lead i-1 quorum-restored"]),
    ],
)
def test_changes_of_leader_are_recorded_as_events(journal, polls, expected):
    events = LeaderEvents(journal, "i-1")
    for number, leads in enumerate(polls):
        events.observe(leads, 10 * number)
    assert recorded(journal) == expected


def test_an_outage_of_the_local_engine_is_not_recorded_as_a_lost_quorum(journal):
    events = LeaderEvents(journal, "i-1", engine_responds=lambda: False)
    for number, leads in enumerate([False, *[None] * 9, False]):
        events.observe(leads, 10 * number)
    assert recorded(journal) == ["lose-leader i-1 engine-unavailable", "follow i-1 engine-restored"]


def test_events_name_a_node_by_hostname_even_after_its_removal(journal):
    node = Node("7ojdwjxhb4o63ykf8sh13fsqp", "10.0.0.1", name="i-0123456789abcdef0", hostname="ip-10-0-0-1")
    events, requests = ActionEvents(journal), Requests(Request("r1", "drain", (node.id,)))
    events.record(
        replace(SNAPSHOT, nodes=(node,), requests=requests), [actions.WriteAnswer(StewardAnswer("r1"))]
    )
    events.record(SNAPSHOT, [actions.CompleteHook("web", node.name, code="terminating")])

    requested, terminated = (call.args[0] for call in journal.on_event.mock_calls)
    assert requested.message.startswith("drain of ip-10-0-0-1,")
    assert (terminated.subject, terminated.node) == (node.name, "ip-10-0-0-1")


def poll_zone(journal, polls):
    """Poll every 20 s. A letter is a node: ready, down, unknown, terminating, or `-` once it is removed."""
    events = ActionEvents(journal)
    states = {"r": "ready", "d": "down", "u": "unknown", "t": "ready"}
    for number, letters in enumerate(polls.split()):
        listed = {f"i-{position}": letter for position, letter in enumerate(letters) if letter != "-"}
        nodes = tuple(
            Node(f"n{name}", "", state=states[letter], name=name, labels={LABEL_ZONE: "az1"})
            for name, letter in listed.items()
        )
        leaving = tuple(GroupInstance(name, "Terminating:Wait") for name in listed if listed[name] == "t")
        groups = {"web": Group("web", 2, leaving)}
        events.record(replace(SNAPSHOT, now=20 * number, nodes=nodes, groups=groups), [])


NODE_OUTAGE = ["down i-0 no-heartbeat", "up i-0 ready"]
ZONE_OUTAGE = ["zone-down az1 no-heartbeat", "zone-up az1 ready"]
OUTAGES = {
    "an election": ("rr uu uu uu rr", []),
    "a planned termination": ("rr tt dd dd dd --", []),
    "a node": ("rr dr dr dr dr ur rr rr", NODE_OUTAGE),
    "a node, briefly and twice": ("rr dr rr dr rr", NODE_OUTAGE * 2),
    "a node that is removed": ("rr dr -r -r", NODE_OUTAGE[:1]),
    "a zone's only node": ("r d d d r", NODE_OUTAGE),
    "a zone, node by node": (f"rr dr {'dd ' * 9} rd rd rd rr", ZONE_OUTAGE),
    "the previous leader's zone": ("uu uu du dd rr", ZONE_OUTAGE),
    "a zone whose nodes are replaced": ("rr dd -d -- --r", ZONE_OUTAGE),
    "a zone under a new leader": ("dd dd rr", ["zone-down az1 already-down", "zone-up az1 ready"]),
    "a late node": (f"rr dd {'dr ' * 9} rr", [*ZONE_OUTAGE, "down i-0 still-down", "up i-0 ready"]),
}


@pytest.mark.parametrize(("polls", "expected"), OUTAGES.values(), ids=OUTAGES)
def test_an_outage_and_its_end_are_each_recorded_as_one_event(journal, polls, expected):
    poll_zone(journal, polls)
    assert recorded(journal) == expected


def test_a_node_outage_is_dated_when_the_leader_first_saw_it(journal, monkeypatch):
    monkeypatch.setattr("time.time", lambda: 1000.0)
    poll_zone(journal, "rr dr dr dr")
    assert journal.on_event.call_args.args[0].at == 960
