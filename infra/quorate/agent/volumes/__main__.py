"""The entry point of `python -m quorate.agent.volumes`. Stopping it disturbs no container."""

from __future__ import annotations

import os
import socket
import sys
import threading
from functools import partial
from pathlib import Path

from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import Metadata
from quorate.agent.volumes.disks import Disks
from quorate.agent.volumes.driver import Driver
from quorate.agent.volumes.grants import GrantStore
from quorate.agent.volumes.local_volumes import unused_local_volume
from quorate.agent.volumes.node_items import TableNodeItems
from quorate.agent.volumes.plugin_server import PluginServer
from quorate.agent.volumes.volume import MOUNTS_DIRECTORY, STATE_DIRECTORY, Node
from quorate.contract.volume_options import DRIVER
from quorate.errors import EXIT_FAILURE

_SOCKET = Path(f"/run/docker/plugins/{DRIVER}.sock")
_SYSTEMD_DESCRIPTOR = 3  # sd_listen_fds(3)


def main() -> int:
    environment = read_environment()
    journal = Journal("volumes")
    directory = (environment.state / STATE_DIRECTORY).resolve()
    names = directory / "names"
    mounts = directory / MOUNTS_DIRECTORY
    for path in (directory, names, mounts):
        path.mkdir(mode=0o700, parents=True, exist_ok=True)
    grants = GrantStore(TableNodeItems(Metadata(environment.metadata)), directory, journal)
    disks = Disks(Path("/sys/block"), Path("/dev"))
    driver = Driver(
        Node(disks, grants, mounts, partial(unused_local_volume, environment.docker), journal), names
    )
    server = PluginServer(_listener(), driver)

    # A plugin that has lost a thread would answer Docker but fence nothing, so let systemd restart it.
    crashed = threading.Event()

    def stop(failure: threading.ExceptHookArgs) -> None:
        threading.__excepthook__(failure)
        crashed.set()

    threading.excepthook = stop
    for work in (partial(server.serve_forever, 3600.0), driver.keep_polling, driver.keep_advancing):
        threading.Thread(target=work, daemon=True).start()
    journal.info("started")
    crashed.wait()
    return EXIT_FAILURE


def _listener() -> socket.socket:
    """Return systemd's socket, which queues Docker's calls during a restart, or else a new one."""
    if os.environ.get("LISTEN_PID") == str(os.getpid()):
        return socket.socket(fileno=_SYSTEMD_DESCRIPTOR)
    _SOCKET.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    _SOCKET.unlink(missing_ok=True)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(_SOCKET))
    listener.listen()
    return listener


if __name__ == "__main__":
    sys.exit(main())
