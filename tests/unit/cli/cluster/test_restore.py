"""`quorate cluster restore` requests a restore only with consent."""

import re
from unittest.mock import Mock

import pytest

from quorate.cli.cluster import restore
from quorate.client.data_records.store import NotPermitted, Unreadable
from quorate.cluster.restore import check, client, run
from quorate.contract.restore import UNREADABLE, RecordedData, RestoreFailed
from quorate.errors import Unknown
from quorate.swarm.data.record import Copy, DataRecord, database
from quorate.swarm.state.fencing import Survivors

from ...cluster.restore.outage_region import HEALTHY, OutageRegion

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


def test_the_preview_does_not_promise_to_restart_a_service_that_is_pinned_to_a_lost_node(capsys):
    region = client.RestoreClient()
    manifest = region.store("old-bucket").manifest("latest")
    manifest.configure_mock(id="backup", engine_version="26", restarted_services=("db", "web"))
    manifest.pins = {"db": "i-old", "finished": "i-old"}

    assert restore.run([*ARGUMENTS, "--check"]) == 0

    text = capsys.readouterr().out
    assert re.search("^Will restart +web\nWill stay stopped +db$", text, re.MULTILINE), text
    assert "`quorate cluster unpin db`" in text and "finished" not in text


@pytest.mark.parametrize(
    ("state", "given_up", "stopped"),
    [("running", (), {}), ("running", ("i-1",), {"db": "i-1"}), ("stopped", (), {"db": "i-1"})],
)
def test_a_pinned_service_restarts_only_on_a_worker_that_rejoins(monkeypatch, state, given_up, stopped):
    region = client.RestoreClient()
    region.store("old-bucket").manifest("latest").configure_mock(
        restarted_services=["db"], pins={"db": "i-1"}
    )
    monkeypatch.setattr(check, "_check_instances", lambda *_: (Survivors({}, {"i-1": state}, ()), ()))
    monkeypatch.setattr(check, "_check_images", lambda *_: ())

    preview = check.check_restore(region, check.RestoreOptions("latest", "old-bucket", given_up))

    assert preview.stopped == stopped and "unpin" not in str(preview.warnings)


@pytest.mark.parametrize(
    ("state", "options", "is_skipped"),
    [("running", (), False), ("running", ("--give-up=i-1",), True), ("stopped", (), True)],
)
def test_the_preview_says_that_a_skipped_workers_services_are_held(
    monkeypatch, capsys, state, options, is_skipped
):
    monkeypatch.setattr(check, "_check_instances", lambda *_: (Survivors({}, {"i-1": state}, ()), ()))
    monkeypatch.setattr(check, "_check_images", lambda *_: ())

    assert restore.run([*ARGUMENTS, "--check", *options]) == 0

    assert bool(re.search("^Will hold +.* i-1", capsys.readouterr().out, re.MULTILINE)) == is_skipped


def test_the_preview_of_an_older_backup_says_that_its_pins_are_unknown(capsys):
    client.RestoreClient().store("old-bucket").manifest("latest").pins = None
    assert restore.run([*ARGUMENTS, "--check"]) == 0
    assert "does not list pins" in capsys.readouterr().out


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
