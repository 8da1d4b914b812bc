"""Run `decide` on the scenarios in cases/, which list each poll with its expected decision.

A case starts from a healthy cluster with the changes in `begin`. Each poll in `looks` applies the changes in
`seen`; `actions` and `notes` (each as `subject: code`) must match exactly. `says` lists the names, values and
causes that the notes must contain. `about` explains the case. The leader has led for a minute before the
first poll, unless `leads_anew` is set.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import Drain, Explained
from quorate.agent.steward.state.decision import Decision
from quorate.agent.steward.state.memory import Memory
from quorate.contract.membership_codes import MembershipCode

from ..scenes import changed, snapshot_of, whole, words

CASES = sorted((Path(__file__).parents[1] / "cases").glob("*.json"))


@pytest.mark.parametrize("path", CASES, ids=lambda path: path.stem)
def test_the_steward_makes_the_expected_decision_at_each_poll_of_a_scenario_file(path: Path) -> None:
    case = json.loads(path.read_text())
    scene = changed(whole(case.get("layout", [2, 2, 1]), case.get("workers", 2)), case.get("begin", {}))
    transcript = [f"{path.stem}: {case['about']}", "", *describe_change("begin", case.get("begin", {}))]
    memory = Memory() if case.get("leads_anew") else Memory(leading_since={f"n-{scene.me}": -60.0})
    for poll in case["looks"]:
        scene = changed(scene, {"at": poll["at"], **poll.get("seen", {})})
        decision = decide(snapshot_of(scene), memory)
        memory = decision.memory
        explained = [
            action
            for action in decision.actions
            if isinstance(action, Explained) and not isinstance(action, Drain)
        ]
        assert {item.code for item in (*decision.notes, *explained)} <= set(MembershipCode), decision
        transcript += [f"{poll['at']} s after the first look", *describe_change("seen", poll.get("seen", {}))]
        if not is_expected(poll, decision):
            parts = [f"… {part} …" for part in poll.get("says", [])]
            transcript += decision_lines("expected", poll["actions"], [*poll.get("notes", []), *parts])
            transcript += decision_lines("decided", *describe_decision(decision))
            pytest.fail("\n".join(transcript), pytrace=False)
        transcript += decision_lines("decided as expected", *describe_decision(decision))


def is_expected(poll: Mapping[str, Any], decision: Decision) -> bool:
    """Return whether the decision has the expected actions, reason codes and text."""
    actions, notes = describe_decision(decision)
    return (
        actions == poll["actions"]
        and [f"{note.about}: {note.code}" for note in decision.notes] == poll.get("notes", [])
        and all(part in " | ".join(notes) for part in poll.get("says", []))
    )


def describe_decision(decision: Decision) -> tuple[list[str], list[str]]:
    notes = [f"{note.about}: {note.code} ({note.text})" for note in decision.notes]
    return [words(action) for action in decision.actions], notes


def decision_lines(title: str, actions: list[str], notes: list[str]) -> Iterator[str]:
    """Yield the transcript lines for one decision."""
    yield f"  {title}: {', '.join(actions) or 'to do nothing'}"
    yield from (f"      saying: {note}" for note in notes)


def describe_change(title: str, change: Mapping[str, Any]) -> Iterator[str]:
    """Yield the transcript lines for a change to the cluster."""
    for name, fields in change.get("hosts", {}).items():
        description = (
            "gone" if fields is None else ", ".join(f"{key} {value}" for key, value in fields.items())
        )
        yield f"  {title}: {name}: {description}"
    yield from (f"  {title}: {key} {value}" for key, value in change.items() if key != "hosts")


def test_at_least_fifty_steward_scenario_files_are_found() -> None:
    assert len(CASES) >= 50
