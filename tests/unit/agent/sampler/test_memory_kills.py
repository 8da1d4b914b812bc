"""A real sampler's usage and out-of-memory kills reach `quorate ps` and the leader's warnings."""

import socket
from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import pytest

from quorate.agent.steward.data.poll import Target, fetch_inventories, poll
from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.memory import Memory
from quorate.errors import Unknown
from quorate.swarm.state.inventories import Inventories

from ....memory_swarm.cluster import IMAGE
from ....memory_swarm.repository import open_repository
from ..scenes import snapshot_of, whole
from .played_node import MIB


@pytest.fixture
def shop(node, tmp_path, monkeypatch):
    """Two tasks run on the sampler's node, where a third was killed."""

    def run_on_leader(command, request):
        if "/10.0.0.2/" not in command:
            raise Unknown("connection refused")
        with (
            socket.create_connection(("127.0.0.1", node.port)) as connection,
            connection.makefile("rb") as page,
        ):
            connection.sendall(request)
            return page.read()

    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    with open_repository(tmp_path / "shop", monkeypatch) as shop:
        shop.write({})
        shop.tunnel.run = run_on_leader
        for name, zone in (("web", "use1-az1"), ("worker", "use1-az2")):
            placement = {"Constraints": [f"node.labels.quorate.zone=={zone}"]}
            spec = {
                "Name": f"shop_{name}",
                "Labels": {"com.docker.stack.namespace": "shop", "quorate.app.project": "ours"},
            }
            spec["TaskTemplate"] = {"ContainerSpec": {"Image": IMAGE}, "Placement": placement}
            shop.engine.create_service(spec | {"Mode": {"Replicated": {"Replicas": 2}}})
        shop.sleep(10)
        tasks = [task.id for task in shop.swarm.tasks if task.name == "shop_web"]
        for task in (*tasks, "killed"):
            node.start(task, "shop_web")
            node.use(task, memory=100 * MIB)
        node.sampler.tick()
        node.kill("killed", for_memory=True)
        node.work(20, **dict.fromkeys(tasks, 0.25))
        node.sampler.tick()
        yield shop


def test_ps_sums_the_replicas_and_shows_no_figure_for_a_silent_node(shop):
    rows = shop.succeed("ps", "--json").document["services"]
    found = [(row["cpu_cores"], row["memory_bytes"], row["oom_kills"]) for row in rows]
    assert found == [(0.5, 200 * MIB, 1), (None, None, None)]

    output = shop.succeed("ps").output
    assert "0.50  200 MiB" in output and "web: 1 out-of-memory kill in the last day" in output
    assert "cannot read the usage on ip-10-0-0-3: connection refused" in output


def test_ps_of_a_service_shows_the_usage_of_each_task(shop):
    tasks = shop.succeed("ps", "web", "--json").document["tasks"]

    found = [(task["zone"], task["cpu_cores"], task["memory_bytes"]) for task in tasks]
    assert found == [("use1-az1", 0.25, 100 * MIB)] * 2


def test_the_leader_warns_of_a_kill_for_a_quarter_of_an_hour(shop, node):
    node.server.inventory = SimpleNamespace(read=tuple)
    fetch = partial(fetch_inventories, port=node.port)
    known = poll(Inventories(), {"i-w1": Target("127.0.0.1")}, shop.engine, fetch)

    warnings = decide(replace(snapshot_of(whole()), inventories=known), Memory()).warnings

    assert [(warning.code, warning.subject) for warning in warnings] == [("out-of-memory", "shop_web")]
    assert node.history.recent_kills(shop.swarm.now + 900) == {}
