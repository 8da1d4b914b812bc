"""`quorate data` claims only the protection and the backups that it has seen."""

from types import SimpleNamespace

from quorate.contract.durable_volumes import VOLUMES_ITEM, DurableVolume, VolumeRegistry
from quorate.contract.volume_options import VolumeOptions
from quorate.operations.cluster.volumes.operator_ebs import OperatorEbs
from quorate.operations.data.store import RecordStore
from quorate.swarm.data.record import Copy, Data, DataRecord, Storage, Switch, User, database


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
    states = enumerate(("completed", "completed", "pending"), 1)
    snapshots = [SimpleNamespace(started=time, state=state, tags={}) for time, state in states]
    monkeypatch.setattr(OperatorEbs, "snapshots_of", lambda *_: snapshots)

    lines = [" ".join(line.split()) for line in shop.succeed("data").stdout.splitlines()]

    assert lines[1:5] == [
        "db database volume rows node loss 1970-01-01T00:00:02Z",
        "rows volume EBS in use1-az1 node loss 1970-01-01T00:00:02Z",
        "dumps volume a node's disk restarts none",
        "files volume EFS zone loss unknown",
    ]
    assert "1 1970-01-01T00:01:00Z files incomplete: an import" in lines
    assert lines[-1].endswith("quorate data restore 2")
