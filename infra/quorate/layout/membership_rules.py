"""Check whether a member can safely be removed or promoted.

The steward runs these checks before each change. `quorum-layout gate` and `move --verify` expose them to
operators.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from quorate.layout import bounds
from quorate.layout.bounds import Spread, change_zone, text
from quorate.layout.errors import LayoutError
from quorate.layout.goals import Goal, as_goal, worst_loss
from quorate.layout.majority import quorum
from quorate.layout.spreads import LOSSES


@dataclass(frozen=True)
class Verdict:
    """The result of a membership check, with a one-line reason.

    `slack` is the number of members that can fail after the change; negative means no quorum. `keeps_goal` is
    whether the goal is met after the change, or None if it was not checked.
    """

    allowed: bool
    slack: int
    reason: str
    keeps_goal: bool | None = None

    def to_json(self) -> dict[str, object]:
        document: dict[str, object] = {"allowed": self.allowed, "slack": self.slack, "reason": self.reason}
        if self.keeps_goal is not None:
            document["keeps_goal"] = self.keeps_goal
        return document


@dataclass(frozen=True)
class ZoneView:
    """The current members and reachable members per zone, for the zone rule.

    `zone` is the index of the zone that the member leaves or joins. `names` are used in messages and default
    to a, b, c, …
    """

    members: Spread
    reachable: Spread
    zone: int
    goal: Goal
    names: tuple[str, ...] = ()

    @property
    def zone_name(self) -> str:
        return self.names[self.zone] if self.names else bounds.letters(len(self.members))[self.zone]


def may_remove(members: int, reachable: int, target_reachable: bool, view: ZoneView | None = None) -> Verdict:
    """Check whether one member can be removed, demoted or replaced now.

    `reachable` includes the target if `target_reachable` is true. Swarm requires a majority of the remaining
    members to be reachable (swarmkit, `manager/state/raft/raft.go`, `CanRemoveMember`). It also needs a
    quorum now to commit the removal. With `view`, the zone rule applies too: a goal that is met now must
    still be met afterwards.
    """
    _check_counts(members, reachable)
    _check_target(members, reachable, target_reachable)
    _check_view(members, reachable, target_reachable, view)
    if reachable < quorum(members):
        return _without_quorum(members, reachable)
    others = reachable - target_reachable
    if members == 1:
        return Verdict(
            False, -1, "it is the only manager, so the cluster would be lost. Promote another first"
        )
    needed = quorum(members - 1)
    slack = others - needed
    if slack < 0:
        return Verdict(
            False,
            slack,
            f"{others} of {members - 1} remaining members are reachable and the quorum is {needed}. "
            "Restore an unreachable manager first",
        )
    verdict = Verdict(
        True, slack, f"{others} of {members - 1} remaining members are reachable and the quorum is {needed}"
    )
    return verdict if view is None else _zone_rule(verdict, members, target_reachable, view)


def may_promote(members: int, reachable: int, view: ZoneView | None = None) -> Verdict:
    """Check whether a node can be promoted now. The quorum must survive its immediate failure.

    A single manager is exempt, because growing from one to three must pass through two. With `view`, the
    verdict reports whether the goal is met afterwards but does not require it. Otherwise 1,1,1 could never
    grow to 2,2,1.
    """
    _check_counts(members, reachable)
    _check_view(members, reachable, None, view)
    needed = quorum(members + 1)
    slack = reachable - needed
    keeps = None if view is None else _holds_after_join(members, view)
    if slack < 0 and not members == reachable == 1:
        return Verdict(
            False,
            slack,
            f"{reachable} of {members} members are reachable and {members + 1} members need {needed}: "
            "the quorum would be lost if the new member failed. Remove or restore an unreachable "
            "member first",
            keeps,
        )
    if slack < 0:
        return Verdict(
            True, slack, "a single manager must first grow to two, which tolerate no failure", keeps
        )
    return Verdict(
        True, slack, f"{reachable} members are reachable and {members + 1} members need {needed}", keeps
    )


def holds(members: int, reachable: Spread, goal: Goal | str) -> bool:
    """Return whether the quorum of `members` survives every failure covered by `goal`.

    `reachable` is the number of reachable members per zone.
    """
    return sum(reachable) - worst_loss(reachable, as_goal(goal)) >= quorum(members)


def _without_quorum(members: int, reachable: int) -> Verdict:
    needed = quorum(members)
    return Verdict(
        False,
        reachable - needed,
        f"there is no quorum now: {reachable} of {members} members are reachable and any change "
        f"requires {needed}. Restore an unreachable manager. If none can be restored, run `docker swarm "
        "init --force-new-cluster` on a reachable manager to make it the only member",
    )


def _zone_rule(verdict: Verdict, members: int, target_reachable: bool, view: ZoneView) -> Verdict:
    """Reject a removal that Swarm allows if it would break a goal that is currently met."""
    after = change_zone(view.reachable, view.zone, -1) if target_reachable else view.reachable
    loss = LOSSES[view.goal]
    if holds(members - 1, after, view.goal):
        return replace(
            verdict,
            reason=f"{verdict.reason}; the cluster still survives the loss of {loss}",
            keeps_goal=True,
        )
    # Waiting cannot restore a goal that is already missed, and this member may need replacing.
    if not holds(members, view.reachable, view.goal):
        return replace(
            verdict,
            reason=f"{verdict.reason}; the cluster already cannot survive the loss of {loss}",
            keeps_goal=False,
        )
    return Verdict(
        False,
        verdict.slack,
        f"with {text(after)} reachable of {members - 1}, the quorum would no longer survive the loss of "
        f"{loss}. Add a manager elsewhere first (see quorum-layout move)",
        False,
    )


def _holds_after_join(members: int, view: ZoneView) -> bool:
    return holds(members + 1, change_zone(view.reachable, view.zone, +1), view.goal)


def _check_counts(members: int, reachable: int) -> None:
    bounds.whole(members, "the count of members", 1, bounds.MAX_MANAGERS)
    bounds.whole(reachable, "the count of reachable members", 0, members)


def _check_target(members: int, reachable: int, target_reachable: bool) -> None:
    # Any non-empty string is truthy, including "down".
    if not isinstance(target_reachable, bool):
        raise LayoutError(f"invalid target {target_reachable!r}: expected True (reachable) or False")
    if target_reachable and reachable == 0:
        raise LayoutError("target 'up' with 0 reachable members: the count must include the target")
    if not target_reachable and reachable == members:
        raise LayoutError(f"target 'down' with all {members} members reachable: none of them is down")


def _check_view(members: int, reachable: int, target_reachable: bool | None, view: ZoneView | None) -> None:
    """Validate `view` against the totals. `target_reachable` is None for a joining member."""
    if view is None:
        return
    bounds.whole(view.zone, "the zone's index", 0, len(view.members) - 1)
    if (
        len(view.members) != len(view.reachable)
        or (sum(view.members), sum(view.reachable)) != (members, reachable)
        or any(up > held for up, held in zip(view.reachable, view.members, strict=True))
    ):
        raise LayoutError(
            f"the counts by zone ({text(view.members)} members, {text(view.reachable)} reachable) are "
            f"inconsistent with {members} members, {reachable} reachable"
        )
    up = view.reachable[view.zone]
    reachable_in_zone = {True: up, False: view.members[view.zone] - up, None: 1}[target_reachable]
    if reachable_in_zone < 1:
        state = "up" if target_reachable else "down"
        raise LayoutError(f"zone {view.zone_name} of {text(view.members)} has no member that is {state}")
