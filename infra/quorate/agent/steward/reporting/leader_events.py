"""Record changes of leader, and periods without one, as a manager observes them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from quorate.agent.journal import Journal
from quorate.contract.events import EventKind

OUTAGE_SECONDS = 30.0  # longer than an election


@dataclass
class LeaderEvents:
    """One manager's record of elections and outages. `instance` is that manager's instance ID."""

    journal: Journal
    instance: str
    engine_responds: Callable[[], bool] = lambda: True
    _led: bool | None = None
    _missing_since: float | None = None
    _outage: bool = False
    _engine_failed: bool = False

    def observe(self, leads: bool | None, now: float) -> None:
        """Process one poll. `leads` is None if no leader responded."""
        if leads is None:
            if self._missing_since is None:
                self._missing_since = now
            if not self._outage and now - self._missing_since >= OUTAGE_SECONDS:
                self._record_outage()
            return
        action = "lead" if leads else "follow"
        if self._outage and self._engine_failed:
            self._record(action, "engine-restored", "its Docker Engine responds again")
        elif self._outage:
            self._record(action, "quorum-restored", "reaches a quorum again")
        elif leads and self._led is None:
            self._record("lead", "steward-started", "the steward started on the leader")
        elif leads and not self._led:
            self._record("lead", "elected", "the previous leader stepped down or became unreachable")
        self._led = leads
        self._missing_since = None
        self._outage = False

    def _record_outage(self) -> None:
        self._engine_failed = not self.engine_responds()
        self._outage = True
        if self._engine_failed:
            self._record("lose-leader", "engine-unavailable", "its own Docker Engine does not respond")
        else:
            self._record("lose-leader", "no-leader", f"no leader responded for {OUTAGE_SECONDS:.0f} s")

    def _record(self, action: str, reason: str, message: str) -> None:
        self.journal.event(EventKind.LEADER, action, self.instance, reason, message)
