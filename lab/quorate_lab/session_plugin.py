"""The lab's session-manager-plugin, which connects stdin and stdout to a session.

Like the AWS plugin, whose arguments it accepts, it prints a banner before the session data. It uses plain TCP
on loopback instead of a WebSocket. It imports only the standard library, because ssh starts it for every
connection.
"""

from __future__ import annotations

import json
import os
import socket
import sys
import threading
from collections.abc import Sequence
from contextlib import suppress

VARIABLE = "AWS_SSM_START_SESSION_RESPONSE"
STREAM = "tcp://127.0.0.1:"
CHUNK = 65536
VERSION = "1.2.764.0"
"""The release of AWS's plugin whose arguments this one accepts."""


def main(words: Sequence[str]) -> str | None:
    """Relay one Session Manager session until it closes. Return an error message, or None on success."""
    if list(words) == ["--version"]:
        sys.stdout.write(f"{VERSION}\n")
        return None
    if len(words) != 6 or words[2] != "StartSession":
        return "usage: session-manager-plugin RESPONSE REGION StartSession PROFILE REQUEST ENDPOINT"
    response = json.loads(os.environ[VARIABLE] if words[0] == VARIABLE else words[0])
    if not response["StreamUrl"].startswith(STREAM):
        return "the lab's session-manager-plugin supports only lab sessions: remove it from PATH"
    os.write(1, f"\nStarting session with SessionId: {response['SessionId']}\n".encode())
    try:
        with socket.create_connection(("127.0.0.1", int(response["StreamUrl"].removeprefix(STREAM)))) as lab:
            lab.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            lab.sendall(f"{response['TokenValue']}\n".encode())
            threading.Thread(target=_send, args=(lab,), daemon=True).start()
            while chunk := lab.recv(CHUNK):
                sys.stdout.buffer.write(chunk)
                sys.stdout.buffer.flush()
    except OSError as error:
        return f"session {response['SessionId']} has ended: {error.strerror}"
    return None


def _send(lab: socket.socket) -> None:
    with suppress(OSError):
        while chunk := os.read(0, CHUNK):
            lab.sendall(chunk)
        lab.shutdown(socket.SHUT_RDWR)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
