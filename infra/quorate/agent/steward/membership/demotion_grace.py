"""Keeps Swarm from marking a demoted manager down, which would stop all of its tasks at once.

The engine takes 8 s to stop its manager, and its node sends no heartbeat meanwhile. The node then needs two
or three attempts to reconnect, each after up to 8 s (`stopTimeout` in SwarmKit's manager.go, and agent.go).
By default, Swarm waits only 15 s, so the steward extends the heartbeat period around the demotion.

Each heartbeat sets the node's next deadline, so restoring the period does not shorten one that is running.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from quorate.agent.steward.state.actions import ExtendHeartbeatPeriod, RestoreHeartbeatPeriod
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import verdict_on_demotion
from quorate.agent.steward.state.view import ClusterView
from quorate.swarm.state.snapshot import Node, Snapshot

JITTER_SECONDS = 1.0  # Swarm varies each heartbeat period by 0.5 s
EXTEND_SECONDS = 30.0  # maximum delay of a demotion, in case the swarm rejects the update
RESTORE_SECONDS = 10.0  # how long a demoted engine may take to notice, and still send heartbeats


def may_run_tasks(node: Node) -> bool:
    return node.reachable and not node.down and node.availability != "drain"


def prepare_demotions(view: ClusterView, candidates: Iterable[Node], draft: Draft) -> bool:
    """Protect the tasks of those candidates whose demotion is due, and return whether it may start now."""
    due = [
        node
        for node in candidates
        if node.reachable
        and view.snapshot.unconfirmed <= {node.id}
        and verdict_on_demotion(view, node, zone_rule=False).allowed
    ]
    # The quorum comes first: a member that is shutting down must leave Raft while it can still vote.
    instances = [view.instances.get(node.instance or "") for node in due]
    urgent = any(instance and instance.state != "running" for instance in instances)
    exposed = [] if urgent else [node for node in due if may_run_tasks(node)]
    return adjust_heartbeat_period(view.snapshot, exposed, draft)


def adjust_heartbeat_period(snapshot: Snapshot, exposed: Sequence[Node], draft: Draft) -> bool:
    """Extend the period for the exposed nodes, or restore it. Return whether they may be demoted now."""
    spec = snapshot.swarm_spec
    demoting = any(node.role_changing and node.role == "worker" for node in snapshot.nodes)
    conditions = {
        "needed": bool(exposed),
        "extended": spec.heartbeat_extended,
        "unneeded": spec.heartbeat_extended and not exposed and not demoting,
    }
    since = draft.remember("grace_since", (name for name, holds in conditions.items() if holds))
    elapsed = {name: draft.now - since.get(name, draft.now) for name in conditions}
    if spec.heartbeat_extended:
        draft.poll_within(1.0)
    if elapsed["unneeded"] >= RESTORE_SECONDS:
        draft.do(RestoreHeartbeatPeriod())
    if not exposed or elapsed["needed"] >= EXTEND_SECONDS:
        return True
    if spec.has_short_heartbeat:
        draft.do(ExtendHeartbeatPeriod())
        return False
    # An election resets every deadline. Otherwise, a node gets the longer one with its next heartbeat.
    if not spec.heartbeat_extended or all(node.leader for node in exposed):
        return True
    return elapsed["extended"] >= spec.with_restored_heartbeat().heartbeat_seconds + JITTER_SECONDS
