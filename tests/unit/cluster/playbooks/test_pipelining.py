"""Pipelined requests on a real socket. Every deployment in tests/lab sends them to a real engine."""

import json
import socketserver
import tempfile
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler

import pytest

from quorate.client.access.engine_api import EngineApi, NotFound
from quorate.errors import Failed, Unknown
from quorate.swarm.docker import batching
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import DRY_RUN_SECRET, StackEngine

from ....loopback import serving


class Handler(BaseHTTPRequestHandler):
    """Responds with the last part of the path, or with the status that a service's name gives."""

    protocol_version = "HTTP/1.1"

    def handle(self):
        self.server.connections += 1
        with suppress(ConnectionError):
            super().handle()

    def do_GET(self):
        name = self.path.partition("?")[0].rpartition("/")[2]
        self.server.requests.append(f"{self.command} {name}")
        status, document = 200, {"ApiVersion": "1.45"} if name == "version" else [{"Name": name}]
        if body := self.rfile.read(int(self.headers.get("Content-Length", 0))):
            name = json.loads(body)["Name"]
            status, document = 400, {"message": DRY_RUN_SECRET + body.decode()}
        if name.isdigit():
            status, document = int(name), {"message": "invalid"}
        content, self.close_connection = json.dumps(document).encode(), name == "truncated"
        length = len(content) + self.close_connection
        self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, length, content))

    do_POST = do_DELETE = do_GET


@pytest.fixture
def server():
    with (
        tempfile.TemporaryDirectory() as folder,
        serving(socketserver.ThreadingUnixStreamServer(f"{folder}/engine", Handler)) as server,
        closing(StackEngine(f"unix://{folder}/engine")) as server.engine,
        closing(EngineApi(f"unix://{folder}/engine")) as server.api,
    ):
        server.daemon_threads, server.connections, server.requests = True, 0, []
        yield server


def spec(name, size=0):
    return {"Name": name, "TaskTemplate": {"ContainerSpec": {"Env": ["x" * size]}}}


def test_a_snapshot_answers_only_its_own_lists_and_only_during_its_block(server):
    with server.engine.snapshot(listing("services"), listing("networks")):
        assert [*server.engine.objects("network"), *server.engine.objects("service")] == [
            "networks",
            "services",
        ]
        assert server.requests == ["GET version", "GET services", "GET networks"]
        server.engine.objects("network", label=["a"])
    server.engine.objects("service")
    assert (server.requests[3:], server.connections) == (["GET networks", "GET services"], 1)


def test_an_old_snapshot_is_read_again(server, monkeypatch):
    with server.engine.snapshot(listing("services")):
        monkeypatch.setattr(batching, "_SNAPSHOT_SECONDS", 0)
        server.engine.objects("service")
    assert server.requests.count("GET services") == 2


@pytest.mark.parametrize(("path", "error"), [("503", EngineRefused), ("truncated", Unknown)])
def test_the_responses_of_a_failed_batch_reach_no_later_request(server, path, error):
    with pytest.raises(error), server.engine.snapshot(listing(path), listing("networks")):
        pytest.fail("the block ran without its lists")
    assert list(server.engine.objects("service")) == ["services"]


def test_a_batch_may_exceed_the_buffers_in_both_directions(server):
    specs = [*(spec(f"valid{n}", 100_000) for n in range(20)), spec("400"), spec("last")]
    assert [(name, error.said) for name, error in server.engine.invalid_services(specs)] == [
        ("400", "invalid")
    ]
    server.engine.objects("service")
    assert server.connections == 1


def test_all_services_that_a_validation_has_created_are_removed(server):
    with pytest.raises(Failed, match="cannot validate"):
        list(server.engine.invalid_services([spec("200"), spec("201")]))
    assert server.requests[-2:] == ["DELETE 200", "DELETE 201"]


def test_requests_that_were_sent_ahead_get_their_own_responses(server):
    for _ in range(2):
        server.api.send_ahead(("/a", {}), ("/b", {}))
    assert [server.api.get(f"/{name}")[0]["Name"] for name in "acb"] == list("acb")
    assert sorted(server.requests) == ["GET a", "GET b", "GET c"]


def test_requests_behind_a_failed_or_unread_response_are_sent_again(server):
    server.api.send_ahead(("/404", {}), ("/a", {}))
    with pytest.raises(NotFound):
        server.api.get("/404")
    assert server.api.get("/a") == [{"Name": "a"}]
    server.api.send_ahead(("/b", {}), ("/c", {}))
    with server.api.stream("/b", {}, 5) as response:
        response.read(1)
    assert server.api.get("/c") == [{"Name": "c"}]
