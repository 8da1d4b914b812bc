"""List the problems of a cluster's status, each as one line that ends with its next step."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from quorate.cli.cluster.render.backups import backup_problem
from quorate.cli.cluster.render.cluster_state import NOT_WRITABLE, ClusterState
from quorate.cli.cluster.render.phrases import rough_duration, some
from quorate.cli.cluster.render.stranded_volumes import restore_advice
from quorate.cli.cluster.render.target_health import target_warnings
from quorate.cli.planner.commands.live import answer
from quorate.cli.planner.render.formatting import count
from quorate.cluster.ingress.expiry import EXPIRED
from quorate.cluster.status.expired_managers import RUNBOOK, expiry_cause, long_stop_hint
from quorate.cluster.status.stopped_voters import TERMINATED
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.cluster.pools.group_states import GroupState
    from quorate.contract.reports import Report, ReportedWarning
    from quorate.layout.live_tolerance import LiveTolerance

_QUORUM_LOST = "See `quorate docs troubleshooting quorum-is-lost`"
_NOT_REPLACED = "See `quorate docs troubleshooting an-unresponsive-node-is-not-replaced`"
_MANAGERS_MISSING = "Postpone maintenance, and see `quorate docs troubleshooting managers-are-missing`"


@dataclass(frozen=True)
class Problem:
    """`severity` is error if the problem changes the exit code, and otherwise warning."""

    severity: str
    code: str
    subject: str
    message: str


def find_problems(state: ClusterState) -> list[Problem]:
    """Return the errors, then the warnings."""
    errors = [Problem("error", *problem) for problem in _manager_errors(state)]
    errors += [
        Problem("error", it.code, it.subject, it.message) for it in state.certificates if it.code == EXPIRED
    ]
    others = (*_aws_warnings(state), *_node_warnings(state), *_reported_warnings(state), *_outdated(state))
    return [*errors, *(Problem("warning", *problem) for problem in others)]


_Found = Iterator[tuple[str, str, str]]


def _manager_errors(state: ClusterState) -> _Found:
    report = state.report
    stopped = state.voters.stopped
    if report is None:
        step = f"Wait, or run {suggest('cluster nodes')} to see whether the managers are joining"
        yield "no-report", state.cluster, f"no leader has reported yet. {step}"
        return
    if expiry := _expiry(state, report):
        yield "node-certificate-expired", state.cluster, expiry
    keeps_quorum = 2 * len(stopped) < len(report.managers) and not state.unknown
    for voter in stopped:
        step = (
            "The other managers can keep the quorum: check again in a minute"
            if keeps_quorum
            else _QUORUM_LOST
        )
        yield "manager-stopped", voter.name, f"manager {voter.name} is {voter.state}. {step}"
    if state.unknown:
        reason = "the swarm has no leader, or the leader cannot reach AWS"
        step = RUNBOOK if expiry else _QUORUM_LOST + long_stop_hint(state.age)
        yield "report-stale", state.cluster, f"{reason}. {step}"
    elif report.writable is False:
        yield "not-writable", state.cluster, f"{NOT_WRITABLE}. {_QUORUM_LOST}"
    elif (tolerance := state.tolerance) is not None:
        yield from _tolerance_errors(state.cluster, tolerance, {voter.name for voter in stopped})


def _expiry(state: ClusterState, report: Report) -> str:
    """Return the cause if any existing voter reports an expired certificate. `recover` chooses the steps."""
    terminated = {voter.instance for voter in state.voters.stopped if voter.state in TERMINATED}
    expired = [
        voter.instance
        for voter in report.managers
        if voter.instance not in terminated
        and (complaint := state.complaints.get(voter.instance))
        and complaint.shows_expiry(state.now)
        and not (voter.reachable and report.at > complaint.at)  # It has recovered.
    ]
    return f"{expiry_cause(expired)}. Run {suggest('cluster recover --check')}. {RUNBOOK}" if expired else ""


def _tolerance_errors(cluster: str, tolerance: LiveTolerance, stopped: set[str]) -> _Found:
    for name in (name for name in tolerance.unreachable if name not in stopped):
        yield "manager-unreachable", name, f"manager {name} is unreachable. {_MANAGERS_MISSING}"
    for difference in tolerance.differences:
        found = f"{difference.zone} has {count(difference.found, 'manager')} instead of {difference.planned}"
        extra = difference.found > difference.planned
        step = (
            f"Wait for the replacement to finish; see {suggest('cluster events')}"
            if extra
            else _MANAGERS_MISSING
        )
        yield "manager-count", difference.zone, f"{found}. {step}"
    if not (tolerance.meets_goal or tolerance.unreachable or tolerance.differences):
        yield "survival-goal", cluster, f"{answer(tolerance)} {_MANAGERS_MISSING}"


def _aws_warnings(state: ClusterState) -> _Found:
    if not state.groups:
        yield "no-groups", state.cluster, "the cluster has no Auto Scaling groups. Run `pulumi up --refresh`"
    for group in (group for group in state.groups if group.failure):
        failure = f"{describe_group(group)}; its last activity failed: {group.failure.rstrip('. ')}"
        yield (
            "launch-failed",
            group.name,
            f"{failure}. See `quorate docs troubleshooting a-zone-has-no-capacity`",
        )
    yield from target_warnings(state)
    for trouble in state.report.troubles if state.report else ():
        yield "leader-error", "leader", describe_leader_error(trouble)
    if state.backup and (problem := backup_problem(state.backup, state.now, rough_duration)):
        yield "backup", "backups", problem
    if volumes := state.efs_without_backup:
        step = f"Set `efsBackups: true`, and run {suggest('up')}"
        yield "no-backup", "efs", f"volumes on EFS have no backup: {some(volumes)}. {step}"


def describe_leader_error(error: str) -> str:
    return f"error on the leader: {error.rstrip('. ')}. {_leader_journal()}"


def describe_group(group: GroupState) -> str:
    """Compare a group's instances with its desired capacity."""
    states = ", ".join(f"{number} {state}" for state, number in group.instances.items()) or "no instances"
    return f"group {group.name} should have {group.desired} in service: {states}"


