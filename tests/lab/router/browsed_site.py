"""The packaged proxy and router behind a TLS listener, and Chromium, in one network namespace.

The namespace has only a loopback interface, so no program in it can reach another host.
"""

from __future__ import annotations

import base64
import hashlib
import socketserver
from collections.abc import Mapping, Sequence
from contextlib import closing
from http.server import BaseHTTPRequestHandler

from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from quorate.app.routes.ingress_specs import IngressService, router_service
from quorate.app.routes.labels import Route

from ...certificates import self_signed
from ..chromium import Browser, chromedriver
from ..waiting import eventually
from .haproxy_pair import PROXY_ADDRESS, ROUTER_ADDRESS, HaproxyPair, proxy_service

BALANCER_ADDRESS = "127.0.4.1"
_DRIVER_PORT = 9515
# Like a Network Load Balancer, this negotiates a protocol and forwards the decrypted bytes unchanged.
_BALANCER = """\
global
    maxconn 500
listen balancer
    mode tcp
    bind {address}:443 ssl crt /etc/haproxy/balancer.pem {alpn}
    timeout connect 1s
    timeout client 350s
    timeout server 350s
    server proxy {proxy}:8080
"""


class _Application(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 128  # Over HTTP/2, all requests of a page arrive at once.


class BrowsedSite:
    """One task and a certificate. The pair stops everything that this starts."""

    def __init__(self, pair: HaproxyPair, service: str, handler: type[BaseHTTPRequestHandler]) -> None:
        self._pair = pair
        self.certificate, self.key = self_signed(pair.root, BALANCER_ADDRESS)
        pair.add_task(service, kind=_Application, handler=handler)

    def start_ingress(self, routes: Sequence[Route], *, http2: bool, strict_checks: bool = False) -> None:
        """Start the router, the proxy and the load balancer. Return once the first route responds."""
        self._pair.start(self._balancer(http2=http2), BALANCER_ADDRESS, changes=())
        self._pair.start(router_service("", routes, strict_checks=strict_checks), ROUTER_ADDRESS, changes=())
        self._pair.start(proxy_service(http2=http2, strict_checks=strict_checks), PROXY_ADDRESS, changes=())
        eventually(lambda: self._responds(routes[0].host))

    def start_browser(self, addresses: Mapping[str, str]) -> Browser:
        """Start a browser that trusts the certificate, and resolves only these host name patterns."""
        rules = [f"MAP {pattern} {address}" for pattern, address in addresses.items()]
        resolver = f"--host-resolver-rules={','.join(rules)},MAP * ~NOTFOUND"
        # With --ignore-certificate-errors, Chromium would cache nothing.
        trust = f"--ignore-certificate-errors-spki-list={self._public_key_hash()}"
        stack = self._pair.stack
        driver = stack.enter_context(chromedriver(_DRIVER_PORT, self._pair.namespace))
        return stack.enter_context(closing(Browser(driver, self._pair.root / "profile", resolver, trust)))

    def _balancer(self, *, http2: bool) -> IngressService:
        alpn = "alpn h2,http/1.1,http/1.0" if http2 else ""
        files = {
            "balancer.cfg": _BALANCER.format(address=BALANCER_ADDRESS, alpn=alpn, proxy=PROXY_ADDRESS),
            "balancer.pem": self.certificate.read_text() + self.key.read_text(),
        }
        return IngressService("balancer", "", files, {"Env": []})

    def _responds(self, host: str) -> bool:
        return self._pair.request(host.replace("*", "any")).status == 200

    def _public_key_hash(self) -> str:
        key = x509.load_pem_x509_certificate(self.certificate.read_bytes()).public_key()
        digest = hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).digest()
        return base64.b64encode(digest).decode()
