"""Append events to the history in the cluster's table."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from uuid import uuid4

from quorate.contract.events import EVENTS_PREFIX, Event, read_history, write_history
from quorate.errors import Unknown
from quorate.swarm.cloud.errors import ConditionFailed
from quorate.swarm.cloud.table import Table, parse_item, when


class EventTable(Table):
    """Writes are conditional and idempotent, so several managers can append and retry."""

    def append(self, events: Sequence[Event]) -> None:
        """Raises ConditionFailed if another manager wrote first, or Unknown."""
        for kind in dict.fromkeys(event.kind for event in events):
            self._append(EVENTS_PREFIX + kind, [event for event in events if event.kind == kind])

    def _append(self, key: str, events: list[Event]) -> None:
        stored = self.get(key) or {}
        with suppress(Unknown):  # a missing or corrupt history starts again
            events = (parse_item(key, stored, read_history) or []) + events
        condition = when("attribute_not_exists(nonce)")
        if "nonce" in stored:
            condition = "nonce = :nonce", {}, {":nonce": stored["nonce"]}
        if not self.write(key, condition, nonce=uuid4().hex, document=write_history(events)):
            raise ConditionFailed(f"{key}: conditional write failed: another writer changed the item")
