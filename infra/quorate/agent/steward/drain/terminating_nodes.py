"""Lets instances go that AWS ends: drained, off the list, and then by their hook.

AWS ends an instance whatever the steward does: a termination hook only delays, and nothing delays the end of
a spot instance whose capacity EC2 takes back. What is done here is done so that the node leaves in order.
Where that cannot be, the journal says why, and the hook is kept waiting for as long as that may help.

A node is emptied as soon as it is known that its instance ends. It is taken off the list in Terminating:Wait
alone, when its hook can be completed: a load balancer may need up to five minutes to let go of it before.
"""

from __future__ import annotations

from quorate.agent.steward.drain.move_tasks import Moves, drain_until
from quorate.agent.steward.ingress.targets_view import leaving_seconds
from quorate.agent.steward.state.actions import CompleteHook, Draft, EndRetained, Heartbeat, Remove
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.hook_times import TERMINATION_SECONDS, longest_wait
from quorate.swarm.retry import HEARTBEAT_SECONDS
from quorate.swarm.state.snapshot import Node

LONGEST_SECONDS = longest_wait(TERMINATION_SECONDS)  # for which AWS lets a termination hook wait
SLOW_SECONDS = 300.0  # after which a successor that does not come is worth a line on what to do
SPOT_DRAIN_SECONDS = 110.0  # of the 120 that EC2 leaves a spot instance; in the others its last tasks stop
SPOT_LOOK_SECONDS = 5.0  # between two looks where there are spot instances, as EC2's User Guide recommends


def record_leaving(view: ClusterView, draft: Draft) -> None:
    """Remember since when AWS has been ending each instance, and the last heartbeat of its hook."""
    ending = [one.id for one in view.assignments if one.listed.ending and (one.slot or one.pool)]
    since = draft.remember("terminating_since", ending)
    draft.record("heartbeat_at", {i: at for i, at in draft.before.heartbeat_at.items() if i in since})
    # EC2 never changes its mind about an interruption, so an answer that is missing later takes nothing back.
    interrupted = {*(view.snapshot.interrupted or ()), *draft.before.interrupted_since}
    draft.remember("interrupted_since", (one.id for one in view.assignments if one.id in interrupted))


def release_leaving(view: ClusterView, draft: Draft) -> None:
    """Extend or complete termination hooks, and remove nodes that are down. Needs no workload."""
    for one in _leaving(view, draft):
        if not one.listed.terminating_wait:
            continue
        nodes = view.nodes_of(one)
        waited = draft.now - draft.after.terminating_since[one.id]
        # A successor may take hours where AWS has no room for it.
        draft.look_within(1.0 if waited < SLOW_SECONDS else 10.0)
        if any(node.member for node in nodes):
            # Its vote goes first, see demote_departing_member. Until then its hook is kept waiting.
            _send_heartbeat(one, draft)
        elif nodes:
            # Swarm has already rescheduled the tasks of a node that is down. drain_leaving has the others.
            draft.do(*(Remove(node.id) for node in nodes if node.down))
        elif one.ec2 is not None or one.listed.zone in view.snapshot.zones:
            # It has left the swarm, or never joined; or EC2 has answered for its zone and knows it no more.
            draft.do(CompleteHook(one.group.name, one.id))
        else:
            # Its address is not known, so one of the nodes without a label may be this instance.
            _wait(one, f"{one.id} is waiting to terminate, but its EC2 state is unknown", draft, 0.0)


