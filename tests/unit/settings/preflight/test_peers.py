"""A network that nodes route to Docker's own networks gets a warning, and a broad rule does not."""

import pytest

from quorate.settings.preflight.check_peers import peer_findings

HTTPS = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "example.com"}
USES = {
    "egressRules[0].to": lambda network: {"egressRules": [{"to": network, "port": 5432}]},
    "metricsFrom[0]": lambda network: {"metricsFrom": [network]},
    "ingress[0].from": lambda network: {"ingress": [{"name": "web", "port": 80, "from": network}]},
    "ingress[0].trustedProxies": lambda network: {"ingress": [HTTPS | {"trustedProxies": [network]}]},
}


@pytest.mark.parametrize("key", USES)
@pytest.mark.parametrize(
    ("network", "inside"),
    [("172.17.4.0/24", "docker0"), ("172.18.0.0/16", "docker_gwbridge"), ("10.129.0.0/16", "overlayCidr")],
)
def test_a_network_inside_one_of_dockers_ranges_is_a_warning(settings, key, network, inside):
    (finding,) = peer_findings(settings(**USES[key](network)))
    assert (finding.key, finding.value, finding.blocking) == (key, network, False)
    assert inside in finding.bound


@pytest.mark.parametrize("key", USES)
@pytest.mark.parametrize("network", ["10.0.0.0/8", "172.16.0.0/12", "172.19.0.0/24"])
def test_a_broad_or_separate_network_is_silent(settings, key, network):
    assert list(peer_findings(settings(**USES[key](network)))) == []


def test_peers_that_are_no_ipv4_network_are_silent(settings):
    listener = HTTPS | {"from": "vpc", "trustedProxies": ["2001:db8::/32"]}
    assert list(peer_findings(settings(ingress=[listener], metricsFrom=["sg-12345678"]))) == []
