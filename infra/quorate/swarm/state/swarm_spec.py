"""The swarm's own settings, a drill's record, and the steward's temporary overrides.

An override and the user's value are written in one update, so any later leader can restore that value.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.contract.drills import LABEL_DRILL
from quorate.contract.labels import LABEL_HEARTBEAT_PERIOD, LABEL_SNAPSHOT_INTERVAL

DEFAULT_INTERVAL = 10_000
EVERY_ENTRY = 1
_SECOND = 10**9
_DEFAULT_HEARTBEAT = 5 * _SECOND
_EXTENDED_HEARTBEAT = 20 * _SECOND  # Swarm marks a node down after three periods


@dataclass(frozen=True)
class SwarmSpec:
    """The `Spec` of `docker swarm inspect`. An update replaces all of it, so unknown keys are preserved."""

    version: int = 0
    raw: Mapping[str, Any] = field(default_factory=dict, repr=False)

    @property
    def snapshot_interval(self) -> int:
        return int(self.raw.get("Raft", {}).get("SnapshotInterval", 0))

    @property
    def overridden(self) -> bool:
        return LABEL_SNAPSHOT_INTERVAL in self._labels()

    @property
    def drill(self) -> str | None:
        """The unparsed record of a drill, which may have expired."""
        return self._labels().get(LABEL_DRILL)

    def with_drill(self, record: str | None) -> SwarmSpec:
        """Return the spec with this record of a drill, or without any."""
        labels = {key: value for key, value in self._labels().items() if key != LABEL_DRILL}
        labels |= {} if record is None else {LABEL_DRILL: record}
        return SwarmSpec(self.version, {**self.raw, "Labels": labels})

    def with_forced_snapshots(self) -> SwarmSpec:
        """Return a spec that takes a snapshot after every log entry."""
        saved = {LABEL_SNAPSHOT_INTERVAL: str(self.restored().snapshot_interval)}
        return self._with(EVERY_ENTRY, self._labels() | saved)

    def restored(self) -> SwarmSpec:
        """Return the spec without the override. An interval that the user has set since is kept."""
        labels = self._labels()
        interval = self.snapshot_interval
        saved = labels.pop(LABEL_SNAPSHOT_INTERVAL, None)
        if saved is not None and interval == EVERY_ENTRY:
            interval = int(saved) if re.fullmatch(r"[0-9]{1,19}", saved) else DEFAULT_INTERVAL
        return self._with(interval, labels)

    @property
    def heartbeat_seconds(self) -> float:
        """The period of the nodes' heartbeats, or 0 if the engine did not report one."""
        return self._heartbeat() / _SECOND

    @property
    def has_short_heartbeat(self) -> bool:
        return 0 < self._heartbeat() < _EXTENDED_HEARTBEAT

    @property
    def heartbeat_extended(self) -> bool:
        return LABEL_HEARTBEAT_PERIOD in self._labels()

    def with_extended_heartbeat(self) -> SwarmSpec:
        """Return a spec that gives a demoted manager enough time to reconnect."""
        saved = {LABEL_HEARTBEAT_PERIOD: str(self._users_heartbeat())}
        return self._with_heartbeat(_EXTENDED_HEARTBEAT, self._labels() | saved)

    def with_restored_heartbeat(self) -> SwarmSpec:
        """Return the spec without the extension. A period that the user has set since is kept."""
        labels = {key: value for key, value in self._labels().items() if key != LABEL_HEARTBEAT_PERIOD}
        return self._with_heartbeat(self._users_heartbeat(), labels)

    def _heartbeat(self) -> int:
        return int(self.raw.get("Dispatcher", {}).get("HeartbeatPeriod", 0))

    def _users_heartbeat(self) -> int:
        saved = self._labels().get(LABEL_HEARTBEAT_PERIOD)
        if saved is None or self._heartbeat() != _EXTENDED_HEARTBEAT:
            return self._heartbeat()
        return int(saved) if re.fullmatch(r"[1-9][0-9]{8,10}", saved) else _DEFAULT_HEARTBEAT

    def _with_heartbeat(self, period: int, labels: Mapping[str, str]) -> SwarmSpec:
        dispatcher = {**self.raw.get("Dispatcher", {}), "HeartbeatPeriod": period}
        return SwarmSpec(self.version, {**self.raw, "Labels": labels, "Dispatcher": dispatcher})

    def _labels(self) -> dict[str, str]:
        return dict(self.raw.get("Labels") or {})

    def _with(self, interval: int, labels: Mapping[str, str]) -> SwarmSpec:
        raft = {**self.raw.get("Raft", {}), "SnapshotInterval": interval}
        return SwarmSpec(self.version, {**self.raw, "Labels": labels, "Raft": raft})
