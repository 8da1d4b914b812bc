"""`cluster ingress` finds a backend name that reaches the services of two stacks."""

import pytest

from quorate.agent.steward.ingress.backends import find_backends
from quorate.cluster.ingress.compare import find_gaps
from quorate.cluster.ingress.load_balancers import AwsIngress
from quorate.contract.published_ports import SwarmIngress
from quorate.resources import resource_path
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK


def service(stack, key, network="edge", alias=None, **container):
    networks = [{"Target": network, "Aliases": [alias or key]}]
    template = {"Networks": networks, "ContainerSpec": container}
    spec = {"Name": f"{stack}_{key}", "Labels": {LABEL_STACK: stack}, "TaskTemplate": template}
    return SwarmService(spec["Name"], 1, spec | {"EndpointSpec": {"Ports": [{"PublishedPort": 80}]}})


def backends(backend, *services, routes="ingress"):
    config = {"ConfigID": routes, "File": {"Name": "/etc/haproxy/routes.cfg"}}
    proxy = service("ingress", "proxy", Env=[f"BACKEND={backend}", "BACKEND_PORT=8080"], Configs=[config])
    found = find_backends(
        [proxy, *services], lambda key: resource_path(f"examples/{key}/routes.cfg").read_bytes()
    )
    return tuple(found)


SHOP, STAGING = service("shop", "web"), service("staging", "web")


def test_a_short_name_that_two_stacks_share_is_a_gap_that_names_both():
    (gap,) = find_gaps(SwarmIngress(backends=backends("web", SHOP, STAGING)), AwsIngress())
    assert (gap.about, gap.part) == ("service ingress_proxy", "service")
    assert "shop_web, staging_web" in gap.text and "INGRESS_BACKEND" in gap.text


def test_the_advice_does_not_choose_the_service_that_gets_all_requests():
    (gap,) = find_gaps(SwarmIngress(backends=backends("web", SHOP, service("dev", "web"))), AwsIngress())
    assert "=dev_web" not in gap.text


def test_a_service_that_is_scaled_to_zero_shares_no_requests():
    standby = SwarmService("staging_web", 1, STAGING.spec | {"Mode": {"Replicated": {"Replicas": 0}}})
    (backend,) = backends("web", SHOP, standby)
    assert backend.services == ("shop_web", "staging_web") and not backend.ambiguous


@pytest.mark.parametrize(
    ("name", "other", "reached"),
    [
        ("shop_web", STAGING, ("shop_web",)),
        ("web", service("staging", "web", network="private"), ("shop_web",)),
        ("web", service("shop", "canary", alias="web"), ("shop_canary", "shop_web")),
        ("api", STAGING, ()),
    ],
)
def test_a_backend_within_one_stack_is_no_gap(name, other, reached):
    (backend,) = backends(name, SHOP, other)
    assert backend.services == reached and not find_gaps(SwarmIngress(backends=(backend,)), AwsIngress())


def test_routes_by_hostname_are_checked_instead_of_the_unused_default():
    found = backends("web", SHOP, STAGING, service("sites", "blog"), routes="sites")
    assert [(each.name, each.services) for each in found] == [
        ("sites_blog", ("sites_blog",)),
        ("sites_shop", ()),
    ]
