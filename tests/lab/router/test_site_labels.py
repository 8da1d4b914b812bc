"""Compression, redirects, logins, the error page and request IDs, through the real proxy and router."""

import base64
import gzip
import json
import re
import time
from contextlib import suppress
from functools import partial
from http.server import BaseHTTPRequestHandler

import pytest

from quorate.app.routes.ingress_specs import router_service
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.stored_logins import login_hash
from quorate.contract.request_log import ERROR_PATTERN, read_request
from quorate_lab.cloud.metric_filters import matches

from ..waiting import eventually
from .haproxy_pair import PROXY_ADDRESS, ROUTER_ADDRESS, TASK_PORT, haproxy_pair, proxy_service
from .http2_client import connect, http2

CONTENT = b"body { color: teal }\n" * 500
GZIP = {"Accept-Encoding": "gzip, br"}
LOGIN, NEXT_LOGIN = "team:pä55 w:rd", "team:next"


def route(host, service="web", login="", **options):
    return Route(host, service, TASK_PORT, "shop", login=login and login_hash("shop", login), **options)


ROUTES = [
    route("example.com", redirects=("www.example.com", "moving.example.com")),
    route("moving.example.com"),
    route("*.example.com", "tenants"),
    route("*.example.com", "tenants", path="/new", is_pending=True),
    route("none.test", "files"),
    route("assets.test", "files", compress="assets"),
    route("all.test", "files", compress="all"),
    route("staging.test", "staging", login=LOGIN, is_sticky=True),
    route("gaining.test", "gaining"),
    route("former.test", "gaining"),
    route("gaining.test", "gaining", login=LOGIN),
    route("changing.test", "changing", login=LOGIN),
    route("changing.test", "changing", login=NEXT_LOGIN),
    route("stopped.test", "stopped"),
    route("hasty.test", timeout=1),
    *routes_of(
        {"raw": {"Labels": {"quorate.host": "unhashed.test", "quorate.port": "8000", "quorate.auth": "A"}}}
    ),
]


