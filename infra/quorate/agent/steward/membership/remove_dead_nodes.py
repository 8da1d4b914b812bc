"""Nodes whose instance has ended, and the remains of broken joins: they are found twice, and then removed."""

from __future__ import annotations

from quorate.agent.steward.state.actions import Draft, Remove
from quorate.agent.steward.state.view import ClusterView
from quorate.swarm.state.snapshot import Node

GONE_SECONDS = 2.0  # between the first look that finds an instance gone and the one that acts on it
ENDED_SECONDS = 0.5  # the same where EC2 itself says that it has ended, which is never taken back
MISSED_SECONDS = 5.0  # after which a leader has missed a member that died; engines took two to three
UNFINISHED_SECONDS = 120.0  # after which the entry of a join that was cut short is removed


def record_gone(view: ClusterView, draft: Draft) -> None:
    """Remember since when the instance of each node has been gone, and since when this node leads.

    A member counts from EC2's word on, not from the moment in which Swarm misses it, two seconds later.
    """
    draft.remember("leading_since", [view.snapshot.node_id])
    ended = [node for node in view.members if view.ended(node)]
    found = [*ended, *gone_members(view), *_gone_nodes(view)]
    since = draft.remember("gone_since", (node.id for node in found))
    if any(draft.now - at < GONE_SECONDS for at in since.values()):
        draft.look_within(GONE_SECONDS / 2)
    if any(draft.now - since[node.id] < MISSED_SECONDS for node in ended):
        draft.look_within(ENDED_SECONDS / 2)


def gone_members(view: ClusterView) -> list[Node]:
    """Return members that do not answer and whose instance has ended.

    If one answers although EC2 calls its instance terminated, the two contradict each other: it stays.
    """
    return [node for node in view.members if not node.reachable and view.gone(node)]


def _gone_nodes(view: ClusterView) -> list[Node]:
    """Return Down nodes without a vote that never come back; demoted managers are among them."""
    return [
        node
        for node in view.snapshot.nodes
        if not node.member and node.down and (view.gone(node) or view.superseded(node))
    ]


def gone_twice(view: ClusterView, node: Node, draft: Draft) -> bool:
    """Say whether two looks, far enough apart, have found the node's instance gone."""
    apart = ENDED_SECONDS if view.ended(node) else GONE_SECONDS
    return draft.now - draft.after.gone_since.get(node.id, draft.now) >= apart


def may_count_dead(view: ClusterView, draft: Draft) -> bool:
    """Say whether Swarm may still call a member reachable that has died.

    A new leader begins with calling all of them so. Where EC2 has ended an instance whose node still answers
    after MISSED_SECONDS, the two contradict each other, and nobody waits for either.
    """
    begun = [draft.after.leading_since[view.snapshot.node_id]]
    begun += [draft.after.gone_since[one.id] for one in view.members if one.reachable and view.ended(one)]
    return draft.now - max(begun) < MISSED_SECONDS


def remove_gone_nodes(view: ClusterView, draft: Draft) -> None:
    """Remove nodes without a vote that were found gone at two looks, and the remains of broken joins."""
    draft.do(*(Remove(node.id) for node in _gone_nodes(view) if gone_twice(view, node, draft)))
    # Such an entry has no address and no host name, so no instance can ever be matched to it.
    unfinished = [
        node.id
        for node in view.snapshot.nodes
        if not node.member and not node.ready and not node.address and not node.hostname
    ]
    since = draft.remember("unfinished_since", unfinished)
    draft.do(*(Remove(node) for node in unfinished if draft.now - since[node] >= UNFINISHED_SECONDS))
