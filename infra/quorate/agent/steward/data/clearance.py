"""The last check before an action that lets a disk be deleted.

`apply.py` calls `require_clearance` for every AWS write, so a rule that forgets the termination check cannot
lose data. An action needs either the termination check's approval on a fresh inventory or an `Exemption`.
Exemptions and the operator's consent are derived from the snapshot: a rule cannot claim them.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum

from quorate.agent.steward.data.termination_checker import TerminationChecker, responds
from quorate.agent.steward.state.actions import (
    AbandonLaunch,
    Action,
    CompleteHook,
    EndInstance,
    EndRetained,
    MarkUnhealthy,
    ReplaceManager,
    SetDesired,
)
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.deletion import being_deleted
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.errors import Failed
from quorate.swarm.rules.termination import Assessment, Outcome
from quorate.swarm.state.snapshot import Snapshot

Termination = AbandonLaunch | CompleteHook | EndInstance | EndRetained | MarkUnhealthy | ReplaceManager


class Exemption(StrEnum):
    """Why an action needs no clearance."""

    TEARDOWN = "the cluster is being destroyed"
    TERMINATED = "EC2 has already terminated the instance"
    WORKER_TERMINATING = "AWS terminates the worker when its hook times out"
    FAILED_LAUNCH = "AWS terminates an instance that does not enter service"
    RETAINED = "the manager's group keeps the instance until its termination hook is cleared"


def require_clearance(action: Action, snapshot: Snapshot) -> None:
    """Raise Failed if the action could delete a disk that has not been cleared in this snapshot."""
    if not isinstance(action, Termination | SetDesired):
        return
    if snapshot.plan is None or snapshot.groups is None:
        raise Failed("no clearance: the plan or the groups are unknown")
    view = ClusterView(snapshot, snapshot.plan, snapshot.groups)
    for assessment in _verdicts(view, action, Draft(snapshot.now, Memory())):
        if not assessment.allowed:
            raise Failed(f"no clearance: {assessment}")


def clearance(view: ClusterView, action: Termination, draft: Draft) -> Assessment:
    """Return the assessment that `require_clearance` enforces, and request an inventory if it needs one."""
    checker = TerminationChecker(view, draft)
    instance = action.instance
    if exempt := exemption(view, action):
        return Assessment(instance, checker.name(instance), note=exempt)
    consent = consent_for(view, instance)
    known = checker.preview(instance, delete_volumes=consent)
    # Routine polls notice when the data is removed, so a refusal needs no poll of its own.
    if known.outcome is Outcome.DATA:
        return known
    return checker.check(instance, delete_volumes=consent)


def exemption(view: ClusterView, action: Termination) -> Exemption | None:
    """Return why the action needs no clearance, or None if it does."""
    if being_deleted(view):
        return Exemption.TEARDOWN
    host = view.assignment_of.get(action.instance)
    return None if host is None else _exemption_of(view, host, action)


def _is_terminated(view: ClusterView, host: Assignment) -> bool:
    if host.ec2:
        return host.ec2.ended
    # EC2 eventually stops listing a terminated instance, which its group may still retain.
    zone_was_read = host.listed.zone in view.snapshot.zones
    departing = host.listed.terminating or host.listed.retained
    return zone_was_read and departing and not any(map(responds, view.nodes_of(host)))


def _exemption_of(view: ClusterView, host: Assignment, action: Termination) -> Exemption | None:
    if _is_terminated(view, host):
        return Exemption.TERMINATED
    match action:
        case CompleteHook() if host.slot is None and host.listed.terminating and not host.group.retains:
            return Exemption.WORKER_TERMINATING
        case AbandonLaunch() if host.listed.lifecycle == "Pending:Wait":
            return Exemption.FAILED_LAUNCH
        case MarkUnhealthy() if host.slot and host.group.retains and not host.listed.protected:
            # This only makes the group launch a successor, which quorum repair needs.
            return Exemption.RETAINED
    return None


def consent_for(view: ClusterView, instance: str) -> tuple[str, ...] | None:
    """Return the `--delete-volumes` of the manager roll or replacement that is replacing this instance.

    The consent ends with the request, unless the instance has left the swarm and can get no new data.
    """
    requests = view.snapshot.requests
    if requests is None:
        return None
    request = requests.request
    response = requests.answer
    if request is None or response is None or response.request != request.id:
        return None
    in_progress = instance == response.roll.current and not response.finished and not request.cancel
    return request.delete_volumes if in_progress or instance in response.roll.replaced else None


def _verdicts(view: ClusterView, action: Termination | SetDesired, draft: Draft) -> Iterator[Assessment]:
    if not isinstance(action, SetDesired):
        yield clearance(view, action, draft)
        return
    group = view.groups[action.group]
    if action.count < group.desired:
        # Auto Scaling chooses which instances to terminate.
        yield from map(TerminationChecker(view, draft).check, sorted(group.size.unprotected))
