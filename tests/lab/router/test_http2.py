"""HTTP/2, abandoned requests and idle connections, through the proxy and router on the shipped HAProxy."""

import select
import socketserver
import time
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler

import pytest
from h2.events import ConnectionTerminated
from h2.settings import SettingCodes

from quorate.app.routes.ingress_specs import router_service
from quorate.app.routes.labels import Route
from quorate.contract import request_log
from quorate.contract.request_log import (
    ERROR_PATTERN,
    read_abandoned_request,
    read_answered_request,
    read_request,
)
from quorate_lab.cloud.metric_filters import matches

from ..waiting import eventually, stop_haproxy_softly
from .haproxy_pair import PROXY_ADDRESS, ROUTER_ADDRESS, TASK_PORT, haproxy_pair, proxy_service
from .http2_client import connect, http2

ROUTES = [
    Route("web.test", "web", TASK_PORT, "shop"),
    Route("patient.test", "patient", TASK_PORT, "shop", reuses_connections=True),
]
FEW_FILES = ("fd-hard-limit 65536", "fd-hard-limit 1024")
WORK_SECONDS = 2


class PatientTask(BaseHTTPRequestHandler):
    """Keeps connections. Under /slow, it works for a while, and records whether its client has left."""

    protocol_version = "HTTP/1.1"
    requests = 0

    def do_GET(self):
        self.requests += 1
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while self.headers["Transfer-Encoding"] and (size := int(self.rfile.readline(), 16)):
            body += self.rfile.read(size + 2)[:size]
        if self.headers["Transfer-Encoding"]:
            self.rfile.readline()
        if self.path.startswith("/slow"):
            self.server.pair.received.append(self.path)
            has_left, _, _ = select.select([self.connection], [], [], WORK_SECONDS)
            self.server.pair.has_left[self.path] = bool(has_left)
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Requests", str(self.requests))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


class ThreadedServer(socketserver.ThreadingTCPServer):
    daemon_threads = True


@contextmanager
def site(image, folder, *, is_http2=True, changes=()):
    def responds():
        with suppress(ConnectionRefusedError):
            return all(pair.request(route.host).status == 200 for route in ROUTES)

    with haproxy_pair(image, folder) as pair:
        pair.has_left = {}
        pair.add_task("web")
        pair.add_task("web")
        pair.add_task("patient", kind=ThreadedServer, handler=PatientTask)
        pair.start(router_service("", ROUTES), ROUTER_ADDRESS, changes=[FEW_FILES])
        pair.proxy = pair.start(proxy_service(http2=is_http2), PROXY_ADDRESS, changes=changes)
        eventually(responds, 30)
        yield pair


@pytest.fixture(scope="module")
def pair(shipped_haproxy, tmp_path_factory):
    with site(shipped_haproxy, tmp_path_factory.mktemp("haproxy")) as pair:
        yield pair


def test_the_service_gets_the_same_request_as_with_http1(pair):
    headers = {"Cookie": "a" * 65_000, "X-Request-Id": "1", "X-Forwarded-For": "203.0.113.66"}
    headers["Accept-Encoding"] = "identity"
    with http2(pair) as client:
        seen = client.request("web.test/a?b", headers).seen
    expected = pair.request("web.test/a?b", headers, source="127.0.0.1").seen
    assert (seen["path"], seen["headers"]) == (expected["path"], expected["headers"])


def test_clients_get_a_large_window_for_uploads_and_no_offer_of_websockets(pair):
    with http2(pair) as client:
        client.request("web.test")
        settings = client.state.remote_settings
        assert settings.initial_window_size >= 6 * 2**20  # Linux's largest TCP window
        assert not settings[SettingCodes.ENABLE_CONNECT_PROTOCOL]


@pytest.mark.parametrize(
    ("method", "body", "drops", "expected"),
    [
        ("GET", None, 1, (200, 2)),
        ("GET", None, 99, (502, 2)),
        ("POST", None, 1, (502, 1)),
        ("POST", b"without a length", 1, (502, 1)),
    ],
)
def test_only_a_safe_request_is_sent_again_and_only_once(pair, method, body, drops, expected):
    """A reset instead of the 502 could make a browser send the POST again."""
    path = f"/{method}/{drops}/{bool(body)}"
    with http2(pair) as client:
        client.request("web.test")
        response = client.request(f"web.test{path}", {"Test-Drops": drops}, method=method, body=body)
    assert (response.status, pair.received.count(path)) == expected


@pytest.mark.parametrize("method", ["GET", "POST"])
@pytest.mark.parametrize("pause", [0, 0.002])
def test_a_body_without_a_length_never_shares_a_connection(pair, method, pause):
    body = b"GET /admin HTTP/1.1\r\n\r\n"
    with http2(pair) as client:
        for _ in range(20):
            assert any(int(client.request("patient.test").headers["requests"]) > 2 for _ in range(2000))
            stream = client.start("patient.test", method=method, has_body=True)
            time.sleep(pause)
            client.send_body(stream, body)
            response = client.finish(stream)
            assert (response.body, response.headers["requests"]) == (body, "1")


