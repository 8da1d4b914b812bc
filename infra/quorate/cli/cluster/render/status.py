"""Format a cluster's status: the leader's latest report and the current state in AWS."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import TYPE_CHECKING, Any

from quorate.cli.cluster.render.backups import backup_lines
from quorate.cli.cluster.render.scaling import NO_LEADER, explanations, is_present
from quorate.cli.cluster.render.versions import NodeVersions, node_versions, version_lines
from quorate.cli.command import WIDTH, printable
from quorate.cli.planner.commands import live
from quorate.cli.planner.render import formatting
from quorate.contract.pool_rolls import abandonment_warning
from quorate.contract.reports import OLD_SECONDS
from quorate.layout.live_tolerance import LiveTolerance, Member, live_tolerance
from quorate.operations.cluster.image_ages import ImageAge, old_image_warnings
from quorate.operations.cluster.stopped_voters import VoterStates

if TYPE_CHECKING:
    from quorate.contract.node_reports import NodeReport
    from quorate.contract.reports import Report, ReportedWarning
    from quorate.contract.requests import Request
    from quorate.contract.scaling_reports import ScalingReport
    from quorate.operations.cluster.backups import BackupState
    from quorate.operations.cluster.pools.group_states import GroupState

COMPLAINT_SECONDS = 2 * 3600.0
SHOWN_DECISIONS = 5
NOT_WRITABLE = "the swarm cannot commit a write: too few managers are connected and hold the Raft log"


@dataclass(frozen=True)
class ClusterState:
    """The state of a cluster at the Unix time `now`.

    `request` is the active request. `outdated` lists, by pool, the instances with an old image or launch
    template. `complaints` are the problems that nodes report. Each `*_unknown` is the error of a failed read.
    """

    cluster: str
    now: float
    report: Report | None
    groups: Sequence[GroupState]
    request: Request | None = None
    outdated: Mapping[str, Sequence[str]] = field(default_factory=dict)
    outdated_unknown: str = ""
    complaints: Mapping[str, NodeReport] = field(default_factory=dict)
    complaints_unknown: str = ""
    scaling: ScalingReport | None = None
    scaling_unknown: str = ""
    backup: BackupState | None = None
    backup_unknown: str = ""
    outdated_managers: Sequence[str] | None = None
    voters: VoterStates = field(default_factory=VoterStates)
    abandoned_roll: Request | None = None
    images: Sequence[ImageAge] = ()
    images_unknown: str = ""

    @property
    def age(self) -> float:
        """Seconds since the leader's report."""
        return self.report.age(self.now) if self.report else float("inf")

    @property
    def tolerance(self) -> LiveTolerance | None:
        """The tolerance of the managers that the report lists; None without one, or if EC2 contradicts it."""
        if self.report is None or not self.report.managers or self.voters.contradict_report:
            return None
        members = [
            Member(
                manager.name,
                manager.zone,
                manager.reachable,
                manager.name == self.report.leader,
                slot=manager.slot,
            )
            for manager in self.report.managers
            if manager.name not in self.voters.replaced
        ]
        return live_tolerance(members, self.report.survive, self.report.planned)

    @property
    def unknown(self) -> str:
        """The reason that the current state is unknown, or an empty string."""
        if self.report is None:
            return "no leader has reported yet: the cluster is forming, or its image is too old to report"
        if self.age > OLD_SECONDS:
            return f"the last report is {_duration(self.age)} old: {NO_LEADER}"
        return ""

    @property
    def stopped(self) -> str:
        """The reported voters that EC2 shows as stopped or terminated, or an empty string."""
        if self.report is None or not self.voters.stopped:
            return ""
        named = ", ".join(
            f"{voter.name} ({voter.instance}) is {voter.state}" for voter in self.voters.stopped
        )
        share = f"{len(self.voters.stopped)} of {len(self.report.managers)}"
        return f"EC2 shows {share} managers as not running: {named}"

    @property
    def trouble(self) -> str:
        """The problems with the managers, or an empty string."""
        return "; ".join(filter(None, (self.stopped, self._reported_trouble)))

    @property
    def warnings(self) -> list[ReportedWarning]:
        """The conditions that need attention, but do not make the cluster unhealthy."""
        found = [*(self.report.warnings if self.report else ()), *old_image_warnings(self.images)]
        return [*found, abandonment_warning(self.abandoned_roll)] if self.abandoned_roll else found

    @property
    def _reported_trouble(self) -> str:
        if self.report is not None and self.report.writable is False:
            return NOT_WRITABLE
        found = self.tolerance
        if found is None or (found.meets_goal and not found.unreachable and not found.differences):
            return ""
        missing = [
            f"{difference.zone} has {difference.found} of {difference.planned} managers"
            for difference in found.differences
        ]
        missing += [f"{name} is unreachable" for name in found.unreachable]
        return "; ".join(missing) or live.answer(found)

    @property
    def recent_complaints(self) -> dict[str, NodeReport]:
        """The node reports that are still current. A node repeats its report at least hourly."""
        return {
            instance: it for instance, it in self.complaints.items() if self.now - it.at < COMPLAINT_SECONDS
        }

    @property
    def present_scaling(self) -> ScalingReport | None:
        """The scaling report, if autoscaling is in use."""
        return self.scaling if self.scaling and is_present(self.scaling, self.now) else None

    @property
    def nodes(self) -> list[NodeVersions]:
        """Each node's engine, agent and image state."""
        workers = None if self.outdated_unknown else self.outdated
        return node_versions(self.report, self.groups, self.outdated_managers, workers)

    def to_json(self) -> dict[str, Any]:
        """Return the document for `quorate cluster status --json`."""
        tolerance = self.tolerance
        current = not (self.unknown or self.voters.contradict_report)
        return {
            "schema": 1,
            "cluster": self.cluster,
            "known": not self.unknown,
            "report_age_seconds": round(self.age, 1) if self.report else None,
            "report": asdict(self.report) if self.report else None,
            "tolerance": tolerance.to_json() if tolerance else None,
            "warnings": [asdict(warning) for warning in self.warnings],
            "stopped_managers": [asdict(voter) for voter in self.voters.stopped],
            "unverified_managers": dict(self.voters.unknown),
            "request": asdict(self.request) if self.request else None,
            "groups": [{**asdict(group), "full": group.full} for group in self.groups],
            "complaints": {instance: asdict(report) for instance, report in self.recent_complaints.items()},
            "backup": self.backup.to_json(self.now) if self.backup else None,
            "writable": self.report.writable if self.report and current else None,
            "nodes": [asdict(node_versions) for node_versions in self.nodes],
            "images": None if self.images_unknown else [asdict(image) for image in self.images],
            "outdated_managers": self.outdated_managers,
            "outdated": None if self.outdated_unknown else dict(self.outdated),
            "scaling": asdict(self.present_scaling) if self.present_scaling else None,
        }


