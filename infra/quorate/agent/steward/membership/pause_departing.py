"""Keeps new tasks off a schedulable manager that waits for its successor, which can take days."""

from __future__ import annotations

from quorate.agent.steward.data.kept_managers import assess_release, reason_to_keep
from quorate.agent.steward.drain.move_tasks import Moves, drain_until
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.state.actions import LABEL_DEPARTING, Label, NodeAction
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.snapshot import Node


def pause_departing_managers(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Pause each terminating manager that no service depends on, and reactivate it if that changes.

    A manager whose data is kept stays active, because a task that fails must restart next to its volume.
    """
    if not (view.plan.managers_schedulable and view.snapshot.workload_known):
        return
    # A second update to a node in the same pass would fail with a version conflict.
    written = {action.node for action in draft.actions if isinstance(action, NodeAction)}
    for host in view.assignments:
        node = view.only_ready_node(host) if host.slot else None
        if node is None or node.instance != host.id or node.id in written or drain_until(node) is not None:
            continue
        paused = node.availability == "pause" and LABEL_DEPARTING in node.labels
        active_member = node.availability == "active" and node.member
        if not paused and not active_member:
            continue
        replaceable = (host.listed.ending or host.listed.retained) and _others_can_take_over(view, node)
        kept = reason_to_keep(view, host, draft) if replaceable else None
        if not replaceable or (kept and kept.refused):
            if paused:
                moves.reactivate(node)
        # Swarm stops the load balancer's health service only on an active node.
        elif not paused and not TargetsView(view).is_in(node) and assess_release(view, host, draft).allowed:
            draft.do(Label(node.id, {LABEL_DEPARTING: "true"}, "pause"))


def _others_can_take_over(view: ClusterView, node: Node) -> bool:
    """Return whether a node that stays meets the constraints of each service that may run on this one."""
    others = []
    for host in view.assignments:
        if not host.stays or not host.planned:
            continue
        other = view.only_ready_node(host)
        if other and other is not node and other.availability == "active":
            others.append(other)
    if not others:
        return False
    workload = view.snapshot.workload
    service_ids = {task.service for task in workload.tasks if task.alive and task.node == node.id}
    for service in workload.services:
        affected = service.id in service_ids or may_run_on(service, node)
        if affected and not any(may_run_on(service, other) for other in others):
            return False
    return True
