"""Judge a cluster's facts: whether it is healthy, why it is not, and its warnings."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.cli.cluster.render.phrases import rough_duration
from quorate.cli.cluster.render.scaling import NO_LEADER, is_present
from quorate.cli.cluster.render.versions import NodeVersions, node_versions
from quorate.cli.planner.commands import live
from quorate.cluster.ingress.expiry import EXPIRED
from quorate.cluster.status.alarms import firing_warning
from quorate.cluster.status.facts import ClusterFacts
from quorate.cluster.status.image_ages import old_image_warnings
from quorate.contract.pool_rolls import abandonment_warning
from quorate.contract.reports import OLD_SECONDS
from quorate.layout.live_tolerance import LiveTolerance, Member, live_tolerance

if TYPE_CHECKING:
    from quorate.contract.node_reports import NodeReport
    from quorate.contract.reports import ReportedWarning
    from quorate.contract.scaling_reports import ScalingReport

COMPLAINT_SECONDS = 2 * 3600.0
NOT_WRITABLE = "the swarm cannot commit a write: too few managers are connected and hold the Raft log"


class ClusterState(ClusterFacts):
    """The facts of a cluster, and the conclusions that commands print."""

    def with_zone_ids(self, text: str) -> str:
        """Replace the zone names in a text from AWS."""
        return re.sub(r"[\w-]+", lambda word: self.zone_ids.get(word[0], word[0]), text)

    def name(self, instance: str) -> str:
        """Return a manager's hostname, or else the ID, which the command translates with the node list."""
        managers = self.report.managers if self.report else ()
        return next((manager.name for manager in managers if manager.instance == instance), instance)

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
            return f"the last report is {rough_duration(self.age)} old: {NO_LEADER}"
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
    def failure(self) -> str:
        """The reason that the cluster is unhealthy, or an empty string."""
        has_expired = any(problem.code == EXPIRED for problem in self.certificates)
        return self.trouble or ("a certificate has expired" if has_expired else "")

    @property
    def trouble(self) -> str:
        """The problems with the managers, or an empty string."""
        return "; ".join(filter(None, (self.stopped, self._reported_trouble())))

    @property
    def trouble_by_zone(self) -> str:
        """Like `trouble`, but name a zone that has lost all its managers instead of each of them."""
        managers = self.report.managers if self.report and not self.unknown else ()
        stopped = {voter.name for voter in self.voters.stopped}
        working = {manager.zone for manager in managers if manager.reachable and manager.name not in stopped}
        lost = {
            manager.name: manager.zone for manager in managers if manager.zone and manager.zone not in working
        }
        zones = [f"zone {zone} has no reachable manager" for zone in sorted(set(lost.values()))]
        return "; ".join(
            filter(None, (self.stopped, *zones, self._reported_trouble(omitted={*lost, *stopped})))
        )

    @property
    def warnings(self) -> list[ReportedWarning]:
        """The conditions that need attention, but do not make the cluster unhealthy."""
        found = [*(self.report.warnings if self.report else ()), *old_image_warnings(self.images)]
        found += [
            *(firing_warning(alarm) for alarm in self.alarms or () if alarm.firing),
            *self.subscriber_warnings,
            *(problem for problem in self.certificates if problem.code != EXPIRED),
            *self.launch_warnings,
            *self.old_haproxy,
            *filter(None, (database.warning for database in self.databases)),
        ]
        return [*found, abandonment_warning(self.abandoned_roll)] if self.abandoned_roll else found

    def _reported_trouble(self, omitted: Collection[str] = ()) -> str:
        if self.report is not None and self.report.writable is False:
            return NOT_WRITABLE
        found = self.tolerance
        if found is None or (found.meets_goal and not found.unreachable and not found.differences):
            return ""
        if not (found.unreachable or found.differences):
            return live.answer(found)
        missing = [
            f"{difference.zone} has {difference.found} of {difference.planned} managers"
            for difference in found.differences
        ]
        missing += [f"{name} is unreachable" for name in found.unreachable if name not in omitted]
        return "; ".join(missing)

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
        """Return the facts for `quorate cluster status --json`."""
        tolerance = self.tolerance
        current = not (self.unknown or self.voters.contradict_report)
        return {
            "cluster": self.cluster,
            "alarms": None if self.alarms is None else [asdict(alarm) for alarm in self.alarms],
            "databases": None if self.data_unknown else [asdict(database) for database in self.databases],
            "zonal_data": None if self.data_unknown else list(self.zonal_data),
            "known": not self.unknown,
            "report_age_seconds": round(self.age, 1) if self.report else None,
            "report": asdict(self.report) if self.report else None,
            "tolerance": tolerance.to_json() if tolerance else None,
            "warnings": [asdict(warning) for warning in self.warnings],
            "stopped_managers": [asdict(voter) for voter in self.voters.stopped],
            "unverified_managers": dict(self.voters.unknown),
            "unhealthy_targets": self.targets.unhealthy,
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
