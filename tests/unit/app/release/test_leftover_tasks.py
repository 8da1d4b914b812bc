"""A release over the unready tasks that a failed or killed one has left beside the serving tasks."""

from dataclasses import replace

import pytest

from quorate.deploy import deploy_stack

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import ENDINGS, has_task, run_until
from ....memory_swarm.site import routed
from ....sampling import sampled

CRASHING = "sleep 20; exit 1"
SLOW = "sleep 40; serve 200"
STOPPED = "stopped the unready tasks"


@pytest.fixture(autouse=True)
def _few_polls(monkeypatch):
    monkeypatch.setattr(deploy_stack, "POLLS", replace(deploy_stack.POLLS, first=4, most=4))


def versions(shop):
    """Return the version of each task that was ever created."""
    return [run.split()[0] for run in shop.runs("shop_web")]


def leave_failed_release(shop):
    shop.given({"web": routed("1")})
    assert shop.release({"web": routed("2", CRASHING)}, "--no-rollback").code == 1


@pytest.mark.parametrize("ending", ["ctrl-c", pytest.param("kill", marks=pytest.mark.slow)])
def test_a_release_over_an_interrupted_one_drops_no_request(shop, site, ending):
    shop.given({"web": routed("1")})
    failures = site.watch()
    shop.write({"web": routed("2", CRASHING)})
    run_until(shop, has_task(shop, "shop_web", "2", "starting"), ending, "deploy")

    shop.given({"web": routed("3", SLOW)})
    shop.sleep(60)

    assert not failures
    assert versions(shop).count("1") == versions(shop).count("3") == 1


@pytest.mark.parametrize("ending", sampled(ENDINGS, every=4))
def test_a_release_that_ends_between_its_two_writes_can_be_repeated(shop, site, ending):
    leave_failed_release(shop)
    failures = site.watch()
    web = shop.swarm.service("shop_web")
    shop.write({"web": routed("3", SLOW)})

    run_until(shop, lambda: "VERSION=1" in web.spec["TaskTemplate"]["ContainerSpec"]["Env"], ending, "deploy")
    shop.succeed("deploy")
    shop.sleep(60)

    assert not failures
    assert shop.running() == ["web 3"]
    assert versions(shop).count("1") == versions(shop).count("3") == 1


@pytest.mark.parametrize(
    ("replicas", "ports", "is_cleared"), [(1, [], True), (1, ["81:80"], True), (2, [], False)]
)
def test_cluster_deploy_stops_leftovers_unless_an_old_task_would_start(shop, replicas, ports, is_cleared):
    def deploy(version, check, replicas, ports):
        settings = {"replicas": replicas, "update_config": {"order": "start-first"}}
        web = service(version, deploy=settings, ports=ports, healthcheck={"test": check, "interval": "5s"})
        return shop.deploy(shop.file({"web": web}))

    assert deploy("1", "true", 1, []).code == 0
    assert deploy("2", "exit 1", replicas, ports).code == 1

    result = deploy("3", "true", replicas, ports)

    assert result.code == 0, result.output
    assert (STOPPED in result.output) == is_cleared
    assert versions(shop).count("1") == 1


def test_a_half_updated_service_gets_no_further_task_of_either_release(shop, site):
    two = {"replicas": 2}
    shop.given({"web": routed("1", deploy=two)})
    shop.write({"web": routed("2", SLOW, deploy=two)})
    run_until(shop, lambda: versions(shop).count("2") == 2, "ctrl-c", "deploy")

    shop.given({"web": routed("3", deploy=two)})

    assert versions(shop) == ["1", "1", "2", "2", "3", "3"]
