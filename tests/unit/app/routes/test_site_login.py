"""`quorate.auth`, through the real commands. tests/lab/router sends requests to the real router."""

import base64
import json

import pytest

from quorate.app.routes import stored_logins
from quorate.errors import Unknown

from ....memory_swarm.interruptions import Killed
from ....memory_swarm.site import HOST, routed
from ....sampling import sampled
from ..protected_site import LIFT, LOGIN, NEXT_LOGIN, PUBLIC, protected, store


@pytest.fixture(autouse=True)
def _repository(shop, site):
    shop.write({"web": routed()})


def swarm_text(shop):
    """Return every service and config, with the configs' content."""
    configs = shop.engine.objects("config").values()
    contents = [base64.b64decode(config["Spec"]["Data"]).decode("latin-1") for config in configs]
    return json.dumps(shop.engine.objects("service")) + "".join(contents)


def readable_hosts(shop):
    """Return the hosts in the places from which version 0.6.0 builds the router."""
    hosts = {
        service["Spec"]["Labels"].get("quorate.host") for service in shop.engine.objects("service").values()
    }
    for config in shop.engine.configs("quorate.route-claim", "true"):
        record = json.loads(config.data)
        hosts = {route["host"] for route in record["all_routes"]}
    return hosts - {None}


def test_a_protected_site_admits_its_password_and_stores_only_a_hash(shop, site):
    store(shop)

    result = shop.given({"web": protected()})

    assert (site.admits(LOGIN), site.admits("team:other"), site.admits("")) == (True, False, False)
    assert "warning" not in result.output and "SITE_LOGIN" not in result.output
    for text in (swarm_text(shop), result.output):
        assert "first-password" not in text and base64.b64encode(LOGIN.encode()).decode() not in text
    assert readable_hosts(shop) == set()


def test_the_output_of_a_new_password_has_neither_hash(shop, site):
    store(shop)
    shop.given({"web": protected()})
    tasks = shop.runs("shop_web")
    store(shop, NEXT_LOGIN)

    output = shop.succeed("deploy", "--check", "--json").output + shop.succeed("deploy").output

    assert (site.admits(LOGIN), site.admits(NEXT_LOGIN), shop.runs("shop_web")) == (False, True, tasks)
    assert not any(stored_logins.login_hash("shop", login)[:16] in output for login in (LOGIN, NEXT_LOGIN))


@pytest.mark.parametrize(
    ("stored", "variable", "code"),
    [
        (None, "SITE_LOGIN", "variable-missing"),
        (LOGIN, "OTHER_LOGIN", "variable-missing"),
        (LOGIN, "", "invalid-route"),
        (LOGIN, "${SITE_LOGIN}", "invalid-route"),
        (None, LOGIN, "invalid-route"),
        ("first-password", "SITE_LOGIN", "invalid-route"),
        ("team:", "SITE_LOGIN", "invalid-route"),
        (":first-password", "SITE_LOGIN", "invalid-route"),
        (f"{LOGIN}\r", "SITE_LOGIN", "invalid-route"),
    ],
)
def test_a_login_that_cannot_work_is_refused_without_showing_it(shop, stored, variable, code):
    (shop.folder / ".env").write_text(f"SITE_LOGIN={LOGIN}\n")
    if stored:
        store(shop, stored)

    result = shop.release({"web": protected(variable=variable)}, "--json")

    errors = [finding["code"] for finding in result.document["findings"] if finding["level"] == "problem"]
    assert (result.code, errors, shop.names("service")) == (1, [code], [])
    assert "first-password" not in result.output


def test_a_login_on_a_service_that_visitors_do_not_reach_is_refused(shop):
    store(shop)
    backend = protected()
    del backend["deploy"]["labels"]["quorate.port"]

    result = shop.release({"web": routed(), "app": backend})

    assert result.code == 1 and "would protect nothing" in result.output


def test_unsetting_the_variable_leaves_the_login_and_stops_releases(shop, site):
    store(shop)
    shop.given({"web": protected()})
    shop.succeed("variables", "unset", "SITE_LOGIN")

    assert shop.release({"web": protected("2")}).code == 1
    assert (site.admits(""), shop.running()) == (False, ["web 1"])


