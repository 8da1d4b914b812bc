"""One PostgreSQL database and its copies."""

from __future__ import annotations

import secrets
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path

from quorate.data.comparison import Comparison, abridged
from quorate.data.postgres import differences
from quorate.data.postgres.client import MAINTENANCE, Client, packaged, with_values
from quorate.data.postgres.dump_file import read_dump
from quorate.data.postgres.extension_conflicts import ExtensionConflict
from quorate.data.postgres.inventory import Inventory, read_inventory
from quorate.data.postgres.load import Loader, Origin
from quorate.data.postgres.permissions import Permissions
from quorate.data.postgres.script import Script
from quorate.data.postgres.wide_path import NeedsWidePath
from quorate.data.stores import LeftOut, Progress, Server, Source, Write
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.data.record import Data

_STEM_BYTES = 24
"""PostgreSQL cuts a name after 63 bytes."""
_PARTIAL = "quorate_loading_"
_NOT_THE_USERS = {"template0", "template1", "template_postgis", "rdsadmin", "quorate_setup"}
_HAS_OWN_TABLES = """
SELECT EXISTS (
    SELECT FROM pg_stat_user_tables
    WHERE schemaname !~ '^pg_temp' AND relid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
)
"""
# The type of another role's session is hidden.
_SESSIONS = """
SELECT DISTINCT usename FROM pg_stat_activity
WHERE datname = :'name' AND usename IS NOT NULL AND application_name <> 'quorate'
    AND coalesce(backend_type, 'client backend') = 'client backend'
"""
# A killed command may have left a session. PostgreSQL refuses to drop a database with any other.
_END_OWN_SESSIONS = """
SELECT pg_terminate_backend(pid) FROM pg_stat_activity
WHERE datname = :'name' AND usename = session_user AND application_name = 'quorate';
"""
_DROP = 'DROP DATABASE IF EXISTS :"name"'
_SWAP = """
BEGIN;
SET LOCAL synchronous_commit = on;
SET LOCAL lock_timeout = '30s';
ALTER DATABASE :"live" RENAME TO :"kept";
ALTER DATABASE :"copy" RENAME TO :"live";
COMMIT;
"""


