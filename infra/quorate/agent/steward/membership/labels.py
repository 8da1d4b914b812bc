"""Labels each node with its instance, zone, and slot or pool. Other rules depend on these labels."""

from __future__ import annotations

from quorate.agent.steward.ingress.targets_view import TARGET_POLL_SECONDS, TargetsView
from quorate.agent.steward.state.actions import Label
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.labels import (
    LABEL_INSTANCE,
    LABEL_POOL,
    LABEL_ROLE,
    LABEL_SCHEDULABLE,
    LABEL_SLOT,
    LABEL_ZONE,
)
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.contract.plan import PlannedPool
from quorate.swarm.state.snapshot import Node


def label_nodes(view: ClusterView, draft: Draft) -> None:
    """Label nodes from the AWS instance at their address. Initial labelling activates a worker."""
    accounted: set[str] = set()
    for assignment in view.assignments:
        accounted |= {node.id for node in view.nodes_of(assignment)}
        if not assignment.running:
            continue
        node = view.only_ready_node(assignment)
        if node is None:
            _note_crowd(view, assignment, draft)
            continue
        stays = assignment.stays and assignment.planned is not None
        if not stays and not node.member:
            # Labelling would activate a node that is about to terminate. Members are labelled regardless,
            # because the labels are needed to detect their termination.
            continue
        accounted.add(node.id)
        if node.instance not in {None, assignment.id}:
            # EC2 reuses the addresses of terminated instances, but the old node could not be Ready then.
            # Either Swarm or EC2 is wrong.
            draft.refuses(
                node.id,
                f"node {node.id} is labelled {node.instance}, but EC2 reports {assignment.id} at its address "
                f"{node.address}: nothing is changed. Remove the node manually if {node.instance} is gone",
                Code.IDENTITY_CONFLICT,
            )
            continue
        labels = expected_labels(view, assignment)
        if has_labels(node, labels) and node.name == assignment.id:
            continue
        availability = _availability(view, assignment, node, labels)
        if not _needs_load_balancer(view, node, availability):
            # Each node is visited once, so skip the duplicate check in `do`, which would be quadratic.
            draft.actions.append(Label(node.id, labels, availability))
            draft.poll_within(0.3)
    _note_strangers(view, accounted, draft)


def drain_unschedulable_managers(view: ClusterView, draft: Draft) -> None:
    """Label and drain managers that may no longer run tasks, once load balancers stop sending to them."""
    for assignment in view.assignments:
        node = view.only_ready_node(assignment) if assignment.slot and assignment.running else None
        if node is None or node.instance != assignment.id:
            continue
        labels = expected_labels(view, assignment)
        if not _needs_load_balancer(view, node, _availability(view, assignment, node, labels)):
            continue
        if TargetsView(view).may_send(node):
            draft.poll_within(TARGET_POLL_SECONDS)
            draft.waits(
                assignment.id,
                f"{assignment.id} will be drained after it leaves the load balancer",
                Code.DRAINING,
            )
        else:
            draft.do(Label(node.id, labels, "drain"))


def _needs_load_balancer(view: ClusterView, node: Node, availability: str | None) -> bool:
    """Return whether the change drains a node that may be a load balancer target."""
    may_be_target = bool(view.plan.listeners and node.instance)
    return may_be_target and availability == "drain" and node.availability != "drain"


def expected_labels(view: ClusterView, assignment: Assignment) -> dict[str, str]:
    """Return the expected labels of this instance's node."""
    assert assignment.ec2 is not None
    labels = {LABEL_INSTANCE: assignment.id, LABEL_ZONE: assignment.ec2.zone}
    if assignment.slot is not None:
        schedulable = "true" if view.plan.managers_schedulable else "false"
        return labels | {LABEL_ROLE: "manager", LABEL_SLOT: assignment.slot, LABEL_SCHEDULABLE: schedulable}
    if assignment.pool is not None:
        own = assignment.planned.labels if isinstance(assignment.planned, PlannedPool) else {}
        return {**own, **labels, LABEL_ROLE: "worker", LABEL_POOL: assignment.pool}
    return labels


def has_labels(node: Node, labels: dict[str, str]) -> bool:
    return all(node.labels.get(key) == value for key, value in labels.items())


def _availability(
    view: ClusterView, assignment: Assignment, node: Node, labels: dict[str, str]
) -> str | None:
    """Return the availability to set along with the labels, or None to leave it unchanged."""
    # A node that lost its labels is not new: it still has its name or other Quorate labels.
    is_new = node.instance is None and node.labels.keys().isdisjoint(labels)
    schedulable = labels.get(LABEL_SCHEDULABLE)
    setting_changed = LABEL_SCHEDULABLE in node.labels and node.labels[LABEL_SCHEDULABLE] != schedulable
    if not is_new and not setting_changed:
        # Do not undo an operator's drain.
        return None
    runs_tasks = assignment.pool is not None or view.plan.managers_schedulable
    return "active" if runs_tasks else "drain"


def _note_crowd(view: ClusterView, assignment: Assignment, draft: Draft) -> None:
    ready = [node.id for node in view.nodes_at.get(assignment.address or "", []) if node.ready]
    if len(ready) > 1:
        # The engine rejoined, and Swarm has not yet marked its previous node as down.
        draft.poll_within(1.0)
        draft.waits(
            assignment.id,
            f"{len(ready)} Ready nodes at {assignment.address}, expected one: waiting until "
            f"{assignment.id} has a single node",
            Code.IDENTITY_CONFLICT,
        )


def _note_strangers(view: ClusterView, accounted: set[str], draft: Draft) -> None:
    unknown_zones = [zone for zone in view.plan.zones if zone not in view.snapshot.zones]
    if unknown_zones:
        # An unmatched node may belong to an instance in a zone that did not respond.
        draft.unknown(
            "zones",
            f"no complete EC2 response for {', '.join(unknown_zones)}: changes there are paused",
            Code.AWS_UNKNOWN,
        )
        return
    for node in view.snapshot.nodes:
        if not node.ready or node.id in accounted:
            continue
        if node.instance is not None and not node.member:
            # A detached instance keeps running and incurring charges, and is never replaced.
            draft.refuses(
                node.id,
                f"{node.instance} ({node.id}) is not in any planned group: terminate it",
                Code.UNMANAGED_NODE,
            )
        elif node.instance is None:
            draft.poll_within(1.0)
            draft.waits(
                node.id,
                f"node {node.id} at {node.address or 'no address'} matches no instance in this cluster: "
                f"it stays drained",
                Code.UNMANAGED_NODE,
            )
