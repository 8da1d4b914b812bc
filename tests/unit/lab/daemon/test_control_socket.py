"""The lab's daemon serves many commands concurrently."""

import json
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from quorate.errors import Failed, QuorateError, Refused, Unknown
from quorate_lab.daemon import control_socket

BUSY_SECONDS = 0.5
"""How long the daemon accepts no connections, so that all clients have connected."""


def test_a_busy_lab_daemon_serves_all_queued_concurrent_commands(tmp_path: Path):
    server = control_socket.ControlServer(tmp_path, {("GET", "/hosts"): lambda _: {"hosts": 3}})
    with ThreadPoolExecutor(32) as pool:
        futures = [pool.submit(control_socket.ask, tmp_path, "GET", "/hosts") for _ in range(32)]
        time.sleep(BUSY_SECONDS)
        server.start()
        responses = [future.result() for future in futures]
    server.stop()
    assert responses == [{"hosts": 3}] * 32


def test_a_client_waits_while_the_lab_daemons_connection_queue_is_full(tmp_path: Path):
    with socket.socket(socket.AF_UNIX) as listener, ThreadPoolExecutor(8) as pool:
        listener.bind(str(tmp_path / control_socket.SOCKET))
        listener.listen(0)
        futures = [pool.submit(control_socket.ask, tmp_path, "GET", "/hosts") for _ in range(8)]
        time.sleep(BUSY_SECONDS)

        def serve() -> None:
            for _ in futures:
                stream, _address = listener.accept()
                with stream:
                    stream.recv(65536)
                    body = json.dumps({"hosts": 3})
                    stream.sendall(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

        serving = threading.Thread(target=serve, daemon=True)
        serving.start()
        assert [future.result() for future in futures] == [{"hosts": 3}] * 8
        serving.join()


def test_a_lab_daemon_whose_connection_queue_stays_full_gives_a_one_line_timeout(tmp_path: Path):
    with socket.socket(socket.AF_UNIX) as listener, socket.socket(socket.AF_UNIX) as first:
        listener.bind(str(tmp_path / control_socket.SOCKET))
        listener.listen(0)
        first.connect(str(tmp_path / control_socket.SOCKET))
        with pytest.raises(Unknown, match="did not respond to /hosts: connection timed out after"):
            control_socket.ask(tmp_path, "GET", "/hosts", timeout=BUSY_SECONDS)


def test_a_lab_daemon_error_reaches_the_command_with_its_message(tmp_path: Path):
    def refuse(_: object) -> dict[str, object]:
        raise Failed("zone use1-az9 is not in this lab")

    server = control_socket.ControlServer(tmp_path, {("POST", "/zone"): refuse})
    server.start()
    with pytest.raises(Failed, match="use1-az9 is not in this lab"):
        control_socket.ask(tmp_path, "POST", "/zone", {"zone": "use1-az9"})
    server.stop()


def test_the_lab_daemons_control_socket_works_in_a_very_long_directory_path(tmp_path):
    deep = tmp_path / ("deep-" * 30) / ("deeper-" * 30)
    deep.mkdir(parents=True)

    def refuse(_: object) -> dict[str, object]:
        raise Refused("zone use1-az9", "no zone of this lab", "it has none there", "Pick another")

    server = control_socket.ControlServer(
        deep, {("GET", "/hosts"): lambda _: {"hosts": []}, ("POST", "/zone"): refuse}
    )
    server.start()
    try:
        assert control_socket.ask(deep, "GET", "/hosts") == {"hosts": []}
        with pytest.raises(QuorateError, match="zone use1-az9: no zone of this lab"):
            control_socket.ask(deep, "POST", "/zone", {"zone": "use1-az9"})
        with pytest.raises(QuorateError, match="does not support GET /nothing"):
            control_socket.ask(deep, "GET", "/nothing")
    finally:
        server.stop()
    with pytest.raises(QuorateError, match="did not respond to /hosts"):
        control_socket.ask(deep, "GET", "/hosts")
