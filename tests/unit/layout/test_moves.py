"""Move plans, compared with an exhaustive search over individual old and new members."""

from __future__ import annotations

from itertools import product

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from quorate.layout import LayoutError, moves
from quorate.layout.move_advice import advise_move
from quorate.layout.moves import plan_move


def breaks_quorum(spread, extra=0):
    """Return whether losing some zone, plus `extra` members, leaves no majority."""
    return any(2 * (sum(spread) - held - extra) <= sum(spread) for held in spread)


def least_cost(start, end, limit, replaced=frozenset(), first=None):
    """Return (unsafe, exposed, steps) of the best sequence, by relaxing every state until nothing changes.

    A state has a tuple of slots for each zone. True marks a slot whose original member must be replaced.
    """
    zones = range(len(start))

    def spread(state):
        return tuple(len(slots) for slots in state)

    def put(state, zone, slots):
        return (*state[:zone], slots, *state[zone + 1 :])

    def joining(before, after):
        # The new member cannot vote while it catches up, and any earlier zone may be lost meanwhile.
        exposed = any(2 * (sum(before) - held) <= sum(after) for held in before)
        return (breaks_quorum(after), exposed, 1)

    def leaving(after):
        return (breaks_quorum(after), 0, 1)

    def changes(state):
        now = spread(state)
        for zone in zones:
            slots = state[zone]
            if sum(now) < limit:
                after = put(state, zone, (*slots, False))
                yield after, joining(now, spread(after))
                # The successor joins first, and then the old member leaves.
                for index, old in enumerate(slots):
                    if old:
                        both = zip(joining(now, spread(after)), leaving(now), strict=True)
                        yield (
                            put(state, zone, (*slots[:index], False, *slots[index + 1 :])),
                            tuple(map(sum, both)),
                        )
            if slots and sum(now) > 1:
                after = put(state, zone, slots[:-1])
                yield after, leaving(spread(after))
                for index, old in enumerate(slots):
                    if old:
                        less = tuple(count - (z == zone) for z, count in enumerate(now))
                        cost = tuple(a + b for a, b in zip(leaving(less), joining(less, now), strict=True))
                        yield put(state, zone, (*slots[:index], False, *slots[index + 1 :])), cost

    first = first or tuple((zone in replaced,) * count for zone, count in enumerate(start))
    best = {first: (0, 0, 0)}
    open_states = [first]
    while open_states:
        following = []
        for state in open_states:
            for after, cost in changes(state):
                total = tuple(a + b for a, b in zip(best[state], cost, strict=True))
                if after not in best or total < best[after]:
                    best[after] = total
                    following.append(after)
        open_states = following
    return best.get(tuple((False,) * count for count in end))


def walked(move):
    """Replay the steps, each of which must change one zone by one manager."""
    layout = move.start
    for step in move.steps:
        by = {"add": 1, "remove": -1}[step.action]
        expected = tuple(count + by * (zone == step.zone) for zone, count in enumerate(layout))
        assert step.layout == expected
        layout = expected
        yield step
    assert layout == move.end


def cost_of(move):
    before = move.start
    unsafe = exposed = 0
    for step in walked(move):
        unsafe += breaks_quorum(step.layout)
        if step.action == "add":
            exposed += any(2 * (sum(before) - held) <= sum(step.layout) for held in before)
        assert sum(step.layout) <= move.max_managers
        before = step.layout
    return unsafe, exposed, len(move.steps)


SPREADS = st.lists(st.integers(0, 3), min_size=3, max_size=3).filter(lambda s: 1 <= sum(s) <= 5)


