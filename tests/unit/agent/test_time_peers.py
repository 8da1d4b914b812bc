"""A manager measures the latency to the other managers' ports, here loopback sockets."""

from __future__ import annotations

import socket
import time
from collections.abc import Iterator
from typing import Any

import pytest

from quorate.agent.time_peers import handshake_milliseconds, measure


@pytest.fixture
def port() -> Iterator[str]:
    """Yield the address of a port that accepts connections."""
    with socket.create_server(("127.0.0.1", 0), backlog=100) as server:
        yield f"127.0.0.1:{server.getsockname()[1]}"


def node(name: str, zone: str | None, address: str | None) -> dict[str, Any]:
    member = {"ManagerStatus": {"Addr": address}} if address else {}
    return {"ID": name, "Spec": {"Labels": {"quorate.zone": zone} if zone else None}, **member}


def test_the_tcp_handshake_time_to_a_peer_is_positive_and_within_the_elapsed_time(port: str) -> None:
    before = time.monotonic()
    milliseconds = handshake_milliseconds(port)
    assert 0 < milliseconds <= (time.monotonic() - before) * 1000


def test_latency_is_reported_only_for_zones_of_other_responsive_managers(port: str) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        nodes = [
            node("own", "a", port),
            node("peer", "b", port),
            node("silent", "c", f"127.0.0.1:{closed.getsockname()[1]}"),
            node("worker", "d", None),
            node("unlabelled", None, port),
        ]
        measured = measure("own", nodes)
    assert measured is not None
    assert (measured.zone, list(measured.milliseconds)) == ("a", ["b"])


def test_a_lone_manager_and_a_non_member_report_no_latency(port: str) -> None:
    assert measure("own", [node("own", "a", port)]) is None
    assert measure("own", [node("own", "a", None), node("peer", "b", port)]) is None
