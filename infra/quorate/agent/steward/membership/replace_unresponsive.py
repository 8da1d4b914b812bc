"""Replaces in-service instances whose node is unresponsive, unless that would do more harm than good."""

from __future__ import annotations

from collections.abc import Collection

from quorate.agent.steward.data.clearance import exemption
from quorate.agent.steward.data.gate import Gate, Outcome
from quorate.agent.steward.data.kept_managers import held_managers
from quorate.agent.steward.membership.replacement_brake import ReplacementBrake
from quorate.agent.steward.state.actions import MarkUnhealthy
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import verdict_on_demotion
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.agent.timers import DEFAULT_TIMERS
from quorate.contract.labels import LABEL_SCHEDULABLE, LABEL_UNNEEDED
from quorate.contract.membership_codes import MembershipCode as Code

HANG_SECONDS = DEFAULT_TIMERS.unresponsive
MARK_AGAIN_SECONDS = 900.0  # how long the steward remembers marking an instance unhealthy
RETRY_SECONDS = 45.0  # retry delay if the group does not show the mark: the call may have failed
BRAKE_REMEDY = "Check the pool's Auto Scaling activity, and that workers reach the managers on TCP port 2377"


def replace_silent_instance(view: ClusterView, draft: Draft) -> None:
    """Mark at most one unresponsive instance unhealthy, and explain why each of the others stays."""
    silent = {
        one.id: (one, trouble)
        for one in view.assignments
        if one.running
        and one.planned is not None
        and one.listed.in_service
        and one.listed.healthy
        and not one.group.emptying
        and (trouble := _silence(view, one)) is not None
    }
    since = draft.remember("silent_since", (_silence_key(view, one) for one, _ in silent.values()))
    marked = {i: at for i, at in draft.before.marked_at.items() if draft.now - at < MARK_AGAIN_SECONDS}
    # Group listings lag, so the steward's own marks count. A reachable manager that waits for its successor
    # does not: it may be waiting for the very instance that is unresponsive. Nor does a termination that may
    # never finish, because its zone has failed or the gate holds it.
    held = held_managers(view, draft)
    busy_roles = {
        _role(one)
        for one in view.assignments
        if (not one.listed.healthy or one.listed.terminating or (one.id in marked and one.id in silent))
        and not any(node.reachable for node in view.nodes_of(one))
        and one.listed.zone in view.answering_zones
        and one.id not in held
    }
    gate, brake = Gate(view, draft), ReplacementBrake(view, draft, silent, marked)
    may_replace, timeout = draft.may_change_membership, draft.timers.unresponsive
    pauses: set[str] = set()
    for one, trouble in silent.values():
        repeat = one.id in marked
        if repeat and draft.now - marked[one.id] < RETRY_SECONDS:
            continue
        mark = MarkUnhealthy(one.id, code=Code.UNRESPONSIVE)
        gated = not exemption(view, mark)
        spared = (_gate_refusal(gate, one, marked) if gated else None) or _operator_drain(view, gate, one)
        if draft.now - since[_silence_key(view, one)] < timeout:
            outlook = f"not replaced: {spared}" if spared else f"it will be replaced after {timeout:.0f} s"
            draft.waits(one.id, f"{one.id} is running, but {trouble}: {outlook}", Code.UNRESPONSIVE)
            continue
        text = f"{one.id} is running, but {trouble} after {timeout:.0f} s"
        zone = one.ec2.zone if one.ec2 else "unknown"
        if zone not in view.answering_zones and view.nodes_of(one):
            # The node may return with its zone. An instance without a node is useless either way.
            draft.waits(
                one.id,
                f"{text}, and no node in zone {zone} responds: assuming a zone outage "
                f"and taking no action. If the zone is healthy, terminate the instance",
                Code.ZONE_OUTAGE,
            )
        elif spared:
            draft.refuses(one.id, f"{text}: not replaced: {spared}", Code.TERMINATION_BLOCKED)
            draft.warn("node-not-replaced", one.id, f"unresponsive node is not replaced: {spared}")
        elif not may_replace or (not repeat and _role(one) in busy_roles):
            # One manager and one worker at a time.
            draft.waits(one.id, f"{text}: waiting until no other instance is being replaced", Code.QUEUED)
        elif not repeat and _is_worker(view, one) and (reason := brake.reason_to_wait(one)):
            draft.waits(one.id, f"{text}: {reason}", Code.REPLACEMENT_PAUSED)
            pauses.add(reason)
        elif reason := _reason_against_replacing(view, one):
            # It may still be alive, so the zone goal applies as well.
            draft.refuses(one.id, f"{text}: not replaced: {reason}", Code.QUORUM_AT_RISK)
        elif gated and not (verdict := gate.check(one.id, leaving=marked)).allowed:
            draft.waits(one.id, f"{text}: {verdict}", Code.TERMINATION_BLOCKED)
        else:
            draft.do(mark)
            draft.waits(
                one.id, f"{text}: marking it unhealthy so that Auto Scaling replaces it", Code.UNRESPONSIVE
            )
            marked[one.id] = draft.now
            may_replace = False
            if _is_worker(view, one):
                brake.record_replacement(one)
    for reason in sorted(pauses):
        draft.warn("replacement-paused", "workers", f"{reason}. {BRAKE_REMEDY}")
    draft.record("marked_at", marked)


