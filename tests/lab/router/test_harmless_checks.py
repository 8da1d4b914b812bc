"""The HTTP check of `strictChecks` costs an application nothing, even if every path renders a slow page."""

import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pytest

from ..waiting import eventually
from .haproxy_pair import ROUTER_ADDRESS, haproxy_pair
from .strict_site import SerialServer, StrictSite, route, site

__all__ = ["site"]

ROUTERS = [ROUTER_ADDRESS, "127.0.1.3"]


@dataclass(frozen=True)
class Application:
    """Single-threaded tasks with a catch-all page. Visitors request only a path that takes `work_seconds`."""

    name: str
    tasks: int
    page_seconds: float
    work_seconds: float = 0


APPLICATIONS = [
    Application("slow-page", tasks=2, page_seconds=2),
    Application("very-slow-page", tasks=2, page_seconds=25),
    Application("busy-worker", tasks=1, page_seconds=1, work_seconds=0.2),
    Application("busy-workers", tasks=2, page_seconds=1, work_seconds=0.4),
]


def count_slow_requests(site, application, seconds=45, rate=4):
    """Send requests at a constant rate, and count those that fail or take more than a second."""

    def is_slow(number):
        started = time.monotonic()
        method = "GET" if number % 4 else "POST"
        headers = {"Test-Delay": str(application.work_seconds)}
        response = site.pair.request(f"{application.name}.example.com/cheap", headers, method=method)
        return response.status != 200 or time.monotonic() - started > 1

    began = time.monotonic()
    results = []
    with ThreadPoolExecutor(seconds * rate) as pool:
        for number in range(seconds * rate):
            time.sleep(max(0, began + number / rate - time.monotonic()))
            results.append(pool.submit(is_slow, number))
    return sum(result.result() for result in results)


def await_tasks(site, service):
    """Wait until the router uses every task, and its script has seen them."""
    tasks = set(site.pair.tasks[service])
    eventually(lambda: site.visit(f"{service}.example.com").keys() == tasks, 30)
    time.sleep(1)


def test_one_slow_request_moves_no_sticky_visitor_and_working_tasks_get_no_check(site):
    busy, idle = (site.add_task("cart", SerialServer) for _ in range(2))
    pages = [site.add_task("pages", SerialServer, check_seconds=25) for _ in range(2)]
    streams = [site.add_task("streams") for _ in range(2)]
    site.start([route("cart", is_sticky=True), route("pages"), route("streams")])
    for service in ("cart", "pages", "streams"):
        await_tasks(site, service)
    cookie = {"Cookie": site.cookies("cart.example.com")[busy]}

    site.leave_waiting("streams.example.com", 2, {"Test-Pause": "20"})
    site.leave_waiting("cart.example.com", headers=cookie | {"Test-Delay": "11"})
    eventually(site.avoided, 15)

    assert site.visit("cart.example.com", 2).keys() == {idle}
    assert site.visit("cart.example.com", headers=cookie).keys() == {busy}
    assert site.visit("pages.example.com").keys() == set(pages)
    assert not any(site.checks(task) for task in (idle, *pages, *streams))


@pytest.mark.part("ingress")
def test_no_more_requests_are_slow_than_without_the_checks(shipped_haproxy, tmp_path_factory):
    with (
        haproxy_pair(shipped_haproxy, tmp_path_factory.mktemp("strict")) as strict_pair,
        haproxy_pair(shipped_haproxy, tmp_path_factory.mktemp("plain")) as plain_pair,
        ThreadPoolExecutor(2 * len(APPLICATIONS)) as pool,
    ):
        strict, plain = StrictSite(strict_pair), StrictSite(plain_pair)
        for each in (strict, plain):
            for application in APPLICATIONS:
                for _ in range(application.tasks):
                    each.add_task(application.name, SerialServer, application.page_seconds)
            routes = [route(application.name) for application in APPLICATIONS]
            each.start(routes, ROUTERS, strict_checks=each is strict)

        runs = {
            application.name: [
                pool.submit(count_slow_requests, each, application) for each in (strict, plain)
            ]
            for application in APPLICATIONS
        }

        counts = {name: [run.result() for run in pair] for name, pair in runs.items()}
        print("slow requests with and without the checks:", counts)
        assert not any(strict.checks(task) for task in strict_pair.servers)
        assert all(with_checks <= without for with_checks, without in counts.values()), counts


@pytest.mark.part("ingress")
def test_a_slow_check_backs_off_and_a_task_that_freezes_meanwhile_is_avoided(site):
    slow, other = (site.add_task("pages", SerialServer, check_seconds=2) for _ in range(2))
    polled = [site.add_task("polls") for _ in range(2)]
    site.start([route("pages", is_sticky=True), route("polls", path="/api")])
    await_tasks(site, "pages")
    cookie = {"Cookie": site.cookies("pages.example.com")[slow]}
    site.leave_waiting("polls.example.com/api", headers={"Test-Delay": "20"})

    # Each of these requests is slow enough to cause a check, if the script sees it apart from the last one.
    for _ in range(4):
        assert site.pair.request("pages.example.com", cookie | {"Test-Delay": "4"}).seen["task"] == slow
        time.sleep(0.6)

    assert site.checks(slow) == ["pages.example.com/.quorate-check"]
    checks = [check for task in polled for check in site.checks(task)]
    assert checks == ["polls.example.com/api/.quorate-check"]  # A long poll needs only one.
    assert site.avoided().keys().isdisjoint(polled)
    site.freeze(slow)
    site.leave_waiting("pages.example.com", headers=cookie)
    eventually(lambda: slow in site.avoided(), 15)
    assert site.visit("pages.example.com").keys() == {other}


@pytest.mark.part("ingress")
def test_a_long_poll_does_not_make_a_task_look_frozen_after_each_other_request(site):
    tasks = [site.add_task("polls", check_seconds=1) for _ in range(2)]
    site.start([route("polls", is_sticky=True)])
    await_tasks(site, "polls")
    cookie = {"Cookie": site.cookies("polls.example.com")[tasks[0]]}
    site.leave_waiting("polls.example.com", headers=cookie | {"Test-Delay": "20"})
    eventually(lambda: site.checks(tasks[0]), 15)
    time.sleep(2)

    assert site.visit("polls.example.com", 2, cookie) == {tasks[0]: 2}
    time.sleep(9)

    assert not site.avoided() and len(site.checks(tasks[0])) == 1
