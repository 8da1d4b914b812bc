"""Promotes and demotes managers one at a time, subject to the quorum rules."""

from __future__ import annotations

import math
from collections import Counter, defaultdict

from quorate.agent.steward.drain.terminating_nodes import LONGEST_SECONDS, SLOW_SECONDS
from quorate.agent.steward.membership.demotion_grace import prepare_demotions
from quorate.agent.steward.membership.join_data import joined_at
from quorate.agent.steward.membership.labels import expected_labels, has_labels
from quorate.agent.steward.membership.mixed_engines import newer_predecessor, prepare_promotion
from quorate.agent.steward.membership.probation import holds_promotion
from quorate.agent.steward.membership.remove_dead_nodes import gone_members, gone_twice, may_count_dead
from quorate.agent.steward.state.actions import Demote, Promote
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import goal_holds, verdict_on_demotion, verdict_on_promotion
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.contract.plan import PlannedSlot
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.layout import may_promote, quorum
from quorate.swarm.state.snapshot import Node

STEADY_SECONDS = 0.25  # how long a node must be eligible before promotion
YIELD_SECONDS = 30.0  # how long an eligible node yields to others that need its predecessor
SETTLE_SECONDS = 3.0  # delay between the newest member's arrival and the leader's demotion
HOLD_SECONDS = LONGEST_SECONDS - 3600  # maximum wait for a successor, unless the group retains instances


# Demoting dead members


def demote_gone_member(view: ClusterView, draft: Draft) -> None:
    """Demote one member whose instance is gone."""
    if not draft.may_change_membership:
        return
    for node in gone_members(view):
        if node.role_changing or not gone_twice(view, node, draft):
            continue
        # Skip the zone rule, because a dead member does not contribute to the survival goal.
        verdict = verdict_on_demotion(view, node, zone_rule=False)
        if verdict.allowed:
            draft.do(Demote(node.id, code=Code.INSTANCE_GONE))
            return
        # The reachable members would still lack a majority. Wait for a member to recover.
        draft.poll_within(2.0)
        draft.refuses(
            node.id,
            f"dead manager {node.id} ({node.instance}) is not removed: {verdict.reason}",
            Code.QUORUM_AT_RISK,
        )


# Demoting departing members


def demote_departing_member(view: ClusterView, draft: Draft) -> None:
    """Demote one departing member that is no longer needed, and explain why the others must wait."""
    draft.remember("arrived_since", (node.id for node in view.members if node.reachable))
    redundant = _redundant_members(view, draft)
    # Demote unreachable members first, because they raise the quorum size without voting. Next come members
    # whose removal preserves the survival goal. The leader goes late, because demoting it forces an election.
    # The member that new managers join through goes last.
    last = joined_at(view)
    redundant.sort(key=lambda node: (node.reachable, not _keeps_goal(view, node), node is last, node.leader))
    # If a preferred member has to wait, do not fall back to one whose removal would break the goal.
    preferred = [node for node in redundant if _keeps_goal(view, node)] or redundant
    prepared = prepare_demotions(view, preferred, draft)
    for node in redundant:
        draft.poll_within(1.0)
        subject = f"{node.instance}"
        verdict = verdict_on_demotion(view, node, zone_rule=False)
        if verdict.allowed:
            draft.one_too_many = True
        unconfirmed = sorted(view.snapshot.unconfirmed - {node.id})
        awaits_heartbeat = node.reachable and not prepared
        awaits_newest_member = node.leader and _newest_settles(draft)
        awaits_others = node is last and len(preferred) > 1
        must_wait = awaits_heartbeat or awaits_newest_member or awaits_others
        if not verdict.allowed:
            # Its vote is needed until another member recovers or joins.
            draft.refuses(
                subject,
                f"{_why_departing(view, node)}, but stays a manager: {verdict.reason}",
                Code.QUORUM_AT_RISK,
            )
        elif node.reachable and unconfirmed:
            # The quorum check counted an unconfirmed voter. Wait for the result from check_voters.py.
            draft.poll_within(0.3)
            draft.waits(
                subject,
                f"{_why_departing(view, node)}: it stays a manager until {unconfirmed[0]} responds "
                "and holds the Raft log",
                Code.AWAITING_LOG,
            )
        elif draft.may_change_membership and node in preferred and not must_wait:
            draft.do(Demote(node.id, code=Code.DEPARTING))
        else:
            draft.waits(subject, f"{_why_departing(view, node)}: its demotion is queued", Code.QUEUED)


