"""The readiness probe's script, run by a real BusyBox against servers on loopback."""

import socketserver
import subprocess
import threading
from functools import partial

import pytest

from quorate.operations.app.routes import readiness


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        if request := self.request.recv(1000):
            self.server.requests.append(request)
            self.request.sendall(self.server.response)


@pytest.fixture
def server(tmp_path):
    with socketserver.TCPServer(("127.0.0.2", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        arguments = ["/bin/busybox", str(server.server_address[1]), "shop.example.com", tmp_path / "ready"]
        server.probe = partial(subprocess.call, ["/bin/busybox", "sh", "-c", readiness._SCRIPT, *arguments])
        server.requests = []
        yield server
        server.shutdown()


@pytest.mark.parametrize(
    ("response", "code"), [(b"", 1), (b"HTTP/1.1 500 Error\r\n", 1), (b"HTTP/1.1 404\r\n", 0)]
)
def test_an_open_port_is_ready_only_with_a_status_below_500(server, response, code):
    server.response = response
    assert [server.probe(), server.probe()] == [code, code]
    assert b"Host: shop.example.com" in server.requests[0]


def test_a_ready_task_gets_no_more_requests_and_fails_if_its_port_closes(server):
    server.response = b"HTTP/1.1 200 OK\r\n"
    assert (server.probe(), server.probe(), len(server.requests)) == (0, 0, 1)
    server.shutdown()
    server.server_close()
    assert server.probe() == 1
