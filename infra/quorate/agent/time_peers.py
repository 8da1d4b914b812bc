"""Times the Raft port of the other managers, and writes the medians into this node's own report.

The steward runs `python -m quorate.agent.time_peers` as a process of its own: it neither waits for a peer
that is silent, nor holds botocore in memory while it does not lead.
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

FIRST_PAUSES = (120.0, 600.0)  # seconds; the second is for a manager that was alone at the first
SAMPLES = 9
CONNECT_SECONDS = 2.0
TCP_INFO = struct.Struct("68xI")
"""Linux's `struct tcp_info` (include/uapi/linux/tcp.h) up to `tcpi_rtt`, which is in microseconds."""


def time_peers_for_ever() -> None:
    """Run this module again and again; for a thread of the steward."""
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    for pause in chain(FIRST_PAUSES, repeat(ROUND_TRIP_SECONDS)):
        time.sleep(pause)
        with suppress(OSError, subprocess.TimeoutExpired):
            subprocess.run([sys.executable, "-m", __name__], env=environment, timeout=600, check=False)


def handshake_milliseconds(address: str) -> float:
    """Return the time of one TCP handshake with `ip:port`; OSError if there is none.

    The kernel's own figure is taken, as a clock around the call would also count the wait for a processor.
    """
    host, _, port = address.rpartition(":")
    with socket.create_connection((host, int(port)), timeout=CONNECT_SECONDS) as connection:
        (microseconds,) = TCP_INFO.unpack(
            connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TCP_INFO.size)
        )
    return float(microseconds) / 1000


def measure(own_id: str, nodes: Iterable[Mapping[str, Any]]) -> RoundTrips | None:
    """Time the members among Docker's `nodes`; None if this node is none, or no other answers."""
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
        # A silent peer is the steward's matter; here it has no time.
        with suppress(OSError, ValueError):
            times = [handshake_milliseconds(address) for _ in range(SAMPLES)]
            samples.setdefault(zone, []).extend(times)
    medians = {zone: statistics.median(times) for zone, times in samples.items()}
    return RoundTrips(time.time(), own_zone, medians) if medians else None


def main() -> None:
    environment = read_environment()
    try:
        (_, info), (status, nodes) = ask(environment.docker, "/info"), ask(environment.docker, "/nodes")
        # An engine lists no nodes before its promotion, nor without a leader.
        measured = measure(info["Swarm"]["NodeID"], nodes) if status == HTTPStatus.OK else None
        if measured is not None:
            _write(measured, Metadata(environment.metadata))
    except (QuorateError, LookupError, TypeError) as error:
        Journal("steward").say(f"round trips to the other managers are not reported: {error}")


def _write(measured: RoundTrips, metadata: Metadata) -> None:
    from quorate.swarm.cloud.aws import Aws  # noqa: PLC0415 - heavy
    from quorate.swarm.cloud.dynamodb import CoordinationTable  # noqa: PLC0415 - heavy

    user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
    table = CoordinationTable(Aws(user_data.region, metadata.endpoint), user_data.table)
    table.write_round_trips(metadata.node_report_item(), measured)


if __name__ == "__main__":
    main()