@pytest.mark.slow
def test_from_its_first_change_a_new_login_is_hidden_from_older_versions(shop, site):
    store(shop)
    shop.given({"web": routed()})
    exposed = []

    def observe(*_):
        has_new_version = (200, "2") in site.responses()
        exposed.append(has_new_version and site.admits(""))

    def interrupt(method, path):
        if method == "POST" and "/services/" in path and not site.admits(""):
            raise Killed

    shop.before_call.append(interrupt)
    with pytest.raises(Killed):
        shop.release({"web": protected("2")})
    shop.before_call.remove(interrupt)
    assert readable_hosts(shop) == set()

    shop.swarm.on_step.append(observe)
    shop.given({"web": protected("2")})
    assert exposed and not any(exposed)


@pytest.mark.slow
def test_a_protected_release_must_respond_as_well_as_the_serving_one(shop, site):
    store(shop)
    shop.given({"web": protected()})

    result = shop.release({"web": protected("2", "serve 404")})

    assert (result.code, site.responses()) == (1, {(200, "1")})


@pytest.mark.slow
@pytest.mark.parametrize("failing", [protected("2"), routed("2")], ids=["protected", "becoming public"])
def test_a_release_that_fails_behind_the_router_is_restored_with_its_login(shop, site, monkeypatch, failing):
    store(shop)
    shop.given({"web": protected()})
    monkeypatch.setattr(site, "_status", lambda _: 500 if (200, "2") in site.responses() else 200)

    result = shop.release({"web": failing}, LIFT)

    assert (result.code, site.responses(), site.admits("")) == (1, {(200, "1")}, False)
    assert "responds with 500" in result.output


@pytest.mark.slow
def test_a_former_public_host_gets_the_login_of_its_service_in_an_unfinished_release(shop, site):
    store(shop)
    shop.given({"web": routed()})

    shop.release({"web": protected("2", "serve 500", host="new.example.com")}, "--no-rollback")

    assert (site.admits(""), site.admits(LOGIN), readable_hosts(shop)) == (False, True, set())


@pytest.mark.slow
def test_a_route_whose_password_cannot_be_read_is_reported_as_not_verified(shop, site, monkeypatch):
    def deny(*_):
        raise Unknown("AccessDenied")

    store(shop)
    shop.given({"web": protected("1")})
    shop.given({"web": protected("2")})
    monkeypatch.setattr(stored_logins, "stored_values", deny)

    assert f"https://{HOST} is not verified" in shop.succeed("rollback").output


@pytest.mark.parametrize(
    "services",
    sampled([{"web": routed()}, {"site": routed()}, {"site": routed(host="new.example.com")}], every=3),
    ids=["label", "renamed", "renamed and moved"],
)
def test_a_release_that_removes_the_login_needs_consent_once(shop, services):
    store(shop)
    shop.given({"web": protected()})
    shop.succeed("variables", "unset", "SITE_LOGIN")

    for options in (["--check"], []):
        assert "--allow login-removed" in shop.release(services, *options).stderr
    assert "will be public" in shop.given(services, LIFT).output
    assert "will be public" not in shop.given(services).output


@pytest.mark.slow
def test_another_public_service_or_another_protected_host_is_no_removal(shop):
    store(shop)
    shop.given({"web": protected()})
    blog = routed(host="blog.example.com")

    assert "will be public" not in shop.given({"web": protected(), "blog": blog}).output
    assert "will be public" not in shop.given({"web": protected(host="new.example.com"), "blog": blog}).output


def test_a_rollback_with_consent_restores_a_password_and_lifts_a_login(shop, site):
    store(shop)
    shop.given({"web": routed("1")})
    shop.given({"web": protected("2")})
    store(shop, NEXT_LOGIN)
    shop.given({"web": protected("3")})

    assert "earlier password" in shop.succeed("rollback", LIFT).output
    assert (site.admits(LOGIN), site.admits(NEXT_LOGIN)) == (True, False)
    assert PUBLIC in shop.succeed("rollback", LIFT).output
    assert site.admits("")


@pytest.mark.slow
def test_the_restore_after_a_failed_release_warns_that_the_new_login_is_gone(shop, site):
    store(shop)
    shop.given({"web": routed("1")})

    result = shop.release({"web": protected("2", "serve 500")})

    assert (result.code, site.admits("")) == (1, True) and PUBLIC in result.output
