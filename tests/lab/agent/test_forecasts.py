"""Services with whatever wishes: what the check of a drain says of them, and what engines then do."""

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
from .cluster import Cluster
from .services import ask, docker, scripts_cluster

SEED = 7
ROUNDS, TOGETHER = 10, 4
STEADY_SECONDS = 2.0
pytestmark = pytest.mark.part("drains")


def wishes(draw: random.Random, workers: list[str], number: int, memory: int) -> dict[str, Any]:
    """Returns what one service asks of its nodes, and of how many tasks it consists.

    Only the first of those that run together reserves memory, up to half a node's for each task: Swarm does
    not say which service is served first where two want the same.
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


def create(engine: APIClient, image: str, name: str, wish: dict[str, Any]) -> None:
    ports = {wish["port"]: (80, "tcp", "host")} if wish["port"] else None
    engine.create_service(
        TaskTemplate(
            ContainerSpec(image, ["sleep", "1d"], stop_grace_period=1_000_000_000),
            placement=wish["placement"],
            resources=Resources(mem_reservation=wish["memory"]) if wish["memory"] else None,
        ),
        name=name,
        mode=ServiceMode("replicated", wish["replicas"]),
        endpoint_spec=EndpointSpec("dnsrr", ports),
    )


def waiting(cluster: Cluster) -> dict[str, int]:
    """Returns once nothing changes any more how many tasks of each service find no node."""
    last: dict[str, int] = {}
    since = time.monotonic()

    def look() -> bool:
        nonlocal last, since
        services = {one["ID"]: one["Spec"] for one in ask(cluster, "/services")}
        tasks = [task for task in ask(cluster, "/tasks") if task["DesiredState"] == "running"]
        tasks = [task for task in tasks if task["ServiceID"] in services]
        pending = {spec["Name"]: 0 for spec in services.values()}
        for task in tasks:
            pending[services[task["ServiceID"]]["Name"]] += task["Status"]["State"] == "pending"
        # A task that was ended is followed by a new one after some seconds.
        whole = len(tasks) == sum(spec["Mode"]["Replicated"]["Replicas"] for spec in services.values())
        moving = any(task["Status"]["State"] not in {"pending", "running"} for task in tasks)
        if moving or not whole or pending != last:
            last, since = pending, time.monotonic()
        return time.monotonic() - since > STEADY_SECONDS

    eventually(look)
    return last


def test_what_a_check_says_of_forty_services_is_what_engines_do(cluster: Cluster) -> None:
    layout = cluster.layout
    layout.spread, layout.survive, layout.pools = (1,), "none", {"general": 4}
    layout.write_plan()
    cluster.form()
    nodes = sorted((node for node in cluster.nodes() if not node.member), key=lambda one: one.id)
    workers, image = [node.id for node in nodes], cluster.lab.image()
    for worker in workers[:2]:
        docker(cluster, "node", "update", "--label-add", "disk=ssd", worker)
    memory = ask(cluster, f"/nodes/{workers[0]}")["Description"]["Resources"]["MemoryBytes"]
    engine = APIClient(base_url=str(cluster.managers()[0].docker_host), version="auto", timeout=30)
    draw, judged = random.Random(SEED), {True: 0, False: 0}
    for number in range(ROUNDS):
        names = [f"s{number}-{one}" for one in range(TOGETHER)]
        for one, name in enumerate(names):
            create(engine, image, name, wishes(draw, workers, one, memory))
        before = waiting(cluster)
        left = draw.choice(nodes)
        said = scripts_cluster(cluster, "drain", left.hostname, "--check", "--json").stdout
        nowhere = {one["service"] for one in json.loads(said)["services"] if one["fate"] == "nowhere"}
        docker(cluster, "node", "update", "--availability", "drain", left.id)
        after = waiting(cluster)
        for name in names:
            more = after[name] > before[name]
            assert (name in nowhere) == more, f"{name} in round {number}: {before} -> {after}, said: {said}"
            judged[more] += 1
        docker(cluster, "service", "rm", *names)
        docker(cluster, "node", "update", "--availability", "active", left.id)
        eventually(lambda: not ask(cluster, "/tasks"))
    assert min(judged.values()) >= 5, f"one of the answers is hardly ever right: {judged}"
