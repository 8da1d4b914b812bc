"""A release leaves no old route, stopped relay or second database behind."""

import pytest

from quorate.app.routes import publishing
from quorate.app.routes.publishing import publish_routes

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import run_until
from ....memory_swarm.site import routed
from ..database.managed_databases import CONSENT, MAIN, _databases, hosts, services

__all__ = ["_databases"]

pytestmark = pytest.mark.slow


def test_the_router_loses_an_old_route_whose_record_was_already_deleted(shop, site, monkeypatch):
    shop.given({"web": routed()})
    shop.write({"web": routed(host="new.example.com")})

    def stop_at_second_update(*arguments):
        if len(site.destinations()) == 2:
            raise KeyboardInterrupt
        publish_routes(*arguments)

    with monkeypatch.context() as patch:
        patch.setattr(publishing, "publish_routes", stop_at_second_update)
        assert shop.run("deploy").code == 130
    assert not [name for name in shop.names("config") if name.startswith("quorate-routes")]
    assert len(site.destinations()) == 2

    shop.given({"web": routed("2", host="new.example.com")})

    assert site.destinations() == ["new.example.com shop_web:8000"]


def test_a_failed_release_restores_the_relay_that_an_interrupted_switch_has_stopped(shop):
    shop.given(services())
    shop.write(services("copy"))
    assert run_until(shop, lambda: not hosts(shop), "ctrl-c", "deploy", CONSENT).code == 130

    assert shop.release(services("copy", EXIT="1"), CONSENT).code == 1

    assert hosts(shop) == {MAIN.host}


def test_a_new_relay_waits_until_the_old_server_has_stopped(shop):
    slow = service(
        "1", "trap '' TERM; sleep 9999", volumes=["data:/var/lib/postgresql"], stop_grace_period="2m"
    )
    shop.given({"db": slow}, "--allow=not-pinned", volumes={"data": {"x-quorate": {"storage": "pinned"}}})
    overlaps = []
    shop.after_call.append(lambda *_: overlaps.append(len(hosts(shop)) > 1))
    shop.given(services(), CONSENT)
    assert not any(overlaps)
