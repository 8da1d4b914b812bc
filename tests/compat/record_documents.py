"""Records the table items and other stored documents of a release, with its own writers and readers:

    .venv/bin/python tests/compat/record_documents.py > tests/compat/documents/VERSION.json

Never edit a recording to make a test pass.
"""

import dataclasses
import enum
import json
import sys
import types
import typing
from collections.abc import Mapping
from itertools import count
from pkgutil import resolve_name
from types import SimpleNamespace

from quorate.swarm.cloud.dynamodb import Claim, CoordinationTable

# The reader of each format, and the dataclass that its writer takes.
FORMATS = {
    "quorate.agent.steward.data.store:decode": "quorate.swarm.state.inventories:NodeInventory",
    "quorate.contract.backups:read_backup_config": "BackupConfig",
    "quorate.contract.backups:read_backup_status": "BackupStatus",
    "quorate.contract.backups:read_manifest": "Manifest",
    "quorate.contract.databases:ManagedDatabases.from_json": "ManagedDatabases",
    "quorate.contract.drills:Drill.from_json": "Drill",
    "quorate.contract.durable_volumes:VolumeRegistry.from_json": "VolumeRegistry",
    "quorate.contract.events:read_history": "Event",
    "quorate.contract.forecasts:read_forecast": "DrainForecast",
    "quorate.contract.inventory:read_inventory": "LocalMount",
    "quorate.contract.job_records:JobRecord.from_json": "JobRecord",
    "quorate.contract.node_list:NodeList.from_document": "NodeList",
    "quorate.contract.node_reports:read_node_report": "NodeReport",
    "quorate.contract.plan:read_plan": "Plan",
    "quorate.contract.pool_scaling:read_hold": "PoolHold",
    "quorate.contract.recovery:read_recover_request": "RecoverRequest",
    "quorate.contract.recovery:read_survivor_report": "SurvivorReport",
    "quorate.contract.reports:read_report": "Report",
    "quorate.contract.requests:read_answer": "StewardAnswer",
    "quorate.contract.requests:read_request": "Request",
    "quorate.contract.restore:read_restore_progress": "RestoreProgress",
    "quorate.contract.restore:read_restore_request": "RestoreRequest",
    "quorate.contract.restore:read_worker_report": "WorkerReport",
    "quorate.contract.round_trips:read_round_trips": "RoundTrips",
    "quorate.contract.scaling_reports:read_scaling_report": "ScalingReport",
    "quorate.contract.volume_grants:Grants.from_json": "Grants",
    "quorate.contract.volume_grants:Mounts.from_json": "Mounts",
    "quorate.contract.volume_requests:VolumeRequest.from_json": "VolumeRequest",
    "quorate.operations.app.transfer.exports:Manifest.from_json": "Manifest",
    "quorate.swarm.data.record:DataRecord.from_json": "DataRecord",
    "quorate.swarm.state.deployments:read_entries": "LogEntry",
    "quorate.swarm.state.homes:read_home": "Home",
}
LIST_WRITERS = {
    "Event": "quorate.contract.events:write_history",
    "LocalMount": "quorate.contract.inventory:write_inventory",
    "LogEntry": "quorate.swarm.state.deployments:write_entries",
}


def dataclass_of(reader):
    name = FORMATS[reader]
    return resolve_name(name if ":" in name else f"{reader.partition(':')[0]}:{name}")


def example(kind, numbers, *, complete):
    """Build a value whose strings and numbers all differ. Fields keep their defaults unless `complete`."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if dataclasses.is_dataclass(kind):
        hints = typing.get_type_hints(kind)
        names = [
            field.name
            for field in dataclasses.fields(kind)
            if field.name not in {"schema", "ignored_keys"}
            and (complete or field.default is field.default_factory is dataclasses.MISSING)
        ]
        return kind(**{name: example(hints[name], numbers, complete=complete) for name in names})
    if origin is typing.Literal:
        return arguments[-1]
    parts = [example(part, numbers, complete=complete) for part in arguments if part not in (..., type(None))]
    if origin in (types.UnionType, typing.Union):
        return parts[0]
    if origin is not None:
        return dict([parts]) if origin is Mapping else tuple(parts)
    if isinstance(kind, enum.EnumMeta):
        return list(kind)[-1]
    number = next(numbers)
    return {int: number, float: number + 0.5, bool: True}.get(kind, f"é{number}")


def write(value):
    """Serialize a value with the release's writer."""
    match type(value).__name__:
        case "Plan":
            return json.loads(resolve_name("quorate.contract.plan:write_plan")(value))["document"]["S"]
        case name if name in LIST_WRITERS:
            return resolve_name(LIST_WRITERS[name])([value])
        case "NodeInventory":
            return resolve_name("quorate.agent.steward.data.store:encode")({"i-1": value})
        case "NodeList":
            return value.to_document()
        case "Home":  # Its place is a label value, which must be ASCII.
            value = dataclasses.replace(value, place="i-1")
    return value.to_json()


def as_json(value):
    return json.loads(json.dumps(value, default=dataclasses.asdict))


def documents():
    """Yield each format's reader, a document, and the value that the release reads from it."""
    for reader in FORMATS:
        for complete in (True, False):
            document = write(example(dataclass_of(reader), count(1), complete=complete))
            yield reader, document, resolve_name(reader)(document)


def coordination_items():
    """Return the claims and the epoch that the release's client writes. They are not JSON documents."""
    items = []
    aws = SimpleNamespace(get_item=lambda *_: None, put_item=lambda _table, item, *_: items.append(item))
    table = CoordinationTable(aws, "shop")
    table.create_claim(Claim("CREATING", owner="i-1", nonce="n", expiry=100.0))
    table.publish_addresses(Claim("READY", cluster_id="c", addresses=("10.0.0.1:2377",)))
    table.take_epoch("node")
    return items


if __name__ == "__main__":
    rows = [{"reader": row[0], "document": row[1], "value": row[2]} for row in documents()]
    lines = ",\n".join(json.dumps(as_json(row)) for row in rows)
    sys.stdout.write(f'{{"items": {json.dumps(coordination_items())},\n"documents": [\n{lines}\n]}}\n')
