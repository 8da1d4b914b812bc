"""What a failed release restores when services exit with 0, are guarded, or were left unfinished."""

import pytest

from quorate.contract.labels import LABEL_JOB_SCHEDULE

from ....memory_swarm.cluster import IMAGE, service
from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import BUILT, routed

pytestmark = pytest.mark.slow

ON_FAILURE = {"restart_policy": {"condition": "on-failure"}}
GRACEFUL = "trap 'exit 0' TERM; "
MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}
DATA = {"volumes": {"data": {"driver_opts": {"type": "nfs", "o": "addr=files", "device": ":/"}}}}


def test_a_failed_release_keeps_an_on_failure_server(shop, site):
    shop.given({"web": routed("1", deploy=ON_FAILURE)})
    result = shop.release({"web": routed("2", GRACEFUL + "serve 500", deploy=ON_FAILURE)})
    shop.sleep(90)
    assert (result.code, site.responses()) == (1, {(200, "1")}), result.output
    assert shop.swarm.service("shop_web").spec["TaskTemplate"]["ContainerSpec"]["Env"] == ["VERSION=1"], (
        result.output
    )


def test_a_failed_release_restores_an_on_failure_worker(shop):
    shop.given({"worker": service("1", restart="on-failure")})
    check = {"test": "false", "interval": "1s"}
    result = shop.release(
        {"worker": service("2", GRACEFUL + "sleep 9999", restart="on-failure", healthcheck=check)}
    )
    assert (result.code, shop.running()) == (1, ["worker 1"]), result.output


def test_a_failed_release_keeps_a_service_that_once_exited_with_0(shop):
    def files(db, web):
        return {"db": service(db, restart="on-failure", volumes=["data:/d"]), "web": web}

    shop.given(files("1", service("1")), **DATA)
    shop.swarm._exit(shop.swarm.in_dns("shop_db")[0], 0)
    shop.sleep(60)
    shop.given(files("2", service("1")), **DATA)
    result = shop.release(files("2", service("2", "exit 1")), **DATA)
    shop.sleep(60)
    assert shop.running() == ["db 2", "web 1"], result.output


@pytest.mark.parametrize("first", ["ctrl-c", "failed"])
def test_a_worker_that_has_recycled_for_a_day_is_not_done(shop, first):
    worker = service(script="sleep 3600")  # queue:work --max-time=3600
    if first == "failed":
        assert shop.release({"worker": worker, "web": service("0", "exit 1")}).code == 1
    else:
        shop.write({"worker": worker, "web": service()})
        run_until(shop, has_task(shop, "shop_worker", "1", "running"), first, "deploy")
    shop.sleep(86400)
    assert "worker 1" in shop.running()
    result = shop.given({"worker": worker, "web": service("2")})
    shop.sleep(60)
    assert shop.running() == ["web 2", "worker 1"], result.output


def test_a_new_host_that_answers_400_does_not_replace_one_that_answers_200(shop, site):
    shop.given({"web": routed("1")})
    result = shop.release({"web": routed("2", "serve 400", host="www.example.com")})
    assert result.code == 1, result.output


def test_a_stop_first_400_release_fails_when_repeated_after_20_minutes(shop, site):
    stop_first = {"update_config": {"order": "stop-first"}}
    shop.given({"web": routed("1", deploy=stop_first)})
    shop.write({"web": routed("2", "serve 400", deploy=stop_first)})
    run_until(shop, has_task(shop, "shop_web", "2", "starting"), "ctrl-c", "deploy")
    shop.sleep(1200)
    result = shop.run("deploy")
    assert (result.code, site.responses()) == (1, {(200, "1")}), result.output


def test_a_backend_that_answers_400_fails_when_repeated_at_once(shop, site, monkeypatch):
    own = shop.swarm.response

    def proxied(task, port):
        backends = shop.swarm.in_dns("shop_api") if task.name == "shop_web" else ()
        return own(backends[0] if backends else task, port)

    monkeypatch.setattr(shop.swarm, "response", proxied)
    web = routed(environment={"VERSION": "1", "CALLS_HOST": "api"})
    shop.given({"web": web, "api": service("1", "serve 200")})
    shop.write({"web": web, "api": service("2", "serve 400")})
    run_until(shop, has_task(shop, "shop_api", "2", "running"), "ctrl-c", "deploy")
    result = shop.run("deploy")
    assert (result.code, site.responses()) == (1, {(200, "1")}), result.output


def test_a_rollback_does_not_rerun_a_seed_that_outlasted_its_release(shop):
    shop.given({"seed": service("1", "sleep 60", restart="no"), "web": service("1")})
    shop.sleep(600)
    shop.given({"web": service("2")})
    result = shop.succeed("rollback")
    assert shop.runs("shop_seed") == ["1 complete"], result.output


