"""Decide whether a command would leave recorded data for other or empty data. No I/O happens here."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.suggestions import suggest
from quorate.swarm.data.record import Data, DataRecord, State, Storage, User, merged

DATABASE_CHANGE = "database-change"
VOLUME_REPLACED = "volume-replaced"
FILES_ON_EFS = "files-on-efs"
MOVE_REMEDY = "No data is copied or deleted. To move it, see `quorate docs data change-storage`"
_COMMON_PATHS = frozenset({"/data", "/config", "/cache"})
"""Unrelated images keep their data at these paths."""


@dataclass(frozen=True)
class Hazard:
    """What to tell the user about a departure. `--allow` with the `code` gives consent."""

    code: str
    service: str
    cause: str
    remedy: str


@dataclass(frozen=True)
class Departure:
    """Recorded data that its users would leave, and the data that they would get instead, if any."""

    old: Data
    new: Data | None
    hazard: Hazard


def needs_consent(record: DataRecord, running: Sequence[Data], wanted: Sequence[Data]) -> list[Departure]:
    """Return every way in which `wanted`, which is all of a stack's data, departs from its record.

    If the running services contradict the record, any `wanted` is a choice between them, and needs consent.
    """
    departures = [*disagreements(record, running), *_departures(observed(record, running), running, wanted)]
    if not running:
        # Nothing shows how far an unfinished switch got, so either side may have the latest writes.
        departures += _departures(DataRecord(record.pending), (), wanted)
    first: dict[tuple[Storage, str], Departure] = {}
    for departure in departures:
        first.setdefault(departure.old.key, departure)
    return list(first.values())


def unrecognized_departures(
    record: DataRecord, running: Sequence[Data], wanted: Sequence[Data]
) -> Iterator[Departure]:
    """Yield the written volumes that `wanted` leaves while it starts another, however unlike the two are.

    Only a release from files needs consent for these. The old volume is not marked as left, so it stays
    protected, and a rollback returns to it freely.
    """
    in_use = [entry for entry in observed(record, running).in_use if not entry.is_database]
    volumes = {entry.key: entry for entry in wanted if not entry.is_database}
    arrivals = [
        new
        for new in volumes.values()
        if new.is_written and not any(old.key == new.key or _continues(old, new) for old in in_use)
    ]
    # The services of an unfinished release must not hide the directory that the record has.
    exports = {entry.key: entry.export for entry in (*in_use, *record.in_use)}
    for old in (entry for entry in in_use if entry.is_written):
        if kept := volumes.get(old.key):
            if kept.export and exports[old.key] not in ("", kept.export):
                yield Departure(old, kept, _other_export(exports[old.key], kept))
        elif arrivals and not any(_continues(old, new) for new in volumes.values()):
            yield Departure(old, arrivals[0], _unrelated_volume(old, arrivals[0]))


def shares_only_image(old: Data, new: Data, running: Collection[str]) -> bool:
    """Return whether nothing but an image suggests that a volume replaces another. `running` has services."""
    if old.is_database or not old.users or old.name == new.name or old.services & new.services:
        return False
    paths = {user.path for user in old.users} & {user.path for user in new.users}
    if old.state is State.UNUSED:
        return paths <= _COMMON_PATHS
    # A service that arrives as another leaves may be that one, renamed.
    return not paths and all(service in running for service in new.services)


def returns(record: DataRecord, running: Sequence[Data], earlier: Sequence[Data]) -> list[Departure]:
    """Return the left data that a revision or a backup would write to, unless `needs_consent` names it.

    Its successor may be in no record, such as a database outside the cluster.
    """
    left = {entry.key for entry in observed(record, running).data if entry.state is State.LEFT}
    named = [departure.new for departure in needs_consent(record, running, earlier)]
    written = (entry for entry in earlier if entry.is_written and entry not in named)
    return [Departure(entry, entry, _return_to(entry)) for entry in written if entry.key in left]


def disagreements(record: DataRecord, running: Sequence[Data]) -> list[Departure]:
    """Return the recorded data that the running services have left without the record's knowledge."""
    agreed = {entry.key for entry in record.pending}
    return [
        replace(departure, hazard=_disagreement(departure.old, departure.new))
        for departure in _departures(DataRecord(record.in_use), (), running)
        if departure.new and departure.new.key not in agreed
    ]


def observed(record: DataRecord, running: Sequence[Data]) -> DataRecord:
    """Add the data of the running services, except where they disagree with the record."""
    disputed = [departure.new for departure in disagreements(record, running)]
    undisputed = [entry for entry in running if entry not in disputed]
    # An unfinished release may not yet have created the services of data that it keeps.
    awaited = {entry.key for entry in record.pending} - {entry.key for entry in running}
    kept = [entry for entry in record.in_use if entry.key in awaited]
    return replace(record, data=_updated(record, (), [*undisputed, *kept]))


