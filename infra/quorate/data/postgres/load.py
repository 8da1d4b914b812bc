"""Check a source, and load it into a new database without filling the server's disk."""

from __future__ import annotations

import re
import zlib
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.data.postgres.client import MAINTENANCE, Client, first_error, packaged, with_values
from quorate.data.postgres.dump_file import REDUMP, DumpFile, read_dump
from quorate.data.postgres.extension_conflicts import require_no_conflict
from quorate.data.postgres.failures import Failure, Outcome, read_outcome
from quorate.data.postgres.psql_input import PlainScript, prelude
from quorate.data.postgres.script import BadScript, Script, read_schema
from quorate.data.postgres.url import login_of
from quorate.data.postgres.wide_path import (
    Doubt,
    digest_query,
    read_ambiguities,
    recheck_values,
    require_own_path,
    warn_of_overloads,
)
from quorate.data.shell import Result, pipe
from quorate.data.stores import Progress, Server
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest

Origin = Path | Server | Client
_GZIP = 16 + zlib.MAX_WBITS
_KEPT_ERROR_LINES = 40
_SILENT_TICKS = 60
_STOPPED_AT_STATEMENT = 3
"""psql's exit status."""
_INPUT_ERROR = re.compile(r"(pg_dump: error|pg_restore: error|gzip): ")
_CLOSED_PIPE = re.compile(r"could not write|Broken pipe")
# COPY stores any bytes that are declared as SQL_ASCII, even if the database's encoding does not allow them.
_CHECK_TEXT = rb"""
:quorate_wide_path
SELECT format('SELECT count(convert_to(ROW(t.*)::text, getdatabaseencoding())) FROM ONLY %s t', oid::regclass)
FROM pg_stat_user_tables JOIN pg_class ON oid = relid
WHERE relkind = 'r' AND has_table_privilege(oid, 'SELECT') AND NOT row_security_active(oid) \gexec
"""
_REMEDIES = {
    r"end of file|too short|could not find block": "The dump is truncated. Copy or dump it again",
    r"could not (un|de)compress|unrecognized data block": "The dump is damaged. Copy or dump it again",
    r"unsupported version": "Its pg_dump is too new. Convert it with that version's `pg_restore -f dump.sql`",
    r"invalid byte sequence": "Dump it with --encoding and the real encoding of its text, such as LATIN1",
}


