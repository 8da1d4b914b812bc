"""The cluster's health metrics, which have the same values in CloudWatch and Prometheus."""

from __future__ import annotations

from enum import StrEnum

DISK_PATH = "/disk"
"""The sampler's path for the percentage of the engine's disk that is in use."""
MEMORY_PATH = "/memory"
"""The sampler's path for the percentage of the node's memory that is in use."""


class Metric(StrEnum):
    """A metric. The value is its name in CloudWatch, where it has no dimensions."""

    LEADER_PRESENT = "LeaderPresent"
    AWS_ACCESS = "AwsAccess"
    QUORUM_MARGIN = "QuorumMargin"
    SURVIVAL_GOAL_MET = "SurvivalGoalMet"
    UNRESPONSIVE_WORKERS = "UnresponsiveWorkers"
    SERVICES_BELOW_COUNT = "ServicesBelowCount"
    FAILED_LAUNCHES = "FailedLaunches"
    BACKUP_AGE_SECONDS = "BackupAgeSeconds"
    BACKUP_FAILING = "BackupFailing"
    MANAGER_DISK_PERCENT = "ManagerDiskPercent"
    WORKER_DISK_PERCENT = "WorkerDiskPercent"
    MANAGER_MEMORY_PERCENT = "ManagerMemoryPercent"
    CRASH_LOOPING_SERVICES = "CrashLoopingServices"
    TASKS_WAITING_FOR_VOLUME = "TasksWaitingForVolume"
    OVERDUE_SNAPSHOTS = "OverdueSnapshots"
    FAILED_JOBS = "FailedJobs"
    VOLUME_DISK_PERCENT = "VolumeDiskPercent"
    DAMAGED_VOLUMES = "DamagedVolumes"
    IMAGE_AGE_DAYS = "ImageAgeDays"

    @property
    def series(self) -> str:
        """The name in Prometheus."""
        return f"quorate_{self.name.lower()}"


DESCRIPTIONS = {
    Metric.LEADER_PRESENT: "1 if the swarm has a leader that can commit writes",
    Metric.AWS_ACCESS: "1 if the leader can read its plan, groups and instances, and write its report",
    Metric.QUORUM_MARGIN: "Managers that can still fail without losing quorum",
    Metric.SURVIVAL_GOAL_MET: "1 if the reachable managers meet the survival goal",
    Metric.UNRESPONSIVE_WORKERS: "In-service workers that are not ready",
    Metric.SERVICES_BELOW_COUNT: "Services that run fewer tasks than desired",
    Metric.FAILED_LAUNCHES: "Slots and pools below capacity because launches fail",
    Metric.BACKUP_AGE_SECONDS: "Age of the latest backup in seconds",
    Metric.BACKUP_FAILING: "1 if the latest backup attempt failed",
    Metric.MANAGER_DISK_PERCENT: "Highest percentage of disk space or inodes used on a manager",
    Metric.WORKER_DISK_PERCENT: "Highest percentage of disk space or inodes used on a worker",
    Metric.MANAGER_MEMORY_PERCENT: "Highest percentage of memory used on a manager",
    Metric.CRASH_LOOPING_SERVICES: "Services whose tasks keep exiting and restarting",
    Metric.TASKS_WAITING_FOR_VOLUME: "Tasks that have waited a minute or more for a durable volume",
    Metric.OVERDUE_SNAPSHOTS: "Durable volumes whose scheduled snapshot is overdue or cannot start",
    Metric.FAILED_JOBS: "Scheduled jobs whose last run failed, was missed or cannot start",
    Metric.VOLUME_DISK_PERCENT: "Highest percentage of space or inodes used on a durable volume",
    Metric.DAMAGED_VOLUMES: "Durable volumes whose file system is damaged or read-only",
    Metric.IMAGE_AGE_DAYS: "Age of the oldest node image in days",
}
VOLUME_METRICS = frozenset(
    {
        Metric.TASKS_WAITING_FOR_VOLUME,
        Metric.OVERDUE_SNAPSHOTS,
        Metric.VOLUME_DISK_PERCENT,
        Metric.DAMAGED_VOLUMES,
    }
)
"""Published only with `durableVolumes`."""
VOLUME_FULL_PERCENT = 85
"""`status` and an alarm report a durable volume that is fuller than this."""
MAX_IMAGE_AGE_DAYS = 45
"""`status` and an alarm report an older node image. It allows for monthly patching, two weeks late."""


def namespace(cluster: str) -> str:
    """Return the CloudWatch namespace. It names the cluster, because IAM cannot restrict dimensions."""
    return f"Quorate/{cluster}"
