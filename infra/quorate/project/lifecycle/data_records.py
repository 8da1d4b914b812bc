"""Compare the stacks' records with an update, and end the entries of data that is gone."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from quorate.client.data_records.store import RecordStore
from quorate.contract.data_records import records_path
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.managed_data import DATABASE_SNAPSHOT, FILE_SYSTEM
from quorate.project.lifecycle.retained import DATA_RECORD, Retained
from quorate.settings.schema.databases import DatabaseKeys
from quorate.swarm.data.consent import needs_consent
from quorate.swarm.data.record import Copy, Data, DataRecord, State, Storage

Records = Mapping[str, DataRecord]
"""By stack."""
_EMPTY = DataRecord(())


def read_records(account: Account) -> dict[str, DataRecord]:
    """Raises Unknown unless all of them can be read."""
    return _store(account).read_all()


def write_records(account: Account, records: Records) -> None:
    """Call this only while the cluster has no swarm, because it takes no lock. An empty record is deleted."""
    if not records:
        return
    store = _store(account)
    stored = store.listing()
    for stack, record in records.items():
        if record == _EMPTY:
            name = f"{records_path(account.cluster)}/{stack}"
            account.call("ssm.delete_parameter", ignore=["ParameterNotFound"], Name=name)
        elif record != stored.get(stack):
            store.write(stack, record)


def surviving(records: Records, retained: Collection[Retained]) -> dict[str, DataRecord]:
    """Return the records without the data that was deleted with the cluster, or since."""
    return {stack: _surviving_record(record, retained) for stack, record in records.items()}


def forget_destroyed(account: Account, retained: Collection[Retained]) -> list[Retained]:
    """Update the records of a removed cluster, and return `retained` without those that have ended."""
    records = surviving(read_records(account), retained)
    write_records(account, records)
    ended = {stack for stack, record in records.items() if record == _EMPTY}
    return [item for item in retained if item.kind != DATA_RECORD or item.name not in ended]


def unrestored(records: Records, databases: Mapping[str, DatabaseKeys]) -> set[str]:
    """Return the recorded instances that a new cluster with these `databases` would certainly lack."""
    recorded = {entry.instance for record in records.values() for entry in record.in_use if entry.instance}
    restored = {name for name, keys in databases.items() if keys.restore}
    if restored - recorded:
        return set()  # Only the snapshots show which database has got a new name.
    return recorded - restored


def left_databases(records: Records, instances: Collection[str]) -> Iterator[tuple[str, Data]]:
    """Yield each stack and database for which going without these instances needs consent."""
    for stack, record in records.items():
        wanted = [entry for entry in record.in_use if not entry.instance or entry.instance not in instances]
        for departure in needs_consent(record, record.in_use, wanted):
            yield stack, departure.old


def leaving(record: DataRecord, left: Data) -> DataRecord:
    data = (replace(entry, state=State.LEFT) if entry.key == left.key else entry for entry in record.data)
    return replace(record, data=tuple(data))


def _surviving_record(record: DataRecord, retained: Collection[Retained]) -> DataRecord:
    """A copy is stored beside its live data, and so shares its fate. The periods end with the instances."""
    data = _survivors(record.data, retained)
    destroyed = {entry.key for entry in record.in_use} - {entry.key for entry in data}

    def remainder(copy: Copy) -> Copy:
        return replace(copy, stores=tuple(store for store in copy.stores if store.key not in destroyed))

    copies = tuple(copy for copy in map(remainder, record.copies) if data and copy.stores)
    switch = None
    if record.switch and (kept := remainder(record.switch.kept)).stores:
        switch = replace(record.switch, kept=kept)
    return DataRecord(data, _survivors(record.pending, retained), copies, switch, routes=record.routes)


def _survivors(data: Collection[Data], retained: Collection[Retained]) -> tuple[Data, ...]:
    kept = [entry for entry in data if _survives(entry, retained)]
    mounting = {service for entry in kept if not entry.is_database for service in entry.services}
    # A container's database is in its volumes.
    return tuple(entry for entry in kept if entry.storage is not Storage.CONTAINER or entry.name in mounting)


def _survives(entry: Data, retained: Collection[Retained]) -> bool:
    """A resource with the ID `*` could not be listed, and so may exist."""
    if entry.external:
        return True
    match entry.storage:
        case Storage.RDS:
            snapshots = (item for item in retained if item.kind == DATABASE_SNAPSHOT)
            return any(item.id == "*" or item.name == entry.instance for item in snapshots)
        case Storage.DURABLE:
            names = {item.name for item in retained if item.kind in ("volume", "snapshot")}
            return bool(names) if "{{" in entry.name else entry.name in names
        case Storage.SHARED:
            return any(item.kind == FILE_SYSTEM for item in retained)
        case _:
            return entry.storage is Storage.CONTAINER


def _store(account: Account) -> RecordStore:
    return RecordStore(account.table.session, account.cluster)
