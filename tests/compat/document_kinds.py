"""The reader and the writer of each kind of stored document.

Recordings name the kinds, so never rename or remove one. When a reader moves, change only its row.
"""

import json
from collections.abc import Callable
from dataclasses import dataclass, replace

from quorate.contract import (
    backups,
    databases,
    drills,
    durable_volumes,
    events,
    forecasts,
    inventory,
    job_records,
    node_reports,
    plan,
    pool_scaling,
    recovery,
    reports,
    requests,
    restore,
    round_trips,
    scaling_reports,
    volume_grants,
    volume_requests,
)
from quorate.contract.node_list import NodeList
from quorate.data import exports
from quorate.swarm.cloud import inventory_store
from quorate.swarm.data import record
from quorate.swarm.state import deployments, homes
from quorate.swarm.state.inventories import NodeInventory


@dataclass(frozen=True)
class Kind:
    """A kind of document. `write` takes an instance of `content`, and `read` takes the result."""

    content: type
    read: Callable
    write: Callable


def _record(content):
    return Kind(content, content.from_json, content.to_json)


def _one(write_list):
    return lambda value: write_list([value])


def _write_home(home):
    return replace(home, place="i-1").to_json()  # The place is a label value, which must be ASCII.


def _write_plan(value):
    return json.loads(plan.write_plan(value))["document"]["S"]


def _write_inventories(value):
    return inventory_store.encode({"i-1": value})


KINDS = {
    "answer": _record(requests.StewardAnswer),
    "backup-config": _record(backups.BackupConfig),
    "backup-manifest": Kind(backups.Manifest, backups.read_manifest, backups.Manifest.to_json),
    "backup-status": _record(backups.BackupStatus),
    "data-record": _record(record.DataRecord),
    "databases": _record(databases.ManagedDatabases),
    "deployment-log": Kind(deployments.LogEntry, deployments.read_entries, _one(deployments.write_entries)),
    "drill": _record(drills.Drill),
    "event-history": Kind(events.Event, events.read_history, _one(events.write_history)),
    "export-manifest": _record(exports.Manifest),
    "forecast": _record(forecasts.DrainForecast),
    "home": Kind(homes.Home, homes.read_home, _write_home),
    "inventory": Kind(inventory.LocalMount, inventory.read_inventory, _one(inventory.write_inventory)),
    "job-record": _record(job_records.JobRecord),
    "node-list": Kind(NodeList, NodeList.from_document, NodeList.to_document),
    "node-report": _record(node_reports.NodeReport),
    "plan": Kind(plan.Plan, plan.read_plan, _write_plan),
    "pool-hold": _record(pool_scaling.PoolHold),
    "recover-request": _record(recovery.RecoverRequest),
    "report": _record(reports.Report),
    "request": _record(requests.Request),
    "restore-progress": _record(restore.RestoreProgress),
    "restore-request": _record(restore.RestoreRequest),
    "round-trips": _record(round_trips.RoundTrips),
    "scaling-report": _record(scaling_reports.ScalingReport),
    "stored-inventories": Kind(NodeInventory, inventory_store.decode, _write_inventories),
    "survivor-report": _record(recovery.SurvivorReport),
    "volume-grants": _record(volume_grants.Grants),
    "volume-mounts": _record(volume_grants.Mounts),
    "volume-registry": _record(durable_volumes.VolumeRegistry),
    "volume-request": _record(volume_requests.VolumeRequest),
    "worker-report": _record(restore.WorkerReport),
}
READERS_UNTIL_0_8 = {
    "quorate.agent.steward.data.store:decode": "stored-inventories",
    "quorate.contract.backups:read_backup_config": "backup-config",
    "quorate.contract.backups:read_backup_status": "backup-status",
    "quorate.contract.backups:read_manifest": "backup-manifest",
    "quorate.contract.databases:ManagedDatabases.from_json": "databases",
    "quorate.contract.drills:Drill.from_json": "drill",
    "quorate.contract.durable_volumes:VolumeRegistry.from_json": "volume-registry",
    "quorate.contract.events:read_history": "event-history",
    "quorate.contract.forecasts:read_forecast": "forecast",
    "quorate.contract.inventory:read_inventory": "inventory",
    "quorate.contract.job_records:JobRecord.from_json": "job-record",
    "quorate.contract.node_list:NodeList.from_document": "node-list",
    "quorate.contract.node_reports:read_node_report": "node-report",
    "quorate.contract.plan:read_plan": "plan",
    "quorate.contract.pool_scaling:read_hold": "pool-hold",
    "quorate.contract.recovery:read_recover_request": "recover-request",
    "quorate.contract.recovery:read_survivor_report": "survivor-report",
    "quorate.contract.reports:read_report": "report",
    "quorate.contract.requests:read_answer": "answer",
    "quorate.contract.requests:read_request": "request",
    "quorate.contract.restore:read_restore_progress": "restore-progress",
    "quorate.contract.restore:read_restore_request": "restore-request",
    "quorate.contract.restore:read_worker_report": "worker-report",
    "quorate.contract.round_trips:read_round_trips": "round-trips",
    "quorate.contract.scaling_reports:read_scaling_report": "scaling-report",
    "quorate.contract.volume_grants:Grants.from_json": "volume-grants",
    "quorate.contract.volume_grants:Mounts.from_json": "volume-mounts",
    "quorate.contract.volume_requests:VolumeRequest.from_json": "volume-request",
    "quorate.operations.app.transfer.exports:Manifest.from_json": "export-manifest",
    "quorate.swarm.data.record:DataRecord.from_json": "data-record",
    "quorate.swarm.state.deployments:read_entries": "deployment-log",
    "quorate.swarm.state.homes:read_home": "home",
}
"""Recordings up to 0.8.0 name their release's reader instead of the kind."""


def kind_of(row):
    """Return the kind of a recorded document."""
    return row.get("kind") or READERS_UNTIL_0_8[row["reader"]]
