"""`cluster recover` and the survivors' agents against moto, with five managers and simulated engines."""

import json
import time
from functools import partial
from unittest.mock import Mock

import pytest

from quorate.agent.backup import survivor
from quorate.agent.backup.survivor import Survivor
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.cli.cluster import recover
from quorate.client.follow_request import RequestFailed
from quorate.client.request_table import RequestTable
from quorate.cluster.recover import recovery
from quorate.cluster.recover.choose import RecoverFailed, plan_recovery
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.node_reports import node_report_item
from quorate.contract.recovery import survivor_item
from quorate.contract.reports import Report, ReportedManager
from quorate.errors import Unknown
from quorate.swarm.backup import archive
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.inventories import NodeInventory
from quorate_lab.cloud import Cloud

from ....sampling import sampled
from ...swarm.backup.samples import SEGMENT, entry, sample_state

REGION = "us-east-1"


@pytest.fixture(scope="module")
def clients():
    cloud = Cloud()
    cloud.start()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("AWS_ENDPOINT_URL", cloud.endpoint)
        patch.setenv("AWS_ACCESS_KEY_ID", "test")
        patch.setenv("AWS_SECRET_ACCESS_KEY", "test")
        yield RequestTable("shop", REGION), Aws(REGION)
    cloud.stop()


class LeaderlessCluster:
    """Manager 0 was the leader, and each manager's log is one entry shorter than the previous one's."""

    def __init__(self, table, aws, folder):
        self.table, self.aws, self.ec2, self.forced = table, aws, table.session.client("ec2"), []
        tags = [{"Key": "quorate:cluster", "Value": "shop"}, {"Key": "quorate:role", "Value": "manager"}]
        found = self.ec2.run_instances(
            ImageId="ami-785db401",
            MinCount=5,
            MaxCount=5,
            TagSpecifications=[{"ResourceType": "instance", "Tags": tags}],
        )["Instances"]
        self.ids = [instance["InstanceId"] for instance in found]
        self.names = ["ip-" + instance["PrivateIpAddress"].replace(".", "-") for instance in found]
        self.agents = [self.agent(number, folder / str(number)) for number in range(5)]
        self.report(0)

    def agent(self, number, folder):
        instance, swarm = self.ids[number], sample_state(folder)
        (swarm / SEGMENT).write_bytes(entry(2, 50 - number))
        item = survivor_item(node_report_item("aws", REGION, "123456789012", instance))
        engine = Mock(force_new_cluster=lambda _: self.force(number))
        identity, journal = InstanceIdentity(instance, "10.0.0.1"), Journal("backup", quiet=True)
        return Survivor(self.aws, engine, "shop", item, identity, swarm, folder, journal, Mock())

    def report(self, leader):
        """A forced cluster has only its survivor. The plan shrinks to match, instead of being refilled."""
        names = [self.names[leader]] if self.forced else self.names
        managers = tuple(ReportedManager(name, "", "", True) for name in names)
        report = Report(time.time(), "swarm", self.names[leader], 1, 3, "zone", {"az": len(names)}, managers)
        CoordinationTable(self.aws, "shop").write_report(report)

    def force(self, number):
        assert self.existing() == [number], "another manager could return"
        assert list(self.agents[number].copies.glob("before-recover-*"))
        self.agents[number].forced.mark.assert_called_once()
        self.forced.append(number)
        self.report(number)

    def existing(self):
        found = self.aws.instances(self.ids[0], self.ids)
        return [number for number, instance in enumerate(self.ids) if not found[instance].terminated]

    def lose(self, terminated=(), stopped=(), reporting=()):
        for numbers, call in ((terminated, self.ec2.terminate_instances), (stopped, self.ec2.stop_instances)):
            if numbers:
                call(InstanceIds=[self.ids[number] for number in numbers])
        for number in reporting:
            self.agents[number].poll()

    def tick(self, _seconds=0):
        self.lose(reporting=self.existing())
        if self.forced:
            self.report(self.forced[-1])

    def recover(self, interrupt_at=None):
        steps = iter(range(100))

        def progress(_):
            if next(steps) == interrupt_at:
                raise KeyboardInterrupt

        command = recovery.Recovery(self.table, progress)
        command.run(plan_recovery(command.observe()), Deadline(30))


