"""The facts of a cluster's status: the leader's latest report and the current state in AWS."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from quorate.cluster.status.alarms import AlarmState
from quorate.cluster.status.image_ages import ImageAge
from quorate.cluster.status.stopped_voters import VoterStates
from quorate.cluster.status.target_health import TargetHealth

if TYPE_CHECKING:
    from quorate.cluster.backups import BackupState
    from quorate.cluster.pools.group_states import GroupState
    from quorate.cluster.status.databases import DatabaseState
    from quorate.contract.node_reports import NodeReport
    from quorate.contract.reports import Report, ReportedWarning
    from quorate.contract.requests import Request
    from quorate.contract.scaling_reports import ScalingReport


@dataclass(frozen=True)
class ClusterFacts:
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
    alarms: Sequence[AlarmState] | None = None
    alarms_unknown: str = ""
    subscriber_warnings: Sequence[ReportedWarning] = ()
    subscribers_unknown: str = ""
    databases: Sequence[DatabaseState] = ()
    zonal_data: Sequence[str] = ()
    data_unknown: str = ""
    efs_without_backup: Sequence[str] = ()
    zone_ids: Mapping[str, str] = field(default_factory=dict)
    region: str = ""
    targets: TargetHealth = field(default_factory=TargetHealth)
    certificates: Sequence[ReportedWarning] = ()
    launch_warnings: Sequence[ReportedWarning] = ()
    launches_unknown: str = ""
    old_haproxy: Sequence[ReportedWarning] = ()
    haproxy_unknown: str = ""
