"""From a journal through the lab's cloud to log streams and `quorate cluster events`."""

import json
import time
from dataclasses import replace
from types import SimpleNamespace
from uuid import uuid4

import pytest

from quorate.agent.journal import Journal
from quorate.agent.shipping.shipper import Shipper
from quorate.cli.cluster import events as command
from quorate.client import waiting
from quorate.contract.events import EVENTS_PREFIX, Event, EventKind
from quorate.contract.user_data import UNSET
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import ConditionFailed
from quorate.swarm.cloud.event_table import EventTable
from quorate_lab.clients import REGION, OperatorClients
from quorate_lab.cloud import Cloud


@pytest.fixture(scope="module")
def account():
    with Cloud() as cloud, pytest.MonkeyPatch.context() as patch:
        patch.setenv("AWS_ENDPOINT_URL", cloud.endpoint)
        patch.setenv("AWS_ACCESS_KEY_ID", "test")
        patch.setenv("AWS_SECRET_ACCESS_KEY", "test")
        patch.setenv("AWS_EC2_METADATA_DISABLED", "true")
        yield OperatorClients(cloud.endpoint)


@pytest.fixture
def table(account):
    account.client("dynamodb").create_table(
        TableName="shop",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )
    yield EventTable(Aws(REGION), "shop")
    account.client("dynamodb").delete_table(TableName="shop")


@pytest.fixture
def show(capsys):
    def run(*arguments):
        assert command.run(["--cluster=shop", f"--region={REGION}", *arguments]) == 0
        return capsys.readouterr()

    return run


def event(subject, kind="leader", age=0):
    return Event(uuid4().hex, time.time() - age, kind, "lead", subject, "elected", "text")


def subjects(output):
    return [entry["subject"] for entry in json.loads(output.out)["events"]]


def test_agent_logs_and_events_are_sent_to_cloudwatch_without_secrets(account, table, show):
    account.client("logs").create_log_group(logGroupName="agents")
    journal = Journal("join")
    shipper = Shipper(journal, account.endpoint)
    shipper.start(SimpleNamespace(region=REGION, table="shop", manages=True, agent_log_group="agents"), "i-1")
    secrets = "SWMTKN-1-abc-hunter2 SWMKEY-1-a+/hunter2 https://me:hunter2@example.com"

    journal.error(f"refused\n{secrets}", detail=secrets)
    journal.info("é" * 9000)
    journal.event(EventKind.BACKUP, "fail", "backup", "upload", f"\x1b[2J{secrets}")
    shipper.flush(60)

    stored = account.client("logs").get_log_events(logGroupName="agents", logStreamName="i-1/join")
    first, long = (line["message"] for line in stored["events"])
    output = show()
    assert first.startswith("ERROR refused [redacted]") and len(long.encode()) <= 8000
    assert "[upload]" in output.out and "\x1b" not in output.out
    assert "hunter2" not in first + output.out + output.err


def test_a_worker_without_an_agent_log_group_sends_no_logs_to_cloudwatch():
    journal = Journal("join")
    Shipper(journal, "").start(SimpleNamespace(region=REGION, manages=False, agent_log_group=UNSET), "i-1")
    assert (journal.on_line, journal.on_event) == (None, None)


def test_the_event_history_has_a_size_limit_per_kind_and_can_be_filtered_by_time(table, show):
    assert "pulumi up" in show().out
    table.append([event("old", age=7200), *(event(str(number), "scaling") for number in range(3000))])

    old, *kept = subjects(show("--json"))

    assert (old, kept[-1]) == ("old", "2999") and 300 < len(kept) < 1000
    assert subjects(show("--json", "--since=1h")) == kept


def test_concurrent_and_repeated_writes_store_each_event_once(table, show, monkeypatch):
    mine, aws = event("mine"), Aws(REGION)
    read = aws.get_item
    monkeypatch.setattr(aws, "get_item", lambda *key: (read(*key), table.append([event("other")]))[0])
    for _ in ("missing item", "existing item"):
        with pytest.raises(ConditionFailed):
            EventTable(aws, "shop").append([mine])

    table.append([mine])
    table.append([mine])

    assert subjects(show("--json")) == ["mine", "other", "other"]


def test_a_corrupt_event_history_item_is_skipped_and_then_rewritten(account, table, show):
    item = {"id": {"S": f"{EVENTS_PREFIX}drain"}, "document": {"S": "{"}}
    account.client("dynamodb").put_item(TableName="shop", Item=item)
    table.append([event("a")])

    output = show("--json")
    assert subjects(output) == ["a"] and "drain" in output.err

    table.append([event("b", "drain")])
    assert subjects(show("--json")) == ["a", "b"]


def test_following_events_prints_each_event_once_even_if_it_is_stored_late(table, show, capsys, monkeypatch):
    first = event("first")
    table.append([first])
    pending = [[], [replace(first, id="late", at=first.at - 60)]]

    def sleep(_):
        if not pending:
            raise KeyboardInterrupt
        table.append(pending.pop())

    monkeypatch.setattr(waiting, "time", SimpleNamespace(sleep=sleep, monotonic=time.monotonic))
    with pytest.raises(KeyboardInterrupt):
        show("--follow", "--json")

    lines = map(json.loads, capsys.readouterr().out.splitlines())
    assert [(line["schema"], line["id"]) for line in lines] == [(1, first.id), (1, "late")]
