"""A web server and its clients, for containers with only Python: `http_traffic.py serve|ask`.

The server shuts down gracefully: after SIGTERM it keeps responding, closes each connection after its
response, and exits once it has been idle for a while. Each of the four clients discovers the server's tasks
differently.
"""

from __future__ import annotations

import json
import select
import signal
import socket
import sys
import threading
import time
from collections import Counter
from contextlib import suppress
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PORT, PROXY_PORT = 80, 8080
NAME = "web"
LINGER_SECONDS = 3.0
PAUSE_SECONDS = 0.04  # between one client's requests; four clients send about a hundred a second
TIMEOUT_SECONDS = 10.0  # a busy machine may not schedule a server for several seconds


class Server(ThreadingHTTPServer):
    """Serves requests. `ending` is set once it has received SIGTERM."""

    daemon_threads = True
    ending = False
    last_request = 0.0


class Handler(BaseHTTPRequestHandler):
    """Responds to every GET with the host name."""

    protocol_version = "HTTP/1.1"
    server: Server

    def do_GET(self) -> None:
        self.server.last_request = time.monotonic()
        body = socket.gethostname().encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        if self.server.ending:
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None: ...


def serve() -> None:
    server = Server(("", PORT), Handler)

    def end() -> None:
        while time.monotonic() - server.last_request < LINGER_SECONDS:
            time.sleep(0.1)
        server.shutdown()

    def stop(*_: object) -> None:
        server.ending, server.last_request = True, time.monotonic()
        threading.Thread(target=end).start()

    signal.signal(signal.SIGTERM, stop)
    server.serve_forever()


def addresses() -> list[str]:
    """Return the current addresses of the service's tasks from the engine's DNS."""
    found = socket.getaddrinfo(NAME, PORT, socket.AF_INET, socket.SOCK_STREAM)
    return [str(entry[4][0]) for entry in found]


def get(connection: HTTPConnection) -> bool:
    """Send one request, and return whether the connection stays open. Raise on any failure."""
    connection.request("GET", "/")
    response = connection.getresponse()
    response.read()
    if response.status != 200:
        raise OSError(f"status {response.status}")
    return not response.will_close


class Client:
    """A client that resolves the service for every request. `number` counts its requests."""

    number = 0

    def ask(self) -> None:
        connection = HTTPConnection(*self.server(), timeout=TIMEOUT_SECONDS)
        try:
            get(connection)
        finally:
            connection.close()

    def server(self) -> tuple[str, int]:
        found = addresses()
        return found[self.number % len(found)], PORT


class KeepAliveClient(Client):
    """Keeps its connection open for as long as the server does."""

    connection: HTTPConnection | None = None

    def ask(self) -> None:
        connection = self.connection or HTTPConnection(*self.server(), timeout=TIMEOUT_SECONDS)
        self.connection = None
        if get(connection):
            self.connection = connection


class ProxyClient(Client):
    """Sends requests through a proxy that resolves the service's tasks once a second."""

    def __init__(self) -> None:
        self._upstream = addresses()
        threading.Thread(target=self._refresh, daemon=True).start()
        self._listener = socket.create_server(("127.0.0.1", PROXY_PORT))
        threading.Thread(target=self._accept, daemon=True).start()

    def server(self) -> tuple[str, int]:
        return "127.0.0.1", PROXY_PORT

    def _refresh(self) -> None:
        while True:
            time.sleep(1.0)
            try:
                self._upstream = addresses()
            except OSError:
                continue

    def _accept(self) -> None:
        for number in range(sys.maxsize):
            downstream, _ = self._listener.accept()
            address = self._upstream[number % len(self._upstream)]
            threading.Thread(target=self._forward, args=(downstream, address), daemon=True).start()

    @staticmethod
    def _forward(downstream: socket.socket, address: str) -> None:
        """Relay data in both directions until either side closes."""
        with (
            downstream,
            suppress(OSError),
            socket.create_connection((address, PORT), TIMEOUT_SECONDS) as upstream,
        ):
            other = {downstream: upstream, upstream: downstream}
            while ready := select.select(list(other), [], [], TIMEOUT_SECONDS)[0]:
                for side in ready:
                    if not (part := side.recv(65536)):
                        return
                    other[side].sendall(part)


class CachingClient(Client):
    """Resolves the service only once, at startup."""

    def __init__(self) -> None:
        self._known = addresses()

    def server(self) -> tuple[str, int]:
        return self._known[self.number % len(self._known)], PORT


def ask() -> None:
    """Run the four clients, and print their lost and sent request counts every second."""
    sent: Counter[str] = Counter()
    lost: Counter[str] = Counter()

    def run(name: str, client: Client) -> None:
        while True:
            client.number += 1
            try:
                client.ask()
            except (OSError, HTTPException) as error:
                lost[name] += 1
                print(f"{name}: {error!r}", file=sys.stderr, flush=True)
            sent[name] += 1
            time.sleep(PAUSE_SECONDS)

    clients = {
        "resolves": Client(),
        "keeps": KeepAliveClient(),
        "proxy": ProxyClient(),
        "remembers": CachingClient(),
    }
    for name, client in clients.items():
        threading.Thread(target=run, args=(name, client), daemon=True).start()
    while True:
        time.sleep(1.0)
        print(json.dumps({name: [lost[name], sent[name]] for name in clients}), flush=True)


if __name__ == "__main__":
    {"serve": serve, "ask": ask}[sys.argv[1]]()
