"""The entry point of `python -m quorate.agent.roles.endpoint`, which can be killed at any time."""

from __future__ import annotations

import os
import re
import select
import socket
import sys
import threading
from contextlib import suppress
from functools import partial
from pathlib import Path

from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.roles.endpoint.containers import RoleContainers
from quorate.agent.roles.endpoint.issuers import Issuers
from quorate.agent.roles.endpoint.responder import Responder
from quorate.agent.roles.endpoint.sessions import Session
from quorate.agent.roles.runtime import HOLD_SECONDS
from quorate.errors import EXIT_FAILURE, Unknown

_RECONCILE_SECONDS = 5.0
_STARTING = re.compile(rb"([0-9a-f]{64}) ([0-9]{1,9})")


def main() -> int:
    responder = Responder.fork()
    environment = read_environment()
    journal = Journal("role-endpoint")
    directory = environment.role_gate.with_name("credentials")
    for path in (directory.parent, directory):
        path.mkdir(mode=0o700, parents=True, exist_ok=True)
    new_session = partial(
        Session,
        request=Issuers(environment.root_certificate).request,
        renewal_seconds=environment.timers.role_renewal,
        journal=journal,
    )
    containers = RoleContainers(environment.docker, directory, responder, new_session, journal)
    threading.excepthook = _crash
    threading.Thread(
        target=_serve_gate, args=(environment.role_gate, containers, journal), daemon=True
    ).start()
    journal.info("started")
    while True:
        try:
            containers.reconcile()
            journal.forget("engine")
        except Unknown as error:
            journal.warning(f"cannot list containers: {error}", once="engine")
        if select.select([responder], [], [], _RECONCILE_SECONDS)[0]:
            journal.error("failed: the responder has exited")
            return EXIT_FAILURE


def _crash(failure: threading.ExceptHookArgs) -> None:
    """Let systemd restart the endpoint, because a task would otherwise lose its renewals unnoticed."""
    threading.__excepthook__(failure)
    os._exit(EXIT_FAILURE)


def _serve_gate(path: Path, containers: RoleContainers, journal: Journal) -> None:
    """Respond to `hold_start.py` when its container may start."""

    def release(wrapper: socket.socket) -> None:
        with wrapper, suppress(ConnectionError, TimeoutError):
            wrapper.settimeout(HOLD_SECONDS)
            if starting := _STARTING.fullmatch(wrapper.recv(256)):
                try:
                    containers.hold(starting[1].decode(), int(starting[2]))
                except Unknown as error:
                    journal.warning(f"cannot identify a starting container: {error}")
            wrapper.send(b"\n")

    path.unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as gate:
        gate.bind(str(path))
        gate.listen()
        while True:
            threading.Thread(target=release, args=(gate.accept()[0],), daemon=True).start()


if __name__ == "__main__":
    sys.exit(main())