@dataclass(frozen=True)
class Loader:
    """Loads into one server. `allocated_bytes` is the storage of an RDS instance, or 0 for a container."""

    client: Client
    allocated_bytes: int
    say: Callable[[str], None]
    keeps_failures: bool = False
    """Whether failed objects are returned in `Script.failures`, instead of failing the load."""
    omitted_extensions: Sequence[str] = ()
    """The live extensions that the new database does not get."""
    has_wide_path: bool = True
    """Without it, a load has the dump's own search path, and raises NeedsWidePath if that is not enough."""
    doubts: Sequence[Doubt] = ()
    """The doubts from the attempt that needed the wide path."""

    def check(self, source: Origin) -> None:
        version = self._version_of(source)
        if version > self.client.server_version:
            raise Failed(
                f"the source is from PostgreSQL {version}, which is too new for database {self.client.name} "
                f"with version {self.client.server_version}. Use version {version} or later for that database"
            )

    def check_space(self) -> None:
        if not self._require_space():
            self.say("warning: the free space is unknown, because POSTGRES_USER is not a superuser")

    def load(self, new: str, source: Origin, progress: Progress) -> Script:
        """Fill and analyze an empty database. Raises unless all rows have arrived."""
        setup = prelude(self.client, self.omitted_extensions, has_wide_path=self.has_wide_path)
        if isinstance(source, Path):
            script = self._load_file(new, setup, read_dump(source), progress)
        elif isinstance(source, Server):
            watch = _Watch(_increments(progress))
            script = _script_of(self._run(new, ["load_server", setup], [login_of(source.url)], watch))
        else:
            script = _script_of(self._copy(new, setup, source, _Watch(_increments(progress))))
        if script.failures and not self.keeps_failures:
            raise self._rejection(script.failures[:1])
        if script.encoding == "SQL_ASCII":
            self._run(new, ["load_script", setup, "cat"], [_CHECK_TEXT], _Watch())
        self._require_space()
        if self.has_wide_path:
            script.ambiguities = read_ambiguities(self.client, new)
            warn_of_overloads(self.client, new, self.say)
        doubts = self.doubts if self.has_wide_path else recheck_values(self.client, new, setup)
        script.doubts = [doubt.reason for doubt in doubts if not self._has_same_rows(new, source, doubt)]
        return script

    def _has_same_rows(self, new: str, source: Origin, doubt: Doubt) -> bool:
        """A running source can settle a doubt. A file cannot, because it lacks the computed values."""
        if isinstance(source, Path) or not doubt.relation:
            return False
        query = ("sql", f"--command={digest_query(doubt.relation)}")
        if isinstance(source, Server):
            original = self.client.run("elsewhere", *query, stdin=login_of(source.url))
        else:
            original = source.run("using", source.live, *query)
        loaded = self.client.run("using", new, *query)
        return not original.status and not loaded.status and original.text == loaded.text

    def _version_of(self, source: Origin) -> int:
        if isinstance(source, Client):
            return source.server_version
        if isinstance(source, Server):
            query = "--command=SHOW server_version_num"
            result = self.client.run("elsewhere", "sql", query, stdin=login_of(source.url))
            if result.status:
                raise Failed(
                    f"cannot read the source server: {first_error(result)}. "
                    "Check the URL, and that the server accepts connections from the cluster"
                )
            return int(result.text) // 10_000
        dump = read_dump(source)
        if dump.server_version <= self.client.program_version < dump.reader_version:
            raise Failed(
                f"{source} is from pg_dump {dump.reader_version} or later, which is too new for pg_restore "
                f"{self.client.program_version}. Convert it with the newer `pg_restore -f dump.sql FILE`"
            )
        return dump.server_version

    def _load_file(self, new: str, setup: str, dump: DumpFile, progress: Progress) -> Script:
        blocks = dump.blocks(_increments(progress))
        if dump.is_compressed:
            return _script_of(self._run(new, ["load_archive", setup], blocks, _Watch(), dump.path))
        if dump.is_archive:
            command = ["unzipped", "load_archive", setup]
            return _script_of(self._run(new, command, _zipped(blocks), _Watch(), dump.path))
        script = PlainScript()
        statements = _zipped(script.filtered(blocks))
        try:
            outcome = self._run(new, ["load_script", setup, "gzip", "-dc"], statements, _Watch(), dump.path)
        except BadScript as error:
            raise Failed(f"{dump.path} {error}. {REDUMP}") from error
        script.failures = outcome.failures
        return script

    def _run(
        self, new: str, command: list[str], stdin: Iterable[bytes], watch: _Watch, path: Path | None = None
    ) -> Outcome:
        argv = self._guarded(new, *command)
        result = self.client.shell.load(
            argv, stdin=stdin, path=path, on_error_line=watch.note, meanwhile=watch.tick
        )
        return self._require_success(new, result, watch)

    def _copy(self, new: str, setup: str, source: Client, watch: _Watch) -> Outcome:
        sent, received = pipe(
            source.shell,
            source.argv("pg_dump", "-w", "-Fc", "-Z0", "--no-subscriptions"),
            self.client.shell,
            self._guarded(new, "load_archive", setup),
            on_error_line=watch.note,
            meanwhile=watch.tick,
        )
        has_own_error = bool(sent.errors) and "could not write" not in sent.errors
        if sent.status and (has_own_error or not received.status):
            raise Failed(f"cannot dump the source database: {first_error(sent)}. Check the source's stack")
        return self._require_success(new, received, watch)

    def _guarded(self, new: str, *command: str) -> list[str]:
        statements = packaged("space.sql") + packaged("guard.sql")
        guard = with_values(statements, new=new, allocated=str(self.allocated_bytes))
        return self.client.argv("using", MAINTENANCE, "beside", guard, "using", new, *command)

    def _require_success(self, new: str, result: Result, watch: _Watch) -> Outcome:
        if watch.is_full:
            raise self._lack_of_space()
        outcome = read_outcome(result.output)
        if not self.omitted_extensions:
            require_no_conflict(self.client, outcome.failures)
        # Input that ends inside a row also fails that row.
        has_bad_input = any(map(_INPUT_ERROR.match, watch.errors))
        if not self.has_wide_path and not has_bad_input:
            require_own_path(self.client, new, outcome.failures)
        for warning in outcome.warnings:
            self.say(f"warning: {warning}")
        if result.status == _STOPPED_AT_STATEMENT and outcome.failures and not has_bad_input:
            raise self._rejection(outcome.failures)
        if result.status:
            errors = "\n".join(watch.errors) or outcome.last_messages
            cause = first_error(replace(result, errors=errors))
            raise Failed(f"cannot load database {self.client.name}: {cause}. {_remedy(cause)}")
        if not outcome.is_finished:
            raise Failed(f"the load of database {self.client.name} ended early. Repeat the command")
        for failure in outcome.failures:
            if failure.is_disk_full:
                raise self._rejection([failure])
        return outcome

    def _rejection(self, failures: list[Failure]) -> Failed:
        """The last failure has ended the load, and the first is often its cause."""
        *earlier, last = failures
        cause = f"{last}. The first error was: {earlier[0]}" if earlier else str(last)
        return Failed(f"cannot load database {self.client.name}: {cause}. {_remedy(last.error)}")

    def _require_space(self) -> bool:
        """Return whether the space is known."""
        spare = self.client.sql(f"{packaged('space.sql')} SELECT pg_temp.spare_bytes({self.allocated_bytes})")
        if spare and int(spare) < 0:
            raise self._lack_of_space()
        return bool(spare)

    def _lack_of_space(self) -> Failed:
        remedy = f"Raise its `size` and run {suggest('up')}" if self.allocated_bytes else "Enlarge its volume"
        return Failed(
            f"database {self.client.name} has too little free space for this data beside the live data. "
            f"{remedy}, or delete a kept copy with {suggest('data delete')}"
        )


