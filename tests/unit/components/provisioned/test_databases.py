"""`databases` and `efsRetain` keep their data through changes, a destroy and a new stack."""

import json
import re

import pytest
from botocore.exceptions import ClientError
from moto.rds.models import rds_backends

from quorate.contract.databases import DATABASES_ITEM, ManagedDatabases
from quorate.contract.file_system import FILE_SYSTEM_ITEM, REATTACHED
from quorate.contract.items import DOCUMENT, ITEM_KEY
from quorate_lab.cloud import Cloud

from ....provisioning.account import ENGINES, new_account
from ....provisioning.running_cluster import delete_hooks
from ....pulumi_cli.command import ROOT, PulumiCli
from .storage_network import TWO_ZONES, file_systems, groups, mount_targets, rules_about

BASE = TWO_ZONES | {"egress": "public", "efs": True, "efsRetain": True, "efsBackups": True}
SHOP = {"version": 17}
LARGE = SHOP | {"class": "db.m7g.large", "maxSize": 500, "parameters": {"rds.force_ssl": 1, "work_mem": 8192}}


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


def describe(account, name):
    """Return an instance, and the values of its parameters."""
    rds = account.aws("rds")
    identifier = recorded(account).named(name).identifier
    (instance,) = rds.describe_db_instances(DBInstanceIdentifier=identifier)["DBInstances"]
    found = rds.describe_db_parameters(DBParameterGroupName=f"{identifier}-17")["Parameters"]
    return instance, {entry["ParameterName"]: entry["ParameterValue"] for entry in found}


def capacity(account, name):
    instance, _ = describe(account, name)
    return instance["DBInstanceClass"], instance["AllocatedStorage"], instance["MaxAllocatedStorage"]


def test_a_restore_keeps_its_sources_settings_and_deletion_leaves_a_snapshot(account):
    account.warned("up", **BASE, databases={"db": LARGE})
    source = recorded(account).named("db").identifier
    rds = account.aws("rds")
    rds.modify_db_instance(DBInstanceIdentifier=source, AllocatedStorage=300, ApplyImmediately=True)
    copy = SHOP | {"restore": {"from": "db"}, "parameters": {"work_mem": 1024}}
    small = copy | {"class": "db.t4g.micro", "maintenanceWindow": "Sun:13:00-Sun:14:00"}

    # RDS would refuse to shrink db to this size.
    account.warned("up", **BASE, databases={"db": LARGE | {"size": 100}, "copy": copy, "small": small})
    assert capacity(account, "small") == ("db.t4g.micro", 300, 500)
    assert describe(account, "small")[0]["PreferredMaintenanceWindow"] == "sun:13:00-sun:14:00"
    account.warned("up", **BASE, databases={"copy": copy})

    assert capacity(account, "copy") == ("db.m7g.large", 300, 500)
    assert describe(account, "copy")[1].items() >= {("rds.force_ssl", "1"), ("work_mem", "1024")}
    (final,) = rds.describe_db_snapshots(DBInstanceIdentifier=source, SnapshotType="manual")["DBSnapshots"]
    assert final["DBSnapshotIdentifier"].startswith(f"{source}-final-")
    assert len(destroy(account)) == 3
    assert len(file_systems(account)) == 1


@pytest.mark.slow
def test_a_new_storage_limit_that_rds_would_reject_is_refused_before_the_update(tmp_path):
    with new_account(tmp_path, "in process") as account:
        account.warned("up", **BASE, databases={"db": SHOP})
        ((identifier, instance),) = rds_backends["123456789012"]["us-east-1"].databases.items()
        instance.allocated_storage = 195  # Autoscaling has nearly reached the default limit.
        with pytest.raises(ClientError, match="10%"):
            account.aws("rds").modify_db_instance(DBInstanceIdentifier=identifier, MaxAllocatedStorage=210)

        (error, *_) = account.refused(**BASE, databases={"db": SHOP | {"maxSize": 210}})
        account.warned("up", **BASE, databases={"db": SHOP | {"class": "db.m7g.large"}})

        assert "at least 215" in error
        assert capacity(account, "db") == ("db.m7g.large", 195, 200)

        account.aws("rds").modify_db_instance(DBInstanceIdentifier=identifier, MaxAllocatedStorage=500)
        warnings = account.warned("up", **BASE, databases={"db": SHOP | {"class": "db.m7g.large"}})
        assert capacity(account, "db") == ("db.m7g.large", 195, 500)
        assert any("before you refresh" in warning for warning in warnings)


