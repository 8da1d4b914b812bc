"""`quorate deploy`, `rollback` and `history`, from their arguments to their exit codes."""

import shlex

import pytest

from ....memory_swarm.cluster import IMAGE, service
from ....memory_swarm.site import routed
from ...app.release_services import CRASH, DATA, migrated

pytestmark = pytest.mark.slow


def test_a_failed_release_prints_its_log_and_restores_the_previous_one(shop):
    shop.given(migrated("1"))
    shop.swarm.writes.clear()

    result = shop.release({**migrated("2", CRASH), "added": service("2")})

    assert (result.code, shop.running()) == (1, ["web 1"]), result.output
    assert "no module named redis" in result.stderr
    assert "Migration migrate has run, and its changes stay applied" in result.stderr
    assert shop.runs("shop_migrate") == ["1 complete", "2 complete"]
    assert shop.swarm.writes.count(("create", "config", "quorate-lock.shop")) == 1


def test_no_rollback_prints_a_command_that_restores_the_release(shop):
    shop.given({"web": service("1")})

    result = shop.release({"web": service("2", CRASH)}, "--no-rollback", "--json")

    assert result.code == 1 and "web 1" not in shop.running()
    shop.succeed(*shlex.split(result.document["way_back"])[1:])
    assert shop.running() == ["web 1"]


def test_nothing_is_rolled_back_while_a_migration_runs(shop):
    shop.given({**migrated("1"), "other": service("1")})

    result = shop.release({**migrated("2", migrate="sleep 300"), "other": service("2")}, "--timeout", "60")

    assert (result.code, shop.running()) == (1, ["migrate 2", "other 2", "web 1"])
    assert "a migration is still running. To roll back: quorate rollback 1" in result.stderr


def test_a_stateful_service_is_downgraded_only_with_consent(shop):
    shop.given({"db": service("1", volumes=["data:/data"]), "web": service("1")}, **DATA)
    upgraded = service("2", volumes=["data:/data"], image=f"{IMAGE}7")

    result = shop.release({"db": upgraded, "web": service("2", CRASH)}, "--json", **DATA)

    assert (result.code, shop.run("rollback").code) == (1, 1)
    assert "db 2" in shop.running()
    shop.succeed(*shlex.split(result.document["way_back"])[1:])
    assert shop.running() == ["db 1", "web 1"]


def test_a_release_that_answers_500_is_rolled_back_and_never_restored(shop, site):
    assert shop.given({"web": routed("1")}).stdout.endswith("https://shop.example.com\n")

    assert (shop.release({"web": routed("2", "serve 500")}).code, shop.running()) == (1, ["web 1"])

    assert "no earlier good release" in shop.run("rollback").stderr


def test_an_unchanged_release_that_fails_does_not_restore_an_older_one(shop, site):
    shop.given({"web": routed("1")})
    shop.given({"web": routed("2")})
    shop.swarm.in_dns("shop_web")[0].program.server = (0, 500, None)

    assert (shop.run("deploy").code, shop.running()) == (1, ["web 2"])


def test_repeated_rollbacks_go_further_back(shop):
    for version in "123":
        shop.given(migrated(version))

    for version in "21":
        shop.succeed("rollback")
        assert shop.running() == [f"web {version}"]

    assert (shop.run("rollback").code, shop.running()) == (1, ["web 1"])
    history = shop.succeed("history", "--json").document
    assert history["current"] == history["revisions"][-1]["revision"]


def test_a_migration_runs_for_a_dependents_new_image_only(shop):
    services = migrated("1")
    shop.given(services)
    services["web"]["environment"]["OTHER"] = "changed"
    shop.given(services)
    assert len(shop.runs("shop_migrate")) == 1

    services["web"]["image"] = f"{IMAGE}2"

    assert "because shop_web has a new image" in shop.given(services).stdout
    assert len(shop.runs("shop_migrate")) == 2


def test_a_deleted_service_is_removed_and_the_others_keep_their_tasks(shop):
    shop.given({"web": service(), "old": service()})
    shop.given({"web": service()})
    assert (shop.names("service"), shop.runs("shop_web")) == (["shop_web"], ["1 running"])


def test_only_stateless_servers_start_first(shop):
    calls = {"API": "http://api/v1", "CACHE_HOST": "cache", "DB": "postgres://worker:1234@db:5432/beat"}
    calls["QUEUE"] = "amqp://beat@broker"
    services = {name: service() for name in ("api", "cache", "worker", "beat")}
    services["db"] = service(volumes=["data:/data"])
    services["search"] = service(expose=[9200])
    services["chosen"] = service(deploy={"update_config": {"order": "start-first"}})
    services["web"] = service(
        healthcheck={"test": "true", "interval": "1s"},
        environment=calls,
        depends_on=["worker", "search"],
        deploy={"labels": {"quorate.port": "80"}},
    )
    shop.given(services, **DATA)

    specs = shop.engine.stack("shop").specs
    first = {name for name in services if specs[f"shop_{name}"]["UpdateConfig"]["Order"] == "start-first"}
    assert first == {"api", "cache", "search", "chosen", "web"}


def test_the_check_of_a_rollback_names_its_revision(shop):
    shop.given({"web": service(1)})
    shop.given({"web": service(2)})

    assert "would restore revision 1" in shop.succeed("rollback", "--check").output
