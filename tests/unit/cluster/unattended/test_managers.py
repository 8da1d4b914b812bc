"""The order of the managers, and the recovery from a successor that failed during an earlier run."""

import time
from dataclasses import replace
from datetime import UTC, datetime
from unittest.mock import Mock

import pytest

from quorate.cluster.pools.group import PoolInstance
from quorate.cluster.unattended import managers as module
from quorate.cluster.unattended.outcome import NewNodeFailed
from quorate.contract.forecasts import DrainForecast, ServiceForecast
from quorate.contract.reports import Report, ReportedManager, ReportedWarning
from quorate.contract.requests import Request, RollProgress, StewardAnswer
from quorate.errors import Failed

from ..pools.simulated_pool import NEW, OLD

REQUEST = Request("r", "replace", unattended=True)
REJECTED = {"notes": ("i-new is not promoted",), "note_codes": ("successor-rejected",)}


@pytest.fixture(autouse=True)
def submit(monkeypatch):
    submit = Mock(side_effect=lambda _table, request: (request, False))
    monkeypatch.setattr(module, "submit", submit)
    monkeypatch.setattr(module, "follow", lambda *_: StewardAnswer("r", "done"))
    monkeypatch.setattr(module, "explained", lambda _table, answer, **_: answer)
    monkeypatch.setattr(module, "image_engine", lambda *_: "26.1.5")
    return submit


def managers(instances, last_code="", **reported):
    """The voters are i-a, which leads, and i-b. `instances` has the staying instance of each slot."""
    voters = tuple(ReportedManager(name, "", "", True, f"i-{name}") for name in "ab")
    report = Report(time.time(), "", "a", 1, 1, "", managers=voters, **reported)
    answer = StewardAnswer("r", "failed", code=last_code, roll=RollProgress(current="i-b"))
    table = Mock(report=lambda: report, request=lambda: REQUEST, answer=lambda: answer)
    hosts = [PoolInstance(name, "", "", datetime.now(UTC), launch) for name, launch in instances.items()]
    slots = [Mock(instances=Mock(return_value=(host,)), next_launch=lambda: NEW) for host in hosts]
    return module.Managers(table, slots, REQUEST, Mock())


def test_the_leader_is_the_last_voter_and_a_kept_manager_is_still_due():
    kept = (ReportedWarning("manager-kept", "i-kept", ""),)
    assert managers({"i-a": OLD, "i-b": OLD}, warnings=kept).due() == ["i-b", "i-a", "i-kept"]
    assert managers({"i-a": OLD, "i-b": replace(OLD, image="ami-bad")}).due(["ami-bad"]) == ["i-b"]


def test_a_manager_with_a_running_job_has_to_wait(monkeypatch):
    found = DrainForecast("", services=(ServiceForecast("report", 1, "waits"),))
    monkeypatch.setattr(module, "forecast", lambda *_: found)
    assert managers({"i-a": OLD}).obstacle("i-a").transient


@pytest.mark.parametrize("code", ["launch-failed", "node-unhealthy", "task-failed", "cancelled"])
def test_only_a_failure_of_the_successor_counts_against_its_image(monkeypatch, code):
    monkeypatch.setattr(module, "follow", lambda *_: StewardAnswer("r", "failed", code=code))
    with pytest.raises(Failed) as failure:
        managers({"i-a": OLD}).replace("i-a")
    assert (failure.type is NewNodeFailed) == (code in {"launch-failed", "node-unhealthy"})


@pytest.mark.parametrize("failure", [REJECTED, {"last_code": "launch-failed"}, {}])
def test_a_successor_with_a_withdrawn_image_is_replaced_only_if_it_failed(submit, failure):
    assert managers({"i-a": OLD, "i-new": OLD}, **failure).replace_failed_successor() == bool(failure)
    assert [call.args[1].nodes for call in submit.call_args_list] == [("i-new",)] * bool(failure)


def test_a_failed_successor_with_the_published_image_calls_for_a_rollback():
    with pytest.raises(NewNodeFailed):
        managers({"i-new": NEW}, **REJECTED).replace_failed_successor()
    with pytest.raises(NewNodeFailed):
        managers({"i-new": NEW}, "launch-failed").require_no_failed_launch()


@pytest.mark.parametrize(("count", "attached"), [(1, True), (2, True), (1, False)])
def test_a_listener_with_a_single_attached_manager_gets_a_warning(count, attached):
    found = managers({"i-a": OLD, "i-b": OLD})
    found.table.plan().listeners = [Mock(groups=[slot.name for slot in found.slots[:count]])]
    found.table.plan().attach_managers = attached
    found.warn_of_downtime()
    assert found.say.called == (count == 1 and attached)
