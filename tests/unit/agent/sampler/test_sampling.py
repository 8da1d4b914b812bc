"""A node reports the resource usage of its tasks to authorized clients."""

from __future__ import annotations

import gzip
import http.client
import json
import socketserver
import subprocess
import sys
import time
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest

import quorate
from quorate.agent.sampler.cgroups import CgroupCounters
from quorate.agent.sampler.take_samples import MetricReading, TaskReading, sample_between
from quorate.contract.samples import OwnMetric, SampleQuery, TaskSample
from quorate.swarm.metrics.pages import FetchedPage

from ....loopback import handler, serving
from .played_node import MIB, PlayedNode


def get(node: PlayedNode, path: str, source: str = "127.0.0.1") -> tuple[int, bytes]:
    connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=60, source_address=(source, 0))
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


def query_samples(node: PlayedNode, **metrics: OwnMetric) -> dict[str, TaskSample]:
    query = SampleQuery(metrics={f"id-{service}": metric for service, metric in metrics.items()})
    return {result.container.task: result.sample for result in node.sampler.answer(query)}


def history(node: PlayedNode) -> list[dict[str, Any]]:
    return [json.loads(line) for line in gzip.decompress(get(node, "/history")[1]).splitlines()]


def exposing(stack: ExitStack, page: bytes, status: int = 200) -> int:
    """Start a task's metrics server at 127.0.0.7, and return its port."""
    server = socketserver.TCPServer(("127.0.0.7", 0), handler(lambda _: (status, page)))
    return stack.enter_context(serving(server)).server_address[1]


def test_the_samplers_metrics_page_has_cpu_memory_and_throttling_for_each_task(node: PlayedNode) -> None:
    node.start("a")
    node.sampler.tick()
    node.work(15, a=0.4)
    node.use("a", memory=30 * MIB, periods=150, throttled=30)
    node.sampler.tick()

    status, text = get(node, "/metrics")

    assert status == 200
    assert {
        "# TYPE quorate_task_cpu_seconds_total counter",
        'quorate_task_cpu_seconds_total{service="web",task="a"} 6.0',
        'quorate_task_cpu_cores{service="web",task="a"} 0.4',
        'quorate_task_cpu_throttled_ratio{service="web",task="a"} 0.2',
        'quorate_task_memory_bytes{service="web",task="a"} 31457280',
    } <= set(text.decode().splitlines())


def test_a_leaders_first_query_to_a_sampler_gets_the_load_up_to_that_moment(node: PlayedNode) -> None:
    node.start("a")
    node.sampler.tick()
    node.work(15, a=0.1)
    node.sampler.tick()
    node.work(10, a=0.9)

    assert query_samples(node)["a"].cpu == pytest.approx(0.9)


def test_a_cpu_query_just_after_a_sample_also_averages_over_the_previous_interval(node: PlayedNode) -> None:
    node.start("a")
    node.sampler.tick()
    node.work(15, a=0.2)
    node.sampler.tick()
    node.work(1, a=1.0)

    assert query_samples(node)["a"].cpu == pytest.approx(4 / 16)


def test_the_first_sample_of_a_task_has_memory_but_no_cpu_rate(node: PlayedNode) -> None:
    node.start("a")
    node.use("a", cpu=3, memory=MIB)

    sample = query_samples(node)["a"]

    assert (sample.cpu, sample.memory) == (None, MIB)


def test_a_sampler_takes_no_extra_samples_when_polled_and_inspects_each_task_once(node: PlayedNode) -> None:
    node.start("a")
    for _ in range(4):
        query_samples(node)
        node.work(16)
        node.sampler.tick()

    assert node.asked.count("/containers/json") == 2 * 4
    assert node.asked.count("/containers/c-a/json") == 1


