"""Decides who becomes a member of raft and who stops being one: one at a time, through layout's gate."""

from __future__ import annotations

import math
from collections import Counter, defaultdict

from quorate.agent.steward.data.gate import Gate
from quorate.agent.steward.drain.terminating_nodes import LONGEST_SECONDS, SLOW_SECONDS
from quorate.agent.steward.membership.join_data import joined_at
from quorate.agent.steward.membership.labels import expected_labels, has_labels
from quorate.agent.steward.membership.remove_dead_nodes import gone_members, gone_twice, may_count_dead
from quorate.agent.steward.state.actions import (
    AbandonLaunch,
    Demote,
    Draft,
    Drain,
    MarkUnhealthy,
    Promote,
    Remove,
)
from quorate.agent.steward.state.quorum import goal_holds, verdict_on_demotion, verdict_on_promotion
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.plan import PlannedSlot
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.swarm.state.snapshot import Node

STUCK_SECONDS = 30.0  # after which a promoted node that has not arrived is given up
INVENTORY_LEAD_SECONDS = 5.0  # before that, its inventory is refreshed for the termination gate
ARRIVAL_SECONDS = 10.0  # after which the tasks of a worker that was promoted by hand are moved
STEADY_SECONDS = 0.25  # between the first look that finds a node fit and the one that promotes it
YIELD_SECONDS = 30.0  # for which a fit node lets others go first that need its predecessor
CATCH_UP_SECONDS = (3.0, 30.0)  # the least and the most for which the leader waits for its newest member
ENTRY_SECONDS = 0.05  # of them for each entry in raft's log, see _newest_catches_up
SNAPSHOT_ENTRIES = 10_000  # after which raft makes a snapshot (Docker's `swarm update --snapshot-interval`)
HOLD_SECONDS = LONGEST_SECONDS - 3600  # for which a manager there waits for its successor if nothing keeps it


# The last change


def finish_last_change(view: ClusterView, draft: Draft) -> bool:
    """Say whether no promotion or demotion is under way; end one that cannot come to its end by itself.

    Swarm refuses to demote what is no member of raft (SwarmKit's controlapi/node.go, UpdateNode), and for as
    long as it is listed no other change is made. So its instance is replaced, and the node taken off the
    list, which Swarm in turn refuses if it has become a member after all.

    A member is taken out of raft as soon as the others are a majority without it. If one of them has died
    meanwhile that is never, so the demotion is taken back, and the dead one leaves first.
    """
    changing = [node for node in view.members if node.role_changing]
    since = draft.remember("stuck_since", (node.id for node in changing))
    for node in changing:
        if draft.now - since[node.id] < STUCK_SECONDS:
            if node.instance and draft.now - since[node.id] >= STUCK_SECONDS - INVENTORY_LEAD_SECONDS:
                draft.refresh_inventories.add(node.instance)
            continue
        if node.reachability is None:
            _give_up_promotion(view, node, draft)
            return False
        verdict = verdict_on_demotion(view, node, zone_rule=False)
        if not verdict.allowed:
            draft.do(Promote(node.id))
            draft.refuses(
                node.id, f"node {node.id} cannot leave the managers and stays one: {verdict.reason}"
            )
            return False
    for node in changing:
        # Swarm needs a moment for it, and the node has to answer.
        draft.look_within(0.3)
        if node.reachability is None and _is_workers(view, node):
            _note_promoted_worker(node, draft.now - since[node.id], draft)
            continue
        turn = "become a manager" if node.role == "manager" else "stop being one"
        draft.waits(node.id, f"waiting for node {node.id} ({node.address}) to {turn}")
    return not changing


def _is_workers(view: ClusterView, node: Node) -> bool:
    """Say whether the node's instance belongs to a pool."""
    assignment = view.assignment_of.get(node.instance or "")
    return assignment is not None and assignment.pool is not None


def _note_promoted_worker(node: Node, waited: float, draft: Draft) -> None:
    """Have the tasks of a worker that somebody promoted by hand moved before it is replaced.

    It does not become a member where workers' security groups have no way in for raft. Where one has, it
    arrives at once, is demoted as one too many, and keeps its tasks.
    """
    if waited >= ARRIVAL_SECONDS and node.availability != "drain":
        draft.do(Drain(node.id))
    draft.refuses(
        node.id,
        f"node {node.id} ({node.instance}) is a pool's worker and was promoted by hand: it does not become a "
        f"manager, and Swarm cannot demote it. It is replaced {STUCK_SECONDS:.0f} s after its promotion",
    )


