"""Detect that this manager's engine is frozen, and recover it.

A restart stops the node's tasks, so it needs proof: the Raft log has stopped changing, and every goroutine
dump since then shows the same process blocked at the same place. Any other result discards the evidence.
`recover` and `restore` write the log and start new Raft loops and processes, so they never meet that test.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.agent.engine_process import EngineProcess, running_engine
from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.watchdog.connections import close_connection, list_connections
from quorate.agent.watchdog.goroutines import (
    Goroutine,
    blocked_raft_loop,
    dump_goroutines,
    may_be_slow,
    parse_dump,
)
from quorate.agent.watchdog.restarts import RestartHistory
from quorate.contract.events import EventKind
from quorate.contract.reports import REPORT_SECONDS
from quorate.errors import Failed, Unknown

POLL_SECONDS = 5.0
QUIET_SECONDS = REPORT_SECONDS + 10  # each report writes to the log, so a healthy engine is never dumped
DISCONNECT_DUMPS, RESTART_DUMPS = 5, 9  # how many dumps must show a frozen loop before each remedy
KEPT_DUMPS = 5


@dataclass
class _Suspicion:
    """A blocked Raft loop. `dumps` counts the dumps in which nothing could have released it."""

    process: EngineProcess
    loop: Goroutine
    dumps: int = 0


@dataclass
class EngineMonitor:
    environment: Environment
    instance: str
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _log_version: int | None = None
    _log_changed_at: float = 0.0
    _suspicion: _Suspicion | None = None

    def poll(self) -> None:
        """Inspect the engine once, and apply the next remedy if it is frozen."""
        suspicion = self._suspicion
        self._suspicion = None
        process = running_engine(self.environment.docker)
        if not self._log_is_quiet() or process is None:
            return
        try:
            dump = dump_goroutines(self.environment.docker)
        except Unknown as error:
            # A starting engine and an overloaded machine look the same.
            self.journal.warning(f"cannot inspect the Raft loop: {error}", once="loop")
            return
        goroutines = parse_dump(dump)
        loop = blocked_raft_loop(goroutines)
        if loop is None:
            self.journal.info("the Raft log is not changing, but the engine is not frozen", once="loop")
            return
        if suspicion is None or (suspicion.process, suspicion.loop) != (process, loop):
            suspicion = _Suspicion(process, loop)
        self._suspicion = suspicion
        if may_be_slow(goroutines):
            # This proves nothing either way: a frozen engine still serves some reads.
            return
        suspicion.dumps += 1
        if suspicion.dumps == DISCONNECT_DUMPS:
            self._disconnect(dump)
        elif suspicion.dumps >= RESTART_DUMPS:
            self._restart(process)

    def _log_is_quiet(self) -> bool:
        """Return whether this node has a Raft log that has not changed for QUIET_SECONDS."""
        segments = self.environment.certificate.parents[1].glob("raft/wal-*/*.wal")
        version = max((segment.stat().st_mtime_ns for segment in segments), default=None)
        if version != self._log_version:
            self._log_version, self._log_changed_at = version, self.clock()
            self.journal.forget("loop")
        return version is not None and self.clock() - self._log_changed_at >= QUIET_SECONDS

    def _disconnect(self, dump: str) -> None:
        """Save the dump, and release any call that waits for another manager."""
        try:
            saved = f"the goroutine dump is in {self._save(dump)}"
        except OSError as error:
            saved = f"the goroutine dump could not be saved: {error}"
        self._report("disconnect", f"closing its connections to other managers; {saved}")
        with suppress(Failed):  # The connection guard logs these errors.
            for connection in list_connections():
                with suppress(Failed):
                    close_connection(connection)

    def _save(self, dump: str) -> Path:
        directory = self.environment.state / "watchdog"
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        for old in sorted(directory.glob("goroutines-*.txt"), reverse=True)[KEPT_DUMPS - 1 :]:
            old.unlink()
        file = directory / time.strftime("goroutines-%Y%m%dT%H%M%SZ.txt", time.gmtime())
        file.write_text(dump)
        return file

    def _restart(self, process: EngineProcess) -> None:
        history = RestartHistory(self.environment.run / "watchdog/restarts")
        if history.delay_left(self.clock()):
            self.journal.warning("the engine froze again: delaying the next restart", once="loop")
            return
        history.record(self.clock())
        self._report("restart-engine", "restarting Docker, which stops this node's tasks")
        process.stop()

    def _report(self, action: str, remedy: str) -> None:
        message = f"the engine's Raft loop is frozen: {remedy}"
        self.journal.error(message)
        self.journal.event(EventKind.LEADER, action, self.instance, "engine-frozen", message)
