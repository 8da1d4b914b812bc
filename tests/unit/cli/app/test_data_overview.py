"""`quorate data` claims only the protection and the backups that it has seen."""

from datetime import UTC, datetime
from types import SimpleNamespace

import boto3
import pytest
from botocore.stub import Stubber

from quorate.client.data_records.store import RecordStore
from quorate.cluster.volumes.operator_ebs import OperatorEbs
from quorate.contract.durable_volumes import VOLUMES_ITEM, DurableVolume, VolumeRegistry
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.contract.volume_options import VolumeOptions
from quorate.swarm.data.record import Copy, Data, DataRecord, Storage, Switch, User, database

LIST = "list_recovery_points_by_resource"


def test_the_list_has_each_volume_its_completed_backup_and_the_copies(shop, monkeypatch):
    shop.write({})
    assert shop.succeed("data").stdout == "shop has no database or volume\n"
    rows = Data(Storage.DURABLE, "shop_rows", (User("shop_db", path="/var/lib/postgresql"),))
    dumps = Data(Storage.PINNED, "shop_dumps", (User("shop_db", path="/dumps"),))
    files = Data(Storage.SHARED, "shop_files", (User("shop_web"),))
    copy = Copy("1", 60, "an import", (files,), is_whole=False)
    data = (database("shop_db", ""), rows, dumps, files)
    record = DataRecord(data, copies=(copy,), switch=Switch("2", copy, "", starts=True))
    RecordStore(shop.table.session, "memory").write("shop", record)
    registry = VolumeRegistry(1, (DurableVolume("key", "shop_rows", "use1-az1", VolumeOptions(10)),))
    shop.table.write(VOLUMES_ITEM, document=registry.to_json())
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    states = enumerate(("completed", "completed", "pending"), 1)
    snapshots = [SimpleNamespace(started=time, state=state, tags={}) for time, state in states]
    monkeypatch.setattr(OperatorEbs, "snapshots_of", lambda *_: snapshots)

    lines = [" ".join(line.split()) for line in shop.succeed("data").stdout.splitlines()]

    assert lines[1:5] == [
        "db database volume rows node loss 1970-01-01T00:00:02Z",
        "rows volume EBS in use1-az1 node loss 1970-01-01T00:00:02Z",
        "dumps volume a node's disk restarts none",
        "files volume EFS zone loss none",
    ]
    assert "1 1970-01-01T00:01:00Z files incomplete: an import" in lines
    assert lines[-1].endswith("quorate data restore 2")


@pytest.fixture
def backup(shop, monkeypatch):
    """Give the stack a volume on EFS. The stub checks calls and responses against botocore's model."""
    shop.write({})
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.efs.us-east-1.amazonaws.com")
    session = shop.table.session
    record = DataRecord((Data(Storage.SHARED, "shop_files", (User("shop_web"),)),))
    RecordStore(session, "memory").write("shop", record)
    keys = {"aws_access_key_id": "test", "aws_secret_access_key": "test"}
    client = boto3.client("backup", "us-east-1", endpoint_url="http://127.0.0.1:1", **keys)
    other = session.client
    monkeypatch.setattr(session, "client", lambda name, **_: client if name == "backup" else other(name))
    with Stubber(client) as stubber:
        yield stubber


def points(**times):
    return [
        {"Status": status, "CreationDate": datetime.fromtimestamp(time, UTC)}
        for status, time in times.items()
    ]


def test_efs_shows_the_newest_complete_recovery_point_of_any_page(shop, backup):
    request = {"ResourceArn": "arn:aws:elasticfilesystem:us-east-1:123456789012:file-system/fs-1"}
    backup.add_response(LIST, {"RecoveryPoints": points(COMPLETED=1, PARTIAL=3), "NextToken": "2"}, request)
    backup.add_response(LIST, {"RecoveryPoints": points(COMPLETED=2, CREATING=4)})

    (row,) = shop.succeed("data", "--json").document["data"]

    assert (row["latest_backup"], row["note"]) == ("1970-01-01T00:00:02Z", "")


@pytest.mark.parametrize(
    ("code", "shown", "names_policy"),
    [
        ("ResourceNotFoundException", "none", False),
        ("AccessDeniedException", "unknown", True),
        ("ServiceUnavailableException", "unknown", False),
    ],
)
def test_an_unreadable_efs_backup_is_not_reported_as_missing(shop, backup, code, shown, names_policy):
    backup.add_client_error(LIST, code)

    (row,) = shop.succeed("data", "--json").document["data"]

    assert row["latest_backup"] == shown
    assert ("operatorPolicy" in row["note"]) == names_policy
