"""A release that has started successfully is a rollback target."""

import pytest

from quorate.deploy.revisions.store import read_revisions
from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import routed
from .managed_databases import _databases, services
from .stack_project import StackProject

__all__ = ["_databases"]

pytestmark = pytest.mark.slow


def assert_rollback_returns_to(version, shop):
    history = shop.succeed("history").output
    result = shop.run("rollback")
    assert result.code == 0, history + result.output
    assert f"web {version}" in shop.running(), history + result.output


def restore_the_database(shop):
    shop.sleep(4)
    time = format_timestamp(shop.swarm.now - 2)
    return shop.succeed("data", "restore", "--time", time, "--yes", "--json").document["database"]


def test_a_start_verifies_a_release_whose_database_was_switched(shop, monkeypatch):
    StackProject(shop, monkeypatch)
    shop.given(services())
    shop.succeed("stop")
    shop.given(services(web=service("2")))
    database = restore_the_database(shop)
    shop.succeed("start")
    shop.given(services(database, service("3")))

    assert_rollback_returns_to("2", shop)


def interrupt_a_release_after_its_writes(shop, version):
    shop.write({"web": routed(version)})
    count = len(read_revisions(shop.engine, "shop"))
    before = shop.engine.stack("shop").specs
    is_reading = False

    def is_written():
        nonlocal is_reading
        if is_reading:  # Reading the stack calls the engine, which calls this function.
            return False
        is_reading = True
        is_stored = len(read_revisions(shop.engine, "shop")) > count
        has_changed = shop.engine.stack("shop").specs != before
        is_reading = False
        return is_stored and has_changed

    assert run_until(shop, is_written, "ctrl-c", "deploy").code


def interrupt_a_second_release_while_stopped(shop):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    interrupt_a_release_after_its_writes(shop, "3")


def test_a_release_that_was_interrupted_while_stopped_is_restored_only_by_number(shop, site):
    interrupt_a_second_release_while_stopped(shop)
    shop.succeed("start")
    assert site.responses() == {(200, "3")}
    shop.sleep(900)
    shop.given({"web": routed("4")})

    assert_rollback_returns_to("1", shop)
    shop.succeed("rollback", "3")
    assert site.responses() == {(200, "3")}


@pytest.mark.usefixtures("site")
@pytest.mark.parametrize("commands", [("deploy", "start"), ("start", "deploy")], ids="-".join)
def test_a_repeated_deploy_verifies_a_release_that_was_interrupted_while_stopped(shop, commands):
    interrupt_a_second_release_while_stopped(shop)
    for command in commands:
        shop.succeed(command)
    shop.given({"web": routed("4")})

    assert_rollback_returns_to("3", shop)


def test_a_start_verifies_an_unfinished_release_after_an_outage(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    shop.write({"web": routed("2")})
    run_until(shop, lambda: (200, "2") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)
    with monkeypatch.context() as outage:
        outage.setattr(site, "_status", lambda _: 500)
        shop.release({"web": routed("3", "exit 1")})
    shop.succeed("stop")
    shop.succeed("start")
    shop.given({"web": routed("4")})

    assert_rollback_returns_to("2", shop)


def test_a_good_release_stays_good_after_a_database_switch_and_a_stop(shop, monkeypatch):
    StackProject(shop, monkeypatch)
    shop.given(services())
    database = restore_the_database(shop)
    shop.succeed("stop")
    shop.given(services(database, service("2")))
    shop.succeed("start")

    assert_rollback_returns_to("1", shop)


def test_an_interrupted_first_release_that_responds_is_a_rollback_target(shop, site):
    shop.write({"web": routed("1")})
    run_until(shop, lambda: (200, "1") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)
    shop.given({"web": routed("2")})

    assert_rollback_returns_to("1", shop)


def test_a_release_whose_start_failed_is_not_verified_by_a_later_response(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    with monkeypatch.context() as outage:
        outage.setattr(site, "_status", lambda _: 500)
        assert shop.run("start").code == 1
    shop.succeed("scale", "web=2")
    shop.given({"web": routed("3")})

    assert_rollback_returns_to("1", shop)


def test_the_restore_of_a_release_that_has_never_started_is_no_rollback_target(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    interrupt_a_release_after_its_writes(shop, "2")
    shop.sleep(900)
    after_migration = {"migrate": {"condition": "service_completed_successfully"}}
    failing = {"migrate": service(script="exit 1"), "worker": service(depends_on=after_migration)}
    assert shop.release({"web": routed("3"), **failing}).code == 1
    shop.given({"web": routed("4")})
    shop.succeed("start")
    assert site.responses() == {(200, "4")}

    assert_rollback_returns_to("1", shop)
