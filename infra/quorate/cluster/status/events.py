"""Read the event history from the cluster's table, which needs no manager."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import cached_property

from quorate.client.node_names import NodeNames
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.contract.events import EVENTS_PREFIX, Event, EventKind, read_history
from quorate.contract.pool_rolls import abandonment_event, is_abandoned
from quorate.errors import Unknown

FOLLOW_SECONDS = 3.0


class EventHistory(RequestTable):
    """A reader of the cluster's events.

    `since` is a Unix time, and `warn` receives the errors that do not end a command.
    """

    def events(self, since: float, warn: Callable[[str], None]) -> list[Event]:
        """Return the events of all kinds, oldest first."""
        events: list[Event] = []
        for kind in EventKind:
            if document := self.read_item(EVENTS_PREFIX + kind, str):
                try:
                    events += read_history(document)
                except Unknown as error:
                    warn(f"skipped the {kind} events: {error}")
        try:
            # A current leader also records this event, but the cluster may have no leader or an older one.
            roll = self.roll()
            if roll and is_abandoned(roll, time.time()):
                events.append(abandonment_event(roll))
        except Unknown as error:
            warn(f"cannot check for an abandoned roll: {error}")
        recent = {event.id: event for event in events if event.at >= since}
        # Only the leader's steward knows hostnames, so name the nodes in the events of other agents here.
        names = self._node_names
        names.hostnames |= {event.subject: event.node for event in events if event.node}
        names.look_up(" ".join(f"{event.subject} {event.message}" for event in recent.values()))
        named = (
            replace(event, message=names(event.message), node=names.hostnames.get(event.subject, ""))
            for event in recent.values()
        )
        return sorted(named, key=lambda event: event.at)

    @cached_property
    def _node_names(self) -> NodeNames:
        return NodeNames(self, ask_ec2=False)

    def follow(self, since: float, warn: Callable[[str], None]) -> Iterator[Event]:
        """Yield each event once, even if it is stored late. Only a failure of the first read is raised."""
        seen: set[str] = set()
        for number, _ in enumerate(polls(FOLLOW_SECONDS)):
            try:
                events = self.events(since, warn)
            except Unknown as error:
                if number == 0:
                    raise
                warn(f"{error}; retrying")
                continue
            yield from (event for event in events if event.id not in seen)
            seen.update(event.id for event in events)
