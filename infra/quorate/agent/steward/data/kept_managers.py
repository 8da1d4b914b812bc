"""Keeps the disk of a departing manager that the termination check refuses.

Such a manager is demoted like any other, so the quorum never waits for it. It then stays in the swarm as a
worker and keeps its tasks, while its group retains the instance.
"""

from __future__ import annotations

from quorate.agent.steward.data.clearance import clearance, consent_for, exemption
from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.state.actions import CompleteHook
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.membership_codes import MANAGER_KEPT
from quorate.contract.volume_requests import IMPORT_COMMAND
from quorate.swarm.rules.termination import Assessment, Outcome


def assess_release(view: ClusterView, one: Assignment, draft: Draft) -> Assessment:
    """Return whether a terminating or retained instance may be drained, removed or released now."""
    with draft.isolated(f"the termination of {one.id}"):
        return clearance(view, CompleteHook(one.group.name, one.id), draft)
    return Assessment(one.id, one.id, Outcome.UNKNOWN, "cannot be checked for volumes")


def reason_to_keep(view: ClusterView, one: Assignment, draft: Draft) -> Assessment | None:
    """Return the termination check's objection to releasing the instance, according to its last inventory."""
    if exemption(view, CompleteHook(one.group.name, one.id)):
        return None
    assessment = TerminationChecker(view, draft).preview(one.id, delete_volumes=consent_for(view, one.id))
    return None if assessment.allowed or assessment.pending else assessment


def held_managers(view: ClusterView, draft: Draft) -> dict[str, Assessment]:
    """Return the former managers whose termination the termination check holds back, by instance ID."""
    held = {}
    for host in view.assignments:
        if not host.slot:
            continue
        departing = host.listed.ending or host.listed.retained
        if not departing or any(node.member for node in view.nodes_of(host)):
            continue
        if assessment := reason_to_keep(view, host, draft):
            held[host.id] = assessment
    return held


def kept_managers(view: ClusterView, draft: Draft) -> dict[str, Assessment]:
    """Return the held managers that need an operator's attention."""
    return {
        instance: assessment
        for instance, assessment in held_managers(view, draft).items()
        # A replicated service is briefly unhealthy in every roll.
        if assessment.refused or view.assignment_of[instance].listed.retained
    }


def warn_about_kept_managers(view: ClusterView, draft: Draft) -> None:
    """Name each kept manager in `status`, with the remedy."""
    for instance, assessment in kept_managers(view, draft).items():
        message = f"former manager {instance} is kept. {_remedy(assessment)}"
        if not view.assignment_of[instance].group.retains:
            message += ". AWS terminates it within a day unless you run `pulumi up` to enable retention"
        # The volumes come last, because a report truncates long messages.
        draft.warn(MANAGER_KEPT, instance, f"{message}. {assessment}")


def _remedy(assessment: Assessment) -> str:
    command = f"quorate cluster replace {assessment.instance} --interrupt --delete-volumes"
    match assessment.outcome:
        case Outcome.DATA:
            return f"Save its data with `{IMPORT_COMMAND}`, or run `{command}`"
        case Outcome.UNKNOWN:
            return f"Check quorate-sampler on the node, or give up its data with `{command}`"
        case Outcome.WAIT:
            names = " ".join(mount.name for mount in assessment.replicated)
            return f"{assessment.remedy}, or give up the replica with `{command} {names}`"
    return assessment.remedy
