"""Installing and removing the files of `strictChecks`. tests/lab/router runs them on real HAProxy."""

import re
import subprocess
from dataclasses import replace

import pytest

from quorate.app.routes.ingress_specs import HEALTH, PROXY, ROUTER, node_services, router_service
from quorate.app.routes.labels import Route
from quorate.app.routes.publishing import publish_routes
from quorate.app.routes.strict_checks import LUA_GUARD, NO_LUA_EXIT_CODE
from quorate.errors import Failed

from ....memory_swarm import containers, orchestrator
from ....memory_swarm.containers import Program
from .routed_site import HTTPS, site, web

__all__ = ["site"]

STRICT = (replace(HTTPS, strict_checks=True),)
WITHOUT_LUA = "registry.example.com/haproxy:plain"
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


@pytest.fixture
def image_without_lua(monkeypatch):
    program_of = orchestrator.program_of

    def run_guard(container, *arguments):
        if container["Image"] == WITHOUT_LUA and tuple(container["Command"][:3]) == LUA_GUARD:
            return Program(exit_code=NO_LUA_EXIT_CODE)
        return program_of(container, *arguments)

    monkeypatch.setattr(orchestrator, "program_of", run_guard)
    monkeypatch.setenv("QUORATE_INGRESS_IMAGE", WITHOUT_LUA)


@pytest.mark.slow
@pytest.mark.usefixtures("image_without_lua")
@pytest.mark.parametrize("is_installed", [False, True])
@pytest.mark.parametrize("remedy", ["opt-out", "image", "rebuild"])
def test_an_image_without_lua_is_refused_before_a_proxy_stops(site, monkeypatch, is_installed, remedy):
    if is_installed:
        site.ensure()
    serving = site.cluster.running("quorate-ingress")
    site.listeners = STRICT

    with pytest.raises(Failed, match=rf"{WITHOUT_LUA} has no Lua.*`strictChecks: false`"):
        site.ensure()

    site.cluster.sleep(30)
    assert site.cluster.running("quorate-ingress") == serving
    if remedy == "image":
        monkeypatch.setenv("QUORATE_INGRESS_IMAGE", "registry.example.com/haproxy:lua")
    elif remedy == "rebuild":
        monkeypatch.setattr(orchestrator, "program_of", containers.program_of)
    else:
        site.listeners = (HTTPS,)
    site.ensure()
    assert strict_services(site) == (set() if remedy == "opt-out" else {ROUTER, PROXY, HEALTH})


@pytest.mark.usefixtures("image_without_lua")
def test_routes_still_change_after_an_image_without_lua_was_refused(site):
    site.ensure()
    site.listeners = STRICT
    with pytest.raises(Failed, match="has no Lua"):
        site.ensure()
    site.create("shop")

    publish_routes(site.leader, print)

    assert site.destinations() == ["shop_web:8000"]


@pytest.mark.parametrize(
    ("feature", "code", "output"), [("+LUA", 0, "-W a b\n"), ("-LUA", NO_LUA_EXIT_CODE, "")]
)
def test_the_guard_starts_only_an_haproxy_with_lua(tmp_path, feature, code, output):
    haproxy = tmp_path / "haproxy"
    features = f"Feature list : +LINUX_TPROXY {feature} -MATH"
    haproxy.write_text(f'#!/bin/sh\nif [ "$1" = -vv ]; then echo "{features}"; else echo "$@"; fi\n')
    haproxy.chmod(0o755)

    result = subprocess.run([*LUA_GUARD, haproxy, "-W", "a b"], capture_output=True, text=True, check=False)

    assert (result.returncode, result.stdout) == (code, output)


def test_a_service_has_one_http_check_while_its_port_changes_and_whatever_its_routes():
    routes = [
        replace(SHOP, host="*.example.com"),
        replace(SHOP, host="a.example.com", path="/api", timeout=5),
        replace(SHOP, port=9000),
        replace(SHOP, redirects=("www.example.com",)),
    ]

    files = router_service("", routes, strict_checks=True).files

    call = files["router_checks.lua"].splitlines()[-1]
    assert r'timeout = 60, request = "HEAD /.quorate-check HTTP/1.1\r\nHost: shop.example.com\r\n' in call
    assert files["common.cfg"] == router_service("", routes).files["common.cfg"]
    backends = re.findall(r"^backend (shop\S+)", files["router.cfg"], re.MULTILINE)
    assert [name for name in backends if f'"{name}"' not in call] == ["shop_web:to:shop.example.com"]