def leave(pair, way, method, path):
    """Abandon a request once the service has it, and return whether the service notices."""
    if way == "close-http1":
        with connect(pair) as connection:
            connection.sendall(f"{method} {path} HTTP/1.1\r\nHost: patient.test\r\n\r\n".encode())
            eventually(lambda: path in pair.received, 30)
    else:
        with http2(pair) as client:
            client.request("web.test")
            stream = client.start(f"patient.test{path}", method=method)
            eventually(lambda: path in pair.received, 30)
            if way == "reset":
                client.cancel(stream)
                eventually(lambda: path in pair.has_left, 30)
    eventually(lambda: path in pair.has_left, 30)
    return pair.has_left[path]


@pytest.mark.parametrize("way", ["reset", "close", "close-http1"])
def test_an_abandoned_get_is_cancelled_and_is_no_site_error(pair, way, monkeypatch):
    monkeypatch.setattr(request_log, "ABANDONED_AFTER_SECONDS", 0)
    path = f"/slow/get/{way}"

    assert leave(pair, way, "GET", path)

    lines = eventually(
        lambda: [line for line in pair.log() if f" patient GET patient.test {path}?" in line], 30
    )
    assert (len(lines), pair.received.count(path)) == (1, 1)
    assert read_abandoned_request(lines[0])
    for line in (line for line in pair.log() if f" {path}?" in line):
        assert read_request(line) and not read_answered_request(line) and not matches(ERROR_PATTERN, line)


def test_a_client_that_leaves_during_the_response_has_not_waited_in_vain(pair, monkeypatch):
    monkeypatch.setattr(request_log, "ABANDONED_AFTER_SECONDS", 0)
    with http2(pair) as client:
        stream = client.start("web.test/events", {"Test-Pause": WORK_SECONDS})
        while not client.responses[stream].headers:
            client.receive()
        client.cancel(stream)
        (line,) = eventually(
            lambda: [line for line in pair.log() if " web GET web.test /events?" in line], 30
        )
    assert read_request(line) and not read_answered_request(line) and not read_abandoned_request(line)


@pytest.mark.parametrize("way", ["reset", "close", "close-http1"])
def test_an_abandoned_post_runs_to_its_end(pair, way):
    assert not leave(pair, way, "POST", f"/slow/post/{way}")


def test_without_http2_a_client_that_closes_its_own_direction_gets_its_response(shipped_haproxy, tmp_path):
    with site(shipped_haproxy, tmp_path, is_http2=False) as pair, connect(pair) as connection:
        connection.sendall(b"GET /slow HTTP/1.1\r\nHost: patient.test\r\n\r\n")
        connection.shutdown(1)
        assert connection.recv(4096).startswith(b"HTTP/1.1 200")


@contextmanager
def http1(pair):
    with closing(HTTPConnection("patient.test")) as connection:
        connection.sock = connect(pair)
        connection.auto_open = False
        yield connection


def post(connection):
    connection.request("POST", "/")
    response = connection.getresponse()
    response.read()
    return response


@pytest.mark.part("ingress")
def test_idle_connections_of_both_protocols_last_75_seconds(pair):
    with http1(pair) as first, http2(pair) as second:
        assert post(first).status == second.request("web.test").status == 200
        started = time.monotonic()
        for connection in (first.sock, second.socket):
            assert select.select([connection], [], [], 90)[0]
            assert 74 < time.monotonic() - started < 85


def test_a_stopping_proxy_answers_its_idle_clients_and_then_exits(shipped_haproxy, tmp_path):
    def has_stopped_listening():
        with suppress(ConnectionRefusedError), connect(pair):
            return False
        return True

    with site(shipped_haproxy, tmp_path, changes=[('grace "${LINGER}"', "grace 1s")]) as pair:
        with http1(pair) as first, http2(pair) as second:
            assert post(first).status == second.request("web.test").status == 200
            stop_haproxy_softly(pair.proxy)
            eventually(has_stopped_listening, 30)

            response = post(first)
            second.start("web.test/last", method="POST")
            received = second.receive()

            assert (response.status, response.will_close) == (200, True)
            # Stream 3 may still be answered. The library refuses further frames, but a browser reads them.
            (notice,) = (event for event in received if isinstance(event, ConnectionTerminated))
            assert (notice.error_code, notice.last_stream_id >= 3) == (0, True)
            eventually(lambda: any("200" in line and " /last?" in line for line in pair.log()), 30)
        assert pair.proxy.wait(30) == 0
