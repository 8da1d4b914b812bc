"""A leader without AWS asks the other managers, and gives up the lead only if AWS answers one of them."""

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

from ...scenes import changed, snapshot_of, whole

BEGINNING = datetime(2026, 5, 1, 12, 0, tzinfo=UTC)
BLIND: dict[str, Any] = {"plan_known": False}
ZONES: dict[str, Any] = {"unknown_zones": ["a", "b", "c"]}
QUESTION, ANSWER, HANDED = "quorate.aws-question", "quorate.aws-answer", "quorate.handed-over"


@dataclass
class Story:
    """A leader's looks one after the other; its labels are written as the swarm would write them."""

    layout: tuple[int, ...] = (2, 2, 1)
    at: float = 0.0
    silence: Silence | None = None
    labels: dict[str, dict[str, str]] = field(default_factory=dict)
    asked: int = 0

    def look(
        self,
        change: Mapping[str, Any] = BLIND,
        *,
        after: float = 2.0,
        unlisted: bool = False,
        decided: tuple[Action, ...] = (),
    ) -> Decision:
        self.at += after
        self.asked += 1
        seen = snapshot_of(changed(whole(self.layout), {**change, "at": self.at}))
        decision, self.silence = consider_handover(
            replace(seen, nodes=tuple(map(self._labelled, seen.nodes))),
            Decision(actions=decided),
            self.silence,
            unlisted=unlisted,
            now=BEGINNING + timedelta(seconds=self.at),
            nonce=f"nonce{self.asked}",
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


def said(decision: Decision) -> str:
    (note,) = decision.notes
    return note.text


def after_three_minutes(**more: Any) -> Story:
    story = Story(**more)
    assert story.look() == Decision()
    return story


@pytest.mark.parametrize(
    "blind",
    [BLIND, {"groups_known": False}, ZONES],
    ids=["no plan", "no complete groups", "no answer of ec2"],
)
def test_without_a_usable_look_for_three_minutes_the_other_managers_are_asked_once(
    blind: dict[str, Any],
) -> None:
    story = Story()
    for _ in range(90):
        assert story.look(blind) == Decision()
    first = story.look(blind)
    assert {a.node for a in first.actions if isinstance(a, Label)} == {"n-a2", "n-b1", "n-b2", "n-c1"}
    assert len({value for labels in story.labels.values() for value in labels.values()}) == 1
    assert "no usable response from AWS for 180 s" in said(first)
    for _ in range(900):
        later = story.look(blind)
        assert later.actions == () and later.notes == first.notes, "nothing is written, nothing said anew"


def test_one_usable_look_begins_the_three_minutes_anew() -> None:
    story = after_three_minutes()
    story.look(after=170)
    assert story.look({}) == Decision()
    assert story.look(after=100) == story.look(after=170) == Decision()
    assert story.look(after=20).actions


def test_a_zone_that_does_not_answer_is_no_reason_to_hand_over() -> None:
    story = Story()
    for _ in range(10):
        assert story.look({"unknown_zones": ["b", "c"]}, after=100) == Decision()


def test_the_leader_gives_up_the_lead_once_another_manager_has_an_answer() -> None:
    story = after_three_minutes()
    story.look(after=180)
    assert not [a for a in story.look().actions if isinstance(a, HandOver)]
    story.answer("n-b2")
    assert story.look().actions == (), "AWS may answer here as well by now: one more look shows it"
    decision = story.look(decided=(PublishToken(),))
    assert decision.actions == (HandOver("n-a1", "2026-05-01T12:03:08Z"),)
    assert "node n-b2 can reach AWS" in said(decision)


def test_an_outage_that_ends_for_the_leader_right_after_the_others_moves_nobody() -> None:
    story = after_three_minutes()
    story.look(after=180)
    story.answer("n-b2")
    assert story.look().actions == story.look({}).actions == ()
    assert story.silence is None


def test_an_answer_to_an_earlier_question_is_none() -> None:
    story = after_three_minutes()
    for node in ("n-a2", "n-b1"):
        story.label(node, **{QUESTION: "old", ANSWER: "old"})
    assert {type(a) for a in story.look(after=180).actions} == {Label}
    assert story.look().actions == ()


def test_an_answer_of_a_manager_that_is_gone_is_none() -> None:
    story = after_three_minutes()
    story.look(after=180)
    story.answer("n-c1")
    silent = BLIND | {"hosts": {"c1": {"reach": "unreachable", "state": "down"}}}
    assert story.look(silent).actions == story.look(silent).actions == ()


def test_a_steward_that_was_restarted_asks_no_second_question() -> None:
    story = after_three_minutes()
    story.look(after=180)
    written = {node: dict(labels) for node, labels in story.labels.items()}
    story.silence = None
    story.look()
    assert story.look(after=200).actions == ()
    assert story.labels == written
    story.answer("n-b1")
    story.look()
    assert isinstance(story.look().actions[0], HandOver)


def test_a_manager_that_comes_back_is_asked_the_same_question() -> None:
    story = after_three_minutes()
    story.look(BLIND | {"hosts": {"c1": {"reach": "unreachable", "state": "down"}}}, after=180)
    assert "n-c1" not in story.labels
    (label,) = story.look().actions
    assert isinstance(label, Label) and label.node == "n-c1"
    assert label.labels == story.labels["n-a2"]


KEPT: dict[str, tuple[dict[str, Any], str]] = {
    "two managers": ({"layout": (1, 1)}, "a handover requires 3 managers, but the cluster has 2"),
    "a lone manager": ({"layout": (1,)}, "a handover requires 3 managers, but the cluster has 1"),
}


@pytest.mark.parametrize("few", KEPT)
def test_fewer_than_three_managers_ask_nobody_and_keep_the_lead(few: str) -> None:
    more, reason = KEPT[few]
    story = after_three_minutes(**more)
    decision = story.look(after=180)
    assert decision.actions == () and reason in said(decision)


def test_a_leader_that_the_quorum_needs_keeps_the_lead_until_others_are_back() -> None:
    story = after_three_minutes()
    down = {"reach": "unreachable", "state": "down"}
    decision = story.look(BLIND | {"hosts": {"b1": down, "b2": down}}, after=180)
    assert decision.actions == () and "2 of 4 remaining members are reachable" in said(decision)
    assert story.look().actions


@pytest.mark.parametrize(
    ("change", "decided"),
    [(BLIND | {"hosts": {"w1": {"role": "manager"}}}, ()), (ZONES, (Promote("n-w1"),))],
    ids=["of an earlier look", "of this look"],
)
def test_another_change_of_membership_comes_first(
    change: dict[str, Any], decided: tuple[Action, ...]
) -> None:
    story = after_three_minutes()
    story.look(after=180)
    story.answer("n-b1")
    decision = story.look(change, decided=decided)
    assert decision.actions == decided and "another membership change" in said(decision)
    # its answer is old when the change is done: the managers are asked anew
    assert {type(action) for action in story.look().actions} == {Label}


def test_the_swarm_itself_remembers_a_hand_over_for_half_an_hour() -> None:
    story = after_three_minutes()
    story.label("n-c1", **{HANDED: "2026-05-01T12:01:00Z"})
    decision = story.look(after=180)
    assert decision.actions == ()
    assert "node n-c1 stepped down at 2026-05-01T12:01:00Z; handovers must be 30 minutes" in said(decision)
    story.look(after=1600)
    assert story.look(after=100).actions


def test_a_time_that_somebody_has_edited_is_named() -> None:
    story = after_three_minutes()
    story.label("n-c1", **{HANDED: "yesterday"})
    decision = story.look(after=180)
    assert decision.actions == ()
    assert "invalid timestamp 'yesterday' in label quorate.handed-over of node n-c1: remove it" in said(
        decision
    )


def test_a_leader_that_is_in_no_group_says_what_it_is_and_hands_over_all_the_same() -> None:
    story = after_three_minutes()
    groups = {"groups_known": False}
    decision = story.look(groups, after=180, unlisted=True)
    assert "leader i-a1 is not in any planned group: attach it or terminate it" in said(decision)
    story.answer("n-a2")
    story.look(groups, unlisted=True)
    assert isinstance(story.look(groups, unlisted=True).actions[0], HandOver)


def test_a_look_says_nothing_about_a_leader_that_aws_answers() -> None:
    seen: Snapshot = snapshot_of(whole())
    decided = Decision(actions=(PublishToken(),))
    same = consider_handover(seen, decided, Silence(-900.0, "x"), unlisted=False, now=BEGINNING, nonce="y")
    assert same == (decided, None)
