"""Installing and removing the files of `strictChecks`. tests/lab/router runs them on real HAProxy."""

import re
from dataclasses import replace

from quorate.operations.app.routes import Route
from quorate.operations.app.routes.ingress_specs import HEALTH, PROXY, ROUTER, node_services, router_service

from .routed_site import HTTPS, site, web

__all__ = ["site"]

STRICT = (replace(HTTPS, strict_checks=True),)
SHOP = Route("shop.example.com", "shop_web", 8000, "shop")


def strict_services(site):
    configs = {
        name: site.cluster.engine.service(name).template["ContainerSpec"]["Configs"]
        for name in (ROUTER, PROXY, HEALTH)
    }
    return {name for name in configs if any(entry["ConfigName"].endswith(".lua") for entry in configs[name])}


def test_without_the_key_the_node_services_are_those_of_version_0_7_0(site):
    services = node_services("", site.table.plan())

    assert [service.digest for service in services] == ["c949b63610c7", "fbf1cc789baa"]


def test_without_the_key_the_router_has_no_strict_checks():
    files = router_service("", [SHOP]).files

    assert files.keys() == {"common.cfg", "unavailable.html", "routes.map", "router.cfg"}
    assert "lua" not in files["router.cfg"]


def test_only_up_turns_the_checks_on_and_off(site):
    site.ensure()
    for listeners, port, after in ((STRICT, "8000", {ROUTER, PROXY, HEALTH}), ((HTTPS,), "9000", set())):
        before = strict_services(site)
        site.listeners = listeners
        site.release("shop", web=web(port=port))
        assert strict_services(site) == before

        assert site.ensure()
        assert strict_services(site) == after
        assert not site.ensure()


def test_a_service_has_one_http_check_while_its_port_changes_and_whatever_its_routes():
    routes = [
        replace(SHOP, host="*.example.com"),
        replace(SHOP, host="a.example.com", path="/api", timeout=5),
        replace(SHOP, port=9000),
        replace(SHOP, redirects=("www.example.com",)),
    ]

    files = router_service("", routes, strict_checks=True).files

    (request,) = (line for line in files["router_checks.cfg"].splitlines() if "http-check send" in line)
    assert "uri / ver HTTP/1.1 hdr Host shop.example.com " in request
    assert f"fd-hard-limit {65536 + 128}\n" in files["common.cfg"]
    backends = re.findall(r"^backend (shop\S+)", files["router.cfg"], re.MULTILINE)
    call = files["router_checks.lua"].splitlines()[-1]
    assert [name for name in backends if f'"{name}"' not in call] == ["shop_web:to:shop.example.com"]
