"""Services that run once, workers that crash late, and migrations that hang."""

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import BUILT
from ....memory_swarm.steward import MemorySteward

pytestmark = pytest.mark.slow

MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}


def started(shop, name):
    shop.sleep(300)
    return [task.env["VERSION"] for task in shop.swarm.history if task.name == name and task.started]


def test_a_new_service_that_exits_with_0_runs_once_for_each_change(shop):
    for seed, web in ("11", "12", "23"):
        shop.given({"seed": service(seed, "sleep 20"), "web": service(web, depends_on=["seed"])})
    shop.succeed("rollback")
    shop.succeed("restart")

    assert (started(shop, "shop_seed"), shop.running()) == (["1", "2"], ["web 2"])


def test_the_steward_stops_it_if_the_command_is_killed(shop, monkeypatch):
    steward = MemorySteward(shop, monkeypatch)
    shop.write({"seed": service(script="sleep 3")})

    run_until(shop, lambda: shop.swarm.service("shop_seed"), "kill", "deploy")
    steward.pass_time(100)
    shop.succeed("deploy")

    assert started(shop, "shop_seed") == ["1"]


def test_a_worker_that_exits_with_0_after_its_first_release_keeps_restarting(shop, monkeypatch):
    steward = MemorySteward(shop, monkeypatch)
    shop.given({"worker": service(script="sleep 50")})
    steward.pass_time(100)

    assert "warning: it exits with 0 and keeps restarting" in shop.succeed("deploy").stderr
    assert len(started(shop, "shop_worker")) > 4


def test_a_finished_service_stays_finished_until_it_gets_a_restart_policy(shop):
    for version in "112":
        shop.given({"seed": service(version, "sleep 2")})

    assert started(shop, "shop_seed") == ["1", "2"]
    shop.given({"seed": service("2", "sleep 20", restart="always")})
    assert len(started(shop, "shop_seed")) > 10


def test_an_exit_that_a_health_check_has_caused_is_a_failure(shop, monkeypatch):
    MemorySteward(shop, monkeypatch)
    worker = service(script="trap 'exit 0' TERM; sleep 9999", healthcheck={"test": "false", "interval": "1s"})

    assert shop.release({"worker": worker}).code == 1


def test_a_rollback_does_not_recreate_a_one_shot_service(shop):
    shop.given({"seed": service("1", "true", restart="no"), "worker": service("1", restart="no")})
    shop.given({"worker": service("2", restart="no")})

    shop.succeed("rollback")

    assert (started(shop, "shop_seed"), shop.running()) == (["1"], ["worker 1"])


def test_a_built_worker_is_watched_for_30_seconds_or_for_its_monitor_period(shop, site):
    shop.given({"worker": service("1", image=f"{BUILT}:1")})
    late = service("2", "sleep 25; exit 1", image=f"{BUILT}:2")

    assert (shop.release({"worker": late}).code, shop.running()) == (1, ["worker 1"])
    shop.given({"worker": late | {"deploy": {"update_config": {"monitor": "10s"}}}})


def test_a_one_shot_service_is_retried_after_a_stale_network(shop, monkeypatch):
    pull, errors = shop.swarm._pull, ["invalid config for network abc: invalid endpoint settings"]
    monkeypatch.setattr(
        shop.swarm, "_pull", lambda t: shop.swarm._set(t, "rejected", errors.pop()) if errors else pull(t)
    )

    result = shop.deploy(
        shop.file({"seed": service(script="true", deploy={"restart_policy": {"condition": "none"}})})
    )

    assert (result.code, shop.runs("shop_seed")) == (0, ["1 rejected", "1 complete"])


def test_a_hanging_migration_is_stopped_by_the_command_that_its_timeout_names(shop):
    result = shop.release({"migrate": service(), "web": service(depends_on=MIGRATED)}, "--timeout", "30")
    assert "`quorate scale migrate=0`" in result.stderr
    shop.succeed("scale", "migrate=0", "--check")
    assert shop.running() == ["migrate 1"]

    for _ in range(2):
        shop.succeed("scale", "migrate=0")
        assert shop.running() == []

    shop.given({"migrate": service("2", "true"), "web": service(depends_on=MIGRATED)})
    assert shop.run("scale", "migrate=0").code == 1


def test_stopping_a_migration_fails_the_release_that_waits_for_it(shop):
    def stop():
        if has_task(shop, "shop_migrate", "2", "running")():
            shop.on_sleep.clear()
            shop.succeed("scale", "migrate=0", "--timeout", "5")

    shop.given({"web": service("1")})
    shop.on_sleep.append(stop)

    result = shop.release({"migrate": service("2"), "web": service("2", depends_on=MIGRATED)})

    assert (result.code, shop.running()) == (1, ["web 1"])
