"""`stop`, `data` and the record agree on which services are databases."""

from dataclasses import replace

import pytest

from quorate.client.data_records.store import RecordStore
from quorate.deploy.stack_specs import with_container
from quorate.swarm.data.record import (
    CONTAINER,
    Data,
    DataRecord,
    State,
    Storage,
    database,
    without_false_databases,
)
from quorate.swarm.state.held_services import held_spec

from ....memory_swarm.cluster import service

DATA = "/var/lib/postgresql/data"
VOLUMES = {"files": {"x-quorate": {"storage": "pinned"}}}


def deploy(shop, subject):
    shop.given({"subject": subject, "worker": service()}, "--allow=not-pinned", volumes=VOLUMES)


def record_store(shop):
    return RecordStore(shop.table.session, "memory")


@pytest.mark.parametrize(
    "writer",
    [
        {"image": "supertokens/supertokens-postgresql:9"},
        service(volumes=["files:/var/run/postgresql"]),
        service(volumes=["files:/backups/postgresql"]),
        service(volumes=[f"files:{DATA}:ro"]),
        service(volumes=["files:/data"], environment={"PGDATA": "/data/postgres"}),
    ],
)
def test_stop_stops_a_writer_that_only_resembles_a_database(shop, writer):
    deploy(shop, writer)

    result = shop.succeed("stop", "--allow=not-pinned")

    assert shop.running() == []
    assert "keeps running" not in result.output


@pytest.mark.parametrize(
    "server",
    [
        service(volumes=[f"files:{DATA}"]),
        {"image": "acme/shop-postgres:1", "volumes": ["files:/db"], "environment": {"PGDATA": "/db/17"}},
        {"image": "redis:7"},
    ],
)
def test_stop_names_the_database_that_keeps_running(shop, server):
    deploy(shop, server)

    results = [shop.succeed("stop", "--check"), shop.succeed("stop")]

    assert [task.split()[0] for task in shop.running()] == ["subject"]
    assert all("subject is a database, and keeps running" in result.output for result in results)


def test_a_false_database_leaves_the_record_without_consent_and_all_data_stays(shop):
    writer = service(volumes=["files:/backups/postgresql"])
    deploy(shop, writer)
    store = record_store(shop)
    record, _ = store.read_with_version("shop")
    kept = (*record.data, Data(Storage.RDS, "old/db-1/abc", state=State.LEFT))
    store.write("shop", replace(record, data=(database("shop_subject", CONTAINER), *kept)))

    deploy(shop, writer)

    corrected, _ = store.read_with_version("shop")
    assert [entry.name for entry in corrected.data] == ["shop_files", "old/db-1/abc"]
    assert corrected.data == kept


@pytest.mark.parametrize("path", [DATA, "/db"])
def test_a_server_that_has_become_a_pooler_stays_recorded(shop, path):
    deploy(shop, {"image": "postgres:17", "volumes": [f"files:{path}"], "environment": {"PGDATA": path}})
    pooler = {"subject": service(), "worker": service(volumes=["other:/uploads"]) | {"image": "other:1"}}

    for _ in range(2):
        shop.given(
            pooler, "--allow=not-pinned", "--allow=volume-replaced", volumes={"other": VOLUMES["files"]}
        )

    record, _ = record_store(shop).read_with_version("shop")
    assert [entry.name for entry in record.data if entry.is_database] == ["shop_subject"]


def test_a_server_that_has_lost_its_mount_outside_a_release_stays_recorded(shop):
    deploy(shop, service(volumes=[f"files:{DATA}"]))
    record = record_store(shop).read("shop")
    unmounted = with_container(shop.engine.stack("shop").specs["shop_subject"], {"Mounts": []})

    assert without_false_databases(record, {"shop_subject": unmounted}) == record


def test_a_held_service_from_an_old_backup_does_not_correct_the_record(shop):
    shop.given({"subject": service()})
    (restored,) = shop.engine.stack("shop").services
    record = DataRecord((database("shop_subject", CONTAINER),))

    assert without_false_databases(record, {"shop_subject": held_spec(restored)}) == record