def shown(state: ClusterState) -> str:
    """Format the state as text."""
    lines = [*_managers(state), *map(printable, _details(state))]
    return "\n".join(formatting.wrapped(line) if len(line) > WIDTH else line for line in lines)


def _managers(state: ClusterState) -> Iterator[str]:
    report, tolerance = state.report, state.tolerance
    if state.stopped:
        yield printable(f"{state.cluster}: {state.stopped}")
    if report is None:
        yield f"{state.cluster}: no leader has reported yet"
    elif state.unknown or state.voters.contradict_report:
        yield (
            f"{state.cluster}: fault tolerance is unknown. The last report, by {report.leader} "
            f"{_duration(state.age)} ago, is out of date. {_advice(state, len(report.managers))}"
        )
        yield ""
    elif tolerance is not None:
        yield f"{state.cluster}, reported by {report.leader} {_duration(state.age)} ago:"
        yield ""
        yield from [NOT_WRITABLE] if report.writable is False else live.shown(tolerance).splitlines()
        yield ""


def _advice(state: ClusterState, voters: int) -> str:
    if state.voters.stopped and 2 * len(state.voters.stopped) < voters and not state.unknown:
        return "The other managers can keep the quorum: check again in a minute"
    return "See docs/operations/troubleshooting.md#quorum-is-lost"


