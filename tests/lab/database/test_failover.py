"""The example application, from `init` to a failover of its database, an export and an import."""

import re

import pytest

from ..waiting import eventually
from .conftest import ONE_NODE

DATABASE_SETTINGS = (
    "SELECT setconfig FROM pg_db_role_setting JOIN pg_database ON oid = setdatabase "
    "WHERE datname = current_database()"
)
SLOW_TO_LOAD = (
    "CREATE MATERIALIZED VIEW slow AS SELECT pg_sleep(10)::text WHERE current_database() ~ '^quorate_loading'"
)
NEEDS_WIDE_PATH = (
    "CREATE FUNCTION known() RETURNS bool LANGUAGE sql AS 'SELECT count(*) >= 0 FROM files';"
    "CREATE TABLE checked (id int CHECK (known())); INSERT INTO checked VALUES (1)"
)
LARGE_FILE = "import os; open('uploads/large', 'wb').write(os.urandom(20_000_000))"
LOADING = r"db +[\d.]+ kB in \d+ s"
UPLOADING = "uploads +uploading"


@pytest.mark.timeout(900)
def test_the_example_keeps_its_rows_and_uploads_through_a_failover_and_import(shop):
    shop.create(**ONE_NODE)
    shop.quorate("up", "--timeout=5m")
    before = shop.instance()

    with shop.steady_uploads() as uploads:
        shop.lab.aws.client("rds").reboot_db_instance(
            DBInstanceIdentifier=before["DBInstanceIdentifier"], ForceFailover=True
        )
        eventually(lambda: shop.instance()["AvailabilityZone"] == before["SecondaryAvailabilityZone"])
        uploads.assert_resume("the promotion", in_a_row=4)

    assert int(shop.sql("SELECT count(*) FROM files")) >= len(uploads.acknowledged)
    assert "received promote request" in shop.quorate("logs", "db").stdout
    assert "RDS db (PostgreSQL 17" in shop.quorate("ps").stdout
    assert "standby in" in shop.quorate("cluster", "status").stdout

    exported = shop.upload("exported")
    shop.sql(SLOW_TO_LOAD)
    shop.sql(NEEDS_WIDE_PATH)
    shop.quorate("exec", "web", "--", "python", "-c", LARGE_FILE)
    shop.quorate("data", "export", "../export")
    later = shop.upload("later")
    output = shop.end_sessions_at([LOADING, UPLOADING], "data", "import", "../export", "--yes")
    assert re.search("(?s)db +uploaded.*reconnecting.*db +loaded.*reconnecting.*uploads +loaded", output)
    assert re.search("(?s)wide search path.*db +uploaded.*was already in S3", output)
    assert "rows: files " in output and "files at the top: removes" in output
    assert not shop.objects_in_transfer()
    assert shop.download(exported) == "exported"
    assert shop.upload("imported") == later  # The sequence was imported too.
    assert shop.download(later) == "imported"
    assert "tcp_user_timeout=20000" in shop.sql(DATABASE_SETTINGS)
