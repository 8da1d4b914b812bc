"""Real tasks are sampled on their nodes, readable only by managers, and resized by `advise`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest

from quorate.agent.steward.autoscale.collect_samples import SampleRound, collect_round
from quorate.swarm.docker.client import Engine
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.states import HostState

from .. import engine_api
from ..agent.cluster import BackgroundLoop
from ..waiting import eventually
from .conftest import Witness
from .operator_user import OperatorUser

MIB = 2**20
SERVES = "echo jobs 7 >/var/www/metrics; httpd -p 9100 -h /var/www"
METRIC = "http://:9100/metrics jobs value 5"
SPINS = "while :; do :; done"
OUTGROWS = "tail /dev/zero; exec sleep 100000"
"""Its first process is OOM-killed, and the task keeps running."""


@contextmanager
def service(shared: Witness, name: str, script: str, *options: str, replicas: int = 1) -> Iterator[None]:
    arguments = [
        "--name",
        name,
        "-d",
        "--endpoint-mode=dnsrr",
        "--stop-grace-period=1ms",
        f"--replicas={replicas}",
    ]
    shared.docker(
        shared.manager(), "service", "create", *arguments, *options, shared.push_image(), "sh", "-c", script
    )
    try:
        eventually(lambda: shared.running(name).total() >= replicas)
        yield
    finally:
        shared.docker(shared.manager(), "service", "rm", name)


@pytest.fixture(scope="module")
def measured(shared: Witness) -> Iterator[tuple[HostState, dict[str, Any]]]:
    """Yield the host and task of a service on an overlay that reaches its CPU and memory limits."""
    options = ["--limit-cpu=0.1", "--limit-memory=32M", "--network=measured"]
    shared.docker(shared.manager(), "network", "create", "-d", "overlay", "measured")
    try:
        with service(shared, "measured", f"{SERVES}; tail /dev/zero; {SPINS}", *options):
            (task,) = engine_api.ask(
                shared.manager(), "/tasks", service=["measured"], **{"desired-state": ["running"]}
            )
            (name,) = [
                node["Description"]["Hostname"] for node in shared.nodes() if node["ID"] == task["NodeID"]
            ]
            yield shared.lab.host(name), task
    finally:
        eventually(lambda: shared.docker(shared.manager(), "network", "rm", "measured"), pause=0.5)


def collect(shared: Witness) -> SampleRound:
    """Collect samples as the leader does, from a manager's network, with a metric on every service."""
    engine = Engine(shared.manager(), 60)
    labels = {"quorate.scale.metric": METRIC}
    services = [replace(listed, spec={**listed.spec, "Labels": labels}) for listed in engine.services()]
    seen = engine.nodes(), services, engine.tasks()
    manager = next(host for host in shared.lab.hosts() if host.role == "manager")
    return namespaces.inside(shared.lab.names.netns(manager.instance_id), lambda: collect_round(*seen, 2.0))


def page(shared: Witness, host: HostState) -> str:
    """Scrape a node's metrics from a manager, as Prometheus would."""
    manager = next(candidate for candidate in shared.lab.hosts() if candidate.role == "manager")
    script = f"exec 3<>/dev/tcp/{host.address}/9377; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3"
    return shared.lab.exec(manager.name, ["bash", "-c", script]).stdout


def test_sampled_cpu_memory_and_custom_metric_match_the_engine_statistics(
    shared: Witness, measured: tuple[HostState, dict[str, Any]]
) -> None:
    host, task = measured

    def stats() -> Any:
        container = task["Status"]["ContainerStatus"]["ContainerID"]
        return engine_api.ask(str(host.docker_host), f"/containers/{container}/stats?stream=0&one-shot=1")

    def agrees() -> bool:
        before = stats()
        sample, text = collect(shared).samples[task["ID"]], page(shared, host)
        after = stats()
        (total,) = re.findall(
            rf'quorate_task_cpu_seconds_total{{service="measured",task="{task["ID"]}"}} (.+)', text
        )
        used = [reading["cpu_stats"]["cpu_usage"]["total_usage"] / 1e9 for reading in (before, after)]
        assert used[0] - 1e-6 <= float(total) <= used[1] + 1e-6
        assert sample.cpu and sample.cpu <= 0.15 and sample.throttled and sample.metric == 7, sample
        memory = after["memory_stats"]
        assert sample.memory == pytest.approx(memory["usage"] - memory["stats"]["inactive_file"], rel=0.25)
        return True

    eventually(agrees, pause=0.5, retry_on=[KeyError, ValueError])  # until the task is first sampled


def test_a_container_cannot_read_load_samples_from_its_nodes_sampler(
    shared: Witness, measured: tuple[HostState, dict[str, Any]]
) -> None:
    host, task = measured
    container = task["Status"]["ContainerStatus"]["ContainerID"]
    script = f"(echo -e 'GET /metrics HTTP/1.0\\r\\n\\r'; sleep 1) | nc {host.address} 9377"
    on_the_node = shared.lab.exec(host.name, ["busybox", "sh", "-c", script]).stdout

    inside = shared.docker(str(host.docker_host), "exec", container, "sh", "-c", f"{script}; echo asked")

    assert "200 OK" in on_the_node and inside == "asked"


