"""Planning, publishing and verifying routes, on the in-memory swarm."""

import subprocess
from dataclasses import replace

import pytest

from quorate.app.routes import verification
from quorate.app.routes.ingress_specs import PROXY, ROUTER
from quorate.app.routes.planning import draft_routes
from quorate.app.routes.verification import verify_routes
from quorate.errors import Failed

from ....memory_swarm.cluster import service
from ....routed_release import approve
from .routed_site import HTTPS, site, web

__all__ = ["site"]


def test_a_port_alone_gets_a_host_from_the_certificate(site):
    assert site.plan("My_Shop", web=web(), worker=service()) == ["my-shop.example.com"]
    site.domains = ("app.example.com",)
    assert site.plan(web=web()) == ["app.example.com"]
    assert site.plan(env="staging", web=web()) == ["host-not-covered"]


def test_a_new_wildcard_does_not_move_a_running_application(site):
    site.create("shop", "example.com")
    assert site.plan(web=web()) == ["example.com"]


def test_an_environment_uses_only_the_hosts_in_its_own_file(site):
    services = {"web": web("example.com"), "api": web("test.example.com")}
    assert site.plan(env="qa", web=services["web"]) == ["shop-qa.example.com"]
    (site.folder / "compose.quorate.qa.yaml").write_text(
        "services: {api: {deploy: {labels: [quorate.host=test.example.com]}}}"
    )
    assert site.plan(env="qa", **services) == ["web-shop-qa.example.com", "test.example.com"]


def test_invalid_labels_are_refused(site):
    for host in (
        "https://example.com",
        "a.*.example.com",
        "a.example.com\n bind :1",
        "${A}.com",
        "a.bc," * 9999,
    ):
        assert site.plan(web=web(host)) == ["invalid-route"]
    for port in (None, "0", "65536", "80\n", "80:80", "9" * 9999):
        assert site.plan(web=web("example.com", port)) == ["invalid-route"]


def test_uncovered_taken_and_repeated_hosts_are_refused(site):
    site.create("blog", "blog.example.com")
    assert site.plan(web=web("a.b.example.com")) == ["host-not-covered"]
    assert site.plan(web=web("example.com, Blog.Example.com.")) == ["host-in-use"]
    assert site.plan(web=web(), api=web()) == ["host-in-use"]


def test_without_a_listener_only_an_explicit_host_is_refused(site):
    site.listeners = ()
    assert site.plan(web=web()) == ["not-routed"]
    assert site.plan(web=web("example.com")) == ["no-listener"]
    assert not site.ensure()


def test_a_plain_listener_that_cannot_redirect_is_reported(site):
    site.listeners = (HTTPS, replace(HTTPS, protocol="tcp", port=80))
    assert site.plan(web=web()) == ["other"]


def test_a_users_own_proxy_is_left_alone(site):
    site.create("ingress", "", EndpointSpec={"Ports": [{"PublishedPort": 80, "PublishMode": "host"}]})
    assert site.plan(web=web()) == ["ingress-conflict"]
    assert not site.ensure()
    assert site.cluster.names("service") == ["ingress_web"]


def test_only_the_lab_avoids_virtual_ips(site, monkeypatch):
    assert "endpoint_mode" not in site.planned("shop", db=service()).services["db"]["deploy"]
    monkeypatch.setenv("QUORATE_LAB_HELPER", "helper")
    assert site.planned("shop", db=service()).services["db"]["deploy"]["endpoint_mode"] == "dnsrr"


def test_the_first_release_passes_its_check_and_has_no_short_name_on_the_edge(site):
    deployment = site.deployment(site.planned("shop", web=web()))
    deployment.check()
    approve(deployment.outcome.preview)
    assert site.cluster.swarm.writes == []

    assert site.release("shop", web=web()) == {"converged"}
    networks = site.cluster.engine.service("shop_web").template["Networks"]
    assert sorted(network.get("Aliases", []) for network in networks) == [[], ["web"]]


def test_unchanged_routes_write_nothing(site):
    site.create("shop")
    assert site.ensure()
    assert not site.ensure()
    site.cluster.swarm.writes.clear()
    site.route("shop", draft_routes(site.planned("shop", web=web())))
    assert site.cluster.swarm.writes == []


def test_a_deployment_never_restarts_the_proxy_but_up_does(site):
    site.ensure()
    site.listeners = (HTTPS, replace(HTTPS, protocol="tcp", port=80, target=81))
    site.route("shop", draft_routes(site.planned("shop", web=web())))
    assert ("update", "service", PROXY) not in site.cluster.swarm.writes
    assert site.ensure()
    assert ("update", "service", PROXY) in site.cluster.swarm.writes


