"""What a failed or refused release leaves, and whether the commands that it suggests work."""

import shlex

import pytest

from quorate.app.release import command as release
from quorate.errors import Unknown

from ....memory_swarm.cluster import IMAGE, service
from ...app.release_services import CRASH, DATA, migrated

pytestmark = pytest.mark.slow


def test_a_failed_migration_says_what_runs_and_what_may_be_applied(shop):
    shop.given(migrated("1"))

    result = shop.release(migrated("2", migrate=CRASH))

    assert (result.code, shop.running()) == (1, ["web 1"])
    assert result.stderr.endswith("stay applied. The services are still at revision 1\n")


def test_a_release_of_only_a_failed_migration_does_not_become_current(shop):
    shop.given(migrated("1"))

    assert "still at revision 1" in shop.release(migrated("1", migrate=CRASH)).stderr

    assert shop.succeed("history", "--json").document["current"] == 1


def test_a_failed_rollback_prints_a_command_that_undoes_it(shop):
    shop.release({"web": service("1", CRASH)})
    shop.given({"web": service("2")})
    (shop.folder / "compose.yaml").write_text("services: [")
    refused = shop.run("rollback", "1")

    result = shop.run("rollback", "1", "--allow", "revision-not-converged", "--json")

    assert (result.code, "--revisions" in refused.output, result.document["way_back"]) == (
        (1, False, "quorate rollback 2")
    )
    shop.succeed(*shlex.split(result.document["way_back"])[1:])
    assert shop.running() == ["web 2"]


def test_an_interrupted_recovery_does_not_suggest_the_broken_release(shop):
    def interrupt():
        if shop.swarm.writes.count(("update", "service", "shop_web")) == 2:
            shop.on_sleep.clear()
            raise KeyboardInterrupt

    shop.given({"web": service("1")})
    shop.swarm.writes.clear()
    shop.on_sleep.append(interrupt)

    result = shop.release({"web": service("2", CRASH)})

    assert "To finish it: quorate rollback 1" in result.stderr and "same command" not in result.stderr
    shop.succeed("rollback")
    assert shop.running() == ["web 1"]


def test_suggested_commands_stay_in_their_environment(shop):
    def output(*command):
        return shop.run(*command, "--env", "staging").output

    shop.write({"web": service("${NEEDED:?}")})
    assert "`quorate variables set NAME --env staging`" in output("deploy")
    assert "`quorate variables set OTHER= --env staging`" in output("variables", "unset", "OTHER")
    assert "`quorate history --env staging`" in output("rollback")
    shop.deploy(shop.file({"web": service()}), stack="shop-staging")
    shop.write({"web": service()})
    assert "`quorate deploy --allow stack-adopted --env staging`" in output("deploy")


def test_an_unknown_response_is_not_rolled_back(shop, monkeypatch):
    def verify(*_, **__):
        raise Unknown("no leader has responded")

    shop.given({"web": service("1")})
    monkeypatch.setattr(release.RouteVerdict, "failures", verify)

    result = shop.release({"web": service("2")})

    assert (result.code, shop.running()) == (3, ["web 2"]) and "quorate rollback 1" in result.stderr


def test_a_stateful_service_that_never_started_is_rolled_back(shop):
    shop.given({"db": service("1", volumes=["data:/data"])}, **DATA)
    shop.swarm.registry.missing.add(f"{IMAGE}7")
    missing = service("2", volumes=["data:/data"], image=f"{IMAGE}7")

    result = shop.release({"db": missing}, "--allow", "image-missing", **DATA)

    assert "revision 1, is running" in result.stderr and shop.running() == ["db 1"]


def test_the_history_names_a_failed_release_and_its_rollback(shop):
    shop.given({"web": service()})
    slow = service(deploy={"update_config": {"monitor": "60s"}})
    result = shop.release({"web": service("2", "exit 1"), "slow": slow})
    assert result.output.count("waiting for the other services") == 1
    _, good, failed, restored = shop.succeed("history").stdout.splitlines()
    assert " good  " in good and " failed " in failed and "good (rollback to 1)" in restored


def test_a_release_in_a_single_zone_predicts_no_outage(shop):
    for node in shop.swarm.nodes.values():
        node["Spec"]["Labels"]["quorate.zone"] = "use1-az1"
    assert "outage" not in shop.given({"web": service()}, "--check").stdout
