"""The moments at which a release adds, changes or removes a login. See also test_site_login.py."""

import base64
import json
from types import SimpleNamespace

import pytest

from quorate.app.routes import inside, verification
from quorate.app.routes.labels import Route

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import HOST, routed
from ..protected_site import LIFT, LOGIN, NEXT_LOGIN, PUBLIC, protected, store, watch_public_versions

AUTHORIZATION = f"Basic {base64.b64encode(LOGIN.encode()).decode()}"


@pytest.fixture
def stored_login(shop, site):
    shop.write({"web": routed()})
    store(shop)


def fail_behind_the_router(site, patch, version):
    patch.setattr(site, "_status", lambda _: 500 if (200, version) in site.responses() else 200)


def test_a_removed_login_applies_until_the_protected_tasks_are_gone(shop, site, stored_login):
    shop.given({"web": protected("1")})
    public_versions = watch_public_versions(shop, site)

    shop.given({"web": routed("2")}, LIFT)

    assert public_versions == {"2"}


def test_a_failed_release_keeps_its_login_until_it_is_replaced(shop, site, stored_login, monkeypatch):
    shop.given({"web": routed("1")})
    public_versions = watch_public_versions(shop, site)
    fail_behind_the_router(site, monkeypatch, "2")

    result = shop.release({"web": protected("2")})

    assert (result.code, public_versions) == (1, {"1"})


def test_a_restore_warns_that_the_earlier_password_works_again(shop, site, stored_login):
    shop.given({"web": protected("1")})
    store(shop, NEXT_LOGIN)

    result = shop.release({"web": protected("2", "serve 500")})

    assert (site.admits(LOGIN), site.admits(NEXT_LOGIN)) == (True, False)
    assert "earlier password" in result.output


@pytest.mark.slow
def test_the_repetition_of_an_unfinished_release_still_warns_of_the_removal(shop, site, stored_login):
    shop.given({"web": protected("1")})
    shop.release({"web": routed("2", "serve 500")}, "--no-rollback", LIFT)
    assert not site.admits("")

    assert PUBLIC in shop.given({"web": routed("3")}, LIFT).output


def test_the_verification_from_outside_sends_the_stored_password(shop, site, stored_login, monkeypatch):
    shop.given({"web": protected()})
    leader = SimpleNamespace(ask=lambda call: call(shop.engine))
    monkeypatch.setattr(verification.shutil, "which", str)
    monkeypatch.setattr(verification, "_verify", lambda _leader, visit, *_, **__: visit.authorization)

    assert verification.verify_routes(leader, "shop", print, shop.table) == [AUTHORIZATION]


def test_a_node_gets_the_password_on_standard_input_only():
    calls = []

    def run(command, stdin):
        calls.append((command, stdin))
        return "{}"

    tunnel = SimpleNamespace(run=run, running_node=SimpleNamespace(address="127.0.0.1"))

    inside._send(tunnel, 80, {Route(HOST, "shop_web", 8000, "shop"): AUTHORIZATION}, 1)

    ((command, stdin),) = calls
    assert json.loads(stdin) == {f"{HOST}/": AUTHORIZATION}
    assert AUTHORIZATION.removeprefix("Basic ") not in command


def test_a_rollback_keeps_an_unfinished_releases_login_until_its_labels_are_gone(shop, site, stored_login):
    shop.given({"web": routed("1")})
    shop.release({"web": protected("2", "serve 500")}, "--no-rollback")

    run_until(shop, lambda: site.admits(""), "ctrl-c", "rollback", LIFT)

    assert "quorate.auth" not in shop.engine.service("shop_web").labels


@pytest.mark.slow
@pytest.mark.parametrize(
    ("serving", "warning"),
    [(routed("1"), PUBLIC), (protected("1"), "earlier password")],
    ids=["new", "changed"],
)
def test_a_failed_migration_warns_that_the_new_login_does_not_apply(
    shop, site, stored_login, serving, warning
):
    shop.given({"web": serving})
    store(shop, NEXT_LOGIN)
    web = protected("2", depends_on={"migrate": {"condition": "service_completed_successfully"}})

    result = shop.release({"web": web, "migrate": service("2", "exit 1", restart="no")})

    assert (result.code, site.admits(LOGIN), result.output.count(warning)) == (1, True, 1)


@pytest.mark.slow
def test_renaming_a_protected_service_onto_a_public_host_warns(shop, site, stored_login):
    shop.given({"web": protected(host="beta.example.com"), "soon": routed(host=HOST)})
    assert PUBLIC in shop.given({"app": routed(host=HOST)}, LIFT).output


def test_a_protected_service_gets_no_host_name_that_other_stacks_resolve(shop, site, stored_login):
    shop.given({"web": protected(hostname="api")})
    assert not shop.engine.service("shop_web").template["ContainerSpec"].get("Hostname")
