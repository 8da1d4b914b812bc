"""A playbook task against a table in moto, with a scripted steward."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator
from threading import Thread
from typing import Any
from unittest.mock import Mock

import boto3
import pytest
from moto import mock_aws

from quorate.client import follow_request
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks.playbook_task import run_task
from quorate.contract.reports import Report
from quorate.contract.requests import Request, StewardAnswer
from quorate.errors import Unknown

CLUSTER, REGION = "quorate-prod", "eu-central-1"
EVENT = {"at": "2026-12-21T03:47:50Z", "about": "ip-1", "text": "it is drained and empty"}
ANSWER = {
    "schema": 1,
    "state": "done",
    "until": 0,
    "nodes": ["n1"],
    "reason": "",
    "events": [EVENT],
    "epoch": 1,
}
FORECAST = {"schema": 1, "refused": "", "services": [], "unplaced": {}, "left_out": 0}


class Boto3Table:
    """The cluster's table, accessed directly through boto3."""

    def __init__(self) -> None:
        self.client: Any = boto3.client("dynamodb", region_name=REGION)
        self.client.create_table(
            TableName=CLUSTER,
            BillingMode="PAY_PER_REQUEST",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        )

    def documents(self) -> dict[str, dict[str, Any]]:
        items = self.client.scan(TableName=CLUSTER)["Items"]
        return {item["id"]["S"]: json.loads(item["document"]["S"]) for item in items}

    def answer(self, request_item: str, item: str, document: dict[str, Any]) -> None:
        """Wait until `request_item` exists, and write its response to `item`."""
        while request_item not in (found := self.documents()):
            time.sleep(0.01)  # otherwise the task's thread barely gets to run
        text = json.dumps({**document, "request": found[request_item]["id"]})
        self.client.put_item(TableName=CLUSTER, Item={"id": {"S": item}, "document": {"S": text}})


@pytest.fixture
def table(monkeypatch: pytest.MonkeyPatch) -> Iterator[Boto3Table]:
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.setenv(name, "testing")
    with mock_aws():
        yield Boto3Table()


def run(say: Callable[[str], None] = print, **options: Any) -> dict[str, Any]:
    return run_task("drain", nodes=["ip-1"], cluster=CLUSTER, region=REGION, say=say, **options)


@pytest.mark.parametrize("changed", [True, False])
def test_an_ansible_task_reports_a_change_only_if_the_steward_does(table: Boto3Table, changed: bool) -> None:
    steward = Thread(
        target=table.answer, args=("request#change", "answer#change", {**ANSWER, "changed": changed})
    )
    steward.start()
    lines: list[str] = []
    result = run(lines.append)
    steward.join()
    assert (result["changed"], result["msg"]) == (changed, "drain of ip-1: done")
    assert lines == ["2026-12-21T03:47:50Z  ip-1  it is drained and empty"]
    assert (result["failed"], result["exit_code"]) == (False, 0)


@pytest.mark.parametrize(("refused", "changes"), [("", ["ip-1"]), ("", []), ("it is down", ["ip-1"])])
def test_an_ansible_task_in_check_mode_writes_only_a_dry_run_request_to_the_table(
    table: Boto3Table, refused: str, changes: list[str]
) -> None:
    forecast = {**FORECAST, "refused": refused, "changes": changes}
    steward = Thread(target=table.answer, args=("request#check", "answer#check", forecast))
    steward.start()
    result = run(check=True)
    steward.join()
    assert table.documents().keys() == {"request#check", "answer#check"}
    assert result["changed"] is (bool(changes) and not refused)
    assert (result["failed"], result["exit_code"]) == ((True, 1) if refused else (False, 0))


def test_an_ansible_task_reports_a_missing_cluster_in_one_line_with_exit_code_3() -> None:
    with mock_aws():
        result = run()
    assert (result["failed"], result["exit_code"]) == (True, 3)
    assert CLUSTER in result["msg"] and REGION in result["msg"]


