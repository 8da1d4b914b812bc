"""Final snapshots and a retained file system stay until `--delete-data`, and `up` does not forget them."""

from pathlib import Path
from unittest.mock import Mock

import boto3
import pytest
import yaml
from botocore.exceptions import ClientError

from quorate.cli.lifecycle import readiness, up
from quorate.client.request_table import RequestTable
from quorate.components.iam.deploy_policies import deploy_statements
from quorate.components.iam.statements import policy_document
from quorate.components.iam_reference import ARNS, MINIMAL
from quorate.contract.databases import instance_identifier
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.errors import Failed
from quorate.project.lifecycle import provision
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.consent import Review
from quorate.project.lifecycle.data_records import surviving
from quorate.project.lifecycle.delete_data import delete_data
from quorate.project.lifecycle.managed_data import require_restores
from quorate.project.lifecycle.retained import Retained, find_retained
from quorate.settings import Settings
from quorate.settings.schema.databases import DatabaseKeys
from quorate.swarm.data.record import Copy, Data, DataRecord, Storage
from quorate_lab.cloud import Fault

from .account_resources import publish, resource
from .program_state import cluster_entries, declared, store_preview, use_own_program


def create_data(operator, cluster):
    rds, subnets = operator.client("rds"), operator.client("ec2").describe_subnets()["Subnets"]
    rds.create_db_subnet_group(
        DBSubnetGroupName=cluster, DBSubnetGroupDescription="-", SubnetIds=[s["SubnetId"] for s in subnets]
    )
    options = {"Engine": "postgres", "DBInstanceClass": "db.t4g.micro", "AllocatedStorage": 20}
    rds.create_db_instance(
        DBInstanceIdentifier=instance_identifier(cluster, "shop"),
        ManageMasterUserPassword=True,
        DBSubnetGroupName=cluster,
        **options,
    )
    operator.client("efs").create_file_system(
        CreationToken=f"{cluster}-efs", Tags=[{"Key": TAG_DATA_OF, "Value": cluster}]
    )
    return Account(RequestTable(cluster, "us-east-1"))


def delete_instance(operator, account):
    name = instance_identifier(account.cluster, "shop")
    operator.client("rds").delete_db_instance(
        DBInstanceIdentifier=name, FinalDBSnapshotIdentifier=f"{name}-final-1"
    )
    return f"{name}-final-1"


def test_delete_data_deletes_only_this_clusters_snapshots_and_files(operator):
    own, other = create_data(operator, "shop"), create_data(operator, "shop-trial")
    shown = find_retained(own)
    delete_instance(operator, own)
    delete_instance(operator, other)

    delete_data(own, shown, print)

    assert find_retained(own) == []
    assert [item.kind for item in find_retained(other)] == ["database snapshot", "file system"]
    operator.cloud.faults.add(Fault("error", "rds:*", code="AccessDenied", message="no", status=403))
    assert "may not list" in find_retained(own)[0].shared


def test_a_program_that_renames_a_database_must_also_restore_it(operator):
    use_own_program()
    operator.set_state()
    final = delete_instance(operator, create_data(operator, "blue"))
    entries = cluster_entries("blue")
    inputs = {"identifier": instance_identifier("blue", "renamed")}
    database = declared("aws:rds/instance:Instance", "renamed", entries[1], inputs=inputs)
    store_preview(create=[*entries, database])
    with pytest.raises(Failed, match=final):
        up.run(["--yes"])
    assert operator.pulumi_calls() == []

    inputs["snapshotIdentifier"] = final
    store_preview(create=[*entries, database])
    assert up.run(["--check"]) == 0


def test_a_new_cluster_must_restore_a_database_even_under_another_name(operator):
    account = create_data(operator, "shop-trial")
    final = delete_instance(operator, account)

    with pytest.raises(Failed, match=final):
        Review(Mock(), allowed=[]).add_retained(account, Settings.model_validate(MINIMAL))
    Review(Mock(), allowed=["leave-database"]).add_retained(account, Settings.model_validate(MINIMAL))
    for databases in ({}, {"main": DatabaseKeys(version=18)}):
        with pytest.raises(Failed, match=final):
            require_restores(account, databases)
    require_restores(account, {"main": DatabaseKeys(version=18, restore={"snapshot": final})})


