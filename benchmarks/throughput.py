"""Measures the `web` example's requests per second by replica count, and against direct task requests."""

from __future__ import annotations

import importlib
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from pairs import Figure
from quorate_lab.hosts.cpu_limit import limit_cpu

REQUESTS, CONCURRENCY = 3000, 150
CORES = 0.25
"""The CPU limit per host. Three hosts leave enough of two cores for `ab`, the load balancer and engines."""
UNIT = "requests/s"


def _import_test_module(module: str) -> Any:
    """Import a module from tests/lab, to use the same cluster as the example's tests."""
    sys.path.append(str(Path(__file__).resolve().parents[1] / "tests"))
    return importlib.import_module(f"lab.{module}")


def figures() -> list[Figure]:
    stacks = _import_test_module("example_stacks")
    with _import_test_module("examples.three_hosts").three_hosts() as hosts:
        image = hosts.lab.image("web")
        stacks.deploy_ingress(hosts.engine, image)
        stacks.deploy_web(hosts.engine, image)
        hosts.site.wait_healthy(count=3)
        for host in hosts.lab.hosts():
            limit_cpu(hosts.lab.names, host.instance_id, CORES)

        def throughput_at(replicas: int) -> float:
            hosts.scale("web_web", replicas)
            stacks.wait_running(hosts.engine, "web_web", replicas)
            hosts.wait_proxies_answer()
            hosts.wait_answering("web_web")
            return _per_second(hosts.site.url(), REQUESTS, CONCURRENCY, hosts.site.client.argv([]))

        curve = {replicas: throughput_at(replicas) for replicas in (1, 2, 3, 4)}
        through, direct = zip(*((throughput_at(5), _direct_throughput(hosts)) for _ in range(2)), strict=True)
        scaled_back = throughput_at(1)

    def versus_one_replica(name: str, ours: tuple[float, ...], bound: float | None = None) -> Figure:
        return Figure(f"{name} / one replica", ours, len(ours) * (curve[1],), bound, UNIT, at_least=True)

    name = "Five replicas through load balancer and ingress / direct requests to the tasks"
    return [
        *(versus_one_replica(f"{replicas} replicas", (curve[replicas],)) for replicas in (2, 3, 4)),
        versus_one_replica("5 replicas", through, 1.57),
        versus_one_replica("After scaling back to one replica", (scaled_back,)),
        Figure(name, through, direct, 0.8, UNIT, at_least=True),
    ]


def _direct_throughput(hosts: Any) -> float:
    """Load all tasks at once on their loopback addresses, sending each host a third of the requests."""
    tasks = hosts.tasks("web_web")
    shares = [3 * sum(other["NodeID"] == task["NodeID"] for other in tasks) for task in tasks]
    runs = [
        ("http://127.0.0.1:8080/", REQUESTS // share, CONCURRENCY // share, hosts.enter_network_of(task))
        for task, share in zip(tasks, shares, strict=True)
    ]
    start = time.perf_counter()
    with ThreadPoolExecutor(len(runs)) as pool:
        list(pool.map(lambda run: _per_second(*run), runs))
    return REQUESTS / (time.perf_counter() - start)


def _per_second(url: str, requests: int, concurrency: int, prefix: list[str]) -> float:
    result = _import_test_module("apache_bench").run_ab(
        url, requests=requests, concurrency=concurrency, prefix=prefix
    )
    assert (result.complete, result.failed) == (requests, 0), result
    return result.per_second
