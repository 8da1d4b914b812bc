"""A restore of a stopped application does not bring back the release that a rollback was leaving."""

import pytest

from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from .managed_databases import CONSENT, _databases, services
from .stack_project import StackProject

__all__ = ["_databases"]


@pytest.mark.parametrize("is_repeated", [False, True])
def test_the_harmful_release_does_not_run_on_the_restored_data(shop, monkeypatch, is_repeated):
    StackProject(shop, monkeypatch).pulumi.apply("up")
    shop.given(services(web=service("good")), CONSENT)
    shop.sleep(4)
    time = format_timestamp(shop.swarm.now - 2)
    shop.given(services(web=service("harmful")))
    run_until(shop, has_task(shop, "shop_web", "good", "running"), "ctrl-c", "rollback")
    shop.succeed("stop")
    restore = ("data", "restore", "--time", time, "--yes")
    if is_repeated:
        shop.swarm.writes.clear()
        run_until(shop, lambda: ("update", "service", "shop_db") in shop.swarm.writes, "ctrl-c", *restore)

    result = shop.succeed(*restore)
    shop.succeed("start")

    assert [task for task in shop.running() if "web" in task] == ["web good"], result.output


def test_a_restore_completes_a_rollback_that_has_reached_only_some_services(shop, monkeypatch):
    def release(version):
        return services(web=service(version)) | {"worker": service(version)}

    StackProject(shop, monkeypatch).pulumi.apply("up")
    shop.given(release("good"), CONSENT)
    shop.sleep(4)
    time = format_timestamp(shop.swarm.now - 2)
    shop.given(release("harmful"))
    run_until(shop, has_task(shop, "shop_web", "good", "running"), "ctrl-c", "rollback")
    shop.sleep(600)
    worker = shop.engine.service("shop_worker")
    harmful = shop.swarm.service("shop_worker").previous[0]
    shop.swarm._update_service(worker.id, worker.version, harmful, "")
    shop.sleep(600)
    assert {"web good", "worker harmful"} <= set(shop.running())

    shop.succeed("data", "restore", "--time", time, "--yes")

    assert {"web good", "worker good"} <= set(shop.running())


@pytest.mark.parametrize("is_stopped", [False, True])
def test_a_restore_does_not_complete_a_rollback_that_was_undone(shop, monkeypatch, is_stopped):
    StackProject(shop, monkeypatch).pulumi.apply("up")
    shop.given(services(web=service("earlier")), CONSENT)
    shop.given(services(web=service("present")))
    shop.sleep(4)
    time = format_timestamp(shop.swarm.now - 2)
    run_until(shop, has_task(shop, "shop_web", "earlier", "running"), "ctrl-c", "rollback")
    shop.sleep(600)
    web = shop.engine.service("shop_web")
    shop.swarm._update_service(web.id, web.version, shop.swarm.service("shop_web").previous[0], "")
    shop.sleep(600)
    assert "web present" in shop.running()
    if is_stopped:
        shop.succeed("stop")

    shop.succeed("data", "restore", "--time", time, "--yes")
    if is_stopped:
        shop.succeed("start")

    assert [task for task in shop.running() if "web" in task] == ["web present"]
