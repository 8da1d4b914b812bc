"""Fetches many pages by HTTP at once, from servers that may be dead, slow or hostile.

Each has a time for its whole answer and a size. No proxy is asked and no redirect is followed.
"""

from __future__ import annotations

import asyncio
import http.client
import io
import os
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, cast

MOST_CONNECTIONS = 500
"""At a time: a process may have 1,024 open files."""


@dataclass(frozen=True)
class PageAddress:
    """Where a page is: an IP address, a port, and a path with its query."""

    host: str
    port: int
    path: str

    @property
    def request(self) -> bytes:
        """The request for it, after which the server closes the connection."""
        head = f"Host: {self.host}:{self.port}\r\nAccept: text/plain\r\nConnection: close"
        return f"GET {self.path} HTTP/1.1\r\n{head}\r\n\r\n".encode()


@dataclass(frozen=True)
class FetchedPage:
    """A page's body and when it had arrived, by the monotonic clock; or in `trouble` why there is none."""

    body: bytes = b""
    at: float = 0.0
    trouble: str = ""


def fetch_pages(addresses: Sequence[PageAddress], seconds: float, most_bytes: int) -> list[FetchedPage]:
    """Return the pages in the order of their addresses. Each has `seconds` from when its turn has come."""

    async def fetch_all() -> list[FetchedPage]:
        turns = asyncio.Semaphore(MOST_CONNECTIONS)

        async def fetch(address: PageAddress) -> FetchedPage:
            try:
                async with turns, asyncio.timeout(seconds):
                    return await _fetch(address, most_bytes)
            except TimeoutError:
                return FetchedPage(trouble=f"no answer in {seconds:g} s")
            except OSError as error:
                return FetchedPage(trouble=os.strerror(error.errno).lower() if error.errno else str(error))

        return await asyncio.gather(*map(fetch, addresses))

    return asyncio.run(fetch_all()) if addresses else []


async def _fetch(address: PageAddress, most_bytes: int) -> FetchedPage:
    reader, writer = await asyncio.open_connection(address.host, address.port)
    try:
        writer.write(address.request)
        received = bytearray()
        while more := await reader.read(1 << 16):
            received += more
            if len(received) > most_bytes:
                return FetchedPage(trouble=f"the answer is longer than {most_bytes:,} bytes")
        return read_page(bytes(received))
    finally:
        writer.transport.abort()


@dataclass(frozen=True)
class _Received:
    """Stands for the socket from which `http.client` reads."""

    answer: bytes

    def makefile(self, mode: str) -> io.BytesIO:
        return io.BytesIO(self.answer)


def read_page(answer: bytes) -> FetchedPage:
    """Return the page in a server's whole answer."""
    response = http.client.HTTPResponse(cast(Any, _Received(answer)))
    try:
        response.begin()
        if response.status != http.client.OK:
            return FetchedPage(trouble=f"HTTP status {response.status}")
        return FetchedPage(response.read(), time.monotonic())
    except (http.client.HTTPException, OverflowError, ValueError):
        return FetchedPage(trouble="the answer is no HTTP, or was cut short")