def drain_leaving(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Drain the nodes of each instance that AWS is terminating, and remove them once they are empty."""
    if any(_is_spot(view, one) for one in view.assignments):
        draft.look_within(SPOT_LOOK_SECONDS)
    for one in _leaving(view, draft):
        nodes = view.nodes_of(one)
        if not one.listed.terminating_wait:
            _empty_early(view, one, nodes, moves, draft)
        elif not any(node.member for node in nodes):
            _empty_nodes(view, one, [node for node in nodes if not node.down], moves, draft)


def end_retained(view: ClusterView, draft: Draft) -> None:
    """End each retained instance that has no vote any more; its termination hook then holds it once again.

    While it is a member, it counts like any other that is to go: its successor arrives first.
    """
    for one in view.assignments:
        if one.listed.retained and not any(node.member for node in view.nodes_of(one)):
            draft.do(EndRetained(one.id))


def _empty_early(
    view: ClusterView, assignment: Assignment, nodes: list[Node], moves: Moves, draft: Draft
) -> None:
    """Drain the nodes of an instance that is to end and that no hook holds yet.

    Members are left alone: they are drained once their vote has gone.
    """
    for node in nodes:
        if node.member or node.availability == "drain":
            continue
        draft.look_within(1.0)
        # Swarm has already started the tasks of a node that is down elsewhere: nothing is left to move.
        until = 0.0 if node.down else _drain_deadline(view, assignment, node, draft)
        waits = moves.empty(node, until, at_once=_is_spot(view, assignment), ends=True)
        if waits is not None:
            draft.waits(assignment.id, f"{assignment.id} is terminating: {waits}")


def _empty_nodes(
    view: ClusterView, assignment: Assignment, nodes: list[Node], moves: Moves, draft: Draft
) -> None:
    """Drain nodes without a vote, wait until their tasks have stopped, and take them off the swarm's list."""
    longest = _drain_seconds(view)
    for node in nodes:
        tasks = view.snapshot.tasks.get(node.id)
        if node.availability != "drain":
            until = _drain_deadline(view, assignment, node, draft)
            waits = moves.empty(node, until, at_once=_is_spot(view, assignment), ends=True)
            if waits is not None:
                _wait(assignment, f"{assignment.id} is terminating: {waits}", draft, longest)
        elif tasks is None:
            _wait(assignment, f"{assignment.id} is drained; its tasks are not known", draft, longest)
        elif tasks:
            # They get the time that they need to stop, up to a bound: one that never stops holds up nobody.
            _wait(
                assignment,
                (
                    f"{assignment.id} is drained, waiting for {tasks} of its tasks to stop: it terminates "
                    f"at most {(longest + TERMINATION_SECONDS) / 60:.0f} min after the drain began"
                ),
                draft,
                longest,
            )
        else:
            draft.do(Remove(node.id))


def _drain_seconds(view: ClusterView) -> float:
    """Return for how long an instance that AWS ends may serve: the load balancers' time comes on top."""
    return view.plan.drain_seconds + leaving_seconds(view.plan)


def _drain_deadline(view: ClusterView, assignment: Assignment, node: Node, draft: Draft) -> float:
    """Return when what has not moved stops with its node, in seconds since 1970."""
    utc, after = view.snapshot.utc, draft.after
    if assignment.id not in after.interrupted_since:
        return utc + after.terminating_since[assignment.id] + _drain_seconds(view) - draft.now
    until = utc + after.interrupted_since[assignment.id] + SPOT_DRAIN_SECONDS - draft.now
    # A new leader sees the interruption later than the former one, whose time is on the node.
    return min(until, drain_until(node) or until)


def _is_spot(view: ClusterView, assignment: Assignment) -> bool:
    """Say whether EC2 may end the instance at any moment.

    Auto Scaling often ends one first, as EC2 warns it earlier; so each that leaves is in a hurry.
    """
    return assignment.pool in view.plan.spot_pools


def _leaving(view: ClusterView, draft: Draft) -> list[Assignment]:
    """Return this cluster's instances that AWS ends: managers' slots first, then pools."""
    known = draft.after.terminating_since.keys() | draft.after.interrupted_since.keys()
    leaving = [one for one in view.assignments if one.id in known]
    return sorted(leaving, key=lambda one: (one.slot is None, one.slot or one.pool or "", one.id))


def _wait(assignment: Assignment, text: str, draft: Draft, seconds: float) -> None:
    """Say what an instance in Terminating:Wait waits for, and keep its hook waiting for at most `seconds`."""
    draft.waits(assignment.id, text)
    if draft.now - draft.after.terminating_since[assignment.id] < seconds:
        _send_heartbeat(assignment, draft)


def _send_heartbeat(assignment: Assignment, draft: Draft) -> None:
    """Have the termination hook's time begin anew, if its last heartbeat was long enough ago.

    AWS allows that for LONGEST_SECONDS in all.
    """
    last = draft.after.heartbeat_at.get(assignment.id, draft.after.terminating_since[assignment.id])
    if draft.now - last >= HEARTBEAT_SECONDS:
        draft.do(Heartbeat(assignment.group.name, assignment.id))
        draft.record("heartbeat_at", {**draft.after.heartbeat_at, assignment.id: draft.now})
