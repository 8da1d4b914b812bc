"""The example application, from `init` to a failover of its database, an export and an import."""

import pytest

from ..waiting import eventually
from .conftest import ONE_NODE

DATABASE_SETTINGS = (
    "SELECT setconfig FROM pg_db_role_setting JOIN pg_database ON oid = setdatabase "
    "WHERE datname = current_database()"
)


@pytest.mark.timeout(900)
def test_the_example_keeps_its_rows_and_uploads_through_a_failover_and_import(shop):
    shop.create(**ONE_NODE)
    result = shop.quorate("up", "--timeout=5m")
    assert "variables set DB_PASSWORD" in result.stdout + result.stderr
    before = shop.instance()

    with shop.steady_uploads() as uploads:
        shop.lab.aws.client("rds").reboot_db_instance(
            DBInstanceIdentifier=before["DBInstanceIdentifier"], ForceFailover=True
        )
        eventually(lambda: shop.instance()["AvailabilityZone"] == before["SecondaryAvailabilityZone"])
        uploads.assert_resume("the promotion", in_a_row=4)

    assert int(shop.sql("SELECT count(*) FROM files")) >= len(uploads.acknowledged)
    assert "received promote request" in shop.quorate("logs", "db").stdout
    assert "RDS db (PostgreSQL 15" in shop.quorate("ps").stdout
    assert "standby in" in shop.quorate("cluster", "status").stdout

    exported = shop.upload("exported")
    shop.quorate("data", "export", "../export")
    later = shop.upload("later")
    shop.quorate("data", "import", "../export", "--yes")
    assert shop.download(exported) == "exported"
    assert shop.upload("imported") == later  # The sequence was imported too.
    assert shop.download(later) == "imported"
    assert "tcp_user_timeout=20000" in shop.sql(DATABASE_SETTINGS)
