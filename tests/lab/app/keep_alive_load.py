"""Alternating GET and POST requests at a steady rate, over connections that stay open as a browser's do."""

import asyncio
import itertools
import random
import re
import threading
import time
import uuid
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from quorate_lab.hosts.namespaces import inside

IDLE_CONNECTIONS = 16
"""They take turns, so that each proxy has some."""
MAX_CONNECTIONS = 64
"""Further requests wait, so that the burst after a pause of the machine fits a server's listen queue."""
TIMEOUT_SECONDS = 60
"""A busy machine makes requests slow, and only failures count."""


@dataclass
class Exchange:
    """A request and its outcome. The body of a POST is its `id`."""

    method: str
    id: str = field(default_factory=lambda: uuid.uuid4().hex)
    sent_at: float = field(default_factory=time.time)
    seconds: float = 0.0
    response: str = ""
    error: str = ""
    is_resent: bool = False


class NoResponseError(ConnectionError):
    """The connection was closed before the first byte of a response."""


@dataclass
class KeepAliveLoad:
    """The requests for one host. A slow response does not delay the next request.

    With `resends`, a request is sent again if its reused connection closes without a response, as in a
    browser. Nothing else is retried.
    """

    host: str
    address: tuple[str, int]
    rate: float
    resends: bool = False
    exchanges: list[Exchange] = field(default_factory=list)
    _idle: deque = field(default_factory=deque)
    _capacity: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(MAX_CONNECTIONS))

    @contextmanager
    def running(self, netns):
        """Send requests from a network namespace during the block, and then wait for their responses."""
        stop = threading.Event()
        with ThreadPoolExecutor() as pool:
            sender = pool.submit(inside, netns, lambda: asyncio.run(self._send_all(stop)))
            try:
                yield self
            finally:
                stop.set()
                sender.result()

    async def _send_all(self, stop):
        due = time.monotonic()
        arrivals = random.Random(self.host)
        async with asyncio.TaskGroup() as requests:
            for method in itertools.cycle(("GET", "POST")):
                due += arrivals.expovariate(self.rate)  # Independent visitors cause both bursts and gaps.
                if (pause := due - time.monotonic()) > 0:
                    await asyncio.sleep(pause)
                if stop.is_set():
                    break
                requests.create_task(self._record(Exchange(method)))
        for _, writer in self._idle:
            writer.transport.abort()

    async def _record(self, exchange):
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS), self._capacity:
                await self._send(exchange)
        except (OSError, EOFError) as error:
            exchange.error = repr(error)
        exchange.seconds = time.time() - exchange.sent_at
        self.exchanges.append(exchange)

    async def _send(self, exchange):
        if connection := self._idle_connection():
            try:
                return await self._request(exchange, *connection)
            except NoResponseError:
                if not self.resends:
                    raise
                exchange.is_resent = True
        connection = await asyncio.open_connection(*self.address)
        return await self._request(exchange, *connection)

    def _idle_connection(self):
        while len(self._idle) >= IDLE_CONNECTIONS:
            reader, writer = self._idle.popleft()
            if not reader.at_eof() and not writer.is_closing():
                return reader, writer
            writer.close()
        return None

    async def _request(self, exchange, reader, writer):
        rest = (
            f"Content-Length: {len(exchange.id)}\r\n\r\n{exchange.id}"
            if exchange.method == "POST"
            else "\r\n"
        )
        writer.write(f"{exchange.method} / HTTP/1.1\r\nHost: {self.host}\r\n{rest}".encode())
        try:
            head = await _read_head(reader)
            length = int(re.search(r"content-length: (\d+)", head)[1])
            exchange.response = (await reader.readexactly(length)).decode()
        except BaseException:
            writer.close()
            raise
        if not head.startswith("http/1.1 200"):
            exchange.error = head.splitlines()[0]
        if "connection: close" in head:
            writer.close()
        else:
            self._idle.append((reader, writer))


async def _read_head(reader):
    first_byte = b""
    with suppress(ConnectionError):
        first_byte = await reader.read(1)
    if not first_byte:
        raise NoResponseError
    return (first_byte + await reader.readuntil(b"\r\n\r\n")).decode().lower()
