"""Times requests to each load balancer address in turn, whether or not it is in DNS.

Each request has its own TLS connection. Half are from returning visitors, who keep the sticky cookie.
"""

import asyncio
import itertools
import re
import ssl
import threading
import time
from contextlib import closing, suppress
from dataclasses import dataclass

from quorate_lab.hosts.namespaces import inside

RATE = 30
QUERY_EVERY = 5
RETURNING_VISITORS = 61
"""These periods share no factor with each other, or with three zones, so every combination occurs."""
_TIMEOUT_SECONDS = 10
SLOW_SECONDS = 1


@dataclass
class Visit:
    """A request. `servers` has the addresses of its task and its router, once it has succeeded."""

    sent_at: float
    zone: str
    has_query: bool
    seconds: float = 0
    servers: tuple[str, ...] = ()

    @property
    def is_bad(self):
        return not self.servers or self.seconds > SLOW_SECONDS


class Visitors:
    """Sends requests during a `with` block. `addresses` maps zones to load balancer addresses."""

    def __init__(self, client, host, addresses, certificate):
        self._visits = []
        self._host = host
        self._addresses = addresses
        self._cookies = {}
        self._stopped = threading.Event()
        self._tls = ssl.create_default_context(cadata=certificate)
        self._tls.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN  # The lab's issuer is absent.
        self._tls.set_ecdh_curve("prime256v1")  # On some machines, X25519 is five times slower.
        self._thread = threading.Thread(target=inside, args=(client.netns, lambda: asyncio.run(self._run())))

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_exception):
        was_sending = self._thread.is_alive()
        self._stopped.set()
        self._thread.join()
        assert was_sending, "the visitors have crashed"

    def between(self, start, end):
        """Return the requests sent in this period. Wait until any that is still open is slow."""
        time.sleep(max(0, end + SLOW_SECONDS - time.time()))
        return [visit for visit in self._visits[:] if start <= visit.sent_at < end]

    async def _run(self):
        start = time.time()
        async with asyncio.TaskGroup() as group:
            for number, zone in enumerate(itertools.cycle(sorted(self._addresses))):
                await asyncio.sleep(start + number / RATE - time.time())
                if self._stopped.is_set():
                    break
                visitor = number % RETURNING_VISITORS if number % 2 else None
                visit = Visit(time.time(), zone, has_query=number % QUERY_EVERY == 0)
                self._visits.append(visit)
                group.create_task(self._send(visit, visitor))

    async def _send(self, visit, visitor):
        method = "POST" if visit.has_query else "GET"
        with suppress(OSError, EOFError):
            async with asyncio.timeout(_TIMEOUT_SECONDS):
                servers = await self._request(self._addresses[visit.zone], visitor, method)
            visit.seconds = time.time() - visit.sent_at
            visit.servers = servers

    async def _request(self, address, visitor, method):
        lines = [f"{method} / HTTP/1.1", f"Host: {self._host}"]
        if visitor in self._cookies:
            lines.append(f"Cookie: {self._cookies[visitor]}")
        lines += ["Content-Length: 3", "", "a=1"] if method == "POST" else ["", ""]
        reader, writer = await asyncio.open_connection(
            address, 443, ssl=self._tls, server_hostname=self._host
        )
        with closing(writer):
            writer.write("\r\n".join(lines).encode())
            head = (await reader.readuntil(b"\r\n\r\n")).decode()
            if head.split()[1] != "200":
                return ()
            body = await reader.readexactly(int(re.search(r"(?i)content-length: (\d+)", head)[1]))
        if visitor is not None and (cookie := re.search(r"(?i)set-cookie: ([^;]+)", head)):
            self._cookies[visitor] = cookie[1]
        return tuple(body.decode().split())
