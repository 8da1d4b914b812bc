"""Workers are drained under load, and clients that re-resolve the service lose no request."""

from __future__ import annotations

import io
import json
import subprocess
import sys
import tarfile
from importlib.util import cache_from_source
from pathlib import Path

import pytest

from quorate.swarm.state.snapshot import Node
from quorate_lab.hosts.registry import ADDRESS, busybox_rootfs

from .. import docker_cli
from ..engine_log import missed_task_stops
from ..linked_files import linked_files
from ..waiting import eventually
from . import http_traffic
from .cluster import AgentCluster
from .manual_layout import CLUSTER
from .services import docker, fewest_tasks, running, scripts_cluster

IMAGE = f"{ADDRESS}/python:latest"
REPLICAS = 6
LEFT_OUT = {"site-packages", "test", "__pycache__", "idlelib", "tkinter", "ensurepip", "lib2to3"}
HEALTHY = r"printf 'GET / HTTP/1.0\r\n\r\n' | nc -w 1 127.0.0.1 80 | grep -q 200"
TRAFFIC = "/srv/http_traffic.py"
POOL = f"{CLUSTER}-worker-general"
LOST_PER_MISSED_STOP = 10
"""A client's share of requests for one task, during the two seconds that its stale address may be used."""
WHERE = "node.labels.quorate.pool==general"


def python_files() -> set[Path]:
    """Returns the interpreter that runs this test, its standard library, and the libraries that both load."""
    program, library = Path(sys.executable).resolve(), Path(json.__file__).resolve().parents[1]
    found = {
        path
        for path in library.rglob("*")
        if path.is_file() and not LEFT_OUT & set(path.parts) and not path.parent.name.startswith("config-")
    } | {program}
    # Without its bytecode each task compiles what it imports, on processors that all tasks share.
    compiled = (Path(cache_from_source(str(path))) for path in found if path.suffix == ".py")
    found |= {path for path in compiled if path.exists()}
    loading = [program, *(path for path in found if path.suffix == ".so")]
    return found | set(map(Path, linked_files(*loading)))


def push_python(cluster: AgentCluster) -> list[str]:
    """Push an image with Python and the traffic program, and return its name and command."""
    content = io.BytesIO(busybox_rootfs())
    with tarfile.open(fileobj=content, mode="a", dereference=True) as archive:
        for path in python_files():
            archive.add(path)
        archive.add(http_traffic.__file__, TRAFFIC)
    host = str(cluster.leading_host().docker_host)
    subprocess.run(
        ["docker", "-H", host, "import", "-", IMAGE],
        input=content.getvalue(),
        capture_output=True,
        check=True,
    )
    docker_cli.docker(host, "push", IMAGE)
    return [IMAGE, str(Path(sys.executable).resolve()), TRAFFIC]


def logs(cluster: AgentCluster, client: str, lines: str) -> subprocess.CompletedProcess[str]:
    """Return the last log lines of the clients on a host: counts on stdout, errors on stderr."""
    host = next(str(h.docker_host) for h in cluster.lab.hosts() if h.name == client)
    container = ["ps", "--quiet", "--filter", "label=com.docker.swarm.service.name=clients"]
    found = subprocess.run(["docker", "-H", host, *container], capture_output=True, text=True, check=True)
    command = ["docker", "-H", host, "logs", "--tail", lines, found.stdout.strip()]
    return subprocess.run(command, capture_output=True, text=True, check=True)


def sent(cluster: AgentCluster, client: str) -> dict[str, list[int]]:
    """Returns how many requests each kind of client has lost, and how many it has sent."""
    line = logs(cluster, client, "1").stdout
    assert line, "the client has not reported yet"
    return dict(json.loads(line))


@pytest.mark.every_engine
@pytest.mark.part("pools")
def test_clients_that_repeat_dns_lookups_lose_no_request_during_drains(
    cluster: AgentCluster,
) -> None:
    home = start_traffic(cluster)
    leaving = [node for node in cluster.nodes() if node.labels.get("quorate.pool") == "general"]
    with fewest_tasks(cluster, REPLICAS) as fewest:
        for node in leaving:
            for subcommand in ("drain", "undrain"):
                result = scripts_cluster(cluster, subcommand, node.hostname)
                assert result.returncode == 0, result.stderr
    assert fewest.count == REPLICAS
    after = assert_no_lost_requests(cluster, home)
    assert after["remembers"][0] > 0, "addresses that nobody looks up again end with their tasks"

    # With a plain Docker drain, the same check sees the task count drop.
    with fewest_tasks(cluster, REPLICAS) as fewest:
        busiest = running(cluster).most_common(1)[0][0]
        docker(cluster, "node", "update", "--availability", "drain", busiest)
        eventually(lambda: running(cluster)[busiest] == 0 and running(cluster).total() == REPLICAS)
    assert fewest.count < REPLICAS


