"""Decides whether a departing manager is still needed, and words the reason."""

from __future__ import annotations

import math

from quorate.agent.steward.drain.terminating_nodes import LONGEST_SECONDS, SLOW_SECONDS
from quorate.agent.steward.membership.candidates import has_candidate
from quorate.agent.steward.membership.remove_dead_nodes import gone_members
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import verdict_on_demotion
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.plan import PlannedSlot
from quorate.layout import quorum
from quorate.swarm.state.snapshot import Node


def why_departing(view: ClusterView, node: Node) -> str:
    host = view.assignment_of.get(node.instance or "")
    if host is None:
        return f"{node.instance} is not in any planned group"
    if host.listed.retained:
        return f"{host.id} was retained by its group"
    if host.pool is not None:
        return f"{host.id} is a manually promoted worker"
    return f"{host.id} is pending termination" if host.planned else f"{host.id} has no slot in the plan"


def keeps_goal(view: ClusterView, node: Node) -> bool:
    """Return whether the member can be demoted without breaking the survival goal."""
    verdict = verdict_on_demotion(view, node, zone_rule=True)
    breaks_goal = verdict.keeps_goal is False  # None means that the goal was not checked.
    return verdict.allowed and not breaks_goal


def reason_to_stay(view: ClusterView, node: Node, draft: Draft, *, hold_seconds: float) -> str | None:
    """Return why a departing member is still needed, or None if it can be demoted."""
    if _departs_silently(view, node) and _removal_helps(view, node):
        return None
    host = view.assignment_of.get(node.instance or "")
    waited = draft.now - draft.after.terminating_since.get(f"{node.instance}", draft.now)
    retained = host is not None and host.group.retains
    if waited >= hold_seconds and not retained:
        # The hook is about to expire. Demote the member before AWS terminates it.
        return None
    slot = next((slot for slot in view.plan.slots if slot.name == view.slot_of(node)), None)
    vacant = [other for other in view.plan.slots if other != slot and not view.held(other)]
    if slot is None:
        # It has no direct successor. It is redundant once all planned slots are filled, or if there are more
        # members than planned and the survival goal holds without it.
        enough = _leaves_planned_count(view, node) and keeps_goal(view, node)
        awaited = [] if enough else list(view.empty_slots)
    elif host is not None and host.group.closing:
        # A closing group cannot get a successor until this member has left. Proceed one slot at a time.
        return f"until {_managers_work_in(vacant)} (its group is closing)" if vacant else None
    elif any(view.snapshot.is_working(other) for other in view.members_of_slot[slot.name] if other != node):
        # The successor may itself be departing. The next one is promoted after this member has left.
        awaited = [] if _is_surplus(view, node) else vacant
    else:
        awaited = [slot]
    if not awaited:
        return None
    if awaited != [slot]:
        condition = _managers_work_in(awaited)
    elif host is not None and host.group.emptying:
        # A group that was only scaled to 0 launches a successor as soon as its capacity is restored.
        condition = f"it has a successor: set the desired capacity of {host.group.name} to 1 again"
    else:
        condition = f"its successor in {awaited[0].name} is promoted"
    return f"until {condition}{_advice(view, awaited, waited, retained=retained)}"


def _departs_silently(view: ClusterView, node: Node) -> bool:
    """Return whether a voter is unreachable and departing. Mere absence from its group may be transient."""
    is_confirmed = node.instance in view.assignment_of or view.given_up_by_group(node)
    return not node.reachable and view.departing(node) and is_confirmed


def _removal_helps(view: ClusterView, node: Node) -> bool:
    """Return whether an unreachable departing voter should leave before it has a successor.

    It may only be restarting. One fewer of three or five voters needs the same quorum, so its removal gains
    nothing until a successor has joined, whose promotion would raise the quorum. It waits for nothing else.
    """
    if len(view.snapshot.working_voters) < quorum(max(len(view.snapshot.voters) - 1, 1)):
        return False  # The others are stopping too. Each needs its vote when they start again.
    return not _expects_successor(view, node) or _removal_lowers_quorum(view) or has_candidate(view)


def _expects_successor(view: ClusterView, node: Node) -> bool:
    """Return whether another manager can join to take this member's place before it leaves."""
    if all(slot.name != view.slot_of(node) for slot in view.plan.slots):
        return len(view.members) <= len(view.plan.slots)  # A move replaces it, but a shrink does not.
    host = view.assignment_of.get(node.instance or "")
    return host is None or not host.group.closing


def _removal_lowers_quorum(view: ClusterView) -> bool:
    return len(view.snapshot.voters) % 2 == 0


def _is_surplus(view: ClusterView, node: Node) -> bool:
    """Return whether the swarm can spare a member whose successor works.

    An even count tolerates no more failures than one voter fewer, and fewer zone outages. It resolves by
    itself if a dead voter is about to be removed.
    """
    has_dead_voter = view.snapshot.orphaned_voters or gone_members(view) or any(map(view.ended, view.members))
    return _leaves_planned_count(view, node) or (_removal_lowers_quorum(view) and not has_dead_voter)


def _leaves_planned_count(view: ClusterView, node: Node) -> bool:
    """Return whether this member's removal costs no vote, or leaves the planned number of working voters."""
    working = view.snapshot.working_voters
    if node not in working:
        return len(view.members) > len(view.plan.slots)
    return len(working) > len(view.plan.slots)


def _managers_work_in(slots: list[PlannedSlot]) -> str:
    return f"a manager works in {', '.join(slot.name for slot in slots)}"


def _advice(view: ClusterView, awaited: list[PlannedSlot], waited: float, *, retained: bool) -> str:
    """Return when the hook of an overdue manager expires, and advice for each slot that has no node."""
    if waited < SLOW_SECONDS:
        return ""
    hours = max(0, math.ceil((LONGEST_SECONDS - waited) / 3600))  # rounded, so that it is logged once an hour
    end = "its group retains the instance" if retained else "the instance is terminated"
    expiry = f". The termination hook expires in {hours} h, and then {end}"
    # A node that has joined has its own note, which says why it is not a working manager.
    joined = {host.slot for host in view.assignments if host.stays and view.nodes_of(host)}
    groups = [slot.group for slot in awaited if slot.name not in joined]
    if not groups:
        return expiry
    return (
        f"{expiry}. Check the activity history of {' and '.join(groups)}. "
        "If it cannot launch, restore the previous zones in the stack configuration"
    )
