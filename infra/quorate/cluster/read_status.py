"""Read all facts of a cluster's status from its table and from AWS."""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Any

from quorate.client.aws.errors import with_policy_hint
from quorate.client.aws.zone_ids import read_zone_ids
from quorate.client.background import in_background
from quorate.client.follow_request import find_open
from quorate.client.request_table import RequestTable
from quorate.cluster.backups import backup_state
from quorate.cluster.ingress.expiry import certificate_problems
from quorate.cluster.managers.slots import outdated_managers
from quorate.cluster.pools.group_states import group_states
from quorate.cluster.pools.outdated import outdated_by_pool
from quorate.cluster.status.alarms import read_alarms, subscriber_warnings
from quorate.cluster.status.databases import database_state, read_databases
from quorate.cluster.status.efs_backups import volumes_without_backup
from quorate.cluster.status.facts import ClusterFacts
from quorate.cluster.status.haproxy_ages import old_haproxy_warnings
from quorate.cluster.status.image_ages import image_ages
from quorate.cluster.status.launch_images import unavailable_images
from quorate.cluster.status.stopped_voters import SHORT_CALLS, VoterStates, voter_states
from quorate.cluster.status.target_health import read_target_health
from quorate.cluster.status.zonal_data import zonal_data
from quorate.contract.pool_rolls import is_abandoned
from quorate.contract.reports import Report
from quorate.errors import QuorateError, Unknown

_UPDATE_POLICY = "Run `pulumi up`, and attach the current `operatorPolicy`"


def read_facts(table: RequestTable) -> ClusterFacts:
    groups = group_states(table.cluster, table.session)
    (report, voters), roll, now = _checked_report(table), table.roll(), time.time()
    targets = in_background(lambda: read_target_health(table, report))
    certificates = in_background(lambda: certificate_problems(table))
    launches = in_background(lambda: unavailable_images(table, [group.name for group in groups]))
    active, abandoned = (None, roll) if roll and is_abandoned(roll, now) else (roll, None)
    request = find_open(table) or active
    facts = ClusterFacts(
        table.cluster,
        now,
        report,
        groups,
        request,
        voters=voters,
        abandoned_roll=abandoned,
        region=table.session.region_name,
    )
    instances = [instance for group in groups for instance in group.ids]
    facts = _with_read(facts, "complaints", lambda: table.node_reports(instances))
    facts = _with_read(facts, "scaling", table.scaling_report)
    with suppress(Unknown):  # An older operator policy cannot read the managers' image parameter.
        facts = replace(facts, outdated_managers=tuple(outdated_managers(table, groups)))
    facts = _with_read(facts, "backup", lambda: backup_state(table))
    facts = _with_read(facts, "images", lambda: image_ages(table.session, instances, now))
    facts = _with_haproxy(table, facts)
    facts = _with_read(facts, "outdated", lambda: outdated_by_pool(table.cluster, table.session, groups))
    facts = _with_alarms(table, _with_zone_ids(table, _with_data(table, facts)))
    try:
        facts = replace(facts, launch_warnings=launches.result())
    except QuorateError as error:
        facts = replace(facts, launches_unknown=str(error))
    return replace(facts, targets=targets.result(), certificates=certificates.result())


def _with_read(facts: ClusterFacts, field: str, read: Callable[[], object]) -> ClusterFacts:
    """Set a field, or its `_unknown` twin. A failed read must not hide the rest during an outage."""
    try:
        fields: dict[str, Any] = {field: read()}
    except Unknown as error:
        fields = {f"{field}_unknown": str(error)}
    return replace(facts, **fields)


def _with_haproxy(table: RequestTable, facts: ClusterFacts) -> ClusterFacts:
    try:
        return replace(facts, old_haproxy=old_haproxy_warnings(table, facts.report, facts.now))
    except Unknown as error:
        return replace(facts, haproxy_unknown=str(error))


def _with_zone_ids(table: RequestTable, facts: ClusterFacts) -> ClusterFacts:
    """Read the zone IDs if the status can contain zone names."""
    has_errors = (facts.report and facts.report.troubles) or any(group.failure for group in facts.groups)
    if not (facts.databases or has_errors):
        return facts
    return replace(facts, zone_ids=read_zone_ids(table.session.client("ec2", config=SHORT_CALLS)))


def _with_data(table: RequestTable, facts: ClusterFacts) -> ClusterFacts:
    with suppress(Unknown):  # Not every role may read the data records.
        facts = replace(facts, efs_without_backup=volumes_without_backup(table))
    try:
        databases = [database_state(table, database) for database in read_databases(table).instances]
        return replace(facts, databases=databases, zonal_data=zonal_data(table))
    except Unknown as error:
        return replace(facts, data_unknown=str(error))


def _with_alarms(table: RequestTable, facts: ClusterFacts) -> ClusterFacts:
    try:
        plan = table.plan()
        alarms = read_alarms(table.session, table.cluster) if plan and plan.monitoring else ()
    except QuorateError as error:
        return replace(facts, alarms_unknown=with_policy_hint(error, _UPDATE_POLICY))
    try:
        return replace(facts, alarms=alarms, subscriber_warnings=subscriber_warnings(table.session, alarms))
    except Unknown as error:
        return replace(facts, alarms=alarms, subscribers_unknown=str(error))


def _checked_report(table: RequestTable) -> tuple[Report | None, VoterStates]:
    """Return the leader's report, and EC2's view of its voters."""
    report = table.report()
    if report is None:
        return None, VoterStates()
    voters = voter_states(table.cluster, table.session, report)
    # The leader may have removed a voter between the two reads.
    if voters.contradict_report and (newer := table.report()) and newer != report:
        return newer, voter_states(table.cluster, table.session, newer)
    return report, voters
