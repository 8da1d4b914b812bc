"""Records events that no action of the steward causes: failed launches and abandoned pool rolls."""

from __future__ import annotations

import math
from dataclasses import dataclass, field

from quorate.agent.journal import Journal
from quorate.contract.events import EventKind
from quorate.contract.membership_codes import MembershipCode
from quorate.contract.pool_rolls import abandonment_event, is_abandoned
from quorate.contract.requests import ReasonCode
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.state.snapshot import Group, Snapshot

LAUNCH_SECONDS = 20.0  # interval for reading the activities of a group that is below its capacity
LAUNCH_HISTORY_SECONDS = 600.0  # how far back a new leader looks
ROLL_SECONDS = 300.0  # interval for reading the roll in progress


@dataclass
class _Shortage:
    """A period in which a group is below its capacity. The times are Unix times."""

    since: float
    read_at: float = -math.inf
    recorded: str = ""


@dataclass
class AwsEvents:
    """The leader's reads for the event history. They do not depend on the `monitoring` key."""

    aws: Aws
    table: str
    journal: Journal
    _shortages: dict[str, _Shortage] = field(default_factory=dict)
    _seen_at: float = -math.inf
    _roll_read_at: float | None = None
    _recorded_roll: str = ""

    def observe(self, snapshot: Snapshot) -> None:
        """Process the leader's latest pass."""
        if snapshot.groups is None:
            return
        since = max(self._seen_at, snapshot.utc - LAUNCH_HISTORY_SECONDS)
        self._seen_at = snapshot.utc
        self._shortages = {
            name: shortage for name, shortage in self._shortages.items() if name in snapshot.groups
        }
        for group in snapshot.groups.values():
            try:
                self._observe_group(group, since, snapshot.utc)
            except Unknown as error:
                self.journal.warning(
                    f"cannot read the launches of {group.name}: {error}", once=f"launches {group.name}"
                )
        try:
            self._observe_roll(snapshot.utc)
        except Unknown as error:
            self.journal.warning(f"cannot check for an abandoned roll: {error}", once="roll event")

    def _observe_group(self, group: Group, since: float, utc: float) -> None:
        """Record each distinct launch error. Auto Scaling's retries with the same error add no event."""
        if not group.emptying and sum(instance.in_service for instance in group.instances) < group.desired:
            shortage = self._shortages.setdefault(group.name, _Shortage(since))
            if utc - shortage.read_at >= LAUNCH_SECONDS:
                self._record_failure(group, shortage, utc)
        elif ended := self._shortages.pop(group.name, None):
            # A launch may have failed between the last read and the one that succeeded.
            self._record_failure(group, ended, utc)

    def _record_failure(self, group: Group, shortage: _Shortage, utc: float) -> None:
        shortage.read_at = utc
        code: str = MembershipCode.LAUNCH_SUSPENDED
        if group.launches_nothing is not None:
            message = f"the Launch process is suspended ({group.launches_nothing})"
        else:
            code = ReasonCode.LAUNCH_FAILED
            message = self.aws.launch_failure(group.name, shortage.since)
        if message and message != shortage.recorded:
            shortage.recorded = message
            self.journal.event(EventKind.REPLACEMENT, "launch", group.name, code, message)

    def _observe_roll(self, utc: float) -> None:
        if self._roll_read_at is None:
            self._roll_read_at = utc  # Not urgent: `quorate cluster events` reads the roll too.
        if utc - self._roll_read_at < ROLL_SECONDS:
            return
        self._roll_read_at = utc
        _, roll = CoordinationTable(self.aws, self.table).read_holds([])
        if roll is not None and is_abandoned(roll, utc) and self.journal.on_event:
            event = abandonment_event(roll)
            if event.id != self._recorded_roll:
                self._recorded_roll = event.id
                self.journal.on_event(event)
