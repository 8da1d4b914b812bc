"""`status` and `events` against a table and instances in moto."""

import json
import time
from contextlib import redirect_stderr, redirect_stdout
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import boto3
import pytest
from moto import mock_aws

from quorate.cli.cluster import main
from quorate.client.request_table import RequestTable
from quorate.cluster import read_status
from quorate.cluster.pools.roll_record import take_over
from quorate.cluster.status import databases, stopped_voters
from quorate.contract.databases import DATABASES_ITEM, ManagedDatabase, ManagedDatabases
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList
from quorate.contract.pool_rolls import ABANDONED_SECONDS, abandonment_event
from quorate.contract.reports import Report, ReportedManager, ReportedWarning
from quorate.contract.requests import Request
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.event_table import EventTable
from quorate.timestamps import format_timestamp

CLUSTER, REGION, CLAIM = "shop", "us-east-1", "survives the loss of any one zone"


class StatusCluster:
    def __init__(self):
        self.ec2, self.table = boto3.client("ec2"), RequestTable(CLUSTER, REGION)
        self.aws = Aws(REGION)
        boto3.client("dynamodb").create_table(
            TableName=CLUSTER,
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )

    def launch(self, name):
        """The first letter of the name is the zone."""
        slot = f"manager-{name[0]}-1"
        tags = [{"Key": "quorate:cluster", "Value": CLUSTER}, {"Key": "quorate:slot", "Value": slot}]
        specifications = [{"ResourceType": "instance", "Tags": tags}]
        found = self.ec2.run_instances(
            ImageId="ami-1", MinCount=1, MaxCount=1, TagSpecifications=specifications
        )
        return ReportedManager(name, slot, name[0], True, found["Instances"][0]["InstanceId"])

    def terminate(self, *voters):
        self.ec2.terminate_instances(InstanceIds=[voter.instance for voter in voters])

    def report(self, voters, age=0, **fields):
        planned = {voter.zone: 1 for voter in voters}
        survive = "zone" if len(planned) > 1 else "none"
        report = Report(
            time.time() - age, "swarm", voters[-1].name, 1, 3, survive, planned, tuple(voters), **fields
        )
        CoordinationTable(self.aws, CLUSTER).write_report(report)


@pytest.fixture(scope="module")
def cluster():
    with pytest.MonkeyPatch.context() as patch, mock_aws():
        patch.setenv("AWS_DEFAULT_REGION", REGION)
        patch.delenv("AWS_ENDPOINT_URL", raising=False)
        cluster = StatusCluster()
        # Each new session would load the service models again.
        patch.setattr("quorate.client.request_table.new_session", lambda _: cluster.table.session)
        yield cluster


@pytest.fixture
def voters(cluster):
    voters = [cluster.launch(name) for name in ("a1", "b1", "c1")]
    cluster.report(voters)
    yield voters
    cluster.terminate(*voters)
    if roll := cluster.table.roll():
        cluster.table.end_roll(roll)


@pytest.fixture
def run(capsys):
    def run(*arguments):
        code = main.run([*arguments, "--cluster", CLUSTER, "--region", REGION])
        out = capsys.readouterr().out
        return SimpleNamespace(code=code, text=" ".join(out.split()), json=lambda: json.loads(out))

    return run


def test_warnings_do_not_change_the_exit_code_of_cluster_status(cluster, voters, run):
    cluster.report(voters, warnings=(ReportedWarning("service-below-count", "web", "web is down"),))
    found = run("status")
    assert found.code == 0 and CLAIM in found.text and "web is down" in found.text


def test_status_names_nodes_by_hostname_and_its_json_keeps_their_ids(cluster, voters, run):
    node = ListedNode("7ojdwjxhb4o63ykf8sh13fsqp", "ip-10-0-0-9", "i-0123456789abcdef0")
    cluster.table.write(NODE_LIST_ITEM, document=NodeList(time.time(), (node,)).to_document())
    message = f"{node.instance} is kept. Run `quorate cluster replace {node.instance}`"
    cluster.report(voters, notes=(f"{node.id} is draining",), warnings=(ReportedWarning("c", "s", message),))
    text = run("status").text
    assert text.count(node.hostname) == 3 and node.id not in text and node.instance not in text
    selected = f"{message.removesuffix('`')} --cluster {CLUSTER} --region {REGION}`"
    assert run("status", "--json").json()["warnings"][0]["message"] == selected


