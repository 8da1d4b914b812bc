"""The labels for redirects and compression, and requests behind a login. See also tests/lab/router."""

import json
import subprocess
from dataclasses import replace

import pytest

from quorate.app.routes import stored_logins, verification
from quorate.app.routes.claim_format import claim_fields, claimed_routes
from quorate.app.routes.ingress_specs import PROXY
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.planning import draft_routes, plan_routes
from quorate.app.routes.router_config import route_map, router_config

from .routed_site import site, web

__all__ = ["site"]


def labelled(host=None, **labels):
    service = web(host)
    service["deploy"]["labels"] |= {f"quorate.{key}": value for key, value in labels.items()}
    return service


def redirects(site, env="", **services):
    """Return the findings' codes, or else the target of each redirect."""
    draft = site.draft("shop", env, **services)
    codes = [finding.code for finding in plan_routes(draft)]
    return codes or {host: route.host for route in draft_routes(draft) for host in route.redirects}


def test_redirects_lead_to_the_first_host_or_else_to_the_default_one(site):
    service = labelled("example.com/app,eu.example.com", redirect="WWW.example.com., old.example.com")
    assert redirects(site, web=service) == dict.fromkeys(
        ["www.example.com", "old.example.com"], "example.com"
    )
    assert redirects(site, web=labelled(redirect="example.com")) == {"example.com": "shop.example.com"}


@pytest.mark.parametrize(
    "text",
    [
        "",
        "https://a.example.com",
        "a.example.com/b",
        "*.example.com",
        "a b",
        "%[src]",
        "é.com",
        "a.com," * 9999,
    ],
    ids=lambda text: text[:24],
)
def test_a_redirect_that_is_not_a_list_of_plain_names_is_refused(site, text):
    assert redirects(site, web=labelled(redirect=text)) == ["invalid-route"]


def test_a_redirect_needs_a_plain_target_and_a_free_name_that_the_certificate_covers(site):
    site.create("blog", "blog.example.com")
    www = {"redirect": "www.example.com"}
    assert redirects(site, web=labelled("*.example.com", **www)) == ["invalid-route"]
    assert redirects(site, web=labelled(redirect="example.org")) == ["host-not-covered"]
    assert redirects(site, web=labelled(redirect="blog.example.com")) == ["host-in-use"]
    assert redirects(site, web=labelled(**www), api=web("www.example.com/api")) == ["host-in-use"]
    assert redirects(site, web=labelled(**www), api=labelled("example.com", **www)) == ["host-in-use"]


def test_a_redirected_host_belongs_to_its_stack(site):
    site.release("shop", web=labelled(redirect="www.example.com"))
    assert site.plan("blog", web=web("www.example.com")) == ["host-in-use"]

    site.create("blog", "www.example.com", port="81")
    site.ensure()
    assert "blog_web:81" not in site.destinations()


def test_an_environment_has_only_the_redirects_of_its_own_file(site):
    service = labelled("example.com", redirect="www.example.com")
    assert redirects(site, "qa", web=service) == {}

    own = {"services": {"web": {"deploy": {"labels": ["quorate.redirect=www.example.com"]}}}}
    (site.folder / "compose.quorate.qa.yaml").write_text(json.dumps(own))
    assert redirects(site, "qa", web=service) == {"www.example.com": "shop-qa.example.com"}


def test_a_release_that_reverses_a_redirect_serves_both_hosts_meanwhile(site):
    old = draft_routes(site.planned("shop", web=labelled("example.com", redirect="www.example.com")))
    new = draft_routes(site.planned("shop", web=labelled("www.example.com", redirect="example.com")))
    during = claimed_routes(json.loads(json.dumps(claim_fields(new, old))))

    assert set(during) == {*old, replace(new[0], is_pending=True)}
    assert ":to:" in route_map(new) and ":to:" not in route_map(during)


def test_compression_applies_only_while_every_running_release_asks_for_it(site):
    none, assets, everything = (
        draft_routes(site.planned("shop", web=labelled(compress=level)))
        for level in ("none", "assets", "all")
    )
    assert router_config(none) == router_config(draft_routes(site.planned("shop", web=web())))
    assert (
        "compression" not in router_config(none)
        and "text/html" not in router_config(assets).split("backend")[-1]
    )
    assert router_config(claimed_routes(claim_fields(everything, assets))) == router_config(assets)
    assert site.plan(web=labelled(compress="true")) == ["invalid-route"]


def test_invalid_labels_from_another_tool_keep_the_route_and_its_login():
    labels = labelled("example.com", compress="gzip", redirect="a b", auth="LOGIN")["deploy"]["labels"]
    (route,) = routes_of({"web": {"Labels": labels | {"quorate.app.login": "} || TRUE"}}})
    assert (route.compress, route.redirects, route.login) == ("none", (), "0" * 64)


@pytest.mark.parametrize(("nodes", "linger"), [(1, "LINGER=80s"), (3, "LINGER=45s")])
def test_the_only_proxy_listens_until_shortly_before_it_is_killed(site, nodes, linger):
    site.slots = site.slots[:nodes]
    site.ensure()
    container = site.cluster.engine.service(PROXY).template["ContainerSpec"]
    assert linger in container["Env"] and container["StopGracePeriod"] == 90 * 10**9


CHALLENGE = "HTTP/2 401\nquorate-login: router\n\n"
PAGE = "HTTP/2 200\nquorate-router: router\n\n"


@pytest.mark.parametrize(
    ("stored", "responses", "expected"),
    [
        ("team:secret", (CHALLENGE, PAGE), ("ok", True)),
        ("team:secret", (CHALLENGE, CHALLENGE), ("unverified", True)),
        ("team:another", (CHALLENGE, PAGE), ("unverified", False)),
        ("team:secret", ("HTTP/2 401\n\n", PAGE), ("unverified", False)),
        ("team:secret", (PAGE, PAGE), ("unverified", False)),
    ],
    ids=["works", "rejected", "unknown password", "former host", "another stack's wildcard"],
)
def test_only_the_router_gets_the_password_and_only_the_service_verifies_the_url(
    site, monkeypatch, stored, responses, expected
):
    anonymous, logged_in = responses
    sent = []

    def curl(command, *, input, **_):
        assert "dGVhbTpzZWNyZXQ=" not in " ".join(command)
        sent.append(input == "Authorization: Basic dGVhbTpzZWNyZXQ=")
        return subprocess.CompletedProcess(command, 0, logged_in if sent[-1] else anonymous, "")

    monkeypatch.setattr(verification.subprocess, "run", curl)
    monkeypatch.setattr(verification.shutil, "which", str)
    monkeypatch.setattr(verification, "_balancer", lambda _: "")
    monkeypatch.setattr(stored_logins, "stored_values", lambda *_: {"LOGIN": stored})
    route = Route("example.com", "web", 80, "shop", login=stored_logins.login_hash("shop", "team:secret"))

    (check,) = verification.check_routes_once([route], "router", site.table)

    assert (check.state, any(sent)) == expected
