"""Probing which addresses accept connections, with real loopback sockets."""

from __future__ import annotations

import socket
import tempfile
import threading
import time
from collections.abc import Iterator

import pytest

from quorate.swarm.docker.local_socket import NodeEvents, listening, powered


def test_probing_addresses_returns_those_that_accept_connections_in_the_given_order() -> None:
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        with socket.create_server(("127.0.0.1", 0)) as closed:
            refusing = f"127.0.0.1:{closed.getsockname()[1]}"
        accepting = [f"127.0.0.1:{server.getsockname()[1]}" for server in (first, second)]
        addresses = [refusing, accepting[1], "127.0.0.1:none", accepting[0]]
        assert listening(addresses, 5.0) == (accepting[1], accepting[0])
        assert listening([refusing], 5.0) == ()
        assert listening([], 5.0) == ()
        assert powered([refusing, accepting[0]], 5.0) == (refusing, accepting[0])


@pytest.fixture
def silent() -> Iterator[str]:
    """An address that ignores connection attempts, because its backlog is full."""
    with (
        socket.create_server(("127.0.0.1", 0), backlog=0) as server,
        socket.create_connection(server.getsockname()),
    ):
        yield f"127.0.0.1:{server.getsockname()[1]}"


def test_a_silent_address_is_neither_listening_nor_powered(silent: str) -> None:
    assert listening([silent], 0.01) == powered([silent], 0.01) == ()


@pytest.mark.timeout(30)
def test_a_probe_with_a_grace_period_does_not_wait_for_a_silent_address(silent: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        accepting = tuple(f"127.0.0.1:{server.getsockname()[1]}" for server in (first, second))

        assert listening([silent, *accepting], 3600, grace=0.01) == accepting


def test_a_refused_connection_does_not_start_the_grace_period(silent: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as closed:
        refusing = f"127.0.0.1:{closed.getsockname()[1]}"
    start = time.monotonic()

    assert listening([refusing, silent], 0.1, grace=0) == ()
    assert time.monotonic() - start >= 0.1


def test_node_events_wake_the_waiter_once_and_a_lost_engine_is_no_error():
    accepted = []

    def respond():
        connection, _ = server.accept()
        accepted.append((connection, connection.recv(4096)))
        connection.sendall(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")

    # The path of a socket is limited to about 100 bytes, which tmp_path can exceed.
    with tempfile.TemporaryDirectory() as folder, NodeEvents(f"unix://{folder}/docker.sock") as events:
        with socket.create_server(f"{folder}/docker.sock", family=socket.AF_UNIX) as server:
            threading.Thread(target=respond, daemon=True).start()
            assert not events.wait(0)
        ((engine, request),) = accepted
        with engine:
            assert request.startswith(b"GET /events?filters=%7B%22type%22%3A%20%5B%22node%22%5D%7D ")
            engine.sendall(b"2\r\n{}\r\n")
            assert events.wait(30)
            assert not events.wait(0)
        assert not events.wait(0)  # It reads the end of the stream.
        assert not events.wait(0)  # It cannot connect.
