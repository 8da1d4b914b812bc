"""Send requests at a fixed rate, and print `[TARGET, SECONDS TAKEN, ERROR]` for each.

`traffic.py` passes this file to a Python process, possibly on another machine, so it needs only the standard
library. Each request uses a new connection to one of the name's addresses. Retries would hide failures.
"""

from __future__ import annotations

import json
import os
import random
import socket
import ssl
import time
from http.client import BAD_REQUEST, HTTPConnection, HTTPException
from threading import Thread
from urllib.parse import urlsplit

INTERVAL_SECONDS = 0.5
TIMEOUT_SECONDS = 5.0
_STDOUT = 1


def send_all(urls: list[str], rounds: int) -> None:
    """Request every URL once per round. A `tcp://` URL only opens a connection."""
    needs_tls = any(url.lower().startswith("https") for url in urls)
    tls = ssl.create_default_context() if needs_tls else None
    for number in range(rounds):
        if number > 0:
            time.sleep(INTERVAL_SECONDS)
        for target, url in enumerate(urls):
            Thread(target=_send, args=(target, url, tls)).start()


def _send(target: int, url: str, tls: ssl.SSLContext | None) -> None:
    began = time.monotonic()
    try:
        problem = _request(url, tls)
    except (OSError, HTTPException, ValueError) as error:
        # Other messages can quote the URL, which may contain a token.
        problem = getattr(error, "strerror", None) or type(error).__name__
    try:
        line = json.dumps([target, time.monotonic() - began, problem])
        os.write(_STDOUT, f"{line}\n".encode())
    except OSError:
        os._exit(0)  # The command has ended.


def _request(url: str, tls: ssl.SSLContext | None) -> str:
    parts = urlsplit(url)
    default_port = 443 if parts.scheme == "https" else 80
    port = parts.port or default_port
    addresses = socket.getaddrinfo(parts.hostname, port, socket.AF_INET, socket.SOCK_STREAM)
    *_, socket_address = random.choice(addresses)  # noqa: S311 - no secret
    address = str(socket_address[0])
    connection = HTTPConnection(address, port, timeout=TIMEOUT_SECONDS)
    try:
        connection.connect()
        if parts.scheme == "tcp":
            return ""
        if tls and parts.scheme == "https":
            connection.sock = tls.wrap_socket(connection.sock, server_hostname=parts.hostname)
        path = parts.path or "/"
        if parts.query:
            path += f"?{parts.query}"
        connection.request("GET", path, headers={"Host": parts.netloc, "User-Agent": "quorate-drill"})
        status = connection.getresponse().status
    finally:
        connection.close()
    return f"status {status}" if status >= BAD_REQUEST else ""
