"""A node removed by scale-in leaves the load balancer in the same order as a drained node."""

from __future__ import annotations

from dataclasses import replace

import pytest

from quorate.swarm.state.ingress import IngressState
from quorate.swarm.state.snapshot import Snapshot

from ..autoscale.played_pools import Fleet, PlayedPools
from .balancer_model import Balancer
from .served_cluster import LISTENER


class ServedPools(PlayedPools):
    """A pool with `autoscale` behind a load balancer; a node listens for as long as it is not drained."""

    def __init__(self, fleet: Fleet, delay: int) -> None:
        self.balancer = Balancer(delay)
        self.register_target = self.balancer.register_target
        self.deregister_target = self.balancer.deregister_target
        self.listener = replace(LISTENER, groups=(fleet.group,))
        self.lost: list[tuple[float, str]] = []
        super().__init__(fleet)

    def snapshot(self) -> Snapshot:
        found = super().snapshot()
        assert found.plan is not None
        plan = replace(found.plan, listeners=(self.listener,), deregistration_seconds=self.balancer.delay)
        targets = {self.listener.target_group: self.balancer.target_states("")}
        return replace(found, plan=replace(plan, drain_seconds=60), ingress=IngressState(targets))

    def serve(self) -> None:
        listening = {node.id: node for node in self.swarm.nodes.values() if node.availability != "drain"}
        self.balancer.tick(
            self.now,
            lambda instance: instance in listening and "quorate.ingress" in listening[instance].labels,
        )
        self.lost += [(self.now, instance) for instance in self.balancer.receivers() - listening.keys()]


@pytest.mark.slow
def test_scale_in_loses_no_connection_if_deregistration_exceeds_the_drain_timeout() -> None:
    cluster = ServedPools(Fleet(desired=5), delay=180)
    cluster.swarm.deploy("shop", 4, cpus=1)
    cluster.run(1200, cluster.serve)
    assert cluster.sizes() == {"web": 3} and cluster.lost == []
    assert cluster.balancer.target_states("") == {machine.id: "healthy" for machine in cluster.staying()}


@pytest.mark.slow
def test_a_node_whose_scale_in_is_cancelled_mid_deregistration_is_a_target_again() -> None:
    cluster = ServedPools(Fleet(desired=4), delay=180)
    cluster.swarm.deploy("shop", 4, cpus=1)
    while "draining" not in cluster.balancer.target_states("").values():
        assert cluster.now < 1000
        cluster.run(1, cluster.serve)
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(240, cluster.serve)
    assert list(cluster.balancer.target_states("").values()) == ["healthy"] * 4 and cluster.lost == []