@pytest.mark.slow
def test_the_loser_of_a_race_for_a_host_is_refused_until_the_winner_gives_it_up(site):
    shop, blog = (draft_routes(site.planned(stack, web=web("example.com"))) for stack in ("shop", "blog"))
    site.route("shop", shop)
    with pytest.raises(Failed, match="belongs to the stack shop"):
        site.route("blog", blog)

    site.route("shop", [])
    site.route("blog", blog)

    assert site.destinations() == ["blog_web:8000"]


def test_labels_from_other_tools_neither_take_a_host_nor_break_the_router(site):
    site.create("shop")
    site.create("copy")
    site.create("typo", "a.example.com\nbackend b")
    site.ensure()
    assert site.destinations() == ["shop_web:8000"]


def test_a_rolled_back_router_update_quotes_the_failed_task(site):
    site.release("shop", web=web())
    site.cluster.swarm.registry.missing.add("haproxy:3.0")

    with pytest.raises(Failed, match=r"rolled back \(the node could not pull haproxy.*\), so the previous"):
        site.release("blog", web=web())


def fail_to_mount_configs(swarm, monkeypatch, times):
    """Fail the next tasks as the engine does when its remount meets another container's start."""
    pull = swarm._pull
    error = "starting container failed: unable to remount dir as readonly: device or resource busy"
    remaining = [error] * times

    def pull_or_fail(task):
        if remaining:
            swarm._set(task, "failed", remaining.pop())
        else:
            pull(task)

    monkeypatch.setattr(swarm, "_pull", pull_or_fail)


@pytest.mark.slow
@pytest.mark.parametrize("failures", [1, 1000])
def test_a_router_update_that_meets_the_engines_mount_race_is_repeated_once(site, monkeypatch, failures):
    site.release("shop", web=web())
    fail_to_mount_configs(site.cluster.swarm, monkeypatch, failures)

    if failures == 1:
        site.release("blog", web=web())
        assert "blog_web:8000" in site.destinations()
    else:
        with pytest.raises(Failed, match=r"was rolled back \(.*unable to remount"):
            site.release("blog", web=web())


def test_a_router_that_cannot_start_stops_the_release(site):
    site.cluster.swarm.registry.missing.add("haproxy:3.0")
    with pytest.raises(Failed, match=r"last task error: the node could not pull haproxy"):
        site.release("shop", web=web())
    assert "shop_web" not in site.cluster.names("service")


@pytest.mark.parametrize(
    ("responses", "expected"),
    [
        (["", "503 ours", "302 ours"], ("ok", 302)),
        (["500 ours"], ("failed", 500)),
        (["500 ours", ""], ("failed", 500)),
        (["200 another"], ("unverified", None)),
        (["503 another"], ("unverified", None)),
        ([""], ("unverified", None)),
    ],
)
@pytest.mark.needs("curl")
def test_only_a_response_through_our_router_decides_a_release(site, monkeypatch, responses, expected):
    site.create("shop")
    site.ensure()
    remaining, router = iter(responses), site.cluster.engine.service(ROUTER).id

    def curl(command, **_):
        status, _, source = next(remaining, responses[-1]).replace("ours", router).partition(" ")
        headers = status and f"HTTP/1.1 {status} Status\nquorate-router: {source}\n"
        return subprocess.CompletedProcess(command, 0 if status else 6, headers, "")

    monkeypatch.setattr(verification.subprocess, "run", curl)
    (check,) = verify_routes(site.leader, "shop", print)
    assert (check.state, check.status) == expected


@pytest.mark.parametrize(
    ("status", "state", "balancer"), [(200, "unverified", "lb.example"), (502, "failed", "")]
)
@pytest.mark.needs("curl")
def test_a_name_that_leads_elsewhere_is_tested_through_the_load_balancer(
    site, monkeypatch, status, state, balancer
):
    site.create("shop")
    site.ensure()
    ours = f"HTTP/1.1 {status} Status\nquorate-router: {site.cluster.engine.service(ROUTER).id}\n"

    def curl(command, **_):
        return subprocess.CompletedProcess(
            command, 0, ours if "::lb.example:" in command else "HTTP/1.1 200", ""
        )

    monkeypatch.setattr(verification.subprocess, "run", curl)
    monkeypatch.setattr(verification, "_balancer", lambda _: "lb.example")
    (check,) = verify_routes(site.leader, "shop", print)
    assert (check.status, check.state, check.load_balancer) == (status, state, balancer)


@pytest.mark.needs("curl")
def test_the_stacks_lock_is_renewed_while_a_new_load_balancer_is_awaited(site, monkeypatch):
    site.create("shop")
    site.ensure()
    with site.deployment(site.planned("shop", web=web())).locked():
        unreachable = subprocess.CompletedProcess([], 7, "", "")
        monkeypatch.setattr(verification.subprocess, "run", lambda *_, **__: unreachable)
        verify_routes(site.leader, "shop", print)
        assert site.cluster.swarm.writes.count(("update", "config", "quorate-lock.shop")) > 10
