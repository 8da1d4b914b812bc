"""Between `quorate stop` and `quorate start`, only databases and requested commands run."""

import pytest

from quorate.agent.steward.reporting.service_warnings import service_warnings
from quorate.swarm.state.held_services import held_spec
from quorate.swarm.state.job_runs import run_spec
from quorate.swarm.state.one_off import LABEL_TRANSFER
from quorate.swarm.state.service_state import service_state
from quorate.swarm.state.stacks import by_path

from ....memory_swarm.cluster import service
from ....memory_swarm.site import routed

NIGHTLY = service(deploy={"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 * * *"}})
AFTER_MIGRATION = {"migrate": {"condition": "service_completed_successfully"}}


def running(shop):
    tasks = (task for task in shop.swarm.tasks if task.state == "running")
    return sorted(task.name.removeprefix("shop_") for task in tasks if task.name.startswith("shop_"))


def runs(shop, name):
    return sum(task.name == f"shop_{name}" for task in shop.swarm.history if task.started)


def live_specs(shop):
    return {found.name: by_path(found.spec) for found in shop.engine.stack("shop").services}


def steward_warnings(shop):
    stack = shop.engine.stack("shop")
    states = {found.id: service_state(found, stack.tasks) for found in stack.services}
    return [warning.code for warning in service_warnings(shop.engine.demand(), states)]


def assert_fails(result, message):
    assert result.code == 1 and message in result.output, result.output


def start_one_off(shop, number, labels):
    spec = run_spec(shop.engine.service("shop_worker"), number)
    spec["Labels"] |= {"quorate.job.name": "one-off:shop_worker", **labels}
    shop.engine.create_service(spec)
    return spec["Name"]


def test_start_restores_every_spec_and_repeats_no_finished_work(shop):
    scaling = {"quorate.scale.min": "2", "quorate.scale.max": "4", "quorate.scale.cpu": "60%"}
    resources = {"reservations": {"cpus": "0.1"}}
    shop.given(
        {
            "db": {"image": "postgres:17"},
            "web": service(depends_on=AFTER_MIGRATION),
            "worker": service(deploy={"replicas": 2, "labels": scaling, "resources": resources}),
            "agent": service(deploy={"mode": "global"}),
            "migrate": service(script="exit 0"),
            "seed": service(script="exit 0", restart="no"),
            "nightly": NIGHTLY,
        }
    )
    shop.succeed("scale", "web=3")
    specs = live_specs(shop)
    tasks = running(shop)
    shop.engine.create_service(run_spec(shop.engine.service("shop_nightly"), 1))

    shop.succeed("stop", "--check")
    assert live_specs(shop) == specs
    stopped = shop.succeed("stop")
    shop.succeed("stop")

    assert "agent, nightly, web, worker will be stopped" in stopped.output
    assert running(shop) == ["db"]
    labels = {label for found in shop.engine.stack("shop").services for label in found.labels}
    assert labels.isdisjoint({*scaling, "quorate.job.schedule"})
    for command in (["scale", "web=1"], ["restart"], ["run", "nightly"]):
        assert_fails(shop.run(*command), "is stopped. Run `quorate start`")
    listed = shop.succeed("ps", "web", "--json").document
    assert listed["stopped"] and listed["services"][0]["state"] == "stopped"
    assert steward_warnings(shop) == ["application-stopped"]
    shop.succeed("start", "--check")
    assert running(shop) == ["db"]

    shop.succeed("start")

    assert live_specs(shop) == specs
    assert running(shop) == tasks
    assert [runs(shop, name) for name in ("db", "migrate", "seed", "nightly")] == [1, 1, 1, 0]


