"""`quorate cluster restore` requests a restore only with consent."""

from unittest.mock import Mock

import pytest

from quorate.cli.cluster import restore
from quorate.contract.restore import UNREADABLE, RecordedData, RestoreFailed
from quorate.errors import Unknown
from quorate.operations.cluster.restore import client, run
from quorate.operations.data.store import NotPermitted, Unreadable
from quorate.swarm.data.record import Copy, DataRecord, database

from ...operations.cluster.restore.outage_region import HEALTHY, OutageRegion

ARGUMENTS = ["latest", "--from=old-bucket", "--source-is-down"]
RECORD = DataRecord((database("shop_db", "db2/id/digest"),))


class Submitted(Exception):
    """Ends the command at its first write."""


@pytest.fixture(autouse=True)
def _restorable_cluster(monkeypatch):
    region = OutageRegion("new")
    store = region.store("old-bucket")
    store.manifest("latest").configure_mock(at=0, counts={}, restarted_services=(), services=["shop_db"])
    region.store, region.restore_request = lambda _: store, lambda: None
    region.node_list = lambda: None
    monkeypatch.setattr(restore.common, "target", lambda _: ())
    monkeypatch.setattr(client, "RestoreClient", lambda: region)
    monkeypatch.setattr(run, "submit", Mock(side_effect=Submitted))


@pytest.mark.parametrize(("is_terminal", "answer"), [(True, "n"), (False, "y")])
def test_an_unconfirmed_restore_is_not_requested(monkeypatch, is_terminal, answer):
    monkeypatch.setattr("sys.stdin", Mock(isatty=lambda: is_terminal, readline=lambda: answer))
    with pytest.raises(RestoreFailed) as raised:
        restore.run(ARGUMENTS)
    assert raised.value.code == "not-confirmed"


def test_yes_requests_a_restore_unless_it_is_a_check():
    assert restore.run([*ARGUMENTS, "--yes", "--check"]) == 0
    with pytest.raises(Submitted):
        restore.run([*ARGUMENTS, "--yes"])


def test_yes_does_not_declare_the_source_down():
    with pytest.raises(RestoreFailed) as raised:
        restore.run(["latest", "--from=old-bucket", "--yes"])
    assert raised.value.code == "source-unknown"


def test_each_running_worker_of_the_source_must_be_given_up_by_name():
    workers = ["i-first", "i-second"]
    for worker in workers:
        client.RestoreClient().add(worker, "old-worker-general", HEALTHY)
    first, second = (f"--give-up={worker}" for worker in workers)
    with pytest.raises(RestoreFailed) as raised:
        restore.run([*ARGUMENTS, "--yes", first])
    assert raised.value.code == "workers-remain"
    with pytest.raises(Submitted):
        restore.run([*ARGUMENTS, "--yes", first, second])


def submitted_data(records, *options):
    """`records` has each cluster's record of the stack `shop`, or the error that reading it raises."""

    def store(cluster, _region):
        record = records.get(cluster)
        if isinstance(record, Exception) and not isinstance(record, Unreadable):
            return Mock(listing=Mock(side_effect=record))
        return Mock(listing=lambda: {"removed": RECORD} | ({"shop": record} if record else {}))

    client.RestoreClient().records = store
    with pytest.raises(Submitted):
        restore.run([*ARGUMENTS, "--yes", *options])
    return run.submit.call_args.args[-1]


@pytest.mark.parametrize("records", [{"old": RECORD}, {"old": DataRecord(()), "new": RECORD}])
def test_the_request_has_the_clusters_own_record_or_else_the_sources(records):
    assert submitted_data(records) == RecordedData({"shop": RECORD.to_json()})
    assert submitted_data(records, "--skip-data-check") == RecordedData()


@pytest.mark.parametrize(
    ("result", "data", "warning"),
    [
        (Unreadable("damaged"), RecordedData({"shop": UNREADABLE}), "will be held"),
        (Unknown("no response"), RecordedData(is_complete=False), "--skip-data-check"),
        (NotPermitted("denied"), RecordedData(is_complete=False), "recoveryPolicy"),
        (DataRecord(RECORD.data * 3000), RecordedData({"shop": UNREADABLE}), "does not fit"),
    ],
)
def test_a_record_that_cannot_be_used_warns_and_does_not_block_a_restore(capsys, result, data, warning):
    assert submitted_data({"old": result}) == data
    assert warning in capsys.readouterr().err


def test_kept_copies_do_not_displace_a_record_from_the_request():
    copies = (Copy("20270102-041500", 0, "before the copy from shop", RECORD.data * 4),) * 365

    data = submitted_data({"old": DataRecord(RECORD.data, copies=copies)})

    assert data == RecordedData({"shop": RECORD.to_json()})
