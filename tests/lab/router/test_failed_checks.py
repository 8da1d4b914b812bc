"""A task whose listen queue is full for a moment misses the router's check, although it works."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from quorate.app.routes.ingress_specs import router_service
from quorate.app.routes.labels import Route
from quorate.app.routes.router_config import backends_by_service

from ..waiting import eventually
from .haproxy_pair import (
    PROXY_ADDRESS,
    ROUTER_ADDRESS,
    SMALLER_LIMITS,
    TASK_PORT,
    haproxy_pair,
    proxy_service,
)

ROUTES = [Route("example.com", "web", TASK_PORT, "shop")]
MAIN_BACKEND, GET_BACKEND = backends_by_service(ROUTES)["web"]


def start(pair, *changes):
    pair.start(router_service("", ROUTES), ROUTER_ADDRESS, changes=[*SMALLER_LIMITS, *changes])
    pair.start(proxy_service(), PROXY_ADDRESS)
    eventually(lambda: pair.request("example.org").status == 404, 30, retry_on=(ConnectionRefusedError,))


def await_log(pair, text):
    eventually(lambda: any(text in line for line in pair.log()), 30)


def add_busy_task(pair):
    """List a task that drops each connection attempt until `end_overload`."""
    pair.iptables("-A", "INPUT", "-p", "tcp", "--dport", str(TASK_PORT), "-j", "DROP")
    pair.add_task("web")
    await_log(pair, f"{GET_BACKEND}/task1-1 ('tasks.web') is UP")


def end_overload(pair):
    pair.iptables("-F")


def test_a_connecting_get_is_served_if_only_the_get_backend_misses_a_check(haproxy_image, tmp_path):
    misses_no_check = (f"backend {MAIN_BACKEND}\n", f"backend {MAIN_BACKEND}\n    default-server no-check\n")
    stays_down = (f"backend {GET_BACKEND}\n", f"backend {GET_BACKEND}\n    default-server rise 1000\n")
    with haproxy_pair(haproxy_image, tmp_path) as pair, ThreadPoolExecutor() as pool:
        start(pair, misses_no_check, stays_down)
        add_busy_task(pair)
        responses = [pool.submit(pair.request, f"example.com/{number}") for number in range(3)]

        await_log(pair, f"{GET_BACKEND}/task1-1 is DOWN")
        end_overload(pair)

        assert [response.result().status for response in responses] == [200] * 3
        assert sorted(pair.received) == ["/0", "/1", "/2"]


def test_a_get_waits_only_once_for_a_service_without_tasks(haproxy_image, tmp_path):
    logs_attempts = ("-attempt\n    no log", "-attempt")
    with haproxy_pair(haproxy_image, tmp_path) as pair:
        start(pair, logs_attempts)

        response = pair.request("example.com")

        assert (response.status, response.headers["Retry-After"]) == (503, "30")
        await_log(pair, f"last-attempt {MAIN_BACKEND}/<NOSRV>")
        assert not any(f"first-attempt {MAIN_BACKEND}" in line for line in pair.log())


@pytest.mark.part("ingress")
@pytest.mark.parametrize("method", ["GET", "POST"])
def test_a_request_that_arrives_after_a_missed_check_waits_for_the_next(shipped_haproxy, tmp_path, method):
    with haproxy_pair(shipped_haproxy, tmp_path) as pair:
        start(pair)
        add_busy_task(pair)
        await_log(pair, f"{MAIN_BACKEND}/task1-1 is DOWN")
        time.sleep(3.1)  # At the ordinary interval, the next check would come only after the wait.
        end_overload(pair)

        assert pair.request("example.com", method=method).status == 200
