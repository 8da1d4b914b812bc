"""A page that Chromium has loaded over HTTP/2 opens a WebSocket, through the packaged proxy and router."""

import base64
import hashlib
from http.server import BaseHTTPRequestHandler

import pytest

from quorate.app.routes.labels import Route

from ..waiting import eventually
from .browsed_site import BALANCER_ADDRESS, BrowsedSite
from .haproxy_pair import TASK_PORT, haproxy_pair

pytestmark = pytest.mark.slow

HOST = "shop.test"
PAGE = f"""<!doctype html><link rel="icon" href="data:,"><script>
var reply = null, socket = new WebSocket("wss://{HOST}/socket");
socket.onopen = () => socket.send("hi");
socket.onmessage = event => reply = event.data;
</script>""".encode()
ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"  # RFC 6455


class EchoPage(BaseHTTPRequestHandler):
    """Serves the page, and returns a WebSocket's first message of two bytes."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.close_connection = True
        if self.path != "/socket":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n" + PAGE)
            return
        key = self.headers["Sec-WebSocket-Key"] + ACCEPT_SUFFIX
        digest = hashlib.sha1(key.encode(), usedforsecurity=False).digest()
        self.send_response_only(101)
        self.send_header("Connection", "Upgrade")
        self.send_header("Upgrade", "websocket")
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(digest).decode())
        self.end_headers()
        frame = self.rfile.read(8)
        mask, message = frame[2:4], frame[6:]
        self.wfile.write(b"\x81\x02" + bytes(a ^ b for a, b in zip(mask, message, strict=True)))


def test_a_page_over_http2_can_use_a_websocket(haproxy_image, tmp_path):
    with haproxy_pair(haproxy_image, tmp_path) as pair:
        site = BrowsedSite(pair, "web", EchoPage)
        site.start_ingress([Route(HOST, "web", TASK_PORT, "shop", compress="all")], http2=True)
        browser = site.start_browser({HOST: BALANCER_ADDRESS})

        browser.visit(f"https://{HOST}/")

        assert browser.run("return performance.getEntriesByType('navigation')[0].nextHopProtocol") == "h2"
        assert eventually(lambda: browser.run("return reply"), 30) == "hi"
