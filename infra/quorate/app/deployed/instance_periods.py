"""Keep a record's periods in step with the relays of its stack. No I/O happens here."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from quorate.contract.databases import BACKUP_DAYS, LABEL_SWITCHING
from quorate.swarm.data.periods import Period, Periods, extended, has_missed_switch, pruned, settled
from quorate.swarm.data.record import DataRecord, data_of
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.services import Raw

_RESTORABLE_SECONDS = BACKUP_DAYS * 86_400


def with_checked_periods(record: DataRecord, running: Mapping[str, Raw]) -> DataRecord:
    """Settle an interrupted switch, and drop periods that the services show to be incomplete."""
    if not record.periods:
        return record
    if not running or any(map(is_held, running.values())):
        # Nothing shows how far a planned switch got.
        return replace(record, periods=()) if record.periods[-1].is_planned else record
    periods = settled(record.periods, _instances(running))
    serving = {name: spec for name, spec in running.items() if LABEL_SWITCHING not in spec.get("Labels", {})}
    if has_missed_switch(periods, _instances(serving)):
        periods = ()
    return replace(record, periods=periods)


def with_planned_period(
    record: DataRecord, running: Mapping[str, Raw], wanted: Mapping[str, Raw], now: float
) -> DataRecord:
    """Add the instances that a release is about to write."""
    periods = record.periods
    if not periods and _instances(running):
        periods = extended((), _instances(running), now)
    elif not periods and _instances(wanted) and _has_used_only_containers(record):
        periods = (Period(since=0, instances={}),)
    if not periods:
        return record
    return _with_periods(record, extended(periods, _instances(wanted), now, is_planned=True), now)


def with_released_period(record: DataRecord, after: Mapping[str, Raw], now: float) -> DataRecord:
    """Confirm the instances that a release, or the restore after its failure, has left running."""
    instances = _instances(after)
    if not record.periods and not instances:
        return record
    return _with_periods(record, extended(settled(record.periods, instances), instances, now), now)


def _with_periods(record: DataRecord, periods: Periods, now: float) -> DataRecord:
    """Age alone causes no write."""
    if periods == record.periods:
        return record
    return replace(record, periods=pruned(periods, now - _RESTORABLE_SECONDS))


def _has_used_only_containers(record: DataRecord) -> bool:
    databases = [entry for entry in record.data if entry.is_database]
    return bool(databases) and not any(entry.instance for entry in databases)


def _instances(specs: Mapping[str, Raw]) -> dict[str, str]:
    return {
        user.service: entry.instance for entry in data_of(specs) if entry.instance for user in entry.users
    }
