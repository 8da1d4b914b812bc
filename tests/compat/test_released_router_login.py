"""Version 0.6.0 knows no login, so the router that it builds must not lead to a protected service."""

import base64
import json
import subprocess
import sys

import pytest

from ..memory_swarm.repository import open_repository
from ..memory_swarm.site import Site, routed
from ..unit.app.protected_site import protected, store
from .released_code import extract_release

pytestmark = pytest.mark.part("releases")

ROUTED_SERVICES = """
import json, sys
sys.path.insert(0, sys.argv[1])
from quorate.operations.app.routes import publishing
from quorate.swarm.docker.stack_client import SwarmConfig
from quorate.swarm.state.services import read_service

assert publishing.__file__.startswith(sys.argv[1])
found = []
for records, services in json.load(sys.stdin):
    configs = [SwarmConfig("", 0, "", "", labels, data.encode()) for labels, data in records]
    routes = publishing._combined(configs, list(map(read_service, services)))
    found.append(sorted({route.service for route in routes}))
json.dump(found, sys.stdout)
"""
BLOG = {"blog": routed(host="blog.example.com")}
PUBLIC, PROTECTED = {"web": routed("1")}, {"web": protected("secret")}
RELEASES = {
    "first": ({}, PROTECTED),
    "added": (PUBLIC, PROTECTED),
    "added with another host": (PUBLIC, {"web": protected("secret", host="new.example.com/app")}),
    "added and failed": (PUBLIC, {"web": protected("secret", "serve 500")}),
    "kept with another host": (PROTECTED, {"web": protected("secret", host="new.example.com")}),
    "removed": (PROTECTED, PUBLIC),
}


@pytest.fixture(scope="module")
def released_source(tmp_path_factory):
    return extract_release("c6e626ae", tmp_path_factory.mktemp("release"))


@pytest.fixture
def shop(tmp_path, monkeypatch, real_compose):
    with open_repository(tmp_path / "shop", monkeypatch) as repository:
        Site(repository, monkeypatch)
        repository.write(BLOG)
        store(repository)
        yield repository


def watch_protected_states(shop):
    """Collect the route records and services after each engine call while a spec or a task is protected."""
    states = set()

    def read(path):
        return shop.swarm.respond("GET", f"/{path}", {}, None)[1]

    def observe(*_):
        services = read("services")
        has_task = any(task.env["VERSION"] == "secret" for task in shop.swarm.in_dns("shop_web"))
        if has_task or "VERSION=secret" in json.dumps([service["Spec"] for service in services]):
            specs = [config["Spec"] for config in read("configs")]
            records = [
                (spec["Labels"], base64.b64decode(spec["Data"]).decode())
                for spec in specs
                if "quorate.route-claim" in spec["Labels"]
            ]
            states.add(json.dumps([records, services]))

    shop.after_call.append(observe)
    return states


@pytest.mark.parametrize("name", RELEASES)
def test_version_0_6_never_routes_a_protected_service_during_a_release(shop, released_source, name):
    old, new = RELEASES[name]
    shop.given(BLOG | old)
    states = watch_protected_states(shop)

    shop.release(BLOG | new, "--no-rollback")

    command = [sys.executable, "-c", ROUTED_SERVICES, str(released_source)]
    result = subprocess.run(
        command, input=f"[{','.join(states)}]", capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stderr
    assert {tuple(services) for services in json.loads(result.stdout)} == {("shop_blog",)}
