"""Compare page loads in Chromium through the generated proxy and router with those through Caddy.

Both serve one application over one simulated link. Each visitor uses a host name of its own, and therefore
starts without connections, TLS sessions or cached files.
"""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from tests.lab.chromium import Browser
from tests.lab.https.stand_in_images import haproxy_rootfs
from tests.lab.router.browsed_site import BALANCER_ADDRESS, BrowsedSite
from tests.lab.router.haproxy_pair import TASK_PORT, HaproxyPair, haproxy_pair
from tests.lab.waiting import eventually

import visitor_link
from page_assets import ASSET_COUNT, PageServer, assets
from pairs import Figure
from quorate.app.routes.labels import Route
from quorate_lab.hosts.namespaces import inside

_ROUNDS = 3
_PAIRS_PER_ROUND = 8
_READING_SECONDS = 30
_SETTLING_SECONDS = 0.5
"""The time for Chromium to finish opening or showing a tab, which must not count as loading."""
_TARGET = 1.05
_CADDY_ADDRESS = "127.0.4.2"
_SERVERS = {"quorate": BALANCER_ADDRESS, "caddy": _CADDY_ADDRESS}
_LINK_ADDRESSES = {"quorate": "127.0.5.1", "caddy": "127.0.5.2"}
_CADDYFILE = """\
{{
    admin off
    auto_https off
    ocsp_stapling off
    servers {{
        protocols h1 h2
    }}
}}
:443 {{
    bind {address}
    tls {certificate} {key}
    encode gzip
    reverse_proxy {task}
}}
"""
_READ_TIMING = """
const [page] = performance.getEntriesByType("navigation");
const isAsset = entry => arguments[0].includes(new URL(entry.name).pathname);
const assets = performance.getEntriesByType("resource").filter(isAsset);
return {
    path: location.pathname,
    seconds: page.loadEventStart / 1000,
    first_byte_seconds: page.responseStart / 1000,
    protocol: page.nextHopProtocol,
    loaded_assets: new Set(assets.filter(entry => entry.responseStatus == 200).map(entry => entry.name)).size,
    transferred_bytes: assets.reduce((sum, entry) => sum + entry.transferSize, page.transferSize),
};
"""


@dataclass(frozen=True)
class _Load:
    """One page load, as the browser has timed it. `seconds` ends at the load event."""

    path: str
    seconds: float
    first_byte_seconds: float
    protocol: str
    loaded_assets: int
    transferred_bytes: int


@dataclass(frozen=True)
class _Visitor:
    """A tab that has finished its first visit at `arrived_at`."""

    server: str
    tab: str
    first_visit: _Load
    arrived_at: float


def figures() -> Iterator[Figure]:
    visits: dict[str, list[_Load]] = {server: [] for server in _SERVERS}
    clicks: dict[str, list[_Load]] = {server: [] for server in _SERVERS}
    with _browser() as browser:
        for server in _SERVERS:
            load = _arrive(browser, server, "warm-up").first_visit
            print(f"pages: {server} speaks {load.protocol}", file=sys.stderr)
        for round_number in range(_ROUNDS):
            for visitor, click in _round(browser, round_number):
                visits[visitor.server].append(visitor.first_visit)
                clicks[visitor.server].append(click)

    def seconds(loads: dict[str, list[_Load]]) -> list[tuple[float, ...]]:
        return [tuple(load.seconds for load in loads[server]) for server in _SERVERS]

    yield Figure("First visit / Caddy with gzip", *seconds(visits), _TARGET)
    yield Figure(f"Click after {_READING_SECONDS} seconds / the same", *seconds(clicks), _TARGET)
    sizes = [tuple(load.transferred_bytes / 1000 for load in visits[server]) for server in _SERVERS]
    yield Figure("Size of a first visit / the same", *sizes, None, "kB")


