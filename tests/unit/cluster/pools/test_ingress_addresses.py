"""`scale` names a full ingress network, before it launches instances or as soon as one has joined."""

import time
from dataclasses import replace

import pytest

from quorate.client.follow_request import RequestFailed
from quorate.cluster.pools.ingress_addresses import require_addresses
from quorate.cluster.pools.scale import NotReady, scale_pool
from quorate.contract.overlay_subnets import NO_INGRESS
from quorate.contract.reports import Report, ReportedIngress, ReportedPool, ReportedWarning
from quorate.contract.requests import Request

from .simulated_pool import ORIGINAL, SimulatedPool


def test_a_pool_cannot_grow_beyond_the_free_addresses_of_the_ingress_network():
    report = Report(time.time(), "swarm", "m1", 1, 2, "zone", ingress=ReportedIngress(253, 249, 3))
    require_addresses(report, "general", 1)
    with pytest.raises(RequestFailed, match="network ingress, which has 1 of 253 free"):
        require_addresses(report, "general", 2)
    for unknown in ({"at": 0.0}, {"ingress": None}, {"ingress": ReportedIngress()}):
        require_addresses(replace(report, **unknown), "general", 2)


def test_a_node_that_joins_without_an_ingress_address_fails_the_scale_out_at_once(monkeypatch):
    world = SimulatedPool(monkeypatch)
    original_report = world.table.report

    def report():
        healthy = original_report()
        nodes = {instance: instance in ORIGINAL for instance in healthy.pools[0].nodes}
        warnings = tuple(
            ReportedWarning(NO_INGRESS, instance, "no address on network ingress")
            for instance in nodes.keys() - ORIGINAL
        )
        return replace(healthy, pools=(ReportedPool("general", nodes),), warnings=warnings)

    world.table.report = report
    with pytest.raises(NotReady, match="no address on network ingress"):
        scale_pool(world.table, world.pool, 5, Request("r", "scale", seconds=500), lambda *_: None)
    assert world.now < 60 and sorted(world.pool.members) == ORIGINAL
