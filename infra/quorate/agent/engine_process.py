"""Identify and stop the dockerd process. systemd then starts a new one."""

from __future__ import annotations

import os
import signal
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.swarm.docker.local_socket import socket_path
from quorate.swarm.retry import Backoff, Deadline

EXIT_SECONDS = 45.0  # dockerd allows the swarm node and then the containers about 15 s each


@dataclass(frozen=True)
class EngineProcess:
    """One run of dockerd. `started_ns` is the time of its PID file, because an ID alone can repeat."""

    docker_host: str
    pid: int
    started_ns: int

    @property
    def is_current(self) -> bool:
        """Whether the PID file still names this process."""
        return running_engine(self.docker_host) == self

    def stop(self) -> None:
        """Send SIGTERM, and SIGKILL after EXIT_SECONDS. Never signal a later process.

        Containers outlive a killed dockerd. Its successor stops them when it starts.
        """
        # The agent's units have dockerd's user ID, so signals require no capability.
        with suppress(ProcessLookupError):
            self._signal(signal.SIGTERM)
            for _ in Backoff(first=0.05, most=0.1).rounds(Deadline(EXIT_SECONDS)):
                self._signal(0)
            self._signal(signal.SIGKILL)

    def _signal(self, number: int) -> None:
        if not self.is_current:
            raise ProcessLookupError
        os.kill(self.pid, number)


def running_engine(docker_host: str) -> EngineProcess | None:
    """Return the process that the PID file next to the engine's socket names, if there is one."""
    file = Path(socket_path(docker_host)).with_name("docker.pid")
    try:
        pid = int(file.read_bytes())
        started_ns = file.stat().st_mtime_ns
    except (FileNotFoundError, ValueError):
        return None
    return EngineProcess(docker_host, pid, started_ns) if pid > 1 else None