@pytest.mark.part("pools")
def test_clients_that_repeat_dns_lookups_lose_no_request_during_scale_and_roll(
    cluster: AgentCluster,
) -> None:
    home = start_traffic(cluster)
    with fewest_tasks(cluster, REPLICAS) as fewest:
        scaled(cluster, 6)
        rebalanced = scripts_cluster(cluster, "level", "web")
        assert rebalanced.returncode == 0, rebalanced.stderr
        rolled(cluster, "ami-0900d0900d0900d09", surge=2)
        rolled(cluster, cluster.layout.image, surge=3)
        scaled(cluster, 3)
    assert fewest.count == REPLICAS
    assert_no_lost_requests(cluster, home)


def scaled(cluster: AgentCluster, size: int) -> None:
    """Resize the pool, and assert that it removes exactly the nodes that `--check` names."""
    eventually(lambda: running(cluster).total() == REPLICAS)  # a task that still stops counts in the choice
    before = cluster.layout.instances(POOL).keys()
    check = scripts_cluster(cluster, "scale", f"general={size}", "--check", "--json")
    chosen = set(json.loads(check.stdout).get("chosen", ()))
    result = scripts_cluster(cluster, "scale", f"general={size}")
    assert result.returncode == 0, result.stderr
    eventually(lambda: len(cluster.layout.instances(POOL)) == size)
    assert before - cluster.layout.instances(POOL).keys() == chosen


def rolled(cluster: AgentCluster, image: str, surge: int) -> None:
    """Roll every node of the pool to another image, `surge` at a time."""
    old = cluster.layout.instances(POOL).keys()
    cluster.layout.new_image("worker", "general", image)
    result = scripts_cluster(cluster, "roll", "general", "--bake-time", "2", "--surge", f"{surge}")
    assert result.returncode == 0, result.stderr
    eventually(lambda: old.isdisjoint(cluster.layout.instances(POOL)))
    assert len(cluster.layout.instances(POOL)) == len(old)


def start_traffic(cluster: AgentCluster) -> Node:
    """Forms a cluster whose three workers serve `web`; returns a fourth node, that of the clients."""
    layout = cluster.layout
    layout.spread, layout.survive, layout.pools = (1,), "none", {"general": 3, "clients": 1}
    layout.write_plan()
    cluster.form()
    home = next(node for node in cluster.nodes() if node.labels.get("quorate.pool") == "clients")
    command = push_python(cluster)
    docker(cluster, "network", "create", "--driver", "overlay", "front")
    common = ["service", "create", "--network", "front", "--no-resolve-image"]
    served = [
        *("--health-cmd", HEALTHY, "--health-interval", "1s", "--health-retries", "5"),
        *("--health-start-period", "60s"),  # a busy machine takes its time to start Python
        *("--stop-grace-period", "20s", "--endpoint-mode", "dnsrr", "--replicas", str(REPLICAS)),
    ]
    docker(cluster, *common, "--name", "web", *served, "--constraint", WHERE, *command, "serve")
    docker(cluster, *common, "--name", "clients", "--constraint", f"node.id=={home.id}", *command, "ask")
    eventually(lambda: sent(cluster, home.hostname))
    return home


def assert_no_lost_requests(cluster: AgentCluster, home: Node) -> dict[str, list[int]]:
    """Assert that no re-resolving client lost a request, and return the counts of all clients.

    The only exception is a task that the clients' engine kept in DNS, by its own log, until it exited.
    """
    after = eventually(lambda: sent(cluster, home.hostname))  # its last line may be a client's error
    errors = logs(cluster, home.hostname, "all").stderr.splitlines()
    missed = missed_task_stops(cluster.lab, home.name)
    print(f"lost of sent, by client: {after}; task stops that the engine missed: {missed}")
    lost = max(after[client][0] for client in ("resolves", "keeps", "proxy"))
    assert lost <= LOST_PER_MISSED_STOP * len(missed), [
        line for line in errors if not line.startswith("remembers")
    ]
    return after
