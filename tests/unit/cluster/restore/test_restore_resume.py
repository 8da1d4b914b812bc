"""A request left by an interrupted `cluster restore` proves nothing about the cluster today."""

import time
from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.cli.cluster import restore
from quorate.cluster.restore import client as clients
from quorate.cluster.restore import run
from quorate.contract.reports import Report, ReportedManager
from quorate.contract.requests import StewardAnswer
from quorate.contract.restore import Phase, RecordedData, RestoreFailed, RestoreProgress, RestoreRequest
from quorate.swarm.retry import Deadline
from quorate.swarm.state.fencing import Survivors

WEEK = 7 * 86_400
REBALANCE = run.RestoreFollower._rebalance


def report(age, **changes):
    managers = tuple(ReportedManager(f"m{n}", "", "", True) for n in range(3))
    return replace(Report(time.time() - age, "swarm", "m0", 1, 3, "zone", {"az": 3}, managers), **changes)


@pytest.fixture
def client(monkeypatch):
    """The restoring manager still runs, and the request was never closed."""
    client = Mock(cluster="shop", groups=lambda _: [], claim=lambda: None)
    client.node_reports.return_value = {}
    client.store().manifest.return_value = Mock(cluster="shop", region=client.session.region_name, nodes=())
    client.restore_request.return_value = RestoreRequest("old", time.time() - WEEK, backup="last-week")
    client.progress.return_value = RestoreProgress("old", "a", "i-1", Phase.DONE, "swarm")
    client.survivors.return_value = Survivors({"i-1": "running"}, {}, ())
    monkeypatch.setattr(restore.common, "target", lambda _: ())
    monkeypatch.setattr(clients, "RestoreClient", lambda: client)
    monkeypatch.setattr(run.RestoreFollower, "_rebalance", lambda _: "")
    return client


@pytest.mark.parametrize(
    ("finished_ago", "age", "writable"),
    [(None, 3600, None), (WEEK, 3600, True), (WEEK, 5, True), (900, 300, True), (900, 5, False)],
    ids=["older-agent", "quorum-lost", "healthy", "quorum-lost-soon-after", "frozen"],
)
def test_an_obsolete_restore_request_is_not_resumed(client, finished_ago, age, writable):
    finished_at = time.time() - finished_ago if finished_ago else 0.0
    client.progress.return_value = replace(client.progress(), finished_at=finished_at)
    client.report.return_value = report(age, writable=writable)
    with pytest.raises(RestoreFailed) as raised:
        restore.run(["latest", "--yes", "--timeout=1s"])
    assert raised.value.code == "managers-remain"


@pytest.mark.parametrize("change", [{}, {"at": 2e9, "writable": False}], ids=["old", "frozen"])
def test_an_old_or_frozen_status_report_does_not_prove_that_a_restore_succeeded(client, change):
    first = report(5)
    client.report.side_effect = [first, replace(first, **change)]
    with pytest.raises(RestoreFailed) as raised:
        run.RestoreFollower(client, client.restore_request(), Deadline(0), Mock()).run()
    assert raised.value.code == "timed-out"


def test_a_just_finished_restore_is_resumed_and_closed_after_a_new_status_report(client):
    client.progress.return_value = replace(client.progress(), finished_at=time.time() - 60)
    earlier, later = report(5), report(0)
    client.report.side_effect = [earlier, earlier, later, later]
    assert restore.run(["latest", "--yes"]) == 0
    client.close_restore.assert_called_once()


@pytest.mark.parametrize(
    ("held", "options", "text"),
    [
        (("shop_db",), [], "these services are held: shop_db"),
        (None, ["--skip-data-check"], "too old to hold services"),
    ],
)
def test_a_resumed_restore_reports_whether_the_manager_has_held_services(client, capsys, held, options, text):
    client.restore_request.return_value = replace(client.restore_request(), data=RecordedData({"shop": "{}"}))
    client.progress.return_value = replace(client.progress(), finished_at=time.time(), held=held)
    client.report.side_effect = [report(5), report(4), report(1), report(0)]
    assert restore.run(["latest", "--yes", *options]) == 0
    assert text in capsys.readouterr().out


def test_a_restore_that_could_not_hold_services_is_finished_but_fails(client):
    client.restore_request.return_value = replace(client.restore_request(), data=RecordedData({"shop": "{}"}))
    client.progress.return_value = replace(client.progress(), finished_at=time.time(), held=None)
    client.report.side_effect = [report(5), report(4), report(1), report(0)]
    with pytest.raises(RestoreFailed, match=r"restored swarm .*`quorate deploy`") as raised:
        restore.run(["latest", "--yes"])
    assert raised.value.code == "data-unchecked"
    client.close_restore.assert_called_once()


def test_a_rebalance_that_gives_up_is_only_a_warning_of_a_restore(client, monkeypatch, capsys):
    failure = StewardAnswer("r", "failed", code="unbalanced", reason="gave up on web")
    monkeypatch.setattr(run.RestoreFollower, "_rebalance", REBALANCE)
    monkeypatch.setattr(run.follow_request, "submit", lambda _, request: (request, False))
    monkeypatch.setattr(run.follow_request, "follow", lambda *_: failure)
    client.progress.return_value = replace(client.progress(), finished_at=time.time())
    client.report.side_effect = [report(5), report(4), report(1), report(0)]
    assert restore.run(["latest", "--yes"]) == 0
    assert "warning: services were not rebalanced: gave up on web" in capsys.readouterr().out
