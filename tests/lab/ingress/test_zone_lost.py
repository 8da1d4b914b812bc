"""Cuts a zone's power under external load. `benchmarks/zone_lost.py` measures the same scenario."""

from __future__ import annotations

import time

import pytest

from ..waiting import eventually
from .ingress_lab import ingress_lab


@pytest.mark.part("ingress")
def test_requests_to_a_lost_zone_fail_only_until_its_address_leaves_dns() -> None:
    with ingress_lab() as site:
        site.serve_web()
        hosts = site.lab.hosts()
        # The zone has neither the manager nor the task, so only the load balancer determines failures.
        with_task = site.client.get(site.url(path="/who"))[1]
        spared = {host.zone for host in hosts if host.role == "manager" or f'"{host.name}' in with_task}
        zone = min({host.zone for host in hosts} - spared)
        (balancer,) = site.lab.balancers()["balancers"]
        (node,) = (entry["address"] for entry in balancer["nodes"] if entry["zone"] == zone)

        with site.load(path="/who") as load:
            cut_at = time.time()
            site.lab.switches.zone_down(zone)
            eventually(lambda: node not in site.client.resolve(site.dns_name))
            gone_at = time.time()
            eventually(lambda: load.tally().failures)
            site.lab.switches.zone_up(zone)
            eventually(lambda: node in site.client.resolve(site.dns_name))
            before = load.tally().sent
            eventually(lambda: load.tally().sent > before + 300)

    tally = load.tally()
    assert {failure.address for failure in tally.failures} == {node}, tally
    assert cut_at < tally.failures[-1].sent_at < gone_at, tally