@pytest.fixture
def cluster(clients, tmp_path, monkeypatch):
    dynamodb = clients[0].session.client("dynamodb")
    dynamodb.create_table(
        TableName="shop",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )
    made = LeaderlessCluster(*clients, tmp_path)
    monkeypatch.setattr(recovery, "Backoff", partial(Backoff, sleep=made.tick))
    monkeypatch.setattr(recover.common, "open_table", lambda _: made.table)
    yield made
    made.lose(range(5))
    # Terminated instances stay listed, so each later test would read them on every poll.
    made.ec2.delete_tags(Resources=made.ids, Tags=[{"Key": "quorate:cluster"}])
    dynamodb.delete_table(TableName="shop")


@pytest.mark.parametrize(
    ("outage", "code"),
    [
        ({"terminated": [4], "reporting": [3]}, "leader-exists"),
        ({"reporting": range(5)}, "quorum-can-return"),
        ({"terminated": [0, 1], "stopped": [2], "reporting": [3, 4]}, "quorum-can-return"),
        ({"terminated": [0, 1, 2], "stopped": [3], "reporting": [4]}, "newer-log"),
        ({"terminated": range(4), "stopped": [4]}, "no-survivor"),
        ({"terminated": [0, 1, 2], "reporting": [3, 4]}, "not-confirmed"),
    ],
)
def test_a_refused_quorum_recovery_terminates_no_instance(cluster, capsys, outage, code):
    cluster.lose(**outage)
    before = cluster.existing()
    with pytest.raises(RecoverFailed):
        recover.run(["--json", *([] if code == "not-confirmed" else ["--yes"])])
    assert json.loads(capsys.readouterr().out)["code"] == code
    assert cluster.existing() == before


@pytest.mark.parametrize(
    "step", [2, *(pytest.param(step, marks=pytest.mark.part("data")) for step in (0, 3, 4))]
)
def test_a_resumed_quorum_recovery_runs_force_new_cluster_once_on_the_newest_manager(cluster, step):
    cluster.lose([0, 1, 2], reporting=[3, 4])
    with pytest.raises(KeyboardInterrupt):
        cluster.recover(interrupt_at=step)
    cluster.tick()
    cluster.recover()
    assert cluster.forced == [3]


def test_quorum_recovery_terminates_no_manager_until_the_raft_state_is_saved(cluster, monkeypatch):
    cluster.lose([0, 1, 2], reporting=[3, 4])
    monkeypatch.setattr(archive, "RESERVED_BYTES", 2**70)
    with pytest.raises(RecoverFailed) as failure:
        cluster.recover()
    assert (failure.value.code, cluster.existing()) == ("survivor-failed", [3, 4])
    monkeypatch.setattr(archive, "RESERVED_BYTES", 0)
    cluster.recover()
    assert cluster.forced == [3]


def test_a_leftover_quorum_recovery_request_has_no_effect_in_a_later_outage(cluster):
    cluster.lose(range(4), reporting=[4])
    with pytest.raises(KeyboardInterrupt):
        cluster.recover(interrupt_at=0)
    (cluster.agents[4].swarm / SEGMENT).write_bytes(entry(3, 90))
    cluster.tick()
    assert cluster.forced == []


def test_quorum_recovery_waits_for_a_manager_that_has_not_reported_its_raft_log_yet(cluster, capsys):
    cluster.lose(terminated=[0, 1, 2], reporting=[4])

    recover.run(["--check", "--json"])

    printed = capsys.readouterr()
    assert json.loads(printed.out)["survivor"] == cluster.ids[3]
    assert f"waiting for {cluster.names[3]} ({cluster.ids[3]}) to report" in printed.err


