"""Announces and ends a drill's hold, and enforces it before each write.

The rules skip these actions themselves, so `require_no_drill` only stops one that forgets to. The hold covers
every zone, because tasks and connections elsewhere also react to the cut. Instances that AWS or an operator
terminates are still replaced.
"""

from __future__ import annotations

from quorate.agent.steward.state.actions import (
    Action,
    Demote,
    EndDrill,
    EndInstance,
    HandOver,
    MarkUnhealthy,
    Remove,
    SetDesired,
)
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.drills import DRILL
from quorate.errors import Failed
from quorate.swarm.state.snapshot import Snapshot


def announce_drill(snapshot: Snapshot, draft: Draft) -> None:
    """Report the hold. The command waits for this warning before it cuts anything."""
    if snapshot.drill:
        paused = "unresponsive nodes are not replaced, and pools are not resized"
        draft.warn(DRILL, snapshot.drill.id, f"{snapshot.drill.description}: {paused}")


def end_drill(snapshot: Snapshot, draft: Draft) -> None:
    """Remove an expired record, so that a later leader does not honour it again."""
    if snapshot.drill is None and snapshot.swarm_spec.drill is not None:
        draft.do(EndDrill())


def require_no_drill(action: Action, snapshot: Snapshot) -> None:
    """Raise Failed if a drill is in progress and the action could be a reaction to its cut."""
    if not snapshot.drill:
        return
    if isinstance(action, MarkUnhealthy | SetDesired | EndInstance | HandOver):
        raise Failed(snapshot.drill.description)
    if isinstance(action, Demote | Remove) and _may_be_cut_off(snapshot, action.node):
        raise Failed(snapshot.drill.description)


def _may_be_cut_off(snapshot: Snapshot, node_id: str) -> bool:
    """Return whether the node is silent, and nothing else shows that it has to leave."""
    node = next(node for node in snapshot.nodes if node.id == node_id)
    responds = node.ready and node.reachability != "unreachable"
    # No drill starts during a promotion, and one that is stuck would block every quorum repair.
    if node.instance is None or node.role_changing or responds:
        return False
    if snapshot.plan is None or snapshot.groups is None:
        return True
    view = ClusterView(snapshot, snapshot.plan, snapshot.groups)
    host = view.assignment_of.get(node.instance)
    departing_member = node.member and view.departing(node)
    leaves = view.gone(node) or view.superseded(node) or departing_member
    return host is not None and host.stays and not leaves
