"""Keeps Swarm from marking a demoted manager down, which would stop all of its tasks at once.

The engine takes 8 s to stop its manager, and its node sends no heartbeat meanwhile. The node then needs two
or three attempts to reconnect, each after up to 8 s (`stopTimeout` in SwarmKit's manager.go, and agent.go).
By default, Swarm waits only 15 s, so the steward extends the heartbeat period around the demotion.

Each heartbeat sets the node's next deadline, so restoring the period does not shorten one that is running.
"""

from __future__ import annotations

from collections.abc import Iterable

from quorate.agent.steward.state.actions import ExtendHeartbeatPeriod, RestoreHeartbeatPeriod
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.swarm.state.snapshot import Node

JITTER_SECONDS = 1.0  # Swarm varies each heartbeat period by 0.5 s
EXTEND_SECONDS = 30.0  # maximum delay of a demotion, in case the swarm rejects the update
RESTORE_SECONDS = 10.0  # how long a demoted engine may take to notice, and still send heartbeats


def may_run_tasks(node: Node) -> bool:
    return node.reachable and not node.down and node.availability != "drain"


def prepare_demotions(view: ClusterView, candidates: Iterable[Node], draft: Draft) -> bool:
    """Extend or restore the heartbeat period, and return whether the candidates may be demoted now."""
    spec = view.snapshot.swarm_spec
    exposed = [node for node in candidates if may_run_tasks(node) and not _is_shutting_down(view, node)]
    demoting = any(node.role_changing and node.role == "worker" for node in view.members)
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


def _is_shutting_down(view: ClusterView, node: Node) -> bool:
    """Return whether the node's tasks stop anyway. It should then leave Raft while it can still vote."""
    host = view.assignment_of.get(node.instance or "")
    return host is not None and host.ec2 is not None and not host.running
