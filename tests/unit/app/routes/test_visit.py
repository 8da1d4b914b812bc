"""Which redirects lead nowhere, and the node's program that follows them."""

import subprocess
from http.server import BaseHTTPRequestHandler, HTTPServer
from types import SimpleNamespace

import pytest

from quorate.app.routes import inside
from quorate.app.routes.labels import Route
from quorate.app.routes.visit import Response, redirect_fault

from ....loopback import http_server

SITE = "https://example.com"


@pytest.mark.parametrize(
    ("locations", "fault"),
    [
        ({"/": "http://localhost:8000/login?token=secret"}, "redirects to localhost"),
        ({"/": "/a/b", "/a/b": "c", "/a/c": "//127.0.0.1"}, "redirects to 127.0.0.1"),
        ({"/": "http://[::1]:3000"}, "redirects to ::1"),
        ({"/": "https://Example.com:443"}, "redirects endlessly"),
        ({"/": "/a b", "/a%20b": "http://example.com/"}, "redirects endlessly"),
        ({"/" + "a" * n: "a" * (n + 1) for n in range(21)}, "redirects endlessly"),
        ({"/" + "a" * n: "a" * (n + 1) for n in range(20)}, ""),
        ({"/": "/?next=http://localhost"}, ""),
        ({"/": "https://localhost.example.org/"}, ""),
        ({"/": "https://example.com@example.org/"}, ""),
        ({"/": "https://example.com:8443/"}, ""),
        ({"/": "http://[broken"}, ""),
        ({"/": ""}, ""),
    ],
)
def test_redirects_are_followed_only_on_their_own_host(locations, fault):
    def request(url, _cookie=""):
        assert url.startswith(f"{SITE}/")
        path = url.removeprefix(SITE)
        return Response(302, [("location", locations[path])]) if path in locations else Response(200, [])

    assert redirect_fault(SITE, request(f"{SITE}/"), request) == fault


class RedirectingProxy(BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.1 103 Early Hints\r\nQuorate-Router: 1\r\n\r\n")
        if self.headers["Authorization"]:
            self.server.logged_in.add(self.path)
        elif self.path == "/cookie":
            self.wfile.write(b"HTTP/1.1 401 Unauthorized\r\nQuorate-Login: 1\r\n\r\n")
            return
        is_known = (self.headers["Cookie"], self.headers["Authorization"]) == ("seen=1", "Basic c2VjcmV0")
        self.send_response_only(200 if is_known else 302)
        self.send_header("Location", self.path)
        if self.path == "/cookie":
            self.send_header("Set-Cookie", "seen=1; Path=/")
        if self.path != "/unrouted":
            self.send_header("Quorate-Router", "1")
        self.end_headers()


def test_the_nodes_program_tells_a_loop_from_a_site_that_waits_for_its_cookie():
    def run(command, given):
        assert "c2VjcmV0" not in command
        return subprocess.check_output(["sh", "-c", command], input=given)

    tunnel = SimpleNamespace(running_node=SimpleNamespace(address="127.0.0.1"), run=run)
    logins = {"": "", "/cookie": "Basic c2VjcmV0", "/unrouted": "", "/other-stack": "Basic c2VjcmV0"}
    routes = {Route("example.com", "web", 80, "shop", path): login for path, login in logins.items()}
    with http_server(RedirectingProxy, HTTPServer) as proxy:
        proxy.logged_in = set()
        loop, cookie, unrouted, other_stack = inside._send(tunnel, proxy.server_port, routes, 30)

    assert (loop, loop.fault) == (302, "redirects endlessly")
    assert inside.is_success(cookie)
    assert unrouted == other_stack == inside.NO_RESPONSE
    assert proxy.logged_in == {"/cookie"}
