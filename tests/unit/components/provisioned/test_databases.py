"""`databases` and `efsRetain` keep their data through changes, a destroy and a new stack."""

import json

import pytest
from botocore.exceptions import ClientError

from quorate.contract.databases import DATABASES_ITEM, ManagedDatabases
from quorate.contract.file_system import FILE_SYSTEM_ITEM, REATTACHED
from quorate.contract.items import DOCUMENT, ITEM_KEY

from ....provisioning.account import ENGINES, new_account
from ....provisioning.running_cluster import delete_hooks
from .storage_network import TWO_ZONES, file_systems, groups, mount_targets, rules_about

BASE = TWO_ZONES | {"egress": "public", "efs": True, "efsRetain": True, "efsBackups": True}
SHOP = {"version": 17}


@pytest.fixture(params=ENGINES)
def account(request, tmp_path):
    with new_account(tmp_path, request.param) as made:
        yield made


def item(account, key):
    return account.aws("dynamodb").get_item(TableName="quorate-lab", Key={ITEM_KEY: {"S": key}})["Item"]


def recorded(account):
    return ManagedDatabases.from_json(item(account, DATABASES_ITEM)[DOCUMENT]["S"])


def destroy(account):
    """Return the final snapshots, oldest first."""
    delete_hooks(account.aws)
    account.warned("destroy")
    return [
        entry["DBSnapshotIdentifier"] for entry in account.aws("rds").describe_db_snapshots()["DBSnapshots"]
    ]


def test_a_database_is_private_protected_and_has_no_password_in_the_state(account, tmp_path):
    account.warned("up", **BASE, databases={"shop": SHOP}, protect=True)

    rds, shop = account.aws("rds"), recorded(account).named("shop")
    (instance,) = rds.describe_db_instances()["DBInstances"]
    assert all(instance[key] for key in ("MultiAZ", "StorageEncrypted", "DeletionProtection"))
    assert (instance["BackupRetentionPeriod"], instance["PubliclyAccessible"]) == (7, False)
    assert instance["EngineLifecycleSupport"].endswith("disabled")
    assert (shop.host, shop.restored) == (instance["Endpoint"]["Address"], False)
    own, nodes = (groups(account)[f"quorate-lab-{name}"] for name in ("databases", "nodes"))
    assert rules_about(account, own) == {
        (own, "in", "tcp", 5432, 5432, nodes),
        (nodes, "out", "tcp", 5432, 5432, own),
    }
    login = json.loads(account.aws("secretsmanager").get_secret_value(SecretId=shop.secret)["SecretString"])
    assert not any(login["password"] in file.read_text() for file in tmp_path.rglob("*.json"))
    assert "must stay with protect" in account.refused(**BASE, databases={"renamed": SHOP})[0]
    assert "must be 17" in account.refused(**BASE, databases={"shop": {"version": 18}})[0]
    # The lab refuses what RDS would.
    with pytest.raises(ClientError, match="InvalidRestoreFault"):
        rds.restore_db_instance_to_point_in_time(
            SourceDBInstanceIdentifier=shop.identifier,
            TargetDBInstanceIdentifier="old",
            RestoreTime="2001-01-01",
        )
    with pytest.raises(ClientError, match="Cannot find version 99"):
        rds.create_db_instance(
            DBInstanceIdentifier="new", DBInstanceClass="db.t4g.micro", Engine="postgres", EngineVersion="99"
        )
    account.deny("rds:DescribeDBSnapshots")
    assert "could not read" in account.refused(**BASE, databases={"shop": SHOP, "other": SHOP})[0]


@pytest.mark.slow
def test_a_new_stack_continues_only_with_the_latest_data(account):
    account.warned("up", **BASE, databases={"shop": SHOP})
    (files,) = file_systems(account)
    assert REATTACHED not in item(account, FILE_SYSTEM_ITEM)
    (first,) = destroy(account)
    assert f"must be {{snapshot: {first}}}" in account.refused(**BASE, databases={"shop": SHOP})[0]

    restored = {"shop": SHOP | {"restore": {"snapshot": first}}}
    account.warned("up", **BASE, databases=restored)
    before = recorded(account)
    account.warned("up", **BASE, databases={"shop": SHOP})

    assert recorded(account) == before and before.named("shop").restored
    assert {target["FileSystemId"] for target in mount_targets(account).values()} == {files["FileSystemId"]}
    assert REATTACHED in item(account, FILE_SYSTEM_ITEM)
    policy = account.aws("efs").describe_backup_policy(FileSystemId=files["FileSystemId"])
    assert policy["BackupPolicy"] == {"Status": "ENABLED"}
    _, second = destroy(account)
    assert f"must be {{snapshot: {second}}}" in account.refused(**BASE, databases=restored)[0]
    assert len(file_systems(account)) == 1
    account.aws("rds").copy_db_snapshot(SourceDBSnapshotIdentifier=first, TargetDBSnapshotIdentifier="old")
    assert "must name its final snapshot" in account.refused(**BASE, databases={"shop": SHOP})[0]
    account.warned(**BASE, databases={"shop": SHOP | {"restore": {"snapshot": second}}})


def test_a_repeated_first_update_does_not_take_its_file_system_for_an_earlier_one(account):
    account.deny("autoscaling:CreateAutoScalingGroup")
    assert account.run("up", **BASE).errors and file_systems(account)
    account.cloud.faults.clear()

    account.warned("up", **BASE)

    assert REATTACHED not in item(account, FILE_SYSTEM_ITEM)


@pytest.mark.part("kills")
def test_a_file_system_is_reattached_once_an_interrupted_destroy_has_finished(tmp_path):
    with new_account(tmp_path, "in process") as account:
        account.deny("autoscaling:CreateAutoScalingGroup")
        account.deny("ec2:DeleteSecurityGroup")
        assert account.run("up", **BASE).errors and account.run("destroy").errors
        (files,) = file_systems(account)
        account.cloud.faults.clear()
        assert "FileSystemAlreadyExists" in str(account.run("up", **BASE).errors)

        destroy(account)
        account.warned("up", **BASE)

        assert REATTACHED in item(account, FILE_SYSTEM_ITEM)
        assert [found["FileSystemId"] for found in file_systems(account)] == [files["FileSystemId"]]
