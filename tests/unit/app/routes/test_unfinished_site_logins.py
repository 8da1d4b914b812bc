"""A login through interrupted, failed and repeated releases."""

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import HOST, routed
from ..protected_site import (
    LIFT,
    LOGIN,
    NEXT_LOGIN,
    PUBLIC,
    SLOW_START,
    TWO,
    interrupt_with_one_protected_task,
    protected,
    route_records,
    store,
)


@pytest.fixture(autouse=True)
def _stored_login(shop, site):
    shop.write({"web": routed()})
    store(shop)


@pytest.mark.parametrize("host", [HOST, pytest.param("new.example.com", marks=pytest.mark.slow)])
def test_visitors_never_get_the_404_of_a_release_with_a_new_password(shop, site, host):
    shop.given({"web": protected("1")})
    store(shop, NEXT_LOGIN)
    failures = site.watch()

    result = shop.release({"web": protected("2", "serve 404", host=host)})

    assert (result.code, failures, site.admits(LOGIN), route_records(shop)) == (1, set(), True, [])


@pytest.mark.slow
def test_a_site_that_always_answers_404_can_change_its_password(shop, site):
    shop.given({"web": protected("1", "serve 404")})
    store(shop, NEXT_LOGIN)

    shop.given({"web": protected("1", "serve 404")}, "--allow", "status-change")

    assert (site.admits(LOGIN), site.admits(NEXT_LOGIN)) == (False, True)


@pytest.mark.slow
@pytest.mark.parametrize("kind", [protected, routed])
def test_a_release_is_compared_with_the_site_that_an_interrupted_login_hides(shop, site, kind):
    shop.given({"web": routed("1")})
    shop.write({"web": protected("2", "serve 404")})
    run_until(shop, lambda: not site.admits(""), "ctrl-c", "deploy")
    shop.sleep(30)

    assert (shop.release({"web": kind("2", "serve 404")}, LIFT).code, site.responses()) == (1, {(200, "1")})


def test_a_repeated_rollback_keeps_the_login_until_the_last_protected_task_is_gone(shop, site):
    def has_public_labels():
        (web,) = (own for own in shop.swarm.services.values() if own.spec["Name"] == "shop_web")
        return "quorate.auth" not in web.spec["Labels"]

    public_versions = interrupt_with_one_protected_task(shop, site)
    run_until(shop, has_public_labels, "ctrl-c", "rollback", "1", LIFT)

    result = shop.succeed("rollback", "1", LIFT)

    assert (public_versions, route_records(shop)) == ({"1"}, []) and PUBLIC in result.output


@pytest.mark.slow
@pytest.mark.parametrize("options", [(), ("--no-rollback",)], ids=["restored", "not restored"])
def test_a_failed_public_release_exposes_no_protected_task(shop, site, options):
    public_versions = interrupt_with_one_protected_task(shop, site)

    result = shop.release({"web": routed("3", "serve 500", **TWO)}, LIFT, *options)

    assert (result.code, "2" in public_versions) == (1, False)


@pytest.mark.parametrize("others", [{}, pytest.param({"worker": service()}, marks=pytest.mark.slow)])
def test_a_restore_that_leaves_a_protected_task_keeps_its_login(shop, site, others):
    public_versions = interrupt_with_one_protected_task(shop, site)

    result = shop.release({"web": routed("1", SLOW_START, **TWO), **others}, LIFT, "--timeout", "10")

    assert (result.code, public_versions) == (1, {"1"})


@pytest.mark.slow
def test_a_rollback_warns_of_a_login_that_only_the_router_had(shop, site):
    shop.given({"web": routed("1")})
    web = protected("2", depends_on={"migrate": {"condition": "service_completed_successfully"}})
    shop.write({"web": web, "migrate": service("2", "sleep 30", restart="no")})
    run_until(shop, lambda: "migrate 2" in shop.running(), "ctrl-c", "deploy")
    shop.sleep(60)

    assert PUBLIC in shop.succeed("rollback", "1").output and site.admits("")


@pytest.mark.slow
def test_a_restore_does_not_warn_of_a_url_that_never_had_a_login(shop, site):
    shop.given({"web": routed("1", host=HOST)})
    admin = protected("2", host="admin.example.com")

    result = shop.release({"app": routed("2", "serve 500", host=HOST), "admin": admin})

    assert result.code == 1 and "will be public" not in result.output
