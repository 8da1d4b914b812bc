"""A connection to a manager outside the drilled zone, which is reopened if it breaks."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterable, Sequence
from contextlib import ExitStack

from boto3.session import Session

from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import RunningNode
from quorate.contract.inventory import INVENTORY_PATH
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate.errors import Unknown
from quorate.suggestions import suggest
from quorate.swarm.docker.client import Engine

POLL_TIMEOUT_SECONDS = 3.0  # A call that was forwarded to a lost leader hangs, so this limits the precision.
TIMEOUT_SECONDS = 30.0
_FETCH = f"""\
import http.client, json, sys
from concurrent.futures import ThreadPoolExecutor

def fetch(address):
    try:
        connection = http.client.HTTPConnection(address, {SAMPLES_PORT}, timeout=10)
        connection.request("GET", "{INVENTORY_PATH}")
        response = connection.getresponse()
        return response.read().decode(errors="replace") if response.status == 200 else ""
    except (OSError, http.client.HTTPException):
        return ""

print(json.dumps(list(ThreadPoolExecutor(16).map(fetch, sys.argv[1:]))))
"""
"""Runs on the manager, because samplers serve their inventories only to managers."""


class Vantage(ExitStack):
    """A connection to a manager, as a context manager. Methods raise Unknown if no manager can be reached."""

    def __init__(self, session: Session, managers: Sequence[RunningNode]) -> None:
        super().__init__()
        self._session = session
        self._managers = managers
        self._open: EngineTunnel | None = None
        self._engines: dict[float, Engine] = {}

    def engine(self, timeout: float = TIMEOUT_SECONDS) -> Engine:
        docker_host = self._tunnel().docker_host
        return self._engines.setdefault(timeout, Engine(docker_host, timeout))

    def now(self) -> float:
        """Return the manager's Unix time. The operator's clock is not trusted."""
        output = self._tunnel().run("date +%s%3N", b"").split()
        if not output or not output[-1].isdigit():
            raise Unknown(f"cannot read the clock of {self._tunnel().node}")
        milliseconds = int(output[-1])
        return milliseconds / 1000

    def inventories(self, addresses: Iterable[str]) -> dict[str, str]:
        """Return each node's unparsed inventory by address, or an empty string if it sent none."""
        wanted = sorted(set(addresses))
        command = shlex.join(["/usr/bin/python3", "-I", "-", *wanted])
        output = self._tunnel().run(command, _FETCH.encode())
        try:
            documents = json.loads(output.splitlines()[-1])
            return dict(zip(wanted, documents, strict=True))
        except (ValueError, IndexError, TypeError) as error:
            raise Unknown(f"cannot read the nodes' inventories through {self._tunnel().node}") from error

    def _tunnel(self) -> EngineTunnel:
        if self._open is not None and not self._open.lost:
            return self._open
        self.close()
        self._open = None
        self._engines = {}
        problem = f"no manager is running outside the zone. Check {suggest('cluster status')}"
        for manager in self._managers:
            try:
                self._open = self.enter_context(engine_tunnel(self._session, manager))
            except Unknown as error:
                problem = str(error)
            else:
                return self._open
        raise Unknown(problem)
