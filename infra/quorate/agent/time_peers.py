"""Measure round-trip times to the other managers' Raft ports and report the medians.

The steward runs `python -m quorate.agent.time_peers` as a subprocess, so that it never blocks on an
unresponsive peer and followers do not keep botocore in memory.
"""

from __future__ import annotations

import os
import socket
import statistics
import struct
import subprocess
import sys
import time
from collections.abc import Iterable, Mapping
from contextlib import suppress
from http import HTTPStatus
from itertools import chain, repeat
from typing import Any

from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.contract.labels import LABEL_ZONE
from quorate.contract.round_trips import ROUND_TRIP_SECONDS, RoundTrips
from quorate.contract.user_data import read_user_data
from quorate.errors import QuorateError
from quorate.swarm.docker.local_socket import ask
from quorate.swarm.retry import Deadline

FIRST_PAUSES = (120.0, 600.0)  # seconds; the second run covers a manager that had no peers at first
SAMPLES = 9
CONNECT_SECONDS = 2.0
TCP_INFO = struct.Struct("68xI")
"""Linux's `struct tcp_info` (include/uapi/linux/tcp.h) up to `tcpi_rtt`, which is in microseconds."""


def time_peers_forever() -> None:
    """Run this module periodically. The steward calls this in a thread."""
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    for pause in chain(FIRST_PAUSES, repeat(ROUND_TRIP_SECONDS)):
        time.sleep(pause)
        with suppress(OSError, subprocess.TimeoutExpired):
            subprocess.run([sys.executable, "-m", __name__], env=environment, timeout=600, check=False)


def handshake_milliseconds(address: str) -> float:
    """Return the duration of a TCP handshake with `ip:port`. Raises OSError if it fails.

    Uses the kernel's measurement, because timing the call would include CPU scheduling delays.
    """
    host, _, port = address.rpartition(":")
    with socket.create_connection((host, int(port)), timeout=CONNECT_SECONDS) as connection:
        (microseconds,) = TCP_INFO.unpack(
            connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TCP_INFO.size)
        )
    return float(microseconds) / 1000


def measure(own_id: str, nodes: Iterable[Mapping[str, Any]]) -> RoundTrips | None:
    """Measure the managers in `nodes`. Return None if this node is not a manager or no peer responds."""
    members = {
        node["ID"]: (zone, node["ManagerStatus"]["Addr"])
        for node in nodes
        if node.get("ManagerStatus") and (zone := (node["Spec"].get("Labels") or {}).get(LABEL_ZONE))
    }
    if own_id not in members:
        return None
    own_zone, _ = members.pop(own_id)
    samples: dict[str, list[float]] = {}
    for zone, address in members.values():
        # Skip unresponsive peers. The steward handles them.
        with suppress(OSError, ValueError):
            times = [handshake_milliseconds(address) for _ in range(SAMPLES)]
            samples.setdefault(zone, []).extend(times)
    medians = {zone: statistics.median(times) for zone, times in samples.items()}
    return RoundTrips(time.time(), own_zone, medians) if medians else None


def main() -> None:
    environment = read_environment()
    try:
        (_, info), (status, nodes) = ask(environment.docker, "/info"), ask(environment.docker, "/nodes")
        # Listing nodes fails before promotion and while there is no leader.
        measured = measure(info["Swarm"]["NodeID"], nodes) if status == HTTPStatus.OK else None
        if measured is not None:
            _write(measured, Metadata(environment.metadata))
    except (QuorateError, LookupError, TypeError) as error:
        Journal("steward").warning(f"cannot report round-trip times to the other managers: {error}")


def _write(measured: RoundTrips, metadata: Metadata) -> None:
    from quorate.swarm.cloud.aws import Aws  # noqa: PLC0415 - slow import
    from quorate.swarm.cloud.dynamodb import CoordinationTable  # noqa: PLC0415 - slow import

    user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
    table = CoordinationTable(Aws(user_data.region, metadata.endpoint), user_data.table)
    table.write_round_trips(metadata.node_report_item(), measured)


if __name__ == "__main__":
    main()