@pytest.mark.part("pools")
def test_the_leader_scales_a_service_by_its_custom_metric(shared: Witness) -> None:
    labels = [f"--label=quorate.scale.{label}" for label in (f"metric={METRIC}", "max=2")]
    with service(shared, "queue", f"{SERVES}; exec sleep 100000", *labels):
        eventually(lambda: shared.running("queue").total() == 2)


def advice(operator: OperatorUser, name: str, *arguments: str) -> dict[str, Any]:
    result = operator.cluster("advise", name, "--json", *arguments)
    assert result.returncode == 0, result.stderr
    (found,) = json.loads(result.stdout)["services"]
    return found


def advised(shared: Witness, operator: OperatorUser, name: str, resource: str) -> dict[str, Any]:
    """Waits for advice about this resource of a service, and returns that."""

    def find_advice() -> dict[str, Any]:
        collect(shared)  # otherwise the nodes would sample only after fifteen seconds
        return next(entry for entry in advice(operator, name)["advice"] if entry["resource"] == resource)

    return eventually(find_advice, pause=3.0, retry_on=[StopIteration, ValueError])


@pytest.mark.usefixtures("measured")
def test_the_advise_command_recommends_more_memory_for_an_oom_killed_task(
    shared: Witness, operator: OperatorUser
) -> None:
    found = advised(shared, operator, "measured", "memory")

    assert (found["present"]["limit"], found["suggested"]["limit"]) == (32 * MIB, 48 * MIB)
    assert "OOM-killed" in found["reasons"][0]


def spec(shared: Witness, name: str) -> dict[str, Any]:
    return eventually(lambda: engine_api.ask(shared.manager(), f"/services/{name}")["Spec"])


def limits(shared: Witness, name: str) -> list[dict[str, int]]:
    tasks = engine_api.ask(shared.manager(), "/tasks", service=[name])
    return [task["Spec"]["Resources"]["Limits"] for task in tasks if task["Status"]["State"] == "running"]


@contextmanager
def never_fewer(shared: Witness, name: str, replicas: int) -> Iterator[None]:
    counts: list[int] = []
    with BackgroundLoop(lambda: counts.append(len(limits(shared, name))), 0.1):
        yield
    assert min(counts) == replicas


def without_resources(spec: dict[str, Any]) -> dict[str, Any]:
    return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Resources": None}}


@pytest.mark.part("pools")
def test_advise_raises_the_cpu_limit_of_throttled_tasks_without_downtime(
    shared: Witness, operator: OperatorUser
) -> None:
    with service(shared, "throttled", SPINS, "--limit-cpu=0.02", replicas=3):
        before = spec(shared, "throttled")
        assert advised(shared, operator, "throttled", "cpu")["suggested"]["limit"] == 0.05
        assert advice(operator, "throttled", "--check")["outcome"] == "would be applied"
        assert spec(shared, "throttled") == before

        with never_fewer(shared, "throttled", 3):
            assert advice(operator, "throttled", "--apply")["outcome"] == "applied"

        assert eventually(lambda: limits(shared, "throttled") == [{"NanoCPUs": 50_000_000}] * 3)
        assert without_resources(spec(shared, "throttled")) == without_resources(before)


@pytest.mark.part("pools")
def test_the_steward_completes_a_service_resize_whose_command_was_interrupted(
    shared: Witness, operator: OperatorUser
) -> None:
    with service(shared, "killed", OUTGROWS, "--limit-memory=32M", "--update-delay=3s", replicas=3):
        before = spec(shared, "killed")
        advised(shared, operator, "killed", "memory")

        with never_fewer(shared, "killed", 3):
            code, stderr = operator.interrupt("advise", "killed", "--apply")
            assert code == 130 and "Swarm continues" in stderr, stderr
            assert "quorate.moving" in spec(shared, "killed")["Labels"]
            eventually(lambda: without_resources(spec(shared, "killed")) == without_resources(before))

        assert limits(shared, "killed") == [{"MemoryBytes": 48 * MIB}] * 3


@pytest.mark.part("pools")
def test_a_service_resize_without_capacity_is_refused_and_rolled_back_if_forced(
    shared: Witness, operator: OperatorUser
) -> None:
    with service(shared, "full", OUTGROWS, "--limit-memory=32M", "--replicas-max-per-node=1", replicas=3):
        before = spec(shared, "full")
        advised(shared, operator, "full", "memory")
        refused = operator.cluster("advise", "full", "--apply")
        assert refused.returncode == 1 and "start-first update needs 4" in refused.stderr, refused.stderr

        with never_fewer(shared, "full", 3):
            forced = operator.cluster("advise", "full", "--apply", "--force", "--timeout", "3")

        assert forced.returncode == 1 and "It was rolled back" in forced.stderr, forced.stderr
        assert spec(shared, "full") == before
