"""Send HTTP requests at a fixed rate until stdin closes, printing one JSON line per request.

`steady_load.py` runs this as `python request_sender.py SETTINGS`. It needs only the standard library.
Requests run concurrently, each on a new connection to one of the name's addresses. They are never retried,
because retries would hide failures.
"""

from __future__ import annotations

import itertools
import json
import random
import select
import socket
import ssl
import sys
import threading
import time
from dataclasses import dataclass, field
from functools import cached_property
from http.client import HTTPConnection, HTTPException
from urllib.parse import urlsplit

LONGEST_ANSWER = 1000
"""The maximum number of characters reported from a response's first line."""


@dataclass
class RequestSender:
    """Sends HTTP requests to one URL at a fixed rate. Times are in seconds."""

    url: str
    rate: float
    headers: dict[str, str]
    timeout: float
    dns_seconds: float
    _addresses: list[str] = field(default_factory=list)
    _addresses_until: float = 0.0
    _output: threading.Lock = field(default_factory=threading.Lock)
    certificates: str | None = None

    @cached_property
    def _tls(self) -> ssl.SSLContext | None:
        if not self.url.startswith("https:"):
            return None
        context = ssl.create_default_context(cadata=self.certificates)
        context.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN  # The lab's certificates name an absent issuer.
        context.set_ecdh_curve("prime256v1")  # On some machines, X25519 makes a handshake five times slower.
        return context

    def send_all(self) -> None:
        """Send HTTP requests until standard input closes. The process then waits for those in flight."""
        start = time.monotonic()
        for number in itertools.count():
            pause = max(0.0, start + number / self.rate - time.monotonic())
            if select.select([sys.stdin], [], [], pause)[0]:
                return
            threading.Thread(target=self._send).start()

    def _send(self) -> None:
        parts = urlsplit(self.url)
        sent_at = time.time()
        address = ""
        try:
            address = self._address_of(parts.hostname or "")
            connection = HTTPConnection(
                address, parts.port or (443 if self._tls else 80), timeout=self.timeout
            )
            try:
                if self._tls:
                    connection.connect()
                    connection.sock = self._tls.wrap_socket(connection.sock, server_hostname=parts.hostname)
                path = parts._replace(scheme="", netloc="").geturl() or "/"
                connection.request("GET", path, headers={"Host": parts.netloc, **self.headers})
                response = connection.getresponse()
                text = response.read().decode(errors="replace").partition("\n")[0][:LONGEST_ANSWER]
            finally:
                connection.close()
            outcome = (
                {"answer": text} if 200 <= response.status < 300 else {"error": f"status {response.status}"}
            )
        except (OSError, HTTPException) as error:
            outcome = {"error": repr(error)}
        with self._output:
            sys.stdout.write(json.dumps({"sent_at": sent_at, "address": address, **outcome}) + "\n")
            sys.stdout.flush()

    def _address_of(self, name: str) -> str:
        addresses = self._addresses
        if time.monotonic() >= self._addresses_until:
            entries = socket.getaddrinfo(name, None, socket.AF_INET, socket.SOCK_STREAM)
            self._addresses = addresses = [str(entry[4][0]) for entry in entries]
            self._addresses_until = time.monotonic() + self.dns_seconds
        return random.choice(addresses)  # noqa: S311 - no secret


if __name__ == "__main__":
    RequestSender(**json.loads(sys.argv[1])).send_all()