def _redundant_members(view: ClusterView, draft: Draft) -> list[Node]:
    """Return the departing members that are no longer needed, and explain why the others stay."""
    redundant = []
    for node in view.members:
        if node.reachability is None or not view.departing(node):
            continue
        if not node.reachable and view.gone(node):
            continue  # `demote_gone_member` handles it.
        subject = f"{node.instance}"
        if node.role_changing:
            # Swarm removes it from Raft once the remaining members form a majority.
            draft.waits(subject, f"{node.instance} ({node.id}) is being demoted", Code.ROLE_CHANGING)
            continue
        reason = _reason_to_stay(view, node, draft)
        if reason is None:
            redundant.append(node)
        else:
            text = f"{_why_departing(view, node)}: it stays a manager {reason}"
            draft.waits(subject, text, Code.AWAITING_SUCCESSOR)
    return redundant


def _why_departing(view: ClusterView, node: Node) -> str:
    host = view.assignment_of.get(node.instance or "")
    if host is None:
        return f"{node.instance} is not in any planned group"
    if host.listed.retained:
        return f"{host.id} was retained by its group"
    if host.pool is not None:
        return f"{host.id} is a manually promoted worker"
    return f"{host.id} is pending termination" if host.planned else f"{host.id} has no slot in the plan"


def _reason_to_stay(view: ClusterView, node: Node, draft: Draft) -> str | None:
    """Return why a departing member is still needed, or None if it can be demoted."""
    host = view.assignment_of.get(node.instance or "")
    if host is not None and host.listed.terminating_wait and not node.reachable:
        # It is terminating and unreachable, so keeping it only makes quorum harder to reach.
        return None
    waited = draft.now - draft.after.terminating_since.get(f"{node.instance}", draft.now)
    retained = host is not None and host.group.retains
    if waited >= HOLD_SECONDS and not retained:
        # The hook is about to expire. Demote the member before AWS terminates it.
        return None
    advice = _advice(waited, retained=retained)
    slot = next((slot for slot in view.plan.slots if slot.name == view.slot_of(node)), None)
    empty = ", ".join(other.name for other in view.empty_slots if other != slot)
    if slot is None:
        # It has no direct successor. It is redundant once all planned slots are filled, or if there are more
        # members than planned and the survival goal holds without it.
        enough = len(view.members) > len(view.plan.slots) and _keeps_goal(view, node)
        return f"until a manager joins in {empty}{advice}" if empty and not enough else None
    if host is not None and host.group.closing:
        # A closing group cannot get a successor until this member has left. Proceed one slot at a time.
        missing = [other.name for other in view.plan.slots if not view.held(other)]
        return f"until a manager joins in {', '.join(missing)} (its group is closing)" if missing else None
    if any(other.reachable and other != node for other in view.members_of_slot[slot.name]):
        # The successor may itself be departing. The next one is promoted after this member has left.
        return None
    # A group that was only scaled to 0 launches a successor as soon as its capacity is restored.
    if host is not None and host.group.emptying:
        condition = f"it has a successor: set the desired capacity of {host.group.name} to 1 again"
    else:
        condition = f"its successor in {slot.name} is promoted"
    return f"until {condition}{advice}"


