"""The official provider creates, changes, restores and deletes databases, and attaches retained files."""

import json
from datetime import UTC, datetime

import pytest

from quorate.errors import QuorateError
from quorate_lab.pulumi_engine import Action

from .configurations import SMALL, TWO_ZONES

BASE = SMALL | {
    "zones": TWO_ZONES,
    "workers": [],
    "egress": "public",
    "efs": True,
    "efsRetain": True,
    "efsBackups": True,
}
SHOP = {"version": 17}


@pytest.mark.part("components")
@pytest.mark.timeout(1800)
def test_the_official_aws_provider_keeps_data_through_changes_and_restores(account):
    rds, efs = account.aws("rds"), account.aws("efs")
    account.run("up", BASE | {"databases": {"shop": SHOP}})
    (files,) = efs.describe_file_systems()["FileSystems"]

    (shop,) = rds.describe_db_instances()["DBInstances"]
    # RDS adds storage without Pulumi's knowledge.
    rds.modify_db_instance(DBInstanceIdentifier=shop["DBInstanceIdentifier"], AllocatedStorage=100)
    assert account.run("preview", BASE | {"databases": {"shop": SHOP | {"size": 50}}}) == []

    larger = SHOP | {"class": "db.t4g.small", "size": 400, "maxSize": 500, "parameters": {"work_mem": 8192}}
    larger["maintenanceWindow"] = "sun:13:00-sun:14:00"
    copy = SHOP | {"restore": {"from": "shop", "time": datetime.now(UTC).isoformat()}}
    keys = BASE | {"databases": {"shop": larger, "copy": copy}}
    assert {change.action for change in account.run("up", keys)} == {Action.CREATE, Action.UPDATE}
    assert account.run("preview", BASE | {"databases": {"shop": larger, "copy": SHOP}}) == []
    for instance in rds.describe_db_instances()["DBInstances"]:
        assert (instance["MultiAZ"], instance["BackupRetentionPeriod"]) == (True, 7)
        assert instance["MaxAllocatedStorage"] == 500
        secret = account.aws("secretsmanager").get_secret_value(
            SecretId=instance["MasterUserSecret"]["SecretArn"]
        )
        assert json.loads(secret["SecretString"])["password"] not in account.state_path(keys).read_text()

    account.run("destroy", keys)
    _, final = sorted(
        snapshot["DBSnapshotIdentifier"] for snapshot in rds.describe_db_snapshots()["DBSnapshots"]
    )
    with pytest.raises(QuorateError, match=final):
        account.run("up", BASE | {"databases": {"shop": larger}})

    keys = BASE | {"databases": {"shop": SHOP | {"restore": {"snapshot": final}}}}
    account.run("up", keys)
    (shop,) = rds.describe_db_instances()["DBInstances"]
    assert (shop["DBInstanceClass"], shop["AllocatedStorage"]) == ("db.t4g.small", 400)
    assert account.run("refresh", keys) == account.run("preview", keys) == []
    assert len(efs.describe_mount_targets(FileSystemId=files["FileSystemId"])["MountTargets"]) == 2
