"""A move's plan file: writing, reading, tamper detection, and verification against the current members."""

from __future__ import annotations

import json

import pytest

from quorate.layout import LayoutError
from quorate.layout.move_files import MovePlan, read_move, verify
from quorate.layout.moves import plan_move

ZONES = ("az1", "az2", "az4", "spare")


def growth():
    return MovePlan(plan_move((1, 1, 1), (2, 2, 1), spare_zone=True), ZONES)


def renewal():
    return MovePlan(plan_move((2, 2, 1), (2, 2, 1), replaced={0, 1, 2}), ZONES[:3])


@pytest.mark.parametrize("plan", [growth(), renewal()])
def test_a_layout_move_plan_round_trips_through_json(plan):
    assert read_move(json.loads(json.dumps(plan.to_json()))) == plan


def test_each_step_of_a_layout_move_names_its_slot_and_its_layout_setting():
    steps = growth().to_json()["steps"]
    assert [step["slot"] for step in steps] == [
        "manager-spare-1",
        "manager-az1-2",
        "manager-az2-2",
        "manager-spare-1",
    ]
    assert steps[-1]["config_layout"] == [2, 2, 1, 0]


def test_a_layout_move_plan_is_verified_step_by_step_to_its_end():
    plan = growth()
    members = plan.move.start
    for number, step in enumerate(plan.move.steps):
        found = verify(plan, members, members)
        assert found.allowed
        assert (found.done, found.step) == (number, step)
        members = step.layout
    last = verify(plan, members, members)
    assert last.allowed
    assert last.step is None
    assert "the move is complete" in last.reason


def test_verifying_a_layout_move_fails_if_the_swarm_matches_none_of_its_steps():
    found = verify(growth(), (3, 1, 1, 0), (3, 1, 1, 0))
    assert not found.allowed
    assert "not in the plan" in found.reason


def test_an_unreachable_member_blocks_the_next_step_of_a_layout_move():
    found = verify(growth(), (2, 1, 1, 1), (2, 1, 0, 1))
    assert not found.allowed
    assert "1 of 5 managers are unreachable" in found.reason


def test_a_layout_that_occurs_twice_in_a_move_needs_an_explicit_step_number():
    plan = renewal()
    passed = [plan.move.start, *(step.layout for step in plan.move.steps)]
    twice = next(layout for layout in passed if passed.count(layout) > 1)
    assert "select the next one" in verify(plan, twice, twice).reason
    at = passed.index(twice) + 1
    assert verify(plan, twice, twice, at).done == at - 1


def test_a_layout_move_step_number_that_does_not_match_the_swarm_is_refused():
    found = verify(growth(), (1, 1, 1, 0), (1, 1, 1, 0), 3)
    assert not found.allowed
    assert found.reason == "before step 3 the plan has 2,1,1,1, the swarm has 1,1,1,0"


def test_layout_move_steps_that_are_marked_as_unsafe_still_pass_verification():
    plan = MovePlan(plan_move((2, 2, 1), (2, 1, 0)), ZONES[:3])
    layout = plan.move.start
    for step in plan.move.steps:
        assert verify(plan, layout, layout).allowed
        layout = step.layout


def leaves(value, path=()):
    """Yield the path of every string, number and boolean in a document."""
    if isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(inner, (*path, key))
    else:
        yield path


def altered(document, path):
    changed = json.loads(json.dumps(document))
    place = changed
    for key in path[:-1]:
        place = place[key]
    old = place[path[-1]]
    place[path[-1]] = not old if isinstance(old, bool) else old + 1 if isinstance(old, int) else f"{old}9"
    return changed


@pytest.mark.parametrize("plan", [growth(), renewal()])
def test_a_layout_move_plan_that_was_altered_anywhere_is_refused(plan):
    document = plan.to_json()
    for path in leaves(document):
        with pytest.raises(LayoutError):
            read_move(altered(document, path))
    for key in document:
        with pytest.raises(LayoutError):
            read_move({other: value for other, value in document.items() if other != key})


def test_a_layout_move_plan_with_a_consistently_renamed_zone_is_refused():
    renamed = json.loads(json.dumps(growth().to_json()).replace("az2", "az3"))
    with pytest.raises(LayoutError, match="changed after it was written"):
        read_move(renamed)


def edited(**changes):
    return {**growth().to_json(), **changes}


def with_step(number, **changes):
    document = growth().to_json()
    document["steps"][number] = {**document["steps"][number], **changes}
    return document


@pytest.mark.parametrize(
    ("document", "message"),
    [
        ([], "the plan is not a JSON object"),
        ({}, "the plan is None of schema None"),
        (edited(schema=2), "of schema 2: expected 'quorate-move' of schema 1"),
        (edited(steps="x"), "'steps' in the plan is not a list"),
        (edited(zones=["a"]), "1 zone name for a layout over 4 zones"),
        (edited(goal="all"), "goal 'all' is unknown"),
        (edited(to=[2, 2, 2, 0]), "the plan's steps end at 2,2,1,0 and not at 2,2,2,0"),
        (edited(replace=["az9"]), "zone 'az9' to replace is not one of"),
        (edited(max_managers="x"), "the count of managers is 'x'"),
        (with_step(1, action="swap"), "step 2 of the plan: action 'swap'"),
        (with_step(1, zone=7), "the zone of step 2 is 7: expected 0 to 3"),
        (with_step(1, layout=[1, 2, 1, 1]), "step 2 of the plan: add in az1 changes 1,1,1,1 to 2,1,1,1"),
        (with_step(1, layout=[1, 2, "1", 1]), "a number in 'the layout of step 2' is '1'"),
        (with_step(1, slot="manager"), "the slot of step 2 is 'manager'"),
    ],
)
def test_a_tampered_layout_move_plan_gets_a_one_line_error(document, message):
    with pytest.raises(LayoutError) as caught:
        read_move(document)
    assert message in str(caught.value)
    assert "\n" not in str(caught.value)
