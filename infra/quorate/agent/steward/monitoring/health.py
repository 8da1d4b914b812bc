"""Computes health metrics from the leader's latest pass. An unknown value is omitted, never zero."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from quorate.agent.steward.volumes.report import waits_long
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.metrics import Metric
from quorate.contract.plan import Plan
from quorate.layout.goals import Goal, worst_loss
from quorate.layout.majority import tolerated_nodes
from quorate.swarm.state.snapshot import Snapshot


@dataclass(frozen=True)
class LeaderPass:
    """What one pass observed. `plan` is the latest plan that could be read.

    `reports` is False if the last attempt to write the report to the table failed.
    """

    snapshot: Snapshot
    plan: Plan
    services_below_count: int | None
    writable: bool
    reports: bool = True
    crash_looping_services: int | None = None
    failed_jobs: int | None = None


def health_metrics(latest: LeaderPass) -> dict[Metric, float]:
    """Return the metrics that need no further reads."""
    voters = latest.snapshot.voters
    unreachable = [node for node in voters if not node.reachable]
    margin = tolerated_nodes(len(voters)) - len(unreachable)
    by_zone = Counter(node.labels.get(LABEL_ZONE) for node in voters if node.reachable)
    # A manager without a zone label could be in the largest zone.
    unlabelled = by_zone.pop(None, 0)
    zone_sizes = sorted(by_zone.values(), reverse=True) if by_zone else [0]
    largest, *others = zone_sizes
    loss = worst_loss((largest + unlabelled, *others), Goal(latest.plan.survive))
    values: dict[Metric, float] = {
        Metric.LEADER_PRESENT: int(latest.writable),
        Metric.AWS_ACCESS: int(_has_aws_access(latest)),
        Metric.QUORUM_MARGIN: margin,
        Metric.SURVIVAL_GOAL_MET: int(loss <= margin),
    }
    groups = latest.snapshot.groups
    if groups is not None:
        pools = [groups[pool.group] for pool in latest.plan.pools if pool.group in groups]
        workers = (instance for group in pools for instance in group.instances)
        serving = {instance.id for instance in workers if instance.in_service}
        ready = {node.instance for node in latest.snapshot.nodes if node.ready}
        values[Metric.UNRESPONSIVE_WORKERS] = len(serving - ready)
    if latest.services_below_count is not None:
        values[Metric.SERVICES_BELOW_COUNT] = latest.services_below_count
    if latest.crash_looping_services is not None:
        values[Metric.CRASH_LOOPING_SERVICES] = latest.crash_looping_services
    if latest.failed_jobs is not None:
        values[Metric.FAILED_JOBS] = latest.failed_jobs
    return values | _volume_metrics(latest.snapshot)


def _volume_metrics(snapshot: Snapshot) -> dict[Metric, float]:
    volumes = snapshot.reported_volumes
    if volumes is None:
        return {}
    values: dict[Metric, float] = {
        Metric.TASKS_WAITING_FOR_VOLUME: sum(waits_long(volume, snapshot.utc) for volume in volumes),
        Metric.VOLUME_DISK_PERCENT: max((volume.used_percent or 0 for volume in volumes), default=0),
        Metric.DAMAGED_VOLUMES: sum(volume.damaged for volume in volumes),
    }
    overdue = sum(volume.overdue or volume.policy_failing for volume in volumes)
    if overdue or all(volume.last_snapshot is not None for volume in volumes if volume.volume_id):
        values[Metric.OVERDUE_SNAPSHOTS] = overdue
    return values


def _has_aws_access(latest: LeaderPass) -> bool:
    """One zone's instances are enough, because a zone outage does not stop repairs in the others."""
    snapshot = latest.snapshot
    reads = snapshot.plan is not None and snapshot.groups is not None and any(snapshot.zones.values())
    # A swarm that cannot commit also fails the report, and has its own alarm.
    return reads and (latest.reports or not latest.writable)
