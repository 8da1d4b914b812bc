"""Releases whose redirects lead nowhere. Here, status 308 stands for such a redirect."""

import pytest

from quorate.app.routes import inside

from ....memory_swarm.site import HOST, routed

FAULT = "redirects to localhost"


@pytest.fixture(autouse=True)
def broken_308(site, monkeypatch):
    send = inside._send

    def send_and_follow(*arguments):
        return [inside.with_fault(status, FAULT if status == 308 else "") for status in send(*arguments)]

    monkeypatch.setattr(inside, "_send", send_and_follow)


@pytest.mark.slow
def test_a_broken_redirect_does_not_replace_a_working_one(shop, site):
    shop.given({"web": routed("1", "serve 302")})

    result = shop.release({"web": routed("2", "serve 308")})

    assert (result.code, site.responses()) == (1, {(302, "1")})
    assert FAULT in result.stderr and "--allow status-change" in result.stderr


def test_a_site_that_has_never_worked_gets_a_warning_in_place_of_its_url(shop, site):
    lines = shop.given({"web": routed("1", "serve 308")}).stdout.splitlines()
    assert lines[-1].startswith(f"warning: https://{HOST} {FAULT}") and f"https://{HOST}" not in lines

    site.is_reachable = False
    result = shop.release({"web": routed("2", "serve 308")}, "--json")
    assert (result.code, result.document["urls"][0]["redirect"]) == (0, FAULT)


@pytest.mark.slow
def test_an_accepted_broken_redirect_is_still_reported(shop):
    shop.given({"web": routed("1")})

    result = shop.release({"web": routed("2", "serve 308")}, "--allow", "status-change")

    assert result.code == 0 and f"https://{HOST} now {FAULT}" in result.stdout
