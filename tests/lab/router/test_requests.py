"""Requests through the real proxy and router, without engines."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import product

import pytest

from quorate.app.routes.ingress_specs import router_service
from quorate.app.routes.labels import Route
from quorate.contract.request_log import ERROR_PATTERN, read_request
from quorate_lab.cloud.metric_filters import matches

from ..waiting import eventually
from .haproxy_pair import (
    PROXY_ADDRESS,
    ROUTER_ADDRESS,
    SMALLER_LIMITS,
    TASK_PORT,
    haproxy_pair,
    proxy_service,
)

VISITOR, FORGED = "127.0.3.1", "203.0.113.66"
CDN_NETWORKS = ["2001:db8::/32", *(f"127.1.{number}.0/24" for number in range(200))]
ROUTES = [
    Route("example.com", "web", TASK_PORT, "shop"),
    Route("example.com", "api", TASK_PORT, "shop", "/api", 30),
    Route("example.com", "hasty", TASK_PORT, "shop", "/api/v2", 1),
    Route("example.com", "stopped", TASK_PORT, "shop", "/stopped"),
    Route("example.com", "new", TASK_PORT, "shop", "/new", is_pending=True),
    Route("example.com", "api", TASK_PORT, "shop", "/new/api"),
    Route("only.example.com", "api", TASK_PORT, "shop", "/api"),
    Route("only.example.com", "new", TASK_PORT, "shop", "/api/new", is_pending=True),
    Route("next.example.com", "new", TASK_PORT, "shop", is_pending=True),
    Route("*.example.com", "new", TASK_PORT, "other", "/new", is_pending=True),
    Route("*.example.com", "tenants", TASK_PORT, "other"),
    Route("sticky.example.com", "cart", TASK_PORT, "shop", is_sticky=True),
    Route("sticky.example.com", "api", TASK_PORT, "shop", "/api", is_sticky=True),
]


@pytest.fixture(scope="module")
def pair(haproxy_image, tmp_path_factory):
    with haproxy_pair(haproxy_image, tmp_path_factory.mktemp("haproxy")) as pair:
        for service in ("web", "web", "web", "api", "hasty", "tenants", "cart", "cart", "cart"):
            pair.add_task(service)
        pair.router = pair.start(router_service("", ROUTES), ROUTER_ADDRESS)
        pair.start(proxy_service(trusted_proxies=CDN_NETWORKS), PROXY_ADDRESS)
        eventually(lambda: destination(pair, "example.com") == "web", 30)
        yield pair


def destination(pair, url, headers=None):
    with suppress(ConnectionRefusedError):
        response = pair.request(url, headers)
        return response.seen.get("service", response.status)


def test_the_longest_path_wins_and_a_wildcard_gets_the_other_names(pair):
    expected = {
        "Example.com.:443/": "web",
        "example.com/api": "api",
        "example.com/api?a=b": "api",
        "example.com/api/": "api",
        "example.com/apix": "web",
        "example.com/x/api": "web",
        "example.com/api/v2/a": "hasty",
        "example.com/api/v22": "api",
        "only.example.com/api": "api",
        "only.example.com/": 404,
        "acme.example.com/api": "tenants",
        "a.b.example.com/": 404,
        "notexample.com/": 404,
        "retry-once/": 404,
        "example.com.evil.test/": 404,
        "host/a.example.com/": 404,
    }
    backend, _ = re.findall(r"backend (hasty\S+)", router_service("", ROUTES).files["router.cfg"])
    assert {url: destination(pair, url, {"Quorate-Route": backend}) for url in expected} == expected
    assert pair.request("example.com/api/a?b", method="POST").seen["path"] == "/api/a?b"
    assert destination(pair, "example.com/admin", {"Host": "example.com/api"}) in (400, 404)


def test_a_new_path_stays_with_the_old_service_until_it_has_a_task(pair):
    moving = {
        "example.com/new": "web",
        "only.example.com/api/new": "api",
        "next.example.com": "tenants",
        "acme.example.com/new": "tenants",
    }
    staying = {"example.com/new/api": "api", "only.example.com/new": 404, "sticky.example.com/new": "cart"}
    assert {url: destination(pair, url) for url in moving} == moving
    verified = pair.request("example.com/new", {"Quorate-Verify": "1"})
    assert (verified.status, "quorate-router" in verified.headers) == (503, True)
    pair.add_task("new")
    eventually(lambda: {destination(pair, url) for url in moving} == {"new"}, 30)
    assert {url: destination(pair, url) for url in staying} == staying


def test_each_route_has_its_own_timeout(pair):
    assert destination(pair, "example.com/api/v2/slow", {"Test-Delay": "3"}) == 504
    assert pair.received.count("/api/v2/slow") == 1
    assert destination(pair, "example.com/api", {"Test-Delay": "1.5", "Test-Pause": "1.5"}) == "api"


@pytest.mark.parametrize(
    ("method", "drops", "expected"), [("GET", 1, (200, 2)), ("GET", 99, (502, 2)), ("POST", 1, (502, 1))]
)
def test_only_a_safe_request_is_sent_again_and_only_once(pair, method, drops, expected):
    path = f"/{method}/{drops}"
    response = pair.request(f"example.com{path}", {"Test-Drops": drops}, method=method)
    assert (response.status, pair.received.count(path)) == expected


def test_headers_of_64_kb_pass_in_both_directions(pair):
    cookie = "a" * 65_000
    response = pair.request("example.com", {"Cookie": cookie, "Test-Cookies": 16})
    assert response.seen["headers"]["cookie"] == cookie
    assert len(response.headers.get_all("Set-Cookie")) == 16


def test_no_spelling_of_a_forwarding_header_reaches_the_task(pair):
    names = [
        "Forwarded",
        "X{}Forwarded{}For",
        "X{}FORWARDED{}Host",
        "X{}Real{}IP",
        "Client{}IP",
        "True{}Client{}IP",
    ]
    for name, separators in product(names, product("-_.~", repeat=2)):
        response = pair.request("example.com", {name.format(*separators): FORGED, "api_key": "kept"})
        if response.status != 400 or set(separators) <= set("-_"):
            headers = response.seen["headers"]
            assert FORGED not in headers.values()
            assert (headers["x-forwarded-for"], headers["api_key"]) == (VISITOR, "kept")


@pytest.mark.parametrize(
    ("source", "header", "expected"),
    [
        ("127.1.199.1", f"{FORGED}, 198.51.100.7", "198.51.100.7"),
        ("127.1.199.1", f"{FORGED}, 2001:db8::7", "2001:db8::7"),
        ("127.1.199.1", f"{FORGED}, unknown", "127.1.199.1"),
        (VISITOR, f"{FORGED}, 127.1.199.1", VISITOR),
    ],
)
def test_only_a_trusted_proxy_can_name_the_visitor(pair, source, header, expected):
    of_cdn = {"cf-connecting-ip", "cf-connecting-ipv6", "cloudfront-viewer-address", "x-azure-clientip"}
    sent = {"X-Forwarded-For": header, "True-Client-IP": FORGED, **dict.fromkeys(of_cdn, "198.51.100.7")}
    headers = pair.request("example.com", sent, source=source).seen["headers"]
    assert headers["x-forwarded-for"] == headers["true-client-ip"] == expected
    assert of_cdn & headers.keys() == (set() if source == VISITOR else of_cdn)


def first_visit(pair, url="sticky.example.com", cookie=""):
    """Return the cookie that the router assigns, and the task that it stands for."""
    response = pair.request(url, {"Cookie": cookie}, method="POST")
    assert response.status == 200
    return response.headers["Set-Cookie"].partition(";")[0], response.seen["task"]


def visited_tasks(pair, cookie):
    methods = ["GET", "POST"] * 5
    responses = [pair.request("sticky.example.com", {"Cookie": cookie}, method=method) for method in methods]
    return {response.seen["task"] for response in responses}


def replace_router(pair, **options):
    pair.router.terminate()
    pair.router.wait()
    pair.router = pair.start(router_service("", ROUTES), ROUTER_ADDRESS, **options)
    eventually(lambda: destination(pair, "sticky.example.com") == "cart", 30)


def test_visitors_are_spread_and_keep_their_tasks_through_another_router(pair):
    visitors = dict(first_visit(pair) for _ in range(9))
    assert sorted(visitors.values()) == sorted(pair.tasks["cart"])
    pair.tasks["cart"].reverse()  # Docker's DNS shuffles its answers.
    replace_router(pair)
    for cookie, task in visitors.items():
        assert visited_tasks(pair, cookie) == {task}


def test_the_cookie_cannot_be_derived_from_an_address_without_the_key(pair):
    attributes = "path=/; HttpOnly; Secure; SameSite=None"
    cookie = pair.request("sticky.example.com/api").headers["Set-Cookie"]
    assert re.fullmatch(rf"quorate-\w{{8}}=\w{{16}}; {attributes}", cookie)
    replace_router(pair, cookie_key="another")
    other = pair.request("sticky.example.com/api").headers["Set-Cookie"]
    replace_router(pair)
    assert other != cookie


def test_each_sticky_service_has_its_own_cookie_and_does_not_see_it(pair):
    cart, _ = first_visit(pair)
    api, _ = first_visit(pair, "sticky.example.com/api")
    assert cart.partition("=")[0] != api.partition("=")[0]
    assert pair.request("sticky.example.com", {"Cookie": f"a=b; {cart}"}).seen["headers"]["cookie"] == "a=b"
    assert "Set-Cookie" not in pair.request("example.com").headers


@pytest.mark.parametrize("status", [200, 302])
@pytest.mark.parametrize(
    ("own", "expected"),
    [
        ({}, {"private"}),
        ({"Cache-Control": "no-store", "Set-Cookie": "a=b"}, {"private", "no-store"}),
        ({"Cache-Control": "Public, max-age=60, s-maxage=600"}, {"private", "max-age=60"}),
        ({"CDN-Cache-Control": "max-age=60", "Surrogate-Control": "max-age=60"}, {"private"}),
    ],
)
def test_only_the_response_that_sets_the_cookie_is_kept_from_shared_caches(pair, status, own, expected):
    headers = {"Test-Status": status, "Test-Headers": json.dumps(own)}
    first = pair.request("sticky.example.com", headers).headers
    directives = ", ".join(value for name, value in first.items() if name.endswith("-control"))
    assert set(re.split(", ?", directives)) == expected

    cookie, _ = first_visit(pair)
    later = pair.request("sticky.example.com", {**headers, "Cookie": cookie}).headers
    for name in ("Cache-Control", "Set-Cookie", *own):
        assert later.get_all(name, [None]) == [own.get(name)]


def test_a_visitor_moves_once_when_the_task_stops_and_its_successor_gets_a_cookie(pair):
    cookie, stopped = first_visit(pair)
    pair.servers[stopped].shutdown()
    pair.servers[stopped].server_close()

    cookie, task = first_visit(pair, cookie=cookie)

    pair.tasks["cart"].remove(stopped)
    pair.add_task("cart")
    successor = pair.tasks["cart"][-1]
    eventually(lambda: successor in visited_tasks(pair, ""), 30)
    assert visited_tasks(pair, cookie) == {task}
    cookies = {task: cookie for cookie, task in (first_visit(pair) for _ in range(9))}
    assert visited_tasks(pair, cookies[successor]) == {successor}


def test_during_a_release_a_pages_assets_come_from_the_task_that_served_it(pair):
    old_cookie, old = first_visit(pair)
    pair.add_task("cart")
    new = pair.tasks["cart"][-1]
    eventually(lambda: new in visited_tasks(pair, ""), 30)

    pages = {old_cookie: old} | dict(first_visit(pair) for _ in range(12))

    assert {old, new} <= set(pages.values())
    for cookie, task in pages.items():
        assets = [pair.request("sticky.example.com/style.css", {"Cookie": cookie}) for _ in range(4)]
        assert {asset.seen["task"] for asset in assets} == {task}


def logged(pair, path, headers=None):
    """Send a request, and return its only log line."""
    pair.request(f"example.com{path}?token=secret", headers)
    (line,) = eventually(lambda: [line for line in pair.log() if f" {path}?" in line], 30)
    assert "secret" not in "".join(pair.log())
    return line


@pytest.mark.parametrize(
    ("path", "headers", "expected"),
    [
        ("/api/fine", {}, (200, "api", False)),
        ("/500", {"Test-Status": 404}, (404, "web", False)),
        ("/broken", {"Test-Status": 500}, (500, "web", True)),
        ("/crash", {"Test-Drops": 9}, (502, "web", True)),
        ("/stopped", {}, (503, "stopped", True)),
        ("/stranger", {"Host": "example.org"}, (404, "-", False)),
    ],
)
def test_each_request_is_logged_once_and_only_5xx_counts_for_the_alarm(pair, path, headers, expected):
    line = logged(pair, path, headers)
    request = read_request(line)
    assert (request.status, request.service, matches(ERROR_PATTERN, line), request.path) == (*expected, path)


def test_without_a_router_the_proxys_line_counts_for_the_alarm(pair):
    pair.router.terminate()
    pair.router.wait()
    try:
        assert matches(ERROR_PATTERN, logged(pair, "/no-router"))
    finally:
        pair.router = pair.start(router_service("", ROUTES), ROUTER_ADDRESS)
        eventually(lambda: destination(pair, "example.com") == "web", 30)


@pytest.mark.parametrize("loses_acknowledgment", [False, True])
def test_a_request_ends_when_the_routers_node_fails_after_receiving_it(pair, loses_acknowledgment):
    if loses_acknowledgment:
        after_handshake = ["-s", ROUTER_ADDRESS, "-p", "tcp", "--tcp-flags", "SYN", "NONE"]
        pair.iptables("-A", "INPUT", *after_handshake, "-j", "DROP")
    pair.received.clear()
    with ThreadPoolExecutor() as pool:
        response = pool.submit(pair.request, "example.com/api/lost", {"Test-Delay": 5}, method="POST")
        eventually(lambda: "/api/lost" in pair.received, 30)
        try:
            for side in ("-s", "-d"):
                pair.iptables("-A", "INPUT", side, ROUTER_ADDRESS, "-j", "DROP")
            assert response.result().status == 502
        finally:
            pair.iptables("-F")
    eventually(lambda: pair.request("example.com", method="POST").status == 200, 30)
    eventually(lambda: destination(pair, "example.com") == "web", 30)


@pytest.mark.parametrize(
    ("first", "second", "server"),
    [("GET", "POST", '"ipv4@tasks.${ROUTER}:8080"'), ("POST", "GET", '"tasks.${ROUTER}:8080"')],
    ids=["GET", "POST"],
)
def test_a_router_that_has_served_one_method_serves_the_other(haproxy_image, tmp_path, first, second, server):
    notices_sooner = (server, f"{server} downinter 10ms")
    with haproxy_pair(haproxy_image, tmp_path) as pair:
        pair.add_task("web")
        pair.start(proxy_service(), PROXY_ADDRESS, changes=[*SMALLER_LIMITS, notices_sooner])
        eventually(lambda: sum("/router1 is DOWN" in line for line in pair.log()) >= 2, 30)
        pair.start(router_service("", ROUTES[:1]), ROUTER_ADDRESS)

        eventually(lambda: pair.request("example.org", method=first).status == 404, 30)

        assert pair.request("example.org", method=second).status == 404
