"""A release marks the servers that a node kills if they never become healthy."""

import json

import pytest

from quorate.app.prepare import task_defaults
from quorate.contract.labels import LABEL_KILL_UNREADY

from ...memory_swarm.cluster import service
from ...memory_swarm.site import routed
from .release_services import DATA, STOP_FIRST, container

pytestmark = pytest.mark.slow

START_FIRST = {"update_config": {"order": "start-first"}}


def test_only_servers_that_start_first_are_killed_if_they_never_become_healthy(shop, site):
    services = {
        "web": routed(environment={"A": "http://api:8000", "B": "db:5432"}, labels={"team": "shop"}),
        "api": service(),
        "mail": service(),
        "worker": service(deploy=START_FIRST),
        "db": service(volumes=["data:/data"], deploy=START_FIRST),
    }
    shop.write(services, **DATA)
    overlay = shop.folder / "compose.quorate.yaml"
    ports = {"services": {"mail": {"ports": ["25"]}}}
    overlay.write_text(json.dumps(json.loads(overlay.read_text()) | ports))
    shop.succeed("deploy")

    marked = [name for name in services if LABEL_KILL_UNREADY in container(shop, name)["Labels"]]
    assert marked == ["web", "api", "mail"]
    assert container(shop, "web")["Labels"]["team"] == "shop"


def test_a_killed_task_is_reported_as_unhealthy_without_its_exit_code(shop, site):
    shop.given({"web": routed("1")})

    error = shop.release({"web": routed("2", "trap 'exit 0' TERM; serve 500")}).stderr.splitlines()[-1]

    assert "its health check failed" in error and "(137)" not in error
    assert "complete" not in {task.state for task in shop.swarm.history}


@pytest.mark.parametrize(("order", "label"), [({}, "true"), (STOP_FIRST, None)])
def test_a_routed_service_with_shared_files_is_marked_if_it_starts_first(shop, site, order, label):
    shop.given({"web": routed(volumes=["data:/uploads"], deploy={"replicas": 2, **order})}, **DATA)

    assert container(shop, "web")["Labels"].get(LABEL_KILL_UNREADY) == label


@pytest.mark.parametrize("value", ["true", "false"])
def test_the_files_own_value_applies_until_it_is_removed(shop, site, value):
    def release(labels):
        shop.given({"web": routed(labels=labels), "worker": service(labels=labels)})
        return [container(shop, name)["Labels"].get(LABEL_KILL_UNREADY) for name in ("web", "worker")]

    for _ in range(2):
        assert release({LABEL_KILL_UNREADY: value}) == [value, value]
    assert release({}) == ["true", None]


def test_an_older_service_gets_the_label_only_with_its_next_good_release(shop, site):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(task_defaults, "_with_kill_label", lambda spec: spec)
        shop.given({"web": routed("1")})
    serving = shop.swarm.in_dns("shop_web")

    shop.given({"web": routed("1")})
    assert shop.release({"web": routed("2", "serve 500")}).code == 1
    assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": routed("3")})
    assert container(shop, "web")["Labels"][LABEL_KILL_UNREADY] == "true"


def test_an_unchanged_service_keeps_the_label_together_with_its_older_defaults(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    monkeypatch.setattr(task_defaults, "_ROUTED_STOP_SECONDS", 90)

    shop.given({"web": routed("1")})

    assert shop.runs("shop_web") == ["1 running"]


def test_a_service_without_its_own_value_keeps_the_digest_that_is_stored():
    """Another digest would replace the tasks of every service that has older defaults."""
    assert task_defaults._digest({"Labels": {}, "TaskTemplate": {"ContainerSpec": {}}}) == "f89af7cfcff9"