def released(record: DataRecord, before: Sequence[Data], after: Sequence[Data]) -> DataRecord:
    """Return the record once the services have changed from `before` to `after`, with any consent needed."""
    used = {entry.key for entry in after}
    known = observed(record, before)
    # An equal image does not show that the user has given a volume up, so it stays protected.
    guessed = {
        found.old.key
        for found in _departures(known, before, after)
        if found.new and shares_only_image(found.old, found.new, found.new.services)
    }
    data = []
    for entry in _updated(known, before, after):
        is_removed = (entry.state is State.IN_USE or entry.key in guessed) and entry.key not in used
        data.append(replace(entry, state=State.UNUSED) if is_removed else entry)
    return replace(record, data=tuple(data), pending=())


def _updated(record: DataRecord, running: Sequence[Data], wanted: Sequence[Data]) -> tuple[Data, ...]:
    entries = {entry.key: entry for entry in record.data}
    left = [departure.old for departure in _departures(record, running, wanted)]
    servers = {entry.name for entry in left if entry.storage is Storage.CONTAINER}
    for old in record.data:
        if old in left or (not old.is_database and old.services & servers):
            entries[old.key] = replace(old, state=State.LEFT)
        elif any(_continues(old, new) for new in _arrivals(record, old, wanted)):
            del entries[old.key]
    for entry in wanted:
        if entry.is_written:
            entries[entry.key] = entry
        elif former := entries.get(entry.key):
            absent = (user for user in former.users if user.service not in entry.services)
            entries[entry.key] = replace(former, users=(*absent, *entry.users))
    return merged(entries.values())


def _departures(record: DataRecord, running: Sequence[Data], wanted: Sequence[Data]) -> Iterator[Departure]:
    active = {entry.key for entry in running}
    for old in record.data:
        is_dispensable = bool(old.users) and not old.is_written
        if old.state is State.LEFT or is_dispensable:
            continue
        alike = [entry for entry in wanted if entry.is_database == old.is_database]
        compare = _leaves_database if old.is_database else _leaves_volume
        if departure := compare(old, alike, _arrivals(record, old, alike), is_running=old.key in active):
            yield departure


def _arrivals(record: DataRecord, old: Data, wanted: Sequence[Data]) -> list[Data]:
    """Return the data that could take the place of `old`, because the stack has not had both side by side."""
    beside = {entry.key for entry in record.data if entry.state in (State.IN_USE, old.state)}
    return [entry for entry in wanted if entry.key not in beside]


def _continues(old: Data, new: Data) -> bool:
    """A container's data is in its volumes, which have their own entries. An import copies a volume."""
    if old.storage is Storage.CONTAINER:
        return new.storage is Storage.CONTAINER
    if old.export and old.export == new.export:
        return True
    return old.name == new.name and (old.storage, new.storage) == (Storage.PINNED, Storage.DURABLE)


def _leaves_database(
    old: Data, wanted: Sequence[Data], arrivals: Sequence[Data], *, is_running: bool
) -> Departure | None:
    candidates = wanted if old.state is State.IN_USE else arrivals
    successors = [new for new in candidates if new.services & old.services]
    if not successors:
        successors = [new for new in wanted if new.key == old.key or new in arrivals]
    if any(new.identity == old.identity for new in successors):
        return None
    if not successors and not (is_running and old.storage is Storage.RDS):
        return None
    service = min(old.services, default=old.name)
    successor = successors[0] if successors else None
    cause = database_change(service, old, successor)
    return Departure(old, successor, Hazard(DATABASE_CHANGE, service, cause, MOVE_REMEDY))


def database_change(service: str, old: Data, new: Data | None) -> str:
    if new is None:
        return f"{service} serves {_describe(old)}, which this release would no longer use"
    return f"{service} would switch from {_describe(old)} to {_describe(new, old)}"


