"""Set the `quorate.ingress` label on nodes that should receive traffic, and register targets to match.

Progress is stored in labels, so any leader can resume after a crash at any step. Targets that are not nodes
of this cluster are ignored.
"""

from __future__ import annotations

from collections.abc import Callable

from quorate.agent.steward.ingress.targets_view import (
    ARRIVING,
    TARGET_POLL_SECONDS,
    TargetsView,
    has_label,
    left_at,
    should_serve,
)
from quorate.agent.steward.state.actions import (
    DeregisterTarget,
    EnterIngress,
    LeaveIngress,
    NodeAction,
    RegisterTarget,
)
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment
from quorate.swarm.state.ingress import DEREGISTERED
from quorate.swarm.state.snapshot import Node

UNHEALTHY_POLL_SECONDS = 5.0  # poll interval while waiting for a target to become healthy


def place_targets(targets: TargetsView, may_be_left: Callable[[Node], bool], draft: Draft) -> None:
    """Advance each node's registration or deregistration.

    `may_be_left` returns whether a node is being drained, or may be.
    """
    if not targets.listeners:
        return
    # A second update to a node in the same pass would fail with a version conflict.
    written = {action.node for action in draft.actions if isinstance(action, NodeAction)}
    unchanged = []
    for host in targets.view.assignments:
        nodes = targets.view.nodes_labelled.get(host.id, [])
        node = max(nodes, key=lambda node: node.ready, default=None)
        if node is None or node.id in written:
            continue
        if change := _change_of_label(targets, host, node, may_be_left, draft):
            draft.do(change)
        else:
            unchanged.append((host, node))
    # AWS calls come last: their leadership check updates the leader's node, which may be a target.
    missing = {
        f"{action.target_group}/{action.instance}": action
        for host, node in unchanged
        for action in _follow_label(targets, host, node, draft)
    }
    # Targets are read after the groups. If Auto Scaling deregistered one in between, only the next poll shows
    # that its instance is terminating.
    draft.remember("unregistered_since", missing)
    draft.do(*(action for key, action in missing.items() if key in draft.before.unregistered_since))
    if missing:
        draft.poll_within(0.3)
    if targets.awaited:
        draft.poll_within(UNHEALTHY_POLL_SECONDS)


def _change_of_label(
    targets: TargetsView, host: Assignment, node: Node, may_be_left: Callable[[Node], bool], draft: Draft
) -> EnterIngress | LeaveIngress | None:
    snapshot = targets.view.snapshot
    serves = should_serve(host) or targets.serves_for_successor(host, node)
    # These cases bypass the steward's drain: a manual drain, a manual promotion, and a terminating manager
    # that is still a Raft member.
    promoted_worker = node.member and host.pool is not None
    unfit = node.availability == "drain" or promoted_worker or not serves
    if unfit or not targets.planned(node):
        return LeaveIngress(node.id, snapshot.utc) if targets.is_in(node) else None
    if has_label(node) or not node.ready or node.availability != "active" or may_be_left(node):
        return None
    if node.id in snapshot.ingress.starting:
        # The health service starts quickly, and would pass its check before the application is ready.
        draft.poll_within(1.0)
        draft.waits(host.id, f"{host.id} becomes a target once the tasks for its listeners are running")
        return None
    return EnterIngress(node.id)


def _follow_label(targets: TargetsView, host: Assignment, node: Node, draft: Draft) -> list[RegisterTarget]:
    """Deregister the node where it must not be a target, and return the registrations that it lacks."""
    planned = targets.planned(node)
    missing = []
    for listener in targets.listeners:
        if targets.states(listener) is None:
            continue
        state = targets.state(listener, node)
        registered = state not in {None, DEREGISTERED}
        if targets.awaits_failed_check(listener, node):
            draft.poll_within(TARGET_POLL_SECONDS)
        elif listener not in planned or left_at(node) is not None:
            if registered:
                draft.do(DeregisterTarget(listener.target_group, host.id))
        elif has_label(node) and node.ready and state in ARRIVING:
            draft.poll_within(TARGET_POLL_SECONDS)
            # An attached group registers an instance once, at the end of its launch.
            if not registered and host.listed.in_service:
                missing.append(RegisterTarget(listener.target_group, host.id))
    return missing
