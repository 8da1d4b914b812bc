"""A release prepares a stopped application's new storage, and starts no writer on it."""

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import run_until
from .managed_databases import CONSENT, MAIN, _databases, assert_refused, hosts, services

__all__ = ["_databases"]
pytestmark = pytest.mark.slow


def started_since(shop, count):
    return {task.name for task in shop.swarm.history[count:]}


def test_a_container_moves_to_rds(shop):
    shop.given(services(database=""))
    shop.succeed("stop")
    count = len(shop.swarm.history)

    assert_refused(shop.release(services()))
    shop.succeed("deploy", CONSENT)

    assert started_since(shop, count) == {"shop_db", "shop_db-setup"}
    assert hosts(shop) == {MAIN.host}
    count = len(shop.swarm.history)
    shop.succeed("start")
    assert started_since(shop, count) == {"shop_web"}


def test_a_volume_moves_to_efs(shop):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    web = {"web": service(volumes=["uploads:/uploads"])}
    shop.given(web, volumes={"uploads": {"driver": "quorate-ebs", "driver_opts": {"size": "1"}}})
    shop.succeed("stop")
    count = len(shop.swarm.history)

    on_efs = {"uploads": {"name": "shop_shared-uploads", "x-quorate": {"storage": "efs"}}}
    assert_refused(shop.release(web, volumes=on_efs), "volume-replaced")
    shop.succeed("deploy", "--allow=volume-replaced")

    assert started_since(shop, count) == {"shop_efs-directories"}
    shop.succeed("start")
    assert "fs-1.test" in str(shop.engine.service("shop_web").spec)
    assert "web 1" in shop.running()


def test_a_password_change_starts_no_client(shop):
    shop.given(services())
    shop.succeed("stop")
    count = len(shop.swarm.history)

    shop.given(services(POSTGRES_PASSWORD="another-long-enough-password"), "--allow=database-password")

    assert "shop_web" not in started_since(shop, count)
    shop.succeed("start")


@pytest.mark.parametrize("remedy", ["deploy", "rollback"])
def test_a_half_finished_move_is_neither_started_nor_imported_into(shop, remedy):
    def write(volume):
        clients = {name: service(volumes=[f"{volume}:/uploads"]) for name in ("web", "worker")}
        shop.write(clients, volumes={volume: {"x-quorate": {"storage": "efs"}}})

    def has_begun():
        specs = (live.spec for live in shop.swarm.services.values())
        return any(spec["Name"] in ("shop_web", "shop_worker") and "shop_new" in str(spec) for spec in specs)

    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    write("old")
    shop.succeed("deploy")
    shop.succeed("stop")
    write("new")
    run_until(shop, has_begun, "ctrl-c", "deploy", "--allow=volume-replaced")

    for command in ("start", "run web --check -- true", "data import . --volume=old"):
        assert_refused(shop.run(*command.split()), "is unfinished")

    shop.succeed(remedy, "--allow=volume-replaced")
    shop.succeed("start")
    assert shop.running() == ["web 1", "worker 1"]
