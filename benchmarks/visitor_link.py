"""Relay port 443 over a simulated link with a delay and a rate limit, but without loss.

python visitor_link.py LISTEN_ADDRESS=SERVER_ADDRESS...

A connection pays one round trip for TCP's handshake, and begins in slow start. TLS passes through, so its
handshake pays for its own round trips. All connections share the rate.
"""

from __future__ import annotations

import asyncio
import sys
import time
from collections import deque
from contextlib import suppress
from functools import partial

ROUND_TRIP_SECONDS = 0.08
BYTES_PER_SECOND = 20e6 / 8
_SEGMENT_BYTES = 1460
_INITIAL_WINDOW_BYTES = 10 * _SEGMENT_BYTES
_PORT = 443

_Segments = asyncio.Queue[tuple[float, bytes]]
"""Segments with their arrival times. An empty one ends the stream."""


class _Wire:
    """One direction of the link."""

    def __init__(self) -> None:
        self._free_at = 0.0

    def send(self, size: int, at: float) -> float:
        """Queue a segment behind those of all connections, and return when it arrives."""
        self._free_at = max(self._free_at, at) + size / BYTES_PER_SECOND
        return self._free_at + ROUND_TRIP_SECONDS / 2


async def _sleep_until(moment: float) -> None:
    if (seconds := moment - time.monotonic()) > 0:
        await asyncio.sleep(seconds)


async def _send(reader: asyncio.StreamReader, wire: _Wire, segments: _Segments, ready_at: float) -> None:
    """Put the reader's data on the wire as fast as the congestion window allows."""
    window = _INITIAL_WINDOW_BYTES
    acknowledgments = deque[tuple[float, int]]()
    with suppress(ConnectionError):
        while data := await reader.read(1 << 20):
            ready_at = max(ready_at, time.monotonic())
            for start in range(0, len(data), _SEGMENT_BYTES):
                segment = data[start : start + _SEGMENT_BYTES]
                while window < len(segment):
                    acknowledged_at, size = acknowledgments.popleft()
                    ready_at = max(ready_at, acknowledged_at)
                    window += 2 * size  # In slow start, each acknowledged byte lets two more follow.
                await _sleep_until(ready_at)
                window -= len(segment)
                arrival = wire.send(len(segment), ready_at)
                acknowledgments.append((arrival + ROUND_TRIP_SECONDS / 2, len(segment)))
                segments.put_nowait((arrival, segment))
    segments.put_nowait((wire.send(0, time.monotonic()), b""))


async def _deliver(segments: _Segments, writer: asyncio.StreamWriter) -> None:
    while True:
        arrival, segment = await segments.get()
        await _sleep_until(arrival)
        if not segment or writer.is_closing():
            writer.close()
            return
        writer.write(segment)


async def _relay(
    address: str, up: _Wire, down: _Wire, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
) -> None:
    established_at = time.monotonic() + ROUND_TRIP_SECONDS
    server_reader, server_writer = await asyncio.open_connection(address, _PORT)
    requests = _Segments()
    responses = _Segments()
    await asyncio.gather(
        _send(reader, up, requests, established_at),
        _deliver(requests, server_writer),
        _send(server_reader, down, responses, established_at),
        _deliver(responses, writer),
    )


async def _serve(pairs: list[str]) -> None:
    up = _Wire()
    down = _Wire()
    servers = []
    for pair in pairs:
        listen_address, server_address = pair.split("=")
        relay = partial(_relay, server_address, up, down)
        servers.append(await asyncio.start_server(relay, listen_address, _PORT))
    await asyncio.gather(*(server.serve_forever() for server in servers))


if __name__ == "__main__":
    asyncio.run(_serve(sys.argv[1:]))
