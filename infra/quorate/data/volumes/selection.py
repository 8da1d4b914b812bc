"""Choose the volumes that tar can copy, and say how to dump the others."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator

from quorate.app.operate.pause_rules import is_database
from quorate.contract.inventory import MountKind
from quorate.data.stores import Context, Found, LeftOut, LeftOutDatabase
from quorate.data.volumes.places import Locator, home_of, volume_mounts
from quorate.data.volumes.store import VolumeStore
from quorate.deploy.stack_specs import driver_of, mounts_of
from quorate.swarm.data.record import Data, Storage, User, user_of
from quorate.swarm.data.servers import Program, holds_pgdata, servers_named
from quorate.swarm.state.volume_marks import MountClass, classify_mount
from quorate.swarm.state.volumes import local_mount


def stores(context: Context) -> Found:
    """Give each mount with data a store, or name it. PostgreSQL's data directory belongs to its store."""
    found = []
    left_out = []
    for data in context.data:
        if data.is_database or any(_is_postgres_directory(context, user) for user in data.users):
            continue
        name = context.application.short_name(data.name)
        if omission := _database_files(context, data.users, name) or _unreachable_files(context, data, name):
            left_out.append(omission)
        else:
            found.append(VolumeStore(data, name, context, Locator(context, data).place))
    return Found(found, [*left_out, *_unnamed_mounts(context)])


def _unnamed_mounts(context: Context) -> Iterator[LeftOut]:
    """Name the bind mounts and anonymous volumes with data, which the data record does not list."""
    for service, spec in sorted(context.specs.items()):
        for mount in mounts_of(spec):
            local = local_mount(mount, service)
            if local is None or local.kind is MountKind.VOLUME:
                continue
            user = user_of(service, spec, mount)
            if user.writes and not _is_postgres_directory(context, user):
                name = f"{context.application.short_name(service)}:{user.path}"
                plain = LeftOut(name, "it is not a named volume", _archive(context, user))
                yield _database_files(context, [user], name) or plain


def _is_postgres_directory(context: Context, user: User) -> bool:
    """If several mounts could hold the data directory, all are named, because the others have other data."""
    if all(data.key != (Storage.CONTAINER, user.service) for data in context.data):
        return False
    spec = context.specs[user.service]
    paths = (posixpath.normpath(mount["Target"]) for mount in mounts_of(spec))
    return [path for path in paths if holds_pgdata(path, Program.of_spec(spec).pgdata)] == [user.path]


def _database_files(context: Context, users: Iterable[User], name: str) -> LeftOut | None:
    for user in users:
        for server in servers_named(user.image, user.path):
            reason = f"it has the database files of {context.application.short_name(user.service)}"
            if server.dump:
                kind = LeftOutDatabase if server.is_essential and user.writes else LeftOut
                return kind(name, reason, _dump(context, user, server.dump))
            if not server.is_exported:
                return LeftOut(name, reason, "Use that server's own backup tool")
    return None


def _unreachable_files(context: Context, data: Data, name: str) -> LeftOut | None:
    mounts = volume_mounts(context, data)
    if any(is_database(service.spec) for service, _ in mounts):
        reason = "a database server mounts it, and keeps running during a switch"
    elif "{{" in data.name:
        reason = "each task has its own volume"
    elif data.external or (data.storage is Storage.PINNED and "device" in driver_of(mounts[0][1])[1]):
        reason = "its storage is not managed by Quorate"
    elif all(classify_mount(mount, service.spec) is MountClass.DISPOSABLE for service, mount in mounts):
        reason = "it is marked as disposable"
    elif data.storage is Storage.PINNED and not home_of(context, data):
        reason = "it is on several nodes, or its service has never started"
    else:
        return None
    return LeftOut(name, reason, _archive(context, data.users[0]))


def _archive(context: Context, user: User) -> str:
    return _dump(context, user, f"tar -czf - -C {user.path} .")


def _dump(context: Context, user: User, command: str) -> str:
    application = context.application
    execute = application.command("exec", application.short_name(user.service))
    return f"Run `{execute} -- {command} > FILE`"
