"""Removes nodes left by terminated instances and interrupted joins, once a second poll confirms them."""

from __future__ import annotations

from quorate.agent.steward.state.actions import Remove
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.swarm.state.snapshot import Node

GONE_SECONDS = 2.0  # confirmation delay after an instance is first found to be gone
ENDED_SECONDS = 0.5  # shorter delay when EC2 reports the termination, which is irreversible
_SHORTEST_SECONDS = 0.01  # minimum delay before the confirming poll
MISSED_SECONDS = 5.0  # time allowed for the leader to detect a dead member; measured at 2 to 3 s
UNFINISHED_SECONDS = 120.0  # delay before removing the node entry of an interrupted join


def record_gone(view: ClusterView, draft: Draft) -> None:
    """Record when each node's instance was first found gone, and when this node became the leader.

    A member's timer starts when EC2 reports the termination, about two seconds before Swarm detects it.
    """
    draft.remember("leading_since", [view.snapshot.node_id])
    ended = [node for node in view.members if view.ended(node)]
    gone = [*ended, *gone_members(view), *_gone_nodes(view)]
    since = draft.remember("gone_since", (node.id for node in gone))
    if any(draft.now - at < GONE_SECONDS for at in since.values()):
        draft.poll_within(GONE_SECONDS / 2)
    if any(draft.now - since[node.id] < MISSED_SECONDS for node in ended):
        draft.poll_within(ENDED_SECONDS / 2)
    for node in ended:
        elapsed = draft.now - since[node.id]
        left = ENDED_SECONDS - elapsed
        if left > 0:
            # This poll is too early to confirm the termination, so poll again as soon as one can.
            draft.poll_within(max(left, _SHORTEST_SECONDS))


def gone_members(view: ClusterView) -> list[Node]:
    """Return unreachable members whose instance has terminated.

    A reachable member is kept even if EC2 reports it as terminated, because the two sources disagree.
    """
    return [node for node in view.members if not node.reachable and view.gone(node)]


def _gone_nodes(view: ClusterView) -> list[Node]:
    """Return non-voting Down nodes that are permanently gone, including demoted managers."""
    return [
        node
        for node in view.snapshot.nodes
        if not node.member and node.down and (view.gone(node) or view.superseded(node))
    ]


def gone_twice(view: ClusterView, node: Node, draft: Draft) -> bool:
    """Return whether two sufficiently spaced polls have found the node's instance gone."""
    apart = ENDED_SECONDS if view.ended(node) else GONE_SECONDS
    return draft.now - draft.after.gone_since.get(node.id, draft.now) >= apart


def may_count_dead(view: ClusterView, draft: Draft) -> bool:
    """Return whether Swarm may still list a dead member as reachable.

    A new leader initially lists all members as reachable. If a terminated instance's node is still reachable
    after MISSED_SECONDS, EC2 and Swarm disagree, and the node is no longer presumed dead.
    """
    begun = [draft.after.leading_since[view.snapshot.node_id]]
    begun += [draft.after.gone_since[node.id] for node in view.members if node.reachable and view.ended(node)]
    return draft.now - max(begun) < MISSED_SECONDS


def remove_gone_nodes(view: ClusterView, draft: Draft) -> None:
    """Remove non-voting nodes that are confirmed gone, and entries left by interrupted joins."""
    confirmed = [node for node in _gone_nodes(view) if gone_twice(view, node, draft)]
    draft.do(*(Remove(node.id, code=Code.INSTANCE_GONE) for node in confirmed))
    # An interrupted join leaves an entry with no address or hostname, which can never match an instance.
    unfinished = [
        node.id
        for node in view.snapshot.nodes
        if not node.member and not node.ready and not node.address and not node.hostname
    ]
    since = draft.remember("unfinished_since", unfinished)
    overdue = [node_id for node_id in unfinished if draft.now - since[node_id] >= UNFINISHED_SECONDS]
    draft.do(*(Remove(node_id, code=Code.JOIN_INTERRUPTED) for node_id in overdue))
