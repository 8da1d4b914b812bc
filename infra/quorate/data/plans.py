"""Decide which data an import, a copy or a restore replaces, and with what. This changes nothing."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.data.exports import MANIFEST, PARTIAL, Manifest, read_manifest, whole_file
from quorate.data.matching import Role, counterpart, role_of
from quorate.data.postgres.dump_file import read_dump
from quorate.data.postgres.url import login_of
from quorate.data.session import DataSession
from quorate.data.stores import Kind, LeftOut, Server, Source, Store, describe, kind_of
from quorate.errors import Failed, UsageError
from quorate.suggestions import suggest
from quorate.swarm.data.record import Copy, Data, Switch
from quorate.swarm.state.paused_services import is_paused

_LONGEST_CAUSE = 80


@dataclass(frozen=True)
class Replacement:
    """A store and its new data. `source` is None if that is already in a copy. `origin` describes it."""

    store: Store
    origin: str
    source: Source | None = None


@dataclass(frozen=True)
class Plan:
    """What a command replaces. `cause` describes the copy that keeps the replaced data."""

    replacements: Sequence[Replacement]
    cause: str
    starts: bool
    request: str = ""
    """See `Switch.request`."""
    restored: Copy | None = None
    resumed: Switch | None = None
    left_out: Sequence[LeftOut] = ()
    """Data that the source had and does not provide."""
    allowed: frozenset[str] = frozenset()
    """The values of --allow."""
    may_be_outdated: bool = False
    """Whether the user may have meant newer data than the resumed switch has."""
    is_foreign: bool = False
    """Whether an environment gets data that is not known to be its own, and so may be production's."""

    @property
    def stores(self) -> list[Store]:
        return [replacement.store for replacement in self.replacements]

    @property
    def terms(self) -> object:
        """Everything that the user's consent depends on."""
        targets = [(replacement.store.data.key, replacement.origin) for replacement in self.replacements]
        return targets, self.starts, self.resumed

    def read_left_out(self) -> list[LeftOut]:
        """Return `left_out`, and the data that only the sources' servers show. Requires the lock."""
        left_out = list(self.left_out)
        for replacement in self.replacements:
            if not isinstance(replacement.source, Path | Server | None):
                left_out += replacement.source.left_out()
        return left_out


@dataclass(frozen=True)
class Selection:
    """The values of --database and --volume. Without either, everything is selected."""

    database: str | None = None
    volume: str | None = None

    def stores(self, session: DataSession, *, is_target: bool = False) -> list[Store]:
        """Raises UsageError for an unknown name, and Failed if there is no store."""
        names: dict[Kind, str | None] = {"database": self.database, "volume": self.volume}
        named = [
            _select(session, kind, name, is_target=is_target)
            for kind, name in names.items()
            if name is not None
        ]
        if not session.stores:
            raise Failed(
                f"{session.stack} has no PostgreSQL database and no volume of plain files"
                + _explain(session.left_out, is_target=is_target)
            )
        return named or list(session.stores)


def plan_import(session: DataSession, path: Path, selection: Selection, *, starts: bool = False) -> Plan:
    try:
        status = path.stat()
        manifest = read_manifest(path) if path.is_dir() else None
        if manifest:
            replacements = _from_export(session, path, manifest, selection)
        else:
            replacements = [_from_file(session, path, selection)]
    except OSError as error:
        raise Failed(f"cannot read {error.filename or path}: {error.strerror}. Check the path") from error
    request = _digest(path.resolve(), status.st_size, status.st_mtime_ns, selection)
    # A directory's own size and time do not show a change of its files.
    is_fixed = path.is_file()
    switch = session.record.switch
    if manifest and not (switch and switch.request == request):  # 0.6.0 recorded it without the manifest.
        request = _digest(request, manifest.stack, manifest.time, [file.size for file in manifest.files])
        is_fixed = True
    cause = f"before the import of {path.resolve().name}"[:_LONGEST_CAUSE]
    left_out = manifest.left_out if manifest else ()
    is_own = manifest is not None and manifest.stack == session.stack
    plan = _import(session, Plan(replacements, cause, starts, request), is_own=is_own)
    repeat = _repeat(session, request, cause, is_fixed=is_fixed)
    return replace(repeat or plan, left_out=left_out)


