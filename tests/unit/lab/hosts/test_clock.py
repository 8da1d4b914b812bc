"""On a host with a clock offset, a program's wall clock is shifted and its monotonic clock is not."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from quorate_lab.checkout import agent_path

PROGRAM = """
import datetime, json, time
from datetime import datetime as early
print(json.dumps({
    "time": time.time(), "ns": time.time_ns() / 1e9, "monotonic": time.monotonic(),
    "now": datetime.datetime.now(datetime.timezone.utc).timestamp(), "early": early.now().timestamp(),
    "utcnow": datetime.datetime.utcnow().replace(tzinfo=datetime.timezone.utc).timestamp(),
    "is": isinstance(datetime.datetime.fromtimestamp(0), datetime.datetime),
}))
"""


@pytest.mark.parametrize("off", [3600.0, -3600.0, 0.0])
def test_a_lab_hosts_clock_offset_shifts_every_wall_clock_but_not_the_monotonic_one(
    tmp_path: Path, off: float
) -> None:
    (tmp_path / "clock").write_text(f"{off}\n")
    environment = {**os.environ, "PYTHONPATH": agent_path(), "QUORATE_LAB_CLOCK": str(tmp_path / "clock")}
    before, start = time.time(), time.monotonic()
    command = [sys.executable, "-W", "ignore", "-c", PROGRAM]
    readings = json.loads(subprocess.run(command, env=environment, capture_output=True, check=True).stdout)
    after, end = time.time(), time.monotonic()
    assert readings.pop("is") is True
    assert start <= readings.pop("monotonic") <= end
    assert len(readings) == 5 and all(
        before + off <= reading <= after + off for reading in readings.values()
    ), readings
