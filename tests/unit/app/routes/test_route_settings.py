"""Paths, wildcards, timeouts and cookies in labels. tests/lab/router sends requests through them."""

import json
from dataclasses import replace

import pytest

from quorate.app.routes.claim_format import claim_fields, claimed_routes
from quorate.app.routes.ingress_specs import PROXY, ROUTER
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.planning import draft_routes, plan_routes
from quorate.app.routes.router_config import router_config
from quorate.deploy.read.compose_document import read_document
from quorate.deploy.stack_specs import container_of

from .routed_site import site, web

__all__ = ["site"]

WEB = Route("example.com", "shop_web", 8000, "shop")
API = Route("example.com", "shop_api", 8000, "shop", "/api", 300)


def addresses(site, **services):
    draft = site.draft("shop", **services)
    return [f.code for f in plan_routes(draft)] or [route.address for route in draft_routes(draft)]


def with_timeout(timeout):
    service = web("example.com/api")
    service["deploy"]["labels"]["quorate.timeout"] = timeout
    return service


def test_services_of_one_stack_share_a_host_by_path(site):
    found = addresses(site, web=web("example.com/,*.example.com"), api=web("Example.com./API/v1/"))
    assert found == ["example.com", "*.example.com", "example.com/API/v1"]
    assert addresses(site, web=web("example.com/a"), api=web("example.com/a/")) == ["host-in-use"]


def test_a_path_does_not_open_another_stacks_host_but_a_wildcard_leaves_names_free(site):
    site.create("blog", "example.com/blog,*.example.com")
    assert addresses(site, api=web("example.com/api")) == ["host-in-use"]
    assert addresses(site, api=web("*.example.com/api")) == ["host-in-use"]
    assert addresses(site, api=web()) == ["shop.example.com"]
    assert addresses(site, api=web("*.eu.example.com")) == ["host-not-covered"]


def test_an_environment_keeps_the_paths_on_its_own_host(site):
    shared = {"api": web("example.com/api,www.example.com/api"), "web": web("example.com,www.example.com")}
    assert addresses(site, env="qa", **shared) == ["shop-qa.example.com/api", "shop-qa.example.com"]
    assert addresses(site, env="qa", **shared, docs=web("*.example.com")) == [
        "web-shop-qa.example.com/api",
        "web-shop-qa.example.com",
        "docs-shop-qa.example.com",
    ]


def test_a_path_or_timeout_that_is_not_plain_text_is_refused(site):
    for path in (
        "/a",
        "a/../b",
        ".",
        "a b",
        "a\nb",
        "${A}",
        "%[src]",
        "a}",
        "a#",
        "a?b",
        "a/*",
        "é",
        "a" * 200,
    ):
        assert addresses(site, web=web(f"example.com/{path}")) == ["invalid-route"], path
    for timeout in ("", "0", "61m", "1.5", "nan", "5ms", "1s\n bind :1", "9" * 9999):
        assert addresses(site, api=with_timeout(timeout)) == ["invalid-route"], timeout
    assert draft_routes(site.planned("shop", api=with_timeout("5m"))) == [API]


def test_an_invalid_timeout_from_another_tool_keeps_the_route():
    (route,) = routes_of({"api": {"Labels": with_timeout("soon")["deploy"]["labels"]}})
    assert route.timeout == 60


def test_a_claim_marks_its_new_routes_and_one_of_version_0_4_is_read():
    claim = json.loads(json.dumps(claim_fields([WEB, API], [WEB])))
    assert set(claimed_routes(claim)) == {WEB, replace(API, is_pending=True)}
    assert claimed_routes({"routes": [["example.com", "shop_web", 8000, "shop"]]}) == [WEB]


@pytest.mark.parametrize("routes", [[WEB], [WEB, API]])
def test_a_first_release_needs_only_one_router_update(routes):
    assert router_config(claimed_routes(claim_fields(routes, []))) == router_config(routes)