def plan_server_import(
    session: DataSession, server: Server, database: str | None, *, starts: bool = False
) -> Plan:
    login_of(server.url)  # Refuse an invalid URL before the user is asked.
    replacement = Replacement(_select(session, "database", database), "the server's database", server)
    # The record must not have a hash of the password, which precedes the host or is in the query.
    address = server.url.rpartition("@")[2].partition("?")[0]
    request = _digest(address, database)
    plan = Plan([replacement], "before the import from a server", starts, request)
    return _repeat(session, request, plan.cause) or _import(session, plan, is_own=False)


def plan_copy(session: DataSession, stack: str, selection: Selection, *, starts: bool) -> Plan:
    if stack == session.stack:
        raise UsageError(f"{stack} is also the destination. Choose that with --env, such as --env staging")
    request = _digest(stack, selection, starts)
    cause = f"before the copy from {stack}"
    if repeat := _repeat(session, request, cause):
        return repeat
    selected = selection.stores(session, is_target=True)
    source = session.read_source(stack)
    if source.record.open_switch:
        raise Failed(f"{stack} is in the middle of a switch. List its data to see how to finish that first")
    offered = [role_of(store, source.application) for store in source.stores]
    replacements = []
    left_out = list(source.left_out)
    for store in source.stores:
        target = _counterpart(session, role_of(store, source.application), offered)
        if target is None:
            reason = f"{session.stack} has no {describe(store)}"
            left_out.append(LeftOut(store.name, reason, "To copy it, deploy it there first"))
        elif target in selected:
            if target.data.name == store.data.name:
                raise Failed(f"both stacks use the same {describe(store)}. Give {session.stack} its own")
            replacements.append(Replacement(target, f"{describe(store)} of {stack}", store))
    replaced = [replacement.store for replacement in replacements]
    missing = [describe(store) for store in selected if store not in replaced]
    if not replaced or (missing and selection != Selection()):
        # A command in an error gets the destination's --env, so this has no remedies.
        reasons = "".join(f". {entry.name} is left out: {entry.reason}" for entry in source.left_out)
        raise Failed(f"{stack} has no {' and no '.join(missing)}{reasons}. Check --from")
    return Plan(
        replacements, cause, starts, request, left_out=left_out, is_foreign=bool(session.application.env)
    )


def plan_restore(session: DataSession, name: str) -> Plan:
    """Restoring either side of an unfinished switch finishes it in that direction."""
    switch = session.record.switch
    if switch and name == switch.incoming:
        return _resume(session, switch)
    if switch and name == switch.kept.name and not switch.is_renamed:
        return _resume(session, Switch(name, find_copy(session, switch.incoming), "", switch.starts))
    session.require_consistent()
    copy = find_copy(session, name)
    if not copy.is_whole:
        raise Failed(f"copy {name} is incomplete. Remove it with {session.suggest('data', 'delete', name)}")
    replacements = []
    for data in copy.stores:
        store = session.store_of(data)
        if store is None:
            raise Failed(
                f"part of copy {name} is in {describe_place(data)}, which {session.stack} no longer uses. "
                "To restore the copy, first deploy a release that uses it"
            )
        replacements.append(Replacement(store, f"copy {name} ({copy.cause})"))
    starts = switch.starts if switch else not session.is_stopped
    return Plan(replacements, f"before the restore of {name}", starts and copy.starts, restored=copy)


def find_copy(session: DataSession, name: str) -> Copy:
    for copy in session.record.copies:
        if copy.name == name:
            return copy
    raise Failed(f"{session.stack} has no copy {name!r:.80}. List its copies with {session.suggest('data')}")


def describe_place(data: Data) -> str:
    if data.instance:
        return f"the RDS instance {data.instance}"
    return f"the {data.storage} {kind_of(data)} {data.name}"


def _import(session: DataSession, plan: Plan, *, is_own: bool) -> Plan:
    """A running application starts again, except an environment that gets other data than its own."""
    if session.application.env and not is_own:
        return replace(plan, is_foreign=True)
    return replace(plan, starts=plan.starts or not session.is_stopped)


