"""Runs the mover in its own thread, so that no EC2 call for a volume can delay a quorum repair."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import cached_property
from threading import Event, Lock, Thread

from quorate.agent.journal import Journal
from quorate.agent.metadata import Metadata
from quorate.agent.steward.volumes.apply import VolumeApplier
from quorate.agent.steward.volumes.listing import in_thread
from quorate.agent.steward.volumes.mover import Mover
from quorate.agent.steward.volumes.observe import VolumeObserver
from quorate.agent.steward.volumes.report import VolumeStatus
from quorate.agent.steward.volumes.snapshot_reader import SnapshotReader
from quorate.agent.timers import Timers
from quorate.contract.reports import ReportedWarning
from quorate.contract.user_data import UserData
from quorate.swarm.cloud.ebs import Ebs
from quorate.swarm.cloud.volume_table import VolumeTable
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.local_socket import NodeEvents, ServiceEvents
from quorate.swarm.state.snapshot import Snapshot

WAKE_SECONDS = 0.2  # how soon the thread notices a new snapshot or the end of the term
MOVE_WAKE_SECONDS = 0.05  # the same, and a node event, while some service has a durable volume
_LISTING_SECONDS = 60  # for one page of snapshots


@dataclass
class BackgroundMover:
    """The main loop's side of the mover. Its methods do no I/O and take no lock."""

    user_data: UserData
    docker: str
    metadata: Metadata
    journal: Journal
    timers: Timers
    epoch: Callable[[], int | None]
    _snapshot: Snapshot | None = None
    _term: Event | None = None
    """Set to end the current thread."""
    _running: Lock = field(default_factory=Lock)
    """Held by the thread, because the previous term's thread may still be in a call."""
    _reported: VolumeStatus = field(default_factory=VolumeStatus)

    @cached_property
    def _mover(self) -> Mover:
        engine = Engine(self.docker)
        ebs = Ebs(self.user_data.region, self.metadata.endpoint)
        table = VolumeTable(ebs, self.user_data.table, self.metadata.instance_arn)
        applier = VolumeApplier(engine, ebs, table, self.journal, self.epoch)
        observer = VolumeObserver(engine, ebs, table)
        observer.snapshots = SnapshotReader(self._listing_client, in_thread, observer.clock)
        return Mover(observer, applier, self.journal, self.timers)

    def _listing_client(self) -> Ebs:
        ebs = Ebs(self.user_data.region, self.metadata.endpoint)
        ebs.read_seconds = _LISTING_SECONDS
        return ebs

    @contextmanager
    def term(self) -> Iterator[None]:
        """Stop the thread when the block ends."""
        try:
            yield
        finally:
            self._stop()

    def follow(self, snapshot: Snapshot) -> None:
        """Pass on a poll, and start or stop the thread as its plan requires."""
        if snapshot.plan is None or snapshot.groups is None:
            # The mover continues with the last complete poll, which may be older than a drill.
            if self._snapshot and self._snapshot.drill != snapshot.drill:
                self._snapshot = replace(self._snapshot, drill=snapshot.drill)
            return
        if snapshot.plan.durable_volumes is None:
            self._stop()
            return
        self._snapshot = snapshot
        if self._term is None:
            term = Event()
            Thread(target=self._run, args=(self._mover, term), name="volumes", daemon=True).start()
            self._term = term

    @property
    def has_news(self) -> bool:
        """Whether the status has changed since the last `attach`."""
        return self._term is not None and self._mover.status != self._reported

    def attach(self, snapshot: Snapshot, warnings: list[ReportedWarning]) -> Snapshot:
        """Return the snapshot with the volumes for the report, and add their warnings to `warnings`."""
        status = self._mover.status if self._term else VolumeStatus()
        self._reported = status
        warnings += status.warnings
        return replace(snapshot, reported_volumes=status.volumes)

    def _stop(self) -> None:
        if self._term:
            self._term.set()
        self._term = None

    def _run(self, mover: Mover, ended: Event) -> None:
        observer = mover.observer
        with self._running, ServiceEvents(self.docker) as services, NodeEvents(self.docker) as nodes:
            mover.resync()
            services.wait(0.0)  # subscribe before the first read
            observer.services_changed = True
            while not ended.is_set():
                snapshot = self._snapshot
                if snapshot is None:
                    break
                due = mover.step(snapshot) + time.monotonic()
                wake = MOVE_WAKE_SECONDS if observer.has_durable_services else WAKE_SECONDS
                while not ended.is_set():
                    if services.wait(min(wake, due - time.monotonic())):
                        observer.services_changed = True
                        break
                    # A drain starts a move, and the main loop reports it only after its next poll.
                    if nodes.wait(0.0) and observer.has_durable_services:
                        observer.nodes_changed = True
                        break
                    if (
                        time.monotonic() >= due
                        or self._snapshot is not snapshot
                        or observer.snapshots.has_news
                    ):
                        break
