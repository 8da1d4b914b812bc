"""A node says how much each of its tasks uses, to those who may ask."""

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
from quorate.contract.samples import OwnMetric, SampleQuestion, TaskSample
from quorate.swarm.metrics.scrape import FetchedPage

from .played_node import MIB, PlayedNode, handler, serving


def get(node: PlayedNode, path: str, source: str = "127.0.0.1") -> tuple[int, bytes]:
    connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=60, source_address=(source, 0))
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


def asked(node: PlayedNode, **metrics: OwnMetric) -> dict[str, TaskSample]:
    question = SampleQuestion(metrics={f"id-{service}": metric for service, metric in metrics.items()})
    return {one.container.task: one.sample for one in node.sampler.answer(question)}


def history(node: PlayedNode) -> list[dict[str, Any]]:
    return [json.loads(line) for line in gzip.decompress(get(node, "/history")[1]).splitlines()]


def exposing(stack: ExitStack, page: bytes, status: int = 200) -> int:
    """Starts a task's own server at 127.0.0.7, and returns its port."""
    server = socketserver.TCPServer(("127.0.0.7", 0), handler(lambda _: (status, page)))
    return stack.enter_context(serving(server)).server_address[1]


def test_the_text_has_each_task_s_cores_memory_and_throttling(node: PlayedNode) -> None:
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


def test_a_leader_s_first_question_gets_the_load_up_to_that_moment(node: PlayedNode) -> None:
    node.start("a")
    node.sampler.tick()
    node.work(15, a=0.1)
    node.sampler.tick()
    node.work(10, a=0.9)

    assert asked(node)["a"].cpu == pytest.approx(0.9)


def test_a_question_just_after_a_reading_gets_no_rate_of_a_moment(node: PlayedNode) -> None:
    node.start("a")
    node.sampler.tick()
    node.work(15, a=0.2)
    node.sampler.tick()
    node.work(1, a=1.0)

    assert asked(node)["a"].cpu == pytest.approx(4 / 16)


def test_a_task_s_first_reading_has_its_memory_and_no_rate(node: PlayedNode) -> None:
    node.start("a")
    node.use("a", cpu=3, memory=MIB)

    sample = asked(node)["a"]

    assert (sample.cpu, sample.memory) == (None, MIB)


def test_while_a_leader_asks_a_node_makes_no_readings_of_its_own_and_inspects_once(node: PlayedNode) -> None:
    node.start("a")
    for _ in range(4):
        asked(node)
        node.work(16)
        node.sampler.tick()

    assert node.asked.count("/containers/json") == 2 * 4
    assert node.asked.count("/containers/c-a/json") == 1


def test_known_tasks_are_measured_while_the_engine_fails_and_ended_ones_are_not(node: PlayedNode) -> None:
    node.start("a")
    node.start("b")
    asked(node)
    node.engine_fails = True
    node.kill("b", for_memory=False)
    node.work(15, a=0.5)

    assert {task: sample.cpu for task, sample in asked(node).items()} == {"a": 0.5}


