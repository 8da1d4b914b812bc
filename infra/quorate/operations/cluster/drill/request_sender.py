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


def send_all(urls: list[str], rounds: int) -> None:
    """A `tcp://` URL only opens a connection."""
    tls = ssl.create_default_context() if any(url.lower().startswith("https") for url in urls) else None
    for number in range(rounds):
        time.sleep(INTERVAL_SECONDS if number else 0)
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
        os.write(1, json.dumps([target, time.monotonic() - began, problem]).encode() + b"\n")
    except OSError:
        os._exit(0)  # The command has ended.


def _request(url: str, tls: ssl.SSLContext | None) -> str:
    parts = urlsplit(url)
    port = parts.port or (443 if parts.scheme == "https" else 80)
    addresses = socket.getaddrinfo(parts.hostname, port, socket.AF_INET, socket.SOCK_STREAM)
    address = str(random.choice(addresses)[4][0])  # noqa: S311 - no secret
    connection = HTTPConnection(address, port, timeout=TIMEOUT_SECONDS)
    try:
        connection.connect()
        if parts.scheme == "tcp":
            return ""
        if tls and parts.scheme == "https":
            connection.sock = tls.wrap_socket(connection.sock, server_hostname=parts.hostname)
        path = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
        connection.request("GET", path, headers={"Host": parts.netloc, "User-Agent": "quorate-drill"})
        status = connection.getresponse().status
    finally:
        connection.close()
    return f"status {status}" if status >= BAD_REQUEST else ""