def _round(browser: Browser, round_number: int) -> Iterator[tuple[_Visitor, _Load]]:
    """Let visitors arrive one after another, and then click. Only one page loads at a time."""
    home = browser.new_tab()
    visitors = []
    for number in range(_PAIRS_PER_ROUND):
        order = sorted(_SERVERS, reverse=number % 2 == 1)
        visitors += [_arrive(browser, server, f"visitor-{round_number}-{number}") for server in order]
    for visitor in visitors:
        yield visitor, _click(browser, visitor)
    for visitor in visitors:
        browser.switch_to(visitor.tab)
        browser.close_tab()
    browser.switch_to(home)


def _arrive(browser: Browser, server: str, name: str) -> _Visitor:
    tab = browser.new_tab()
    time.sleep(_SETTLING_SECONDS)
    browser.visit(f"https://{name}.{server}.test/")
    load = _read_load(browser, "/")
    # TCP, TLS 1.3 and the request take one round trip each.
    if load.first_byte_seconds < 3 * visitor_link.ROUND_TRIP_SECONDS:
        raise RuntimeError(f"a first visit has not paid for its handshakes: {load}")
    return _Visitor(server, tab, load, time.monotonic())


def _click(browser: Browser, visitor: _Visitor) -> _Load:
    browser.switch_to(visitor.tab)
    time.sleep(max(_SETTLING_SECONDS, visitor.arrived_at + _READING_SECONDS - time.monotonic()))
    browser.click("a")
    return _read_load(browser, "/next")


def _read_load(browser: Browser, path: str) -> _Load:
    load = _Load(**browser.run(_READ_TIMING, list(assets())))
    if (load.path, load.loaded_assets) != (path, ASSET_COUNT) or not load.seconds:
        raise RuntimeError(f"expected {path} with {ASSET_COUNT} assets, found {load}")
    return load


@contextmanager
def _browser() -> Iterator[Browser]:
    """Yield a browser that reaches each server over the link, at any name under SERVER.test."""
    assets()  # Fail early if a package is missing.
    with (
        tempfile.TemporaryDirectory() as scratch,
        tempfile.TemporaryDirectory() as root,
        haproxy_pair(haproxy_rootfs(Path(scratch)), Path(root)) as pair,
    ):
        site = BrowsedSite(pair, "web", PageServer)
        _start_quorate(site)
        _start_caddy(pair, site)
        ends = [f"{_LINK_ADDRESSES[server]}={address}" for server, address in _SERVERS.items()]
        _start(pair, [sys.executable, visitor_link.__file__, *ends], _LINK_ADDRESSES["caddy"])
        yield site.start_browser({f"*.{server}.test": address for server, address in _LINK_ADDRESSES.items()})


def _start_quorate(site: BrowsedSite) -> None:
    route = Route("*.quorate.test", "web", TASK_PORT, "shop", compress="assets")
    site.start_ingress([route], http2=True, strict_checks=True)


def _start_caddy(pair: HaproxyPair, site: BrowsedSite) -> None:
    task = f"{pair.tasks['web'][0]}:{TASK_PORT}"
    file = pair.root / "Caddyfile"
    file.write_text(
        _CADDYFILE.format(address=_CADDY_ADDRESS, certificate=site.certificate, key=site.key, task=task)
    )
    _start(pair, ["caddy", "run", "--config", str(file)], _CADDY_ADDRESS)


def _start(pair: HaproxyPair, command: Sequence[str], address: str) -> None:
    """Run a server in the pair's namespace and directory, and wait until it listens on the address."""
    log = pair.root / f"{address}.out"
    variables = {"PATH": os.environ["PATH"], "HOME": str(pair.root)}
    with log.open("w") as output:
        process = subprocess.Popen(
            ["ip", "netns", "exec", pair.namespace, *command], env=variables, stdout=output, stderr=output
        )
    pair.stack.enter_context(process)
    pair.stack.callback(process.kill)

    def listens() -> bool:
        if process.poll() is not None:
            raise RuntimeError(f"{command[0]} has exited:\n{log.read_text()}")
        inside(pair.namespace, partial(socket.create_connection, (address, 443))).close()
        return True

    eventually(listens)
