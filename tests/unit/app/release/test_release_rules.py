"""The rules of a routed release that random histories do not reach, through the real commands."""

import json
from pathlib import Path

import pytest

from quorate.app import private_folder
from quorate.app.release import command as release
from quorate.app.routes import inside, verdict
from quorate.app.routes.ingress_specs import INGRESS_STACK, ROUTER
from quorate.app.routes.verification import RouteCheck
from quorate.deploy.deploy_lock import DeployLock
from quorate.errors import Unknown

from ....memory_swarm.cluster import IMAGE, service
from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import BUILT, HOST, routed
from ..release_services import DATA, STOP_FIRST, container

pytestmark = pytest.mark.slow

CHECK = {"test": ["CMD", "true"], "interval": "2s"}


def test_a_failed_release_keeps_the_tasks_that_were_serving(shop, site):
    shop.given({"web": routed("1", deploy={"replicas": 2})})
    serving = shop.swarm.in_dns("shop_web")

    result = shop.release({"web": routed("2", "exit 1", deploy={"replicas": 2})}, "--json")

    assert (result.document["outcome"], shop.swarm.in_dns("shop_web")) == ("restored", serving)


@pytest.mark.parametrize("name", ["web", "renamed"])
def test_an_abandoned_bad_release_never_gets_a_request(shop, site, name):
    shop.given({"web": routed("1")})
    failures = site.watch()
    shop.write({name: routed("2", "serve 500")})

    run_until(shop, has_task(shop, f"shop_{name}", "2", "starting"), "kill", "deploy")
    shop.sleep(2000)

    assert not failures


def test_a_lost_response_to_a_write_does_not_stop_the_serving_task(shop, site):
    shop.given({"web": routed("1")})
    failures = site.watch()
    shop.write({"web": routed("2", "sleep 20; serve 200")})

    result = run_until(
        shop, lambda: ("update", "service", "shop_web") in shop.swarm.writes, "lost-response", "deploy"
    )

    assert (result.code, failures) == (0, set())


def test_a_database_outage_blocks_a_rollback_but_not_a_later_replacement(shop, site):
    for version in "12":
        shop.given({"web": routed(environment={"VERSION": version, "CALLS_HOST": "db"}), "db": service()})
    shop.sleep(1000)
    shop.succeed("scale", "db=0")

    shop.swarm._exit(shop.swarm.in_dns("shop_web")[0], 137)
    shop.sleep(20)
    assert shop.running() == ["web 2"]
    assert (shop.run("rollback").code, shop.running()) == (1, ["web 2"])


@pytest.mark.parametrize("script", ["serve hang", "serve 400"])
def test_the_cluster_gives_the_verdict_if_this_machine_cannot_reach_the_site(shop, site, script):
    site.is_reachable = False
    first = shop.given({"web": routed("1", healthcheck=CHECK)})
    assert "could not be verified" in first.stdout

    result = shop.release({"app": routed("2", script, healthcheck=CHECK)})

    assert (result.code, site.responses()) == (1, {(200, "1")}) and "probe" in result.stderr
    assert shop.runs("shop_web") == ["1 running"]


def test_if_no_node_can_send_a_request_the_routers_response_to_this_machine_counts(shop, site, monkeypatch):
    def refuse(*_):
        raise Unknown("ssm:StartSession is denied")

    monkeypatch.setattr(inside.InsideClient, "_log_in", refuse)
    monkeypatch.setattr(
        verdict, "verify_routes", lambda *_: [RouteCheck(f"https://{HOST}", "shop_web", "failed", 502)]
    )

    result = shop.release({"web": routed()})

    assert result.code == 1 and "StartSession is denied" in result.stderr and "with 502" in result.stderr


def test_removing_a_service_that_the_site_still_needs_is_undone(shop, site):
    web = routed(environment={"VERSION": "1", "CALLS_HOST": "cache"})
    shop.given({"web": web, "cache": service()})

    assert (shop.release({"web": web}).code, site.responses()) == (1, {(200, "1")})


def test_a_called_service_gives_way_to_a_successor_that_needs_its_volume(shop):
    def services(name):
        return {"web": service(environment={"DB_HOST": name}), name: service(volumes=["data:/data"])}

    shop.given(services("db"), **DATA)
    output = shop.given(services("pg"), **DATA).stdout

    assert shop.swarm.writes.index(("remove", "service", "shop_db")) < shop.swarm.writes.index(
        ("create", "service", "shop_pg")
    )
    assert "because its successor needs shop_data" in output


@pytest.mark.parametrize("database", [IMAGE, f"{IMAGE}7"])
def test_a_built_public_service_with_a_volume_is_rolled_back(shop, site, database):
    def services(version, script, image):
        web = routed(version, script, image=f"{BUILT}:{version}", volumes=["data:/themes"], deploy=STOP_FIRST)
        return {"web": web, "db": service(image=image, volumes=["rows:/data"])}

    volumes = dict.fromkeys(["data", "rows"], DATA["volumes"]["data"])
    shop.given(services("1", "serve 200", IMAGE), volumes=volumes)

    result = shop.release(services("2", "exit 1", database), volumes=volumes)

    assert (result.code, site.responses()) == (1, {(200, "1")})
    assert (
        "shop_web stops before its new task starts, because only one task may use shop_data" in result.stdout
    )
    assert container(shop, "db")["Image"].startswith(f"{database}@")


