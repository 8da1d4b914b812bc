"""One PostgreSQL database and its copies."""

from __future__ import annotations

import secrets
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from quorate.errors import Failed, QuorateError
from quorate.operations.app.transfer.postgres.client import MAINTENANCE, Client, packaged, with_values
from quorate.operations.app.transfer.postgres.dump_file import read_dump
from quorate.operations.app.transfer.postgres.load import Loader, Origin
from quorate.operations.app.transfer.postgres.permissions import Permissions
from quorate.operations.app.transfer.stores import LeftOut, Progress, Server, Source, Write
from quorate.swarm.data.record import Data

_STEM_BYTES = 24
"""PostgreSQL cuts a name after 63 bytes."""
_PARTIAL = "quorate_loading_"
_NOT_THE_USERS = {"template0", "template1", "template_postgis", "rdsadmin", "quorate_setup"}
_HAS_ROWS = "SELECT EXISTS (SELECT FROM pg_stat_user_tables WHERE pg_relation_size(relid) > 0)"
_HAS_OWN_TABLES = """
SELECT EXISTS (
    SELECT FROM pg_stat_user_tables
    WHERE schemaname !~ '^pg_temp' AND relid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
)
"""
_SETTINGS = """
SELECT lower(split_part(unnest(setconfig), '=', 1))
FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase WHERE datname = :'live'
"""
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

    @cached_property
    def client(self) -> Client:
        return self.connect()

    def export(self, write: Write, progress: Progress) -> None:
        def receive(chunk: bytes) -> None:
            write(chunk)
            progress(len(chunk))

        self.client.require(self.client.shell.download(self.client.argv("pg_dump", "-w", "-Fc"), receive))

    def left_out(self) -> list[LeftOut]:
        ignored = {self.client.live, *_NOT_THE_USERS}
        if self.client.sql(_HAS_OWN_TABLES, MAINTENANCE) == "f":
            ignored.add(MAINTENANCE)
        return [
            LeftOut(f"{self.name}/{name}", "this database is not POSTGRES_DB", self.dump_remedy)
            for name in self.client.databases()
            if name not in ignored and not name.startswith((self._prefix, _PARTIAL))
        ]

    def check(self, source: Source | None) -> None:
        if source is None:
            return
        if isinstance(source, Path):
            read_dump(source)  # A wrong file needs no task.
        self._loader.check(_origin(source))

    def load(self, copy: str, source: Source, progress: Progress) -> None:
        self._drop_partial_loads()
        self._loader.check_space()
        # The name is new, because the task of a killed command may still be loading.
        new = _PARTIAL + secrets.token_hex(4)
        try:
            self._fill(new, source, progress)
            self._alone(packaged("finish.sql"), new, new=new, copy=self._prefix + copy)
        except BaseException:
            with suppress(QuorateError):
                self._drop_partial_loads()
            raise

    def switch(self, incoming: str, kept: str) -> None:
        live = self.client.live
        copy = self._prefix + incoming
        old = self._prefix + kept
        present = {live, copy, old}.intersection(self.client.databases())
        if present - {live} == {old}:
            return
        if present == {copy}:  # The live database was dropped, so an empty one is kept.
            self.client.sql(packaged("create.sql"), live=copy, new=live)
        elif present != {live, copy}:
            raise Failed(
                f"cannot switch to copy {incoming}: expected the databases {live} and {copy}, but "
                f"found {', '.join(sorted(present)) or 'neither'}. Check with `quorate exec {self.name}`"
            )
        self._alone(_SWAP, live, copy, copy=copy, kept=old)

    def copies(self) -> list[str]:
        names = self.client.databases()
        return [name.removeprefix(self._prefix) for name in names if name.startswith(self._prefix)]

    def delete(self, copy: str) -> None:
        self._drop_partial_loads()
        self._drop(self._prefix + copy)

    @property
    def _prefix(self) -> str:
        return self.client.live.encode()[:_STEM_BYTES].decode(errors="ignore") + "_quorate_"

    @cached_property
    def _loader(self) -> Loader:
        return Loader(self.client, self.allocated_bytes(), self.say)

    def _fill(self, new: str, source: Source, progress: Progress) -> None:
        self.client.sql(packaged("create.sql"), live=self.client.live, new=new)
        permissions = Permissions(self.client, new, self.say)
        permissions.before_load()
        dumped = self._loader.load(new, _origin(source), progress)
        if self.client.sql(_HAS_ROWS, new) == "f":
            self.say("warning: the source has no rows")
        permissions.after_load(dumped)
        if settings := dumped.settings - {"tcp_user_timeout"}:  # On RDS, setup.sh sets it.
            self._report_settings(settings)

    def _report_settings(self, dumped: set[str]) -> None:
        """Their values may be secret."""
        if missing := dumped.difference(self.client.sql(_SETTINGS, live=self.client.live).split()):
            self.say(
                f"warning: the source database's settings are left out: {', '.join(sorted(missing))}. "
                "Set those that the application needs with ALTER DATABASE"
            )

    def _drop_partial_loads(self) -> None:
        for name in self.client.databases():
            if name.startswith(_PARTIAL):
                self._drop(name)

    def _drop(self, database: str) -> None:
        if database != self.client.live:
            self._alone('DROP DATABASE IF EXISTS :"name"', database, name=database)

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
