"""A login that outlasts its labels, because of an interrupted or failed release."""

import pytest

from quorate.app.routes.inside import NO_RESPONSE
from quorate.deploy.history import read_log
from quorate.swarm.state.deployments import Stage

from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import HOST, routed
from ..protected_site import (
    LIFT,
    PUBLIC,
    SLOW_START,
    TWO,
    interrupt_with_one_protected_task,
    protected,
    route_records,
    store,
    watch_public_versions,
)

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _stored_login(shop, site):
    shop.write({"web": routed()})
    store(shop)


def leave_a_login_in_the_router(shop, site):
    shop.write({"web": protected("2")})
    run_until(shop, lambda: not site.admits(""), "ctrl-c", "deploy")
    shop.sleep(30)


def leave_a_half_updated_protected_service(shop, site):
    shop.given({"web": protected("1", host=HOST)})
    shop.release({"web": protected("2", "serve 500", host=HOST)}, "--no-rollback")
    return watch_public_versions(shop, site)


def test_replacing_a_half_updated_protected_service_ends_its_login(shop, site):
    public_versions = leave_a_half_updated_protected_service(shop, site)

    result = shop.release({"app": routed("3", host=HOST)}, LIFT)

    assert (result.code, site.admits(""), site.destinations()) == (0, True, [f"{HOST} shop_app:8000"])
    assert public_versions == {"3"}


def test_a_broken_replacement_of_a_half_updated_protected_service_is_rolled_back(shop, site):
    public_versions = leave_a_half_updated_protected_service(shop, site)

    result = shop.release({"app": routed("3", "serve 500", host=HOST)}, LIFT, "--json")

    assert result.document["outcome"] == "restored"
    assert (result.code, site.responses(), site.admits("")) == (1, {(200, "1")}, False)
    assert public_versions <= {"3"}


def test_a_site_that_always_answers_404_behind_a_leftover_login_can_be_released(shop, site):
    shop.given({"web": routed("1", "serve 404")})
    leave_a_login_in_the_router(shop, site)

    result = shop.release({"web": routed("3", "serve 404")}, "--allow=status-change")

    assert (result.code, site.admits("")) == (0, True), result.output


@pytest.mark.parametrize("has_login", [False, True])
def test_a_restore_is_verified_despite_a_leftover_login(shop, site, monkeypatch, has_login):
    def status(route):
        versions.update(version for _, version in site.responses())
        return 500 if "3" in versions else real_status(route)

    shop.given({"web": routed("1")})
    if has_login:
        leave_a_login_in_the_router(shop, site)
    versions = set()
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)

    result = shop.release({"web": routed("3")})

    assert "the rollback has failed too" in result.output


def test_a_silent_public_site_does_not_count_as_hidden_by_a_login(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    monkeypatch.setattr(site, "_status", lambda _: 404 if (404, "2") in site.responses() else NO_RESPONSE)

    result = shop.release({"web": routed("2", "serve 404")})

    assert result.code == 0 and "cannot log in" not in result.output


@pytest.mark.parametrize("command", [("deploy",), ("rollback", "1")])
def test_a_login_that_a_restore_kept_ends_with_the_next_release(shop, site, command):
    public_versions = interrupt_with_one_protected_task(shop, site)
    shop.release({"web": routed("1", SLOW_START, **TWO)}, LIFT, "--timeout", "10")
    assert route_records(shop) and not site.admits("")

    result = shop.succeed(*command, LIFT)

    assert (public_versions, site.admits(""), route_records(shop)) == ({"1"}, True, [])
    assert PUBLIC in result.output


def test_a_site_that_always_answers_404_behind_a_leftover_login_is_restored(shop, site):
    shop.given({"web": routed("1", "serve 404")})
    leave_a_login_in_the_router(shop, site)

    result = shop.release({"web": routed("3", "serve 500")})

    assert (result.code, site.responses()) == (1, {(404, "1")}), result.output
    assert "the rollback has failed too" not in result.output, result.output


def test_a_broken_release_behind_a_leftover_login_is_no_rollback_target(shop, site, monkeypatch):
    def status(route):
        return 500 if site.responses() == {(200, "broken")} else real_status(route)

    shop.given({"web": routed("1")})
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)
    shop.write({"web": routed("broken")})
    run_until(shop, lambda: (200, "broken") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)
    leave_a_login_in_the_router(shop, site)
    shop.given({"web": routed("3")})

    result = shop.succeed("rollback")

    assert (result.code, site.responses()) == (0, {(200, "1")}), result.output


