"""Finds the nodes that are eligible for promotion."""

from __future__ import annotations

from collections import defaultdict

from quorate.agent.steward.membership.mixed_engines import newer_predecessor
from quorate.agent.steward.membership.probation import holds_promotion
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.contract.plan import PlannedSlot
from quorate.swarm.state.snapshot import Node


def has_candidate(view: ClusterView) -> bool:
    """Return whether any node is eligible for promotion, without notes about the others."""
    return bool(find_candidates(view, Draft(view.snapshot.now, Memory())))


def find_candidates(view: ClusterView, draft: Draft) -> list[tuple[Assignment, Node]]:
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