def test_a_later_copy_of_an_old_snapshot_is_not_the_latest_data(operator):
    account, rds = create_data(operator, "shop-trial"), operator.client("rds")
    rds.create_db_snapshot(
        DBInstanceIdentifier=instance_identifier("shop-trial", "shop"), DBSnapshotIdentifier="old"
    )
    final = delete_instance(operator, account)
    rds.copy_db_snapshot(SourceDBSnapshotIdentifier="old", TargetDBSnapshotIdentifier="copy")

    with pytest.raises(Failed, match=final):
        require_restores(account, {"shop": DatabaseKeys(version=18, restore={"snapshot": "copy"})})


def test_up_names_the_snapshot_that_an_interrupted_down_has_left(operator):
    publish(operator)
    final = delete_instance(operator, create_data(operator, "shop-trial"))
    operator.set_state(
        resource("aws:ec2/vpc:Vpc", "vpc"), cluster="shop-trial", region="us-east-1", databases={"shop": {}}
    )

    with pytest.raises(Failed, match=final):
        up.run(["--yes"])


def test_up_lists_all_snapshots_and_restores_them_with_consent(operator, monkeypatch, capsys):
    monkeypatch.setattr(readiness, "wait_for_nodes", lambda *_: None)
    monkeypatch.setattr(provision, "check_aws", lambda *_, **__: provision.Missing([]))
    publish(operator)
    account = create_data(operator, "shop-trial")
    rds = operator.client("rds")
    other = instance_identifier("shop-trial", "other")
    rds.restore_db_instance_to_point_in_time(
        SourceDBInstanceIdentifier=instance_identifier("shop-trial", "shop"),
        TargetDBInstanceIdentifier=other,
        UseLatestRestorableTime=True,
        DBSubnetGroupName="shop-trial",
    )
    rds.delete_db_instance(DBInstanceIdentifier=other, FinalDBSnapshotIdentifier=f"{other}-final-2")
    finals = {"other": f"{other}-final-2", "shop": delete_instance(operator, account)}
    with pytest.raises(Failed, match=".*".join(finals.values())):
        require_restores(account, {})
    file = Path("Pulumi.trial.yaml")
    stack = yaml.safe_load(file.read_text())
    databases = {"shop": {"version": 18}, "other": {"version": 18, "restore": {"from": "shop"}}}
    stack["config"] |= {"quorate:zones": ["use1-az1", "use1-az2"], "quorate:databases": databases}
    file.write_text(yaml.safe_dump(stack))

    with pytest.raises(Failed, match="Pass --yes"):
        up.run([])
    assert capsys.readouterr().out.count("from snapshot") == 2
    assert yaml.safe_load(file.read_text()) == stack

    up.run(["--yes"])
    databases = yaml.safe_load(file.read_text())["config"]["quorate:databases"]
    assert databases == {name: {"version": 18, "restore": {"snapshot": finals[name]}} for name in finals}


def test_a_copy_outlives_the_cluster_only_with_its_volume():
    files = Data(Storage.SHARED, "shop_files")
    cache = Data(Storage.PINNED, "shop_cache")
    record = DataRecord((files, cache), copies=(Copy("1", 0, "", (files, cache)), Copy("2", 0, "", (cache,))))

    kept = surviving({"shop": record}, [Retained("file system", "fs-1")])

    assert kept["shop"].copies == (Copy("1", 0, "", (files,)),)
    assert surviving({"shop": record}, []) == {"shop": DataRecord(())}


def test_ci_reads_only_this_clusters_master_passwords(operator):
    create_data(operator, "example")
    create_data(operator, "example-two")
    iam, rds, user = operator.client("iam"), operator.client("rds"), {"UserName": "ci"}
    settings = Settings.model_validate(MINIMAL | {"databases": {"shop": {"version": 18}}})
    iam.create_user(**user)
    arn = iam.create_policy(
        PolicyName="ci", PolicyDocument=policy_document(deploy_statements(ARNS, settings))
    )["Policy"]["Arn"]
    iam.attach_user_policy(**user, PolicyArn=arn)
    key = iam.create_access_key(**user)["AccessKey"]
    ci = boto3.Session(key["AccessKeyId"], key["SecretAccessKey"], region_name="us-east-1").client
    own, other = (
        found["MasterUserSecret"]["SecretArn"] for found in rds.describe_db_instances()["DBInstances"]
    )

    assert "password" in ci("secretsmanager").get_secret_value(SecretId=own)["SecretString"]
    with pytest.raises(ClientError, match="AccessDenied"):
        ci("secretsmanager").get_secret_value(SecretId=other)
    with pytest.raises(ClientError, match="AccessDenied"):
        ci("rds").describe_db_instances()
