"""The command that a swarm restore prints starts the held services on the stack's current data."""

import re
from dataclasses import replace

import pytest

from quorate.agent.restore.outdated_data import find_outdated
from quorate.client.data_records.store import RecordStore
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.contract.restore import RecordedData
from quorate.swarm.data.record import DataRecord
from quorate.swarm.state.held_services import held_spec, is_held
from quorate.swarm.state.migrations import is_migration

from ....memory_swarm.cluster import service
from .managed_databases import COPY, MAIN, _databases, assert_refused, hosts, provide, services

__all__ = ["_databases"]


def record_a_later_switch(shop, old, new):
    """The swarm then stands for a backup from before that switch."""
    store = RecordStore(shop.table.session, shop.table.cluster)
    text = store.read("shop").to_json().replace(old, new)
    store.write("shop", DataRecord.from_json(text))
    return RecordedData({"shop": text})


def hold(shop, recorded, is_foreign=False):
    """Hold the services as a restore does, and return the options of the `deploy` that it prints."""
    outdated = find_outdated(shop.engine.services(), recorded, is_foreign=is_foreign)
    for found in shop.engine.services():
        if found.name in outdated.services and not is_migration(found):
            shop.engine.update_service(found, held_spec(found))
    return re.search(r"run `quorate deploy(.*?)`", outdated.warnings[-1])[1].split()


def assert_released(shop):
    assert all(found.replicas and not is_held(found.spec) for found in shop.engine.stack("shop").services)


def uploads(name):
    return service() | {"volumes": [f"{name}:/uploads"]}, {name: {"x-quorate": {"storage": "efs"}}}


def test_only_a_release_on_the_recorded_database_ends_a_hold(shop):
    shop.given(services())
    shop.succeed("scale", "web=2")
    options = hold(shop, record_a_later_switch(shop, "main/db-main", "copy/db-copy"))
    started = len(shop.swarm.history)

    for command in (["scale", "db=2"], ["restart", "web"], ["run", "db", "--", "psql"]):
        assert_refused(shop.run(*command), "a swarm restore has held it")
    assert_refused(shop.release(services()))
    shop.given(services("copy"), *options)

    assert hosts(shop) == {COPY.host}
    assert not [task.name for task in shop.swarm.history[started:] if MAIN.host in task.env.values()]
    assert_released(shop)


@pytest.mark.slow
def test_neither_a_rollback_nor_a_failed_release_returns_to_the_old_database(shop):
    shop.given(services())
    hold(shop, record_a_later_switch(shop, "main/db-main", "copy/db-copy"))
    started = len(shop.swarm.history)

    assert shop.release(services("copy", EXIT="1")).code == 1
    shop.run("rollback", "1")
    assert shop.release(services("copy", service("2", "exit 1"))).code == 1

    assert not [task.name for task in shop.swarm.history[started:] if MAIN.host in task.env.values()]


@pytest.mark.slow
def test_a_held_service_gets_its_recorded_volume_even_after_a_failed_release(shop):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    web, volumes = uploads("old")
    shop.given({"web": web}, volumes=volumes)
    options = hold(shop, record_a_later_switch(shop, "shop_old", "shop_new"))
    web, volumes = uploads("new")

    assert shop.release({"web": web | service("2", "exit 1")}, *options, volumes=volumes).code == 1
    assert "shop_old" not in str(shop.engine.stack("shop").specs["shop_web"])
    shop.given({"web": web}, *options, volumes=volumes)

    assert_released(shop)


@pytest.mark.slow
def test_in_another_cluster_the_release_uses_its_database_and_file_system(shop):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-old.test")
    web, volumes = uploads("files")
    shop.given(services(web=web), volumes=volumes)
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-new.test")
    provide(shop, replace(MAIN, resource_id="db-moved", host="moved.test", restored=True))
    shop.table.session.client("ssm").delete_parameter(
        Name=f"/quorate/{shop.table.cluster}/variables/_data/shop"
    )
    options = hold(shop, RecordedData(), is_foreign=True)

    assert_refused(shop.run("deploy"))
    shop.succeed("deploy", *options)

    assert hosts(shop) == {"moved.test"}
    assert "fs-old" not in str(shop.engine.stack("shop").specs)
    assert_released(shop)