@given(start=SPREADS, end=SPREADS, room=st.integers(0, 2), spare=st.booleans())
@example(start=[1, 1, 1], end=[2, 2, 1], room=2, spare=True)
@example(start=[1, 1, 1], end=[2, 2, 1], room=2, spare=False)
def test_a_planned_layout_move_is_as_safe_and_short_as_exhaustive_search_finds(start, end, room, spare):
    limit = max(sum(start), sum(end)) + room
    padding = (0,) if spare else ()
    least = least_cost((*start, *padding), (*end, *padding), limit)
    if least is None:
        with pytest.raises(LayoutError, match="the last one can only leave once another has joined"):
            plan_move(tuple(start), tuple(end), max_managers=limit, spare_zone=spare)
        return
    move = plan_move(tuple(start), tuple(end), max_managers=limit, spare_zone=spare)
    found = cost_of(move)
    assert found == (move.unsafe_steps, move.unsafe_catch_ups, len(move.steps))
    assert found == least


@given(
    start=st.lists(st.integers(0, 2), min_size=2, max_size=3).filter(sum),
    data=st.data(),
    room=st.integers(0, 2),
)
@example(start=[2, 2, 1], data=None, room=1)
def test_a_plan_to_replace_whole_zones_is_as_good_as_exhaustive_search_finds(start, data, room):
    if data is None:
        end, replaced = start, frozenset({0, 1, 2})
    else:
        same_size = st.lists(st.integers(0, 2), min_size=len(start), max_size=len(start)).filter(sum)
        end = data.draw(st.one_of(st.just(start), same_size))
        replaced = data.draw(st.frozensets(st.integers(0, len(start) - 1)))
    limit = max(sum(start), sum(end)) + room
    least = least_cost(start, end, limit, replaced)
    if least is None:
        with pytest.raises(LayoutError, match="the last one can only leave once another has joined"):
            plan_move(tuple(start), tuple(end), max_managers=limit, replaced=replaced)
        return
    assert cost_of(plan_move(tuple(start), tuple(end), max_managers=limit, replaced=replaced)) == least


@given(
    start=st.lists(st.integers(0, 2), min_size=2, max_size=3).filter(sum),
    data=st.data(),
    room=st.integers(0, 2),
)
def test_a_plan_to_replace_single_managers_is_as_good_as_exhaustive_search_finds(start, data, room):
    every = [(zone, slot) for zone, count in enumerate(start) for slot in range(1, count + 1)]
    chosen = data.draw(st.sets(st.sampled_from(every), min_size=1))
    first = tuple(tuple((zone, slot) in chosen for slot in range(1, c + 1)) for zone, c in enumerate(start))
    limit = sum(start) + room
    least = least_cost(start, start, limit, first=first)
    if least is None:
        with pytest.raises(LayoutError, match="the last one can only leave once another has joined"):
            plan_move(tuple(start), tuple(start), max_managers=limit, slots=chosen)
        return
    assert cost_of(plan_move(tuple(start), tuple(start), max_managers=limit, slots=chosen)) == least


@given(
    start=st.lists(st.integers(0, 3), min_size=2, max_size=4).filter(lambda s: 1 <= sum(s) <= 6),
    data=st.data(),
)
def test_after_a_planned_replacement_of_all_managers_every_slot_holds_a_new_one(start, data):
    replaced = data.draw(st.frozensets(st.integers(0, len(start) - 1), min_size=1))
    move = plan_move(tuple(start), tuple(start), replaced=replaced)
    slots = [dict.fromkeys(range(1, count + 1), "old") for count in start]
    steps = walked(move)
    for step in steps:
        zone = slots[step.zone]
        if step.in_slot:
            other = next(steps)
            assert (other.zone, other.slot, other.in_slot) == (step.zone, step.slot, True)
            assert {step.action, other.action} == {"add", "remove"}
            assert step.slot in zone
            zone[step.slot] = "new"
        elif step.action == "remove":
            assert step.slot == max(zone)
            del zone[step.slot]
        else:
            assert step.slot == len(zone) + 1
            zone[step.slot] = "new"
    for zone, members in enumerate(slots):
        assert sorted(members) == list(range(1, start[zone] + 1))
        if zone in replaced:
            assert set(members.values()) <= {"new"}


