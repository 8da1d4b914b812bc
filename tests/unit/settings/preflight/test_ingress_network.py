"""The preview warns if the ingress network cannot hold every node."""

import pytest

from quorate.contract.reports import Report, ReportedIngress
from quorate.settings import Settings
from quorate.settings.preflight.check_ingress_network import deployed_ingress, ingress_network_warnings


def report(ingress):
    return Report(0.0, "swarm", "m1", 1, 2, "zone", ingress=ingress)


@pytest.mark.parametrize(
    ("workers", "deployed", "remedy"),
    [
        (250, deployed_ingress(report(None)), None),
        (251, deployed_ingress(report(None)), "enlarge-the-ingress-network"),
        (100, deployed_ingress(report(ReportedIngress(253, 200, 5))), "enlarge-the-ingress-network"),
        (1000, deployed_ingress(report(ReportedIngress(65533, 200, 5))), None),
        (1000, deployed_ingress(None), None),
        (1000, None, None),
        (1100, None, "larger overlayCidr"),
    ],
)
def test_preflight_warns_if_the_pools_max_sizes_exceed_the_ingress_network(workers, deployed, remedy):
    pools = [
        {"name": name, "min": 0, "instanceTypes": ["t3.small"], "max": (workers + n) // 2}
        for n, name in enumerate("ab")
    ]
    keys = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678", "managers": 3}
    settings = Settings.model_validate({**keys, "overlayCidr": "10.128.0.0/20", "workers": pools})
    warnings = ingress_network_warnings(settings, deployed, "quorate")
    assert [remedy in warning for warning in warnings] == [True] * bool(remedy)
