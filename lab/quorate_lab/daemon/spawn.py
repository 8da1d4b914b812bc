"""Start the lab's background daemon, and read whether it started successfully."""

from __future__ import annotations

import json
import os
import select
import shutil
import subprocess
import sys
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.checkout import PYTHON_PATH
from quorate_lab.daemon.process import DaemonProcess
from quorate_lab.hosts.engines import CACHE_HOME
from quorate_lab.hosts.fork_server import ForkServer
from quorate_lab.hosts.names import LAB_VARIABLE, Names

MODULE = "quorate_lab.daemon"
START_SECONDS = 60.0
"""How long to wait for the daemon's startup result."""


fork_server: ForkServer | None = None
"""If set, forks the daemon. Tests that start many labs use it, because importing moto takes seconds."""
agent_fork_server: ForkServer | None = None
"""If also set, forks the agents. A server without moto has fewer page tables to copy for each of them."""


def spawn(names: Names, port: int) -> StartingDaemon:
    """Clear the logs and start the lab's daemon without waiting for it. `port` 0 selects a free port."""
    shutil.rmtree(names.logs, ignore_errors=True)
    names.logs.mkdir(parents=True)
    reader, writer = os.pipe()
    environment = {
        "PATH": os.environ["PATH"],
        "LANG": "C.UTF-8",
        "PYTHONPATH": PYTHON_PATH,
        "XDG_CACHE_HOME": str(CACHE_HOME),
        LAB_VARIABLE: names.lab_id,
    }
    arguments = ["--directory", str(names.directory), "--port", str(port)]
    try:
        with names.daemon_log.open("wb") as log:
            if fork_server is not None:
                agents = agent_fork_server or fork_server
                shared = {"--ready": writer, "--fork-server": agents.fileno()}
                fork_server.run(
                    MODULE, *arguments, log=log.fileno(), environment=environment, descriptors=shared
                ).wait()
            else:
                subprocess.Popen(
                    [sys.executable, "-m", MODULE, *arguments, "--ready", str(writer)],
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                    env=environment,
                    cwd="/",
                    pass_fds=(writer,),
                    start_new_session=True,
                ).wait()
    finally:
        os.close(writer)
    return StartingDaemon(reader=reader, log=names.daemon_log)


@dataclass
class StartingDaemon:
    """A handle for waiting until the lab's daemon has started. The daemon may already be running.

    Otherwise it writes its startup result to the file descriptor `reader`.
    """

    process: DaemonProcess | None = None
    reader: int = -1
    log: Path = Path()

    def wait(self) -> DaemonProcess:
        """Wait for the lab's daemon to start, and return its process. Raises Failed if it cannot start."""
        if self.process is None:
            self.process = self._read_result()
        return self.process

    def _read_result(self) -> DaemonProcess:
        deadline = time.monotonic() + START_SECONDS
        with os.fdopen(self.reader, "rb", buffering=0) as reader:
            output = b""
            while remaining := max(0.0, deadline - time.monotonic()):
                if select.select([reader], [], [], remaining)[0]:
                    chunk = reader.read(65536)
                    if not chunk:
                        break
                    output += chunk
        with suppress(ValueError, KeyError):
            document = json.loads(output)
            if "error" in document:
                raise Failed(document["error"])
            return DaemonProcess(**{key: document[key] for key in DaemonProcess.__dataclass_fields__})
        raise Failed(f"the lab's daemon did not start; see {self.log}")
