"""The runbook for a zone that loses packets, executed as written. The lab cannot shift traffic."""

import pytest

from quorate.app.routes.ingress_specs import ROUTER

from ..outages.operations_page import commands
from ..waiting import eventually
from .lossy_site import RELAY, WEB, lossy_site, nodes_to_drain

pytestmark = [pytest.mark.part("membership"), pytest.mark.timeout(1500)]


def test_the_runbook_leaves_a_lossy_zone_and_returns_to_it():
    recognize, drain, return_to_zone = commands("Partial zone failure")
    with lossy_site() as site:
        zone = site.follower_zone()
        site.prepare(zone)
        with site.visitors() as visitors:
            site.wait_until_all_serve(visitors)
            site.lab.switches.zone_lossy(zone)
            eventually(lambda: zone not in site.healthy_zones())

            nodes = nodes_to_drain(site.run(recognize))
            assert {site.lab.host(node).zone for node in nodes.split()} == {zone}
            site.run(drain, nodes=nodes)
            assert zone not in {task.zone for name in (WEB, RELAY, ROUTER) for task in site.tasks(name)}

            site.lab.switches.zone_up(zone)
            site.run(return_to_zone, nodes=nodes)
            site.wait_until_all_serve(visitors)
            assert zone in {task.zone for task in site.tasks(WEB)}
