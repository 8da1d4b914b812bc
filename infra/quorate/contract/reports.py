"""The leader's status report, which operators can read without access to a node.

The steward writes the `report` item on every change, and at least every REPORT_SECONDS.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.contract.codec import Record
from quorate.contract.requests import MAX_CHARACTERS

REPORT_SECONDS = 60.0
"""The report interval when nothing changes."""
OLD_SECONDS = 100.0
"""The age at which a report is stale. It allows for some clock skew."""
MAX_NAMES = 200
"""Limit per list in a report, because a DynamoDB item holds at most 400 KB."""
MAX_WARNINGS_BYTES = 64_000
"""Limit on the JSON size of all warnings in one report."""
MAX_MESSAGE_CHARACTERS = 600
"""Limit per warning. It may name an image with its registry and digest, and must keep its next step."""


@dataclass(frozen=True, order=True)
class ReportedWarning:
    """A condition that needs an operator's attention but does not make the cluster unhealthy.

    `code` is a stable kebab-case identifier and `subject` names the service, node or feature. `message` is
    complete without the other two.
    """

    code: str
    subject: str
    message: str


@dataclass(frozen=True)
class ReportedManager:
    """A Raft member. The slot and zone are empty until its node is labelled."""

    name: str
    slot: str
    zone: str
    reachable: bool
    instance: str = ""


@dataclass(frozen=True)
class ReportedVersions:
    """The instances that run one combination of engine and agent.

    `agent` is empty for an agent that is too old to report its version, and None until a node has responded.
    """

    engine: str
    agent: str | None
    instances: tuple[str, ...]


@dataclass(frozen=True)
class ReportedPool:
    """Whether each node of a pool is schedulable, by instance ID or, until it is labelled, by node ID."""

    name: str
    nodes: Mapping[str, bool]


@dataclass(frozen=True)
class FragileServices:
    """The services that a single failure would stop, as of the Unix time `at`.

    Services in `one_replica` have a single task. Those in `one_zone` run all their tasks in the same zone.
    """

    at: float = 0.0
    one_replica: tuple[str, ...] = ()
    one_zone: tuple[str, ...] = ()
    usable_zones: int | None = None
    """The number of zones with a schedulable node. An older leader does not say."""


@dataclass(frozen=True)
class ReportedServices:
    """The number of services in each state, worst first, and the names of the stacks and the failed jobs."""

    states: Mapping[str, int] = field(default_factory=dict)
    stacks: tuple[str, ...] = ()
    failed_jobs: tuple[str, ...] = ()
    haproxy: Mapping[str, str] = field(default_factory=dict)
    """The digest of each service that runs one of the cluster's copies of HAProxy."""
    haproxy_created: Mapping[str, int] = field(default_factory=dict)
    """The creation time of each of Quorate's HAProxy services, including those without a copy."""


@dataclass(frozen=True)
class ReportedIngress:
    """The ingress network's addresses. `size` is 0 if there is no such network, or it was not counted."""

    size: int = 0
    services: int = 0
    """The addresses that tasks and virtual IPs hold."""
    nodes: int = 0
    """The addresses that nodes need."""


@dataclass(frozen=True)
class ReportedVolume:
    """An active durable volume, or a name that a task waits for. Times are Unix times, or 0.

    `waiting` explains why a task has not got it since `waiting_since`. `last_snapshot` is the start of the
    latest completed snapshot, or None if the snapshots have not been read. `used_percent` counts bytes or
    inodes, whichever is higher. `policy_failing` means that its snapshot policy is not running.
    """

    name: str
    volume_id: str = ""
    zone: str = ""
    size: int = 0
    instance: str = ""
    services: tuple[str, ...] = ()
    waiting: str = ""
    waiting_since: float = 0.0
    last_snapshot: float | None = None
    overdue: bool = False
    used_percent: int | None = None
    damaged: bool = False
    policy_failing: bool = False
    restore_zone: str = ""
    """A healthy zone, while a task waits and no node in the volume's own zone responds."""


@dataclass(frozen=True)
class Report(Record):
    """The cluster's state at the Unix time `at`, according to the leader's clock.

    `planned` is the number of managers by zone ID. `resting` has the unschedulable workers, and `awaited` the
    schedulable instances that are not healthy targets yet, each with a reason. `notes` describes pending or
    blocked actions, and `troubles` failed AWS calls. `reader` is the leader's reader version.
    """

    at: float
    cluster_id: str
    leader: str
    epoch: int
    reader: int
    survive: str
    planned: Mapping[str, int] = field(default_factory=dict)
    managers: tuple[ReportedManager, ...] = ()
    pools: tuple[ReportedPool, ...] = ()
    resting: Mapping[str, str] = field(default_factory=dict)
    notes: tuple[str, ...] = ()
    troubles: tuple[str, ...] = ()
    fragile: FragileServices = FragileServices()
    awaited: Mapping[str, str] = field(default_factory=dict)
    warnings: tuple[ReportedWarning, ...] = ()
    agent: str = ""
    """The leader's agent version, or empty if it is too old to report it."""
    writable: bool | None = None
    """Whether the swarm committed a write just before this report. An older leader does not say."""
    versions: tuple[ReportedVersions, ...] = ()
    note_codes: tuple[str, ...] = ()
    """The reason code of each of `notes`, or an empty string."""
    ingress: ReportedIngress | None = None
    """None from an older leader."""
    volumes: tuple[ReportedVolume, ...] = ()
    services: ReportedServices | None = None
    """None from an older leader, and if the services could not be read."""
    runs_jobs: bool = False
    """Always written as true, because the commands of 0.8.0 refuse to deploy or run a job without it."""
    limits_jobs: bool = False
    """Always written as true, because the commands of 0.8.0 report an outdated leader without it."""

    _name = "report"
    _remedy = "The leader replaces it within a minute"
    _required = ("planned", "managers", "pools", "resting", "notes", "troubles", "fragile")

    @property
    def manager_engines(self) -> tuple[str, ...]:
        """The managers' distinct engine versions. An older leader reports none."""
        managers = {manager.instance for manager in self.managers}
        engines = {versions.engine for versions in self.versions if managers.intersection(versions.instances)}
        return tuple(sorted(engines))

    def age(self, now: float) -> float:
        """Return the report's age in seconds at the Unix time `now`."""
        return max(0.0, now - self.at)


def shortened_texts(texts: Any) -> tuple[str, ...]:
    """Limit the number and length of the strings so that they fit in a report."""
    return tuple(str(text)[:MAX_CHARACTERS] for text in list(texts)[:MAX_NAMES])


def bounded_warnings(warnings: Iterable[ReportedWarning]) -> tuple[ReportedWarning, ...]:
    """Sort and deduplicate warnings, and truncate them to fit in a report.

    The codes share the space equally, so a flood of one kind cannot hide another.
    """
    counts = Counter[str]()
    ranked = []
    for warning in sorted(set(warnings)):
        counts[warning.code] += 1
        ranked.append((counts[warning.code], warning))
    kept = []
    size = 0
    for _, warning in sorted(ranked)[:MAX_NAMES]:
        code, subject = shortened_texts([warning.code, warning.subject])
        short = ReportedWarning(code, subject, warning.message[:MAX_MESSAGE_CHARACTERS])
        size += len(json.dumps(vars(short)))
        if size > MAX_WARNINGS_BYTES:
            break
        kept.append(short)
    kept.sort()
    if omitted := len(ranked) - len(kept):
        kept.append(ReportedWarning("warnings-omitted", "report", f"more warnings not shown: {omitted}"))
    return tuple(kept)
