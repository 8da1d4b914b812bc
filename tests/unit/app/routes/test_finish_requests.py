"""A release delays the stop signal of routed services, unless `quorate.finish-requests` is "false"."""

import json
import re
import time

import pytest

from quorate.app.prepare import task_defaults

from ....memory_swarm.site import routed
from ..release_services import STOP_FIRST, container


def finishing(version="1", value="true", deploy=None, **keys):
    web = routed(version, deploy=deploy, **keys)
    web["deploy"]["labels"]["quorate.finish-requests"] = value
    return web


def delayed_stop(shop):
    """Return the number of the signal that the watcher sends and its longest wait, or None."""
    web = container(shop, "web")
    arguments = re.search(r"set -- (\d+) (\d+) 1F40 tasks.shop_web ", web["Healthcheck"]["Test"][4])
    assert bool(arguments) == (web.get("StopSignal") == "SIGSTOP")
    return arguments and (int(arguments[1]), int(arguments[2]))


def after_sudo(web):
    return web | {"command": ["sudo", *web["command"]]}


def before_the_default(shop, monkeypatch, services):
    """Release as version 0.8.0 did without the label."""
    with monkeypatch.context() as patch:
        patch.setattr(task_defaults, "finishes_requests", lambda _: False)
        shop.given(services)
    assert delayed_stop(shop) is None


def test_the_default_stays_with_the_tasks_until_the_label_is_false(shop, site):
    shop.given({"web": routed()})
    serving = shop.swarm.in_dns("shop_web")
    assert delayed_stop(shop) == (15, 30) and container(shop, "web")["StopGracePeriod"] == 60e9

    for web in (finishing(), routed()):
        shop.given({"web": web})
        assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": finishing(value="false")})
    assert delayed_stop(shop) is None and "StopSignal" not in container(shop, "web")


@pytest.mark.slow
def test_the_wait_is_added_once_to_the_programs_own_period(shop, site):
    def assert_period_is_whole():
        assert delayed_stop(shop) == (15, 10) and container(shop, "web")["StopGracePeriod"] == 30e9

    for version in "122":
        shop.given({"web": routed(version, stop_grace_period="20s")})
        assert_period_is_whole()

    shop.succeed("rollback")
    assert_period_is_whole()


@pytest.mark.slow
@pytest.mark.parametrize("change", [routed("2"), finishing()], ids=["new-tasks", "label"])
def test_an_existing_service_gets_the_default_only_with_new_tasks_or_on_request(
    shop, site, monkeypatch, change
):
    before_the_default(shop, monkeypatch, {"web": routed()})
    serving = shop.swarm.in_dns("shop_web")

    for web in (routed(), finishing(value="false")):
        shop.given({"web": web})
        assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": change})
    assert delayed_stop(shop) == (15, 30)


@pytest.mark.slow
def test_a_period_that_included_the_wait_grows_only_with_new_tasks(shop, site):
    shop.given({"web": finishing(stop_grace_period="20s")})
    container(shop, "web")["StopGracePeriod"] = 20 * 10**9  # As version 0.8.0 wrote it.
    shop.swarm.service("shop_web").needs_reconciling = True
    shop.sleep(60)
    serving = shop.swarm.in_dns("shop_web")

    shop.given({"web": finishing(stop_grace_period="20s")})
    assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": finishing("2", stop_grace_period="20s")})
    assert container(shop, "web")["StopGracePeriod"] == 30e9


@pytest.mark.slow
def test_a_release_repairs_a_service_whose_watcher_was_removed_by_hand(shop, site):
    shop.given({"web": routed()})
    container(shop, "web")["Healthcheck"] = {"Test": ["CMD", "true"]}
    shop.given({"web": routed()})
    assert delayed_stop(shop) == (15, 30)


def test_a_release_continues_with_the_own_signal_if_the_user_may_not_signal_pid_1(shop, site):
    shop.given({"web": routed()})
    failures = site.watch()

    result = shop.given({"web": after_sudo(routed("2", stop_signal="SIGQUIT", stop_grace_period="20s"))})

    assert "may not signal its PID 1" in result.output
    assert site.responses() == {(200, "2")} and not failures
    (task,) = shop.swarm.in_dns("shop_web")
    assert (task.container["StopSignal"], task.container["StopGracePeriod"]) == ("SIGQUIT", 20e9)
    assert delayed_stop(shop) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    "keys",
    [
        {},
        {"deploy": {"replicas": 3}},
        {"healthcheck": {"test": ["CMD", "true"], "interval": "1s", "start_period": "1s"}},
    ],
    ids=["plain", "replicas", "short-check"],
)
def test_a_fallback_is_kept_recorded_and_not_tried_again(shop, site, keys):
    shop.given({"web": after_sudo(routed(**keys))})
    serving = shop.swarm.in_dns("shop_web")
    revisions = json.loads(shop.succeed("history", "--json").stdout)["revisions"]

    shop.given({"web": after_sudo(routed(**keys))})
    assert shop.swarm.in_dns("shop_web") == serving
    assert len(json.loads(shop.succeed("history", "--json").stdout)["revisions"]) == len(revisions)

    started = len(shop.swarm.history)
    assert "in an earlier release" in shop.given({"web": after_sudo(routed("2", **keys))}).output
    shop.succeed("rollback")
    assert site.responses() == {(200, "1")}
    assert not any(task.container.get("StopSignal") for task in shop.swarm.history[started:])