def test_running_tasks_are_still_sampled_while_the_engine_returns_errors(node: PlayedNode) -> None:
    node.start("a")
    node.start("b")
    query_samples(node)
    node.engine_fails = True
    node.kill("b", for_memory=False)
    node.work(15, a=0.5)

    assert {task: sample.cpu for task, sample in query_samples(node).items()} == {"a": 0.5}


def test_a_slow_engine_delays_no_sample_and_its_late_response_is_still_used(
    node: PlayedNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.start("a")
    query_samples(node)
    node.start("b")
    monkeypatch.setattr("quorate.agent.sampler.take_samples.POLL_SECONDS", 0.0)

    with node.engine_held:
        node.work(15, a=0.5)
        assert {task: sample.cpu for task, sample in query_samples(node).items()} == {"a": 0.5}

    while "b" not in query_samples(node):
        node.work(15)
        time.sleep(0.01)


# Custom service metrics


def test_a_custom_gauge_is_scraped_at_the_tasks_gateway_address_and_summed(
    node: PlayedNode, stack: ExitStack
) -> None:
    page = b'# HELP queue x\nqueue{name="a} 9"} 3 1700000000\nqueue { name="b", } 4e0\nqueue_age 100\n'
    metric = OwnMetric(exposing(stack, page), "/metrics", "queue", "value")
    node.start("a")
    node.start("b", "other")
    node.gateway = {"a": "127.0.0.7", "b": "127.0.0.7"}

    assert {task: sample.metric for task, sample in query_samples(node, web=metric).items()} == {
        "a": 7,
        "b": None,
    }


def test_a_task_without_an_overlay_network_is_scraped_at_its_bridge_address(
    node: PlayedNode, stack: ExitStack
) -> None:
    node.start("a", networks={"bridge": {"IPAddress": "127.0.0.7"}})

    assert query_samples(node, web=OwnMetric(exposing(stack, b"n 5"), "/", "n", "value"))["a"].metric == 5


@pytest.mark.parametrize(
    ("before", "after", "rate"), [(100, 850, 50), (5000, 150, 10)], ids=["grows", "reset"]
)
def test_a_custom_counter_metric_is_converted_to_a_rate_per_second(
    before: float, after: float, rate: float
) -> None:
    metric, counters = OwnMetric(80, "/", "n", "rate"), CgroupCounters(0, 0, 0, 0, 0)
    first = TaskReading(0, counters, MetricReading(metric, 1, before))
    other = TaskReading(5, counters, MetricReading(OwnMetric(80, "/", "other", "rate"), 5, 1))
    last = TaskReading(14, counters, MetricReading(metric, 16, after))

    assert sample_between([first, other], last, 7.5).metric == rate
    assert sample_between([other], last, 7.5).metric is None


@pytest.mark.parametrize(
    ("others", "rate"),
    [(b"", 50), (b'n{code="404"} 150', 60), (b'n{code="404"} 9000\nn{code="500"} 777777', 50)],
    ids=["a series expires", "a series is reset", "a series appears"],
)
def test_custom_metric_rates_are_computed_per_series_before_they_are_summed(
    node, monkeypatch, others, rate
) -> None:
    pages = [b'n{code="404"} 9000\nn{code="200",a="b"} 5000000', b'n{a="b",code="200"} 5000750\n' + others]
    fetch = "quorate.agent.sampler.take_samples.fetch_pages"
    monkeypatch.setattr(fetch, lambda *_: [FetchedPage(pages.pop(0), node.now)])
    metric = OwnMetric(80, "/", "n", "rate")
    node.start("a", networks={"bridge": {"IPAddress": "127.0.0.7"}})
    query_samples(node, web=metric)
    node.work(15)

    assert query_samples(node, web=metric)["a"].metric == rate


def test_custom_metrics_are_scraped_for_a_limited_time_after_the_last_query(
    node: PlayedNode, stack: ExitStack
) -> None:
    node.start("a")
    node.gateway = {"a": "127.0.0.7"}
    query_samples(node, web=OwnMetric(exposing(stack, b"n 5"), "/", "n", "value"))
    found = []
    for _ in range(2):
        node.work(200)
        node.sampler.tick()
        found.append(node.sampler.latest[0].sample.metric)

    assert found == [5, None]


@pytest.mark.parametrize(
    ("page", "status", "address", "reason"),
    [
        (b"n 1", 404, "127.0.0.7", "HTTP status 404"),
        (b"<html>", 200, "127.0.0.7", "the page has no series n"),
        (b"n NaN", 200, "127.0.0.7", "n is nan"),
        (b"n 1", 200, "127.0.0.8", "connection refused"),
        (b"n 1", 200, None, "the task has no address on docker_gwbridge"),
    ],
)
def test_an_unreadable_custom_metric_is_reported_and_other_samples_are_kept(
    node: PlayedNode, stack: ExitStack, *, page: bytes, status: int, address: str | None, reason: str
) -> None:
    node.start("a")
    node.gateway = {"a": address} if address else {}
    query = SampleQuery(metrics={"id-web": OwnMetric(exposing(stack, page, status), "/", "n", "value")})

    text = get(node, query.path)[1].decode()

    assert f'quorate_task_metric_error{{service="web",task="a",reason="{reason}"}} 1' in text
    assert "quorate_task_metric{" not in text and "quorate_task_memory_bytes{" in text


# Authorization


def test_a_sampler_client_that_is_not_a_manager_can_read_only_the_latest_samples(node: PlayedNode) -> None:
    paths = ["/metrics", "/metrics?metric=id-web+80+/admin+n+value", "/history", "/"]

    assert [get(node, path, source="127.0.0.9")[0] for path in paths] == [200, 403, 403, 404]
    assert [get(node, path)[0] for path in paths] == [200, 200, 200, 404]


def test_a_sampler_authorizes_a_new_manager_once_its_manager_list_is_refreshed(
    node: PlayedNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert get(node, "/history", source="127.0.0.9")[0] == 403
    node.managers.append("127.0.0.9")
    monkeypatch.setattr("quorate.agent.sampler.sample_server.STRANGER_SECONDS", 0.0)

    assert get(node, "/history", source="127.0.0.9")[0] == 200


@pytest.mark.parametrize(
    "query",
    [
        "seconds=nan",
        "metric=x",
        "metric=x+0+/+n+rate",
        "metric=x+80+/%0d%0aX:y+n+rate",
        "metric=x+80+/+n+sum",
    ],
)
def test_the_sampler_rejects_a_malformed_query(node: PlayedNode, query: str) -> None:
    assert get(node, f"/metrics?{query}")[0] == 400


def test_the_sampler_imports_neither_botocore_nor_docker() -> None:
    script = "import sys, quorate.agent.sampler.__main__; print({'botocore', 'docker'} & sys.modules.keys())"
    sources = {"PYTHONPATH": str(Path(quorate.__file__).parents[1])}

    assert subprocess.check_output([sys.executable, "-c", script], env=sources, text=True) == "set()\n"


# OOM kills


def test_each_oom_kill_is_counted_once_even_for_a_short_lived_task(node: PlayedNode) -> None:
    for task in ("seen", "brief", "stopped", "earlier"):
        node.start(task, task, Memory=64 * MIB)
    node.kill("brief", for_memory=True)
    node.kill("stopped", for_memory=False)
    node.kill("earlier", for_memory=True, at=datetime.now(UTC) - timedelta(hours=1))
    node.use("seen", kills=1)
    node.sampler.tick()
    node.kill("seen", for_memory=True)
    for _ in range(2):
        node.work(15)
        node.sampler.tick()
    node.history.store(time.time(), everything=True)

    found = [(period["service"], period["oom_kills"], period["memory_limit"]) for period in history(node)]
    assert sorted(found) == [("brief", 1, 64 * MIB), ("seen", 1, 64 * MIB)]