def _give_up_promotion(view: ClusterView, node: Node, draft: Draft) -> None:
    instances = [
        one
        for one in view.assignments
        if node in view.nodes_of(one) and (one.listed.in_service or one.listed.lifecycle == "Pending:Wait")
    ]
    text = f"node {node.id} was promoted and has not arrived: taken off the list"
    if any(one.ec2 is None or one.ec2.zone not in view.answering_zones for one in instances):
        # Its whole zone is silent, or unknown. The other zones' changes do not wait for it, and after the
        # outage it joins anew, or is replaced as an instance without a node.
        draft.do(Remove(node.id))
        draft.waits(node.id, f"{text}, as no node of its zone answers")
        return
    outcome = "its instance is replaced"
    for one in instances:
        if not one.listed.in_service:
            # Auto Scaling looks at no instance's health before its launch is over, and that may take minutes.
            draft.do(AbandonLaunch(one.group.name, one.id))
        elif one.listed.healthy:
            verdict = Gate(view, draft).check(one.id)
            if verdict.allowed:
                draft.do(MarkUnhealthy(one.id))
            else:
                # The node blocks every membership change, so it is removed regardless. Without a node, the
                # instance is left to replace_silent_instance.
                outcome = f"its instance is not replaced yet: {verdict}"
    draft.do(Remove(node.id))
    draft.waits(node.id, f"{text}, and {outcome}")


# Dead members out


def demote_gone_member(view: ClusterView, draft: Draft) -> None:
    """Demote one member whose instance is gone."""
    if not draft.may_change_membership:
        return
    for node in gone_members(view):
        if node.role_changing or not gone_twice(view, node, draft):
            continue
        # The zone goal may not hold it back: a dead member keeps no zone alive.
        verdict = verdict_on_demotion(view, node, zone_rule=False)
        if verdict.allowed:
            draft.do(Demote(node.id))
            return
        # Without it those that answer would still be no majority. A member that comes back changes that.
        draft.look_within(2.0)
        draft.refuses(node.id, f"dead manager {node.id} ({node.instance}) is not removed: {verdict.reason}")


# Living members that are to go


def demote_departing_member(view: ClusterView, draft: Draft) -> None:
    """Demote one member that is to go and is not needed any more; say of each other one why it stays."""
    draft.remember("arrived_since", (node.id for node in view.members if node.reachable))
    free = []
    for node in view.members:
        if node.reachability is None or not view.departing(node) or (not node.reachable and view.gone(node)):
            continue
        if node.role_changing:
            # Swarm takes it out of raft as soon as the others are a majority without it.
            draft.waits(f"{node.instance}", f"{node.instance} ({node.id}) is being demoted")
        elif (reason := _reason_to_stay(view, node, draft)) is not None:
            draft.waits(f"{node.instance}", f"{_why_departing(view, node)}: it stays a manager {reason}")
        else:
            free.append(node)
    # One that does not answer counts in the quorum and cannot vote: it goes first. Then the one whose leaving
    # keeps the declared goal. The leader goes late, as its demotion costs an election, and last of all the
    # one without which new nodes cannot become managers.
    last = joined_at(view)
    free.sort(key=lambda node: (node.reachable, not _keeps_goal(view, node), node is last, node.leader))
    # While one of them has to wait a little, none goes in its place whose leaving would cost the goal.
    first = [node for node in free if _keeps_goal(view, node)] or free
    for node in free:
        draft.look_within(1.0)
        about, verdict = f"{node.instance}", verdict_on_demotion(view, node, zone_rule=False)
        draft.one_too_many |= verdict.allowed
        if not verdict.allowed:
            # Its vote is needed now. A member that comes back, or a new one, sets it free.
            draft.refuses(about, f"{_why_departing(view, node)}, and stays a manager: {verdict.reason}")
        elif node.reachable and (unconfirmed := sorted(view.snapshot.unconfirmed - {node.id})):
            # The gate has counted on a vote that may never arrive. check_voters.py ends the doubt either way.
            draft.look_within(0.3)
            draft.waits(
                about, f"{_why_departing(view, node)}: it stays a manager until {unconfirmed[0]} has answered"
            )
        elif (
            draft.may_change_membership
            and node in first
            and not (node.leader and _newest_catches_up(view, draft))
            and not (node is last and len(first) > 1)
        ):
            draft.do(Demote(node.id))
        else:
            draft.waits(about, f"{_why_departing(view, node)}: its turn to leave the managers comes")