@pytest.mark.parametrize(("count", "state"), [(1, "stopped"), (1, "terminated"), (3, "terminated")])
def test_status_shows_a_stopped_manager_first_and_omits_the_fault_tolerance(
    cluster, voters, run, count, state
):
    end = cluster.ec2.stop_instances if state == "stopped" else cluster.ec2.terminate_instances
    end(InstanceIds=[voter.instance for voter in voters[:count]])
    found = run("status")
    assert found.text.startswith(
        f"shop: unhealthy: EC2 shows {count} of 3 managers as not running: "
        f"a1 ({voters[0].instance}) is {state}"
    )
    assert found.code == 1 and "survives" not in found.text


def test_status_json_omits_the_fault_tolerance_if_a_manager_is_stopped(cluster, voters, run):
    cluster.report(voters, writable=True)
    cluster.terminate(voters[0])
    found = run("status", "--json").json()
    assert (found["tolerance"], found["writable"]) == (None, None)
    assert [(manager["instance"], manager["state"]) for manager in found["stopped_managers"]] == [
        (voters[0].instance, "terminated")
    ]


def test_status_shows_fault_tolerance_if_the_leader_already_knows_of_a_lost_manager(cluster, voters, run):
    cluster.terminate(voters[0])
    cluster.report([replace(voters[0], reachable=False), *voters[1:]])
    found = run("status", "--json")
    assert found.code == 1 and found.json()["tolerance"] and found.json()["stopped_managers"]


@pytest.mark.slow
def test_status_matches_managers_to_instances_by_slot_under_an_older_steward(cluster, voters, run):
    cluster.report([replace(voter, instance="") for voter in voters])
    assert run("status").code == 0
    cluster.terminate(voters[1])
    found = run("status")
    assert found.code == 1 and "1 of 3 managers as not running: b1" in found.text


def test_status_omits_the_fault_tolerance_if_the_leaders_report_is_stale(cluster, voters, run):
    cluster.report(voters, age=500)
    found = run("status")
    assert found.code == 3 and "survives" not in found.text and "out of date" in found.text


def test_a_stale_report_exits_with_3_even_if_ec2_shows_stopped_managers(cluster, voters, run):
    cluster.report(voters, age=500)
    cluster.terminate(*voters)
    found = run("status")
    assert found.code == 3 and found.text.startswith("shop: unhealthy: EC2 shows 3 of 3 managers")


def test_a_manager_just_replaced_by_a_roll_is_not_reported_as_stopped(cluster, voters, run):
    old = cluster.launch("a0")
    cluster.report([old, *voters])
    cluster.terminate(old)
    found = run("status")
    assert found.code == 0 and CLAIM in found.text and "EC2 shows" not in found.text


def test_a_leader_terminated_during_a_roll_is_reported_as_stopped(cluster, voters, run):
    leader = cluster.launch("a0")
    cluster.report([*voters, leader])
    cluster.terminate(leader)
    found = run("status")
    assert found.code == 1 and "survives" not in found.text


def test_status_reports_one_of_two_managers_as_stopped_if_it_is_terminated(cluster, voters, run):
    old = cluster.launch("a0")
    cluster.report([old, voters[0]])
    cluster.terminate(old)
    assert "EC2 shows 1 of 2" in run("status").text


def test_status_succeeds_if_a_roll_removes_a_manager_while_status_is_querying_ec2(
    cluster, voters, run, monkeypatch
):
    old, describe = cluster.launch("a0"), stopped_voters.describe_instances
    cluster.report([old, voters[0]])

    def describe_after_the_roll(*arguments):
        cluster.report([voters[0]])
        cluster.terminate(old)
        return describe(*arguments)

    monkeypatch.setattr(stopped_voters, "describe_instances", describe_after_the_roll)
    assert run("status").code == 0


def test_in_a_zone_outage_status_lacks_the_ec2_state_of_only_that_zones_manager(
    cluster, voters, run, monkeypatch
):
    describe = stopped_voters.describe_instances

    def describe_outside_zone_c(ec2, ids):
        if voters[2].instance in ids:
            raise Unknown("the server is overloaded")
        return describe(ec2, ids)

    monkeypatch.setattr(stopped_voters, "describe_instances", describe_outside_zone_c)
    found = run("status")
    assert found.code == 0 and "cannot read the EC2 state of c1" in found.text
    cluster.terminate(voters[0])
    assert run("status").code == 1


