"""The example `sites`: one port in front of two services, by host name."""

from __future__ import annotations

import json

import pytest

from quorate_lab.outside.steady_load import SteadyLoad

from .three_hosts import ThreeHosts

pytestmark = pytest.mark.part("stacks")


def proxy_processes(hosts: ThreeHosts) -> dict[str, str]:
    """Returns the process ids in each proxy's task. HAProxy reloads by starting another process."""
    return {
        task["ID"]: hosts.at_task(task, "exec", "pidof", "haproxy") for task in hosts.tasks("ingress_proxy")
    }


def test_host_names_route_to_their_services_and_scaling_reloads_no_proxy(hosts: ThreeHosts):
    image, client, url = hosts.lab.image("web"), hosts.site.client, hosts.site.url(path="/who")
    hosts.deploy_ingress(image, INGRESS_ROUTES="../sites/routes.cfg", INGRESS_REVISION="sites")
    hosts.deploy("sites", "sites/compose.yaml", WEB_IMAGE=image)
    for name in ("blog", "shop"):
        hosts.wait_proxies_answer(f"{name}.example.com")
    processes = proxy_processes(hosts)

    with (
        SteadyLoad(client, url, rate=25, headers={"Host": "blog.example.com"}) as blog,
        SteadyLoad(client, url, rate=25, headers={"Host": "Shop.Example.com:80"}) as shop,
    ):
        for blogs, shops in ((3, 1), (1, 3)):
            hosts.deploy(
                "sites", "sites/compose.yaml", WEB_IMAGE=image, BLOG_REPLICAS=blogs, SHOP_REPLICAS=shops
            )
            hosts.wait_answering("sites_blog", Host="blog.example.com")
            hosts.wait_answering("sites_shop", Host="shop.example.com")

    for service, tally in (("sites_blog", blog.tally()), ("sites_shop", shop.tally())):
        assert not tally.failures, str(tally)
        assert {json.loads(body)["service"] for body in tally.answers} == {service}
    assert client.get(url, headers={"Host": "other.example.com"})[0] == 404
    assert proxy_processes(hosts) == processes