def _why_departing(view: ClusterView, node: Node) -> str:
    one = view.assignment_of.get(node.instance or "")
    if one is None:
        return f"{node.instance} is in no group of the plan"
    if one.listed.retained:
        return f"{one.id} was retained by its group"
    if one.pool is not None:
        return f"{one.id} is a pool's worker and was promoted by hand"
    return f"{one.id} is to end" if one.planned else f"{one.id} has no slot in the plan any more"


def _reason_to_stay(view: ClusterView, node: Node, draft: Draft) -> str | None:
    """Return for what a member that is to go is still needed, in words; None if it may leave."""
    one = view.assignment_of.get(node.instance or "")
    if one is not None and one.listed.terminating_wait and not node.reachable:
        # AWS ends it, and it does not answer: it would only make the quorum harder to reach.
        return None
    waited = draft.now - draft.after.terminating_since.get(f"{node.instance}", draft.now)
    retained = one is not None and one.group.retains
    if waited >= HOLD_SECONDS and not retained:
        # AWS ends it soon whatever the steward does, and then as a dead member.
        return None
    advice = _advice(waited, retained=retained)
    slot = next((one for one in view.plan.slots if one.name == view.slot_of(node)), None)
    empty = ", ".join(other.name for other in view.empty_slots if other != slot)
    if slot is None:
        # No successor comes for it by name. It is one too many once every planned slot is filled, or while
        # there are more members than planned and the declared goal holds without it.
        enough = len(view.members) > len(view.plan.slots) and _keeps_goal(view, node)
        return f"until there is one in {empty}{advice}" if empty and not enough else None
    if one is not None and one.group.closing:
        # Its group closes, so nobody can follow before it has left: one slot at a time.
        missing = [other.name for other in view.plan.slots if not view.held(other)]
        return f"until there is one in {', '.join(missing)}, as its group is closing" if missing else None
    if any(other.reachable and other != node for other in view.members_of_slot[slot.name]):
        # Its successor may be leaving again by now: the next one comes after this one has left.
        return None
    # A group that was merely scaled to 0 launches a successor as soon as it is scaled back.
    return (
        f"until it has a successor: set the desired capacity of {one.group.name} to 1 again{advice}"
        if one is not None and one.group.emptying
        else f"until its successor in {slot.name} is one as well{advice}"
    )


def _advice(waited: float, *, retained: bool) -> str:
    """Return what to look at where a successor takes long, and what AWS does when the hook's time is over."""
    if waited < SLOW_SECONDS:
        return ""
    hours = max(0, math.ceil((LONGEST_SECONDS - waited) / 3600))  # a line an hour is enough for a journal
    end = "its group then retains it" if retained else "its instance then ends"
    return (
        f". AWS lets it wait for {hours} h more, and {end}: look at the activities of the empty slot's "
        f"group. Where it cannot launch, list the former zones in the stack's configuration again"
    )


def _keeps_goal(view: ClusterView, node: Node) -> bool:
    verdict = verdict_on_demotion(view, node, zone_rule=True)
    return verdict.allowed and verdict.keeps_goal is not False


def _newest_catches_up(view: ClusterView, draft: Draft) -> bool:
    """Say whether the member that arrived last may still be applying raft's log.

    A leader that is demoted hands the lead to any other member (SwarmKit's transport.go, `longestActive`,
    compares with a time that it never sets). A new one cannot take it before it has applied the log since the
    last snapshot, and there it dials every former member for a second or two: then nothing can be changed for
    half a minute. A member that is replaced writes some thirty entries (docs/reference/benchmarks.md). Swarm tells the
    log's length by the version of whatever was written last.
    """
    newest = max(draft.after.arrived_since.values(), default=draft.now)
    entries = max((node.version for node in view.snapshot.nodes), default=0) % SNAPSHOT_ENTRIES
    least, most = CATCH_UP_SECONDS
    return draft.now - newest < min(most, max(least, entries * ENTRY_SECONDS))


# New members in


