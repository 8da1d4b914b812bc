"""The sampler's HTTP server.

The security group admits managers and the sources in `metricsFrom`. The server adds two restrictions. It
rejects local containers, whose traffic bypasses the security group. It also limits other clients to the
latest samples: only managers may trigger a new sample (which scrapes tasks) or read the history and the
inventory.
"""

from __future__ import annotations

import gzip
import math
import sys
import time
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from ipaddress import IPv4Address
from socketserver import ThreadingTCPServer
from typing import Any
from urllib.parse import parse_qs

from quorate.agent.disk_usage import disk_percent
from quorate.agent.memory_usage import memory_percent
from quorate.agent.metrics_file import MetricsFile
from quorate.agent.sampler.engine_poll import ENGINE_SECONDS, EnginePoll
from quorate.agent.sampler.history_file import HistoryFile
from quorate.agent.sampler.inventory import InventoryReader
from quorate.agent.sampler.metrics import samples_text
from quorate.agent.sampler.take_samples import Sampler
from quorate.contract.bridge_pools import BRIDGE_POOLS
from quorate.contract.inventory import INVENTORY_PATH, write_inventory
from quorate.contract.metrics import DISK_PATH, MEMORY_PATH
from quorate.contract.samples import METRICS_PATH, read_sample_query
from quorate.contract.usage_periods import HISTORY_PATH
from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask
from quorate.swarm.metrics.prometheus import CONTENT_TYPE

MANAGERS_SECONDS = 300.0  # cache lifetime of the manager list
STRANGER_SECONDS = 2.0  # cache lifetime for an unknown client, which may be a new manager
CLIENT_SECONDS = 10.0  # idle timeout for clients


class ManagerAddresses:
    """The manager addresses known to this node's engine."""

    def __init__(self, docker_host: str) -> None:
        self._docker_host = docker_host
        self._look = EnginePoll(self._ask)
        self._addresses: set[str] = set()
        self._asked_at = -math.inf

    def includes(self, address: str) -> bool:
        known = address in self._addresses
        if time.monotonic() - self._asked_at >= (MANAGERS_SECONDS if known else STRANGER_SECONDS):
            self._look.run(0.0 if known else ENGINE_SECONDS)
        return address in self._addresses

    def _ask(self) -> None:
        try:
            status, info = ask(self._docker_host, "/info", ENGINE_SECONDS)
        except Unknown:
            status = HTTPStatus.SERVICE_UNAVAILABLE  # keep the previous list
        if status == HTTPStatus.OK:
            managers = info.get("Swarm", {}).get("RemoteManagers") or ()
            self._addresses = {node["Addr"].rpartition(":")[0] for node in managers}
        self._asked_at = time.monotonic()


class SampleServer(ThreadingTCPServer):
    """Binds the port on construction. Call `serve_forever` to handle requests."""

    allow_reuse_address = True
    daemon_threads = True
    cluster_metrics: MetricsFile | None = None

    def __init__(
        self,
        address: tuple[str, int],
        sampler: Sampler,
        history: HistoryFile,
        manages: Callable[[str], bool],
        inventory: InventoryReader | None = None,
    ) -> None:
        super().__init__(address, _Handler)
        self.sampler = sampler
        self.history = history
        self.manages = manages
        self.inventory = inventory

    def verify_request(self, request: Any, client_address: Any) -> bool:
        return not any(IPv4Address(client_address[0]) in pool.base for pool in BRIDGE_POOLS)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore client disconnects."""
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)


class _Handler(BaseHTTPRequestHandler):
    server: SampleServer
    timeout = CLIENT_SECONDS

    def do_GET(self) -> None:
        path, _, query = self.path.partition("?")
        if path not in {METRICS_PATH, HISTORY_PATH, INVENTORY_PATH, DISK_PATH, MEMORY_PATH}:
            self._refuse(HTTPStatus.NOT_FOUND, f"the samples are at {METRICS_PATH}")
        elif path == METRICS_PATH and not query:
            cluster = self.server.cluster_metrics
            text = samples_text(self.server.sampler.latest) + (cluster.read() if cluster else "")
            self._send(HTTPStatus.OK, CONTENT_TYPE, text.encode())
        elif not self.server.manages(self.client_address[0]):
            self._refuse(
                HTTPStatus.FORBIDDEN, f"only managers may request anything other than {METRICS_PATH}"
            )
        else:
            try:
                self._answer_manager(path, query)
            except ValueError as error:
                self._refuse(HTTPStatus.BAD_REQUEST, str(error))
            except Unknown as error:
                self._refuse(HTTPStatus.SERVICE_UNAVAILABLE, str(error))

    def _answer_manager(self, path: str, query: str) -> None:
        if path == METRICS_PATH:
            tasks = self.server.sampler.answer(read_sample_query(query))
            self._send(HTTPStatus.OK, CONTENT_TYPE, samples_text(tasks).encode())
        elif path == DISK_PATH:
            self._send(HTTPStatus.OK, "text/plain", str(disk_percent()).encode())
        elif path == MEMORY_PATH:
            self._send(HTTPStatus.OK, "text/plain", str(memory_percent()).encode())
        elif path == INVENTORY_PATH:
            if self.server.inventory is None:
                raise Unknown("this sampler has no inventory")
            kills = self.server.history.recent_kills(time.time())
            inventory = write_inventory(self.server.inventory.read(), disk_percent(), kills)
            self._send(HTTPStatus.OK, "application/json", inventory.encode())
        else:
            keys = parse_qs(query)
            lines = self.server.history.lines(float(keys.get("since", ["0"])[0]), keys.get("service", ()))
            self._send(HTTPStatus.OK, "application/gzip", gzip.compress(b"".join(lines), compresslevel=3))

    def _refuse(self, status: HTTPStatus, reason: str) -> None:
        self._send(status, "text/plain; charset=utf-8", f"{reason}\n".encode())

    def _send(self, status: HTTPStatus, kind: str, body: bytes) -> None:
        self.send_response_only(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        """Disable request logging."""