def _advice(waited: float, *, retained: bool) -> str:
    """Return troubleshooting advice for an overdue successor, including when the hook expires."""
    if waited < SLOW_SECONDS:
        return ""
    hours = max(0, math.ceil((LONGEST_SECONDS - waited) / 3600))  # rounded, so that it is logged once an hour
    end = "its group retains the instance" if retained else "the instance is terminated"
    return (
        f". The termination hook expires in {hours} h, and then {end}. Check the activity history of the "
        f"empty slot's group. If it cannot launch, restore the previous zones in the stack configuration"
    )


def _keeps_goal(view: ClusterView, node: Node) -> bool:
    verdict = verdict_on_demotion(view, node, zone_rule=True)
    breaks_goal = verdict.keeps_goal is False  # None means that the goal was not checked.
    return verdict.allowed and not breaks_goal


def _newest_settles(draft: Draft) -> bool:
    """Return whether the newest member may still be connecting to its peers.

    A demoted leader transfers leadership to an arbitrary member (`longestActive` in SwarmKit's transport.go
    compares against a time that is never set). If that member is not ready, writes stall for half a minute.
    """
    newest_arrival = max(draft.after.arrived_since.values(), default=draft.now)
    return draft.now - newest_arrival < SETTLE_SECONDS


# Promoting new members


def promote_steady_node(view: ClusterView, draft: Draft) -> None:
    """Track eligible nodes, and promote one that was eligible for an empty slot in two polls."""
    fit = _fit_nodes(view, draft)
    since = draft.remember("fit_since", (_fit_key(host, node) for host, node in fit))
    if fit:
        draft.poll_within(0.3)
    if not draft.may_change_membership or gone_members(view) or draft.one_too_many:
        # First remove dead members, even unconfirmed ones, and members whose successor has joined.
        return
    if len(view.members) > len(view.plan.slots) and not goal_holds(view):
        # Another promotion would not allow any departing member to leave.
        return
    if len(view.members) >= len(view.plan.slots) and may_count_dead(view, draft):
        # With an undetected dead member, exceeding the planned count could cost the quorum. A new cluster is
        # below the planned count and does not wait.
        draft.poll_within(1.0)
        return
    steady = [
        (host, node)
        for host, node in fit
        if draft.now - since[_fit_key(host, node)] >= STEADY_SECONDS
        and has_labels(node, expected_labels(view, host))
    ]
    if not steady:
        return
    # Prefer the zone with the fewest members, so that a growing cluster tolerates a zone outage as early as
    # possible. The successor of the member that the others join through comes last.
    last = joined_at(view)
    last_slot = view.slot_of(last) if last is not None else None
    members = Counter(view.zone_of(node) for node in view.members)
    order = {slot.name: number for number, slot in enumerate(view.plan.slots)}

    def rank(candidate: tuple[Assignment, Node]) -> tuple[bool, int, int]:
        host, node = candidate
        goes_last = host.slot == last_slot
        return goes_last, members[view.zone_of(node)], order[host.slot or ""]

    host, node = min(steady, key=rank)
    may_yield = host.slot == last_slot and draft.now - since[_fit_key(host, node)] < YIELD_SECONDS
    if last is not None and may_yield and (len(fit) > 1 or _others_will_join_at(view, last)):
        # Its predecessor would be demoted next, forcing the replacement of all nodes that joined through it.
        draft.waits(
            host.id,
            f"{host.id} is waiting for other new managers to join through {last.instance}",
            Code.QUEUED,
        )
        return
    verdict = verdict_on_promotion(view, node)
    if not verdict.allowed:
        # Quorum would be lost if the new member failed immediately. Wait for a member to recover.
        draft.poll_within(2.0)
        draft.refuses(
            host.id, f"{host.slot} ({host.id}) is not promoted: {verdict.reason}", Code.QUORUM_AT_RISK
        )
    elif terminated := _needed_terminated_voters(view):
        # Swarm lists a dead member as reachable for a few seconds, so the verdict counted its vote.
        draft.waits(
            host.id,
            f"{host.slot} ({host.id}) is waiting for Swarm to detect that {terminated[0].instance} "
            "is terminated: a failed promotion would cost the quorum",
            Code.QUORUM_AT_RISK,
        )
    elif prepare_promotion(view, node, draft):
        draft.do(Promote(node.id, code=Code.SLOT_VACANT))


