"""Send commands to QEMU's monitor. Source: "QEMU Machine Protocol Specification"."""

from __future__ import annotations

import json
import socket
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from quorate.errors import Failed

_TIMEOUT_SECONDS = 60.0


def execute(monitor: Path, command: str, arguments: Mapping[str, Any] | None = None) -> Any:
    """Run one QEMU monitor command on a new connection, and return its result. Raises Failed on error."""
    requests = ({"execute": "qmp_capabilities"}, {"execute": command, "arguments": arguments or {}})
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(_TIMEOUT_SECONDS)
            connection.connect(str(monitor))
            with connection.makefile("r") as lines:
                # The greeting and events have neither key.
                responses = (line for line in map(json.loads, lines) if line.keys() & {"return", "error"})
                for request in requests:
                    connection.sendall(json.dumps(request).encode() + b"\n")
                    response = next(responses)
    except (OSError, StopIteration) as error:
        raise Failed(f"QEMU's monitor at {monitor} did not respond to {command}: {error!r}") from error
    if "error" in response:
        raise Failed(f"QEMU rejected {command}: {response['error']['desc']}")
    return response["return"]
