"""Choose the RDS instance that a point-in-time restore reads."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from quorate.app.database.identity import relayed_database
from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import DatabaseState, database_state
from quorate.contract.databases import BACKUP_DAYS, ManagedDatabase, ManagedDatabases
from quorate.deploy.revisions.store import Revision
from quorate.errors import Failed, Unknown, UsageError
from quorate.suggestions import suggest
from quorate.swarm.data.periods import instance_at
from quorate.swarm.data.record import DataRecord
from quorate.timestamps import format_timestamp, parse_timestamp

_DAY_SECONDS = 86_400


@dataclass(frozen=True)
class Source:
    """An instance that RDS can restore. `doubt` says why it may not be the one that served."""

    instance: ManagedDatabase
    doubt: str = ""


@dataclass(frozen=True)
class StackPast:
    """What is known about the instances that a stack has used. `relays` has each running relay's instance."""

    table: RequestTable
    cluster: ManagedDatabases
    record: DataRecord
    revisions: Sequence[Revision]
    relays: Mapping[str, str]

    def state_of(self, instance: ManagedDatabase) -> DatabaseState:
        state = database_state(self.table, instance)
        if state.error:
            raise Unknown(state.problem)
        return state


def choose_source(stack: StackPast, relay: str, at: str, requested: str | None = None) -> Source:
    """Return the instance that served at a time, or the requested one. Raises Failed if it is unusable."""
    moment = parse_timestamp(at).timestamp()
    earliest = time.time() - BACKUP_DAYS * _DAY_SECONDS
    if moment < earliest:
        raise Failed(
            f"cannot restore {at}: RDS keeps {BACKUP_DAYS} days. Choose a time after "
            f"{format_timestamp(earliest)}"
        )
    served = instance_at(stack.record.periods, relay, moment)
    if served is None:
        served = _by_revisions(stack, relay, at)
    if requested is not None:
        source = _requested(stack, relay, at, requested, served)
    elif served is None:
        source = _only_candidate(stack, relay, at)
    elif instance := _existing_at(stack, served, at):
        source = Source(instance)
    else:
        raise _none_served(relay, at)
    _require_backup(stack, source.instance, at)
    return source


def _by_revisions(stack: StackPast, relay: str, at: str) -> str | None:
    """For a time before the record's periods. A revision counts only if its successor shows when it ended."""
    revisions = stack.revisions
    earlier = [revision for revision in revisions if revision.created <= at]
    if not earlier or relay not in earlier[-1].specs:
        return None
    nearest = earlier[-1]
    instance = relayed_database(nearest.specs[relay])
    if nearest is revisions[-1]:
        # A switch that was killed has stored no revision.
        return instance if instance == stack.relays[relay] else None
    successor = next((revision for revision in revisions if revision.number == nearest.number + 1), None)
    if successor is None:
        return None
    has_switched = relayed_database(successor.specs.get(relay, {})) != instance
    # Observed specs began to run at an unknown time before they were stored.
    return None if has_switched and successor.is_observed else instance


def _requested(stack: StackPast, relay: str, at: str, name: str, served: str | None) -> Source:
    names = sorted(filter(stack.cluster.named, _used_instances(stack, relay)))
    if name not in names:
        raise UsageError(
            f"invalid --from {name!r:.80}: expected an instance that {relay} has used: {', '.join(names)}"
        )
    instance = _existing_at(stack, name, at)
    if instance is None:
        raise Failed(f"cannot restore {at}: database {name} did not exist then. Choose a later time")
    if served in (None, name):
        return Source(instance)
    actual = f"database {served}" if served else "no RDS instance"
    return Source(instance, f"{actual} served {relay} at {at}, and database {name} did not")


def _only_candidate(stack: StackPast, relay: str, at: str) -> Source:
    used = sorted(_used_instances(stack, relay))
    candidates = [instance for name in used if (instance := _existing_at(stack, name, at))]
    if not candidates:
        raise _none_served(relay, at)
    unknown = f"the stack's record does not show which database served {relay} at {at}"
    if len(candidates) > 1:
        names = " or ".join(instance.name for instance in candidates)
        raise Failed(
            f"{unknown}. It can be {names}. Nothing was changed. Repeat the command with `--from DATABASE`"
        )
    (instance,) = candidates
    former = (entry for entry in stack.record.data if entry.is_database and relay in entry.services)
    if all(stack.cluster.named(entry.instance) for entry in former):
        return Source(instance)
    return Source(instance, f"{unknown}. Of those that it has used, only {instance.name} can be restored")


def _used_instances(stack: StackPast, relay: str) -> set[str]:
    """Name the instances that a relay may have used, also under an earlier name."""
    others = stack.relays.keys() - {relay}
    recorded = {
        entry.instance
        for entry in stack.record.data
        if relay in entry.services or not entry.services & others
    }
    released = {relayed_database(revision.specs.get(relay, {})) for revision in stack.revisions}
    return {stack.relays[relay], *recorded, *released} - {""}


def _existing_at(stack: StackPast, name: str, at: str) -> ManagedDatabase | None:
    instance = stack.cluster.named(name)
    created = stack.state_of(instance).created if instance else None
    if created is None or created > parse_timestamp(at).timestamp():
        return None
    return instance


def _require_backup(stack: StackPast, instance: ManagedDatabase, at: str) -> None:
    until = stack.state_of(instance).restorable_until
    if until is None:
        raise Failed(f"cannot restore {at}: database {instance.name} has no backup. Run {suggest('status')}")
    if parse_timestamp(at).timestamp() > until:
        raise Failed(
            f"cannot restore {at}: database {instance.name} is restorable until {format_timestamp(until)}, "
            "which lags by up to five minutes. Wait, or choose an earlier time"
        )


def _none_served(relay: str, at: str) -> Failed:
    return Failed(
        f"cannot restore {at}: no existing RDS instance served {relay} then. Choose a later time; "
        f"{suggest('history')} lists the releases"
    )
