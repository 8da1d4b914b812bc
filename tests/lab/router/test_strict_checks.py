"""With `strictChecks`, the real proxy and router avoid a frozen task and a peer that loses packets."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from quorate.app.routes.ingress_specs import PROXY, ROUTER
from quorate.app.routes.labels import Route

from ..waiting import eventually
from .haproxy_pair import PROXY_ADDRESS, ROUTER_ADDRESS, TASK_PORT
from .strict_site import SerialServer, route, site

__all__ = ["site"]

SECOND_ROUTER = "127.0.1.3"
OTHER_PROXIES = ["127.0.4.1", "127.0.4.2"]


def tasks_of_next_seconds(site):
    """Return every task and failure status that a constant stream of requests meets."""
    deadline = time.monotonic() + 3
    seen = set()
    while time.monotonic() < deadline:
        seen.update(site.visit("web.example.com", 2))
    return seen


def test_a_frozen_task_loses_new_visitors_and_after_the_timeout_its_sticky_ones(site):
    frozen, *working = (site.add_task("cart") for _ in range(3))
    only = site.add_task("tenants")
    routes = [
        route("cart", is_sticky=True, timeout=12),
        route("cart", path="/second-backend", timeout=5),
        Route("*.example.com", "tenants", TASK_PORT, "shop", "/api"),
    ]
    site.start(routes)
    cookie = {"Cookie": site.cookies("cart.example.com")[frozen]}
    time.sleep(1)

    site.freeze(frozen)
    site.freeze(only)
    site.leave_waiting("cart.example.com", headers=cookie)
    site.leave_waiting("tenant.example.com/api")
    eventually(site.avoided, 15)

    assert site.visit("cart.example.com").keys() <= set(working)
    assert site.visit("cart.example.com/second-backend").keys() == set(working)
    eventually(lambda: any("is going DOWN for maintenance" in line for line in site.pair.log()), 15)
    time.sleep(0.5)
    assert site.visit("cart.example.com", headers=cookie).keys() <= set(working)
    site.thaw(frozen)
    eventually(lambda: site.visit("cart.example.com", headers=cookie).keys() == {frozen}, 10)
    assert site.avoided() == {frozen: "no-response"}  # A service's only task stays in use.
    assert site.checks(frozen) == ["cart.example.com/.quorate-check"]
    assert [site.checks(task) for task in (*working, only)] == [[], [], []]


def test_lossy_peers_are_avoided_until_they_recover_unless_most_are_lossy(site):
    lossy, *clean = (site.add_task("web") for _ in range(3))
    most = [site.add_task("api") for _ in range(3)]
    site.start([route("web"), route("api")], [ROUTER_ADDRESS, SECOND_ROUTER])
    site.start_health(OTHER_PROXIES)

    site.lose_packets([lossy, *most[:2], SECOND_ROUTER, *OTHER_PROXIES])
    eventually(lambda: site.avoided().keys() >= {lossy, SECOND_ROUTER, PROXY_ADDRESS}, 60)
    eventually(lambda: site.count_avoiding(lossy) == 2, 60)
    assert site.visit("web.example.com").keys() == set(clean)
    assert not site.is_node_healthy()
    # Once both count as lossy, they outnumber the third.
    eventually(lambda: site.visit("api.example.com").keys() == set(most), 60)

    site.lose_packets(OTHER_PROXIES[:1])
    eventually(lambda: site.visit("web.example.com").keys() == {lossy, *clean}, 60)
    eventually(site.is_node_healthy, 60)


def test_a_stopping_task_that_stays_in_dns_gets_no_new_request_unless_it_is_the_last(site):
    stopping, new = site.add_task("web"), site.add_task("web")
    last = site.add_task("api")
    site.start([route("web"), route("api")])

    site.announce_stop(last)
    site.announce_stop(stopping)

    eventually(lambda: site.visit("web.example.com").keys() == {new}, 10)
    assert tasks_of_next_seconds(site) == {new}
    assert site.visit("api.example.com").keys() == {last}
    assert site.avoided() == {}


@pytest.mark.part("ingress")
def test_no_request_fails_when_the_last_router_or_task_in_use_leaves(site):
    lossy, old = site.add_task("web"), site.add_task("web")
    site.start([route("web")], [ROUTER_ADDRESS, SECOND_ROUTER])
    site.lose_packets([lossy, SECOND_ROUTER])
    eventually(lambda: site.avoided().keys() == {lossy, SECOND_ROUTER}, 60)
    eventually(lambda: site.count_avoiding(lossy) == 2, 60)
    site.lose_packets([])  # They stay avoided for a while.

    site.pair.tasks[ROUTER].remove(ROUTER_ADDRESS)
    assert tasks_of_next_seconds(site) <= {lossy, old}
    site.pair.tasks["web"].remove(old)
    assert tasks_of_next_seconds(site) <= {lossy, old}
    assert site.visit("web.example.com").keys() == {lossy}

    site.pair.tasks["web"].remove(lossy)
    new = site.add_task("web")  # It takes over the avoided task's server.
    eventually(lambda: site.visit("web.example.com").keys() == {new}, 3)


@pytest.mark.part("ingress")
def test_a_lossy_peer_is_still_lossy_after_a_brief_absence_from_dns(site):
    lossy, *clean = (site.add_task("web") for _ in range(3))
    site.start([route("web")])
    site.start_health(OTHER_PROXIES)
    site.lose_packets([lossy, *OTHER_PROXIES])
    eventually(lambda: site.avoided().keys() >= {lossy, PROXY_ADDRESS}, 60)

    # At heavy loss, Swarm's gossip drops a node's tasks again and again.
    site.pair.tasks["web"].remove(lossy)
    site.pair.tasks[PROXY] = [PROXY_ADDRESS]
    time.sleep(3)
    assert not site.is_node_healthy()
    site.lose_packets([])
    site.pair.tasks["web"].append(lossy)
    time.sleep(2)

    assert site.visit("web.example.com").keys() == set(clean)


@pytest.mark.part("ingress")
def test_a_lossy_peer_that_returns_at_another_address_counts_once(site):
    site.add_task("web")
    site.start([route("web")])
    site.start_health([])
    site.lose_packets(OTHER_PROXIES, 20)

    for address in OTHER_PROXIES:
        site.pair.tasks[PROXY] = [PROXY_ADDRESS, address]
        time.sleep(12)

    assert site.avoided() == {}


@pytest.mark.part("ingress")
def test_a_node_stays_healthy_if_the_others_are_cut_off(site):
    site.add_task("web")
    site.start([route("web")])
    site.start_health(OTHER_PROXIES)

    site.lose_packets(OTHER_PROXIES, 100)
    time.sleep(8)
    site.lose_packets([])
    time.sleep(2)

    assert site.avoided() == {}


@pytest.mark.part("ingress")
def test_busy_single_threaded_tasks_stay_in_use(site):
    queued, *_ = (site.add_task("queued", SerialServer) for _ in range(3))
    for _ in range(2):
        site.add_task("slow", SerialServer)
    site.start([route("queued", is_sticky=True), route("slow")])
    # A check waits ten seconds behind one task's visitors, or behind one request at each task.
    sticky = {"Cookie": site.cookies("queued.example.com")[queued], "Test-Delay": "0.5"}
    visitors = [("queued.example.com", 2, sticky)] * 20 + [("slow.example.com", 2, {"Test-Delay": "14"})] * 2

    with ThreadPoolExecutor(len(visitors)) as pool:
        results = list(pool.map(lambda visitor: site.visit(*visitor), visitors))

    assert all(result.keys() == {queued} for result in results[:20])
    assert all(result.keys() <= set(site.pair.tasks["slow"]) for result in results[20:])
    assert site.avoided() == {}
