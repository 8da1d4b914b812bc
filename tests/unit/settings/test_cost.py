"""One estimate prices any valid settings, and names what it has no price for."""

import pytest

from quorate.cli.cost import cost_lines
from quorate.layout.cost import Bill, monthly
from quorate.settings.cost.estimate import estimate, worker_cost
from quorate.settings.parsing import parse_arguments

POOL = {"name": "web", "min": 2, "max": 6, "instance_types": ["m6i.large"]}
LISTENERS = {
    "none": [],
    "internet": [{"name": "http", "port": 80}],
    "vpc": [{"name": "api", "port": 8080, "sources": ["vpc"]}],
    "both": [{"name": "http", "port": 80}, {"name": "api", "port": 8080, "sources": ["vpc"]}],
}


def settings(**keys):
    return parse_arguments(
        {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-12345678", **keys}, "shop"
    )


def quantities(found):
    return {charge.name: charge.quantity for charge in found.charges}


@pytest.mark.parametrize("ingress", LISTENERS)
@pytest.mark.parametrize("egress", ["per-zone", "single", "endpoints", "public"])
def test_the_planner_and_the_cluster_estimate_differ_only_by_the_keys(egress, ingress):
    cluster = settings(
        managers=5, survive="node", managers_schedulable=True, egress=egress, ingress=LISTENERS[ingress]
    )
    charges = [charge for charge in estimate(cluster).charges if charge.name != "KMS keys"]

    planned = monthly(cluster.spread, Bill(egress=egress, ingress=ingress))

    assert sum(charge.monthly for charge in charges) == pytest.approx(planned)


@pytest.mark.parametrize(
    ("keys", "unpriced"),
    [
        ({"manager_instance_type": "i4i.large"}, "3 x managers (i4i.large)"),
        ({"workers": [POOL | {"instance_types": ["g5.xlarge"]}]}, "2 x workers (g5.xlarge)"),
        ({"disk": {"gib": 100, "type": "io2", "iops": 5000}}, "3 x disks of managers (100 GiB io2)"),
        ({"disk": {"iops": 6000}}, "3 x extra disk IOPS or throughput of managers"),
        ({"databases": {"db": {"version": 17, "class": "db.r7g.large"}}}, "1 x Multi-AZ RDS (db.r7g.large)"),
    ],
)
def test_a_resource_without_a_price_is_named_and_makes_the_total_a_lower_bound(keys, unpriced):
    cost = estimate(settings(**keys)).to_json()
    text = " ".join(cost_lines(cost, "us-east-1"))

    assert cost["unpriced"] == [unpriced]
    assert f"at least {cost['monthly']:.2f} USD" in text and f"No price is known for: {unpriced}." in text
    assert cost["monthly"] == pytest.approx(sum(item["monthly"] for item in cost["items"]))


@pytest.mark.parametrize(("running", "size"), [({}, 2), ({"web": 4}, 4), ({"web": 0}, 2), ({"web": 9}, 6)])
def test_a_running_pool_is_priced_at_its_size_within_the_new_limits(running, size):
    assert quantities(estimate(settings(workers=[POOL]), running))["workers (m6i.large)"] == size


@pytest.mark.parametrize("keys", [{}, {"egress": "public", "logs": True, "monitoring": True}])
def test_the_cost_of_a_worker_is_what_scaling_adds_to_the_estimate(keys):
    cluster = settings(workers=[POOL], **keys)

    added = estimate(cluster, {"web": 3}).monthly - estimate(cluster).monthly

    assert worker_cost(cluster, cluster.workers[0]) == pytest.approx(added, abs=0.03)