def test_quorum_recovery_does_not_terminate_a_manager_that_never_reports_its_log(cluster):
    cluster.lose(terminated=[0, 1, 2], reporting=[4])
    with pytest.raises(RecoverFailed) as failure:
        recovery.Recovery(cluster.table, print).plan(Deadline(0))
    assert (failure.value.code, cluster.existing()) == ("manager-unreachable", [3, 4])


def test_quorum_recovery_counts_raft_snapshots_when_choosing_the_newest_manager(cluster):
    swarm = cluster.agents[4].swarm
    (swarm / SEGMENT).write_bytes(b"")
    (swarm / archive.SNAPSHOTS / f"{2:016x}-{900:016x}.snap").touch()
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])
    assert recovery.Recovery(cluster.table, print).plan(Deadline(0)).survivor == cluster.ids[4]


def store_volume(cluster, number):
    inventory = NodeInventory(data=(LocalMount(MountKind.VOLUME, "rows", ("db",)),))
    cluster.table.write(INVENTORY_ITEM, document=encode({cluster.ids[number]: inventory}))


def test_quorum_recovery_terminates_a_manager_with_data_only_with_consent(cluster, capsys):
    store_volume(cluster, 4)
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])

    with pytest.raises(RequestFailed):
        recover.run(["--json", "--yes"])
    assert (json.loads(capsys.readouterr().out)["code"], cluster.existing()) == ("holds-data", [3, 4])

    recover.run(["--yes", "--delete-volumes", "rows"])
    assert "deletes volume rows" in capsys.readouterr().out
    assert cluster.forced == [3]


def test_quorum_recovery_checks_volumes_again_just_before_terminating_a_manager(cluster):
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])
    store_volume(cluster, 4)
    with pytest.raises(RequestFailed):
        cluster.recover()
    assert cluster.existing() == [3, 4]


@pytest.mark.slow
def test_a_quorum_recovery_appears_in_the_event_history(cluster):
    events = []
    cluster.agents[3].journal.on_event = events.append
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])

    cluster.recover()

    assert [(event.action, event.subject, event.reason) for event in events] == [
        ("recover", cluster.ids[3], "requested")
    ]


@pytest.mark.parametrize(
    "schedulable", sampled([False, True, None], every=2), ids=["drained", "schedulable", "no plan"]
)
def test_quorum_recovery_warns_about_tasks_only_if_managers_may_run_some(
    cluster, capsys, monkeypatch, schedulable
):
    plan = None if schedulable is None else Mock(managers_schedulable=schedulable)
    monkeypatch.setattr(cluster.table, "plan", lambda: plan)
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])
    recover.run(["--check", "--delete-volumes"])
    assert ("Its tasks stop" in capsys.readouterr().out) == (schedulable is not False)


def test_a_survivor_commits_its_log_after_the_terminations_and_before_forcing(cluster, monkeypatch):
    commits, events = [], []

    def commit(swarm, address):
        commits.append((swarm, address, cluster.existing(), list(cluster.forced)))

    monkeypatch.setattr(survivor, "commit_log_tail", commit)
    agent = cluster.agents[3]
    agent.journal.on_event = events.append
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])

    cluster.recover()

    assert commits == [(agent.swarm, agent.identity.address, [3], [])]
    assert "on this manager" not in events[0].message


def test_a_survivor_that_cannot_commit_its_log_recovers_and_reports_the_risk(cluster, monkeypatch):
    events = []
    monkeypatch.setattr(survivor, "commit_log_tail", Mock(side_effect=Unknown("gRPC status 14")))
    cluster.agents[3].journal.on_event = events.append
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])

    cluster.recover()

    assert cluster.forced == [3]
    assert "the last changes on this manager" in events[0].message


def test_quorum_recovery_needs_the_clusters_name_and_not_just_y(cluster, monkeypatch):
    cluster.lose(terminated=[0, 1, 2], reporting=[3, 4])
    monkeypatch.setattr("sys.stdin", Mock(readline=lambda: "y"))
    with pytest.raises(RecoverFailed) as raised:
        recover.run([])
    assert (raised.value.code, cluster.existing()) == ("not-confirmed", [3, 4])