def _repeat(session: DataSession, request: str, cause: str, *, is_fixed: bool = False) -> Plan | None:
    """Return the rest of this command's interrupted switch. Raises Failed if another's is unfinished.

    `is_fixed` says that the same request has the same data.
    """
    switch = session.record.switch
    if switch and switch.request == request:
        has_served = switch.is_renamed and not all(is_paused(own.spec) for own in session.pause.services())
        return replace(_resume(session, switch), may_be_outdated=has_served and not is_fixed)
    if switch and switch.is_renamed and switch.kept.cause == cause:  # A script has fetched its dump again.
        return replace(_resume(session, switch), may_be_outdated=True)
    session.require_consistent()
    return None


def _resume(session: DataSession, switch: Switch) -> Plan:
    stores = filter(None, map(session.store_of, switch.kept.stores))
    replacements = [Replacement(store, f"copy {switch.incoming}") for store in stores]
    return Plan(replacements, switch.kept.cause, switch.starts, switch.request, resumed=switch)


def _from_export(
    session: DataSession, directory: Path, manifest: Manifest, selection: Selection
) -> list[Replacement]:
    selected = selection.stores(session, is_target=True)
    is_selective = selection != Selection()
    replacements = []
    for exported in manifest.files:
        store = _counterpart(session, exported, manifest.files)
        if store is None and not is_selective:
            raise Failed(
                f"{directory} has {exported.kind} {exported.name}, but {session.stack} has only "
                f"{', '.join(map(describe, selected))}. Deploy it first, or import the export's files "
                "one by one with --database and --volume"
            )
        if store and store in selected:
            path = whole_file(directory, exported)
            shown = f"{path}, a link to {path.resolve()}" if path.is_symlink() else path
            replacements.append(Replacement(store, f"{shown} ({manifest.stack} at {manifest.time})", path))
    if is_selective and len(replacements) < len(selected):
        names = ", ".join(f"{exported.kind} {exported.name}" for exported in manifest.files)
        raise Failed(f"{directory} has only {names}. To import one under another name, name its file")
    return replacements


def _from_file(session: DataSession, path: Path, selection: Selection) -> Replacement:
    if not path.is_file() and not path.is_dir():
        raise UsageError(f"{path} is not a file or a directory. Save the data to a file first")
    if path.suffix == PARTIAL:
        raise Failed(f"{path} is part of an incomplete export. Run {suggest('data export')} again")
    if selection.volume is not None and selection.database is not None:
        raise UsageError(f"{path} is not an export, so pass either --database or --volume")
    if selection.volume is not None:
        return Replacement(_select(session, "volume", selection.volume), str(path), path)
    if path.is_dir() and not (path / "toc.dat").exists():
        raise UsageError(
            f"{path} is not an export, because it has no {MANIFEST}. To import its files, pass --volume "
            "NAME. To import a database, name the file that `pg_dump --format=custom` writes"
        )
    store = _select(session, "database", selection.database)
    read_dump(path)  # Refuse another kind of file before the user is asked.
    return Replacement(store, str(path), path)


def _select(session: DataSession, kind: Kind, name: str | None, *, is_target: bool = True) -> Store:
    """Without a name, return the only store of its kind."""
    stores = {store.name: store for store in session.stores if kind_of(store.data) == kind}
    if name is not None and name in stores:
        return stores[name]
    if name is None and len(stores) == 1:
        return next(iter(stores.values()))
    if named := [entry for entry in session.left_out if entry.name == name]:
        raise Failed(f"cannot use --{kind} {name}{_explain(named, is_target=is_target)}")
    if not stores:
        what = "PostgreSQL database" if kind == "database" else "volume of plain files"
        reasons = _explain(session.left_out, is_target=is_target)
        raise Failed(f"{session.stack} has no {what}{reasons}. See {session.suggest('data')}")
    found = f"several {kind}s" if name is None else f"no {kind} {name!r:.80}"
    raise UsageError(f"{session.stack} has {found}. Pass --{kind} with one of {', '.join(stores)}")


def _counterpart(session: DataSession, role: Role, offered: Sequence[Role]) -> Store | None:
    stores = {role_of(store, session.application): store for store in session.stores}
    found = counterpart(role, offered, list(stores))
    return stores[found] if found else None


def _explain(left_out: Sequence[LeftOut], *, is_target: bool) -> str:
    if is_target:  # A remedy dumps the data, which does not help to replace it.
        return "".join(f". {entry.name} is left out: {entry.reason}" for entry in left_out)
    return "".join(f". {entry.message}" for entry in left_out)


def _digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:16]