def test_a_dry_run_request_that_the_steward_does_not_answer_is_withdrawn(table, monkeypatch):
    monkeypatch.setattr(follow_request, "ACCEPT_SECONDS", 0.0)
    assert run(check=True)["exit_code"] == 3
    assert table.documents() == {}


def test_an_interrupted_dry_run_withdraws_its_request_to_the_steward(table, monkeypatch):
    monkeypatch.setattr(RequestTable, "forecast", Mock(side_effect=KeyboardInterrupt))
    with pytest.raises(KeyboardInterrupt):
        run(check=True)
    assert table.documents() == {}


def test_a_drain_command_fails_if_the_leader_leaves_it_open_past_its_timeout(table, monkeypatch):
    monkeypatch.setattr(follow_request, "ACCEPT_SECONDS", 0.0)
    monkeypatch.setattr(RequestTable, "answer", lambda _: StewardAnswer("r", until=1.0))
    with pytest.raises(Unknown, match="the leader has not closed it"):
        follow_request.follow(RequestTable(CLUSTER, REGION), Request("r", "drain"), print)


@pytest.mark.parametrize(
    ("kind", "options", "missing"),
    [
        ("scale", {"pool": "batch"}, "`size`"),
        ("scale", {"pool": "batch", "size": False}, "`size`"),
        ("scale", {"size": 0}, "`pool`"),
        ("roll", {}, "`pool`"),
        ("drain", {}, "`nodes`"),
        ("undrain", {}, "`nodes`"),
    ],
)
def test_an_ansible_task_without_a_required_option_changes_nothing(table, kind, options, missing):
    result = run_task(kind, cluster=CLUSTER, region=REGION, say=print, **options)
    assert (result["exit_code"], result["changed"]) == (2, False)
    assert missing in result["msg"]
    assert table.documents() == {}


def report_agent(table: Boto3Table, version: str) -> None:
    report = Report(time.time(), "swarm", "ip-0", 1, 1, "none", agent=version)
    table.client.put_item(
        TableName=CLUSTER, Item={"id": {"S": "report"}, "document": {"S": report.to_json()}}
    )


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize(
    "kind", ["drain", "level", "scale", "roll", "roll-managers", "replace", "upgrade", "pin"]
)
def test_a_task_changes_nothing_in_a_cluster_with_an_unsupported_agent(table, kind, check):
    report_agent(table, "0.7.0")
    options = {"nodes": ["ip-1"], "pool": "batch", "size": 1, "check": check}
    result = run_task(kind, cluster=CLUSTER, region=REGION, say=print, **options)
    assert (result["exit_code"], result["code"], result["changed"]) == (1, "old-agent", False)
    assert "ip-0 (0.7.0)" in result["msg"]
    assert table.documents().keys() == {"report"}


@pytest.mark.parametrize(("kind", "version"), [("undrain", "0.7.0"), ("drain", "0.8.0")])
def test_an_undrain_works_with_any_agent_and_a_drain_with_the_previous_release(table, kind, version):
    report_agent(table, version)
    steward = Thread(target=table.answer, args=("request#change", "answer#change", ANSWER), daemon=True)
    steward.start()
    result = run_task(kind, nodes=["ip-1"], cluster=CLUSTER, region=REGION, say=print)
    assert result["msg"] == f"{kind} of ip-1: done"


@pytest.mark.parametrize("name", ["most", "surge", "bake_seconds", "hold_seconds", "seconds"])
@pytest.mark.parametrize("value", [-1, True, float("nan")])
def test_an_ansible_task_refuses_an_invalid_amount_before_any_request(table, name, value):
    result = run_task("roll", pool="general", cluster=CLUSTER, region=REGION, say=print, **{name: value})
    assert (result["exit_code"], table.documents()) == (2, {})
    assert result["msg"].startswith(f"invalid `{name}` {value}")
