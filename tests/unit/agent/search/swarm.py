"""What Swarm does by itself, and which membership changes it accepts.

Each rule names its source below `manager/` in SwarmKit. The model differs from SwarmKit in three ways:

- A change of the members commits atomically.
- A node's state and a voter's reachability change together.
- Only the steward evicts a voter without a node. Swarm would also do so after an election.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from .state import Host, State, Step, majority

PROMPT, WITHIN_ROLE_TIMEOUT, WITHIN_REPLACEMENT_TIMEOUT = 0, 31, 130


class SwarmStep(NamedTuple):
    """A step that Swarm takes before the steward has waited for `seconds`."""

    seconds: int
    text: str
    state: State


def may_leave_raft(state: State, target: Host) -> bool:
    """Count the peers that the leader's transport lists as active (state/raft/raft.go, CanRemoveMember)."""
    others = [host for host in state.voters if host is not target]
    return sum(host.heard for host in others) >= majority(len(others))


def demote(state: State, host: Host) -> State | None:
    """Refuse a node that is not in Raft, or that the quorum needs (controlapi/node.go, UpdateNode)."""
    return state.with_host(host, role="worker") if host.in_raft and may_leave_raft(state, host) else None


def evict(state: State, host: Host) -> State | None:
    """Remove a member directly (state/raft/raft.go, Leave)."""
    return state.with_host(host, in_raft=False, probe="passed") if may_leave_raft(state, host) else None


def remove(state: State, host: Host) -> State | None:
    """Refuse only a member whose desired role is manager (controlapi/node.go, RemoveNode)."""
    if host.in_raft and host.role == "manager":
        return None
    return state.with_host(host, has_node=False, role="worker", heard=False, probe="passed")


def join_during_removal(state: State, host: Host) -> State:
    """Add a member whose node is removed. That is not checked (state/raft/raft.go, Join)."""
    return state.with_host(host, has_node=False, role="worker", heard=False, in_raft=True)


def elections(state: State, without: str | None = None) -> Iterator[Step]:
    """Elect any voter, preferably one with the log.

    A peer starts as active and stays so until a message to it fails (state/raft/transport/peer.go, run).
    Followers send each other none, so a new leader lists every member as reachable.
    """
    voters = [host for host in state.voters if state.votes(host) and host.name != without]
    hosts = tuple(_after_election(state, host) for host in state.hosts)
    for leader in [host for host in voters if host.probe == "passed"] or voters:
        elected = state._replace(hosts=hosts, leader=leader.name, expired=(), newly_elected=True)
        yield f"{leader.name} is elected", elected


def _after_election(state: State, host: Host) -> Host:
    if not host.in_raft:
        return host
    return host._replace(heard=host.has_node, probe=host.probe if state.votes(host) else "new")


def swarm_steps(state: State) -> Iterator[SwarmStep]:
    """Yield what Swarm and the leader's probes must do eventually."""
    for host in state.hosts:
        yield from _observations(state, host)
        yield from _role_changes(state, host)


def _observations(state: State, host: Host) -> Iterator[SwarmStep]:
    """Reachable only means that the leader's messages are delivered (state/raft/raft.go, GetMemberlist)."""
    responds = state.responds(host)
    never_votes = not host.has_node or (host.engine == "mute" and host.heard)
    if host.has_node and host.heard and not responds:
        missed = state.with_host(host, heard=False, probe="passed")
        yield SwarmStep(PROMPT, f"Swarm misses {host.name}", missed)
    elif host.has_node and not host.heard and responds:
        heard = state.with_host(host, heard=True, probe="new" if host.engine == "mute" else "passed")
        yield SwarmStep(PROMPT, f"Swarm hears {host.name}", heard)
    elif host.probe == "new" and state.votes(host):
        passed = state.with_host(host, probe="passed")
        yield SwarmStep(WITHIN_ROLE_TIMEOUT, f"{host.name} passes its probe", passed)
    elif host.in_raft and host.probe != "failed" and never_votes:
        failed = state.with_host(host, probe="failed")
        yield SwarmStep(
            WITHIN_REPLACEMENT_TIMEOUT, f"the leader finds that {host.name} does not vote", failed
        )


def _role_changes(state: State, host: Host) -> Iterator[SwarmStep]:
    """A member joins if the leader reaches it (Join), and leaves by role_manager.go's removeMember."""
    if not host.has_node:
        return
    if host.role == "manager" and not host.in_raft and state.responds(host) and host.engine != "stalled":
        joined = state.with_host(host, in_raft=True, heard=True, probe="new")
        yield SwarmStep(WITHIN_ROLE_TIMEOUT, f"{host.name} joins Raft", joined)
    if host.role != "worker" or not host.in_raft or not may_leave_raft(state, host):
        return
    if host.name == state.leader:
        # A demoted leader transfers the leadership, and its successor removes it.
        for text, elected in elections(state, without=host.name):
            yield SwarmStep(WITHIN_ROLE_TIMEOUT, text, elected)
    else:
        left = state.with_host(host, in_raft=False, probe="passed")
        yield SwarmStep(WITHIN_ROLE_TIMEOUT, f"{host.name} leaves Raft", left)