class FileTask(BaseHTTPRequestHandler):
    """Serves the type that the path names. It compares entity tags exactly, as some servers do."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        tag = self.headers.get("Test-Tag", '"v1"')
        headers = {"Content-Type": self.path[1:], "ETag": tag, "Accept-Ranges": "bytes"}
        headers |= json.loads(self.headers.get("Test-Headers", "{}"))
        status, body = 200, CONTENT
        if self.headers.get("If-Match", tag) != tag:
            status, body = 412, b""
        elif self.headers["If-None-Match"] == tag:
            status, body = 304, b""
        elif self.headers["Range"] and self.headers.get("If-Range", tag) == tag:
            status, body = 206, CONTENT[:4000]
        self.send_response_only(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body[:100])
        time.sleep(float(self.headers.get("Test-Pause", 0)))
        self.wfile.write(body[100:])

    do_PUT = do_GET


@pytest.fixture(scope="module")
def pair(haproxy_image, tmp_path_factory):
    def responds():
        with suppress(ConnectionRefusedError):
            return all(pair.request(host).status == 200 for host in ("example.com", "all.test"))

    with haproxy_pair(haproxy_image, tmp_path_factory.mktemp("haproxy")) as pair:
        for service in ("web", "tenants", "staging", "gaining", "changing", "raw"):
            pair.add_task(service)
        pair.add_task("files", handler=FileTask)
        pair.router = pair.start(router_service("", ROUTES), ROUTER_ADDRESS)
        pair.start(proxy_service(), PROXY_ADDRESS)
        eventually(responds, 30)
        yield pair


def compressed_types(pair, host, headers):
    types = ["text/css;charset=utf-8", "text/javascript", "application/javascript", "image/svg+xml"]
    types += ["text/html", "application/json", "image/png", "text/event-stream"]
    compressed = []
    for kind in types:
        response = pair.request(f"{host}/{kind}", headers)
        if response.headers["Content-Encoding"] == "gzip":
            assert (gzip.decompress(response.body), response.headers["Vary"]) == (CONTENT, "Accept-Encoding")
            compressed.append(re.search(r"/(\w+)", kind)[1])
        else:
            assert (response.body, response.headers["ETag"]) == (CONTENT, '"v1"')
    return compressed


def test_the_label_selects_the_types_that_are_compressed(pair):
    assets = ["css", "javascript", "javascript", "svg"]
    assert compressed_types(pair, "none.test", GZIP) == []
    assert compressed_types(pair, "assets.test", GZIP) == assets
    assert compressed_types(pair, "all.test", GZIP) == [*assets, "html", "json"]
    assert compressed_types(pair, "all.test", {}) == []


@pytest.mark.parametrize("own", [{"Content-Encoding": "br"}, {"Cache-Control": "public, no-transform"}])
def test_a_response_that_is_encoded_or_forbids_it_passes_unchanged(pair, own):
    response = pair.request("all.test/text/css", {**GZIP, "Test-Headers": json.dumps(own)})
    assert (response.body, response.headers["ETag"]) == (CONTENT, '"v1"')
    assert response.headers["Content-Encoding"] == own.get("Content-Encoding")


@pytest.mark.parametrize("encoding", ["GZIP", "*"])
def test_every_compressed_response_has_a_marked_tag(pair, encoding):
    headers = pair.request("all.test/text/css", {"Accept-Encoding": encoding}).headers
    assert (headers["Content-Encoding"], headers["ETag"]) == ("gzip", 'W/"v1-quorate"')


def test_a_range_has_the_original_bytes_and_never_continues_a_compressed_response(pair):
    whole = pair.request("all.test/text/css", GZIP)
    part = pair.request("all.test/text/css", {**GZIP, "Range": "bytes=0-3999", "If-Range": '"v1"'})
    resumed = pair.request(
        "all.test/text/css", {**GZIP, "Range": "bytes=9-", "If-Range": whole.headers["ETag"]}
    )

    assert (part.status, part.body, part.headers["ETag"]) == (206, CONTENT[:4000], '"v1"')
    assert (resumed.status, whole.headers["Accept-Ranges"]) == (200, None)


@pytest.mark.parametrize("own_tag", ['"v1"', 'W/"v1"'])
def test_conditional_requests_work_with_the_tag_of_a_compressed_response(pair, own_tag):
    def request(method="GET", **headers):
        return pair.request(
            "all.test/application/json", {**GZIP, "Test-Tag": own_tag, **headers}, method=method
        )

    tag = request().headers["ETag"]
    unchanged = request(**{"If-None-Match": tag})

    assert (tag[:2], unchanged.status, unchanged.headers["ETag"]) == ("W/", 304, tag)
    assert request("PUT", **{"If-Match": tag}).status == 200
    assert request("PUT", **{"If-Match": tag.replace("v1", "v0")}).status == 412


@pytest.mark.parametrize("kind", ["text/event-stream", "text/html"])
def test_the_start_of_a_stream_arrives_before_its_end_is_written(pair, kind):
    with http2(pair) as client:
        stream = client.start(f"all.test/{kind}", {**GZIP, "Test-Pause": 9})
        client.socket.settimeout(5)
        while len(client.responses[stream].body) < 30:
            client.receive()
        assert not client.responses[stream].has_ended


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_a_redirected_host_keeps_its_path_and_query_and_outranks_a_wildcard(pair, method):
    for path in ("", "new/a%20b?c=d&e=//f", "/evil.test/"):
        response = pair.request(f"WWW.example.com:443/{path}", method=method)
        assert (response.status, response.headers["Location"]) == (308, f"https://example.com/{path}")
    assert pair.request("shop.example.com").seen["service"] == "tenants"


def test_a_host_that_a_running_release_serves_is_not_redirected_yet(pair):
    assert pair.request("moving.example.com").status == 200


def basic(credentials):
    return {"Authorization": f"Basic {base64.b64encode(credentials.encode()).decode()}"}


@pytest.mark.parametrize("method", ["GET", "HEAD", "POST", "OPTIONS"])
def test_no_request_without_the_password_reaches_a_protected_service(pair, method):
    configuration = router_service("", ROUTES).files["router.cfg"]
    stored_hash = login_hash("shop", LOGIN)
    attempts = [
        {},
        *map(basic, ("team:wrong", "team:", "team", "", LOGIN[:-1], f"{LOGIN}x", stored_hash)),
        *({"Authorization": value} for value in ("", "Basic", "Basic !", f"Basic {stored_hash}")),
        {"Quorate-Verify": "1", "Quorate-Login": "1", "X-Forwarded-For": "127.0.0.1"},
        {"Connection": "upgrade", "Upgrade": "websocket", "Sec-WebSocket-Key": "a" * 21 + "A=="},
        *(
            {"Quorate-Route": name}
            for name in re.findall(r"^backend ((?:web|staging)\S+)", configuration, re.MULTILINE)
        ),
    ]
    for headers in attempts:
        response = pair.request("staging.test/secret", headers, method=method)
        assert response.status == 401, headers
        assert response.headers["WWW-Authenticate"].startswith("Basic realm=")
        pair.request("example.com/public", headers, method=method)
    with http2(pair) as client:
        assert client.request("staging.test/secret", method=method).status == 401
    assert "/secret" not in pair.received


def test_a_public_host_cannot_select_a_protected_backend(pair):
    route_map = router_service("", ROUTES).files["routes.map"]
    backend = re.search(r"^staging.test/ \d+/(\S+)", route_map, re.MULTILINE)[1]
    assert pair.request("a.example.com", {"Quorate-Route": backend}).seen["service"] == "tenants"
    assert pair.request("example.com", {"Host": backend}).status == 404


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_the_service_gets_a_logged_in_request_without_the_password(pair, method):
    cached = {"Test-Headers": json.dumps({"Cache-Control": "public, max-age=60", "Surrogate-Control": "a"})}
    cookie = pair.request("staging.test", basic(LOGIN)).headers["Set-Cookie"].partition(";")[0]

    response = pair.request("staging.test", {**basic(LOGIN), **cached, "Cookie": cookie}, method=method)

    assert "authorization" not in response.seen["headers"]
    assert response.headers["Cache-Control"].replace(" ", "") == "private,max-age=60"
    assert "Surrogate-Control" not in response.headers
    assert "authorization" in pair.request("example.com", basic(LOGIN)).seen["headers"]


def test_a_logged_in_get_that_is_dropped_is_sent_again(pair):
    assert pair.request("staging.test/dropped", {**basic(LOGIN), "Test-Drops": 1}).status == 200


def test_only_the_services_own_401_verifies_a_release(pair):
    verify = {"Quorate-Verify": "1"}
    own = pair.request("staging.test", {**verify, **basic(LOGIN), "Test-Status": 401})
    for method in ("GET", "POST"):
        refused = pair.request("staging.test", verify, method=method)
        assert (refused.status, "Quorate-Router" in refused.headers) == (401, False)
    assert (own.status, "Quorate-Router" in own.headers) == (401, True)


def test_during_a_release_a_login_applies_at_once_and_either_password_works(pair):
    def statuses(host):
        return [pair.request(host, basic(login)).status for login in ("", LOGIN, NEXT_LOGIN)]

    assert statuses("gaining.test") == statuses("former.test") == [401, 200, 401]
    assert statuses("changing.test") == [401, 200, 200]
    assert statuses("unhashed.test") == [401, 401, 401]


def assert_error_page(response, status):
    assert (response.status, response.headers["Retry-After"]) == (status, "30")
    assert (response.headers["Content-Type"], response.headers["Cache-Control"]) == ("text/html", "no-store")
    assert b"temporarily unavailable" in response.body


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_a_stopped_crashing_or_silent_service_gets_one_page(pair, method):
    request = partial(pair.request, method=method)
    assert_error_page(request("stopped.test"), 503)
    assert_error_page(request("example.com/crash", {"Test-Drops": 99}), 502)
    assert_error_page(request("hasty.test", {"Test-Delay": 3}), 504)
    assert request("example.com", {"Test-Status": 503}).seen["service"] == "web"


def logged(pair, path):
    (line,) = eventually(lambda: [line for line in pair.log() if f" {path}" in line], 30)
    return line


def test_a_request_without_an_id_gets_one_that_is_logged(pair):
    seen = {}
    for path, headers in (
        ("/id/none", {}),
        ("/id/empty", {"X-Request-Id": ""}),
        ("/id/dropped", {"Test-Drops": 1}),
    ):
        seen[path] = pair.request(f"example.com{path}?token=a", headers).seen["headers"]["x-request-id"]
        request = read_request(logged(pair, path))
        assert (request.path, request.request_id) == (path, seen[path])
    assert len(set(seen.values())) == 3 and all(seen.values())


def test_a_clients_id_reaches_the_service_and_is_logged_bounded_and_encoded(pair):
    given = '" 500 [a],b?%41\t' + "ä" * 5000
    path = "/id/" + "long" * 500

    response = pair.request(f"example.com{path}", {"X-Request-Id": given.encode(), "Test-Status": 500})

    line = logged(pair, "/id/long")
    assert response.seen["headers"]["x-request-id"].encode("latin-1").decode() == given
    assert read_request(line).request_id == given.encode()[:128].decode()
    assert len(line.split()) == 8 and matches(ERROR_PATTERN, line)


def test_a_request_without_a_path_gets_the_same_redirect_and_login(pair):
    for host, expected in (
        ("www.example.com", b"location: https://example.com\r\n"),
        ("staging.test", b" 401 "),
    ):
        with connect(pair) as connection:
            connection.sendall(f"OPTIONS * HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
            assert expected in connection.recv(4096)


def test_without_a_router_the_proxy_serves_the_same_page(pair):
    pair.router.terminate()
    pair.router.wait()
    for method in ("GET", "POST"):
        assert_error_page(pair.request("example.com", method=method), 503)
