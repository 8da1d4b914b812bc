"""The restore of a release that was never seen to work."""

import pytest

from quorate.deploy.history import read_log
from quorate.deploy.revisions.store import MAX_REVISIONS, read_revisions
from quorate.swarm.state.deployments import Stage

from ....memory_swarm.cluster import service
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


def assert_rollback_returns_to(version, shop, site):
    shop.given({"web": routed("next")})
    history = shop.succeed("history").output
    result = shop.run("rollback")
    assert (result.code, site.responses()) == (0, {(200, version)}), history + result.output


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


def test_a_good_release_that_is_restored_during_an_outage_stays_good(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    with monkeypatch.context() as outage:
        outage.setattr(site, "_status", lambda _: 500)
        failed = shop.release({"web": routed("2")})
    story = failed.output + shop.succeed("history").output
    shop.given({"web": routed("3")})

    shop.succeed("rollback")

    assert (failed.code, site.responses()) == (1, {(200, "1")}), story
    assert "not verified" not in story


def test_an_unfinished_release_that_responded_is_a_rollback_target_once_restored(shop, site):
    shop.given({"web": routed("1")})
    shop.write({"web": routed("2")})
    run_until(shop, lambda: (200, "2") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(30)
    shop.release({"web": routed("3", "serve 500")})
    shop.given({"web": routed("4")})

    shop.succeed("rollback")

    assert site.responses() == {(200, "2")}, shop.run("history").output


def test_a_restore_to_a_stopped_application_does_not_verify_a_release(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    worker = service(depends_on={"migrate": {"condition": "service_completed_successfully"}})

    result = shop.release({"web": routed("3"), "worker": worker, "migrate": service(script="exit 1")})

    history = shop.succeed("history").output
    assert (result.code, history.count("not verified")) == (1, 2), result.output + history


@pytest.mark.parametrize("code", [404, 500])
@pytest.mark.parametrize("command", ["restart", "scale web=2"])
def test_a_restart_or_a_scale_does_not_verify_a_restored_release(shop, site, monkeypatch, command, code):
    leave_a_broken_release(shop, site, monkeypatch, code)
    shop.release({"web": routed("3", "exit 1")})
    shop.run(*command.split())

    assert_rollback_returns_to("1", shop, site)


def test_a_second_restore_does_not_verify_a_release(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.release({"web": routed("3", "serve 500")})
    shop.release({"web": routed("4", "serve 500")})

    assert_rollback_returns_to("1", shop, site)


def test_a_restored_release_is_verified_by_deploying_it_after_an_outage(shop, site, monkeypatch):
    with monkeypatch.context() as outage:
        leave_a_broken_release(shop, site, outage, 500)
        shop.release({"web": routed("3", "exit 1")})
    shop.run("scale", "web=2")

    shop.given({"web": routed("broken")})

    history = shop.succeed("history").output
    assert "not verified" not in history, history
    shop.given({"web": routed("4")})
    shop.succeed("rollback")
    assert site.responses() == {(200, "broken")}, history


def test_a_good_release_that_is_restored_beside_a_new_seed_stays_good(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    monkeypatch.setattr(site, "_status", lambda _: 500)

    shop.release({"web": routed("2"), "seed": service("2", "exit 0", restart="no")})

    history = shop.succeed("history").output
    assert "not verified" not in history, history


def test_a_named_revision_returns_to_a_release_that_is_not_verified(shop, site, monkeypatch):
    with monkeypatch.context() as outage:
        leave_a_broken_release(shop, site, outage, 500)
        shop.release({"web": routed("3", "exit 1")})
    restored = read_revisions(shop.engine, "shop")[-1]
    shop.given({"web": routed("4")})

    shop.succeed("rollback", str(restored.number))

    assert (restored.unverified, site.responses()) == (True, {(200, "broken")})
    assert "not verified" not in shop.succeed("history").output


def test_a_seed_of_a_failed_release_does_not_verify_the_restored_one(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.release({"web": routed("3", "serve 500")})
    shop.release({"web": routed("4", "serve 500"), "seed": service("4", "exit 0", restart="no")})

    assert_rollback_returns_to("1", shop, site)


def test_a_start_verifies_a_release_that_was_stored_again(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    run_until(shop, lambda: (200, "2") in site.responses(), "ctrl-c", "start")
    shop.sleep(60)
    shop.succeed("scale", "web=2")
    shop.release({"web": routed("3", "exit 1")})
    assert read_revisions(shop.engine, "shop")[-1].unverified
    shop.succeed("stop")

    shop.succeed("start")

    assert "not verified" not in shop.succeed("history").output
    assert_rollback_returns_to("2", shop, site)


def test_a_good_release_stays_good_if_it_is_scaled_and_restored_while_stopped(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("scale", "web=2")
    shop.succeed("stop")
    worker = service(depends_on={"migrate": {"condition": "service_completed_successfully"}})

    result = shop.release({"web": routed("3"), "worker": worker, "migrate": service(script="exit 1")})

    history = shop.succeed("history").output
    assert (result.code, history.count("not verified")) == (1, 0), result.output + history


def test_a_good_release_stays_good_if_it_is_restarted_during_an_outage(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    with monkeypatch.context() as outage:
        outage.setattr(site, "_status", lambda _: 500)
        shop.run("restart")
        shop.release({"web": routed("2")})

    assert "not verified" not in shop.succeed("history").output
    assert_rollback_returns_to("1", shop, site)


def test_an_unfinished_release_is_verified_by_the_deployment_that_repairs_it(shop, site, monkeypatch):
    def status(route):
        has_begun = len(read_log(shop.engine, "shop")) > entries
        return real_status(route) if has_begun else 500

    with monkeypatch.context() as outage:
        leave_a_broken_release(shop, site, outage, 500)
    shop.sleep(3600)
    real_status = site._status
    entries = len(read_log(shop.engine, "shop"))
    monkeypatch.setattr(site, "_status", status)

    shop.succeed("deploy")

    latest = read_revisions(shop.engine, "shop")[-1]
    assert (latest.converged, latest.unverified) == (True, False)


def test_a_worker_of_a_failed_release_does_not_verify_the_restored_one(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.release({"web": routed("3", "serve 500")})
    shop.write({"web": routed("4", "exit 1"), "worker": service("4")})
    shop.run("deploy", "--no-rollback")
    shop.release({"web": routed("5", "serve 500")})

    assert_rollback_returns_to("1", shop, site)


@pytest.mark.parametrize("next_version", ["3", "4"])
@pytest.mark.parametrize("ending", ["ctrl-c", "kill"])
@pytest.mark.parametrize("step", ["stored", "marked"])
def test_an_interrupted_restore_verifies_nothing(shop, site, monkeypatch, *, step, ending, next_version):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.write({"web": routed("3", "serve 500")})
    is_reading = False

    def has_reached_the_step():
        nonlocal is_reading
        if is_reading:  # Reading the revisions calls the engine, which calls this function.
            return False
        is_reading = True
        latest = read_revisions(shop.engine, "shop")[-1]
        is_reading = False
        return latest.number == 4 and (step == "stored" or latest.unverified)

    run_until(shop, has_reached_the_step, ending, "deploy")
    assert has_reached_the_step()
    shop.sleep(900)
    shop.release({"web": routed(next_version, "serve 500")})

    assert_rollback_returns_to("1", shop, site)


def test_a_mark_before_the_last_good_release_does_not_affect_later_ones(shop, site):
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    shop.given({"web": routed("3")})
    shop.succeed("start")
    shop.write({"web": routed("4")})
    run_until(shop, lambda: (200, "4") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)

    assert_rollback_returns_to("4", shop, site)


def test_a_failing_release_before_the_last_good_one_does_not_affect_later_ones(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    shop.release({"web": routed("3", "exit 1")})
    shop.given({"web": routed("4")})
    shop.write({"web": routed("5")})
    run_until(shop, lambda: (200, "5") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)

    assert_rollback_returns_to("5", shop, site)


def test_a_worker_that_failed_to_start_is_not_verified_by_a_restore(shop, site):
    broken = service("2", "exit 1")
    shop.given({"web": routed("1"), "worker": service("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2"), "worker": broken})
    assert shop.run("start").code == 1
    shop.write({"web": routed("3"), "worker": broken})
    run_until(shop, lambda: (200, "3") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)
    shop.release({"web": routed("4", "serve 500"), "worker": broken})
    shop.given({"web": routed("5"), "worker": service("5")})
    history = shop.succeed("history").output

    result = shop.run("rollback")

    assert (result.code, site.responses()) == (0, {(200, "1")}), history + result.output


def assert_rollback_of_a_failed_release_returns_to(version, shop, site):
    shop.write({"web": routed("next", "serve 500")})
    assert shop.run("deploy", "--no-rollback").code == 1
    history = shop.succeed("history").output
    result = shop.run("rollback")
    assert (result.code, site.responses()) == (0, {(200, version)}), history + result.output


def test_an_interrupted_fix_of_a_failed_start_is_not_verified_by_a_404(shop, site, monkeypatch):
    def status(route):
        codes = [codes_by_version.get(version) for _, version in site.responses()]
        return min(code or real_status(route) for code in codes)

    codes_by_version = {"2": 500, "broken": 404}
    real_status = site._status
    monkeypatch.setattr(site, "_status", status)
    shop.given({"web": routed("1")})
    shop.succeed("stop")
    shop.given({"web": routed("2")})
    assert shop.run("start").code == 1
    shop.write({"web": routed("broken")})
    run_until(shop, lambda: (200, "broken") in site.responses(), "ctrl-c", "deploy")
    shop.sleep(900)

    assert_rollback_of_a_failed_release_returns_to("1", shop, site)


def test_a_failing_release_stays_unverified_after_its_first_revision_is_pruned(shop, site, monkeypatch):
    leave_a_broken_release(shop, site, monkeypatch, 404)
    for attempt in range(MAX_REVISIONS // 2 + 1):
        shop.release({"web": routed(f"3.{attempt}", "serve 500")})
    shop.write({"web": routed("4", "exit 1"), "worker": service("4")})
    shop.run("deploy", "--no-rollback")
    shop.release({"web": routed("5", "serve 500")})

    assert_rollback_of_a_failed_release_returns_to("1", shop, site)
