"""The label that lets a node kill an unready task never replaces a task by itself."""

import pytest

from quorate.contract.labels import LABEL_KILL_UNREADY
from quorate.operations.app import task_defaults

from ....memory_swarm.site import routed
from .test_release_rules import container

pytestmark = pytest.mark.slow


def test_an_older_service_gets_the_label_only_with_its_next_good_release(shop, site):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(task_defaults, "_with_kill_label", lambda spec: spec)
        shop.given({"web": routed("1")})
    serving = shop.swarm.in_dns("shop_web")

    shop.given({"web": routed("1")})
    assert shop.release({"web": routed("2", "serve 500")}).code == 1
    assert shop.swarm.in_dns("shop_web") == serving

    shop.given({"web": routed("3")})
    assert container(shop, "web")["Labels"][LABEL_KILL_UNREADY] == "true"


def test_an_unchanged_service_keeps_the_label_together_with_its_older_defaults(shop, site, monkeypatch):
    shop.given({"web": routed("1")})
    monkeypatch.setattr(task_defaults, "_ROUTED_STOP_SECONDS", 90)

    shop.given({"web": routed("1")})

    assert shop.runs("shop_web") == ["1 running"]
