"""Reads a command's output through `quorate cluster exec`, and stalls while the command exits."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager

from ..waiting import eventually
from .operator_user import CLUSTER, REPOSITORY, OperatorUser

_STALL_SECONDS = 7
"""Docker drops the unread output two seconds after a command's exit."""


@contextmanager
def idle_service(operator: OperatorUser) -> Iterator[None]:
    """Run the service `dump`, in which the other functions run their scripts."""
    witness = operator.shared
    engine = witness.manager()
    create = ("service", "create", "--name=dump", "--detach", "--endpoint-mode=dnsrr", "--stop-signal=KILL")
    witness.docker(engine, *create, witness.push_image(), "sleep", "100000")
    try:
        eventually(lambda: witness.running("dump"))
        yield
    finally:
        witness.docker(engine, "service", "rm", "dump")


def read_with_stalls(operator: OperatorUser, script: str, *offsets: int) -> bytes:
    """Return the output of a script that must succeed. The reader stalls at each of the offsets."""
    command = [REPOSITORY / "scripts/cluster", "exec", "--cluster", CLUSTER, "dump", "--", "sh", "-c", script]
    output = b""
    with subprocess.Popen(
        command, env=operator.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE
    ) as client:
        for offset in offsets:
            output += client.stdout.read(offset - len(output))
            time.sleep(_STALL_SECONDS)
        output += client.stdout.read()
    assert client.returncode == 0
    return output