@pytest.mark.part("components")
def test_inheritance_survives_a_failed_update_and_a_new_stack(tmp_path):
    with new_account(tmp_path, "in process") as account:
        account.warned("up", **BASE, databases={"db": LARGE})
        both = {"db": LARGE, "copy": SHOP | {"restore": {"from": "db"}}}
        account.deny("rds:ModifyDBInstance")
        assert account.run("up", **BASE, databases=both).errors
        account.cloud.faults.clear()
        account.warned("up", **BASE, databases=both)
        assert describe(account, "copy")[1]["rds.force_ssl"] == "1"
        final = min(destroy(account))

        warnings = account.warned("up", **BASE, databases={"copy": SHOP | {"restore": {"snapshot": final}}})

        assert capacity(account, "copy") == ("db.m7g.large", 20, 500)
        assert "databases.copy.parameters" in str(warnings)


@pytest.mark.part("components")
def test_a_time_that_pulumi_has_rewritten_is_refused_with_the_advice_to_quote_it(tmp_path):
    databases = {"db": SHOP, "copy": SHOP | {"restore": {"from": "db", "time": "TIME"}}}
    with Cloud() as cloud:
        cli = PulumiCli(ROOT, tmp_path / "project", cloud.endpoint, cloud.nonce)
        cli.configure({"quorate:databases": databases})
        file = cli.directory / "Pulumi.lab.yaml"
        file.write_text(file.read_text().replace("TIME", "2027-01-05T09:30:00Z"))

        failed, diagnostics = cli.diagnostics("preview")

    assert failed and "must be a quoted time" in str(diagnostics)


def assert_dead_sessions_end_without_a_reboot(rds, identifier):
    found = rds.describe_db_parameters(DBParameterGroupName=f"{identifier}-17")["Parameters"]
    values = {
        entry["ParameterName"]: int(entry["ParameterValue"])
        for entry in found
        if entry["ApplyMethod"] == "immediate"
    }
    idle, interval, count = (values[f"tcp_keepalives_{name}"] for name in ("idle", "interval", "count"))
    closed = idle + interval * count
    assert all(values.values())
    assert closed + values["client_connection_check_interval"] / 1000 <= 30


def assert_only_documented_parameters_are_sent(rds, identifier):
    group = {"DBParameterGroupName": f"{identifier}-17"}
    page = (ROOT / "docs/maintainers/aws-assumptions.md").read_text()
    section = page.partition("### Default parameters")[2].partition("\n#")[0]
    sent = {entry["ParameterName"] for entry in rds.describe_db_parameters(**group)["Parameters"]}
    assert sent == set(re.findall(r"^`(\S+)` \|", section, re.MULTILINE))
    unlisted = {"ParameterName": "tcp_user_timeout", "ParameterValue": "1", "ApplyMethod": "immediate"}
    with pytest.raises(ClientError, match="Could not find parameter"):
        rds.modify_db_parameter_group(**group, Parameters=[unlisted])


def test_a_database_is_private_protected_and_has_no_password_in_the_state(account, tmp_path):
    account.warned("up", **BASE, databases={"shop": SHOP}, protect=True)

    rds, shop = account.aws("rds"), recorded(account).named("shop")
    (instance,) = rds.describe_db_instances()["DBInstances"]
    assert all(instance[key] for key in ("MultiAZ", "StorageEncrypted", "DeletionProtection"))
    assert (instance["BackupRetentionPeriod"], instance["PubliclyAccessible"]) == (7, False)
    assert instance["EngineLifecycleSupport"].endswith("disabled")
    assert (shop.host, shop.restored) == (instance["Endpoint"]["Address"], False)
    assert_only_documented_parameters_are_sent(rds, shop.identifier)
    assert_dead_sessions_end_without_a_reboot(rds, shop.identifier)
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


@pytest.mark.part("components")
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
