"""The CI role of Quorate 0.5.0 may read a stack's record, but not write it."""

import pytest

from quorate.client.data_records.store import RecordStore
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.swarm.state.held_services import held_spec
from quorate.swarm.state.migrations import is_migration

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT, _databases, assert_refused, hosts, services
from .old_role import old_role

__all__ = ["_databases"]

slow = pytest.mark.slow


def configs(shop):
    return shop.engine.configs("quorate.data-record-of", "shop")


@pytest.fixture
def store(shop):
    """Return the records, after a switch from `main` to `copy` that they lack."""
    shop.given(services())
    with old_role(shop):
        shop.given(services("copy"), CONSENT)
    return RecordStore(shop.table.session, shop.table.cluster)


def test_a_switch_needs_consent_once_and_the_next_permitted_release_stores_it(shop, store):
    with old_role(shop):
        assert shop.given(services("copy")).output.count("its data is not recorded") == 1
        assert_refused(shop.release(services()))

    shop.given(services("copy"))

    assert [entry.instance for entry in store.read("shop").in_use] == ["copy"]
    assert not configs(shop)


def test_any_later_write_ends_the_consent_in_the_swarm(shop, store):
    store.write("shop", store.read("shop"))

    assert_refused(shop.run("deploy"), "record has database main")


@slow
def test_the_user_chooses_after_a_swarm_restore(shop, store):
    for found in shop.engine.services():
        if not is_migration(found):
            shop.engine.update_service(found, held_spec(found))

    with old_role(shop):
        assert_refused(shop.run("rollback", "2"))
        assert_refused(shop.release(services()))
        assert_refused(shop.release(services("copy")))
        shop.succeed("deploy", CONSENT)
        shop.succeed("deploy", "--check")

    assert hosts(shop) == {"copy.test"}


@slow
def test_a_replaced_volume_is_remembered_through_remove(shop):
    def release(volume, *options):
        web = service(volumes=[f"{volume}:/uploads"])
        return shop.release({"web": web}, *options, volumes={volume: {"x-quorate": {"storage": "efs"}}})

    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    assert release("old").code == 0
    with old_role(shop):
        assert release("new", "--allow=volume-replaced").code == 0
        shop.succeed("remove", "--yes")

        assert_refused(release("old"), "files-on-efs")
        assert release("new").code == 0


@slow
def test_a_damaged_config_is_not_an_absent_one(shop, store):
    (config,) = configs(shop)
    shop.engine.create_config("damaged", config.labels, b"{}")

    result = shop.run("deploy", CONSENT)

    assert result.code != 0 and "Swarm config damaged" in result.output, result.output
