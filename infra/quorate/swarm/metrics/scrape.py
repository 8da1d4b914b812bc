"""Fetches HTTP pages concurrently from servers that may be down, slow or malicious.

Each request has an overall timeout and a response size limit. Proxies and redirects are ignored.
"""

from __future__ import annotations

import asyncio
import os
from collections.abc import Sequence

from quorate.swarm.metrics.pages import FetchedPage, PageAddress, read_page

MAX_CONNECTIONS = 500
"""Maximum concurrent connections, well below the usual limit of 1,024 open files."""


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
