"""Reads the metrics that a pass does not observe: failed launches, backups, images, disks and memory."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import datetime

from quorate.agent.disk_usage import disk_percent
from quorate.agent.journal import Journal
from quorate.agent.steward.monitoring.health import LeaderPass
from quorate.contract.backups import BackupStatus
from quorate.contract.metrics import DISK_PATH, MAX_IMAGE_AGE_DAYS, MEMORY_PATH, Metric
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.errors import Unknown
from quorate.swarm.backup.requests import BackupRequests
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.metrics.pages import PageAddress
from quorate.swarm.metrics.scrape import fetch_pages
from quorate.swarm.state.image_age import age_days
from quorate.swarm.state.snapshot import Node, Snapshot

LAUNCH_HISTORY_SECONDS = 86400.0  # how far back a new leader looks; Auto Scaling retries ever less often
DISK_TIMEOUT_SECONDS = 2.0
MAX_RESPONSE_BYTES = 1000


@dataclass
class Probes:
    """The leader's additional reads. One that fails does not affect the others."""

    aws: Aws
    table: str
    journal: Journal
    clock: Callable[[], float] = time.time
    _full_at: dict[str, float] = field(default_factory=dict)
    _backup: BackupStatus = field(default_factory=BackupStatus)
    _backups_since: float | None = None
    _built: dict[str, datetime] = field(default_factory=dict)

    def read(self, latest: LeaderPass) -> dict[Metric, float]:
        values = _usage_metrics(latest)
        try:
            if latest.snapshot.groups is not None:
                values[Metric.FAILED_LAUNCHES] = self._failed_launches(latest.snapshot)
        except Unknown as error:
            self.journal.warning(f"cannot count failed launches: {error}", once="launch metric")
        values |= self._image_age(latest.snapshot)
        if latest.plan.backup:
            values |= self._backup_metrics()
        return values

    def _image_age(self, snapshot: Snapshot) -> dict[Metric, float]:
        """Look up each instance once. While that fails, the known images can only raise the alarm."""
        instances = {node.instance for node in snapshot.nodes if node.instance and not node.down}
        self._built = {instance: at for instance, at in self._built.items() if instance in instances}
        try:
            if new := instances - self._built.keys():
                self._built |= self.aws.image_build_times(new)
        except Unknown as error:
            self.journal.warning(f"cannot read the age of the node images: {error}", once="image metric")
        days = max((age_days(built, self.clock()) for built in self._built.values()), default=0)
        known = days > MAX_IMAGE_AGE_DAYS or instances == self._built.keys()
        return {Metric.IMAGE_AGE_DAYS: days} if known else {}

    def _failed_launches(self, snapshot: Snapshot) -> int:
        failing = 0
        for name, group in (snapshot.groups or {}).items():
            if group.emptying or sum(instance.in_service for instance in group.instances) >= group.desired:
                self._full_at[name] = snapshot.utc
            else:
                since = self._full_at.get(name, snapshot.utc - LAUNCH_HISTORY_SECONDS)
                if group.launches_nothing or self.aws.launch_failure(name, since):
                    failing += 1
        return failing

    def _backup_metrics(self) -> dict[Metric, float]:
        """Return the last backup's age and status. Without a backup, the age counts from the first read.

        If a read fails, the age of the last known backup keeps growing, so that its alarm still fires.
        """
        values: dict[Metric, float] = {}
        try:
            self._backup = BackupRequests(self.aws, self.table).progress().status
            self._backups_since = self._backups_since or self.clock()
            values[Metric.BACKUP_FAILING] = 1 if self._backup.failure else 0
        except Unknown as error:
            self.journal.warning(f"cannot read the backup status: {error}", once="backup metric")
        if since := self._backup.last_at or self._backups_since:
            values[Metric.BACKUP_AGE_SECONDS] = max(0, round(self.clock() - since))
        return values


def _usage_metrics(latest: LeaderPass) -> dict[Metric, float]:
    """Return the highest usage among the nodes that respond. The steward's sandbox hides its own memory."""
    managers = [node for node in latest.snapshot.nodes if node.reachable]
    workers = [node for node in latest.snapshot.nodes if node.ready and node.reachability is None]
    followers = [node for node in managers if not node.leader]
    readings = {
        Metric.MANAGER_DISK_PERCENT: [disk_percent(), *_percentages(followers, DISK_PATH)],
        Metric.MANAGER_MEMORY_PERCENT: _percentages(managers, MEMORY_PATH),
    }
    if latest.plan.pools:
        # Zero clears the alarm when the last worker is gone.
        readings[Metric.WORKER_DISK_PERCENT] = _percentages(workers, DISK_PATH) if workers else [0]
    # A metric for which no node has responded is left out.
    return {metric: max(values) for metric, values in readings.items() if values}


def _percentages(nodes: Iterable[Node], path: str) -> list[int]:
    addresses = [PageAddress(node.address, SAMPLES_PORT, path) for node in nodes if node.address]
    pages = fetch_pages(addresses, DISK_TIMEOUT_SECONDS, MAX_RESPONSE_BYTES)
    return [min(100, int(page.body)) for page in pages if page.body.isdigit()]
