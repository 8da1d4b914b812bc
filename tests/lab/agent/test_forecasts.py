"""The drain check predicts what real engines do with randomly generated services."""

from __future__ import annotations

import json
import random
import time
from typing import Any

import pytest
from docker.api.client import APIClient
from docker.types import (
    ContainerSpec,
    EndpointSpec,
    Placement,
    PlacementPreference,
    Resources,
    ServiceMode,
    TaskTemplate,
)

from ..waiting import eventually
from .cluster import AgentCluster
from .services import ask, docker, scripts_cluster

SEED = 7
ROUNDS, TOGETHER = 10, 4
STEADY_SECONDS = 2.0
pytestmark = pytest.mark.part("pools")


def random_service(draw: random.Random, workers: list[str], number: int, memory: int) -> dict[str, Any]:
    """Return a random service's placement requirements and replica count.

    Only the first service of each round reserves memory, up to half a node per task, because Swarm does not
    define which of two competing services is scheduled first.
    """
    constraints = draw.choice(
        [
            ["node.role==worker"],
            ["node.labels.disk==ssd"],
            ["node.role==worker", f"node.id!={draw.choice(workers)}"],
            [f"node.id=={draw.choice(workers)}"],
            ["node.role==worker", "node.labels.disk!=ssd"],
        ]
    )
    return {
        "replicas": draw.randint(1, 6),
        "placement": Placement(
            constraints=constraints,
            preferences=draw.choice([None, [PlacementPreference("spread", "node.labels.quorate.zone")]]),
            platforms=draw.choice([None, [("amd64", "linux")]]),
            maxreplicas=draw.choice([None, None, 1, 2]),
        ),
        "memory": draw.choice([0, memory // 4, memory // 2]) if number == 0 else 0,
        "port": draw.choice([None, None, 8000 + number]),
    }


def create(engine: APIClient, image: str, name: str, requirements: dict[str, Any]) -> None:
    ports = {requirements["port"]: (80, "tcp", "host")} if requirements["port"] else None
    engine.create_service(
        TaskTemplate(
            ContainerSpec(image, ["sleep", "1d"], stop_grace_period=1_000_000_000),
            placement=requirements["placement"],
            resources=Resources(mem_reservation=requirements["memory"]) if requirements["memory"] else None,
        ),
        name=name,
        mode=ServiceMode("replicated", requirements["replicas"]),
        endpoint_spec=EndpointSpec("dnsrr", ports),
    )


def waiting(cluster: AgentCluster) -> dict[str, int]:
    """Wait until the tasks are stable, and return each service's number of pending tasks."""
    last: dict[str, int] = {}
    since = time.monotonic()

    def is_stable() -> bool:
        nonlocal last, since
        services = {service["ID"]: service["Spec"] for service in ask(cluster, "/services")}
        tasks = [task for task in ask(cluster, "/tasks") if task["DesiredState"] == "running"]
        tasks = [task for task in tasks if task["ServiceID"] in services]
        pending = {spec["Name"]: 0 for spec in services.values()}
        for task in tasks:
            pending[services[task["ServiceID"]]["Name"]] += task["Status"]["State"] == "pending"
        # A stopped task is replaced after a few seconds.
        complete = len(tasks) == sum(spec["Mode"]["Replicated"]["Replicas"] for spec in services.values())
        moving = any(task["Status"]["State"] not in {"pending", "running"} for task in tasks)
        if moving or not complete or pending != last:
            last, since = pending, time.monotonic()
        return time.monotonic() - since > STEADY_SECONDS

    eventually(is_stable)
    return last


def test_a_drain_dry_run_predicts_which_random_services_become_unschedulable(cluster: AgentCluster) -> None:
    layout = cluster.layout
    layout.spread, layout.survive, layout.pools = (1,), "none", {"general": 4}
    layout.write_plan()
    cluster.form()
    nodes = sorted((node for node in cluster.nodes() if not node.member), key=lambda node: node.id)
    workers, image = [node.id for node in nodes], cluster.lab.image()
    for worker in workers[:2]:
        docker(cluster, "node", "update", "--label-add", "disk=ssd", worker)
    memory = ask(cluster, f"/nodes/{workers[0]}")["Description"]["Resources"]["MemoryBytes"]
    engine = APIClient(base_url=str(cluster.managers()[0].docker_host), version="auto", timeout=30)
    draw, judged = random.Random(SEED), {True: 0, False: 0}
    for number in range(ROUNDS):
        names = [f"s{number}-{index}" for index in range(TOGETHER)]
        for index, name in enumerate(names):
            create(engine, image, name, random_service(draw, workers, index, memory))
        before = waiting(cluster)
        left = draw.choice(nodes)
        forecast = scripts_cluster(cluster, "drain", left.hostname, "--check", "--json").stdout
        nowhere = {
            service["service"] for service in json.loads(forecast)["services"] if service["fate"] == "nowhere"
        }
        docker(cluster, "node", "update", "--availability", "drain", left.id)
        after = waiting(cluster)
        for name in names:
            more = after[name] > before[name]
            assert (name in nowhere) == more, (
                f"{name} in round {number}: {before} -> {after}, said: {forecast}"
            )
            judged[more] += 1
        docker(cluster, "service", "rm", *names)
        docker(cluster, "node", "update", "--availability", "active", left.id)
        eventually(lambda: not ask(cluster, "/tasks"))
    assert min(judged.values()) >= 5, f"one of the answers is hardly ever right: {judged}"