def _needed_terminated_voters(view: ClusterView) -> list[Node]:
    """Return the terminated voters, if the others form a quorum now but would not after a promotion.

    If the others form none now, only new members can save the swarm, while the terminated ones still vote.
    """
    voters = view.snapshot.voters
    reachable = [node for node in voters if node.reachable]
    terminated = [node for node in reachable if view.ended(node)]
    surviving = len(reachable) - len(terminated)
    if surviving < quorum(len(voters)) or may_promote(len(voters), surviving).allowed:
        return []
    return terminated


def _others_will_join_at(view: ClusterView, member: Node) -> bool:
    """Return whether the member is a join address while an instance boots for another empty slot."""
    claim = view.snapshot.claim
    if claim is not None and f"{member.address}:{MANAGER_PORT}" not in claim.addresses:
        return False
    others = {slot.name for slot in view.empty_slots} - {view.slot_of(member)}
    return any(host.stays and host.running and host.slot in others for host in view.assignments)


def _fit_key(assignment: Assignment, node: Node) -> str:
    """Combine both IDs, so that the eligibility timer restarts if the node or the instance changes."""
    return f"{node.id}/{assignment.id}"


def _fit_nodes(view: ClusterView, draft: Draft) -> list[tuple[Assignment, Node]]:
    """Return the nodes that are eligible for promotion in this snapshot, with their instances."""
    by_group: dict[str, list[Assignment]] = defaultdict(list)
    for assignment in view.assignments:
        if assignment.stays:
            by_group[assignment.group.name].append(assignment)
    fit = []
    for slot in view.plan.slots:
        staying = by_group[slot.group]
        if len(staying) > 1:
            # A slot holds one manager. Auto Scaling or an operator must decide which instance to keep.
            named = " and ".join(host.id for host in staying)
            draft.refuses(
                slot.name,
                f"{slot.name} has {named}, expected one instance: none is promoted",
                Code.SLOT_CONFLICT,
            )
        node = _fit_node(view, slot, staying[0], draft) if len(staying) == 1 else None
        if node is not None and not holds_promotion(view, slot, staying[0].id, node, draft):
            fit.append((staying[0], node))
        elif not view.members_of_slot.get(slot.name):
            # The slot is empty, so a new node is expected soon.
            draft.poll_within(1.0)
    return fit


def _fit_node(view: ClusterView, slot: PlannedSlot, assignment: Assignment, draft: Draft) -> Node | None:
    """Return the node of the slot's only instance if it is eligible, pending a second poll."""
    node = view.only_ready_node(assignment) if assignment.running else None
    if node is None or node.member or assignment.ec2 is None:
        # The node has not joined, shares its address with another node, or is already a member.
        return None
    holders = [held for held in view.members_of_slot.get(slot.name, []) if not view.departing(held)]
    if holders:
        # The slot has a member that is not departing, so a promotion would exceed the planned count.
        held = f"{holders[0].id} ({holders[0].instance}) is a member of {slot.name}"
        draft.waits(slot.name, f"{assignment.id} is waiting for promotion: {held}", Code.SLOT_CONFLICT)
        return None
    if assignment.ec2.zone != slot.zone:
        # A member in the wrong zone would break the validated zone distribution.
        draft.refuses(
            slot.name,
            f"{assignment.id} is in {assignment.ec2.zone}, but its slot {slot.name} is in {slot.zone}: not "
            f"promoted. Check the group's subnet",
            Code.WRONG_ZONE,
        )
        return None
    if newer := newer_predecessor(view, slot.name, node):
        draft.refuses(
            slot.name,
            f"{assignment.id} is not promoted: its engine {node.engine} is older than {newer.engine}. "
            f"Publish a newer image, then run `quorate cluster replace {assignment.id}`",
            Code.ENGINE_DOWNGRADE,
        )
        return None
    return node
