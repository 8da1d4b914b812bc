"""A leader without AWS access queries the other managers, and steps down only if one has access."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from quorate.agent.steward.membership.handover import Silence, consider_handover
from quorate.agent.steward.state.actions import Action, HandOver, Label, Promote, PublishToken
from quorate.agent.steward.state.decision import Decision
from quorate.swarm.state.snapshot import Node, Snapshot

from .....sampling import sampled
from ...scenes import changed, snapshot_of, whole

START = datetime(2026, 5, 1, 12, 0, tzinfo=UTC)
BLIND: dict[str, Any] = {"plan_known": False}
ZONES: dict[str, Any] = {"unknown_zones": ["a", "b", "c"]}
QUESTION, ANSWER, HANDED = "quorate.aws-question", "quorate.aws-answer", "quorate.handed-over"


@dataclass
class Scenario:
    """A sequence of leader polls. Label actions are applied as the swarm would apply them."""

    layout: tuple[int, ...] = (2, 2, 1)
    at: float = 0.0
    silence: Silence | None = None
    labels: dict[str, dict[str, str]] = field(default_factory=dict)
    polls: int = 0

    def poll(
        self,
        change: Mapping[str, Any] = BLIND,
        *,
        after: float = 2.0,
        unlisted: bool = False,
        decided: tuple[Action, ...] = (),
    ) -> Decision:
        self.at += after
        self.polls += 1
        snapshot = snapshot_of(changed(whole(self.layout), {**change, "at": self.at}))
        decision, self.silence = consider_handover(
            replace(snapshot, nodes=tuple(map(self._labelled, snapshot.nodes))),
            Decision(actions=decided),
            self.silence,
            unlisted=unlisted,
            now=START + timedelta(seconds=self.at),
            nonce=f"nonce{self.polls}",
        )
        for action in decision.actions:
            if isinstance(action, Label):
                self.label(action.node, **action.labels)
        return decision

    def _labelled(self, node: Node) -> Node:
        return replace(node, labels={**node.labels, **self.labels.get(node.id, {})})

    def label(self, node: str, **labels: str) -> None:
        self.labels.setdefault(node, {}).update(labels)

    def answer(self, node: str) -> None:
        self.label(node, **{ANSWER: self.labels[node][QUESTION]})


def note_text(decision: Decision) -> str:
    (note,) = decision.notes
    return note.text


def after_three_minutes(**more: Any) -> Scenario:
    scenario = Scenario(**more)
    assert scenario.poll() == Decision()
    return scenario


@pytest.mark.parametrize(
    "blind",
    sampled([BLIND, {"groups_known": False}, ZONES], every=3),
    ids=["no plan", "no complete groups", "no answer of ec2"],
)
def test_a_leader_without_aws_for_three_minutes_asks_once_if_other_managers_have_it(
    blind: dict[str, Any],
) -> None:
    scenario = Scenario()
    for _ in range(90):
        assert scenario.poll(blind) == Decision()
    first = scenario.poll(blind)
    assert {a.node for a in first.actions if isinstance(a, Label)} == {"n-a2", "n-b1", "n-b2", "n-c1"}
    assert len({value for labels in scenario.labels.values() for value in labels.values()}) == 1
    assert "no usable response from AWS for 180 s" in note_text(first)
    for _ in range(900):
        later = scenario.poll(blind)
        assert later.actions == () and later.notes == first.notes, "nothing is written, nothing said anew"


def test_one_successful_aws_poll_restarts_the_timer_for_handing_over_leadership() -> None:
    scenario = after_three_minutes()
    scenario.poll(after=170)
    assert scenario.poll({}) == Decision()
    assert scenario.poll(after=100) == scenario.poll(after=170) == Decision()
    assert scenario.poll(after=20).actions


def test_an_unresponsive_zone_does_not_trigger_a_leadership_handover() -> None:
    scenario = Scenario()
    for _ in range(10):
        assert scenario.poll({"unknown_zones": ["b", "c"]}, after=100) == Decision()


def test_the_leader_steps_down_once_another_manager_reports_aws_access() -> None:
    scenario = after_three_minutes()
    scenario.poll(after=180)
    assert not [a for a in scenario.poll().actions if isinstance(a, HandOver)]
    scenario.answer("n-b2")
    assert scenario.poll().actions == (), "AWS may answer here as well by now: one more look shows it"
    decision = scenario.poll(decided=(PublishToken(),))
    assert decision.actions == (HandOver("n-a1", "2026-05-01T12:03:08Z"),)
    assert "node n-b2 can reach AWS" in note_text(decision)


def test_a_leader_that_regains_aws_access_just_after_the_others_does_not_step_down() -> None:
    scenario = after_three_minutes()
    scenario.poll(after=180)
    scenario.answer("n-b2")
    assert scenario.poll().actions == scenario.poll({}).actions == ()
    assert scenario.silence is None


def test_a_reply_to_an_earlier_leadership_handover_query_is_ignored() -> None:
    scenario = after_three_minutes()
    for node in ("n-a2", "n-b1"):
        scenario.label(node, **{QUESTION: "old", ANSWER: "old"})
    assert {type(a) for a in scenario.poll(after=180).actions} == {Label}
    assert scenario.poll().actions == ()


def test_a_leadership_handover_reply_from_an_unreachable_manager_is_ignored() -> None:
    scenario = after_three_minutes()
    scenario.poll(after=180)
    scenario.answer("n-c1")
    unreachable = BLIND | {"hosts": {"c1": {"reach": "unreachable", "state": "down"}}}
    assert scenario.poll(unreachable).actions == scenario.poll(unreachable).actions == ()


def test_a_restarted_steward_does_not_repeat_the_leadership_handover_query() -> None:
    scenario = after_three_minutes()
    scenario.poll(after=180)
    written = {node: dict(labels) for node, labels in scenario.labels.items()}
    scenario.silence = None
    scenario.poll()
    assert scenario.poll(after=200).actions == ()
    assert scenario.labels == written
    scenario.answer("n-b1")
    scenario.poll()
    assert isinstance(scenario.poll().actions[0], HandOver)


def test_a_manager_that_was_unreachable_gets_the_pending_leadership_handover_query() -> None:
    scenario = after_three_minutes()
    scenario.poll(BLIND | {"hosts": {"c1": {"reach": "unreachable", "state": "down"}}}, after=180)
    assert "n-c1" not in scenario.labels
    (label,) = scenario.poll().actions
    assert isinstance(label, Label) and label.node == "n-c1"
    assert label.labels == scenario.labels["n-a2"]


TOO_FEW_MANAGERS: dict[str, tuple[dict[str, Any], str]] = {
    "two managers": ({"layout": (1, 1)}, "a handover requires 3 managers, but the cluster has 2"),
    "a lone manager": ({"layout": (1,)}, "a handover requires 3 managers, but the cluster has 1"),
}


@pytest.mark.parametrize("few", TOO_FEW_MANAGERS)
def test_no_leadership_handover_is_attempted_with_fewer_than_three_managers(few: str) -> None:
    options, reason = TOO_FEW_MANAGERS[few]
    scenario = after_three_minutes(**options)
    decision = scenario.poll(after=180)
    assert decision.actions == () and reason in note_text(decision)


def test_a_leader_needed_for_quorum_does_not_step_down_until_other_managers_return() -> None:
    scenario = after_three_minutes()
    down = {"reach": "unreachable", "state": "down"}
    decision = scenario.poll(BLIND | {"hosts": {"b1": down, "b2": down}}, after=180)
    assert decision.actions == () and "2 of 4 remaining members are reachable" in note_text(decision)
    assert scenario.poll().actions


@pytest.mark.parametrize(
    ("change", "decided"),
    [(BLIND | {"hosts": {"w1": {"role": "manager"}}}, ()), (ZONES, (Promote("n-w1"),))],
    ids=["of an earlier look", "of this look"],
)
def test_a_leadership_handover_waits_for_another_membership_change(
    change: dict[str, Any], decided: tuple[Action, ...]
) -> None:
    scenario = after_three_minutes()
    scenario.poll(after=180)
    scenario.answer("n-b1")
    decision = scenario.poll(change, decided=decided)
    assert decision.actions == decided and "another membership change" in note_text(decision)
    # The reply is stale once the change is done, so the managers are queried again.
    assert {type(action) for action in scenario.poll().actions} == {Label}


def test_a_node_label_prevents_a_second_leadership_handover_for_thirty_minutes() -> None:
    scenario = after_three_minutes()
    scenario.label("n-c1", **{HANDED: "2026-05-01T12:01:00Z"})
    decision = scenario.poll(after=180)
    assert decision.actions == ()
    assert "node n-c1 stepped down at 2026-05-01T12:01:00Z; handovers must be 30 minutes" in note_text(
        decision
    )
    scenario.poll(after=1600)
    assert scenario.poll(after=100).actions


def test_an_invalid_leadership_handover_timestamp_is_reported() -> None:
    scenario = after_three_minutes()
    scenario.label("n-c1", **{HANDED: "yesterday"})
    decision = scenario.poll(after=180)
    assert decision.actions == ()
    assert "invalid timestamp 'yesterday' in label quorate.handed-over of node n-c1: remove it" in note_text(
        decision
    )


def test_a_leader_outside_every_auto_scaling_group_reports_it_and_can_step_down() -> None:
    scenario = after_three_minutes()
    groups = {"groups_known": False}
    decision = scenario.poll(groups, after=180, unlisted=True)
    assert "leader i-a1 is not in any planned group: attach it or terminate it" in note_text(decision)
    scenario.answer("n-a2")
    scenario.poll(groups, unlisted=True)
    assert isinstance(scenario.poll(groups, unlisted=True).actions[0], HandOver)


def test_a_leader_with_aws_access_never_hands_over_leadership() -> None:
    snapshot: Snapshot = snapshot_of(whole())
    decided = Decision(actions=(PublishToken(),))
    same = consider_handover(snapshot, decided, Silence(-900.0, "x"), unlisted=False, now=START, nonce="y")
    assert same == (decided, None)


def test_a_voter_without_a_node_counts_against_a_handover():
    scenario = after_three_minutes(layout=(2, 1, 1))
    scenario.poll(after=180)
    scenario.answer("n-b1")
    decision = scenario.poll({**BLIND, "orphans": ["late"], "hosts": {"c1": {"reach": "unreachable"}}})
    assert "2 of 4 remaining members are reachable" in note_text(decision)
    assert not decision.actions


def test_a_handover_does_not_rely_on_managers_that_are_stopping():
    stopping = BLIND | {"hosts": {"b1": {"ec2": "stopping"}, "c1": {"ec2": "stopping"}}}

    decision = after_three_minutes().poll(stopping, after=180)

    assert decision.actions == ()
    assert note_text(decision).endswith("It remains the leader: EC2 reports i-b1 as stopping")
