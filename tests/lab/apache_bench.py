"""Runs Apache's `ab` and reads its report."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass

from .waiting import PATIENCE


@dataclass(frozen=True)
class AbResult:
    """`failed` counts broken connections, responses of a different length, and non-2xx statuses."""

    complete: int
    failed: int
    per_second: float


def run_ab(url: str, *, requests: int, concurrency: int, prefix: Sequence[str] = ()) -> AbResult:
    """Run `ab` after `prefix`, such as nsenter. Raise AssertionError with its output if it fails."""
    command = [*prefix, "ab", "-q", "-r", "-s", "120", "-n", str(requests), "-c", str(concurrency), url]
    result = subprocess.run(command, capture_output=True, text=True, timeout=2 * PATIENCE, check=False)
    assert result.returncode == 0, result.stdout + result.stderr
    report = dict(re.findall(r"^([\w -]+): +([\d.]+)", result.stdout, re.MULTILINE))
    return AbResult(
        complete=int(report["Complete requests"]),
        failed=int(report["Failed requests"]) + int(report.get("Non-2xx responses", 0)),
        per_second=float(report["Requests per second"]),
    )
