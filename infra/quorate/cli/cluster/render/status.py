"""Format a cluster's status: the leader's latest report and the current state in AWS."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Any

from quorate.cli.cluster.render.cluster_state import ClusterState
from quorate.cli.cluster.render.phrases import rough_duration, some
from quorate.cli.cluster.render.problems import (
    Problem,
    describe_group,
    describe_leader_error,
    find_problems,
    unschedulable_nodes,
)
from quorate.cli.cluster.render.scaling import explanations
from quorate.cli.cluster.render.summary import summary_lines
from quorate.cli.cluster.render.target_health import leave_zone_steps
from quorate.cli.command import WIDTH, printable
from quorate.cli.planner.commands import live
from quorate.cli.planner.render import formatting
from quorate.suggestions import suggest

SHOWN_DECISIONS = 1
_UNAVAILABLE = "AWS returned Unavailable"
_SCREEN_LINES = 23  # and the prompt


def status_document(state: ClusterState) -> dict[str, Any]:
    """Return the document for `quorate cluster status --json`."""
    problems = find_problems(state)
    verdict = "unhealthy" if state.failure else "needs-attention" if problems else "healthy"
    return state.to_json() | {
        "verdict": "unknown" if state.unknown and not state.stopped else verdict,
        "problems": [asdict(problem) for problem in problems],
        "leave_zone": leave_zone_steps(state),
    }


def shown(state: ClusterState) -> str:
    """Format the state as text: the verdict, the summary, work in progress, and one line per problem."""
    problems = find_problems(state)
    lines = list(map(printable, _problem_lines(state, problems)))
    head = [*map(printable, _verdict(state, lines)), "", *summary_lines(state)]
    notes = list(map(printable, _notes(state)))
    if not problems:
        notes = _fitting(notes, _SCREEN_LINES - _height(head) - 1)
    parts = [head, notes, [*lines, *_risk(state)]]
    if steps := leave_zone_steps(state):
        heading = f"If this lasts, leave {state.targets.impaired_zone}:"
        parts.append([printable(line) for line in (heading, *(f"  {step}" for step in steps))])
    return "\n\n".join("\n".join(part).rstrip() for part in parts if part)


def _problem_lines(state: ClusterState, problems: Sequence[Problem]) -> Iterator[str]:
    """Yield a line for each problem. The calls that fail because AWS is unavailable share one."""
    for problem in problems:
        if problem.code == "launch-failed":
            yield f"{problem.severity}: {state.with_zone_ids(problem.message)}"
        elif problem.code != "leader-error":
            yield f"{problem.severity}: {problem.message}"
    unavailable = []
    for error in map(state.with_zone_ids, state.report.troubles if state.report else ()):
        call, found, _ = error.partition(f": {_UNAVAILABLE}:")
        if found:
            unavailable.append(call)
        else:
            yield f"warning: {describe_leader_error(error)}"
    if unavailable:
        calls = "; ".join(dict.fromkeys(unavailable))
        yield f"warning: {describe_leader_error(f'{calls}: {_UNAVAILABLE}')}"


def _verdict(state: ClusterState, problems: Sequence[str]) -> Iterator[str]:
    report = state.report
    tolerance = state.tolerance
    age = rough_duration(state.age) if report else ""
    if state.stopped or (state.failure and not state.unknown):
        yield f"{state.cluster}: unhealthy: {state.trouble_by_zone or state.failure}"
    elif report is None or state.unknown:
        yield f"{state.cluster}: unknown: {f'the last report is {age} old' if report else 'no report'}"
    else:
        verdict = f"needs attention: {formatting.count(len(problems), 'warning')}" if problems else "healthy"
        yield f"{state.cluster}: {verdict} (reported {age} ago)"
    if report and (state.unknown or state.voters.contradict_report):
        yield f"The fault tolerance is unknown. The report by {report.leader} is out of date."
    elif report and tolerance and report.writable is not False:
        yield live.answer(tolerance)
        if report.fragile.one_zone and (len(report.planned) > 1 or report.pools):
            remedy = (
                f"To spread them, run {suggest('cluster rebalance')} or {suggest('cluster restart SERVICE')}."
            )
            if report.fragile.usable_zones in {0, 1}:
                remedy = "No other zone has a schedulable node: add or undrain one first."
            yield f"A zone outage would stop all tasks of {some(report.fragile.one_zone, 3)}. {remedy}"


def _risk(state: ClusterState) -> Iterator[str]:
    """While the managers are unhealthy, name every single failure that would break the quorum."""
    tolerance = state.tolerance
    if state.trouble and not state.unknown and tolerance and tolerance.has_quorum and tolerance.fatal:
        fatal = ", ".join(f"{failure.kind} {failure.name}" for failure in tolerance.fatal)
        yield printable(f"risk: the loss of any one of these breaks the quorum: {fatal}")


def _notes(state: ClusterState) -> Iterator[str]:
    """Yield work in progress and failed reads, the most important first."""
    if request := state.request:
        yield f"active request: {request.subject} since {request.at} by {request.by}"
    yield from _failed_reads(state)
    for reason, names in unschedulable_nodes(state.report).items():
        if reason in {"drain", "pause"}:
            step = f"After maintenance, run {suggest('cluster undrain NODE')}"
            yield f"unschedulable ({reason}): {some(names)}. {step}"
    yield from (describe_group(group) for group in state.groups if not (group.full or group.failure))
    if report := state.report:
        yield from (f"steward: {note}" for note in report.notes)
        lost = {manager.name for manager in report.managers if not manager.reachable}
        lost |= {voter.name for voter in state.voters.stopped}
        for instance, reason in report.awaited.items():
            if state.name(instance) not in lost:  # A lost manager has its own error.
                yield f"not a healthy target yet: {state.name(instance)} ({reason})"
    if state.present_scaling is not None:
        yield from explanations(state.present_scaling, SHOWN_DECISIONS)


def _failed_reads(state: ClusterState) -> Iterator[str]:
    """Yield each distinct error once. In a zone outage, several reads fail with the same EC2 error."""
    unverified = state.voters.unknown
    errors = {
        f"read the EC2 state of {', '.join(unverified)}": next(iter(unverified.values()), ""),
        "read the age of the nodes' images": state.images_unknown,
        "read the age of HAProxy's image": state.haproxy_unknown,
        "check that new nodes have an image": state.launches_unknown,
        "read the autoscaling report": state.scaling_unknown,
        "read the node reports": state.complaints_unknown,
        "check for outdated nodes": state.outdated_unknown,
        "check that the alarms have a subscriber": state.subscribers_unknown,
    }
    actions = defaultdict(list)
    for action, error in errors.items():
        actions[error].append(action)
    return (f"cannot {', or '.join(failed)}: {error}" for error, failed in actions.items() if error)


def _fitting(notes: list[str], height: int) -> list[str]:
    if _height(notes) <= height:
        return notes
    kept = next((number for number in range(len(notes), 0, -1) if _height(notes[:number]) < height), 0)
    return [
        *notes[:kept],
        f"{formatting.count(len(notes) - kept, 'more note')}; see {suggest('cluster status --json')}",
    ]


def _height(lines: Sequence[str]) -> int:
    """Count the rows that these lines take on a terminal."""
    return sum(max(1, -(-len(line) // WIDTH)) for line in lines)