def _leaves_volume(
    old: Data, wanted: Sequence[Data], arrivals: Sequence[Data], *, is_running: bool
) -> Departure | None:
    code = FILES_ON_EFS if old.storage is Storage.SHARED and not is_running else VOLUME_REPLACED
    kept = next((new for new in wanted if new.name == old.name), None)
    kept = kept or next((new for new in wanted if _continues(old, new)), None)
    if kept and kept in arrivals and not _continues(old, kept):
        return Departure(old, kept, _other_storage(old, kept))
    mounts = [(new, user) for new in wanted for user in new.users]
    for new, user in sorted(mounts, key=lambda mount: _likeness(old, mount[1]), reverse=True):
        if kept and user.service in kept.services:
            continue
        is_remounted = old.state is State.IN_USE and _has_same_mount(old, user)
        is_similar = _replaces_writer(old, kept, user) if kept else _resembles(old, user)
        if is_remounted or (new in arrivals and user.writes and is_similar):
            return Departure(old, new, _other_volume(code, old, new, user))
    return None


def _likeness(old: Data, user: User) -> tuple[bool, bool, bool]:
    """Rank a mount as the successor of `old`, because several volumes can be renamed at once."""
    has_same_path = any(former.path == user.path for former in old.users)
    return _has_same_mount(old, user), user.service in old.services, has_same_path


def _has_same_mount(old: Data, user: User) -> bool:
    return (user.service, user.path) in {
        (former.service, former.path) for former in old.users if former.writes
    }


def _replaces_writer(old: Data, kept: Data, user: User) -> bool:
    """Return whether `user` may be a renamed writer of a volume that only its other users still mount."""
    if kept.services - old.services:
        return False
    gone = (former for former in old.users if former.writes and former.service not in kept.services)
    return any((former.image, former.path) == (user.image, user.path) for former in gone)


def _resembles(old: Data, user: User) -> bool:
    """Return whether a new volume's user may be one of the old volume's, whatever was renamed."""
    if not old.users:  # Quorate 0.5.0 kept only the names of a removed stack's volumes.
        return old.state is State.IN_USE
    for former in old.users:
        is_same_program = former.service == user.service or former.image == user.image
        if former.path == user.path and (is_same_program or user.path not in _COMMON_PATHS):
            return True
        if is_same_program and old.state is State.IN_USE:
            return True
    return False


def _other_volume(code: str, old: Data, new: Data, user: User) -> Hazard:
    cause = f"{user.service} will mount {new.name} at {user.path} instead of {old.name}, which has its data"
    remedy = (
        "The data stays where it is. To keep using it, restore the mount, or give the new volume "
        f"`name: {old.name}`"
    )
    return Hazard(code, user.service, cause, remedy)


def _unrelated_volume(old: Data, new: Data) -> Hazard:
    service = min(new.services)
    cause = f"{service} will start on volume {new.name}, and no service will mount {old.name}, which has data"
    remedy = f"The data stays where it is. If {service} needs it, give the new volume `name: {old.name}`"
    return Hazard(VOLUME_REPLACED, service, cause, remedy)


def _other_export(old: str, new: Data) -> Hazard:
    cause = f"volume {new.name} has its data in {old}, and would mount {new.export}"
    remedy = "The data stays where it is. To keep using it, restore the volume's `driver_opts`"
    return Hazard(VOLUME_REPLACED, min(new.services), cause, remedy)


def _other_storage(old: Data, new: Data) -> Hazard:
    code = FILES_ON_EFS if old.storage is Storage.SHARED else VOLUME_REPLACED
    cause = f"volume {old.name} has its data in {old.storage} storage, and would get {new.storage} storage"
    setting = "efs" if old.storage is Storage.SHARED else old.storage
    remedy = f"To keep its data, restore its driver, or set `x-quorate: {{storage: {setting}}}` on the volume"
    return Hazard(code, min(new.services), cause, remedy)


def _return_to(left: Data) -> Hazard:
    service = min(left.services)
    code = DATABASE_CHANGE if left.is_database else VOLUME_REPLACED
    cause = f"{service} would return to {_describe(left)}, which the stack has left"
    return Hazard(code, service, cause, MOVE_REMEDY)


def _disagreement(old: Data, new: Data) -> Hazard:
    service = min(new.services)
    code = DATABASE_CHANGE if old.is_database else VOLUME_REPLACED
    cause = f"the stack's record has {_describe(old)}, but {service} uses {_describe(new, old)}"
    setting = "`x-quorate.database` and POSTGRES_DB" if old.is_database else "the volume's `name`"
    remedy = f"Choose either with {setting}, and run {suggest('deploy --allow', code)}"
    return Hazard(code, service, cause, remedy)


def _describe(data: Data, former: Data | None = None) -> str:
    if not data.is_database:
        return f"the {data.storage} volume {data.name}"
    if data.storage is Storage.CONTAINER:
        return "the data of a container"
    if former is None or former.instance != data.instance:
        return f"database {data.instance} on RDS"
    if former.resource_id == data.resource_id:
        return "another POSTGRES_DB"
    return "a new instance of that name"
