"""Read an instance's PostgreSQL log from RDS, in the form of a service's output."""

from __future__ import annotations

import math
import re
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import datetime
from functools import cached_property
from typing import Any

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors, with_policy_hint
from quorate.client.aws.session import CALLS
from quorate.client.logs.line_store import LineStore
from quorate.client.logs.lines import NANOSECONDS, LogLine
from quorate.client.logs.service_logs import LineSource, ServiceLogs
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.status.databases import POLICY_HINT
from quorate.errors import Unknown

_TIME = re.compile(r"(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) UTC:")
_POLL_SECONDS = 3


class DatabaseLogs(ServiceLogs):
    """A reader of an RDS instance's log files.

    A failed call is a warning, so that the other services' output is still shown.
    """

    def __init__(
        self, table: RequestTable, service: str, warn: Callable[[str], None], identifier: str
    ) -> None:
        super().__init__(table, service, warn)
        self._identifier = identifier
        self._markers: dict[str, str] = {}
        self._newest = ""
        self._error = ""

    def read_into(self, store: LineStore, since: float | None, tail: int | None) -> None:
        start = time.time() - since if since else 0
        try:
            for name, written in sorted(self._files().items(), reverse=True):
                # The newest file is always read, because `follow` continues at its end.
                if not self._newest:
                    self._newest = name
                elif written < start or _is_full(store, tail):
                    break
                store.add(line for line in self._read(name, written) if line.at_ns >= start * NANOSECONDS)
        except Unknown as error:
            self._report(error)

    def follow(self) -> Iterator[LogLine]:
        for _ in polls(_POLL_SECONDS, math.inf):
            try:
                files = self._files()
                current = self._newest or max(files, default="")
                for name in sorted(name for name in files if name >= current):
                    self._newest = name
                    yield from self._read(name, files[name])
            except Unknown as error:
                self._report(error)

    def source(self, task: str) -> LineSource:
        return LineSource(self.service, "rds")

    @cached_property
    def _rds(self) -> Any:
        return self.table.session.client("rds", config=CALLS)

    def _files(self) -> dict[str, float]:
        """Return the time of each file's last write. The names end in their hour, and so sort by age."""
        with translate_aws_errors("rds DescribeDBLogFiles"):
            response = all_pages(self._rds).describe_db_log_files(
                DBInstanceIdentifier=self._identifier, FilenameContains="postgresql.log."
            )
        return {file["LogFileName"]: file["LastWritten"] / 1000 for file in response["DescribeDBLogFiles"]}

    def _read(self, name: str, written: float) -> Iterator[LogLine]:
        """Yield the unread lines of a file. A statement's further lines get the time of its first."""
        at = written
        is_pending = True
        while is_pending:
            with translate_aws_errors("rds DownloadDBLogFilePortion"):
                portion = self._rds.download_db_log_file_portion(
                    DBInstanceIdentifier=self._identifier,
                    LogFileName=name,
                    Marker=self._markers.get(name, "0"),
                )
            self._markers[name] = portion["Marker"]
            is_pending = portion["AdditionalDataPending"]
            for text in (portion.get("LogFileData") or "").splitlines():
                message = text
                if prefix := _TIME.match(text):
                    message = text[prefix.end() :]
                    with suppress(ValueError):  # A logged statement can contain any text.
                        logged = datetime.fromisoformat(f"{prefix[1]}Z")
                        at = min(logged.timestamp(), time.time())
                at_ns = max(int(at), 0) * NANOSECONDS
                yield LogLine(at_ns, self._identifier, message)

    def _report(self, error: Unknown) -> None:
        if str(error) != self._error:
            self._error = str(error)
            reason = with_policy_hint(error, POLICY_HINT)
            self.warn(f"cannot read the server's log of {self.service}: {reason}")


def _is_full(store: LineStore, tail: int | None) -> bool:
    return tail is not None and store.count() >= tail
