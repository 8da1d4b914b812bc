"""The listeners of `ingress`: accepted values, refused values, and how a change affects clients."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest

from quorate.contract.listeners import PlannedListener
from quorate.settings.changes.ingress import DeployedBalancer, DeployedIngress, check_ingress_changes
from quorate.settings.network.load_balancers import Scheme, scheme_of
from quorate.settings.problems import SettingsRefused

WEB = {"name": "web", "port": 80}
CERTIFICATE = "arn:aws:acm:us-east-1:123456789012:certificate/12345678-1234-1234-1234-123456789012"
ZONES = ("use1-az1", "use1-az2", "use1-az4")


def network(**public: str) -> dict[str, Any]:
    subnets = {zone: {"private": f"subnet-0000000{zone[-1]}"} for zone in ZONES}
    for zone, subnet in public.items():
        subnets[f"use1-{zone}"]["public"] = subnet
    return {"vpcId": "vpc-00000000", "subnets": subnets}


@pytest.mark.parametrize(
    ("sources", "scheme"),
    [
        ("internet", "internet-facing"),
        ("203.0.113.0/24", "internet-facing"),
        (["10.0.0.0/8", "203.0.113.7/32"], "internet-facing"),
        ("10.0.0.0/7", "internet-facing"),
        ("vpc", "internal"),
        (["vpc", "192.168.0.0/24", "100.64.0.0/10"], "internal"),
    ],
)
def test_a_listener_is_internal_only_if_all_its_allowed_client_ranges_are_private(
    settings: Any, sources: Any, scheme: str
) -> None:
    (listener,) = settings(ingress=[WEB | {"from": sources}]).ingress
    assert scheme_of(listener) == scheme


@pytest.mark.parametrize(
    ("keys", "beginning"),
    [
        ({"protocol": "udp", "clientAddress": "none"}, "clientAddress = none: must be preserve with"),
        (
            {"protocol": "udp", "clientAddress": "proxy-protocol"},
            "clientAddress = proxy-protocol: must be pre",
        ),
        (
            {"port": 2377, "from": "vpc"},
            "port = 2377: must not be a reserved port; Swarm uses it",
        ),
        ({"trustedProxies": "192.0.2.0/24"}, "trustedProxies = 192.0.2.0/24: requires protocol: tls"),
        ({"trustedProxies": ["0.0.0.0/0"]}, "trustedProxies[0] = 0.0.0.0/0: must be"),
        ({"trustedProxies": ["192.0.2.1/24"]}, "trustedProxies[0] = 192.0.2.1/24: must be"),
        ({"port": 7946, "target": 80}, "port = 7946: must not be a reserved port"),
        ({"target": 4789, "protocol": "udp"}, "target = 4789: must not be a reserved port"),
        ({"target": 8404}, "target = 8404: must not be a reserved port; the health service"),
        ({"target": 9377}, "target = 9377: must not be a reserved port; the metrics sampler"),
        ({"health": {"port": 7946}}, "health.port = 7946: must not be a reserved port"),
        ({"port": 2375}, 'from = ["internet"]: must not be the whole internet on port 2375'),
        ({"target": 2376, "from": "0.0.0.0/0"}, 'from = ["0.0.0.0/0"]: must not be the whole internet'),
        (
            {"port": 2376, "from": ["0.0.0.0/1", "128.0.0.0/1"]},
            'from = ["0.0.0.0/1", "128.0.0.0/1"]: must not',
        ),
        ({"pools": ["general", "front"]}, "pools[1] = front: must be a pool in workers (general)"),
        ({"protocol": "tls"}, "certificate = (not set): must be set with protocol: tls"),
        ({"certificate": CERTIFICATE}, "certificate = arn:aws:acm:"),
        ({"protocol": "tls", "certificate": "shop.example"}, "certificate = shop.example: must be the ARN"),
        ({"http2": True}, "http2 = true: must be omitted with protocol: tcp"),
        ({"http2": True, "protocol": "udp"}, "http2 = true: must be omitted with protocol: udp"),
        ({"strictChecks": True}, "strictChecks = true: requires protocol: tls and port: 443"),
        ({"zonalShift": "sometimes"}, "zonalShift = sometimes: must be true or false"),
        ({"protocol": "http"}, "protocol = http: must be tcp, tls or udp"),
        (
            {"protocol": "udp", "health": {"path": "/"}},
            "health.port = (not set): must be set with protocol: udp",
        ),
        ({"health": {}}, "health = {}: must have a path or a port"),
        ({"health": {"path": "up"}}, "health.path = up: must start with /"),
        ({"health": {"pth": "/"}}, "health.pth = /: unknown key (did you mean path"),
        ({"from": "10.0.0.7/24"}, "from[0] = 10.0.0.7/24: must be internet, vpc, an IPv4 network"),
        ({"from": "::/0"}, "from[0] = ::/0: must be internet, vpc"),
        ({"from": []}, "from = []: must be internet, vpc"),
        ({"from": 5}, "from = 5: must be internet, vpc"),
        ({"port": 0}, "port = 0: must be an integer from 1 to 65535"),
        ({"target": True}, "target = true: must be an integer"),
        ({"name": "Web"}, "name = Web: must be 1 to 32"),
    ],
)
def test_a_bad_listener_is_refused_in_one_line(lines: Any, keys: dict[str, Any], beginning: str) -> None:
    (line,) = lines(ingress=[WEB | keys])
    assert line.startswith(f"quorate:ingress[0].{beginning}")


@pytest.mark.parametrize(
    ("second", "beginning"),
    [
        ({"name": "dns", "port": 80, "protocol": "udp"}, "port = 80: must be unique"),
        ({"name": "web", "port": 81}, "name = web: must be unique"),
        (
            {"name": "behind", "port": 81, "target": 80, "clientAddress": "proxy-protocol"},
            "clientAddress = proxy-protocol: must not be proxy-protocol, to match ingress[0]",
        ),
    ],
)
def test_a_listener_that_conflicts_with_another_listener_is_refused(
    lines: Any, second: Any, beginning: str
) -> None:
    (line,) = lines(ingress=[WEB, second])
    assert line.startswith(f"quorate:ingress[1].{beginning}")


def test_a_listener_may_expose_the_docker_engine_port_to_specific_networks(settings: Any) -> None:
    assert settings(ingress=[WEB | {"port": 2376, "from": "203.0.113.0/24"}]).ingress


def test_a_listener_is_refused_unless_some_nodes_run_tasks(lines: Any, settings: Any) -> None:
    (line,) = lines(ingress=[WEB], workers=[])
    assert "must have target nodes" in line
    assert settings(ingress=[WEB], workers=[], managersSchedulable="true").ingress


def test_a_listener_with_more_source_ranges_than_a_security_group_holds_is_refused(lines: Any) -> None:
    (line,) = lines(ingress=[WEB | {"from": [f"203.0.113.{n}/32" for n in range(61)]}])
    assert line.startswith("quorate:ingress = 61 sources: must have at most 60")


def test_a_deregistration_delay_above_the_aws_limit_is_refused(lines: Any) -> None:
    (line,) = lines(deregistrationDelay=3601)
    assert "must be an integer from 0 to 3600" in line


def test_in_an_existing_vpc_only_public_listeners_need_public_subnets(lines: Any, settings: Any) -> None:
    given = network(az1="subnet-000000a1", az4="subnet-000000a4")
    (line,) = lines(ingress=[WEB], network=given)
    assert line.startswith("quorate:network.subnets.use1-az2.public = (not set): must be set")
    assert settings(ingress=[WEB | {"from": "vpc"}], network=given).ingress


def deployed(*, protected: bool, zones: tuple[str, ...] = ZONES) -> DeployedIngress:
    subnets = {zone: f"subnet-000000a{zone[-1]}" for zone in zones}
    return DeployedIngress({Scheme.INTERNET_FACING: DeployedBalancer("old.example", subnets, protected)})


PUBLIC = {"az1": "subnet-000000a1", "az2": "subnet-000000a2", "az4": "subnet-000000a4"}
DNS_NAME_LOSSES = [
    ({"zones": ["use1-az1", "use1-az2", "use1-az6"]}, "zones", "loses its subnet in use1-az4"),
    (
        {"network": network(**PUBLIC | {"az2": "subnet-000000b2"})},
        "network.subnets.use1-az2.public",
        "use1-az2",
    ),
    ({"ingress": []}, "ingress", "no listener is left on the internet-facing load balancer"),
    ({"ingress": [WEB | {"from": "vpc"}]}, "ingress", "no listener is left on the internet-facing"),
]


@pytest.mark.parametrize(("keys", "key", "cause"), DNS_NAME_LOSSES)
def test_losing_a_load_balancers_dns_name_warns_or_is_refused_in_a_protected_stack(
    settings: Any, keys: dict[str, Any], key: str, cause: str
) -> None:
    changed = settings(**{"ingress": [WEB], "protect": "false", **keys})

    (warning,) = check_ingress_changes(changed, deployed(protected=False), "quorate")
    with pytest.raises(SettingsRefused) as refusal:
        check_ingress_changes(changed, deployed(protected=True), "quorate")

    assert cause in warning and "old.example" in warning
    assert str(refusal.value).startswith(f"quorate:{key} = ") and "protect to false" in str(refusal.value)


@pytest.mark.parametrize("keys", [{}, {"network": network(**PUBLIC)}])
def test_adding_a_zone_keeps_the_load_balancer(settings: Any, keys: dict[str, Any]) -> None:
    before = deployed(protected=True, zones=ZONES[:2])
    assert check_ingress_changes(settings(ingress=[WEB], **keys), before, "quorate") == ()


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"target": 81}, "gets a new target group"),
        ({"name": "shop"}, "gets a new target group"),
        ({"protocol": "udp"}, "gets a new target group"),
        ({"protocol": "tls", "certificate": CERTIFICATE}, "is recreated"),
        ({"from": "vpc"}, "moves to the internal load balancer"),
        ({"from": "203.0.113.0/24", "health": {"path": "/up"}, "pools": ["general"]}, ""),
    ],
)
def test_a_listener_change_that_affects_clients_gets_a_warning(
    settings: Any, keys: Any, message: str
) -> None:
    previous = PlannedListener(
        **{"name": "web", "port": 80, "protocol": "tcp", "target": 80, "sources": ("0.0.0.0/0",)},
        **{"target_group": "arn", "balancer": "public", "groups": (), "client_address": "preserve"},
        **{"health_port": 8404, "health_path": "/health", "own_health": False},
    )
    warnings = check_ingress_changes(
        settings(ingress=[WEB | keys]), DeployedIngress({}, (previous,)), "quorate"
    )
    assert [message in line for line in warnings] == ([True] if message else [])


@pytest.mark.parametrize(("before", "after"), [(True, False), (False, False), (True, True)])
def test_detaching_running_managers_gets_a_warning(settings: Any, before: bool, after: bool) -> None:
    running = DeployedIngress({}, (Mock(port=81),), managers_attached=before)
    warnings = check_ingress_changes(settings(ingress=[WEB], attachManagers=after), running, "quorate")
    assert ("deregisters the managers" in str(warnings)) == (before and not after)
