"""Visitors without cookies, who load a site's page with its assets, or upload slowly."""

import re
import ssl
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection

from quorate_lab.outside.outside_client import OutsideClient

from ..https.trust import trust_certificate
from ..waiting import eventually

UPLOAD_SECONDS = 15


class PageVisitors:
    """Each request has its own connection, so it may reach any task."""

    def __init__(self, developer):
        self.host = f"{developer.stack}.example.com"
        self.client = OutsideClient(developer.lab.names)
        self.address = eventually(lambda: self.client.resolve(self.host))[0]
        _, certificate = trust_certificate(developer.lab, developer.root.parent)
        self._tls = ssl.create_default_context(cafile=certificate)
        self._tls.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN

    def request(self, path, method="GET", body=None, headers=()):
        """Return the status and the text of the response."""
        with closing(HTTPConnection(self.host)) as connection:
            plain = self.client.connect(self.address, 443, timeout=60)
            connection.sock = self._tls.wrap_socket(plain, server_hostname=self.host)
            connection.request(method, path, body, dict(headers))
            response = connection.getresponse()
            return response.status, response.read().decode(errors="replace")

    def load_page(self):
        """Return the paths of the page's scripts and stylesheets, all of which must load."""
        status, page = self.request("/")
        assets = tuple(re.findall(r'(?:src|href)="(/[^"]+\.(?:js|css))"', page))
        assert status == 200 and assets, page
        for path in assets:
            assert self.request(path)[0] == 200, path
        return assets

    def upload(self):
        def pieces():
            for _ in range(UPLOAD_SECONDS):
                time.sleep(1)
                yield b"x"

        headers = {"Content-Length": UPLOAD_SECONDS, "Content-Type": "text/plain"}
        response = self.request("/upload", "POST", pieces(), headers)
        assert response == (200, str(UPLOAD_SECONDS)), response


@contextmanager
def repeating(visit, seconds):
    """Start a visit at this interval. None may fail. After the block, the list has their results."""
    visits, results = [], []
    has_ended = threading.Event()

    def start_visits():
        while not has_ended.wait(seconds):
            visits.append((time.strftime("%T", time.gmtime()), pool.submit(visit)))

    with ThreadPoolExecutor(max_workers=32) as pool:
        starter = pool.submit(start_visits)
        try:
            yield results
        finally:
            has_ended.set()
            starter.result()
    failures = [f"started at {at}: {own.exception()!r:.200}" for at, own in visits if own.exception()]
    print(f"{visit.__name__}: {len(failures)} of {len(visits)} failed")
    assert visits and not failures, "\n".join(failures)
    results += [own.result() for _, own in visits]
