"""Preflight warns about listeners that their own targets cannot call, and about the target quota."""

import pytest

from quorate.settings.preflight.check_targets import hairpin_findings, target_quota_findings

WEB = {"name": "web", "port": 80}
THREE = [{"name": f"web-{port}", "port": port} for port in (80, 81, 82)]


@pytest.mark.parametrize(
    ("keys", "warns"),
    [
        ({"from": "vpc"}, True),
        ({"from": "vpc", "protocol": "udp"}, True),
        ({"from": "10.0.0.0/8"}, True),
        ({"from": "192.168.0.0/16"}, False),
        ({"from": "vpc", "clientAddress": "none"}, False),
        ({"from": "vpc", "clientAddress": "proxy-protocol"}, False),
        ({}, False),
    ],
)
def test_an_internal_listener_that_preserves_client_addresses_gets_a_warning(settings, keys, warns):
    found = hairpin_findings(settings(ingress=[WEB | keys]))

    assert [(finding.key, finding.blocking) for finding in found] == [
        ("ingress[0].clientAddress", False)
    ] * warns


@pytest.mark.parametrize(
    ("pool", "keys", "warns"),
    [
        ({"max": 166}, {"crossZone": True}, False),
        ({"max": 167}, {"crossZone": True}, True),
        ({"max": 166}, {"crossZone": True, "managersSchedulable": True}, True),
        ({"max": 250}, {"crossZone": True, "ingress": [*THREE[1:], WEB | {"from": "vpc"}]}, False),
        ({"max": 498}, {}, False),
        ({"max": 499}, {}, True),
        ({"max": 167, "zones": ["use1-az1"]}, {}, True),
        ({"max": 1000}, {"ingress": []}, False),
    ],
)
def test_targets_of_all_listeners_count_against_the_load_balancer_quota(settings, pool, keys, warns):
    workers = [{"name": "general", "min": 0, "instanceTypes": ["t3.small"], **pool}]

    found = target_quota_findings(settings(**{"ingress": THREE, "workers": workers, **keys}))

    assert [(finding.key, finding.blocking) for finding in found] == [("ingress", False)] * warns
