"""Generate constant load from an external client and count failed requests."""

from __future__ import annotations

import json
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from quorate.errors import Failed
from quorate_lab.outside.outside_client import OutsideClient

SENDER = Path(__file__).with_name("request_sender.py")


@dataclass(frozen=True)
class FailedRequest:
    """An HTTP request that got no complete response, or a status other than 2xx."""

    sent_at: float
    """Seconds since the epoch."""
    address: str
    """The address requested, or empty if the name did not resolve."""
    error: str


@dataclass(frozen=True)
class RequestTally:
    """A summary of completed HTTP requests. `answers` counts successes by the first line of their body."""

    sent: int
    failures: tuple[FailedRequest, ...]
    answers: Counter[str]
    began_at: float

    def __str__(self) -> str:
        lines = [f"{len(self.failures)} of {self.sent} requests failed"]
        for address, error in dict.fromkeys((failure.address, failure.error) for failure in self.failures):
            times = [
                failure.sent_at
                for failure in self.failures
                if (failure.address, failure.error) == (address, error)
            ]
            span = f"{times[0] - self.began_at:.2f} s to {times[-1] - self.began_at:.2f} s"
            lines.append(f"  {len(times)} to {address or 'no address'}, sent from {span}: {error}")
        return "\n".join(lines)


class SteadyLoad:
    """Sends `rate` HTTP requests per second from a subprocess during a `with` block.

    Entering waits for the first request to complete, and exiting waits for the last. `timeout` applies to
    each socket operation of a request. `dns_seconds` is how long resolved addresses are cached. An HTTPS
    server is verified against the PEM `certificates`.
    """

    def __init__(
        self,
        client: OutsideClient,
        url: str,
        rate: float = 100.0,
        *,
        headers: Mapping[str, str] | None = None,
        timeout: float = 10.0,
        dns_seconds: float = 0.0,
        certificates: str | None = None,
    ) -> None:
        settings = {"url": url, "rate": rate, "timeout": timeout, "dns_seconds": dns_seconds}
        settings |= {"headers": dict(headers or {}), "certificates": certificates}
        self._argv = client.argv([sys.executable, "-I", "-S", str(SENDER), json.dumps(settings)])
        self._outcomes: list[dict[str, Any]] = []

    def __enter__(self) -> SteadyLoad:
        self._sender = subprocess.Popen(self._argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        output = self._sender.stdout
        assert output is not None
        first = output.readline()
        self._outcomes = [json.loads(first)] if first else []
        self._reader = threading.Thread(target=self._read, args=(output,), daemon=True)
        self._reader.start()
        if not first:
            self.__exit__()
        return self

    def __exit__(self, *_exception: object) -> None:
        """Stop sending requests.

        Raises Failed if the sending process crashed, as counts would be incomplete.
        """
        assert self._sender.stdin is not None
        self._sender.stdin.close()
        self._reader.join()
        if code := self._sender.wait():
            raise Failed(f"the load generator exited with code {code} after {len(self._outcomes)} requests")

    def _read(self, output: IO[str]) -> None:
        with output:
            for line in output:
                self._outcomes.append(json.loads(line))

    def tally(self) -> RequestTally:
        """Summarize the HTTP requests completed so far. After the `with` block, that is all of them."""
        outcomes = sorted(self._outcomes[:], key=lambda outcome: outcome["sent_at"])
        return RequestTally(
            sent=len(outcomes),
            failures=tuple(FailedRequest(**outcome) for outcome in outcomes if "error" in outcome),
            answers=Counter(outcome["answer"] for outcome in outcomes if "answer" in outcome),
            began_at=outcomes[0]["sent_at"] if outcomes else 0.0,
        )
