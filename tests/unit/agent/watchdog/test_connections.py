"""The guard closes connections to managers that have stopped acknowledging, and no others."""

import socket
from unittest.mock import Mock

import pytest

from quorate.agent.timers import DEFAULT_TIMERS
from quorate.agent.watchdog import connections
from quorate.agent.watchdog.connections import Connection, ConnectionGuard
from quorate.errors import Failed

SWARMKIT_SEND_TIMEOUT_SECONDS, SWARMKIT_CLOSE_SECONDS = 2, 8


def closed_after(monkeypatch, samples):
    """Poll one connection with these (queued, acknowledged) bytes. Return the time of each close."""
    closed, now = [], 0.0
    guard = ConnectionGuard(DEFAULT_TIMERS.stalled_connection, Mock(), lambda: now)
    monkeypatch.setattr(connections, "close_connection", lambda _: closed.append(now))
    for sample in samples:
        listed = [Connection("10.0.0.1:40000", "10.0.0.2:2377", *sample)] if sample else []
        monkeypatch.setattr(connections, "list_connections", listed.copy)
        guard.poll()
        now += connections.POLL_SECONDS
    return closed


def test_the_watchdog_closes_a_stalled_connection_before_swarmkit_would_block_on_it(monkeypatch):
    first, *_ = closed_after(monkeypatch, [(queued, 500) for queued in range(100, 110)])

    assert first > SWARMKIT_SEND_TIMEOUT_SECONDS
    assert first + connections.POLL_SECONDS < SWARMKIT_CLOSE_SECONDS


@pytest.mark.parametrize(
    "samples",
    [
        pytest.param([(0, 500)] * 20, id="idle"),
        pytest.param([(80_000, acknowledged) for acknowledged in range(20)], id="slow"),
        pytest.param([(0, 500)] * 20 + [(100, 500)] * 2, id="sending after a long pause"),
        pytest.param([(100, 500), (100, 500), None] * 5, id="new connections from the same port"),
    ],
)
def test_the_watchdog_leaves_a_working_raft_connection_open(monkeypatch, samples):
    assert closed_after(monkeypatch, samples) == []


def test_the_watchdog_reports_a_connection_that_it_cannot_close_and_closes_the_rest(monkeypatch):
    stalled = [Connection("10.0.0.1:40000", f"10.0.0.{host}:2377", 100, 1) for host in (2, 3)]
    close, journal = Mock(side_effect=[Failed("not permitted"), None]), Mock()
    monkeypatch.setattr(connections, "list_connections", stalled.copy)
    monkeypatch.setattr(connections, "close_connection", close)

    ConnectionGuard(0, journal).poll()

    assert [call.args[0] for call in close.call_args_list] == stalled
    assert (journal.error.call_count, journal.info.call_count) == (1, 1)


@pytest.fixture
def manager_port(monkeypatch):
    """A loopback listener that stands for the manager port, and never reads."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        monkeypatch.setattr(connections, "MANAGER_PORT", server.getsockname()[1])
        yield server.getsockname()


def fill(client):
    client.setblocking(False)
    with pytest.raises(BlockingIOError):
        while True:
            client.send(bytes(65536))


@pytest.mark.slow  # needs `ss` and root
def test_the_kernel_resets_only_the_stalled_connection_to_the_manager_port(manager_port):
    with (
        socket.create_server(("127.0.0.1", 0)) as other_port,
        socket.create_connection(manager_port) as stalled,
        socket.create_connection(manager_port) as idle,
        socket.create_connection(other_port.getsockname()) as unrelated,
    ):
        fill(stalled)
        fill(unrelated)
        queues = sorted(bool(connection.queued_bytes) for connection in connections.list_connections())

        ConnectionGuard(0, Mock()).poll()

        assert queues == [False, True]
        errors = [
            client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) for client in (stalled, idle, unrelated)
        ]
        assert list(map(bool, errors)) == [True, False, False]


@pytest.mark.slow  # needs `ss`
def test_the_watchdog_reads_a_connections_acknowledged_bytes_from_the_kernel(manager_port):
    with socket.create_connection(manager_port) as client:
        fill(client)

        (connection,) = connections.list_connections()

    assert connection.acknowledged_bytes > 1000


def test_a_missing_ss_command_gives_a_clear_error(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))

    with pytest.raises(Failed, match=r"cannot inspect connections.*'ss'"):
        connections.list_connections()


def test_the_watchdog_lists_only_manager_port_connections_and_reports_a_failed_close(monkeypatch):
    row = "ESTAB 0 65663 10.0.0.1%eth0:40000 10.0.0.2:2377 cubic rto:204 bytes_acked:512 segs_out:9\n"
    run = Mock(return_value=Mock(stdout=row))
    monkeypatch.setattr(connections.subprocess, "run", run)

    (connection,) = connections.list_connections()

    assert connection == Connection("10.0.0.1:40000", "10.0.0.2:2377", 65663, 512)
    assert run.call_args.args[0][-3:] == ["dport", "=", ":2377"]
    with pytest.raises(Failed, match="CAP_NET_ADMIN"):
        connections.close_connection(connection)