def _details(state: ClusterState) -> Iterator[str]:
    if unverified := state.voters.unknown:
        yield f"cannot read the EC2 state of {', '.join(unverified)}: {next(iter(unverified.values()))}"
    yield from version_lines(state.nodes, state.outdated_managers)
    yield from (image.description for image in state.images)
    if state.images_unknown:
        yield f"cannot read the age of the nodes' images: {state.images_unknown}"
    if (report := state.report) is not None:
        yield from _workers(report)
        yield from (f"steward: {note}" for note in report.notes)
        yield from (f"error on the leader: {problem}" for problem in report.troubles)
        fragile = report.fragile
        if fragile.one_replica:
            yield f"a node failure would stop (one replica): {', '.join(fragile.one_replica)}"
        if fragile.one_zone:
            yield f"a zone outage would stop (all tasks in one zone): {', '.join(fragile.one_zone)}"
    if state.request is not None:
        request = state.request
        yield f"active request: {request.subject} since {request.at} by {request.by}"
    if state.present_scaling is not None:
        yield from explanations(state.present_scaling, SHOWN_DECISIONS)
    if state.scaling_unknown:
        yield f"cannot read the autoscaling report: {state.scaling_unknown}"
    yield from backup_lines(state.backup, state.backup_unknown, state.now, _duration)
    yield from _groups(state.groups)
    for instance, it in state.recent_complaints.items():
        yield f"{instance} reports: {it.failure} ({_duration(state.now - it.at)} ago)"
    if state.complaints_unknown:
        yield f"cannot read the node reports: {state.complaints_unknown}"
    yield from _outdated_pools(state)
    if state.warnings:
        yield ""
        yield from (f"warning: {warning.message}" for warning in state.warnings)


def _outdated_pools(state: ClusterState) -> Iterator[str]:
    if state.outdated_unknown:
        yield f"cannot check for outdated nodes: {state.outdated_unknown}"
    for pool, instances in state.outdated.items():
        behind = (
            f"{formatting.count(len(instances), 'node')} in pool {pool} with an outdated image or template"
        )
        yield f"{behind}: {', '.join(instances)}. Replace them with `quorate cluster roll {pool}`"


def _workers(report: Report) -> Iterator[str]:
    for pool in report.pools:
        total = formatting.count(len(pool.nodes), "node")
        yield f"pool {pool.name or 'unknown'}: {sum(pool.nodes.values())} of {total} schedulable"
    yield from (f"unschedulable: {name} ({reason})" for name, reason in report.resting.items())
    yield from (
        f"not a healthy target yet: {instance} ({reason})" for instance, reason in report.awaited.items()
    )


def _groups(groups: Sequence[GroupState]) -> Iterator[str]:
    lacking = [group for group in groups if not group.full]
    if not groups:
        yield "AWS: no Auto Scaling groups found for this cluster"
    elif not lacking:
        total = formatting.count(sum(group.desired for group in groups), "instance")
        yield f"AWS: {formatting.count(len(groups), 'group')} with {total}, all in service"
    for group in groups:
        if group.warm:
            yield f"AWS: {formatting.count(group.warm, 'instance')} of {group.name} in its warm pool"
    for group in lacking:
        states = ", ".join(f"{count} {state}" for state, count in group.instances.items()) or "no instances"
        reason = f"; its last activity failed: {group.failure}" if group.failure else ""
        yield f"AWS: {group.name} should have {group.desired} in service: {states}{reason}"


def _duration(seconds: float) -> str:
    for unit, size in (("d", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"