def _role(one: Assignment) -> str:
    return "worker" if one.slot is None else "manager"


def _is_worker(view: ClusterView, one: Assignment) -> bool:
    """Return whether the brake applies. It never delays the removal of a voter, even one from a pool."""
    return one.pool is not None and not any(node.member for node in view.nodes_of(one))


def _gate_refusal(gate: Gate, one: Assignment, marked: Collection[str]) -> str | None:
    """Return why only an operator may terminate this instance, with the remedy, or None."""
    verdict = gate.preview(one.id, leaving=marked)
    if verdict.outcome is Outcome.PROTECTED:
        return f"{verdict}. {verdict.remedy}"
    if verdict.refused:
        return f"{verdict}. Reboot the instance, or terminate it yourself to give up its data"
    return None


def _operator_drain(view: ClusterView, gate: Gate, one: Assignment) -> str | None:
    """Return why the instance is spared for an operator's maintenance, with the remedy, or None."""
    for node in view.nodes_of(one):
        # Quorate itself drains new nodes, unschedulable managers and nodes that it scales in.
        takes_tasks = one.slot is None or node.labels.get(LABEL_SCHEDULABLE) == "true"
        by_operator = node.instance is not None and takes_tasks and LABEL_UNNEEDED not in node.labels
        if node.availability == "drain" and by_operator and not view.superseded(node):
            remedy = f"Restart its engine, or run `quorate cluster undrain {one.id}` to have it replaced"
            return f"{gate.name(one.id)} was drained by an operator. {remedy}"
    return None


def _silence_key(view: ClusterView, one: Assignment) -> str:
    """Return the key of an instance's unresponsiveness timer, which differs during a zone outage.

    The timer therefore restarts when the zone recovers, giving slower engines time to start.
    """
    return one.id if one.ec2 and one.ec2.zone in view.answering_zones else f"{one.id} with its zone"


def _silence(view: ClusterView, one: Assignment) -> str | None:
    """Describe why an in-service instance is unresponsive, or return None if its node responds.

    Starting from the instance also detects nodes that were removed manually.
    """
    nodes = [node for node in view.nodes_of(one) if not view.superseded(node)]
    if any(node.role_changing for node in nodes):
        # finish_last_change handles stuck promotions.
        return None
    if not nodes:
        return "it has no node in the swarm"
    unreached = [node.id for node in nodes if node.reachability is not None and not node.reachable]
    if unreached:
        return f"the other managers cannot reach its node {unreached[0]}"
    if all(node.down for node in nodes):
        # After an election, Swarm lists nodes as unknown until they report or time out.
        return f"its node {nodes[0].id} is down"
    return None


def _reason_against_replacing(view: ClusterView, one: Assignment) -> str | None:
    members = [node for node in view.nodes_of(one) if node.reachability is not None]
    verdicts = [verdict_on_demotion(view, node, zone_rule=True) for node in members]
    return next((verdict.reason for verdict in verdicts if not verdict.allowed), None)
