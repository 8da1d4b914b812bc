"""Chromium opens tabs that each hold an event stream, through the packaged proxy and router."""

import json
import time
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler
from itertools import count
from urllib.error import HTTPError

import pytest

from quorate.app.routes.labels import Route

from ..waiting import eventually
from .browsed_site import BALANCER_ADDRESS, BrowsedSite
from .haproxy_pair import TASK_PORT, haproxy_pair

pytestmark = pytest.mark.slow

HOST = "shop.test"
PAGE = b"""<!doctype html><link rel="icon" href="data:,">
<script>var events = 0; new EventSource("/events").onmessage = () => events++;</script>"""


class EventPage(BaseHTTPRequestHandler):
    """Serves a page that counts the events of an endless stream."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        is_stream = self.path == "/events"
        self.send_response_only(200)
        self.send_header("Content-Type", "text/event-stream" if is_stream else "text/html")
        self.send_header("Cache-Control", "no-store")
        self.send_header("Connection", "close")
        self.end_headers()
        if not is_stream:
            self.wfile.write(PAGE)
            return
        with suppress(ConnectionError):
            for number in count():
                self.wfile.write(f"data: {number}\n\n".encode())
                time.sleep(0.1)


@contextmanager
def browsing(haproxy_image, folder, *, http2):
    with haproxy_pair(haproxy_image, folder) as pair:
        site = BrowsedSite(pair, "web", EventPage)
        site.start_ingress([Route(HOST, "web", TASK_PORT, "shop")], http2=http2)
        yield site.start_browser({HOST: BALANCER_ADDRESS})


def open_tab(browser):
    """Load the page in a new tab, and return the tab once its stream is open."""
    tab = browser.new_tab()
    browser.visit(f"https://{HOST}/")
    await_event(browser)
    return tab


def await_event(browser):
    before = browser.run("return events")
    eventually(lambda: browser.run("return events") > before)


def protocol(browser):
    return browser.run("return performance.getEntriesByType('navigation')[0].nextHopProtocol")


def test_with_http2_eight_tabs_load_and_all_keep_receiving_events(haproxy_image, tmp_path):
    with browsing(haproxy_image, tmp_path, http2=True) as browser:
        tabs = [open_tab(browser) for _ in range(8)]

        for tab in tabs:
            browser.switch_to(tab)
            assert protocol(browser) == "h2"
            await_event(browser)


def test_without_http2_the_seventh_tab_loads_only_after_another_is_closed(haproxy_image, tmp_path):
    with browsing(haproxy_image, tmp_path, http2=False) as browser:
        tabs = [open_tab(browser) for _ in range(6)]
        assert protocol(browser) == "http/1.1"

        seventh = browser.new_tab()
        browser.command("POST", "/timeouts", {"pageLoad": 3000})
        with pytest.raises(HTTPError) as failure:
            browser.visit(f"https://{HOST}/")
        assert json.load(failure.value)["value"]["error"] == "timeout"

        browser.command("POST", "/timeouts", {"pageLoad": 30_000})
        browser.switch_to(tabs[0])
        browser.close_tab()
        browser.switch_to(seventh)
        browser.visit(f"https://{HOST}/")
        await_event(browser)
