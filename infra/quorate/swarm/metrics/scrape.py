"""Fetches HTTP pages concurrently from servers that may be down, slow or malicious.

Each request has an overall timeout and a response size limit. Proxies and redirects are ignored.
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

MAX_CONNECTIONS = 500
"""Maximum concurrent connections, well below the usual limit of 1,024 open files."""


@dataclass(frozen=True)
class PageAddress:
    """The IP address, port and path of a page. The path includes the query string."""

    host: str
    port: int
    path: str

    @property
    def request(self) -> bytes:
        """The raw GET request, with keep-alive disabled."""
        head = f"Host: {self.host}:{self.port}\r\nAccept: text/plain\r\nConnection: close"
        return f"GET {self.path} HTTP/1.1\r\n{head}\r\n\r\n".encode()


@dataclass(frozen=True)
class FetchedPage:
    """A response body and its monotonic arrival time, or an error message in `trouble`."""

    body: bytes = b""
    at: float = 0.0
    trouble: str = ""


def fetch_pages(addresses: Sequence[PageAddress], seconds: float, most_bytes: int) -> list[FetchedPage]:
    """Fetch the pages and return them in input order. The per-page timeout excludes time spent queued."""

    async def fetch_all() -> list[FetchedPage]:
        turns = asyncio.Semaphore(MAX_CONNECTIONS)

        async def fetch(address: PageAddress) -> FetchedPage:
            try:
                async with turns, asyncio.timeout(seconds):
                    return await _fetch(address, most_bytes)
            except TimeoutError:
                return FetchedPage(trouble=f"timed out after {seconds:g} s")
            except OSError as error:
                problem = os.strerror(error.errno).lower() if error.errno else str(error)
                return FetchedPage(trouble=problem)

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
                return FetchedPage(trouble=f"the response exceeds {most_bytes:,} bytes")
        return read_page(bytes(received))
    finally:
        writer.transport.abort()


@dataclass(frozen=True)
class _Received:
    """A socket substitute that lets `http.client` parse a buffered response."""

    answer: bytes

    def makefile(self, mode: str) -> io.BytesIO:
        return io.BytesIO(self.answer)


def read_page(answer: bytes) -> FetchedPage:
    """Parse a complete raw HTTP response."""
    response = http.client.HTTPResponse(cast(Any, _Received(answer)))
    try:
        response.begin()
        if response.status != http.client.OK:
            return FetchedPage(trouble=f"HTTP status {response.status}")
        return FetchedPage(response.read(), time.monotonic())
    except (http.client.HTTPException, OverflowError, ValueError):
        return FetchedPage(trouble="invalid or truncated HTTP response")