@pytest.mark.slow
def test_releases_stay_stopped_and_start_verifies_them(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("scale", "web=2")
    shop.succeed("stop")

    released = shop.given({"web": routed("2", "serve 500")})

    assert "not verified" in released.output and "https://" not in released.output
    assert runs(shop, "web") == 2
    assert_fails(shop.run("start", "--timeout=60s"), "shop was started, but")
    shop.succeed("stop")
    shop.succeed("rollback")
    assert running(shop) == []
    assert "https://shop.example.com" in shop.succeed("start").output
    assert running(shop) == ["web", "web"] and site.responses() == {(200, "1")}


@pytest.mark.slow
def test_a_release_runs_its_migration_and_leaves_other_new_work_to_start(shop):
    earlier = {"old": service(script="exit 0", restart="no"), "done": service(script="exit 0")}
    shop.given({**earlier, "web": service()})
    shop.succeed("stop")
    added = {
        "migrate": service(script="exit 0"),
        "renamed": service(depends_on=AFTER_MIGRATION),
        "seed": service(script="exit 0"),
        "job": service(script="exit 0", deploy={"mode": "replicated-job"}),
    }

    for _ in range(2):
        shop.given(earlier | added)
    assert [runs(shop, name) for name in added] == [1, 0, 0, 0]
    shop.succeed("start")

    assert running(shop) == ["renamed"]
    assert shop.engine.service("shop_seed").replicas == 0
    assert [runs(shop, name) for name in earlier | added] == [1] * 6


@pytest.mark.slow
def test_a_failed_release_is_restored_without_starting_anything(shop):
    shop.given({"worker": service("1")})
    shop.succeed("stop")

    failing = {"migrate": service(script="exit 1"), "web": service(depends_on=AFTER_MIGRATION)}
    assert_fails(shop.release({"worker": service("2"), **failing}), "stays stopped")

    assert runs(shop, "worker") == 1
    shop.succeed("start")
    assert shop.environment("shop_worker")["VERSION"] == "1"


@pytest.mark.slow
def test_start_fails_if_a_route_does_also_when_repeated(shop, site, monkeypatch):
    shop.given({"web": routed()})
    shop.succeed("stop")
    monkeypatch.setattr(site, "responses", lambda _: {(502, "1")})

    for _ in range(2):
        assert_fails(shop.run("start"), "responds with 502")


@pytest.mark.parametrize("mode", ["replicated", pytest.param("global", marks=pytest.mark.slow)])
def test_deleting_an_anonymous_volume_needs_consent(shop, mode):
    shop.given({"web": service(volumes=["/cache"], deploy={"mode": mode})}, "--allow=anonymous-volume")

    assert_fails(shop.run("stop"), "--allow anonymous-volume")
    assert "web" in running(shop)
    shop.succeed("stop", "--delete-volumes=web:/cache")


def test_stop_succeeds_only_once_no_task_can_write(shop):
    shop.given({"worker": service("1", "trap '' TERM; sleep 9999", stop_grace_period="1m")})
    users = start_one_off(shop, 1, {})
    start_one_off(shop, 2, {LABEL_TRANSFER: "true"})

    assert_fails(shop.run("stop", "--timeout=5s"), "Nothing was stopped")
    assert shop.engine.service("shop_worker").replicas == 1
    shop.engine.remove_service(shop.engine.service(users).id)
    assert_fails(shop.run("stop", "--timeout=5s"), "partly stopped")
    result = shop.succeed("stop", "--json")

    assert running(shop) == ["worker-run-2"]
    assert result.document["services"] == ["worker"]


@pytest.mark.slow
def test_an_interrupted_stop_or_start_loses_no_count(shop):
    shop.given({"a": service(deploy={"replicas": 2}), "b": service()})

    def interrupt(_method, path):
        if "/services/" in path and "/update" in path:
            shop.after_call.remove(interrupt)
            raise KeyboardInterrupt

    for command, expected in (("stop", []), ("start", ["a", "a", "b"])):
        shop.after_call.append(interrupt)
        assert shop.run(command).code == 130
        shop.succeed(command)
        assert running(shop) == expected


@pytest.mark.slow
def test_start_does_not_end_the_hold_of_a_swarm_restore(shop):
    shop.given({"worker": service()})
    shop.succeed("stop")
    worker = shop.engine.service("shop_worker")
    shop.engine.update_service(worker, held_spec(worker))

    assert_fails(shop.run("start"), "a swarm restore has held it")
    assert shop.engine.service("shop_worker").replicas == 0


@pytest.mark.slow
def test_a_rollback_skips_the_releases_that_no_start_has_verified(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    shop.succeed("start")
    shop.succeed("stop")
    for version in "34":
        shop.given({"web": routed(version, "serve 500")})
    failed = shop.run("start", "--timeout=30s")
    history = shop.succeed("history").stdout

    shop.succeed("rollback", "--timeout=60s")

    assert site.responses() == {(200, "2")}
    assert_fails(failed, "`quorate rollback`")
    assert history.count("not verified") == 2


@pytest.mark.slow
def test_start_accepts_a_service_that_its_release_has_left_repeating(shop):
    shop.given({"poll": service(script="exit 0")})
    shop.succeed("stop")

    assert "shop is running" in shop.succeed("start").output
