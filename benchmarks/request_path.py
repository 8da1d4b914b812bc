"""Compare the generated proxy and router with one plain HAProxy that logs its requests.

Each measurement has its own network namespace, with a DNS server and two tasks that return 1 kB.
"""

from __future__ import annotations

import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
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
from pairs import Figure
from quorate.operations.app.routes import Route
from quorate.operations.app.routes.ingress_specs import IngressService, router_service
from wrk import WrkResult, run_wrk

_RUNS = 3
_SECONDS = 4
_HOST = "www.example.com"
_TASKS = ["127.0.2.1", "127.0.2.2"]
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


def figures() -> Iterator[Figure]:
    with tempfile.TemporaryDirectory() as folder:
        rootfs = haproxy_rootfs(Path(folder))
        runs = [_measure(rootfs) for _ in range(_RUNS)]

    def rates(title: str, ours: str, other: str, bound: float) -> Figure:
        samples = [tuple(run[name].per_second for run in runs) for name in (ours, other)]
        return Figure(title, *samples, bound, "req/s", is_minimum=True)

    # These bounds guard against regressions. Each is 90% of the ratio that version 0.6.0 reached.
    yield rates("GET / one plain HAProxy", "GET", "plain GET", 0.171)
    yield rates("GET on a sticky route / the same", "sticky", "plain GET", 0.171)
    yield rates("GET with `quorate.keepalive` / the same", "keepalive", "plain GET", 0.243)
    yield rates("GET with both labels / the same", "both", "plain GET", 0.27)
    yield rates("POST / the same", "POST", "plain POST", 0.189)
    yield rates("The last of 300 routes / a single route", "last", "GET", 0.8)
    for method in ("GET", "POST"):
        ours = tuple(run[f"{method} latency"].median_ms for run in runs)
        direct = tuple(run["direct latency"].median_ms for run in runs)
        yield Figure(f"Latency of a {method} / a GET without a proxy", ours, direct, None, "ms")


def _measure(rootfs: Path) -> dict[str, WrkResult]:
    route = partial(Route, port=TASK_PORT, stack="shop")
    results = {}
    with _site(rootfs, routes=()) as load:
        results["direct latency"] = load(f"{_TASKS[0]}:{TASK_PORT}", connections=1, seconds=1)
        for method in ("POST", "GET"):
            results[f"plain {method}"] = load(method=method)
    with _site(rootfs, [route(_HOST, "web")]) as load:
        for method in ("GET", "POST"):
            results[method] = load(method=method)
            results[f"{method} latency"] = load(method=method, connections=1, seconds=1)
    with _site(rootfs, [route(_HOST, "web", is_sticky=True)]) as load:
        results["sticky"] = load()
    with _site(rootfs, [route(_HOST, "web", reuses_connections=True)]) as load:
        results["keepalive"] = load()
    with _site(rootfs, [route(_HOST, "web", is_sticky=True, reuses_connections=True)]) as load:
        results["both"] = load()
    # The network of the routed services has about 250 addresses, so services have several hosts.
    others = [route(f"site{number}.example.com", f"site{number // 10}") for number in range(299)]
    with _site(rootfs, [*others, route(_HOST, "web")]) as load:
        results["last"] = load()
    return results


@contextmanager
def _site(rootfs: Path, routes: Sequence[Route]) -> Iterator[Callable[..., WrkResult]]:
    """Start the proxy and the router, or without routes the baseline. Yield a function that loads them."""
    with tempfile.TemporaryDirectory() as root, haproxy_pair(rootfs, Path(root)) as pair:
        pair.tasks.update({route.service: _TASKS for route in routes})
        start = partial(pair.start, changes=())
        start(_haproxy("application", _APPLICATION), "")
        if routes:
            proxy = proxy_service(http2=True, strict_checks=True)
            start(router_service("", routes, strict_checks=True), ROUTER_ADDRESS)
            start(proxy, PROXY_ADDRESS)
        else:
            start(_haproxy("plain", _PLAIN), PROXY_ADDRESS)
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
