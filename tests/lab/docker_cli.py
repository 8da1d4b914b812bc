"""Runs the Docker CLI against engines, as an operator does."""

from __future__ import annotations

import subprocess
import time

from .waiting import PATIENCE

CONCURRENT_WRITE = "update out of sequence"
"""Swarm's error when an object changed after the CLI read it. Operators simply retry."""


def run_docker(engine: str, *arguments: str, timeout: float = PATIENCE) -> subprocess.CompletedProcess[str]:
    """Run a Docker command against the engine at this `docker_host` address.

    It is retried while another client, such as the steward, updates the same node or service.
    """
    command = ["docker", "-H", engine, *arguments]
    deadline = time.monotonic() + timeout
    while True:
        result = subprocess.run(command, capture_output=True, text=True, timeout=timeout, check=False)
        if CONCURRENT_WRITE not in result.stderr or time.monotonic() > deadline:
            return result


def docker(engine: str, *arguments: str, timeout: float = PATIENCE) -> str:
    """Returns the output of a docker command, run as by `run_docker`; raises AssertionError if it fails."""
    result = run_docker(engine, *arguments, timeout=timeout)
    assert result.returncode == 0, result.stderr
    return result.stdout.strip()
