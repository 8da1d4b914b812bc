"""Connect a journal to AWS. botocore is imported only when there is something to send."""

# ruff: noqa: PLC0415
from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.shipping.outbox import Outbox
from quorate.contract.events import Event
from quorate.contract.user_data import UNSET, UserData

FLUSH_SECONDS = 2.0
FAILURE_FLUSH_SECONDS = 15.0


class Shipper:
    """Ships the log lines and events of one process. `metadata` is the metadata service's endpoint."""

    def __init__(self, journal: Journal, metadata: str) -> None:
        self._journal = journal
        self._metadata = metadata
        self._outboxes: list[Outbox[Any]] = []

    def start(self, user_data: UserData, instance: str) -> None:
        """Ship log lines if the stack sets `logs`, and events if this node is a manager."""
        self.ship_lines(user_data.region, user_data.agent_log_group, instance)
        if user_data.manages:
            self._ship_events(user_data.region, user_data.table)

    def ship_lines(self, region: str, group: str, instance: str) -> None:
        """Send further lines to the stream `<instance>/<program>`, unless the group is unset."""

        def connect() -> Callable[[Sequence[tuple[float, str]]], None]:
            from quorate.swarm.cloud.log_stream import LogStream

            return LogStream(region, self._metadata, group, f"{instance}/{self._journal.name}").append

        if group != UNSET:
            self._journal.on_line = self._open("ship logs", connect).put

    def flush(self, seconds: float = FLUSH_SECONDS) -> None:
        """Wait at most `seconds` for queued lines and events to be sent."""
        end = time.monotonic() + seconds
        for outbox in self._outboxes:
            outbox.flush(end - time.monotonic())

    def _ship_events(self, region: str, table: str) -> None:
        def connect() -> Callable[[Sequence[Event]], None]:
            from quorate.swarm.cloud.aws import Aws
            from quorate.swarm.cloud.event_table import EventTable

            return EventTable(Aws(region, self._metadata), table).append

        self._journal.on_event = self._open("record events", connect).put

    def _open(self, purpose: str, connect: Callable[[], Callable[[Sequence[Any]], None]]) -> Outbox[Any]:
        def warn(error: Exception) -> None:
            self._journal.warning(f"cannot {purpose}: {error}; retrying in the background", once=purpose)

        self._outboxes.append(Outbox(connect, warn))
        return self._outboxes[-1]
