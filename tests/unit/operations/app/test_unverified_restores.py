"""The restore of a release that was never seen to work."""

import pytest

from quorate.operations.deploy.history import read_log
from quorate.swarm.state.deployments import Stage

from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import routed

pytestmark = pytest.mark.slow


def leave_a_broken_release(shop, site, monkeypatch, code):
    def status(route):
        return code if site.responses() == {(200, "broken")} else real_status(route)

    shop.given({"web": routed("1")})
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)
    shop.write({"web": routed("broken")})
    run_until(shop, lambda: (200, "broken") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)


def test_a_completed_restore_is_not_logged_as_failed(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)

    result = shop.release({"web": routed("3", "serve 500")})

    story = result.output + shop.run("history").output
    assert read_log(shop.engine, "shop")[-1].stage == Stage.CONVERGED, story
    assert "not verified" in story


def test_a_repeated_release_reports_the_same_restore_as_the_first(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 500)
    first = shop.release({"web": routed("3", "exit 1")})
    assert "the rollback has failed too" not in first.output, first.output

    second = shop.release({"web": routed("3", "exit 1")})

    assert "the rollback has failed too" not in second.output, second.output


def test_a_rollback_after_the_restore_of_a_broken_release_returns_to_a_good_one(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.release({"web": routed("3", "serve 500")})

    result = shop.run("rollback")

    assert (result.code, site.responses()) == (0, {(200, "1")}), result.output


def test_a_named_revision_skips_a_broken_release_that_was_restored_twice(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.release({"web": routed("3", "serve 500")})
    shop.release({"web": routed("3", "serve 500")})
    shop.given({"web": routed("4")})

    result = shop.run("rollback", "1")

    assert (result.code, site.responses()) == (0, {(200, "1")}), result.output
