"""Let a node end the login of a lost client, whose connection Session Manager keeps open.

sshd's ClientAliveInterval is not enough: sshd probes a client only while no command prints anything.
"""

from __future__ import annotations

import shlex
import subprocess
from typing import IO

_INTERVAL_SECONDS = 15
_TIMEOUT_SECONDS = 90


def watch_command() -> str:
    """Return the node's command. It exits at the end of its input, and ends the login if that is silent."""
    script = (
        "status=0; "
        f"while ((status == 0)); do read -t {_TIMEOUT_SECONDS}; status=$?; done; "
        "((status <= 128)) || kill $PPID"  # A higher status is a timeout. The parent is this login's sshd.
    )
    return shlex.join(["exec", "bash", "-c", script])


def send_heartbeats(stream: IO[str]) -> subprocess.Popen[bytes]:
    """Write lines to `stream` until the returned context or this process ends.

    Unlike a thread, the sender continues while Ctrl-Z suspends the command.
    """
    script = f"while sleep {_INTERVAL_SECONDS}; do echo; done & read line; kill -s KILL 0"
    return subprocess.Popen(
        ["/bin/sh", "-c", script],
        stdin=subprocess.PIPE,
        stdout=stream,
        stderr=subprocess.DEVNULL,
        start_new_session=True,  # The script kills its own process group.
    )
