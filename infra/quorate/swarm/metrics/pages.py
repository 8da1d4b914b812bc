"""The request for a page of metrics, and the parser of its response."""

from __future__ import annotations

import http.client
import io
import time
from dataclasses import dataclass
from typing import Any, cast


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
