"""Handle terminating instances: drain the node, remove it, and complete the lifecycle hook.

The steward cannot prevent a worker's termination. A hook only delays it, and a Spot interruption cannot be
delayed. If a graceful exit is blocked, the steward logs the reason and extends the hook while that can still
help. A manager's group retains the instance, so each step needs the termination check (see
`data/kept_managers.py`).

A drain starts as soon as the termination is known. The node is removed only in Terminating:Wait, when its
hook can be completed. Load balancer deregistration can take up to five minutes before that state.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.data.kept_managers import assess_release, reason_to_keep
from quorate.agent.steward.drain.move_tasks import Moves, drain_until
from quorate.agent.steward.ingress.targets_view import TargetsView, leaving_seconds
from quorate.agent.steward.state.actions import CompleteHook, EndRetained, Heartbeat, Remove
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.hook_times import TERMINATION_SECONDS, longest_wait
from quorate.contract.labels import LABEL_PREFIX
from quorate.contract.membership_codes import MANAGER_KEPT
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.swarm.retry import HEARTBEAT_SECONDS
from quorate.swarm.rules.termination import Assessment
from quorate.swarm.state.snapshot import Node

LABEL_KEPT = f"{LABEL_PREFIX}kept"
"""Marks a former manager whose services did not start elsewhere. Its value is the failed request's ID."""
LONGEST_SECONDS = longest_wait(TERMINATION_SECONDS)  # the AWS limit for extending a termination hook
SLOW_SECONDS = 300.0  # log advice if no replacement has arrived after this long
SPOT_DRAIN_SECONDS = 110.0  # the rest of the 120 s Spot notice is for stopping the remaining tasks
SPOT_POLL_SECONDS = 5.0  # Spot interruption poll interval, as the EC2 User Guide recommends
_POLL_SECONDS = 1.0
_SLOW_POLL_SECONDS = 10.0


def record_leaving(view: ClusterView, draft: Draft) -> None:
    """Record when each instance began terminating, and its last hook heartbeat."""
    ending = [host.id for host in view.assignments if host.listed.ending and (host.slot or host.pool)]
    since = draft.remember("terminating_since", ending)
    heartbeats = {instance: at for instance, at in draft.before.heartbeat_at.items() if instance in since}
    draft.record("heartbeat_at", heartbeats)
    # EC2 never withdraws an interruption, so remember it even if a later response omits it.
    interrupted = {*(view.snapshot.interrupted or ()), *draft.before.interrupted_since}
    draft.remember("interrupted_since", (host.id for host in view.assignments if host.id in interrupted))


def release_leaving(view: ClusterView, draft: Draft) -> None:
    """Extend or complete termination hooks, and remove nodes that are down. Needs no workload."""
    for host in _leaving(view, draft):
        if not host.listed.terminating_wait:
            continue
        nodes = view.nodes_of(host)
        waited = draft.now - draft.after.terminating_since[host.id]
        # A replacement can take hours if AWS has insufficient capacity.
        draft.poll_within(_POLL_SECONDS if waited < SLOW_SECONDS else _SLOW_POLL_SECONDS)
        if any(node.member for node in nodes):
            # Extend the hook until the manager is demoted (see demote_departing_member).
            _send_heartbeat(host, draft)
            continue
        assessment = assess_release(view, host, draft)
        if not assessment.allowed:
            _hold(host, assessment, draft)
            continue
        is_down = all(node.down for node in nodes)
        volumes = _unreleased_volumes(view, host, waited) if is_down else ""
        if volumes:
            # A demoted leader can be down until it reconnects. Once removed, it would never stop its tasks.
            text = f"{host.id} terminates once it has released {volumes}"
            _wait(host, text, draft, _drain_seconds(view) + draft.timers.unresponsive)
        elif nodes:
            # Swarm has already rescheduled the tasks of a node that is down. drain_leaving has the others.
            draft.do(*(Remove(node.id, code=Code.TERMINATING) for node in nodes if node.down))
        elif host.ec2 is not None or host.listed.zone in view.snapshot.zones:
            # The instance has left the swarm, never joined, or is no longer listed by EC2.
            draft.do(CompleteHook(host.group.name, host.id, code=Code.TERMINATING))
        else:
            # Its address is not known, so one of the nodes without a label may be this instance.
            _wait(
                host, f"{host.id} is waiting to terminate, but its EC2 state is unknown", draft, seconds=0.0
            )