def test_a_restore_starts_new_tasks_of_a_404_site_that_a_login_hid(shop, site, monkeypatch):
    def status(route):
        return 500 if site.responses() == {(200, "3")} else real_status(route)

    shop.given({"web": routed("1", "serve 404")})
    leave_a_login_in_the_router(shop, site)
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)

    result = shop.release({"web": routed("3")})

    assert (result.code, site.responses()) == (1, {(404, "1")}), result.output
    assert "the rollback has failed too" not in result.output, result.output


def test_a_restore_fails_if_a_site_that_answered_200_now_answers_404(shop, site, monkeypatch):
    def status(route):
        versions.update(version for _, version in site.responses())
        return 404 if "3" in versions else real_status(route)

    shop.given({"web": routed("1")})
    versions = set()
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)

    result = shop.release({"web": routed("3")})

    assert "the rollback has failed too" in result.output, result.output


def test_a_restore_that_removes_a_half_updated_protected_service_ends_its_login(shop, site):
    shop.given({"web": routed("1", host=HOST)})
    admin = protected("2", "sleep 9000", host="admin.example.com", **TWO)
    shop.release({"web": routed("1", host=HOST), "admin": admin}, "--no-rollback", "--timeout", "10")

    result = shop.release({"admin": protected("3", "exit 1", host=HOST, **TWO)})

    assert (result.code, site.responses()) == (1, {(200, "1")}), result.output
    assert (site.admits(""), "the rollback has failed too" in result.output) == (True, False), result.output


def leave_the_login_of_another_service(shop, site):
    shop.write({"admin": protected("2", host=HOST)})
    run_until(shop, lambda: not site.admits(""), "ctrl-c", "deploy")
    shop.sleep(30)


def test_a_release_is_compared_with_the_site_that_another_services_login_hides(shop, site):
    shop.given({"web": routed("1", host=HOST)})
    leave_the_login_of_another_service(shop, site)

    result = shop.release({"web": routed("3", "serve 404", host=HOST)})

    assert (result.code, site.responses()) == (1, {(200, "1")}), result.output


def test_a_restore_is_verified_despite_the_login_of_another_service(shop, site, monkeypatch):
    def status(route):
        versions.update(version for _, version in site.responses())
        return 500 if "3" in versions else real_status(route)

    shop.given({"web": routed("1", host=HOST)})
    leave_the_login_of_another_service(shop, site)
    versions = set()
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)

    result = shop.release({"web": routed("3", host=HOST)})

    assert "the rollback has failed too" in result.output, result.output


@pytest.mark.parametrize("has_login", [False, True])
def test_a_restored_broken_release_is_no_rollback_target(shop, site, monkeypatch, has_login):
    def status(route):
        return 404 if site.responses() == {(200, "broken")} else real_status(route)

    shop.given({"web": routed("1")})
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)
    shop.write({"web": routed("broken")})
    run_until(shop, lambda: (200, "broken") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)
    if has_login:
        leave_a_login_in_the_router(shop, site)
    shop.release({"web": routed("3", "serve 500")})
    shop.given({"web": routed("4")})

    result = shop.run("rollback")

    assert (result.code, site.responses()) == (0, {(200, "1")}), result.output


def test_the_restore_of_a_good_release_that_a_login_hid_is_recorded_as_good(shop, site):
    shop.given({"web": routed("1")})
    leave_a_login_in_the_router(shop, site)

    shop.release({"web": routed("3", "serve 500")})

    assert read_log(shop.engine, "shop")[-1].stage == Stage.CONVERGED, shop.run("history").output


def test_the_restore_of_an_unfinished_release_that_responded_is_recorded_as_good(shop, site):
    shop.given({"web": routed("1")})
    shop.write({"web": routed("2")})
    run_until(shop, lambda: (200, "2") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(30)

    shop.release({"web": routed("3", "serve 500")})

    assert site.responses() == {(200, "2")}
    assert read_log(shop.engine, "shop")[-1].stage == Stage.CONVERGED, shop.run("history").output