def test_the_planner_replaces_five_managers_safely_with_one_temporary_extra_slot():
    move = plan_move((2, 2, 1), (2, 2, 1), replaced=range(3))
    assert (move.replacements, move.unsafe_steps, len(move.steps)) == (5, 0, 12)
    assert sum(move.config_layouts()[0]) == 6
    assert max(sum(config) for config in move.config_layouts()) == 6


def test_the_layout_setting_is_unchanged_while_a_slot_is_replaced_in_place():
    move = plan_move((2, 2, 1), (2, 2, 1), replaced={2})
    pairs = list(zip(move.steps, move.config_layouts(), strict=True))
    halves = [(step.layout, config) for step, config in pairs if step.in_slot]
    assert halves == [((2, 2, 2), (2, 2, 1)), ((2, 2, 1), (2, 2, 1))]
    assert all(step.layout == config for step, config in pairs if not step.in_slot)


def test_growing_from_three_to_five_managers_is_safe_only_with_a_spare_zone():
    plain = plan_move((1, 1, 1), (2, 2, 1), max_managers=7)
    assert plain.unsafe_steps == 1
    assert any("--spare-zone" in line for line in advise_move(plain))
    assert plan_move((1, 1, 1), (2, 2, 1), max_managers=7, spare_zone=True).unsafe_steps == 0


def test_a_move_to_a_layout_that_cannot_survive_a_zone_gets_a_warning():
    advice = advise_move(plan_move((2, 2, 1), (3, 2, 0)))
    assert any("the target layout does not survive" in line for line in advice)


def test_the_advice_for_a_move_with_a_spare_zone_does_not_dismiss_that_zone():
    advice = advise_move(plan_move((1, 1, 1), (2, 2, 1), spare_zone=True))
    assert advice == ("more temporary managers would not make it safer",)


def test_the_planner_gives_no_advice_for_a_safe_layout_move():
    assert advise_move(plan_move((3, 3, 3), (3, 3, 3))) == ()


def test_layout_move_planning_is_deterministic():
    assert plan_move((3, 3, 1), (1, 3, 3)) == plan_move((3, 3, 1), (1, 3, 3))


def test_a_layout_move_preserves_the_goal_of_surviving_a_node_loss_at_every_step():
    for goal, (start, end) in product(["node", "zone+node"], [((3, 3, 3), (2, 2, 2, 2, 1)[:3])]):
        move = plan_move(start, end, goal)
        assert all(step.meets_goal or goal == "zone+node" for step in move.steps)


@pytest.mark.parametrize(
    ("arguments", "options", "message"),
    [
        (((1, 1, 1), (2, 2)), {}, "from 1,1,1 to 2,2: the layouts have 3 and 2 zones"),
        (((2, 2, 1), (3, 3, 3)), {"max_managers": 7}, "at most 7 managers: the larger layout has 9"),
        (((2, 2, 1), (2, 2, 1)), {"replaced": [3]}, "the zone to replace is 3: expected 0 to 2"),
        (((2, 2, 1), (2, -2, 1)), {}, "number 2 of the layout is -2"),
        (((2, 2, 1), (2, 2, 1)), {"goal": "moon"}, "goal 'moon' is unknown"),
        (((1,) * 16, (1,) * 16), {"spare_zone": True}, "the count of zones is 17"),
    ],
)
def test_an_invalid_layout_move_gets_a_one_line_error(arguments, options, message):
    with pytest.raises(LayoutError, match=message):
        plan_move(*arguments, **options)


@pytest.mark.slow
@pytest.mark.parametrize("effort", [8_000, pytest.param(moves.EFFORT, marks=pytest.mark.part("properties"))])
def test_a_layout_move_too_large_to_search_is_refused_with_a_next_step(effort, monkeypatch):
    monkeypatch.setattr(moves, "EFFORT", effort)
    with pytest.raises(LayoutError, match=r"is too large to search\. Allow fewer managers"):
        plan_move((50, 49, *[0] * 10), (*[0] * 10, 50, 49))