class _Watch:
    """Separates the reports of guard.sql from a load's errors."""

    def __init__(self, on_size: Callable[[int], None] = lambda _: None) -> None:
        self.errors: list[str] = []
        self.is_full = False
        self._on_size = on_size
        self._silent_ticks = 0

    def note(self, line: str) -> None:
        if size := re.search(r"quorate: size (\d+)$", line):
            self._silent_ticks = 0
            self._on_size(int(size[1]))
        elif line.endswith("quorate: no space"):
            self.is_full = True
        elif len(self.errors) < _KEPT_ERROR_LINES and not _CLOSED_PIPE.search(line):
            self.errors.append(line)

    def tick(self) -> None:
        self._silent_ticks += 1
        if self._silent_ticks > _SILENT_TICKS:
            raise Unknown("the database has not reported its free space for a minute. Repeat the command")


def _script_of(outcome: Outcome) -> Script:
    script = read_schema(outcome.schema)
    script.failures = outcome.failures
    return script


def _remedy(error: str) -> str:
    remedies = (remedy for pattern, remedy in _REMEDIES.items() if re.search(pattern, error))
    return next(remedies, "Correct that, and repeat the command")


def _increments(progress: Progress) -> Callable[[int], None]:
    reported = 0

    def report(total: int) -> None:
        nonlocal reported
        progress(max(total - reported, 0))
        reported = max(total, reported)

    return report


def _zipped(blocks: Iterable[bytes]) -> Iterator[bytes]:
    compressor = zlib.compressobj(wbits=_GZIP)
    yield from map(compressor.compress, blocks)
    yield compressor.flush()