def _node_warnings(state: ClusterState) -> _Found:
    for reason, names in unschedulable_nodes(state.report).items():
        if reason not in {"drain", "pause"}:
            step = "See `quorate docs networking overlay-networks`" if "ingress" in reason else _NOT_REPLACED
            yield "node-unschedulable", names[0], f"unschedulable ({reason}): {some(names)}. {step}"
    for instance, report in state.recent_complaints.items():
        if report.certificate_expired:
            continue  # `_expiry` names it for as long as it applies.
        name = state.name(instance)
        age = rough_duration(max(0.0, state.now - report.at))
        step = f"Run {suggest('cluster shell', name)}, and see `quorate docs troubleshooting`"
        yield "node-report", name, f"{name} reports: {report.failure} ({age} ago). {step}"


def unschedulable_nodes(report: Report | None) -> dict[str, list[str]]:
    """Return the hostnames of the workers that take no tasks, by reason."""
    by_reason = defaultdict(list)
    for name, reason in report.resting.items() if report else ():
        by_reason[reason].append(name)
    return by_reason


def _reported_warnings(state: ClusterState) -> _Found:
    warnings = state.warnings
    looping = {warning.subject for warning in warnings if warning.code == "service-crash-loop"}
    for warning in warnings:
        if not (warning.code == "service-below-count" and warning.subject in looping):
            yield warning.code, warning.subject, _with_next_step(warning)
    for volume in state.report.volumes if state.report and not state.unknown else ():
        if volume.restore_zone:
            advice = restore_advice(volume, state.now, state.cluster, state.region)
            yield "volume-zone-down", volume.name, advice
    services = state.report.services if state.report else None
    for job in services.failed_jobs if services else ():
        if not any(warning.subject == job and "fail" in warning.code for warning in warnings):
            yield "job-failed", job, f"job {job} has failed. Run {suggest('cluster logs', job)}"


def _with_next_step(warning: ReportedWarning) -> str:
    names_step = any(hint in warning.message for hint in ("`quorate ", "`pulumi ", "`docker ", "docs/"))
    if names_step and warning.code != "health-check-failed":  # A probe's output can contain anything.
        return warning.message
    step = next(step for prefix, step in _next_steps().items() if warning.code.startswith(prefix))
    return f"{warning.message.rstrip('.')}. {step}"


def _outdated(state: ClusterState) -> _Found:
    outdated = "with an outdated image or template"
    if managers := state.outdated_managers:
        found = f"{count(len(managers), 'manager')} {outdated}: {some(sorted(map(state.name, managers)))}"
        yield "outdated", "managers", f"{found}. Run {suggest('cluster roll --managers')}"
    for pool, instances in state.outdated.items():
        found = f"{count(len(instances), 'node')} in pool {pool} {outdated}"
        names = some(sorted(map(state.name, instances)))
        yield "outdated", pool, f"{found}: {names}. Run {suggest('cluster roll', pool)}"


def _next_steps() -> dict[str, str]:
    """Return the steps for warnings that name none. The first matching prefix of the code applies."""
    return {
        "alarm-firing": "See `quorate docs monitoring alarms`",
        "drill": "Wait for it to end",
        "health-check-failed": "See `quorate docs troubleshooting a-service-is-unhealthy`",
        "invalid-label": "Correct the label, and deploy again",
        "inventory-": f"Run {suggest('cluster volume list')}",
        "local-data": "See `quorate docs storage`",
        "network-": "See `quorate docs networking overlay-networks`",
        "node-not-replaced": _NOT_REPLACED,
        "pin-": "See `quorate docs storage`",
        "pool-": f"Run {suggest('cluster status --scaling')}",
        "replacement-paused": _NOT_REPLACED,
        "role-": "See `quorate docs service-roles`",
        "skipped": _leader_journal(),
        "volume-waiting": "See `quorate docs troubleshooting a-task-is-waiting-for-its-volume`",
        "volume": f"Run {suggest('cluster volume list')}",
        "warnings-omitted": "Fix the others first",
        "zone-imbalance": f"Run {suggest('cluster nodes')}",
        "": "See `quorate docs troubleshooting`",
    }


def _leader_journal() -> str:
    return f"Run {suggest('cluster shell leader -- sudo journalctl -u quorate-steward')}"
