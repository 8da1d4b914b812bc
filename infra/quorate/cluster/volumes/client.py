"""Submits a volume request to the leader, and follows it.

A request stays in the table until its result has been shown. That is how a repeated command tells an
interrupted run, which it continues, from a finished one. The next request replaces it, so a finished restore
is recognized by its volume's record instead (see `repeated_restore.py`).
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.volumes.operator_ebs import OperatorEbs
from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.requests import DONE
from quorate.contract.volume_requests import (
    ADOPT,
    RESTORE,
    SNAPSHOT,
    VOLUME_REQUEST_ITEM,
    VolumeOperation,
    VolumeRequest,
)
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.swarm.cloud.table import when
from quorate.swarm.rules.refusals import list_obstacles
from quorate.timestamps import format_timestamp, parse_timestamp

POLL_SECONDS = 0.5
ACCEPT_SECONDS = 60.0  # longer than an election
OUTAGE_SECONDS = 60.0  # how long the table may be unreadable while an operation is followed
REPLAY_SECONDS = 3600.0  # how long a repeated command reports the result that an interrupted one missed
PROGRESS_SECONDS = 15.0


@dataclass
class VolumeClient:
    """The operator's client for volume requests.

    `report` receives a subject and a progress message. `timeout` limits each wait.
    The command's own part, such as streaming an import, does not count as waiting.
    """

    table: RequestTable
    ebs: OperatorEbs
    report: Callable[[str, str], None]
    timeout: float
    _shown: int = 0
    _own_seconds: float = 0.0

    def is_enabled(self) -> bool:
        plan = self.table.plan()
        return plan is not None and plan.durable_volumes is not None

    def require_enabled(self) -> None:
        if not self.is_enabled():
            raise Failed(
                f"cluster {self.table.cluster} has no durable volumes. Set `durableVolumes: true`, run "
                "`pulumi up`, and reapply operatorPolicy"
            )

    def registry(self) -> VolumeRegistry:
        if (registry := self.table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)) is None:
            raise Unknown(
                f"no leader has registered the durable volumes yet. Check {suggest('cluster status')}"
            )
        return registry

    def interrupted(self, wanted: VolumeRequest) -> VolumeRequest | None:
        """Return the request of an earlier run of this command. Raises Failed if another one is running."""
        stored = self._stored()
        operation = self.registry().operation
        if operation and not operation.finished:
            if _repeats(wanted, operation.request):
                return operation.request
            raise _busy(operation.request)
        if stored is None or not _repeats(wanted, stored):
            return None
        if operation is None or stored.after == operation.request.id:
            return stored
        missed_success = stored.id == operation.request.id and operation.state == DONE
        if not missed_success or not operation.events or wanted.kind in {SNAPSHOT, ADOPT, RESTORE}:
            return None
        age = time.time() - parse_timestamp(operation.events[-1].at).timestamp()
        return stored if age < REPLAY_SECONDS else None

    def preview(self, wanted: VolumeRequest) -> VolumeOperation:
        """Return what the leader would do. Raises Failed if it would refuse."""
        operation = self.follow(self.submit(replace(wanted, check=True)))
        self.acknowledge(operation.request)
        return operation

    def submit(self, wanted: VolumeRequest) -> VolumeRequest:
        last = self.registry().operation
        if last and not last.finished:
            raise _busy(last.request)
        request = replace(
            wanted,
            id=secrets.token_hex(8),
            by=self.table.caller(),
            at=format_timestamp(time.time()),
            after=last.request.id if last else "",
        )
        self._write(request)
        return request

    def follow(
        self, request: VolumeRequest, take_part: Callable[[VolumeOperation], None] = lambda _: None
    ) -> VolumeOperation:
        """Return the operation once it has succeeded. `take_part` is called while it is unfinished."""
        operation = self.wait(request, take_part)
        if operation.state != DONE:
            self.acknowledge(request)
            notes = "".join(f"\nnote: {note}" for note in operation.notes)
            raise Failed(list_obstacles(f"{request.subject}: {operation.state}", operation.reason) + notes)
        if request.retired_volume and not operation.request.retired_volume:
            # A snapshot is allowed with any agent, and an old one takes the current volume instead.
            self.acknowledge(request)
            raise Failed("the leader's agent cannot snapshot a retired volume. See `quorate docs upgrades`")
        return operation

    def wait(
        self, request: VolumeRequest, take_part: Callable[[VolumeOperation], None] = lambda _: None
    ) -> VolumeOperation:
        """Return the operation once it has finished in any way."""
        self._shown = 0
        self._own_seconds = 0.0
        progress_at = 0.0
        for elapsed, operation in self._operations():
            if operation is None or operation.request.id != request.id:
                request = self._await_acceptance(request, operation, elapsed)
                continue
            for event in operation.events[self._shown :]:
                self.report(event.about, event.text)
            self._shown = len(operation.events)
            if operation.finished:
                return operation
            began = time.monotonic()
            take_part(operation)
            self._own_seconds += time.monotonic() - began
            if operation.snapshot and elapsed - progress_at >= PROGRESS_SECONDS:
                progress_at = elapsed
                with suppress(Unknown):
                    self._is_complete(operation.snapshot)  # Reports the snapshot's progress.
        raise self._timed_out(f"{request.subject} continues: repeat the command to follow it")

    def wait_for_snapshot(self, snapshot_id: str) -> None:
        # Poll often at first, and then only as often as progress is reported.
        for interval, seconds in ((2.0, PROGRESS_SECONDS), (PROGRESS_SECONDS, self.timeout)):
            if any(self._is_complete(snapshot_id) for _ in polls(interval, min(seconds, self.timeout))):
                return
        raise self._timed_out(f"snapshot {snapshot_id} continues")

    def amend(self, request: VolumeRequest, **changes: Any) -> None:
        """Pass a flag to the running operation."""
        stored = self._stored()
        latest = stored if stored and stored.id == request.id else request
        self._write(replace(latest, **changes))

    def open_request(self) -> VolumeRequest | None:
        """Return the request that is running or waiting for the leader."""
        stored = self._stored()
        operation = self.registry().operation
        if operation and not operation.finished:
            return operation.request
        if stored is None:
            return None
        is_waiting = operation is None or stored.after == operation.request.id
        return stored if is_waiting else None

    def acknowledge(self, request: VolumeRequest) -> None:
        """Delete the request, so that the same command starts a new operation."""
        self.table.delete(VOLUME_REQUEST_ITEM, when("#request = :id", id=request.id))

    def _stored(self) -> VolumeRequest | None:
        return self.table.read_item(VOLUME_REQUEST_ITEM, VolumeRequest.from_json)

    def _write(self, request: VolumeRequest) -> None:
        # Two operators need no lock: the leader accepts only one successor of each operation.
        self.table.write(VOLUME_REQUEST_ITEM, request=request.id, document=request.to_json())

    def _operations(self) -> Iterator[tuple[float, VolumeOperation | None]]:
        """Yield the seconds spent waiting, and the leader's operation."""
        read_at = 0.0
        for elapsed in polls(POLL_SECONDS):
            waited = elapsed - self._own_seconds
            try:
                operation = self.registry().operation
                read_at = waited
            except Unknown:
                if waited - read_at >= OUTAGE_SECONDS:
                    raise
            else:
                yield waited, operation
            if waited >= self.timeout:
                return

    def _await_acceptance(
        self, request: VolumeRequest, last: VolumeOperation | None, elapsed: float
    ) -> VolumeRequest:
        if last and last.request.id != request.after:
            if not last.request.check or last.request.after != request.after:
                raise Failed(
                    f"`{last.request.subject}` by {last.request.by} ran in the meantime. Check "
                    f"{suggest('cluster events')}, and repeat the command if it is still needed"
                )
            request = replace(request, after=last.request.id)  # A check changes nothing.
            self._write(request)
        if elapsed >= ACCEPT_SECONDS:
            self.acknowledge(request)
            raise Unknown(
                f"no leader accepted {request.subject} in {ACCEPT_SECONDS:.0f} s, so it was withdrawn. Check "
                f"{suggest('cluster status')}"
            )
        return request

    def _is_complete(self, snapshot_id: str) -> bool:
        for snapshot in self.ebs.snapshots(self.table.cluster):
            if snapshot.id != snapshot_id:
                continue
            if snapshot.state == "pending":
                self.report(snapshot.name, f"snapshot {snapshot.id} is at {snapshot.progress or '0%'}")
            elif not snapshot.completed:
                raise Unknown(f"EC2 reports snapshot {snapshot.id} as {snapshot.state}. Take another one")
            return snapshot.completed
        return False

    def _timed_out(self, state: str) -> Unknown:
        return Unknown(f"timed out after {self.timeout:.0f} s; {state}")


def _repeats(wanted: VolumeRequest, earlier: VolumeRequest) -> bool:
    def goal(request: VolumeRequest) -> object:
        return (
            request.kind,
            request.name,
            request.origin,
            request.force,
            request.retired_only,
            request.retired_volume,
        )

    same_choices = (
        wanted.zone in {"", earlier.zone}
        and wanted.snapshot in {"", earlier.snapshot}
        and wanted.node in {"", earlier.node, *earlier.node_aliases}
    )
    if earlier.check or earlier.cancel:
        return False
    return goal(wanted) == goal(earlier) and same_choices


def _busy(running: VolumeRequest) -> Failed:
    return Failed(
        f"`{running.subject}` has been running since {running.at}, requested by {running.by}. Wait for it, "
        f"or run {suggest('cluster volume cancel')}"
    )
