"""Which requests share a connection, through the real proxy and router."""

import socketserver
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler

import pytest

from quorate.app.routes.ingress_specs import ROUTER, router_service
from quorate.app.routes.labels import Route
from quorate.contract.request_log import read_request
from quorate_lab.hosts.namespaces import inside

from ..waiting import eventually, stop_haproxy_softly
from .haproxy_pair import PROXY_ADDRESS, ROUTER_ADDRESS, TASK_PORT, haproxy_pair, proxy_service

ROUTES = [
    Route("web.test", "web", TASK_PORT, "shop", reuses_connections=True),
    Route("serial.test", "serial", TASK_PORT, "shop"),
]


class KeepAliveTask(BaseHTTPRequestHandler):
    """Keeps each connection for as long as its client does, and reports its number of requests."""

    protocol_version = "HTTP/1.1"
    requests = 0
    surplus = b""

    def do_GET(self):
        self.requests += 1
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.pair.received.append(self.path)
        if self.path.startswith("/crash") or (self.path.startswith("/stale") and self.requests > 1):
            self.close_connection = True
            return
        self.wfile.write(self.surplus)
        if self.path == "/surplus":
            # Nagle's algorithm holds back a second write until the next request acknowledges the first.
            self.surplus = b"HTTP/1.1 418 Surplus\r\nContent-Length: 0\r\n\r\n"
        self.send_response_only(200)
        self.send_header("Content-Length", "0")
        self.send_header("Requests", str(self.requests))
        self.send_header("Asked-For", self.headers.get("Connection", ""))
        self.end_headers()

    do_POST = do_HEAD = do_GET


class ThreadedServer(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 64


@pytest.fixture(scope="module")
def pair(haproxy_image, tmp_path_factory):
    with haproxy_pair(haproxy_image, tmp_path_factory.mktemp("haproxy")) as pair:
        pair.add_task("web", kind=ThreadedServer, handler=KeepAliveTask)
        pair.add_task("web", kind=ThreadedServer, handler=KeepAliveTask)
        pair.add_task("serial", kind=socketserver.TCPServer, handler=KeepAliveTask)
        pair.start(router_service("", ROUTES), ROUTER_ADDRESS)
        start_proxy(pair)
        yield pair


@pytest.fixture(scope="module")
def proxy_only(haproxy_image, tmp_path_factory):
    """A task takes the router's place, to report on the proxy's connections."""
    with haproxy_pair(haproxy_image, tmp_path_factory.mktemp("haproxy")) as pair:
        pair.tasks[ROUTER].clear()
        pair.add_task(ROUTER, kind=ThreadedServer, handler=KeepAliveTask, port=8080)
        start_proxy(pair)
        yield pair


@pytest.fixture(params=["router", "task"])
def hop(request, pair, proxy_only):
    """A site whose server is at the end of either kind of shared connection."""
    return proxy_only if request.param == "router" else pair


def start_proxy(pair):
    def responds():
        with suppress(ConnectionRefusedError):
            return all(pair.request(route.host).status == 200 for route in ROUTES)

    pair.proxy = pair.start(proxy_service(), PROXY_ADDRESS)
    eventually(responds, 30)


@contextmanager
def browser(pair, host):
    """Yield a function that sends a request, on the same connection for as long as that stays open."""
    with closing(HTTPConnection(PROXY_ADDRESS, 8080, timeout=20)) as connection:

        def send(path="/", method="GET", body=None, **headers):
            if connection.sock is None:
                inside(pair.namespace, connection.connect)
            connection.request(method, path, body, {"Host": host, **headers})
            response = connection.getresponse()
            response.read()
            return response

        yield send


def warm_up(send):
    """Leave an idle connection at each hop that keeps one."""
    assert any(int(send().headers["Requests"]) > 2 for _ in range(2000))


def test_a_busy_route_keeps_no_connection_to_its_task_by_default(pair):
    """A kept one would block this server, and delay each body that is written after its headers by 40 ms."""
    with browser(pair, "serial.test") as send:
        assert {send(Connection="keep-alive").headers["Asked-For"] for _ in range(300)} == {"close"}


def test_bytes_after_one_visitors_response_never_reach_another(pair):
    with browser(pair, "serial.test") as first, browser(pair, "serial.test") as second:
        for _ in range(150):
            first("/surplus")
            assert second().status == 200


@pytest.mark.parametrize(
    "options",
    [
        {"method": "POST", "Connection": "keep-alive"},
        {"method": "HEAD"},
        {"body": b"GET /admin HTTP/1.1\r\n\r\n"},
        {"body": b"0\r\n\r\n", "Transfer-Encoding": "chunked"},
        {"Connection": "keep-alive, upgrade", "Upgrade": "websocket", "Sec-WebSocket-Key": "a" * 21 + "A=="},
    ],
    ids=["post", "head", "body", "chunked", "upgrade"],
)
def test_only_a_plain_get_shares_a_connection(hop, options):
    with browser(hop, "web.test") as send:
        for _ in range(20):
            warm_up(send)
            response = send(**options)
            assert response.headers["Requests"] == "1"
            assert response.headers["Asked-For"] == ("upgrade" if "Upgrade" in options else "close")


def test_a_get_that_meets_a_closing_connection_is_repeated(hop):
    paths = [f"/stale/{number}" for number in range(30)]
    with browser(hop, "web.test") as send:
        for path in paths:
            warm_up(send)
            assert send(path).status == 200
    assert max(map(hop.received.count, paths)) > 1


def test_a_post_that_a_router_drops_is_not_repeated(proxy_only):
    response = proxy_only.request("web.test/crash", method="POST")
    assert (response.status, proxy_only.received.count("/crash")) == (502, 1)


@pytest.mark.parametrize(("method", "attempts"), [("GET", 2), ("POST", 1)])
def test_a_dropped_request_among_reused_connections_is_one_logged_502(pair, method, attempts):
    paths = [f"/crash/{method}/{number}" for number in range(10)]
    with browser(pair, "web.test") as send:
        for path in paths:
            warm_up(send)
            assert (send(path, method).status, pair.received.count(path)) == (502, attempts)

    def logged():
        requests = filter(None, map(read_request, pair.log()))
        return [(request.path, request.status) for request in requests if request.path in paths]

    eventually(lambda: sorted(logged()) == [(path, 502) for path in paths], 30)


def test_a_stopping_proxy_tells_its_clients_to_reconnect(pair):
    """Otherwise it would close their connections when it exits, perhaps under a POST."""
    with browser(pair, "web.test") as send:
        assert not send().will_close
        stop_haproxy_softly(pair.proxy)
        try:
            eventually(lambda: send().will_close, 10)
            assert send(method="POST").will_close
        finally:
            pair.proxy.terminate()
            pair.proxy.wait()
            start_proxy(pair)


def test_a_get_on_a_kept_connection_to_a_failed_node_goes_to_another_router(proxy_only):
    (failing,) = proxy_only.tasks[ROUTER]
    # The node falls silent with this request, so that the proxy has had no time to close its connection.
    trigger = ["-m", "string", "--algo", "bm", "--string", "/unacknowledged"]
    proxy_only.iptables("-A", "INPUT", "-d", failing, *trigger, "-j", "DROP")
    with browser(proxy_only, "web.test") as send:
        warm_up(send)
        proxy_only.add_task(ROUTER, kind=ThreadedServer, handler=KeepAliveTask, port=8080)
        assert send("/unacknowledged").status == 200
    assert proxy_only.received.count("/unacknowledged") == 1