def test_a_failed_release_restores_a_scheduled_job(shop):
    def files(version, script):
        deploy = {
            "mode": "replicated-job",
            "labels": {LABEL_JOB_SCHEDULE: "0 3 * * *"},
            "restart_policy": {"condition": "none"},
        }
        added = {"added": service(version, "true", deploy=deploy)} if version == "2" else {}
        return {"cron": service(version, "true", deploy=deploy), "web": service(version, script), **added}

    shop.given(files("1", "sleep 9999"))
    result = shop.release(files("2", "exit 1"))
    assert shop.swarm.service("shop_cron").spec["TaskTemplate"]["ContainerSpec"]["Env"] == ["VERSION=1"], (
        result.output
    )
    assert not shop.swarm.service("shop_added")


def test_a_failed_release_that_drops_a_migration_does_not_make_it_run_again(shop):
    first = {"migrate": service("1", "true"), "web": service("1", depends_on=MIGRATED)}
    shop.given(first)
    result = shop.release({"web": service("2", "exit 1")})
    shop.given(first)
    assert shop.runs("shop_migrate") == ["1 complete"], result.output


def test_a_rollback_after_a_rename_with_a_database_upgrade_keeps_the_site(shop, site):
    def files(name, version, script, image):
        web = routed(
            version,
            script,
            image=f"{BUILT}:{version}",
            volumes=["data:/t"],
            deploy={"update_config": {"order": "stop-first"}},
        )
        return {name: web, "db": service(image=image, volumes=["rows:/data"])}

    volumes = dict.fromkeys(["data", "rows"], DATA["volumes"]["data"])
    shop.given(files("web", "1", "serve 200", IMAGE), volumes=volumes)
    result = shop.release(files("app", "2", "exit 1", IMAGE + "7"), volumes=volumes)
    assert site.responses() == {(200, "1")}, result.output


def test_a_guarded_database_does_not_keep_a_stateless_backend_broken(shop, site):
    def files(version, status, image):
        web = routed(environment={"VERSION": "1", "CALLS_HOST": "api"})
        return {
            "web": web,
            "api": service(version, status, image=f"{BUILT}:{version}"),
            "db": service(image=image, volumes=["data:/d"]),
        }

    shop.given(files("1", "serve 200", IMAGE), **DATA)
    result = shop.release(files("2", "sleep 2; exit 1", IMAGE + "7"), **DATA)
    assert "api 1" in shop.running(), result.output


def test_a_cancelled_release_is_not_good_before_its_watch_has_passed(shop, site):
    shop.given({"worker": service("1", image=f"{BUILT}:1")})
    shop.write({"worker": service("2", "sleep 25; exit 1", image=f"{BUILT}:2")})
    run_until(shop, has_task(shop, "shop_worker", "2", "running"), "ctrl-c", "deploy")
    shop.given({"worker": service("3", image=f"{BUILT}:3")})
    result = shop.run("rollback")
    assert shop.running() == ["worker 1"], result.output


def test_a_failed_release_restores_a_count_of_zero(shop, site):
    shop.given({"worker": service("1", image=f"{BUILT}:1"), "web": service("1")})
    shop.succeed("scale", "worker=0")
    result = shop.release(
        {"worker": service("2", image=f"{BUILT}:2", deploy={"replicas": 2}), "web": service("2", "exit 1")}
    )
    assert shop.running() == ["web 1"], result.output


TWO = dict.fromkeys(["data", "rows"], DATA["volumes"]["data"])


def test_a_rollback_keeps_a_database_that_had_exited_with_0_before_the_last_release(shop):
    def files(version):
        return {"db": service(version, restart="on-failure", volumes=["data:/d"]), "web": service(version)}

    shop.given(files("1"), **DATA)
    shop.sleep(86400)
    shop.swarm._exit(shop.swarm.in_dns("shop_db")[0], 0)
    shop.sleep(60)
    shop.given(files("2"), **DATA)
    result = shop.succeed("rollback")
    assert shop.swarm.in_dns("shop_db"), result.output


def test_a_partial_restore_does_not_start_an_old_image_on_a_guarded_volume(shop):
    new = {"image": IMAGE + "7"}
    shop.given(
        {
            "db": service("15", volumes=["data:/d"]),
            "pg": service("17", volumes=["rows:/d"], **new),
            "web": service(),
        },
        volumes=TWO,
    )
    result = shop.release(
        {"pg": service("17", volumes=["data:/d"], **new), "web": service("2", "exit 1")},
        "--allow",
        "volume-replaced",
        volumes=TWO,
    )
    assert "db 15" not in shop.running(), result.output


def test_a_partial_restore_keeps_what_the_guarded_service_needs(shop, site):
    shop.given({"cms": routed("1", volumes=["data:/d"]), "worker": service()}, **DATA)
    cms = routed(image=IMAGE + "7", volumes=["data:/d"], environment={"VERSION": "2", "CALLS_HOST": "cache"})
    result = shop.release({"cms": cms, "cache": service(), "worker": service("2", "exit 1")}, **DATA)
    shop.sleep(10)
    assert site.responses() == {(200, "2")}, result.output


