"""The routes and probes of `quorate deploy`, while it runs and after it has failed."""

import pytest

from quorate.app.routes.readiness import PROBE_TARGET

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import HOST, routed
from ..release_services import container

pytestmark = pytest.mark.slow


def test_only_routed_services_get_the_probe_which_also_runs_their_own_check(shop, site):
    checks = {"bare": {}, "own": {"test": ["CMD", "true"]}, "disabled": {"disable": True}}
    public = {name: routed(host=f"{name}.example.com", healthcheck=check) for name, check in checks.items()}

    shop.given({**public, "worker": service()})

    tests = {name: container(shop, name)["Healthcheck"]["Test"] for name in public}
    assert all(test[:2] == ["CMD", PROBE_TARGET] for test in tests.values())
    assert [name for name, test in tests.items() if test[-1] == "true"] == ["own"]
    assert not container(shop, "worker").get("Healthcheck")


def test_both_ports_are_routed_until_a_release_ends(shop, site):
    shop.given({"web": routed("1")})
    shop.write({"web": routed("2", port=3000)})

    run_until(shop, has_task(shop, "shop_web", "2", "running"), "kill", "deploy")
    shop.sleep(200)
    assert site.destinations() == [f"{HOST} shop_web:3000", f"{HOST} shop_web:8000"]

    shop.succeed("deploy")
    assert site.destinations() == [f"{HOST} shop_web:3000"]


def test_the_serving_task_and_its_route_survive_repeated_failed_releases(shop, site):
    shop.given({"web": routed("1")})
    for port in (3000, 4000, 4000):
        assert shop.release({"web": routed("2", "exit 1", port=port)}, "--no-rollback").code == 1
        assert site.responses() == {(200, "1")}
        assert site.destinations() == [f"{HOST} shop_web:{port}", f"{HOST} shop_web:8000"]


def test_a_failed_release_frees_its_new_host(shop, site):
    shop.given({"web": routed("1")})
    assert shop.release({"web": routed("2", "exit 1", host="new.example.com")}).code == 1
    labels = "services: {web: {deploy: {labels: {quorate.host: new.example.com}}}}"
    (shop.folder / "compose.quorate.qa.yaml").write_text(labels)

    shop.given({"web": routed("3")}, "--env", "qa")

    assert site.responses("new.example.com") == {(200, "3")}
