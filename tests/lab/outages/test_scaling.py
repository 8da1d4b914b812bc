"""A service and its pool follow the load while one leader is killed and the next is partitioned."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from .. import engine_api
from ..agent.cluster import BackgroundLoop
from ..cluster.conftest import folder
from ..cluster.operator_user import CLUSTER, operator_of
from ..waiting import eventually
from .conftest import QUICK, OutageWitness

pytestmark = pytest.mark.part("pools")

PROMETHEUS, NEIGHBOUR = "10.20.255.9", "10.20.255.10"
POOL = {"name": "general", "min": 3, "max": 9, "instanceTypes": ["t3.small"], "autoscale": True}
CONFIG = {
    "quorate:managers": "3",
    "quorate:workers": json.dumps([POOL]),
    "quorate:metricsFrom": json.dumps([f"{PROMETHEUS}/32"]),
}
JOBS_PER_REPLICA = 5
LABELS = {"metric": f"http://:9100/metrics jobs value {JOBS_PER_REPLICA}", "min": "3", "max": "8"}
SERVES = "echo jobs 0 >/var/www/metrics; exec httpd -f -p 9100 -h /var/www"


@pytest.fixture(scope="module")
def swarm() -> Iterator[OutageWitness]:
    """Three managers, and three workers with one `queue` task each, so each new task needs a new node."""
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = OutageWitness(lab)
        engine = witness.manager()
        witness.docker(engine, *QUICK)
        options = [f"--label=quorate.scale.{name}={value}" for name, value in LABELS.items()]
        options += ["--name=queue", "--replicas=3", "--replicas-max-per-node=1", "--stop-signal=KILL"]
        witness.docker(engine, "service", "create", "-d", *options, witness.push_image(), "sh", "-c", SERVES)
        eventually(lambda: witness.at_work("queue") == 3)
        yield witness


def replicas(swarm: OutageWitness) -> int:
    """Return the service's replica count, waiting out any election."""
    spec = eventually(lambda: engine_api.ask(swarm.manager(), "/services/queue"))["Spec"]
    return int(spec["Mode"]["Replicated"]["Replicas"])


def group(swarm: OutageWitness) -> dict[str, Any]:
    return swarm.groups()[f"{CLUSTER}-worker-general"]


def need(swarm: OutageWitness, count: int, *, but: str = "") -> None:
    """Make one task outside the zone `but` report the load of `count` replicas, and the others none."""
    jobs = count * JOBS_PER_REPLICA
    for host in swarm.lab.hosts():
        if host.role == "worker" and host.zone != but and host.docker_host:
            for task in swarm.docker(host.docker_host, "ps", "-q", "--filter=name=queue").split():
                swarm.docker(
                    host.docker_host, "exec", task, "sh", "-c", f"echo jobs {jobs} >/var/www/metrics"
                )
                jobs = 0
    assert not jobs


def test_only_addresses_in_the_metrics_from_setting_can_scrape_a_worker(
    swarm: OutageWitness,
) -> None:
    worker = next(host for host in swarm.lab.hosts() if host.role == "worker")
    url = f"http://{worker.address}:9377/metrics"

    eventually(lambda: 'service="queue"' in OutsideClient(swarm.lab.names, PROMETHEUS).get(url)[1], pause=1)
    with pytest.raises(TimeoutError):
        OutsideClient(swarm.lab.names, NEIGHBOUR).connect(worker.address, 9377, timeout=3)


@pytest.mark.timeout(1200)
def test_autoscaling_survives_a_killed_and_a_partitioned_leader_without_extra_nodes(
    swarm: OutageWitness,
) -> None:
    policy, lab = swarm.lab.deploy(CONFIG)["operatorPolicy"], swarm.lab
    counts: list[int] = []
    with operator_of(swarm, policy) as operator, BackgroundLoop(lambda: counts.append(replicas(swarm)), 1.0):

        def report() -> str:
            return operator.cluster("status", "--scaling").stdout

        # Kill the leader just after it has requested a node.
        need(swarm, 4)
        eventually(lambda: group(swarm)["DesiredCapacity"] == 4)
        killed = eventually(swarm.led)
        lab.switches.host_kill(killed)

        # After its warm-up, the successor counts that node instead of launching another.
        eventually(lambda: swarm.at_work("queue") == 4)
        lab.switches.host_start(killed)
        eventually(lambda: "the leader was elected less than 60 s ago" in report(), pause=2)
        eventually(lambda: "pool general" in (status := report()) and "was elected" not in status, pause=3)
        assert (replicas(swarm), group(swarm)["DesiredCapacity"]) == (4, 4)
        swarm.wait_recovered()

        # Partition this leader's zone, including the samples of its tasks, and raise the load.
        lost = swarm.zone_of(eventually(swarm.led))
        lab.switches.zone_cut(lost)
        need(swarm, 5, but=lost)

        # The third leader adds a replica, launches nodes in the other zones, and does not scale in.
        eventually(lambda: replicas(swarm) == 5)
        eventually(lambda: swarm.at_work("queue", lost) == 5, seconds=480, pause=1)
        eventually(lambda: f"scale-in is paused: zone {lost} is unavailable" in report(), pause=3)
        outside = [host for host in lab.hosts() if host.role == "worker" and host.zone != lost]
        assert len(outside) == 5, report()

        # The partitioned leader reverts none of this when it returns.
        lab.switches.zone_up(lost)
        eventually(lambda: [reachable for _, reachable in swarm.heads()] == [3] * 3, pause=1)
        eventually(lambda: "pool general" in (status := report()) and "is unavailable" not in status, pause=3)
        eventually(lambda: swarm.at_work("queue") == 5)
        print(report())
    assert counts == sorted(counts) and counts[-1] == 5
