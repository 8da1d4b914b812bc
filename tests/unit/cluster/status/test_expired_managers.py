"""`status`, `recover` and `restore` name an expired node certificate, and the steps that work."""

import json
import re
import time
from dataclasses import replace
from unittest.mock import Mock

import boto3
import pytest
from moto import mock_aws

from quorate.agent.report_node import report_node
from quorate.cli.cluster import main
from quorate.client.request_table import RequestTable
from quorate.cluster import read_status
from quorate.cluster.pools import group_states
from quorate.contract.backups import BackupError, BackupReason
from quorate.contract.node_reports import node_report_item
from quorate.contract.recovery import SurvivorReport, survivor_item
from quorate.contract.reports import Report, ReportedManager
from quorate.contract.restore import RestoreFailed
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.state.fencing import Survivors

REGION, DAY = "us-east-1", 86400
SELECTION = f"--cluster shop --region {REGION}"
RUNBOOK = "a-node-certificate-has-expired"


class StoppedCluster:
    """Managers that were started again after a long stop."""

    def __init__(self):
        self.table, self.ec2, self.ids = RequestTable("shop", REGION), boto3.client("ec2"), []
        self.reports = CoordinationTable(Aws(REGION), "shop")
        boto3.client("dynamodb").create_table(
            TableName="shop",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )

    def start(self, count, *, expired, days=100):
        tags = [{"Key": "quorate:cluster", "Value": "shop"}, {"Key": "quorate:role", "Value": "manager"}]
        specifications = [{"ResourceType": "instance", "Tags": tags}]
        launched = self.ec2.run_instances(
            ImageId="ami-1", MinCount=count, MaxCount=count, TagSpecifications=specifications
        )
        self.ids = sorted(instance["InstanceId"] for instance in launched["Instances"])
        managers = tuple(ReportedManager(f"m{n}", "", "a", True, name) for n, name in enumerate(self.ids))
        self.report = Report(time.time() - days * DAY, "swarm", "m0", 1, 3, "none", {"a": count}, managers)
        self.reports.write_report(self.report)
        for instance in self.ids[:expired]:
            self.report_expiry(instance)

    def report_expiry(self, instance, age=0):
        document = {"schema": 1, "at": time.time() - age, "failure": "x509", "certificate_expired": True}
        document |= {"free_disk": 50, "free_inodes": 50}
        item = node_report_item("aws", REGION, "123456789012", instance)
        self.table.write(item, document=json.dumps(document))

    def report_no_leader(self, *instances, index=9):
        for instance in instances:
            item = survivor_item(node_report_item("aws", REGION, "123456789012", instance))
            self.table.write(item, document=SurvivorReport(time.time(), min(1, index), index).to_json())

    def terminate(self, *instances):
        self.ec2.terminate_instances(InstanceIds=list(instances))


@pytest.fixture(scope="module")
def account():
    with pytest.MonkeyPatch.context() as patch, mock_aws():
        patch.setenv("AWS_DEFAULT_REGION", REGION)
        patch.delenv("AWS_ENDPOINT_URL", raising=False)
        made = StoppedCluster()
        patch.setattr("quorate.client.request_table.new_session", lambda _: made.table.session)
        patch.setattr(
            read_status,
            "group_states",
            lambda *_: (group_states.GroupState("managers", len(made.ids), ids=tuple(made.ids)),),
        )
        yield made


@pytest.fixture
def cluster(account):
    yield account
    account.terminate(*account.ids)


@pytest.fixture
def status(capsys):
    def status():
        capsys.readouterr()
        main.run(["status", "--json", "--cluster=shop", f"--region={REGION}"])
        problems = json.loads(capsys.readouterr().out)["problems"]
        return {problem["code"]: problem["message"] for problem in problems}

    return status


def recover():
    with pytest.raises(Failed) as refusal:
        main.run(["recover", "--yes", "--timeout=1s", "--cluster=shop", f"--region={REGION}"])
    return refusal.value


def commands(message):
    return re.findall("`(.*?)`", str(message))[:-1]  # The last one shows the runbook.


@pytest.mark.parametrize("count", [1, 3])
def test_if_every_manager_has_expired_the_only_step_is_to_verify_a_backup(cluster, status, count):
    cluster.start(count, expired=count)

    problems, refusal = status(), recover()

    assert refusal.code == "node-certificate-expired"
    assert not any("quorum-is-lost" in message or "x509" in message for message in problems.values())
    assert commands(refusal) == [f"quorate cluster restore latest --check {SELECTION}"]


def test_status_leaves_the_steps_to_recover(cluster, capsys):
    cluster.start(3, expired=2)

    main.run(["status", *SELECTION.split()])

    text = capsys.readouterr().out
    assert f"`quorate cluster recover --check {SELECTION}`" in text and RUNBOOK in text
    assert "terminate" not in text


def test_the_agents_report_of_an_expiry_reaches_status(cluster, status):
    cluster.start(1, expired=0)
    metadata = Mock(node_report_item=lambda: node_report_item("aws", REGION, "123456789012", cluster.ids[0]))
    for expired in (False, True):
        report_node(cluster.reports, metadata, "x509", Mock(), expired=expired)
        assert ("node-certificate-expired" in status()) == expired


def test_a_remaining_minority_is_recovered_instead_of_restored(cluster):
    cluster.start(3, expired=2)
    cluster.report_no_leader(cluster.ids[2])

    message = str(recover())

    assert "local volumes and /var/lib/docker/swarm, which holds keys" in message and "are lost" in message
    assert commands(message) == [
        f"aws ec2 terminate-instances --region {REGION} --instance-ids {' '.join(cluster.ids[:2])}",
        f"quorate cluster recover {SELECTION}",
    ]


