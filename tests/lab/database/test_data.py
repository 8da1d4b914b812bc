"""Manual restores, dumps and loads keep the example's data."""

import time
from datetime import UTC, datetime

import pytest

from ...upload_restore import restore_uploads_as_documented
from ..waiting import eventually
from .conftest import ONE_NODE

pytestmark = [pytest.mark.part("data"), pytest.mark.timeout(2400)]
CONSENT = "--allow=database-change"
VERSION = {"version": 17}


def move(shop, database):
    shop.quorate("scale", "web=0")
    dump = shop.quorate(
        "exec",
        "db",
        "--",
        *["pg_dump", "-U", "shop", "--clean", "--if-exists", "shop"],
    ).stdout
    shop.use_database(database)
    assert "database-change" in str(shop.quorate("deploy", code=1))
    shop.quorate("deploy", CONSENT)
    shop.quorate(
        "exec",
        "db",
        "--",
        *["psql", "-U", "shop", "-1", "-v", "ON_ERROR_STOP=1", "-f", "-", "shop"],
        stdin=dump,
    )
    shop.quorate("scale", "web=2")


def test_data_moves_to_rds_and_back_and_the_old_copies_stay(shop):
    shop.create("--database=container", databases={"db": VERSION}, **ONE_NODE)
    shop.quorate("up", "--timeout=5m")
    first = eventually(lambda: shop.upload("container"))

    move(shop, "db")
    second = eventually(lambda: shop.upload("rds"))
    shop.quorate("rollback", "1")  # The container's revision now runs on RDS.
    assert eventually(lambda: shop.download(second)) == "rds"
    assert "shop_data" in shop.quorate("cluster", "volume", "list").stdout
    move(shop, None)

    assert eventually(lambda: [shop.download(first), shop.download(second)]) == ["container", "rds"]
    shop.upload("only in the container")
    shop.use_database("db")
    shop.quorate("deploy", CONSENT)
    assert shop.sql("SELECT count(*) FROM files") == "2"


def test_a_dropped_table_is_restored_and_survives_down_and_up(shop):
    shop.create(**ONE_NODE)
    shop.quorate("up", "--timeout=5m")
    path = eventually(lambda: shop.upload("kept"))
    time.sleep(1)  # A restore time has no fraction of a second.
    restore = {"from": "db", "time": datetime.now(UTC).isoformat()}
    shop.sql("DROP TABLE files")

    shop.configure(databases={"db": VERSION, "db2": VERSION | {"restore": restore}})
    shop.quorate("up", "--no-deploy")
    shop.use_database("db2")
    shop.quorate("deploy", CONSENT)
    assert eventually(lambda: shop.download(path)) == "kept"
    later = shop.upload("later")
    shop.quorate("cluster", "verify", "--only=database")

    restore_uploads_as_documented(shop.lab.directory / "efs/:", shop.quorate)

    shop.quorate("down", "--yes")
    shop.configure(databases={"db2": VERSION | {"restore": restore}})
    assert "has left database db " in shop.quorate("up", "--yes", code=1).stderr
    shop.quorate("up", "--yes", "--allow=leave-database")
    assert eventually(lambda: [shop.download(path), shop.download(later)]) == ["kept", "later"]