@dataclass
class PostgresStore:
    """The `Store` of a database. `allocated_bytes` returns 0 for a container, which can measure its disk."""

    data: Data
    name: str
    connect: Callable[[], Client]
    allocated_bytes: Callable[[], int]
    say: Callable[[str], None]
    dump_remedy: str
    _sources: dict[str, Script] = field(default_factory=dict, init=False, repr=False)

    @cached_property
    def client(self) -> Client:
        return self.connect()

    def export(self, write: Write, progress: Progress) -> None:
        def receive(chunk: bytes) -> None:
            write(chunk)
            progress(len(chunk))

        self.client.require(self.client.shell.download(self.client.argv("pg_dump", "-w", "-Fc"), receive))

    def left_out(self) -> list[LeftOut]:
        return [
            LeftOut(f"{self.name}/{name}", "this database is not POSTGRES_DB", self.dump_remedy)
            for name in self._other_databases()
        ]

    def check(self, source: Source | None) -> None:
        if source is None:
            return
        if isinstance(source, Path):
            read_dump(source)  # A wrong file needs no task.
        self._loader.check(_origin(source))

    def load(self, copy: str, source: Source, progress: Progress) -> None:
        """Each attempt reads the whole source into a new database. A loader raises each cause only once."""
        loader = self._loader
        counted = 0

        def count(size: int) -> None:
            nonlocal counted
            counted += size
            progress(size)

        while True:
            try:
                self._load(loader, copy, source, count)
                return
            except ExtensionConflict as conflict:
                self.say(f"warning: {conflict}. Loading it again without them")
                loader = replace(loader, omitted_extensions=conflict.extensions)
            except NeedsWidePath as cause:
                self.say(f"{cause}. Loading it again with a wide search path")
                loader = replace(loader, has_wide_path=True, doubts=cause.doubts)
            count(-counted)

    def _load(self, loader: Loader, copy: str, source: Source, progress: Progress) -> None:
        self._drop_partial_loads()
        loader.check_space()
        # The name is new, because the task of a killed command may still be loading.
        new = _PARTIAL + secrets.token_hex(4)
        try:
            self._sources[copy] = self._fill(loader, new, source, progress)
            self._alone(packaged("finish.sql"), new, new=new, copy=self.location(copy))
        except BaseException:
            with suppress(QuorateError):
                self._drop_partial_loads()
            raise

    def compare(self, copy: str) -> Comparison:
        loaded = read_inventory(self.client, self.location(copy))
        try:
            exists = self.client.live in self.client.databases()
            live = read_inventory(self.client, self.client.live) if exists else Inventory()
            found = list(differences.from_live(live, loaded))
        except Failed as error:  # A damaged database must remain replaceable.
            live = None
            found = [f"cannot compare it with the live {error}"]
        source = self._sources.get(copy, Script())
        found += differences.from_source(source, loaded)
        target = f"this replaces the database {self.client.live}"
        if others := self._other_databases():
            target += f". The server's other databases are unchanged: {abridged(others)}"
        user = self.client.sql("SELECT session_user")
        opener = ("exec", self.name, "--", "psql", "-U", user, self.location(copy))
        hazards = list(differences.hazards(self.name, source, live, loaded))
        return Comparison(found, hazards, target, opener)

    def location(self, copy: str) -> str:
        return self._prefix + copy

    def sessions(self, copy: str) -> list[str]:
        users = self.client.sql(_SESSIONS, name=self.location(copy)).splitlines()
        return [f"a session of {user}" for user in users]

    def switch(self, incoming: str, kept: str) -> None:
        live = self.client.live
        copy = self.location(incoming)
        old = self.location(kept)
        present = {live, copy, old}.intersection(self.client.databases())
        if present - {live} == {old}:
            return
        if present == {copy}:  # The live database was dropped, so an empty one is kept.
            self.client.sql(packaged("create.sql"), live=copy, new=live)
        elif present != {live, copy}:
            raise Failed(
                f"cannot switch to copy {incoming}: expected the databases {live} and {copy}, but found "
                f"{', '.join(sorted(present)) or 'neither'}. Check with {suggest('exec', self.name)}"
            )
        self._alone(_SWAP, live, copy, copy=copy, kept=old)

    def copies(self) -> list[str]:
        names = self.client.databases()
        return [name.removeprefix(self._prefix) for name in names if name.startswith(self._prefix)]

    def delete(self, copy: str) -> None:
        self._drop_partial_loads()
        if self.location(copy) != self.client.live:
            self.client.sql(_END_OWN_SESSIONS + _DROP, name=self.location(copy))

    def _other_databases(self) -> list[str]:
        ignored = {self.client.live, *_NOT_THE_USERS}
        if self.client.sql(_HAS_OWN_TABLES, MAINTENANCE) == "f":
            ignored.add(MAINTENANCE)
        names = (name for name in self.client.databases() if name not in ignored)
        return [name for name in names if not name.startswith((self._prefix, _PARTIAL))]

    @property
    def _prefix(self) -> str:
        return self.client.live.encode()[:_STEM_BYTES].decode(errors="ignore") + "_quorate_"

    @cached_property
    def _loader(self) -> Loader:
        return Loader(self.client, self.allocated_bytes(), self.say, keeps_failures=True, has_wide_path=False)

    def _fill(self, loader: Loader, new: str, source: Source, progress: Progress) -> Script:
        self.client.sql(packaged("create.sql"), live=self.client.live, new=new)
        permissions = Permissions(self.client, new, self.say)
        permissions.before_load()
        dumped = loader.load(new, _origin(source), progress)
        permissions.after_load(dumped)
        return dumped

    def _drop_partial_loads(self) -> None:
        for name in self.client.databases():
            if name.startswith(_PARTIAL) and name != self.client.live:
                self._alone(_DROP, name, name=name)

    def _alone(self, statements: str, first: str, second: str = "", **variables: str) -> None:
        """Run statements for which one or two databases must have no sessions."""
        outside = "template1" if first == MAINTENANCE else MAINTENANCE
        disconnect = with_values(packaged("disconnect.sql"), first=first, second=second)
        script = with_values(statements, live=self.client.live, **variables)
        result = self.client.run("using", outside, "beside", disconnect, "sql", stdin=script.encode())
        self.client.require(result)


def _origin(source: Source) -> Origin:
    if isinstance(source, Path | Server):
        return source
    assert isinstance(source, PostgresStore)
    return source.client
