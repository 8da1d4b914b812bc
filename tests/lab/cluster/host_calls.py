"""Runs `attempt_calls.py` inside a lab host."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

from quorate_lab.daemon.running_lab import AWS_PORT
from quorate_lab.hosts.fabric import AWS_ADDRESS

from .conftest import Witness

ATTEMPTS = Path(__file__).with_name("attempt_calls.py")


def attempt(shared: Witness, host: Any, attempts: list[list[Any]]) -> dict[str, str]:
    """Make the calls inside the host with its own credentials, and return each outcome."""
    argv, environment = shared.lab.exec_argv(
        host.name, [sys.executable, "-c", ATTEMPTS.read_text(), f"http://{AWS_ADDRESS}:{AWS_PORT}"]
    )
    result = subprocess.run(
        argv,
        env=environment,
        input=json.dumps(attempts),
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    return dict(json.loads(result.stdout))
