"""Restart an engine that has forced a new cluster, before the swarm gains another manager.

When its swarm node exits with an error, dockerd starts it again with the original options, including
`forceNewCluster` (see `enableReconnectWatcher` in moby's noderunner.go). The manager would then drop its
peers and lead a second swarm. The option is not saved to disk, so a restart clears it.

A rejoining worker uses the same restart if a forced leave has left its gossip listener behind.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.agent.engine_process import EngineProcess, running_engine
from quorate.agent.environment import Environment
from quorate.atomic_write import write_atomically
from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import answers
from quorate.swarm.retry import Backoff, Deadline

RESTART_SECONDS = 120.0


@dataclass(frozen=True)
class ForcedEngine:
    """Records which dockerd process was forced. Any restart or reboot makes the record obsolete."""

    environment: Environment

    def mark(self) -> None:
        """Record the running process. Call it before forcing, because the caller can be killed."""
        process = running_engine(self.environment.docker)
        if process is None:
            raise FileNotFoundError("Docker has no PID file. See `journalctl -u docker`")
        self._record.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_atomically(self._record, _describe(process))

    def needs_restart(self) -> bool:
        return self._forced_process() is not None

    def restart(self) -> None:
        """Stop the forced process, if it still runs, and wait for systemd to replace it. Raises Unknown."""
        if process := self._forced_process():
            process.stop()
        for _ in Backoff(first=0.05, most=0.1).rounds(Deadline(RESTART_SECONDS)):
            if not self.needs_restart() and answers(self.environment.docker):
                return
        raise Unknown(f"Docker did not restart within {RESTART_SECONDS:.0f} s. See `journalctl -u docker`")

    @property
    def _record(self) -> Path:
        """The backup unit can write only to this directory."""
        return self.environment.state / "backup/forced-engine"

    def _forced_process(self) -> EngineProcess | None:
        process = running_engine(self.environment.docker)
        with suppress(FileNotFoundError):
            if process and self._record.read_text() == _describe(process):
                return process
        return None


def _describe(process: EngineProcess) -> str:
    return f"{process.pid} {process.started_ns}"