def test_a_timeout_that_an_older_proxy_would_cut_short_is_reported(site):
    site.ensure()
    assert addresses(site, api=with_timeout("5m")) == ["example.com/api"]
    draft = site.draft("shop", api=with_timeout("5m"))
    draft.live[PROXY]["TaskTemplate"]["ContainerSpec"]["Env"] = ["SCHEME=https"]
    assert [finding.remedy for finding in plan_routes(draft)] == ["Run `quorate up` to update it"]


def with_label(key, value):
    service = web()
    service["deploy"]["labels"][f"quorate.{key}"] = value
    return service


@pytest.mark.parametrize(
    ("key", "value", "ending"),
    [
        ("sticky", "yes", 'expected "true" or "false"'),
        ("host", "bücher.example.com", "in Punycode, such as xn--bcher-kva.example.com"),
        ("timeout", "2h", "such as 90s or 10m"),
    ],
)
def test_a_refused_label_gets_a_valid_example(site, key, value, ending):
    (finding,) = plan_routes(site.draft("shop", web=with_label(key, value)))
    assert finding.code == "invalid-route" and finding.cause.endswith(ending)


def test_an_unquoted_wildcard_is_told_to_use_quotes(tmp_path):
    (tmp_path / "file").write_text("labels:\n  quorate.host: *.example.com\n")
    assert "line 2: a value that starts with * needs quotes" in read_document(str(tmp_path / "file")).error


@pytest.mark.parametrize(("value", "has_cookie"), [("true", True), ("false", False)])
def test_the_sticky_label_applies_from_the_start_of_its_release(site, value, has_cookie):
    old = draft_routes(site.planned("shop", web=web()))
    new = draft_routes(site.planned("shop", web=with_label("sticky", value)))
    assert ("cookie" in router_config(new)) == has_cookie
    assert router_config(claimed_routes(claim_fields(new, old))) == router_config(new)


def test_tasks_share_connections_only_while_every_running_release_asks_for_it(site):
    plain = draft_routes(site.planned("shop", web=with_label("keepalive", "false")))
    sharing = draft_routes(site.planned("shop", web=with_label("keepalive", "true")))
    assert [route.reuses_connections for route in (*plain, *sharing)] == [False, True]
    assert router_config(sharing) != router_config(plain)
    for new, old in ((plain, sharing), (sharing, plain)):
        assert router_config(claimed_routes(claim_fields(new, old))) == router_config(plain)
    (finding,) = plan_routes(site.draft("shop", web=with_label("keepalive", "60s")))
    assert finding.code == "invalid-route" and "quorate.keepalive '60s'" in finding.cause


def test_the_cookies_key_outlives_a_change_of_routes_and_is_not_the_routers_public_id(site):
    keys = set()
    for stack in ("shop", "blog"):
        site.release(stack, web=with_label("sticky", "true"))
        router = site.cluster.engine.service(ROUTER)
        keys.add(dict(entry.split("=") for entry in container_of(router.spec)["Env"])["COOKIE_KEY"])
    assert len(keys) == 1 and router.id not in keys


@pytest.mark.parametrize(
    ("mode", "text", "is_stale"),
    [
        ("vip", "proxy_pass http://app:8000;", False),
        ("vip", "proxy_pass http://tasks.app:8000;", True),
        ("dnsrr", "fastcgi_pass app:9000;", True),
        ("dnsrr", "upstream site { server app:8000 fail_timeout=0; }", True),
        ("dnsrr", "upstream app { server app:8000 resolve; }\nproxy_pass http://app;", False),
        ("dnsrr", "# proxy_pass http://app;\nset $app app; proxy_pass http://$app:8000;", False),
    ],
)
def test_an_nginx_that_cannot_follow_new_tasks_is_reported(site, mode, text, is_stale):
    (site.folder / "site.conf").write_text(text)
    front = web(configs=[{"source": "site", "target": "/etc/nginx/conf.d/site.conf"}])
    draft = site.draft("shop", front=front, app={"deploy": {"endpoint_mode": mode}})
    draft.document["configs"] = {"site": {"file": str(site.folder / "site.conf")}}
    assert [finding.code for finding in plan_routes(draft)] == (["stale-upstream"] if is_stale else [])
