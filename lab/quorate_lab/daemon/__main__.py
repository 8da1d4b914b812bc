"""`python -m quorate_lab.daemon --directory D`: run a lab as a detached background process.

The cloud's state is in memory and is lost when the process exits. The daemon does not clean up:
`quorate_lab.hosts.sweep` finds and removes its resources by lab ID.
"""

from __future__ import annotations

import argparse
import json
import logging
import os
import signal
import socket
import sys
import threading
from pathlib import Path

from quorate.errors import QuorateError
from quorate_lab.daemon.running_lab import RunningLab, log
from quorate_lab.hosts.fork_server import AGENTS, ForkServer
from quorate_lab.hosts.names import LAB_VARIABLE, Names


def detach() -> None:
    """Daemonize: fork, exit the parent, start a new session, and ignore SIGINT and SIGHUP."""
    if os.fork():
        os._exit(0)
    os.setsid()
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGHUP, signal.SIG_IGN)


def fork_server(names: Names, descriptor: int | None) -> ForkServer:
    """Return the process that forks preloaded agents: the caller's if `descriptor` is given, or a new one."""
    if descriptor is not None:
        return ForkServer(socket.socket(fileno=descriptor))
    return ForkServer.start(AGENTS, {LAB_VARIABLE: names.lab_id})


def main() -> None:
    """Start the lab's daemon, and serve requests until the process is killed.

    Writes one JSON object to the `--ready` descriptor: the `DaemonProcess` fields, or `error` with the
    reason.
    """
    parser = argparse.ArgumentParser(description="The lab's daemon; `quorate lab start` starts it.")
    parser.add_argument("--directory", type=Path, required=True)
    parser.add_argument("--port", type=int, default=0)
    parser.add_argument("--ready", type=int, required=True, help="descriptor to write the outcome to")
    parser.add_argument("--fork-server", type=int, help="descriptor of a running fork server")
    arguments = parser.parse_args()
    detach()
    logging.basicConfig(
        level=logging.INFO, stream=sys.stderr, format="%(asctime)s %(levelname)s %(name)s: %(message)s"
    )
    names = Names.of(arguments.directory)
    with os.fdopen(arguments.ready, "w") as ready:
        try:
            process = RunningLab(names, arguments.port, fork_server(names, arguments.fork_server)).start()
        except QuorateError as error:
            log.error("cannot start: %s", error)
            ready.write(json.dumps({"error": str(error)}))
            sys.exit(1)
        except Exception as error:  # noqa: BLE001 - logged and reported to the waiting command
            log.exception("cannot start")
            ready.write(json.dumps({"error": f"the lab's daemon failed: {error!r}"}))
            sys.exit(1)
        ready.write(json.dumps(process.to_json()))
    threading.Event().wait()


if __name__ == "__main__":
    main()