def test_an_engine_that_is_late_holds_up_no_sample_and_its_answer_still_counts(
    node: PlayedNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    node.start("a")
    asked(node)
    node.start("b")
    monkeypatch.setattr("quorate.agent.sampler.take_samples.LOOK_SECONDS", 0.0)

    with node.engine_held:
        node.work(15, a=0.5)
        assert {task: sample.cpu for task, sample in asked(node).items()} == {"a": 0.5}

    while "b" not in asked(node):
        node.work(15)
        time.sleep(0.01)


# A service's own metric


def test_a_gauge_is_read_at_the_task_s_gateway_address_and_its_series_are_added(
    node: PlayedNode, stack: ExitStack
) -> None:
    page = b'# HELP queue x\nqueue{name="a} 9"} 3 1700000000\nqueue { name="b", } 4e0\nqueue_age 100\n'
    metric = OwnMetric(exposing(stack, page), "/metrics", "queue", "value")
    node.start("a")
    node.start("b", "other")
    node.gateway = {"a": "127.0.0.7", "b": "127.0.0.7"}

    assert {task: one.metric for task, one in asked(node, web=metric).items()} == {"a": 7, "b": None}


def test_a_task_without_an_overlay_is_asked_on_its_bridge(node: PlayedNode, stack: ExitStack) -> None:
    node.start("a", networks={"bridge": {"IPAddress": "127.0.0.7"}})

    assert asked(node, web=OwnMetric(exposing(stack, b"n 5"), "/", "n", "value"))["a"].metric == 5


@pytest.mark.parametrize(
    ("before", "after", "rate"), [(100, 850, 50), (5000, 150, 10)], ids=["grows", "reset"]
)
def test_a_counter_becomes_a_rate_for_each_second(before: float, after: float, rate: float) -> None:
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
def test_rates_are_computed_per_series_before_they_are_summed(node, monkeypatch, others, rate) -> None:
    pages = [b'n{code="404"} 9000\nn{code="200",a="b"} 5000000', b'n{a="b",code="200"} 5000750\n' + others]
    fetch = "quorate.agent.sampler.take_samples.fetch_pages"
    monkeypatch.setattr(fetch, lambda *_: [FetchedPage(pages.pop(0), node.now)])
    metric = OwnMetric(80, "/", "n", "rate")
    node.start("a", networks={"bridge": {"IPAddress": "127.0.0.7"}})
    asked(node, web=metric)
    node.work(15)

    assert asked(node, web=metric)["a"].metric == rate


def test_the_last_leader_s_metrics_are_read_for_the_next_one_and_not_for_ever(
    node: PlayedNode, stack: ExitStack
) -> None:
    node.start("a")
    node.gateway = {"a": "127.0.0.7"}
    asked(node, web=OwnMetric(exposing(stack, b"n 5"), "/", "n", "value"))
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
def test_a_metric_that_cannot_be_read_has_its_reason_and_costs_no_other_sample(
    node: PlayedNode, stack: ExitStack, *, page: bytes, status: int, address: str | None, reason: str
) -> None:
    node.start("a")
    node.gateway = {"a": address} if address else {}
    question = SampleQuestion(metrics={"id-web": OwnMetric(exposing(stack, page, status), "/", "n", "value")})

    text = get(node, question.path)[1].decode()

    assert f'quorate_task_metric_error{{service="web",task="a",reason="{reason}"}} 1' in text
    assert "quorate_task_metric{" not in text and "quorate_task_memory_bytes{" in text


# Who may ask


def test_whoever_is_no_manager_reads_the_last_samples_and_nothing_else(node: PlayedNode) -> None:
    paths = ["/metrics", "/metrics?metric=id-web+80+/admin+n+value", "/history", "/"]

    assert [get(node, path, source="127.0.0.9")[0] for path in paths] == [200, 403, 403, 404]
    assert [get(node, path)[0] for path in paths] == [200, 200, 200, 404]


def test_a_new_manager_is_answered_soon(node: PlayedNode, monkeypatch: pytest.MonkeyPatch) -> None:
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
def test_a_question_that_is_none_is_refused(node: PlayedNode, query: str) -> None:
    assert get(node, f"/metrics?{query}")[0] == 400


def test_the_sampler_imports_no_client_of_aws_or_docker() -> None:
    script = "import sys, quorate.agent.sampler.__main__; print({'botocore', 'docker'} & sys.modules.keys())"
    sources = {"PYTHONPATH": str(Path(quorate.__file__).parents[1])}

    assert subprocess.check_output([sys.executable, "-c", script], env=sources, text=True) == "set()\n"


# Kills for memory


def test_each_kill_for_memory_is_counted_once_however_short_the_task_lived(node: PlayedNode) -> None:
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

    found = [(one["service"], one["oom_kills"], one["memory_limit"]) for one in history(node)]
    assert sorted(found) == [("brief", 1, 64 * MIB), ("seen", 1, 64 * MIB)]
