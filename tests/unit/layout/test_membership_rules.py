"""The quorum check: SwarmKit's own rule, plus the zone rule verified by enumeration."""

from __future__ import annotations

from itertools import product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.layout import Goal, LayoutError, ZoneView, may_promote, may_remove


def swarmkit_allows_removal(members, reachable, target_up):
    """SwarmKit's CanRemoveMember: the other reachable members must be a majority of those that remain."""
    reachable_others = reachable - 1 if target_up else reachable
    return reachable_others >= (members - 1) // 2 + 1 and members > 1


def can_commit(members, reachable):
    """A membership change is a Raft log entry, so a majority of the current members must store it."""
    return 2 * reachable > members


def every_case():
    for members in range(1, 12):
        for reachable in range(members + 1):
            for target in (True, False):
                if (target and reachable == 0) or (not target and reachable == members):
                    continue
                yield members, reachable, target


def test_without_a_zone_goal_the_gate_follows_swarmkits_rule_for_removing_a_manager():
    for members, reachable, target in every_case():
        found = may_remove(members, reachable, target)
        expected = can_commit(members, reachable) and swarmkit_allows_removal(members, reachable, target)
        assert found.allowed == expected


def test_without_a_quorum_removing_a_manager_is_refused_with_recovery_advice():
    found = may_remove(4, 2, False)
    assert (found.allowed, found.slack) == (False, -1)
    assert "no quorum now: 2 of 4 members are reachable and any change requires 3" in found.reason
    assert "Restore an unreachable manager" in found.reason


def test_the_gate_reports_how_many_failures_are_tolerated_after_removing_a_manager():
    for members, reachable, target in every_case():
        if members == 1 or not can_commit(members, reachable):
            continue
        found = may_remove(members, reachable, target)
        others = reachable - target
        tolerated = [lost for lost in range(others + 1) if 2 * (others - lost) > members - 1]
        assert found.slack == (max(tolerated) if tolerated else found.slack)
        assert found.allowed == (found.slack >= 0)


def test_a_promotion_is_allowed_only_if_the_quorum_survives_the_new_managers_failure():
    for members in range(2, 12):
        for reachable in range(members + 1):
            assert may_promote(members, reachable).allowed == (2 * reachable > members + 1)


def test_a_single_manager_may_promote_a_second_one():
    found = may_promote(1, 1)
    assert found.allowed
    assert found.slack == -1


def zone_goal_holds(members, reachable):
    return all(2 * (sum(reachable) - lost) > members for lost in reachable)


VIEWS = st.lists(st.tuples(st.integers(0, 3), st.integers(0, 3)), min_size=1, max_size=5).map(
    lambda zones: ([held + extra for held, extra in zones], [held for held, _ in zones])
)


@given(view=VIEWS, target=st.booleans(), data=st.data())
def test_removing_a_manager_must_preserve_a_zone_survival_goal_that_currently_holds(view, target, data):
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


def test_a_manager_removal_that_would_break_the_zone_goal_says_what_to_do_first():
    found = may_remove(5, 5, True, ZoneView((2, 2, 1), (2, 2, 1), 2, Goal.ZONE))
    assert not found.allowed
    assert "with 2,2,0 reachable of 4, the quorum would no longer survive" in found.reason
    assert "Add a manager elsewhere first" in found.reason


def test_a_promotion_reports_whether_the_survival_goal_holds_but_does_not_require_it():
    found = may_promote(3, 3, ZoneView((1, 1, 1), (1, 1, 1), 0, Goal.ZONE))
    assert found.allowed
    assert found.keeps_goal is False
    assert may_promote(4, 4, ZoneView((2, 1, 1), (2, 1, 1), 1, Goal.ZONE)).keeps_goal is True


@pytest.mark.parametrize(
    ("question", "message"),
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
def test_contradictory_member_counts_passed_to_the_gate_give_a_clear_error(question, message):
    with pytest.raises(LayoutError, match=message):
        may_remove(*question)


def test_every_verdict_on_removing_a_manager_has_a_one_line_reason():
    for (members, reachable, target), view in product(every_case(), [None]):
        reason = may_remove(members, reachable, target, view).reason
        assert reason
        assert "\n" not in reason
