"""A stack's record lasts as long as its data, and `up` does not leave that data without consent."""

import json
from pathlib import Path

import boto3
import pytest

from quorate.cli.lifecycle import down, readiness, up
from quorate.client.data_records.store import RecordStore
from quorate.contract.databases import instance_identifier
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.contract.volume_options import DRIVER
from quorate.errors import Failed
from quorate.swarm.data.record import Data, DataRecord, RecordedRoute, State, Storage, data_of, database
from quorate_lab.cloud import Fault

from .account_resources import CLUSTER, publish, resource

UPLOADS = Data(Storage.SHARED, "shop_uploads")
LOCAL = Data(Storage.PINNED, "shop_cache")
ON_RDS = DataRecord((database("shop_db", "main/db-1/digest"),))


@pytest.fixture
def store(operator):
    return RecordStore(boto3.Session(region_name="us-east-1"), CLUSTER)


def test_down_keeps_the_files_and_their_record_until_delete_data(operator, store, capsys):
    efs = operator.client("efs")
    efs.create_file_system(CreationToken=f"{CLUSTER}-efs", Tags=[{"Key": TAG_DATA_OF, "Value": CLUSTER}])
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    store.write("shop", DataRecord((LOCAL, UPLOADS)))
    store.write("scratch", DataRecord((LOCAL,)))

    down.run(["--yes", "--json"])

    left = json.loads(capsys.readouterr().out)["left"]
    assert [item["kind"] for item in left if not item["shared"]] == ["file system", "data record"]
    assert efs.describe_file_systems()["FileSystems"]
    assert store.stacks() == ["shop"] and store.read("shop").data == (UPLOADS,)

    down.run(["--yes", "--delete-data"])

    assert not store.stacks()


def test_a_login_without_data_outlasts_down_and_up_until_delete_data(operator, store, monkeypatch):
    monkeypatch.setattr(readiness, "wait_for_nodes", lambda *_: None)
    record = DataRecord((), routes=(RecordedRoute("shop_web", "shop.example.com", has_login=True),))
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    store.write("shop", record)

    down.run(["--yes"])
    publish(operator)
    up.run(["--yes"])

    assert store.read("shop") == record

    down.run(["--yes", "--delete-data"])

    assert not store.stacks()


def test_down_ends_only_the_entries_of_the_volumes_that_it_deletes(operator, store):
    def nfs(server, device):
        return {"Options": {"type": "nfs", "o": f"addr={server}", "device": device}}

    own = {
        "nfs": nfs("nas.test", ":/nfs"),
        "cifs": {"Options": {"type": "cifs", "device": "//nas.test/files"}},
        "plugin": {"Name": "rexray/ebs"},
    }
    deleted = {
        "pinned": {},
        "durable": {"Name": DRIVER},
        "efs": nfs("fs-1.test", ":/efs"),
        "shop_efs-directories": nfs("fs-1.test", ":/"),
    }
    mounts = [
        {"Type": "volume", "Source": name, "Target": f"/{name}", "VolumeOptions": {"DriverConfig": driver}}
        for name, driver in (own | deleted).items()
    ]
    spec = {"Name": "shop_web", "Labels": {}, "TaskTemplate": {"ContainerSpec": {"Mounts": mounts}}}
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    store.write("shop", DataRecord(data_of({"shop_web": spec})))

    down.run(["--yes"])

    assert {entry.name for entry in store.read("shop").data} == set(own)


def test_down_keeps_the_target_of_an_unfinished_switch(operator, store):
    efs = operator.client("efs")
    efs.create_file_system(CreationToken=f"{CLUSTER}-efs", Tags=[{"Key": TAG_DATA_OF, "Value": CLUSTER}])
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    store.write("shop", DataRecord((LOCAL,), pending=(UPLOADS,)))

    down.run(["--yes"])

    assert store.read("shop").pending == (UPLOADS,)


def test_down_keeps_the_record_of_a_database_that_leaves_a_snapshot(operator, store):
    rds = operator.client("rds")
    subnets = [subnet["SubnetId"] for subnet in operator.client("ec2").describe_subnets()["Subnets"]]
    rds.create_db_subnet_group(DBSubnetGroupName="default", DBSubnetGroupDescription="-", SubnetIds=subnets)
    name = instance_identifier(CLUSTER, "main")
    rds.create_db_instance(
        DBInstanceIdentifier=name, Engine="postgres", DBInstanceClass="db.t4g.micro", AllocatedStorage=20
    )
    rds.delete_db_instance(DBInstanceIdentifier=name, FinalDBSnapshotIdentifier=f"{name}-final-1")
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    store.write("shop", ON_RDS)

    down.run(["--yes"])

    assert store.read("shop") == ON_RDS


def test_up_knows_of_a_database_whose_snapshots_it_may_not_list(operator, store, monkeypatch):
    monkeypatch.setattr(readiness, "wait_for_nodes", lambda *_: None)
    publish(operator)
    store.write("shop", ON_RDS)
    operator.cloud.faults.add(Fault("error", "rds:*", code="AccessDenied", message="no", status=403))

    with pytest.raises(Failed, match="stack shop has its data in database main"):
        up.run(["--yes"])
    assert store.read("shop") == ON_RDS and not operator.pulumi_calls()

    up.run(["--yes", "--allow=leave-database"])
    assert [entry.state for entry in store.read("shop").data] == [State.LEFT]


def test_up_names_the_stack_whose_database_it_would_delete(operator, store, capsys):
    publish(operator)
    store.write("shop", ON_RDS)
    instance = resource("aws:rds/instance:Instance", "main")
    instance["inputs"] = {"identifier": instance_identifier(CLUSTER, "main")}
    operator.set_state(instance, operator.create_table(CLUSTER), cluster=CLUSTER, region="us-east-1")
    step = {"op": "delete", "urn": instance["urn"], "oldState": instance}
    Path("preview.json").write_text(json.dumps({"steps": [step]}))

    with pytest.raises(Failed, match="--allow delete-database"):
        up.run(["--yes"])

    assert "stack shop still has its data in database main" in capsys.readouterr().out
