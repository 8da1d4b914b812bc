"""A swarm backup from before a switch does not bring the old database back into use."""

import re

import pytest

from quorate.contract.databases import instance_identifier

from ..waiting import eventually
from .conftest import ONE_NODE

pytestmark = [pytest.mark.part("data"), pytest.mark.timeout(1200)]
INSTANCE = {"version": 17, "multiAz": False}


def manager(shop):
    hosts = [host for host in shop.lab.hosts() if host.role == "manager" and host.docker_host]
    assert len(hosts) == 1
    return hosts[0]


def query(shop, database, statement):
    """Bypass the relays."""
    rds = shop.lab.aws.client("rds")
    identifier = instance_identifier("shop-lab", database)
    (instance,) = rds.describe_db_instances(DBInstanceIdentifier=identifier)["DBInstances"]
    url = f"postgresql://shop:5d1c0b7e94aa3f6281c7d0e5b9f34a68@{instance['Endpoint']['Address']}/shop"
    result = shop.lab.exec(manager(shop).name, ["psql", "-XAtc", statement, url])
    assert result.returncode == 0, result.stderr
    return result.stdout.strip()


def test_a_backup_from_before_a_switch_writes_nothing_to_the_old_database(shop):
    shop.create(databases={"db": INSTANCE, "db2": INSTANCE}, backup=True, **ONE_NODE)
    shop.quorate("up", "--timeout=5m")
    assert query(shop, "db", "SELECT count(*) FROM files") == "0"
    backup = re.search(r"\d{8}T\d{6}Z-\w+", shop.quorate("cluster", "backup").stdout)[0]
    shop.use_database("db2")
    shop.quorate("deploy", "--allow=database-change")
    path = eventually(lambda: shop.upload("after the switch"))
    # Each request for the home page counts a visit, and so do the checks of a release.
    rows = "SELECT (TABLE visits), count(*) FROM files"
    left = query(shop, "db", rows)
    lost = manager(shop).instance_id
    shop.lab.aws.client("ec2").terminate_instances(InstanceIds=[lost])
    eventually(lambda: manager(shop).instance_id != lost and manager(shop).engine)

    output = shop.quorate("cluster", "restore", backup, "--yes", "--timeout=5m").stdout

    assert "these services are held: shop_db, shop_web" in output
    assert not [task for task in shop.tasks() if task["DesiredState"] in ("ready", "running")]
    shop.quorate(*re.search(r"To continue, run `quorate (.+?)`", output)[1].split())
    assert eventually(lambda: shop.download(path)) == "after the switch"
    shop.upload("after the restore")
    assert query(shop, "db2", "SELECT count(*) FROM files") == "2"
    assert query(shop, "db", rows) == left

    shop.quorate("rollback", "1", "--allow=database-change")
    shop.upload("after the return")
    assert query(shop, "db", "SELECT count(*) FROM files") == "1"
