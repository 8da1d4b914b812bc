"""Run wrk, the HTTP load generator."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from tempfile import NamedTemporaryFile

_POST = 'wrk.method = "POST"\nwrk.body = string.rep("x", 100)\n'
_SUMMARY = """
function done(summary, latency)
  local errors = summary.errors
  local failed = errors.connect + errors.read + errors.write + errors.status + errors.timeout
  print(string.format("[%d, %d, %d, %d]", summary.requests, failed, summary.duration, latency:percentile(50)))
end
"""


@dataclass(frozen=True)
class WrkResult:
    requests: int
    per_second: float
    median_ms: float


def run_wrk(
    prefix_argv: Sequence[str],
    url: str,
    *,
    seconds: int,
    connections: int = 32,
    headers: Sequence[str] = (),
    method: str = "GET",
) -> WrkResult:
    """Send requests as fast as they are answered. Raises AssertionError if one fails.

    `prefix_argv` enters a network namespace, and each header has the form `Name: value`.
    """
    with NamedTemporaryFile("w", suffix=".lua") as script:
        script.write({"GET": "", "POST": _POST}[method] + _SUMMARY)
        script.flush()
        options = ["--threads=1", f"--connections={connections}", f"--duration={seconds}", "--timeout=10"]
        options += [f"--script={script.name}", *(f"--header={header}" for header in headers)]
        output = subprocess.check_output([*prefix_argv, "wrk", *options, url], text=True)
    requests, failed, duration_us, median_us = json.loads(output.splitlines()[-1])
    assert requests and not failed, output
    return WrkResult(requests, requests / duration_us * 1e6, median_us / 1000)
