"""`quorate cluster restore` requests a restore only with consent."""

from unittest.mock import Mock

import pytest

from quorate.cli.cluster import restore
from quorate.contract.restore import RestoreFailed
from quorate.operations.cluster.restore import client, run

from ...operations.cluster.restore.outage_region import HEALTHY, OutageRegion

ARGUMENTS = ["latest", "--from=old-bucket", "--source-is-down"]


class Submitted(Exception):
    """Ends the command at its first write."""


@pytest.fixture(autouse=True)
def _restorable_cluster(monkeypatch):
    region = OutageRegion("new")
    store = region.store("old-bucket")
    store.manifest("latest").configure_mock(at=0, counts={}, restarted_services=())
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
