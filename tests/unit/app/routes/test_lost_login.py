"""No command makes a site with a login public, unless the user says so."""

import shlex

import pytest

from ....memory_swarm.cluster import service
from ....memory_swarm.site import HOST, routed
from ....sampling import sampled
from ..protected_site import LIFT, LOGIN, NEXT_LOGIN, protected, store


def release_with_login(shop, version="1"):
    shop.write({"web": protected(version)})
    store(shop)
    shop.succeed("deploy")


def test_a_checkout_without_the_label_does_not_publish_the_site(shop, site):
    release_with_login(shop)

    shop.release({"web": routed("2")})

    assert not site.admits("")


def test_a_rollback_does_not_publish_the_site(shop, site):
    shop.given({"web": routed("1")})
    release_with_login(shop, "2")

    shop.succeed("rollback")

    assert not site.admits("")


def test_a_rollback_does_not_revive_a_replaced_password(shop, site):
    release_with_login(shop)
    store(shop, NEXT_LOGIN)
    shop.given({"web": protected("2")})

    shop.succeed("rollback")

    assert (site.admits(LOGIN), site.admits(NEXT_LOGIN), shop.running()) == (False, True, ["web 1"])


@pytest.mark.slow
def test_a_failed_release_that_adds_a_login_is_still_restored(shop, site):
    shop.given({"web": routed("1")})
    store(shop)

    result = shop.release({"web": protected("2", "exit 1")}, "--json")

    assert result.document["outcome"] in {"restored", "unchanged"}
    assert shop.running() == ["web 1"]


@pytest.mark.parametrize(
    "services", sampled([{"web": routed("2")}, {"app": routed("2", host="new.example.com")}], every=2)
)
def test_a_removed_stack_needs_consent_once_to_return_without_its_login(shop, site, services):
    release_with_login(shop)
    shop.succeed("remove", "--yes")

    assert "--allow login-removed" in shop.release(services).stderr

    shop.given(services, LIFT)
    shop.succeed("remove", "--yes")
    shop.given(services)


def test_a_removed_service_needs_consent_to_return_without_its_login(shop, site):
    release_with_login(shop)
    blog = {"blog": routed(host="blog.example.com")}
    shop.given({"web": protected(), **blog})
    shop.given(blog)

    assert "--allow login-removed" in shop.release({"web": routed("2"), **blog}).stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    "later",
    [
        pytest.param({"app": protected("2", host=HOST)}, id="renamed"),
        pytest.param({"app": protected("2", host="new.example.com")}, id="renamed and moved"),
        pytest.param({"web": protected("2", host=f"{HOST}/app")}, id="another path"),
    ],
)
def test_the_login_follows_a_rollback_until_the_printed_command_lifts_it(shop, site, later):
    shop.given({"web": routed("1", host=HOST)})
    store(shop)
    shop.given(later)

    output = shop.succeed("rollback").output

    assert (site.admits(""), site.admits(LOGIN), shop.running()) == (False, True, ["web 1"])
    command = output.partition("had, run `")[2].partition("`")[0]
    shop.succeed(*shlex.split(command)[1:])
    assert site.admits("")


@pytest.mark.slow
def test_a_second_rollback_goes_further_back_and_keeps_the_login(shop, site):
    shop.given({"web": routed("1")})
    shop.given({"web": routed("2")})
    release_with_login(shop, "3")

    shop.succeed("rollback")
    shop.succeed("rollback")

    assert (site.admits(""), shop.running()) == (False, ["web 1"])


@pytest.mark.slow
def test_a_rollback_returns_a_removed_service_with_its_last_login(shop, site):
    shop.given({"web": routed("1")})
    release_with_login(shop, "2")
    shop.given({"worker": service()})

    shop.succeed("rollback", "1")

    assert (site.admits(""), site.admits(LOGIN)) == (False, True)


@pytest.mark.slow
def test_a_rollback_that_removes_a_protected_path_leaves_the_site_public(shop, site):
    shop.given({"web": routed("1", host=HOST)})
    store(shop)
    shop.given({"web": routed("2", host=HOST), "admin": protected(host=f"{HOST}/admin")})

    output = shop.succeed("rollback").output

    assert site.admits("") and f"https://{HOST}/admin will be public" in output


@pytest.mark.parametrize(
    "admin", sampled([{}, {"admin": protected(host=f"{HOST}/manage")}], every=2), ids=["removed", "moved"]
)
def test_a_protected_path_needs_consent_to_fall_to_the_public_service_above_it(shop, site, admin):
    web = {"web": routed(host=HOST)}
    shop.write(web)
    store(shop)
    shop.given({**web, "admin": protected(host=f"{HOST}/admin")})

    refused = shop.release({**web, **admin})

    assert not site.admits("", f"{HOST}/admin")
    assert f"https://{HOST}/admin will be public" in refused.output
    shop.succeed("deploy", LIFT)
    shop.succeed("deploy")


@pytest.mark.slow
def test_a_rollback_closes_a_service_whose_password_is_in_no_revision(shop, site):
    shop.given({"web": routed("1")})
    store(shop)
    shop.release({"web": protected("2", "serve 500")}, "--no-rollback")
    shop.given({"worker": service()})

    output = shop.succeed("rollback", "1").output

    assert (site.admits(""), site.admits(LOGIN), shop.running()) == (False, False, ["web 1"])
    assert "admits no visitor" in output and "`quorate deploy`" in output
    shop.given({"web": protected("1")})
    assert site.admits(LOGIN)


@pytest.mark.slow
def test_a_rollback_keeps_the_login_of_a_host_that_it_stops_redirecting(shop, site):
    shop.given({"web": routed("1", host="www.example.com")})
    store(shop)
    moved = protected("2", host=HOST)
    moved["deploy"]["labels"]["quorate.redirect"] = "www.example.com"
    shop.given({"app": moved})

    shop.succeed("rollback")

    assert (site.admits("", "www.example.com"), site.admits(LOGIN, "www.example.com")) == (False, True)


@pytest.mark.slow
def test_a_rollback_that_keeps_a_login_restarts_no_unchanged_service(shop, site):
    shop.given({"web": routed(), "worker": service("1")})
    store(shop)
    shop.given({"web": protected(), "worker": service("2")})
    started = len(shop.swarm.history)

    output = shop.succeed("rollback", "--json").output

    assert [task.name.partition(".")[0] for task in shop.swarm.history[started:]] == ["shop_worker"]
    assert not site.admits("") and LOGIN.partition(":")[2] not in output