def test_a_database_that_was_removed_is_not_recreated_on_an_older_image(shop):
    shop.given({"web": service("1"), "db": service("15", volumes=["data:/data"])}, **DATA)
    shop.given({"web": service("2"), "db": service("16", volumes=["data:/data"], image=f"{IMAGE}6")}, **DATA)
    shop.given({"web": service("3")})

    assert "data-downgrade" in shop.run("rollback", "1").output and shop.running() == ["web 3"]
    shop.succeed("rollback", "2")


def test_backends_start_first_under_any_name_and_get_time_to_stop(shop, site):
    calls = {"A": "http://shop-api:8000", "B": "backend:8000"}
    services = {
        "web": routed(environment=calls, depends_on=["php", "worker"]),
        "api": service(container_name="shop-api", stop_grace_period="3s"),
        "search": service(hostname="backend"),
        "php": service(healthcheck=CHECK),
        "worker": service(),
        "db": service(volumes=["data:/data"]),
    }
    shop.given(services, **DATA)

    orders = {name: shop.swarm.service(f"shop_{name}").spec["UpdateConfig"]["Order"] for name in services}
    assert [name for name in services if orders[name] == "stop-first"] == ["worker", "db"]
    periods = [container(shop, name).get("StopGracePeriod") for name in ("web", "api", "worker", "db")]
    assert periods == [60e9, 3e9, 30e9, None]


def test_the_command_waits_for_a_slow_worker_and_says_why_but_not_for_a_routed_task(shop, site):
    for version in "12":
        script = "trap '' TERM; serve 200"
        result = shop.given({"web": routed(version, script), "worker": service(version, script)})

    assert shop.running() == ["web 1", "web 2", "worker 2"]
    (line,) = (line for line in result.stderr.splitlines() if "stop signal" in line)
    assert "shop_worker" in line and "killed after 30 s" in line


def test_an_unchanged_release_writes_no_service_and_watches_none(shop, site, monkeypatch):
    shop.given(
        {
            "web": routed(depends_on={"db": {"condition": "service_healthy"}}),
            "db": service(healthcheck=CHECK),
            "worker": service(image=f"{BUILT}:1"),
        }
    )
    shop.swarm.writes.clear()
    started, pruned = shop.swarm.now, []
    monkeypatch.setattr(release, "prune_images", lambda draft, *_: pruned.append(draft.application.stack))

    result = shop.succeed("deploy", "--json")

    assert {change["action"] for change in result.document["changes"]} == {"unchanged"}
    assert "service" not in {kind for _, kind, _ in shop.swarm.writes}
    assert (result.document["revision"], shop.swarm.now, pruned) == (1, started, ["shop"])


def test_a_change_of_routes_waits_for_another_stacks(shop, site):
    shop.given({"web": routed()})
    DeployLock(INGRESS_STACK).take(shop.engine)
    started = shop.swarm.now

    shop.given({"web": routed(host="www.example.com")})

    first_new_router = min(t.created for t in shop.swarm.history if t.name == ROUTER and t.created > started)
    assert first_new_router - started >= 90


@pytest.mark.parametrize(("command", "left"), [("deploy", [f"{HOST} shop_web:8000"]), ("remove --yes", [])])
def test_a_claim_of_version_0_4_is_routed_until_its_stack_replaces_it(shop, site, command, left):
    shop.given({"web": routed()})
    claim = {"seconds": 2400, "routes": [["old.example.com", "shop_old", 80, "shop"]]}
    shop.engine.create_config("quorate-routes.1", {"quorate.route-claim": "true"}, json.dumps(claim).encode())
    shop.succeed("deploy", "--env", "staging")
    assert "old.example.com shop_old:80" in site.destinations()

    shop.succeed(*command.split())

    assert site.destinations() == left


def test_no_command_prints_a_value_from_a_task_error(shop, monkeypatch):
    (shop.folder / ".env").write_text("KEY=hunter22\n")
    error = 'starting container failed: exec: "hunter22": executable file not found'
    monkeypatch.setattr(shop.swarm, "_pull", lambda task: shop.swarm._set(task, "failed", error))
    shop.write({"web": service(command="${KEY} serve")})

    for command in ("deploy", "ps", "ps --json", "restart web", "rollback 1 --allow revision-not-converged"):
        output = shop.run(*command.split()).output
        assert "executable file" in output and "hunter22" not in output, command


def test_only_the_private_folders_of_killed_commands_are_deleted(tmp_path, monkeypatch):
    monkeypatch.setattr(private_folder, "_MEMORY_FOLDER", str(tmp_path))
    (tmp_path / "quorate-release-killed").mkdir()
    Path(tmp_path, "quorate-release-killed", "lock").touch()

    with private_folder.private_folder() as first, private_folder.private_folder() as second:
        assert set(tmp_path.iterdir()) == {first, second}
