"""The lab's session-manager-plugin, which connects stdin and stdout to a session.

Like the AWS plugin, whose arguments it accepts, it prints a banner before the session data. It uses plain TCP
on loopback instead of a WebSocket. It imports only the standard library, because ssh starts it for every
connection.

Two environment variables give each session the round-trip time and the rate of a real one.
"""

from __future__ import annotations

import json
import math
import os
import queue
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress

VARIABLE = "AWS_SSM_START_SESSION_RESPONSE"
STREAM = "tcp://127.0.0.1:"
CHUNK = 65536
VERSION = "1.2.835.0"
"""The release of AWS's plugin whose arguments this one accepts."""
DELAY_VARIABLE = "QUORATE_LAB_SESSION_RTT_MS"
RATE_VARIABLE = "QUORATE_LAB_SESSION_BYTES_PER_SECOND"
_PACKET = 8192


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
    for name in (DELAY_VARIABLE, RATE_VARIABLE):
        if (value := os.environ.get(name)) and not (value.isdecimal() and len(value) <= 9):
            return f"invalid {name} {value!r:.40}: expected a whole number of up to 9 digits, or 0 for none"
    os.write(1, f"\nStarting session with SessionId: {response['SessionId']}\n".encode())
    try:
        with socket.create_connection(("127.0.0.1", int(response["StreamUrl"].removeprefix(STREAM)))) as lab:
            lab.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            lab.sendall(f"{response['TokenValue']}\n".encode())
            threading.Thread(target=_send, args=(lab,), daemon=True).start()
            for chunk in _over_link(lab.recv):
                sys.stdout.buffer.write(chunk)
                sys.stdout.buffer.flush()
    except OSError as error:
        return f"session {response['SessionId']} has ended: {error.strerror}"
    return None


def _send(lab: socket.socket) -> None:
    with suppress(OSError):
        for chunk in _over_link(lambda size: os.read(0, size)):
            lab.sendall(chunk)
        lab.shutdown(socket.SHUT_RDWR)


def _over_link(read: Callable[[int], bytes]) -> Iterator[bytes]:
    """Yield one direction's data at the time when it would arrive."""
    delay_seconds = int(os.environ.get(DELAY_VARIABLE) or 0) / 2000
    rate = int(os.environ.get(RATE_VARIABLE) or 0) or math.inf
    if not delay_seconds and rate == math.inf:
        yield from iter(lambda: read(CHUNK), b"")
        return
    in_flight: queue.Queue[tuple[float, bytes]] = queue.Queue(maxsize=1024)

    def transmit() -> None:
        sent = 0.0
        with suppress(OSError):
            while chunk := read(_PACKET):
                sent = max(sent, time.monotonic()) + len(chunk) / rate
                in_flight.put((sent + delay_seconds, chunk))
        in_flight.put((0.0, b""))

    threading.Thread(target=transmit, daemon=True).start()
    for arrival, chunk in iter(in_flight.get, (0.0, b"")):
        time.sleep(max(0.0, arrival - time.monotonic()))
        yield chunk


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
