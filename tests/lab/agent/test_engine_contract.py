"""The engine contract against real engines. tests/unit/agent/model runs it against the fake."""

import pytest

from quorate.swarm.docker.client import Engine

from ...engine_contract import EngineContract
from ..waiting import eventually
from .cluster import cluster_in
from .services import docker


class RealSwarm:
    wait = staticmethod(eventually)

    def __init__(self, cluster):
        self._cluster, leader = cluster, cluster.leading_host()
        follower = next(host for host in cluster.managers() if host.address != leader.address)
        worker = next(host for host in cluster.lab.hosts() if host.role == "worker")
        self.leader, self.follower, self.worker = (
            Engine(h.docker_host, 30) for h in (leader, follower, worker)
        )
        eventually(self.follower.nodes)  # a new manager refuses requests for a moment

    def deploy(self, replicas):
        create = f"service create --detach --quiet --replicas {replicas}".split()
        return docker(self._cluster, *create, self._cluster.lab.image(), "sleep", "9999").strip()

    def remove(self, service):
        docker(self._cluster, "service", "rm", service)

    def power_off(self, node):
        self._cluster.lab.switches.host_kill(node.instance)


@pytest.fixture(scope="module")
def swarm(tmp_path_factory):
    """One cluster for all tests; the last one powers off a worker."""
    with cluster_in(tmp_path_factory.mktemp("lab")) as cluster:
        cluster.layout.spread, cluster.layout.pools = (1, 1, 1), {"general": 2}
        cluster.form()
        yield RealSwarm(cluster)


class TestRealEngine(EngineContract):
    pass