@pytest.mark.slow
def test_the_label_tries_again_after_a_fallback(shop, site):
    shop.given({"web": after_sudo(routed())})

    assert "may not signal its PID 1" in shop.given({"web": after_sudo(finishing())}).output
    serving = shop.swarm.in_dns("shop_web")
    shop.given({"web": after_sudo(finishing())})
    assert shop.swarm.in_dns("shop_web") == serving

    for web in (finishing("2"), routed("3")):
        shop.given({"web": web})
        assert delayed_stop(shop) == (15, 30)


@pytest.mark.slow
def test_a_release_that_also_fails_without_the_watcher_is_rolled_back(shop, site):
    shop.given({"web": routed()})
    serving = shop.swarm.in_dns("shop_web")

    result = shop.release({"web": after_sudo(routed("2", "serve 500"))})

    assert result.code == 1 and shop.swarm.in_dns("shop_web") == serving
    assert delayed_stop(shop) == (15, 30)


@pytest.mark.slow
def test_the_label_alone_replaces_the_tasks_of_a_service_from_version_0_4_0(shop, site, monkeypatch):
    before_the_default(shop, monkeypatch, {"web": routed()})
    del shop.swarm.service("shop_web").spec["Labels"]["quorate.app.settings"]
    shop.given({"web": finishing()})
    assert delayed_stop(shop) == (15, 30)


@pytest.mark.slow
def test_a_changed_signal_grace_period_or_order_alone_is_applied(shop, site):
    steps = [
        ({"stop_signal": "quit"}, (3, 30)),
        ({"stop_signal": "SIGRTMIN+3"}, (37, 30)),
        ({"stop_grace_period": "11s"}, (15, 5)),
        ({"stop_grace_period": "10m"}, (15, 30)),
        ({"stop_grace_period": "10m", "deploy": STOP_FIRST}, None),
    ]
    for keys, expected in steps:
        shop.given({"web": routed(**keys)})
        assert delayed_stop(shop) == expected


@pytest.mark.slow
@pytest.mark.parametrize(("keys", "number"), [({}, 28), ({"stop_signal": "2"}, 2)])
def test_the_images_signal_applies_unless_the_file_has_one(shop, site, monkeypatch, keys, number):
    monkeypatch.setattr(task_defaults, "image_config", lambda *_: {"StopSignal": "SIGWINCH"})
    shop.given({"web": routed(**keys)})
    assert delayed_stop(shop) == (number, 30)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("keys", "image", "obstacle"),
    [
        ({}, None, "its image was not inspected"),
        ({"stop_signal": "SIGKILL"}, {}, "its stop signal 'SIGKILL' cannot be delayed"),
        ({"stop_grace_period": "1s"}, {}, "its `stop_grace_period` is less than 2s"),
    ],
)
def test_an_obstacle_is_reported_and_leaves_the_signal(shop, site, monkeypatch, *, keys, image, obstacle):
    monkeypatch.setattr(task_defaults, "image_config", lambda *_: image)

    result = shop.given({"web": routed(**keys)})

    assert f"without a wait for its open requests: {obstacle}" in result.output
    assert container(shop, "web").get("StopSignal") == keys.get("stop_signal")


@pytest.mark.slow
def test_another_value_than_true_or_false_is_refused(shop, site):
    result = shop.release({"web": finishing(value="30s")})
    assert result.code == 1 and "invalid quorate.finish-requests '30s'" in result.stdout + result.stderr


@pytest.mark.slow
def test_start_does_not_meet_a_default_that_no_task_has_tried(shop, site, monkeypatch):
    before_the_default(shop, monkeypatch, {"web": after_sudo(routed())})
    shop.succeed("stop")
    shop.given({"web": after_sudo(routed("2"))})

    shop.succeed("start")

    assert site.responses() == {(200, "2")}


@pytest.mark.slow
def test_scale_does_not_meet_a_default_that_no_task_has_tried(shop, site):
    shop.given({"web": after_sudo(routed(deploy={"replicas": 0}))})

    shop.succeed("scale", "web=1")

    assert site.responses() == {(200, "1")}


@pytest.mark.slow
def test_a_release_after_scaling_to_zero_leaves_a_service_that_can_start(shop, site, monkeypatch):
    before_the_default(shop, monkeypatch, {"web": after_sudo(routed())})
    shop.succeed("scale", "web=0")
    shop.given({"web": after_sudo(routed("2"))})

    shop.succeed("scale", "web=1")

    assert site.responses() == {(200, "2")}


@pytest.mark.slow
def test_a_stopped_service_keeps_its_delay_and_a_release_repairs_a_failed_start(shop, site):
    shop.given({"web": routed()})
    shop.succeed("stop")
    shop.given({"web": after_sudo(routed("2"))})
    assert delayed_stop(shop) == (15, 30)

    assert shop.run("start").code == 1

    assert "may not signal its PID 1" in shop.given({"web": after_sudo(routed("2"))}).output
    assert site.responses() == {(200, "2")}


@pytest.mark.slow
@pytest.mark.parametrize("is_new", [False, True])
def test_a_release_does_not_wait_for_the_task_that_has_no_watcher(shop, site, is_new):
    if not is_new:
        shop.given({"web": routed()})
    began = time.monotonic()

    shop.given({"web": after_sudo(routed("2", stop_grace_period="10m"))})

    assert time.monotonic() - began < 120 and site.responses() == {(200, "2")}