def drain_leaving(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Drain the nodes of each instance that AWS is terminating, and remove them once they are empty."""
    if any(_is_spot(view, host) for host in view.assignments):
        draft.poll_within(SPOT_POLL_SECONDS)
    leaving = _leaving(view, draft)
    kept = set()
    for host in leaving:
        if host.slot and _keep_for_services(view, host, moves, draft):
            kept.add(host.id)
    # The time for which a manager was kept does not count against its drain timeout.
    held = {key: at for key, at in draft.before.kept_at.items() if key in draft.after.terminating_since}
    draft.after = replace(draft.after, kept_at=held | dict.fromkeys(kept, draft.now))
    for host in leaving:
        nodes = view.nodes_of(host)
        if host.id in kept or (host.slot and not _may_drain_manager(view, host, draft)):
            continue
        if not host.listed.terminating_wait:
            _empty_early(view, host, nodes, moves, draft)
        elif not any(node.member for node in nodes):
            _empty_nodes(view, host, [node for node in nodes if not node.down], moves, draft)


def end_retained(view: ClusterView, draft: Draft) -> None:
    """Terminate retained instances that are no longer Raft members. This triggers their hook again.

    A retained member waits for its replacement, like any other departing manager.
    """
    for host in view.assignments:
        left_raft = host.listed.retained and not any(node.member for node in view.nodes_of(host))
        if left_raft and assess_release(view, host, draft).allowed:
            draft.do(EndRetained(host.id, code=Code.RETAINED))


def _unreleased_volumes(view: ClusterView, host: Assignment, waited: float) -> str:
    """Name the durable volumes that a running instance may still have mounted, or return an empty string.

    The mover forces the detach if the instance does not respond, so this wait ends.
    """
    registry = view.snapshot.volumes
    if view.plan.durable_volumes is None or not host.running:
        return ""
    if registry is None:
        return "its durable volumes, which are not known" if waited < _drain_seconds(view) else ""
    return ", ".join(f"volume {volume.name}" for volume in registry.held_by(host.id))


def _hold(host: Assignment, assessment: Assessment, draft: Draft) -> None:
    """Explain why a manager is not terminated, and extend its hook unless its group retains it anyway."""
    if assessment.pending:
        return
    draft.waits(host.id, f"the termination is on hold: {assessment}", Code.TERMINATION_BLOCKED)
    if not host.group.retains:
        _send_heartbeat(host, draft)


def _keep_for_services(view: ClusterView, host: Assignment, moves: Moves, draft: Draft) -> bool:
    """Keep a demoted manager while its services do not run elsewhere, and return whether it is kept.

    `requests/hand_over_services.py` decides this during a replacement, and leaves a label if that fails.
    """
    node = next((node for node in view.nodes_of(host) if not (node.member or node.down)), None)
    if node is None:
        return False
    requests = view.snapshot.requests
    progress = requests.progress if requests else None
    replacing = progress is not None and progress.roll.current == host.id
    labelled = LABEL_KEPT in node.labels and not replacing
    request_unknown = requests is None or (replacing and not moves.requests_known)
    unknown = view.plan.managers_schedulable and request_unknown
    if TargetsView(view).serves_for_successor(host, node):
        draft.waits(host.id, f"{host.id} serves until its successor is a healthy target", Code.TERMINATING)
    elif not (labelled or unknown or node.id in moves.postponed):
        return False
    if labelled:
        draft.warn(
            MANAGER_KEPT,
            host.id,
            f"former manager {host.id} is kept, because a service did not start on another node. Fix the "
            f"service, then run `quorate cluster replace {host.id}`",
        )
        # A later request may be the operator's own drain of this node.
        last = requests.request if requests else None
        if node.availability == "drain" and last and last.id == node.labels[LABEL_KEPT]:
            moves.reactivate(node)
    if host.listed.terminating_wait:
        _send_heartbeat(host, draft)
    return True


def _began(assignment: Assignment, draft: Draft) -> float:
    """Return when the instance's drain timeout started, on the monotonic clock."""
    return draft.after.kept_at.get(assignment.id, draft.after.terminating_since[assignment.id])


def _may_drain_manager(view: ClusterView, host: Assignment, draft: Draft) -> bool:
    """Return whether the manager is demoted and will be terminated, so that its tasks have to move."""
    nodes = view.nodes_of(host)
    if any(node.member for node in nodes):
        return False
    if any(drain_until(node) is not None for node in nodes):
        # The drain itself outdates the inventory and degrades replicated services. Only a refusal cancels it.
        kept = reason_to_keep(view, host, draft)
        return not kept or not kept.refused
    return assess_release(view, host, draft).allowed


def _empty_early(
    view: ClusterView, assignment: Assignment, nodes: list[Node], moves: Moves, draft: Draft
) -> None:
    """Drain the nodes of a terminating instance that has not reached its hook yet.

    Raft members are skipped until they have been demoted.
    """
    for node in nodes:
        if node.member or node.availability == "drain":
            continue
        draft.poll_within(_POLL_SECONDS)
        # Swarm has already rescheduled the tasks of a down node, so there is nothing to move.
        until = 0.0 if node.down else _drain_deadline(view, assignment, node, draft)
        reason = moves.empty(node, until, at_once=_is_spot(view, assignment), ends=True)
        if reason is not None:
            draft.waits(assignment.id, f"{assignment.id} is terminating: {reason}", Code.DRAINING)


def _empty_nodes(
    view: ClusterView, assignment: Assignment, nodes: list[Node], moves: Moves, draft: Draft
) -> None:
    """Drain non-voting nodes, wait for their tasks to stop, and remove them from the swarm."""
    longest = _drain_seconds(view)
    for node in nodes:
        tasks = view.snapshot.tasks.get(node.id)
        if node.availability != "drain":
            until = _drain_deadline(view, assignment, node, draft)
            reason = moves.empty(node, until, at_once=_is_spot(view, assignment), ends=True)
            if reason is not None:
                _wait(assignment, f"{assignment.id} is terminating: {reason}", draft, longest)
        elif tasks is None:
            _wait(assignment, f"{assignment.id} is drained; its tasks are not known", draft, longest)
        elif tasks:
            # Limit the wait, so that a task that never stops cannot block the termination.
            minutes = (longest + TERMINATION_SECONDS) / 60
            text = (
                f"{assignment.id} is drained, waiting for {tasks} of its tasks to stop: it terminates "
                f"at most {minutes:.0f} min after the drain began"
            )
            _wait(assignment, text, draft, longest)
        else:
            draft.do(Remove(node.id, code=Code.TERMINATING))


def _drain_seconds(view: ClusterView) -> float:
    """Return the drain timeout of a terminating instance, including load balancer deregistration."""
    return view.plan.drain_seconds + leaving_seconds(view.plan)


def _drain_deadline(view: ClusterView, assignment: Assignment, node: Node, draft: Draft) -> float:
    """Return the Unix time at which the node's remaining tasks are stopped."""
    utc = view.snapshot.utc
    after = draft.after
    if assignment.id not in after.interrupted_since:
        return utc + _began(assignment, draft) + _drain_seconds(view) - draft.now
    until = utc + after.interrupted_since[assignment.id] + SPOT_DRAIN_SECONDS - draft.now
    # A new leader sees the interruption later, so keep any earlier deadline stored on the node.
    return min(until, drain_until(node) or until)


def _is_spot(view: ClusterView, assignment: Assignment) -> bool:
    """Return whether the instance belongs to a Spot pool.

    Auto Scaling is warned earlier and often terminates the instance first, so every Spot drain is urgent.
    """
    return assignment.pool in view.plan.spot_pools


def _leaving(view: ClusterView, draft: Draft) -> list[Assignment]:
    """Return the cluster's terminating instances, managers first."""
    known = draft.after.terminating_since.keys() | draft.after.interrupted_since.keys()
    leaving = [host for host in view.assignments if host.id in known]

    def order(host: Assignment) -> tuple[bool, str, str]:
        is_worker = host.slot is None
        group = host.slot or host.pool or ""
        return is_worker, group, host.id

    return sorted(leaving, key=order)


def _wait(assignment: Assignment, text: str, draft: Draft, seconds: float) -> None:
    """Report why an instance is in Terminating:Wait, and extend its hook for at most `seconds`."""
    draft.waits(assignment.id, text, Code.TERMINATING)
    if draft.now - _began(assignment, draft) < seconds:
        _send_heartbeat(assignment, draft)


def _send_heartbeat(assignment: Assignment, draft: Draft) -> None:
    """Reset the termination hook's timeout if a heartbeat is due.

    AWS allows extensions up to a total of LONGEST_SECONDS.
    """
    last = draft.after.heartbeat_at.get(assignment.id, draft.after.terminating_since[assignment.id])
    if draft.now - last >= HEARTBEAT_SECONDS:
        draft.do(Heartbeat(assignment.group.name, assignment.id))
        draft.record("heartbeat_at", {**draft.after.heartbeat_at, assignment.id: draft.now})