def test_a_zone_outage_is_described_once_and_with_zone_ids(cluster, voters, monkeypatch, tmp_path):
    error = "ec2 DescribeInstances: AWS returned Unavailable: The server is overloaded."
    database = databases.DatabaseState(
        "db", "shop-db", True, "available", "17", "us-east-1a", "us-east-1b", 1
    )
    monkeypatch.setattr(read_status, "read_databases", lambda _: SimpleNamespace(instances=[database]))
    monkeypatch.setattr(read_status, "zonal_data", lambda _: [])
    monkeypatch.setattr(read_status, "database_state", lambda *_: database)
    monkeypatch.setattr(stopped_voters, "describe_instances", Mock(side_effect=Unknown(error)))
    troubles = (f"zone a: {error}", f"volumes: {error}")
    cluster.report([replace(voters[0], reachable=False), *voters[1:]], troubles=troubles)

    with (tmp_path / "output").open("w") as both, redirect_stdout(both), redirect_stderr(both):
        assert main.run(["status", "--cluster", CLUSTER, "--region", REGION]) == 1

    text = (tmp_path / "output").read_text()
    assert text.startswith("shop: unhealthy: zone a has no reachable manager\n")
    assert [text.count(fact) for fact in ("a1 is unreachable", "overloaded", "error on the leader")] == [
        1
    ] * 3
    assert "available in use1-az" in text and "us-east-1" not in text.replace(f"--region {REGION}", "")


def roll(began, renewed=None):
    """The arguments are ages in seconds. The item of an early release has no heartbeat."""
    at, heartbeat = format_timestamp(time.time() - began), 0 if renewed is None else time.time() - renewed
    return Request("r1", "roll", ("general",), "ana", at, count=4, renewed=heartbeat)


@pytest.mark.parametrize(
    ("began", "renewed", "abandoned"),
    [
        (9 * 24 * 3600, 60, False),
        (3600, ABANDONED_SECONDS, True),
        (60, None, False),
        (ABANDONED_SECONDS + 1, None, True),
    ],
)
@pytest.mark.usefixtures("voters")
def test_status_and_events_name_an_abandoned_roll(cluster, run, began, renewed, abandoned):
    cluster.table.begin_roll(roll(began, renewed))
    status, events = run("status", "--json"), run("events", "--json").json()["events"]
    assert status.code == 0
    assert [warning["code"] for warning in status.json()["warnings"]] == ["roll-abandoned"] * abandoned
    assert [(event["reason"], event["subject"]) for event in events] == [
        ("roll-abandoned", "general")
    ] * abandoned
    assert (status.json()["request"] is None) == (cluster.table.active_roll() is None) == abandoned


def test_a_heartbeat_does_not_recreate_an_ended_roll(cluster, voters):
    record = roll(100, 50)
    cluster.table.begin_roll(record)
    assert cluster.table.renew_roll(replace(record, renewed=7)) and cluster.table.roll().renewed == 7
    cluster.table.end_roll(record)
    assert not cluster.table.renew_roll(record) and cluster.table.roll() is None


def test_only_one_of_several_commands_takes_over_an_abandoned_roll(cluster, voters):
    first = roll(100, 50)
    cluster.table.begin_roll(first)
    second = take_over(cluster.table, first)
    with pytest.raises(Failed, match="resumed"):
        take_over(cluster.table, first)
    cluster.table.end_roll(first)
    assert not cluster.table.renew_roll(first) and cluster.table.roll() == second


def test_an_abandoned_roll_that_the_leader_has_recorded_is_listed_once(cluster, voters, run):
    record = roll(7200, 3600)
    cluster.table.begin_roll(record)
    EventTable(cluster.aws, CLUSTER).append([abandonment_event(record)])
    try:
        assert run("events").text.count("[roll-abandoned]") == 1
        assert f"`quorate cluster roll general --resume --cluster {CLUSTER} " in run("status").text
    finally:
        boto3.client("dynamodb").delete_item(
            TableName=CLUSTER, Key={"id": {"S": "report#events#replacement"}}
        )


def test_status_names_a_deleted_database_and_one_without_a_standby(cluster, voters, capsys):
    database = ManagedDatabase(
        name="db", identifier="gone", resource_id="", host="", version=17, secret="", multi_az=False
    )
    cluster.table.write(DATABASES_ITEM, document=ManagedDatabases((database,)).to_json())
    try:
        main.run(["status", "--cluster", CLUSTER])
    finally:
        cluster.table.write(DATABASES_ITEM, document=ManagedDatabases().to_json())

    output = capsys.readouterr().out
    assert "warning: database db is deleted" in output and "One zone  database db (no standby)" in output
