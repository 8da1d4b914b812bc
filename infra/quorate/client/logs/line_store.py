"""Sort any amount of output in constant memory.

Tasks are read concurrently and CloudWatch newest first, so the oldest line is known only at the end. SQLite
keeps a few megabytes in memory, and the rest in a temporary file that has no name.
"""

from __future__ import annotations

import sqlite3
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

from quorate.client.logs.lines import LogLine
from quorate.errors import Failed

_SCHEMA = """
    CREATE TABLE lines (at_ns INTEGER, position INTEGER, task TEXT, stream TEXT, text BLOB);
    CREATE INDEX by_time ON lines (at_ns, position);
"""
_BATCH_CHARACTERS = 100_000


class LineStore:
    """Lines in chronological order. Several threads may add lines. Use it with `contextlib.closing`.

    Methods raise Failed if the temporary file cannot be written.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._database = sqlite3.connect("", check_same_thread=False)  # "" opens a temporary file.
        self._database.executescript(_SCHEMA)

    def close(self) -> None:
        with self._lock:
            self._database.close()

    def add(self, lines: Iterable[LogLine], *, newest_first: bool = False) -> None:
        """Store the lines, including those before an error. Lines with the same time keep their order."""
        insert = "INSERT INTO lines VALUES (?, ?, ?, ?, ?)"
        size = 0
        rows: list[tuple[int, int, str, str, bytes]] = []
        try:
            for number, line in enumerate(lines):
                text = line.text.encode(errors="surrogatepass")
                position = -number if newest_first else number
                rows.append((line.at_ns, position, line.task, line.stream, text))
                size += len(text) + len(line.task)
                if size >= _BATCH_CHARACTERS:
                    with self._locked():
                        self._database.executemany(insert, rows)
                    rows = []
                    size = 0
        finally:
            with self._locked():
                self._database.executemany(insert, rows)

    def trim(self, task: str, keep: int) -> None:
        """Remove all but the newest `keep` lines of a task."""
        # SQLite accepts OFFSET only after a LIMIT, and -1 means no limit.
        older = "SELECT rowid FROM lines WHERE task = ? ORDER BY at_ns DESC, position DESC LIMIT -1 OFFSET ?"
        self._query(f"DELETE FROM lines WHERE rowid IN ({older})", task, keep)  # noqa: S608 - constant text

    def clear(self) -> None:
        self._query("DELETE FROM lines")

    def count(self) -> int:
        (count,) = self._query("SELECT count(*) FROM lines")[0]
        return int(count)

    def periods(self) -> dict[str, tuple[int, int]]:
        """Return the times of each task's oldest and newest line."""
        rows = self._query("SELECT task, min(at_ns), max(at_ns) FROM lines GROUP BY task")
        return {task: (oldest, newest) for task, oldest, newest in rows}

    def newest(self) -> list[LogLine]:
        """Return the newest line of each stream of each task, without its text."""
        rows = self._query("SELECT max(at_ns), task, stream FROM lines GROUP BY task, stream")
        return [LogLine(at_ns, task, "", stream) for at_ns, task, stream in rows]

    def last(self, count: int | None = None) -> Iterator[LogLine]:
        """Yield the last `count` lines, or all of them for None. Add no lines meanwhile."""
        skipped = 0 if count is None else max(self.count() - count, 0)
        select = "SELECT at_ns, task, text, stream FROM lines ORDER BY at_ns, position LIMIT -1 OFFSET ?"
        with _storage_errors():
            for at_ns, task, text, stream in self._database.execute(select, [skipped]):
                yield LogLine(at_ns, task, text.decode(errors="surrogatepass"), stream)

    def _query(self, statement: str, *values: str | int) -> list[Any]:
        with self._locked():
            return self._database.execute(statement, values).fetchall()

    @contextmanager
    def _locked(self) -> Iterator[None]:
        with self._lock, _storage_errors():
            yield


@contextmanager
def _storage_errors() -> Iterator[None]:
    try:
        yield
    except sqlite3.OperationalError as error:
        raise Failed(
            f"cannot sort the output in a temporary file: {error}. Pass --since or --tail, or set TMPDIR to "
            "a directory with more space"
        ) from error
