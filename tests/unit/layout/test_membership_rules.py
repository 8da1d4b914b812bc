"""The gate: Swarm's own rule as swarmkit states it, and the zone rule by enumeration on top."""

from __future__ import annotations

from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.layout import Goal, LayoutError, ZoneView, may_promote, may_remove


def swarmkit_lets_it_go(members, reachable, target_up):
    """CanRemoveMember: the reachable ones but the target, against the majority of those that stay."""
    reachable_others = reachable - 1 if target_up else reachable
    return reachable_others >= (members - 1) // 2 + 1 and members > 1


def can_commit(members, reachable):
    """A change of membership is an entry of raft's log: a majority of the members of now must store it."""
    return 2 * reachable > members


def every_question():
    for members in range(1, 12):
        for reachable in range(members + 1):
            for target in (True, False):
                if (target and reachable == 0) or (not target and reachable == members):
                    continue
                yield members, reachable, target


def test_without_zones_the_gate_is_swarms_own_rule_where_there_is_a_quorum_to_commit_it():
    for members, reachable, target in every_question():
        found = may_remove(members, reachable, target)
        expected = can_commit(members, reachable) and swarmkit_lets_it_go(members, reachable, target)
        assert found.allowed == expected


def test_without_a_quorum_nobody_may_go_and_the_way_back_is_said():
    found = may_remove(4, 2, False)
    assert (found.allowed, found.slack) == (False, -1)
    assert "no quorum now: 2 of 4 members are reachable and any change requires 3" in found.reason
    assert "Restore an unreachable manager" in found.reason


def test_slack_is_how_many_more_may_fail_afterwards():
    for members, reachable, target in every_question():
        if members == 1 or not can_commit(members, reachable):
            continue
        found = may_remove(members, reachable, target)
        others = reachable - target
        stands = [lost for lost in range(others + 1) if 2 * (others - lost) > members - 1]
        assert found.slack == (max(stands) if stands else found.slack)
        assert found.allowed == (found.slack >= 0)


def test_one_more_is_admitted_only_if_its_failure_leaves_a_quorum():
    for members in range(2, 12):
        for reachable in range(members + 1):
            assert may_promote(members, reachable).allowed == (2 * reachable > members + 1)


def test_a_lone_manager_may_grow():
    found = may_promote(1, 1)
    assert found.allowed
    assert found.slack == -1


def zone_goal_holds(members, reachable):
    return all(2 * (sum(reachable) - lost) > members for lost in reachable)


VIEWS = st.lists(st.tuples(st.integers(0, 3), st.integers(0, 3)), min_size=1, max_size=5).map(
    lambda zones: ([held + extra for held, extra in zones], [held for held, _ in zones])
)


@given(view=VIEWS, target=st.booleans(), data=st.data())
def test_a_zone_goal_that_holds_now_must_hold_afterwards(view, target, data):
    members, reachable = view
    candidates = [
        z for z in range(len(members)) if (reachable[z] if target else members[z] - reachable[z]) > 0
    ]
    if not candidates or sum(members) < 2:
        return
    zone = data.draw(st.sampled_from(candidates))
    after = [up - (z == zone and target) for z, up in enumerate(reachable)]
    found = may_remove(
        sum(members), sum(reachable), target, ZoneView(tuple(members), tuple(reachable), zone, Goal.ZONE)
    )
    plain = may_remove(sum(members), sum(reachable), target)
    before_holds, after_holds = (
        zone_goal_holds(sum(members), reachable),
        zone_goal_holds(sum(members) - 1, after),
    )
    assert found.allowed == (plain.allowed and not (before_holds and not after_holds))
    if plain.allowed:
        assert found.keeps_goal == after_holds


def test_a_refusal_by_the_zone_rule_says_what_to_do_first():
    found = may_remove(5, 5, True, ZoneView((2, 2, 1), (2, 2, 1), 2, Goal.ZONE))
    assert not found.allowed
    assert "with 2,2,0 reachable of 4, the quorum would no longer survive" in found.reason
    assert "Add a manager elsewhere first" in found.reason


def test_admitting_says_whether_the_goal_holds_and_does_not_depend_on_it():
    found = may_promote(3, 3, ZoneView((1, 1, 1), (1, 1, 1), 0, Goal.ZONE))
    assert found.allowed
    assert found.keeps_goal is False
    assert may_promote(4, 4, ZoneView((2, 1, 1), (2, 1, 1), 1, Goal.ZONE)).keeps_goal is True


@pytest.mark.parametrize(
    ("question", "said"),
    [
        ((3, 4, True), "the count of reachable members is 4: expected 0 to 3"),
        ((0, 0, False), "the count of members is 0"),
        ((3, 0, True), "target 'up' with 0 reachable members"),
        ((3, 3, False), "target 'down' with all 3 members reachable"),
        ((3, 2, "sideways"), "target 'sideways'"),
        ((3, 3, True, ZoneView((1, 1, 2), (1, 1, 1), 0, Goal.ZONE)), "inconsistent with 3 members"),
        ((3, 3, True, ZoneView((1, 1, 1), (1, 1, 1), 3, Goal.ZONE)), "the zone's index is 3"),
        ((3, 2, True, ZoneView((1, 1, 1), (1, 1, 0), 2, Goal.ZONE)), "has no member that is up"),
    ],
)
def test_a_question_that_contradicts_itself_gets_one_clear_line(question, said):
    with pytest.raises(LayoutError, match=said):
        may_remove(*question)


def test_every_verdict_has_a_reason_in_one_line():
    for (members, reachable, target), view in product(every_question(), [None]):
        reason = may_remove(members, reachable, target, view).reason
        assert reason
        assert "\n" not in reason
