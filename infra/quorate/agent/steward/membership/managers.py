"""Promotes and demotes managers one at a time, subject to the quorum rules."""

from __future__ import annotations

from collections import Counter

from quorate.agent.steward.drain.terminating_nodes import LONGEST_SECONDS
from quorate.agent.steward.membership.candidates import find_candidates
from quorate.agent.steward.membership.demotion_grace import prepare_demotions
from quorate.agent.steward.membership.departures import keeps_goal, reason_to_stay, why_departing
from quorate.agent.steward.membership.join_data import joined_at
from quorate.agent.steward.membership.labels import expected_labels, has_labels
from quorate.agent.steward.membership.mixed_engines import prepare_promotion
from quorate.agent.steward.membership.remove_dead_nodes import gone_members, gone_twice, may_count_dead
from quorate.agent.steward.state.actions import Demote, Promote
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import goal_holds, verdict_on_demotion, verdict_on_promotion
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.plurals import counted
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
    # Members that do not work go first, because they raise the quorum size without voting. Next come members
    # whose removal preserves the survival goal. The leader goes late, because demoting it forces an election.
    # The member that new managers join through goes last.
    last = joined_at(view)
    working = view.snapshot.working_voters
    redundant.sort(key=lambda node: (node in working, not keeps_goal(view, node), node is last, node.leader))
    # If a preferred member has to wait, do not fall back to one whose removal would break the goal.
    preferred = [node for node in redundant if keeps_goal(view, node)] or redundant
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
                f"{why_departing(view, node)}, but stays a manager: {verdict.reason}",
                Code.QUORUM_AT_RISK,
            )
        elif node.reachable and unconfirmed:
            # The quorum check counted an unconfirmed voter. Wait for the result from check_voters.py.
            draft.poll_within(0.3)
            draft.waits(
                subject,
                f"{why_departing(view, node)}: it stays a manager until {unconfirmed[0]} responds "
                "and holds the Raft log",
                Code.AWAITING_LOG,
            )
        elif draft.may_change_membership and node in preferred and not must_wait:
            draft.do(Demote(node.id, code=Code.DEPARTING))
        else:
            draft.waits(subject, f"{why_departing(view, node)}: its demotion is queued", Code.QUEUED)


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
        reason = reason_to_stay(view, node, draft, hold_seconds=HOLD_SECONDS)
        if reason is None:
            redundant.append(node)
        else:
            text = f"{why_departing(view, node)}: it stays a manager {reason}"
            draft.waits(subject, text, Code.AWAITING_SUCCESSOR)
    return redundant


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
    fit = find_candidates(view, draft)
    since = draft.remember("fit_since", (_fit_key(host, node) for host, node in fit))
    if fit:
        draft.poll_within(0.3)
    if not draft.may_change_membership or gone_members(view) or draft.one_too_many:
        # First remove dead members, even unconfirmed ones, and members whose successor has joined.
        return
    if len(view.members) > len(view.plan.slots) and not goal_holds(view):
        # Only a manager for a slot that has none allows a departing member to leave.
        fit = _for_vacant_slots(view, fit, draft)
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
        # A voter that is starting or shutting down needs no operator.
        is_transient = any(voter.reachable and not view.proven(voter) for voter in view.members)
        note = draft.waits if is_transient else draft.refuses
        note(host.id, f"{host.slot} ({host.id}) is not promoted: {verdict.reason}", Code.QUORUM_AT_RISK)
    elif prepare_promotion(view, node, draft):
        draft.do(Promote(node.id, code=Code.SLOT_VACANT))


def _for_vacant_slots(
    view: ClusterView, candidates: list[tuple[Assignment, Node]], draft: Draft
) -> list[tuple[Assignment, Node]]:
    """Return the candidates that may join although the swarm has extra managers, and say why others wait.

    A member that does not work must first recover or leave, which keeps the swarm as small as possible.
    """
    all_work = len(view.snapshot.working_voters) == len(view.members)
    vacant = {slot.name for slot in view.plan.slots if all_work and not view.held(slot)}
    excess = f"the swarm has {len(view.members)} managers for {counted(len(view.plan.slots), 'slot')}"
    for host, _ in candidates:
        if host.slot not in vacant:
            draft.waits(host.id, f"{host.id} is promoted after another manager leaves: {excess}", Code.QUEUED)
    return [(host, node) for host, node in candidates if host.slot in vacant]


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
