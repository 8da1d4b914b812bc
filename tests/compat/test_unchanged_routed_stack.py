"""A routed stack that the code of version 0.4.0 has deployed keeps its tasks under today's commands."""

import json
import os
import subprocess
import sys
from itertools import count

import pytest

from quorate.app.routes.ingress_specs import ROUTER

from ..memory_swarm.cluster import service
from ..memory_swarm.repository import open_repository
from ..memory_swarm.site import BUILT, Site, routed
from .released_code import extract_release

pytestmark = pytest.mark.slow

FOREVER = "sleep 9999"
CHECK = {"test": ["CMD", "true"], "interval": "2s"}
CHECKED_IMAGE = "registry.example.com/checked:1"
VOLUMES = {"data": {"driver_opts": {"type": "nfs", "o": "addr=files", "device": ":/"}}}
PUBLIC = {
    "plain": {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}},
    "checked": {"healthcheck": CHECK, "depends_on": ["backend"]},
    "image": {"image": CHECKED_IMAGE},
    "disabled": {"image": CHECKED_IMAGE, "healthcheck": {"disable": True}},
    "timed": {"healthcheck": {"interval": "3s"}, "stop_grace_period": "5s"},
    "mounts": {"hostname": "front", "volumes": ["data:/data"], "tmpfs": ["/run"]},
}
SERVICES = {
    **{name: routed("1", FOREVER, host=f"{name}.example.com", **keys) for name, keys in PUBLIC.items()},
    "backend": service(healthcheck=CHECK),
    "worker": service(image=f"{BUILT}:1"),
    "migrate": service(script="true"),
    "seed": service(script="true", restart="no"),
}
ALLOW_HOSTNAME = "--allow=hostname-shared"
"""Version 0.4.0 accepted the `hostname` of `mounts`, which today needs consent."""
DEPLOY = """
import json, pathlib, sys, pytest
from quorate.contract.items import PLAN_ITEM
from quorate.operations.app import release, steps
from quorate.operations.app.build.pull_access import PullAccess
from quorate.operations.app.routes import planning
from memory_swarm.repository import open_repository

assert pathlib.Path(release.__file__).is_relative_to(pathlib.Path.cwd())
plan, services, volumes, checked_image = json.load(sys.stdin)
planning.certificate_domains = lambda *_: ("*.example.com",)
release.verify_routes = lambda *_: []
PullAccess.is_built = lambda _, image: image.startswith("built.")
steps.has_health_check = lambda draft, name: draft.services[name]["image"] == checked_image
with open_repository(pathlib.Path("shop").resolve(), pytest.MonkeyPatch()) as shop:
    shop.table.write(PLAN_ITEM, document=json.dumps(plan))
    shop.given(services, volumes=volumes)
    print(json.dumps([shop.swarm.objects, [found.spec for found in shop.swarm.services.values()]]))
"""


def deploy_with_released_code(shop, folder):
    extract_release("3ecbcc02", folder, tree="")
    # That version's simulated tasks do not know the probe or the router's check.
    with (folder / "tests/memory_swarm/containers.py").open("a") as file:
        file.write("def health_check_of(*_): return None\n")
    result = subprocess.run(
        [sys.executable, "-c", DEPLOY],
        input=json.dumps([shop.table.plan().to_json(), SERVICES, VOLUMES, CHECKED_IMAGE]),
        cwd=folder,
        env={**os.environ, "PYTHONPATH": f"{folder}/infra:{folder}/tests"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    shop.swarm.objects, specs = json.loads(result.stdout)
    shop.swarm.indexes = count(10_000)  # after the recorded IDs
    shop.sleep(3600)
    for spec in specs:
        assert shop.swarm.respond("POST", "/services/create", {}, spec)[0] == 200
    shop.sleep(600)


def test_an_unchanged_stack_of_version_0_4_restarts_nothing(tmp_path, monkeypatch, real_compose):
    with open_repository(tmp_path / "shop", monkeypatch) as shop:
        Site(shop, monkeypatch)
        monkeypatch.setattr(Site, "responses", lambda *_: {(200, "1")})  # It knows only today's routers.
        deploy_with_released_code(shop, tmp_path / "released")
        tasks, running = len(shop.swarm.history), shop.running()

        for _ in range(2):
            shop.given(SERVICES, ALLOW_HOSTNAME, volumes=VOLUMES)
        assert {task.name for task in shop.swarm.history[tasks:]} == set()
        assert shop.running() == running

        shop.given(SERVICES | {"added": routed(host="added.example.com")}, ALLOW_HOSTNAME, volumes=VOLUMES)
        assert {task.name for task in shop.swarm.history[tasks:]} == {ROUTER, "shop_added"}
