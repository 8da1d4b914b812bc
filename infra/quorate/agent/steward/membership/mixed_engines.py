"""Lets a manager with a newer engine receive the Raft log from an older leader.

From Engine 23, Raft ignores a snapshot that does not list its receiver as a member, and leaders compensate by
rewriting the list (SwarmKit's raft.go, `Node.Run`). An older leader keeps sending its last snapshot, which
predates the new member. With a snapshot after every entry, the entry that adds the member creates a usable
one. That has to be set before the promotion: a lone manager can commit nothing afterwards.
"""

from __future__ import annotations

from quorate.agent.steward.state.actions import ForceSnapshots, RestoreSnapshots
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.engines import is_older
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.swarm_spec import EVERY_ENTRY

STRICT_ENGINE = "23.0.0"


def prepare_promotion(view: ClusterView, node: Node, draft: Draft) -> bool:
    """Return whether the node would receive the log now. If not, force snapshots."""
    if view.snapshot.swarm_spec.snapshot_interval == EVERY_ENTRY or not _needs_snapshot(view, node):
        return True
    draft.do(ForceSnapshots(code=Code.MIXED_ENGINES))
    return False


def manage_snapshots(view: ClusterView, draft: Draft) -> None:
    """Force snapshots while a new member needs one, and then restore the user's interval."""
    waiting = [
        node
        for node in view.members
        if not node.down and not view.proven(node) and _needs_snapshot(view, node)
    ]
    if waiting:
        draft.poll_within(2.0)
        if any(not node.reachable for node in waiting):
            # This also repairs a member that was promoted manually.
            prepare_promotion(view, waiting[0], draft)  # Forces snapshots.
    elif view.snapshot.swarm_spec.overridden and not draft.promoting:
        draft.do(RestoreSnapshots(code=Code.MIXED_ENGINES))


def newer_predecessor(view: ClusterView, slot: str, node: Node) -> Node | None:
    """Return the slot's working manager if `node` would replace it with an older major version.

    An older engine can crash on a newer one's log. Restoring a missing vote is worth that risk.
    """
    working = (member for member in view.members_of_slot.get(slot, []) if member.reachable)
    return next((member for member in working if is_older(node.engine, member.engine, major=True)), None)


def _needs_snapshot(view: ClusterView, node: Node) -> bool:
    # Any member can become the leader during the promotion.
    old_members = any(is_older(member.engine, STRICT_ENGINE) for member in view.members)
    return old_members and not is_older(node.engine, STRICT_ENGINE)
