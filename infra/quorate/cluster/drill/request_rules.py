"""Judge the requests of a drill. Times are seconds after the cut started. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple
from urllib.parse import urlsplit

STEADY_REQUESTS = 10
"""How many consecutive requests must succeed before a URL counts as recovered."""
MAX_SILENCE_SECONDS = 30.0


class SentRequest(NamedTuple):
    """A request's start time and outcome."""

    at: float
    failed: bool
    url: str = ""


def has_recovered(requests: Sequence[SentRequest], url: str, since: float) -> bool:
    """Return whether enough requests to the URL were sent since then, and the latest have all succeeded."""
    sent = sorted(request for request in requests if request.url == url and request.at >= since)
    latest = sent[-STEADY_REQUESTS:]
    return len(latest) == STEADY_REQUESTS and not any(request.failed for request in latest)


def unrecovered_urls(requests: Sequence[SentRequest], recovered_at: float) -> Iterator[str]:
    """Describe each URL that still failed after the cluster had recovered."""
    failing = {request.url for request in requests if request.failed and request.at >= recovered_at}
    for url in sorted(failing):
        if not has_recovered(requests, url, recovered_at):
            yield f"requests to {_describe(url)} still failed after the cluster had recovered"


def unmeasured_urls(requests: Sequence[SentRequest], urls: Sequence[str], end: float) -> Iterator[str]:
    """Describe each URL that went without requests for a while, as when the sender's connection hangs."""
    for url in urls:
        times = sorted(request.at for request in requests if request.url == url and request.at > 0)
        gaps = pairwise([0.0, *times, end])
        first, last = max(gaps, key=lambda gap: gap[1] - gap[0])
        if last - first > MAX_SILENCE_SECONDS:
            yield f"no request to {_describe(url)} was measured from {first:.0f} s to {last:.0f} s"


def _describe(url: str) -> str:
    """Omit the path and the query, which may contain a token."""
    return urlsplit(url).netloc or "the URL"
