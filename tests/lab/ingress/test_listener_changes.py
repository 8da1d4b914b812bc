"""`up` adds, changes and removes listeners while clients use one that stays."""

from __future__ import annotations

import json
from typing import Any

import pytest

from quorate_lab.outside.outside_client import OutsideClient

from ..waiting import eventually
from .ingress_lab import IngressSite
from .port_scan import scan

pytestmark = pytest.mark.part("ingress")

STAYING = {"name": "http", "port": 80}


def test_adding_changing_or_removing_a_listener_loses_no_request_on_other_listeners(
    site: IngressSite,
) -> None:
    site.wait_healthy()
    nodes, hosts = site.client.resolve(site.dns_name), {host.instance_id for host in site.lab.hosts()}
    # A scan ends after a second of silence, so neither client may be the one that sends the load.
    office, visitor = (OutsideClient(site.lab.names, address) for address in ("203.0.113.9", "198.51.100.8"))

    def up(*further: dict[str, Any]) -> None:
        outputs = site.lab.deploy(site.config | {"quorate:ingress": json.dumps([STAYING, *further])})
        assert outputs["ingress"]["dnsName"] == site.dns_name

    def reaches(client: OutsideClient, *ports: int) -> None:
        def exactly() -> bool:
            found = scan(client, nodes, {80, 8080, 8081})
            assert found == {(node, port, "open") for node in nodes for port in ports}
            return all(client.get(f"http://{node}:{port}/who")[0] == 200 for node in nodes for port in ports)

        eventually(exactly)

    second = {"name": "second", "port": 8080, "target": 80}
    with site.load(path="/who", rate=30) as load:
        try:
            up(second)
            site.wait_healthy(8080, count=3)
            reaches(visitor, 80, 8080)

            up(second | {"port": 8081, "from": "203.0.113.0/24"})
            reaches(office, 80, 8081)
            reaches(visitor, 80)
        finally:
            up()
        reaches(office, 80)

    tally = load.tally()
    assert tally.sent > 100 and not tally.failures, str(tally)
    assert {host.instance_id for host in site.lab.hosts()} == hosts
