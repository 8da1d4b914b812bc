"""A registry mirror with a private CA, and a proxy, in a lab's network. Both record their requests."""

from __future__ import annotations

import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from quorate_lab.hosts.fabric import Fabric
from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.hosts.subprocesses import run
from quorate_lab.lab import Lab

MIRROR, PROXY = "198.51.100.1", "198.51.100.2"
PORT = 443
"""The only outbound port that nodes may use."""


class Server(ThreadingHTTPServer):
    asked: list[str]


class Handler(BaseHTTPRequestHandler):
    """Redirects pulls to the lab's registry, and rejects CONNECT requests."""

    server: Server

    def do_GET(self) -> None:
        self.server.asked.append(self.path)
        self.send_response(307)
        self.send_header("Location", f"http://{ADDRESS}{self.path}")
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_HEAD = do_GET

    def do_CONNECT(self) -> None:
        self.server.asked.append(self.path)
        self.send_error(403)

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def serving(lab: Lab, address: str, identity: tuple[Path, Path] | None = None) -> Iterator[list[str]]:
    """Serve at this address, with TLS if a certificate and key are given. Yield the requested paths."""
    fabric = Fabric(lab.names)
    run(["ip", "-n", fabric.netns, "addr", "add", f"{address}/32", "dev", "lo"])
    with Server((address, PORT), Handler, bind_and_activate=False) as server:
        server.socket.close()
        server.socket, server.asked = fabric.listen(address, PORT), []
        if identity:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(*identity)
            server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server.asked
        finally:
            server.shutdown()
