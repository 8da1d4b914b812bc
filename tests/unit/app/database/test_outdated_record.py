"""Data stays protected when the record or the services lag behind a switch."""

import re
from dataclasses import replace

import pytest

from quorate.agent.restore.outdated_data import find_outdated
from quorate.client.data_records.store import RecordStore
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.contract.restore import RecordedData
from quorate.swarm.data.record import DataRecord
from quorate.swarm.state.held_services import held_spec
from quorate.swarm.state.migrations import is_migration

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT, MAIN, _databases, assert_refused, provide, services

__all__ = ["_databases"]

REPLACED = "volume-replaced"
slow = pytest.mark.slow


@pytest.fixture
def store(shop):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    return RecordStore(shop.table.session, shop.table.cluster)


def on_efs(*names):
    return {name: {"x-quorate": {"storage": "efs"}} for name in names}


def release(shop, volume, *options, **keys):
    web = service(volumes=[f"{volume}:/uploads"], **keys)
    return shop.release({"web": web}, *options, volumes=on_efs(volume))


def switched(record):
    return DataRecord.from_json(record.to_json().replace("shop_old", "shop_new"))


def outdated(backup, record, is_foreign=False):
    return find_outdated(backup, RecordedData({"shop": record.to_json()}), is_foreign=is_foreign)


def hold(shop, record, is_foreign=False):
    """Return the options of the `deploy` that the restore prints."""
    result = outdated(shop.engine.services(), record, is_foreign)
    for found in shop.engine.services():
        if found.name in result.services and not is_migration(found):
            shop.engine.update_service(found, held_spec(found))
    return re.search(r"run `quorate deploy(.*?)`", result.warnings[-1])[1].split()


@pytest.mark.parametrize("latest", ["main", pytest.param("", marks=slow)])
def test_remove_keeps_a_switch_that_the_record_has_missed(shop, store, latest):
    shop.given(services(latest))
    shop.given(services("copy"), CONSENT)
    record = store.read("shop")
    shop.given(services(latest), CONSENT)
    store.write("shop", record)  # Quorate 0.5.0 has made that switch.
    shop.succeed("remove", "--yes")

    assert_refused(shop.release(services("copy")))
    shop.given(services(latest), CONSENT)
    shop.succeed("deploy", "--check")


def test_a_rename_needs_consent_although_another_service_keeps_the_volume(shop, store):
    backup = {"backup": service(volumes=["old:/source:ro"])}
    shop.given({"web": service(volumes=["old:/uploads"]), **backup}, volumes=on_efs("old"))
    renamed = {"app": service(volumes=["new:/uploads"]), **backup}

    assert_refused(shop.release(renamed, volumes=on_efs("old", "new")), REPLACED)
    shop.succeed("deploy", f"--allow={REPLACED}")
    shop.succeed("deploy", "--check")


def test_an_unfinished_switch_outlives_the_swarm(shop, store):
    release(shop, "old")
    assert release(shop, "new", f"--allow={REPLACED}", script="exit 1").code == 1
    for found in shop.engine.objects("service").values():
        shop.engine.remove_object("service", found)

    assert_refused(release(shop, "old"), "files-on-efs")


@pytest.mark.parametrize("command", ["rollback", "restore"])
def test_nothing_returns_by_itself_to_a_database_that_was_left_for_an_external_one(shop, store, command):
    shop.given(services())
    backup = shop.engine.services()
    shop.given({"web": service("2")}, CONSENT)

    if command == "restore":
        assert {"shop_db", "shop_web"} <= outdated(backup, store.read("shop")).services
    else:
        assert_refused(shop.run("rollback"))
        shop.succeed("rollback", CONSENT)


@slow
@pytest.mark.parametrize("case", ["unfinished", "another cluster"])
def test_the_command_that_a_restore_prints_ends_the_hold(shop, store, case):
    release(shop, "old")
    record = store.read("shop")
    if case == "unfinished":
        store.write("shop", DataRecord(record.data, pending=switched(record).data))
        options = hold(shop, store.read("shop"))
    else:
        shop.ssm.delete_parameter(Name="/quorate/memory/variables/_data/shop")
        options = hold(shop, switched(record), is_foreign=True)

    result = release(shop, "new", *options)

    assert result.code == 0, result.output


def test_another_cluster_holds_the_users_of_the_old_file_system(shop, store):
    release(shop, "old")

    assert "shop_web" in outdated(shop.engine.services(), store.read("shop"), is_foreign=True).services


@slow
@pytest.mark.parametrize("command", ["rollback", "failed release"])
def test_no_revision_returns_to_the_file_system_of_another_cluster(shop, store, command):
    release(shop, "old")
    hold(shop, store.read("shop"), is_foreign=True)
    shop.ssm.delete_parameter(Name="/quorate/memory/variables/_data/shop")
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-2.test")

    if command == "rollback":
        assert_refused(shop.run("rollback", "1"), "not the cluster's file system")
    else:
        assert release(shop, "old", script="exit 1").code == 1
        assert "fs-1" not in str(shop.engine.stack("shop").specs["shop_web"])
    assert release(shop, "old").code == 0


@slow
def test_no_rollback_returns_to_the_database_of_another_cluster(shop, store):
    shop.given(services())
    hold(shop, store.read("shop"), is_foreign=True)
    shop.ssm.delete_parameter(Name="/quorate/memory/variables/_data/shop")
    provide(shop, replace(MAIN, resource_id="db-moved", host="moved.test", restored=True))

    assert_refused(shop.run("rollback", "1"), "database-missing")
