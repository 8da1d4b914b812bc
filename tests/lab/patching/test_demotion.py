"""Swarm waits for a demoted manager to reconnect, instead of marking it down and stopping its tasks."""

import os
import signal
import time

import pytest

from quorate_lab.lab import Lab

from ..agent.cluster import AgentCluster
from ..cluster.conftest import folder
from ..cluster.restoring import RestoreWitness
from ..engine_api import ask
from ..waiting import eventually

pytestmark = pytest.mark.part("pools")

RECONNECT_SECONDS = 35
"""Longer than Swarm waits by default, even after an election. The test freezes the engine for this long."""


@pytest.fixture
def site():
    with folder() as directory:
        site = RestoreWitness(Lab(directory))
        site.lab.start()
        site.provision(1, 1, managersSchedulable=True)
        site.lab.wait_healthy()
        yield site


def test_a_demoted_manager_that_reconnects_slowly_is_not_marked_down(site):
    (old,) = site.hosts("manager")
    (dockerd,) = AgentCluster.processes(old, "dockerd")
    (node,), spec = site.managers(), ask(old.docker_host, "/swarm")["Spec"]
    service = "service create --detach --mode=global --network=host --name=proxy"
    site.docker(old.docker_host, *service.split(), site.push_image(), "sleep", "1d")
    eventually(lambda: site.running("proxy").total() == 2)

    site.aws("autoscaling").terminate_instance_in_auto_scaling_group(
        InstanceId=old.instance_id, ShouldDecrementDesiredCapacity=False
    )
    (new,) = eventually(lambda: set(site.engines("manager")) - {old.docker_host})
    eventually(lambda: "ManagerStatus" not in ask(new, f"/nodes/{node['ID']}"))
    os.kill(dockerd, signal.SIGSTOP)
    try:
        for _ in range(RECONNECT_SECONDS):
            assert ask(new, f"/nodes/{node['ID']}")["Status"]["State"] != "down"
            time.sleep(1)
    finally:
        os.kill(dockerd, signal.SIGCONT)
    eventually(lambda: ask(new, "/swarm")["Spec"] == spec)
    eventually(lambda: node["ID"] not in {other["ID"] for other in ask(new, "/nodes")})