def promote_steady_node(view: ClusterView, draft: Draft) -> None:
    """Promote one node that has been fit for an empty slot at two looks; remember who is fit."""
    fit = _fit_nodes(view, draft)
    since = draft.remember("fit_since", (_fit_key(one, node) for one, node in fit))
    if fit:
        draft.look_within(0.3)
    if not draft.may_change_membership or gone_members(view) or draft.one_too_many:
        # A dead member goes first, also if it is only seen gone for the first time now; and so does one whose
        # successor has arrived.
        return
    if len(view.members) > len(view.plan.slots) and not goal_holds(view):
        # One more would not set free any of those that are to go.
        return
    if len(view.members) >= len(view.plan.slots) and may_count_dead(view, draft):
        # One more member than planned could be the one that the quorum lacks. A cluster that forms has fewer,
        # and does not wait.
        draft.look_within(1.0)
        return
    steady = [
        (one, node)
        for one, node in fit
        if draft.now - since[_fit_key(one, node)] >= STEADY_SECONDS
        and has_labels(node, expected_labels(view, one))
    ]
    if not steady:
        return
    # The zone with the fewest members first, so that a growing cluster survives a zone as early as it can.
    # Last comes the successor of the member without which the others could not arrive.
    last = joined_at(view)
    last_slot = view.slot_of(last) if last is not None else None
    members = Counter(view.zone_of(node) for node in view.members)
    order = {slot.name: number for number, slot in enumerate(view.plan.slots)}
    one, node = min(
        steady,
        key=lambda pair: (
            pair[0].slot == last_slot,
            members[view.zone_of(pair[1])],
            order[pair[0].slot or ""],
        ),
    )
    may_yield = one.slot == last_slot and draft.now - since[_fit_key(one, node)] < YIELD_SECONDS
    if last is not None and may_yield and (len(fit) > 1 or _others_will_join_at(view, last)):
        # Its predecessor would leave next, and each node that has joined there would have to be replaced.
        draft.waits(one.id, f"{one.id} lets other new managers go first: they join at {last.instance}")
        return
    verdict = verdict_on_promotion(view, node)
    if verdict.allowed:
        draft.do(Promote(node.id))
    else:
        # If the new member failed at once, the quorum would be lost: a member that is down has to come back.
        draft.look_within(2.0)
        draft.refuses(one.id, f"{one.slot} ({one.id}) is not promoted: {verdict.reason}")


def _others_will_join_at(view: ClusterView, member: Node) -> bool:
    """Say whether the claim names the member while an instance boots for an empty slot other than its own."""
    claim = view.snapshot.claim
    if claim is not None and f"{member.address}:{MANAGER_PORT}" not in claim.addresses:
        return False
    others = {slot.name for slot in view.empty_slots} - {view.slot_of(member)}
    return any(one.stays and one.running and one.slot in others for one in view.assignments)


def _fit_key(assignment: Assignment, node: Node) -> str:
    """Both ids: a node that moved to another instance, or the other way round, has to prove itself anew."""
    return f"{node.id}/{assignment.id}"


def _fit_nodes(view: ClusterView, draft: Draft) -> list[tuple[Assignment, Node]]:
    """Return the nodes that may be promoted as far as this look can tell, each with its instance."""
    by_group: dict[str, list[Assignment]] = defaultdict(list)
    for assignment in view.assignments:
        if assignment.stays:
            by_group[assignment.group.name].append(assignment)
    fit = []
    for slot in view.plan.slots:
        staying = by_group[slot.group]
        if len(staying) > 1:
            # A slot is one seat. Which of the two will stay is for Auto Scaling, or a person, to say.
            named = " and ".join(one.id for one in staying)
            draft.refuses(slot.name, f"{slot.name} holds {named}: one may be there, none is promoted")
        node = _fit_node(view, slot, staying[0], draft) if len(staying) == 1 else None
        if node is not None:
            fit.append((staying[0], node))
        elif not view.members_of_slot.get(slot.name):
            # An empty slot: its node is on its way.
            draft.look_within(1.0)
    return fit


def _fit_node(view: ClusterView, slot: PlannedSlot, assignment: Assignment, draft: Draft) -> Node | None:
    """Return the node of the slot's one instance if nothing but a second look is missing."""
    node = view.only_ready_node(assignment) if assignment.running else None
    if node is None or node.member or assignment.ec2 is None:
        # It has not joined yet, is not alone at its address, or is a member already.
        return None
    holders = [held for held in view.members_of_slot.get(slot.name, []) if not view.departing(held)]
    if holders:
        # Somebody else holds the slot and stays: with both there would be more members than planned.
        held = f"{holders[0].id} ({holders[0].instance}) is a member of {slot.name}"
        draft.waits(slot.name, f"{assignment.id} waits: {held}")
        return None
    if assignment.ec2.zone != slot.zone:
        # As a member there it would break the spread that the plan was checked for.
        draft.refuses(
            slot.name,
            f"{assignment.id} stands in {assignment.ec2.zone}, its slot {slot.name} in {slot.zone}: not "
            f"promoted. Look at the group's subnet",
        )
        return None
    return node
