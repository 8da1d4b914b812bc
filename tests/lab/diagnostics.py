"""Collects the last log lines of a lab's hosts for the report of a failed test."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator

from quorate.errors import QuorateError
from quorate_lab.lab import Lab

LINES = 12
WIDTH = 200
TIMEOUT_SECONDS = 5.0
NOISE = ("module=grpc", "level=info", "reading from stream")


def dump_diagnostics(lab: Lab) -> Iterator[str]:
    """Yield the hosts, the nodes as each engine lists them, and the tail of every unit's log."""
    try:
        hosts = lab.hosts()
    except QuorateError as error:
        yield f"the lab says nothing: {error}"
        hosts = ()
    for host in hosts:
        yield f"{host.name} {host.instance_id} {host.role} {host.zone} {host.state}"
        if host.docker_host is not None:
            yield _nodes(host.docker_host)
    for log in sorted([*lab.names.hosts.glob("*/log/*.log"), *lab.names.logs.glob("*/*.log")]):
        yield f"-- {log.relative_to(lab.directory)}:"
        lines = [line[:WIDTH] for line in log.read_text(errors="replace").splitlines()]
        yield from [line for line in lines if not any(noise in line for noise in NOISE)][-LINES:]


def _nodes(engine: str) -> str:
    command = ["docker", "-H", engine, "node", "ls"]
    try:
        result = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False)
    except subprocess.TimeoutExpired:
        return f"no answer within {TIMEOUT_SECONDS:.0f} s"
    return result.stdout or result.stderr
