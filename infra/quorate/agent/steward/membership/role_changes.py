"""Waits for a promotion or demotion in progress, and resolves one that is stuck."""

from __future__ import annotations

from quorate.agent.steward.data.clearance import clearance
from quorate.agent.steward.state.actions import AbandonLaunch, Drain, MarkUnhealthy, Promote, Remove
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import verdict_on_demotion
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.swarm.state.snapshot import Node

STUCK_SECONDS = 30.0  # timeout for a promotion or demotion
INVENTORY_LEAD_SECONDS = 5.0  # refresh the inventory this long before the timeout, for the termination check
ARRIVAL_SECONDS = 10.0  # delay before draining a manually promoted worker


def finish_last_change(view: ClusterView, draft: Draft) -> bool:
    """Resolve a stuck promotion or demotion. Return True if no change is in progress.

    A stuck promotion blocks all other changes, and Swarm cannot demote a node that has not joined Raft
    (SwarmKit's controlapi/node.go, UpdateNode). Its instance is therefore replaced and the node removed.
    Swarm rejects the removal if the node has joined in the meantime. A node that joins after its removal
    is left to `orphaned_voters.py`.

    A demotion completes only when the remaining members form a majority. If one of them has died, the
    demotion is rolled back so that the dead member can be removed first.
    """
    changing = [node for node in view.members if node.role_changing]
    since = draft.remember("stuck_since", (node.id for node in changing))
    for node in changing:
        waited = draft.now - since[node.id]
        if waited < STUCK_SECONDS:
            if node.instance and waited >= STUCK_SECONDS - INVENTORY_LEAD_SECONDS:
                draft.refresh_inventories.add(node.instance)
            continue
        if node.reachability is None:
            _give_up_promotion(view, node, draft)
            return False
        verdict = verdict_on_demotion(view, node, zone_rule=False)
        if not verdict.allowed:
            draft.do(Promote(node.id, code=Code.QUORUM_AT_RISK))
            draft.refuses(
                node.id, f"rolling back the demotion of node {node.id}: {verdict.reason}", Code.QUORUM_AT_RISK
            )
            return False
    for node in changing:
        # Role changes are asynchronous and require the node to respond.
        draft.poll_within(0.3)
        if node.reachability is None and _is_in_pool(view, node):
            _note_promoted_worker(node, draft.now - since[node.id], draft)
            continue
        change = "become a manager" if node.role == "manager" else "become a worker"
        draft.waits(node.id, f"waiting for node {node.id} ({node.address}) to {change}", Code.ROLE_CHANGING)
    return not changing


def _is_in_pool(view: ClusterView, node: Node) -> bool:
    """Return whether the node's instance belongs to a pool."""
    assignment = view.assignment_of.get(node.instance or "")
    return assignment is not None and assignment.pool is not None


def _note_promoted_worker(node: Node, waited: float, draft: Draft) -> None:
    """Drain a manually promoted worker before it is replaced.

    The worker cannot join Raft if its security group blocks Raft traffic. Otherwise it usually joins at once,
    is demoted as an extra member, and keeps its tasks. One that joins after the drain stays drained, because
    an operator or a request may want that by then.
    """
    if waited >= ARRIVAL_SECONDS and node.availability != "drain":
        draft.do(Drain(node.id, code=Code.PROMOTED_WORKER))
    text = (
        f"node {node.id} ({node.instance}) is a manually promoted worker: it cannot become a "
        f"manager, and Swarm cannot demote it. It will be replaced {STUCK_SECONDS:.0f} s after promotion"
    )
    if node.availability == "drain":
        text += (
            ". If it joins Raft first, it is demoted and stays drained: "
            f"then run `quorate cluster undrain {node.instance}`"
        )
    draft.refuses(node.id, text, Code.PROMOTED_WORKER)


def _give_up_promotion(view: ClusterView, node: Node, draft: Draft) -> None:
    instances = [
        host
        for host in view.assignments
        if node in view.nodes_of(host) and (host.listed.in_service or host.listed.lifecycle == "Pending:Wait")
    ]
    text = f"node {node.id} was promoted but did not join Raft: removing the node"
    if any(host.ec2 is None or host.ec2.zone not in view.answering_zones for host in instances):
        # The whole zone is unresponsive or unknown, and must not block changes in other zones. After the
        # outage, the instance either rejoins or is replaced for having no node.
        draft.do(Remove(node.id, code=Code.PROMOTION_FAILED))
        draft.waits(node.id, f"{text} because its whole zone is unresponsive", Code.ZONE_OUTAGE)
        return
    outcome = "Its instance will be replaced"
    for host in instances:
        if not host.listed.in_service:
            # Auto Scaling ignores instance health until the launch completes, which can take minutes.
            draft.do(AbandonLaunch(host.group.name, host.id, code=Code.PROMOTION_FAILED))
        elif host.listed.healthy:
            mark = MarkUnhealthy(host.id, code=Code.PROMOTION_FAILED)
            assessment = clearance(view, mark, draft)
            if assessment.allowed:
                draft.do(mark)
            else:
                # The node blocks every membership change, so it is removed regardless. Without a node, the
                # instance is left to replace_unresponsive_instance.
                outcome = f"Its instance is not replaced yet: {assessment}"
    draft.do(Remove(node.id, code=Code.PROMOTION_FAILED))
    draft.waits(node.id, f"{text}. {outcome}", Code.PROMOTION_FAILED)