def test_a_worker_that_recycles_every_minute_is_not_done(shop):
    worker = service(script="sleep 60")
    assert shop.release({"worker": worker, "web": service("0", "exit 1")}).code == 1
    shop.sleep(3600)
    result = shop.given({"worker": worker, "web": service("2")})
    assert shop.engine.service("shop_worker").replicas == 1, result.output


def test_a_rollback_keeps_a_database_whose_restart_policy_was_corrected(shop):
    def files(version, restart):
        web = service(environment={"VERSION": version, "DB_HOST": "db"})
        return {"db": service(restart=restart, volumes=["data:/d"]), "web": web}

    shop.given(files("1", "no"), **DATA)
    shop.sleep(86400)
    shop.swarm._exit(shop.swarm.in_dns("shop_db")[0], 0)
    shop.sleep(60)
    shop.given(files("2", "always"), **DATA)
    result = shop.succeed("rollback")
    assert shop.swarm.in_dns("shop_db"), result.output


def test_a_lost_connection_during_a_restore_is_an_unknown_result(shop):
    shop.given({"web": service("1")})
    shop.write({"web": service("2", "exit 1")})
    shop.swarm.writes.clear()

    result = run_until(
        shop,
        lambda: shop.swarm.writes.count(("update", "service", "shop_web")) == 2,
        "disconnect",
        "deploy",
        "--json",
    )

    assert (result.code, result.document["outcome"]) == (3, "unfinished")


def test_a_failed_release_stops_a_seed_that_it_made_restart(shop):
    shop.given({"seed": service("1", "true", restart="no"), "web": service("1")})
    result = shop.release({"seed": service("2", "sleep 2; exit 1"), "web": service("1")})
    assert (result.code, shop.engine.service("shop_seed")) == (1, None)


def test_a_release_that_only_turned_a_seed_into_a_server_is_one_step_of_a_rollback(shop):
    seed = service("1", "true", restart="no")
    shop.given({"sync": seed, "web": service("1")})
    shop.given({"sync": seed, "web": service("2")})
    shop.given({"sync": service("3", restart="always"), "web": service("2")})
    shop.succeed("rollback")
    assert "web 2" in shop.running()


def test_an_unfinished_restore_does_not_suggest_a_downgrade_that_it_has_not_explained(shop):
    shop.given({"db": service(volumes=["data:/d"]), "web": service("1")}, **DATA)
    shop.write({"db": service(image=IMAGE + "7", volumes=["data:/d"]), "web": service("2", "exit 1")}, **DATA)
    shop.swarm.writes.clear()
    result = run_until(
        shop, lambda: shop.swarm.writes.count(("update", "service", "shop_web")) == 2, "disconnect", "deploy"
    )
    assert result.code == 3
    assert "--allow data-downgrade" not in result.output


def test_a_former_seed_stays_if_a_service_that_cannot_be_restored_calls_it(shop):
    seed = service("1", "true", restart="no")
    shop.given({"seed": seed, "db": service(volumes=["data:/d"]), "web": service("1")}, **DATA)
    db = service(image=IMAGE + "7", volumes=["data:/d"], environment={"VERSION": "2", "U": "http://seed:80"})
    shop.release({"seed": service("2", restart="always"), "db": db, "web": service("2", "exit 1")}, **DATA)
    assert {"seed 2", "web 1"} <= set(shop.running())


@pytest.mark.parametrize("version", ["1", "2"])
def test_a_former_seed_that_keeps_restarting_is_not_reported_as_restored(shop, version):
    def web(version):
        return service(environment={"VERSION": version, "U": "http://seed:80"})

    shop.given({"seed": service("1", "true", restart="no"), "web": web("1")})
    result = shop.release({"seed": service("2", "sleep 2; exit 1"), "web": web(version)})
    assert result.code == 1
    assert "shop_seed had finished and now keeps restarting" in result.output
    assert "web 1" in shop.running()


def test_rollbacks_skip_no_release_if_a_former_seed_stays_a_server(shop):
    seed = service("1", "true", restart="on-failure")
    shop.given({"sync": seed, "web": service("1")})
    shop.given({"sync": seed, "web": service("2")})
    shop.given({"sync": service("3", restart="always"), "web": service("2")})

    for web in ("web 2", "web 1"):
        result = shop.succeed("rollback")
        assert shop.running() == ["sync 3", web]
        assert "it is not rolled back" in result.output
    assert "no earlier good release" in shop.run("rollback").output


@pytest.mark.parametrize("is_first", [True, False])
def test_a_crashing_backend_fails_the_release_without_waiting_for_its_proxy(shop, site, is_first):
    if not is_first:
        shop.given({"nginx": routed("1", depends_on=["api"]), "api": service("1")})

    result = shop.release(
        {"nginx": routed("2", "serve 502", depends_on=["api"]), "api": service("2", "sleep 2; exit 1")}
    )

    assert shop.runs("shop_api").count("2 failed") <= 3
    assert result.code == 1 and "api has failed" in result.output
    assert is_first or (shop.running(), site.responses()) == (["api 1", "nginx 1"], {(200, "1")})
