"""Kill a server's task that fails its health check without ever having passed it.

Docker stops such a container two seconds later. If the process then exits with 0, as most servers do, the
engine briefly reports the task as running (`Start` in Moby's executor/container/controller.go). A start-first
update that sees this state stops the task that was serving. A killed task goes straight to `failed`.

The task has never been in DNS or behind a virtual IP, so it has no requests to finish.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from http import HTTPStatus
from http.client import HTTPException, HTTPResponse
from threading import Thread
from typing import NoReturn
from urllib.parse import quote

from quorate.agent.journal import Journal
from quorate.contract.labels import LABEL_KILL_UNREADY
from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import UnixHTTPConnection, socket_path

_RETRY_SECONDS = 1.0
_REQUEST_SECONDS = 30.0


@dataclass(frozen=True)
class UnreadyTasks:
    docker_host: str
    journal: Journal

    def run(self) -> NoReturn:
        while True:
            try:
                self.watch()
            except Exception as error:  # noqa: BLE001 - a thread must not end unnoticed
                self.journal.warning(f"cannot watch starting tasks: {error}", once="unready")
            time.sleep(_RETRY_SECONDS)

    def watch(self) -> None:
        """Follow the engine's events until it closes the stream. Raises Unknown."""
        wanted = _query(type=["container"], event=["start", "health_status", "die"])
        with self._request("GET", f"/events?{wanted}", timeout=None) as events:
            # The stream is already open, so it reports any of these that becomes healthy.
            with self._request("GET", f"/containers/json?{_query(health=['starting'])}") as listing:
                starting = {container["Id"] for container in json.load(listing)}
            self.journal.forget("unready")
            for event in map(json.loads, events):
                action = event["Action"]
                container = event["Actor"]["ID"]
                if action == "health_status: unhealthy" and container in starting:
                    # The engine responds only after the exit, and several tasks can fail together.
                    name = event["Actor"]["Attributes"]["name"]
                    Thread(target=self._kill, args=(container, name), daemon=True).start()
                if action == "start":
                    starting.add(container)
                else:
                    starting.discard(container)

    def _kill(self, container: str, name: str) -> None:
        try:
            with self._request("POST", f"/containers/{container}/kill"):
                self.journal.info(f"killed task {name}, which never passed its health check")
        except Unknown as error:
            self.journal.warning(f"cannot kill task {name}: {error}")

    @contextmanager
    def _request(
        self, method: str, path: str, timeout: float | None = _REQUEST_SECONDS
    ) -> Iterator[HTTPResponse]:
        try:
            with closing(UnixHTTPConnection(socket_path(self.docker_host), timeout)) as connection:
                connection.request(method, path)
                with connection.getresponse() as response:
                    if response.status not in {HTTPStatus.OK, HTTPStatus.NO_CONTENT}:
                        raise Unknown(f"the engine returned {response.status} for {path.partition('?')[0]}")
                    yield response
        except (OSError, HTTPException, ValueError) as error:
            raise Unknown(f"the engine did not respond: {error}") from error


def _query(**filters: list[str]) -> str:
    return f"filters={quote(json.dumps({'label': [f'{LABEL_KILL_UNREADY}=true'], **filters}))}"
