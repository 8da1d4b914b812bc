"""Compare the generated proxy and router with the previous release's, and with one plain HAProxy.

Each site has its own network namespace, with a DNS server and two tasks that return 1 kB.
"""

from __future__ import annotations

import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from tests.lab.https.stand_in_images import haproxy_rootfs
from tests.lab.router.haproxy_pair import (
    PROXY_ADDRESS,
    ROUTER_ADDRESS,
    TASK_PORT,
    HaproxyPair,
    haproxy_pair,
    proxy_service,
)

from lab_swarm import until
from pairs import Figure, paired
from quorate.app.routes.ingress_specs import IngressService, router_service
from quorate.app.routes.labels import Route
from released_ingress import VERSION, ReleasedIngress, ReleasedService, RouteKeys
from wrk import WrkResult, run_wrk

_SECONDS = 2
_HOST = "www.example.com"
_TASKS = ["127.0.2.1", "127.0.2.2"]
_ROUTE = {"host": _HOST, "service": "web", "port": TASK_PORT, "stack": "shop"}
_STICKY = {"is_sticky": True}
_KEEPALIVE = {"reuses_connections": True}
# The network of the routed services has about 250 addresses, so services have several hosts.
_MANY_ROUTES = [
    *(
        _ROUTE | {"host": f"site{number}.example.com", "service": f"site{number // 10}"}
        for number in range(299)
    ),
    _ROUTE,
]
_DEFAULTS = """\
global
    maxconn 1000
defaults
    mode http
    timeout connect 1s
    timeout client 60s
    timeout server 60s
"""
_APPLICATION = f"""{_DEFAULTS}
frontend application
    bind :{TASK_PORT}
    http-request return status 200 content-type text/plain string {"x" * 1000}
"""
_PLAIN = f"""{_DEFAULTS}
listen plain
    bind :8080
    log stdout format raw local0
    option httplog
    server first {_TASKS[0]}:{TASK_PORT}
    server second {_TASKS[1]}:{TASK_PORT}
"""


_Load = Callable[..., WrkResult]
_Services = tuple[IngressService | ReleasedService, ...]
"""The proxy, and then its router if it has one."""


def figures() -> Iterator[Figure]:
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryDirectory() as source:
        rootfs = haproxy_rootfs(Path(folder))
        yield from _regressions(rootfs, ReleasedIngress(Path(source)))
        yield from _costs(rootfs)


def _regressions(rootfs: Path, release: ReleasedIngress) -> Iterator[Figure]:
    cases = [
        ("GET", "GET", [_ROUTE]),
        ("GET on a sticky route", "GET", [_ROUTE | _STICKY]),
        ("GET with `quorate.keepalive`", "GET", [_ROUTE | _KEEPALIVE]),
        ("GET with both labels", "GET", [_ROUTE | _STICKY | _KEEPALIVE]),
        ("POST", "POST", [_ROUTE]),
        ("The last of 300 routes", "GET", _MANY_ROUTES),
    ]
    for title, method, routes in cases:
        with (
            _site(rootfs, _current(routes), routes) as ours,
            _site(rootfs, release.services(routes), routes) as released,
        ):
            yield _rates(f"{title} / {VERSION}", 0.95, ours, released, method, runs=10)


def _costs(rootfs: Path) -> Iterator[Figure]:
    with _site(rootfs, _current([_ROUTE]), [_ROUTE]) as single:
        with _site(rootfs, _current(_MANY_ROUTES), _MANY_ROUTES) as many:
            yield _rates("The last of 300 routes / a single route", 0.8, many, single, "GET")
        with _site(rootfs, (_haproxy("plain", _PLAIN),), []) as plain:
            for method in ("GET", "POST"):
                yield _rates(f"{method} / one plain HAProxy", None, single, plain, method)
        direct = partial(_latency, single, address=f"{_TASKS[0]}:{TASK_PORT}")
        for method in ("GET", "POST"):
            title = f"Latency of a {method} / a GET without a proxy"
            yield replace(paired(title, None, partial(_latency, single, method=method), direct, 3), unit="ms")


def _rates(
    title: str, bound: float | None, ours: _Load, other: _Load, method: str, *, runs: int = 5
) -> Figure:
    def rate(load: _Load) -> float:
        return load(method=method).per_second

    figure = paired(title, bound, partial(rate, ours), partial(rate, other), runs)
    return replace(figure, unit="req/s", is_minimum=True)


def _latency(load: _Load, **options: object) -> float:
    return load(connections=1, seconds=1, **options).median_ms


def _current(routes: Sequence[RouteKeys]) -> _Services:
    router = router_service("", [Route(**keys) for keys in routes], strict_checks=True)
    return proxy_service(http2=True, strict_checks=True), router


@contextmanager
def _site(rootfs: Path, services: _Services, routes: Sequence[RouteKeys]) -> Iterator[_Load]:
    """Start the services in front of the tasks. Yield a function that loads them."""
    with tempfile.TemporaryDirectory() as root, haproxy_pair(rootfs, Path(root)) as pair:
        pair.tasks.update({route["service"]: _TASKS for route in routes})
        start = partial(pair.start, changes=())
        start(_haproxy("application", _APPLICATION), "")
        proxy, *routers = services
        for router in routers:
            start(router, ROUTER_ADDRESS)
        start(proxy, PROXY_ADDRESS)
        until(partial(_responds, pair))
        time.sleep(1)  # The router resolves its other routes.
        headers = [f"Host: {_HOST}"]
        if cookie := pair.request(_HOST).headers["Set-Cookie"]:
            headers.append(f"Cookie: {cookie.partition(';')[0]}")

        def load(
            address: str = f"{PROXY_ADDRESS}:8080", seconds: int = _SECONDS, **options: object
        ) -> WrkResult:
            inside = ["ip", "netns", "exec", pair.namespace]
            return run_wrk(inside, f"http://{address}/", seconds=seconds, headers=headers, **options)

        yield load


def _haproxy(name: str, configuration: str) -> IngressService:
    return IngressService(name, "", {f"{name}.cfg": configuration}, {"Env": []})


def _responds(pair: HaproxyPair) -> bool:
    with suppress(ConnectionRefusedError):
        return pair.request(_HOST).status == 200
    return False
