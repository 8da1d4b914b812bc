"""A release delays the stop signal of the services that have `quorate.finish-requests`."""

import re

import pytest

from quorate.operations.app.stack_file import task_defaults

from ....memory_swarm.site import routed
from .release_services import STOP_FIRST, container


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


def test_the_label_is_added_kept_removed_and_restored(shop, site):
    shop.given({"web": routed()})
    plain = container(shop, "web").keys()

    shop.given({"web": finishing()})
    serving = shop.swarm.in_dns("shop_web")
    assert delayed_stop(shop) == (15, 30)

    shop.given({"web": finishing()})
    assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": finishing(value="false")})
    assert delayed_stop(shop) is None and container(shop, "web").keys() == plain

    shop.succeed("rollback")
    assert delayed_stop(shop) == (15, 30)


@pytest.mark.slow
def test_the_label_alone_replaces_the_tasks_of_a_service_from_version_0_4_0(shop, site):
    shop.given({"web": routed()})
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
        shop.given({"web": finishing(**keys)})
        assert delayed_stop(shop) == expected


@pytest.mark.slow
@pytest.mark.parametrize(("keys", "number"), [({}, 28), ({"stop_signal": "2"}, 2)])
def test_the_images_signal_applies_unless_the_file_has_one(shop, site, monkeypatch, keys, number):
    monkeypatch.setattr(task_defaults, "image_config", lambda *_: {"StopSignal": "SIGWINCH"})
    shop.given({"web": finishing(**keys)})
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

    result = shop.release({"web": finishing(**keys)})

    assert f"quorate.finish-requests has no effect on web: {obstacle}" in result.stdout + result.stderr
    assert container(shop, "web").get("StopSignal") == keys.get("stop_signal")


@pytest.mark.slow
def test_another_value_than_true_or_false_is_refused(shop, site):
    result = shop.release({"web": finishing(value="30s")})
    assert result.code == 1 and "invalid quorate.finish-requests '30s'" in result.stdout + result.stderr


@pytest.mark.slow
def test_an_obstacle_is_reported_until_it_is_gone_and_only_then_replaces_the_tasks(shop, site, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(task_defaults, "image_config", lambda *_: None)
        shop.given({"web": finishing()})
        serving = shop.swarm.in_dns("shop_web")
        assert shop.given({"web": finishing()}).output.count("has no effect on web") == 1
        assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": finishing()})

    assert delayed_stop(shop) == (15, 30)
