"""The leader's scaling report reaches `status` and `scaling --record` through a table in moto."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import boto3
import pytest
from moto import mock_aws

from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Leadership
from quorate.agent.steward.autoscale.scaling_report import DecisionLog, ScalingReporter
from quorate.cli.cluster import main as cluster_command
from quorate.cluster.record_scaling import ScalingRecorder
from quorate.contract.reports import Report
from quorate.contract.scaling_reports import ScaledPool, ScaledService, ScalingReport
from quorate.errors import Unknown, UsageError
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.state.snapshot import Node

CLUSTER, REGION = "quorate-test", "us-east-1"
WEB = ScaledService(
    "web", 4, 3, "cpu is 61% of a target of 60% on 3 tasks: within 10%", {"max": "9"}, {"cpu": 1.83}
)
POOL = ScaledPool("general", 2, 3, 2, 6, "one more is on its way")


class FakeLeader:
    """A real reporter on a virtual clock. While `cut` is set, its engine commits nothing."""

    def __init__(self, name: str = "n1") -> None:
        self.now, self.late, self.cut, self.proofs = 0.0, 0.0, False, 0
        self.table = CoordinationTable(Aws(REGION), CLUSTER)
        engine: Any = self
        self.log = DecisionLog(Journal("test", quiet=True), lambda: time.time() - self.late)
        self.reporter = ScalingReporter(
            Leadership(engine, self.table, self.log.journal), self.log, lambda: self.now
        )
        node = Node(name, "10.0.0.1", hostname=f"host-{name}")
        self.snapshot: Any = SimpleNamespace(node_id=name, own_node=node, nodes=(node,))

    def prove_leadership(self, _node: str) -> None:
        self.proofs += 1
        if self.cut:
            raise Unknown("the engine did not answer")

    def at(self, now: float, *services: ScaledService, pools: Any = (), notes: Any = ()) -> None:
        self.now = now
        self.reporter.write(self.snapshot, services, pools, notes)

    def report_cluster(self, epoch: int = 1) -> None:
        self.table.write_report(Report(time.time(), "c", "host-n1", epoch, 2, "none"))


@pytest.fixture
def leader(monkeypatch: pytest.MonkeyPatch) -> Iterator[FakeLeader]:
    for name, value in {"ACCESS_KEY_ID": "k", "SECRET_ACCESS_KEY": "s", "REGION": REGION}.items():
        monkeypatch.setenv(f"AWS_{name}", value)
    monkeypatch.delenv("AWS_ENDPOINT_URL", raising=False)
    with mock_aws():
        boto3.client("dynamodb", region_name=REGION).create_table(
            TableName=CLUSTER,
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        yield FakeLeader()


def item() -> str:
    key = {"id": {"S": "report#scaling"}}
    found = boto3.client("dynamodb", region_name=REGION).get_item(TableName=CLUSTER, Key=key)
    return found["Item"]["document"]["S"] if "Item" in found else ""


def cluster(*arguments: str) -> int:
    return cluster_command.run([*arguments, "--cluster", CLUSTER])


def test_the_scaling_report_is_written_every_15_seconds_and_after_decisions(
    leader: FakeLeader,
) -> None:
    written = []
    for now in range(200):
        if now == 70:
            leader.log.decided("service web", "3 -> 4 replicas")
        before = leader.proofs
        leader.at(now, *[WEB] * (50 <= now < 110))
        written += [now] * (leader.proofs - before)
    assert written == [50, 65, 70, 85, 100, 115]
    assert json.loads(item())["services"] == []


def test_a_partitioned_or_replaced_leader_writes_no_scaling_report(leader: FakeLeader) -> None:
    leader.at(0, WEB)
    FakeLeader("n2").at(0, WEB)
    leader.cut = True
    leader.at(15, WEB)
    leader.cut = False
    leader.at(30, WEB)
    assert json.loads(item())["leader"] == "host-n2"


def test_a_scaling_report_is_capped_at_100_kb_and_counts_omitted_entries(leader: FakeLeader) -> None:
    for number in range(500):
        leader.log.decided("service web", f"{number} " + "ü" * 200)
    leader.at(0, *[WEB] * 2000, pools=[POOL], notes=["ß" * 5000] * 100)
    report = json.loads(item())
    assert 99_000 < len(item().encode()) <= 100_000
    assert report["decisions"][-1]["text"].startswith("499 ") and report["pools"] and report["notes"]
    entries = sum(len(report[kind]) for kind in ("services", "pools", "decisions", "notes"))
    assert entries + report["left_out"] == 2000 + 1 + 100 + 100


def test_scaling_status_shows_each_service_pool_note_and_decision_on_one_line(
    leader: FakeLeader, capsys: pytest.CaptureFixture[str]
) -> None:
    leader.log.decided("service web", "2 -> 4 replicas: why")
    leader.at(0, WEB, pools=[POOL], notes=["big needs 12 GiB\033[2J"])
    assert cluster("status", "--scaling") == 0
    first, _, service, pool, _, note, decision = capsys.readouterr().out.splitlines()
    assert first.startswith("quorate-test, reported by host-n1 ")
    assert service == f"service web: 3 of 4 replicas running; {WEB.reason}"
    assert pool == "pool general: 2 of 3 nodes schedulable (2 to 6); one more is on its way"
    assert note == "scaling: big needs 12 GiB [2J"
    assert decision.endswith("Z  service web: 2 -> 4 replicas: why")

    assert cluster("status", "--scaling", "--json") == 0
    document = json.loads(capsys.readouterr().out)
    assert (document["schema"], document["known"]) == (1, True)
    assert document["scaling"]["services"][0]["load"] == {"cpu": 1.83}

    cluster("status")
    assert {note, decision} <= set(capsys.readouterr().out.splitlines())


def test_scaling_status_watch_polls_until_it_is_interrupted(
    leader: FakeLeader, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def sleep(_seconds: float) -> None:
        if leader.now:
            raise KeyboardInterrupt
        leader.at(15, replace(WEB, replicas=8))

    leader.at(0, WEB)
    monkeypatch.setattr(time, "sleep", sleep)
    with pytest.raises(KeyboardInterrupt):
        cluster("status", "--scaling", "--json", "--watch")
    documents = map(json.loads, capsys.readouterr().out.splitlines())
    assert [document["scaling"]["services"][0]["replicas"] for document in documents] == [4, 8]


def test_scaling_status_distinguishes_disabled_autoscaling_from_an_unknown_state(
    leader: FakeLeader, capsys: pytest.CaptureFixture[str]
) -> None:
    assert cluster("status", "--scaling") == 3
    assert "no leader" in capsys.readouterr().err
    leader.report_cluster()
    assert cluster("status", "--scaling") == 0
    assert "no service or pool uses autoscaling" in capsys.readouterr().out
    leader.late = 600
    leader.at(0, WEB)
    assert cluster("status", "--scaling") == 3
    assert "the last scaling report is 60" in capsys.readouterr().err
    leader.report_cluster(epoch=2)
    assert cluster("status", "--scaling") == 0
    assert "service web" not in capsys.readouterr().out


def test_scaling_record_appends_reports_unchanged_and_only_to_a_recording_file(
    leader: FakeLeader, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    leader.at(0, WEB, pools=[POOL])
    file = tmp_path / "load.jsonl"
    file.write_text(f"{item()}\n{item()[:40]}")  # a recorder was killed
    assert cluster("scaling", "--record", str(file), "--timeout", "1", "--json") == 0
    assert json.loads(capsys.readouterr().out)["reports"] == 1
    assert file.read_text().splitlines() == [item(), item()[:40], item()]
    file.write_text("my notes\n")
    for name, message in ((file, "is not a recording"), (tmp_path, "cannot be written")):
        with pytest.raises(UsageError, match=message):
            cluster("scaling", "--record", str(name))
    assert file.read_text() == "my notes\n"


def test_scaling_record_writes_each_report_once_and_continues_after_an_aws_error(tmp_path: Path) -> None:
    clock, messages = [0.0], list[str]()

    def read() -> ScalingReport:
        if 40 <= clock[0] < 80:
            raise Unknown("AWS did not answer")
        return ScalingReport(clock[0] // 15 * 15, services=(WEB,))

    def sleep(seconds: float) -> None:
        clock[0] += seconds

    ScalingRecorder(read, tmp_path / "load", messages.append, lambda: clock[0], sleep).record(100)
    assert [json.loads(line)["at"] for line in (tmp_path / "load").read_text().splitlines()] == [
        15,
        30,
        75,
        90,
    ]
    assert [line.split(":")[0] for line in messages] == [
        "waiting for a report",
        "the recording will have a gap until this error is resolved",
    ]
