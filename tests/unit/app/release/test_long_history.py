"""Rollbacks and `history` once the deployment log and the ten latest revisions have moved on."""

import re
from pathlib import Path

import pytest

from quorate.deploy.stack_specs import with_container

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ....memory_swarm.site import routed
from ..checkouts import commit, git
from ..protected_site import NEXT_LOGIN, protected, store
from ..release_services import MIGRATED


def release(shop, *versions):
    for version in versions:
        shop.given({"web": service(version)})


def fail(shop, times):
    for attempt in range(times):
        assert shop.release({"web": service(f"fix-{attempt}", "exit 3")}).code == 1


def rows(shop):
    """Return the result and the user of each revision."""
    lines = shop.succeed("history").stdout.splitlines()[1:]
    return [(result, user) for _, _, result, _, user in (re.split(" {2,}", line) for line in lines)]


def results(shop):
    assert {user for _, user in rows(shop)} == {"assumed-role/deploy/pipeline"}
    return [result for result, _ in rows(shop)]


def test_a_rollback_never_returns_to_a_release_that_a_rollback_has_left(shop):
    release(shop, "older", "good", "harmful")
    shop.succeed("rollback")
    fail(shop, 1)
    release(shop, *["good"] * 5)
    assert results(shop)[3:] == ["good (rollback to 2)", "failed", "good (rollback to 4)"]

    shop.succeed("rollback")

    assert shop.running() == ["web older"]


def test_failed_releases_do_not_displace_a_good_one_or_its_files(shop):
    def release_with(version):
        for name in ("settings", "key"):
            Path(name).write_text(version)
        web = service(version, configs=["settings"], secrets=["key"])
        shop.given({"web": web}, configs={"settings": {"file": "settings"}}, secrets={"key": {"file": "key"}})

    release_with("good")
    release_with("harmful")
    fail(shop, 5)
    release_with("next")  # It deletes the configs and secrets that no revision has.

    shop.succeed("rollback", "1")

    assert shop.running() == ["web good"]


@pytest.mark.parametrize(
    "repeated", [["rollback", "1"], pytest.param(["rollback"], marks=pytest.mark.slow)], ids=" ".join
)
def test_an_interrupted_rollback_to_the_oldest_revision_can_be_repeated(shop, repeated):
    release(shop, *map(str, range(1, 11)))
    interrupted = run_until(shop, has_task(shop, "shop_web", "1", "running"), "ctrl-c", "rollback", "1")
    assert interrupted.code == 130 and "same command again" in interrupted.stderr

    shop.succeed(*repeated)

    assert shop.running() == ["web 1"]


def test_a_release_follows_the_interrupted_rollback_that_it_found_serving(shop):
    release(shop, "good", "harmful")
    run_until(shop, has_task(shop, "shop_web", "good", "running"), "ctrl-c", "rollback")
    shop.sleep(7200)
    release(shop, "next")

    shop.succeed("rollback")

    assert shop.running() == ["web good"]


@pytest.mark.slow
@pytest.mark.needs("git")
def test_an_interrupted_release_of_earlier_files_is_a_release_of_its_own(shop):
    for version in ("reverted-to", "reverted"):
        earlier = commit(version)
        release(shop, version)
    commit("revert")
    shop.write({"web": service("reverted-to")})
    run_until(shop, has_task(shop, "shop_web", "reverted-to", "running"), "ctrl-c", "deploy")
    shop.sleep(7200)
    git("checkout", "-q", earlier)

    assert "older-checkout" in shop.given({"web": service("next")}, "--allow=older-checkout").output

    for version in ("reverted-to", "reverted"):
        shop.succeed("rollback")
        assert shop.running() == [f"web {version}"]


@pytest.mark.slow
def test_failed_releases_leave_no_nameless_row(shop):
    def files(version, migration="true", web="sleep 9999"):
        return {"web": service(version, web, depends_on=MIGRATED), "migrate": service(version, migration)}

    shop.given(files("1"))
    assert shop.release(files("2", migration="exit 1")).code == 1
    assert shop.release(files("3", web="exit 1")).code == 1
    assert results(shop) == ["good", "failed", "failed", "good (rollback to 1)"]

    shop.succeed("scale", "web=2")
    assert shop.release(files("4", web="exit 1")).code == 1
    assert results(shop)[4:] == ["good", "failed", "good (rollback to 5)"]


@pytest.mark.slow
def test_a_manual_change_is_stored_as_found_and_still_reported_after_its_restore(shop):
    release(shop, "1")
    live = shop.engine.service("shop_web")
    shop.swarm._update_service(live.id, live.version, with_container(live.spec, {"User": "nobody"}), "")
    shop.sleep(60)

    fail(shop, 1)

    assert results(shop) == ["good", "good (as found)", "failed", "good (rollback to 2)"]
    assert "setting-reverted" in shop.given({"web": service("2")}).output


@pytest.mark.slow
def test_a_start_that_cannot_log_in_leaves_the_release_not_verified(shop, site):
    shop.write({"web": routed()})
    store(shop)
    shop.given({"web": protected("1")})
    shop.succeed("stop")
    shop.given({"web": protected("2")})
    store(shop, NEXT_LOGIN)

    assert "is not verified" in shop.succeed("start").output
    assert results(shop) == ["good", "not verified"]

    store(shop)
    shop.succeed("start")
    assert results(shop) == ["good", "good"]