@pytest.mark.parametrize("state", ["stopped", "running"])
def test_nothing_is_terminated_before_the_other_managers_have_reported(cluster, state):
    cluster.start(3, expired=2)
    if state == "stopped":
        cluster.ec2.stop_instances(InstanceIds=cluster.ids[2:])

    message = str(recover())

    assert cluster.ids[2] in message.partition("First start")[2] and commands(message) == []


def test_a_remaining_majority_needs_no_termination(cluster):
    cluster.start(3, expired=1)
    cluster.report_no_leader(*cluster.ids[1:])
    message = str(recover())
    assert "replace" in message and commands(message) == []


def test_a_manager_that_is_terminated_or_has_an_empty_log_is_no_survivor(cluster):
    cluster.start(3, expired=1)
    cluster.terminate(cluster.ids[1])
    cluster.report_no_leader(cluster.ids[2], index=0)
    assert commands(recover()) == [f"quorate cluster restore latest --check {SELECTION}"]


def test_recover_ignores_the_expiry_of_a_manager_whose_swarm_has_started_since(cluster):
    cluster.start(3, expired=1)
    cluster.report_no_leader(*cluster.ids)
    assert recover().code == "quorum-can-return"


def test_recover_ignores_the_expiry_of_an_instance_that_is_not_a_member(cluster):
    cluster.start(2, expired=1)
    cluster.reports.write_report(replace(cluster.report, managers=cluster.report.managers[1:]))
    assert recover().code == "quorum-can-return"


@pytest.mark.parametrize("since", ["not repeated", "terminated", "reachable", "replaced"])
def test_status_ignores_a_report_that_no_longer_applies(cluster, status, since):
    cluster.start(1, expired=1)
    if since == "not repeated":
        cluster.report_expiry(cluster.ids[0], age=300)
    elif since == "terminated":
        cluster.terminate(*cluster.ids)
    else:
        successor = (ReportedManager("m9", "", "a", True, "i-0123456789abcdef0"),)
        managers = successor if since == "replaced" else cluster.report.managers
        cluster.reports.write_report(replace(cluster.report, at=time.time(), managers=managers))

    assert not {"node-certificate-expired", "node-report"} & status().keys()


def test_recover_believes_the_later_of_a_leaders_report_and_its_expiry(cluster):
    cluster.start(1, expired=0)
    (instance,) = cluster.ec2.describe_instances(InstanceIds=cluster.ids)["Reservations"][0]["Instances"]
    leader = "ip-" + instance["PrivateIpAddress"].replace(".", "-")
    cluster.reports.write_report(replace(cluster.report, at=time.time() - 20, leader=leader))
    for age, code in ((10, "node-certificate-expired"), (30, "leader-exists")):
        cluster.report_expiry(cluster.ids[0], age)
        assert recover().code == code


def test_recover_ignores_a_report_that_is_not_repeated_or_cannot_be_read(cluster, monkeypatch):
    cluster.start(1, expired=0)
    cluster.report_expiry(cluster.ids[0], age=300)
    assert recover().code == "quorum-can-return"
    monkeypatch.setattr(RequestTable, "node_reports", Mock(side_effect=Unknown("denied")))
    assert recover().code == "quorum-can-return"


@pytest.mark.parametrize(("days", "suspected"), [(17, False), (18, True)])
def test_without_a_report_a_long_stop_points_to_the_runbook(cluster, status, days, suspected):
    cluster.start(1, expired=0, days=days)
    for message in (status()["report-stale"], str(recover())):
        assert (RUNBOOK in message) == suspected


def restore(cluster, monkeypatch, download_error=None):
    client = Mock(cluster="shop", claim=lambda: None, session=cluster.table.session, node_list=lambda: None)
    client.node_reports, client.report = cluster.table.node_reports, cluster.table.report
    client.store().manifest.return_value = Mock(id="20270101-abc", cluster="shop", region=REGION, nodes=())
    client.store().download.side_effect = download_error
    client.survivors.return_value = Survivors(dict.fromkeys(cluster.ids, "retained"), {}, ())
    monkeypatch.setattr("quorate.cluster.restore.client.RestoreClient", lambda *_: client)
    monkeypatch.setattr("quorate.cluster.restore.run.find_active", lambda *_: None)
    with pytest.raises(RestoreFailed) as refusal:
        main.run(["restore", "20270101-abc", "--check", *SELECTION.split()])
    return refusal.value


def test_restore_names_the_steps_for_the_backup_that_it_has_verified(cluster, monkeypatch):
    cluster.start(2, expired=2)

    refusal = restore(cluster, monkeypatch)

    assert refusal.code == "managers-remain" and "since that backup are lost" in str(refusal)
    assert commands(refusal) == [
        f"aws ec2 terminate-instances --region {REGION} --instance-ids {' '.join(cluster.ids)}",
        f"quorate cluster restore 20270101-abc {SELECTION}",
    ]


@pytest.mark.parametrize("expired", [0, 1])
def test_restore_advises_no_termination_for_a_corrupt_backup(cluster, monkeypatch, expired):
    cluster.start(1, expired=expired)
    refusal = restore(cluster, monkeypatch, BackupError(BackupReason.DAMAGED, "wrong checksum"))
    assert "wrong checksum" in str(refusal) and "terminate" not in str(refusal)


def test_restore_points_to_recover_if_a_manager_may_survive(cluster, monkeypatch):
    cluster.start(2, expired=1)
    message = str(restore(cluster, monkeypatch))
    assert "cluster recover" in message and "terminate-instances" not in message
