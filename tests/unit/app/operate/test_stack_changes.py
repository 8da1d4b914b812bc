"""`quorate restart`, `scale` and `remove`, from their arguments to their exit codes."""

import pytest

from quorate.app.routes import publishing

from ....memory_swarm.cluster import service

pytestmark = pytest.mark.slow


def test_releases_and_rollbacks_keep_a_scaled_count(shop):
    shop.given({"web": service("1")})
    shop.succeed("scale", "web=2")
    shop.given({"web": service("2")})
    shop.succeed("restart")
    shop.succeed("scale", "web=3")

    assert shop.release({"web": service("3", "exit 1")}).code == 1
    assert shop.running() == ["web 2"] * 3
    shop.succeed("rollback")
    assert shop.running() == ["web 1"] * 3


def test_remove_publishes_the_routes_without_only_its_own_environment(shop, monkeypatch):
    shop.given({"web": service("1")})
    shop.succeed("deploy", "--env", "staging")
    routed = []
    monkeypatch.setattr(
        publishing,
        "publish_routes",
        lambda leader, _: routed.extend(leader.ask(lambda e: e.objects("service"))),
    )

    result = shop.succeed("remove", "--env", "staging", "--yes")

    assert routed == ["shop_web"]
    assert "are kept, and `quorate deploy --env staging`" in result.output


def test_a_change_is_checked_only_once_a_new_leader_knows_its_nodes(shop):
    def set_nodes(state):
        for node in shop.swarm.nodes.values():
            node["Status"]["State"] = state

    shop.given({"web": service("1")})
    set_nodes("unknown")
    shop.on_sleep.append(lambda: set_nodes("ready"))
    shop.succeed("scale", "web=2")
    assert shop.running() == ["web 1"] * 2
