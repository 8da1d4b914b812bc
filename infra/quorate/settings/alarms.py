"""The alarms that a stack needs, one for each metric that applies to it."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.contract.metrics import MAX_IMAGE_AGE_DAYS, VOLUME_FULL_PERCENT, VOLUME_METRICS, Metric
from quorate.layout import Goal, tolerance
from quorate.settings.schema.cluster import Settings

BACKUP_SLACK_SECONDS = 600


@dataclass(frozen=True)
class Alarm:
    """Fires when every value in `periods` consecutive periods is beyond the threshold.

    With `any_value`, one such value per period is enough.
    `runbook` is a topic and a section of the manual, and `command` is a subcommand of `quorate cluster`.
    """

    name: str
    metric: Metric
    summary: str
    runbook: str
    threshold: int = 0
    below: bool = False
    periods: int = 5
    period_seconds: int = 60
    command: str = "status"
    any_value: bool = False

    @property
    def statistic(self) -> str:
        """By default the healthiest value decides, so an isolated follower cannot overrule the leader."""
        return "Maximum" if self.below != self.any_value else "Minimum"


def site_error_limit(settings: Settings) -> int:
    """Return the threshold of `site-errors`, or 0 if no router's log reaches CloudWatch."""
    routes = any((listener.protocol, listener.port) == ("tls", 443) for listener in settings.ingress)
    if routes and settings.monitoring and settings.logs and settings.logs.containers:
        return settings.monitoring.site_errors
    return 0


def certificate_listeners(settings: Settings) -> list[str]:
    """Return one listener's name for each certificate in ACM. One in IAM has no metric."""
    by_certificate: dict[object, str] = {}
    for listener in sorted(settings.ingress, key=lambda listener: listener.name):
        if listener.requests_certificate or listener.certificate.split(":")[2:3] == ["acm"]:
            by_certificate.setdefault(listener.certificate or listener.all_domains, listener.name)
    return list(by_certificate.values())


def alarms_of(settings: Settings) -> list[Alarm]:
    """Return the alarms, without those that the layout could never clear or never raise."""
    interval = settings.backup.interval_seconds if settings.backup else 0
    applies = {
        Metric.QUORUM_MARGIN: tolerance(settings.spread).nodes > 0,
        Metric.SURVIVAL_GOAL_MET: settings.survive is not Goal.NONE,
        Metric.BACKUP_FAILING: bool(interval),
        Metric.BACKUP_AGE_SECONDS: bool(interval),
        Metric.WORKER_DISK_PERCENT: bool(settings.workers),
        **dict.fromkeys(VOLUME_METRICS, bool(settings.durable_volumes)),
    }
    alarms = [
        Alarm(
            "no-leader",
            Metric.LEADER_PRESENT,
            "The swarm has no working leader, or no manager publishes metrics",
            "troubleshooting quorum-is-lost",
            threshold=1,
            below=True,
            periods=2,
            period_seconds=30,
        ),
        Alarm(
            "no-aws-access",
            Metric.AWS_ACCESS,
            "The leader cannot use the AWS APIs, so it repairs and scales no nodes",
            "troubleshooting the-leader-has-no-aws-access",
            threshold=1,
            below=True,
        ),
        Alarm(
            "quorum-at-risk",
            Metric.QUORUM_MARGIN,
            "One more manager failure would lose the quorum",
            "troubleshooting managers-are-missing",
            threshold=1,
            below=True,
        ),
        Alarm(
            "survival-goal",
            Metric.SURVIVAL_GOAL_MET,
            "The reachable managers do not meet the survival goal",
            "troubleshooting managers-are-missing",
            threshold=1,
            below=True,
        ),
        Alarm(
            "unresponsive-workers",
            Metric.UNRESPONSIVE_WORKERS,
            "Workers are unresponsive and have not been replaced",
            "troubleshooting an-unresponsive-node-is-not-replaced",
        ),
        Alarm(
            "services-below-count",
            Metric.SERVICES_BELOW_COUNT,
            "Services run fewer tasks than desired",
            "troubleshooting a-service-is-below-its-count",
            periods=10,
        ),
        Alarm(
            "crash-loop",
            Metric.CRASH_LOOPING_SERVICES,
            "A service's tasks keep exiting and restarting",
            "troubleshooting a-service-is-crash-looping",
            periods=1,
            period_seconds=300,
            any_value=True,
        ),
        Alarm(
            "job-failed",
            Metric.FAILED_JOBS,
            "A scheduled job has failed, has missed a run or cannot start",
            "troubleshooting a-scheduled-job-has-failed",
            periods=1,
            period_seconds=300,
            any_value=True,
        ),
        Alarm(
            "failed-launches",
            Metric.FAILED_LAUNCHES,
            "A slot or pool cannot launch instances",
            "troubleshooting a-zone-has-no-capacity",
        ),
        Alarm(
            "backup-failing",
            Metric.BACKUP_FAILING,
            "Backups keep failing",
            "backup failures",
            periods=10,
            command="backup",
        ),
        Alarm(
            "backup-overdue",
            Metric.BACKUP_AGE_SECONDS,
            "Two scheduled backups are missing",
            "backup failures",
            threshold=2 * interval + BACKUP_SLACK_SECONDS,
            command="backup",
        ),
        Alarm(
            "manager-disk",
            Metric.MANAGER_DISK_PERCENT,
            "A manager's disk is nearly full",
            "troubleshooting a-manager-disk-is-nearly-full",
            threshold=85,
        ),
        Alarm(
            "worker-disk",
            Metric.WORKER_DISK_PERCENT,
            "A worker's disk is nearly full",
            "troubleshooting a-worker-disk-is-nearly-full",
            threshold=85,
        ),
        Alarm(
            "manager-memory",
            Metric.MANAGER_MEMORY_PERCENT,
            "A manager is running out of memory",
            "troubleshooting a-manager-is-low-on-memory",
            threshold=90,
        ),
        Alarm(
            "volume-waiting",
            Metric.TASKS_WAITING_FOR_VOLUME,
            "A task is waiting for its durable volume",
            "troubleshooting a-task-is-waiting-for-its-volume",
        ),
        Alarm(
            "snapshot-overdue",
            Metric.OVERDUE_SNAPSHOTS,
            "A durable volume's scheduled snapshot is overdue or cannot start",
            "troubleshooting a-snapshot-is-overdue",
        ),
        Alarm(
            "volume-disk",
            Metric.VOLUME_DISK_PERCENT,
            "A durable volume is nearly full",
            "troubleshooting a-volume-is-nearly-full",
            threshold=VOLUME_FULL_PERCENT,
        ),
        Alarm(
            "volume-damaged",
            Metric.DAMAGED_VOLUMES,
            "A durable volume's file system is damaged or read-only",
            "troubleshooting a-file-system-is-damaged",
        ),
        Alarm(
            "old-image",
            Metric.IMAGE_AGE_DAYS,
            "A node lacks recent security updates",
            "upgrades patch-the-nodes",
            threshold=MAX_IMAGE_AGE_DAYS,
            periods=1,
        ),
    ]
    return [alarm for alarm in alarms if applies.get(alarm.metric, True)]
