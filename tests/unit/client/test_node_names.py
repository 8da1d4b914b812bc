"""Messages name nodes by hostname, and commands accept any of a node's names."""

import json
from unittest.mock import Mock

import boto3
import pytest
from moto import mock_aws

from quorate.cli.cluster import access, events, restore
from quorate.client.node_names import NodeNames
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks import playbook_task
from quorate.contract.events import EVENTS_PREFIX, Event, write_history
from quorate.contract.hostnames import with_hostnames
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList
from quorate.errors import Failed

OLD, NEW, NODE = "i-0123456789abcdef0", "i-0fedcba9876543210", "7ojdwjxhb4o63ykf8sh13fsqp"
HOSTNAMES = dict.fromkeys((OLD, NEW, NODE), "ip-1")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (f"drain of {NODE}: {OLD} is gone.", "drain of ip-1: ip-1 is gone."),
        (f"node {NODE} ({OLD}) is down", f"node ip-1 ({OLD}) is down"),
        (f"run `quorate cluster undrain {NODE}`", "run `quorate cluster undrain ip-1`"),
        (f"{OLD}: run `quorate cluster replace {OLD}`", f"ip-1: run `quorate cluster replace {OLD}`"),
        (f"{OLD} (stopped) was replaced by {NEW}", f"ip-1 ({OLD}, stopped) was replaced by ip-1 ({NEW})"),
        (f"ip-1 ({OLD}) holds data", None),
        (f"run `aws ec2 terminate-instances --instance-ids {OLD}`", None),
        (f"run `quorate cluster docker -- node update {NODE}`", None),
        (f"node.id!={NODE}, node.id == {NODE}, role/{OLD}, {OLD}/join, web.{NODE}", None),
        ("i-0aaaaaaaaaaaaaaaa is unknown", None),
    ],
)
def test_ids_become_hostnames_except_where_only_the_id_works(text, expected):
    translated = with_hostnames(text, HOSTNAMES)
    assert translated == (expected or text) == with_hostnames(translated, HOSTNAMES)


def test_a_command_that_deletes_data_keeps_its_id_because_a_hostname_can_be_reused():
    command = f"`quorate cluster replace {OLD} --interrupt --delete-volumes`"
    assert with_hostnames(command, {OLD: "ip-1"}) == command


@pytest.fixture
def table(monkeypatch):
    """A cluster whose node list has OLD as ip-1."""
    for name, value in {"ACCESS_KEY_ID": "k", "SECRET_ACCESS_KEY": "s", "REGION": "us-east-1"}.items():
        monkeypatch.setenv(f"AWS_{name}", value)
    monkeypatch.setenv("MOTO_EC2_LOAD_DEFAULT_AMIS", "false")
    monkeypatch.setenv("QUORATE_CLUSTER", "shop")
    with mock_aws():
        boto3.client("dynamodb", region_name="us-east-1").create_table(
            TableName="shop",
            BillingMode="PAY_PER_REQUEST",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        )
        table = RequestTable("shop", "us-east-1")
        list_nodes(table, ListedNode(NODE, "ip-1", OLD))
        yield table


def list_nodes(table, *nodes):
    table.write(NODE_LIST_ITEM, document=NodeList(0.0, nodes).to_document())


def test_a_command_keeps_naming_a_node_that_it_has_terminated(table, monkeypatch):
    def roll(_table, operation, say):
        say(f"drain of {NODE}")
        list_nodes(table)
        raise Failed(f"Already terminated: {operation.pace.only[0]}")

    monkeypatch.setattr(playbook_task, "run_operation", roll)
    lines = []
    result = playbook_task.run_task("roll", pool="web", only=[NODE], say=lines.append)
    assert (lines, result["msg"]) == (["drain of ip-1"], "Already terminated: ip-1")


def test_every_name_of_a_node_selects_its_instance(table):
    tags = [{"ResourceType": "instance", "Tags": [{"Key": "quorate:cluster", "Value": "shop"}]}]
    ec2 = table.session.client("ec2")
    (raw,) = ec2.run_instances(ImageId="ami-785db401", MinCount=1, MaxCount=1, TagSpecifications=tags)[
        "Instances"
    ]
    instance, hostname = raw["InstanceId"], "ip-" + raw["PrivateIpAddress"].replace(".", "-")
    assert NodeNames(table)(f"{instance} did not join") == f"{hostname} ({instance}) did not join"

    list_nodes(table, ListedNode(NODE, hostname, instance), ListedNode("earlier", hostname, OLD))
    for name in (NODE, hostname, instance, raw["PrivateIpAddress"]):
        assert access.find_node(table, name).instance == NodeNames(table).instance_of(name) == instance


def test_events_name_current_and_terminated_nodes_and_keep_their_subjects(table, capsys):
    history = [
        Event("1", 4e9, "drain", "request-open", "r1", "requested", f"drain of {NODE}, {NEW}"),
        Event("2", 4e9, "drain", "terminate", NEW, "terminating", "it is leaving", "ip-2"),
        Event("3", 4e9, "drain", "recover", OLD, "requested", "from an older agent"),
    ]
    table.write(f"{EVENTS_PREFIX}drain", document=write_history(history))

    events.run([])
    text = capsys.readouterr().out
    assert "drain of ip-1, ip-2" in text and " ip-2  [" in text and " ip-1  [" in text and "i-0" not in text
    events.run(["--json"])
    shown = json.loads(capsys.readouterr().out)["events"]
    assert [(event["subject"], event["node"]) for event in shown] == [
        ("r1", ""),
        (NEW, "ip-2"),
        (OLD, "ip-1"),
    ]


def test_restore_gives_up_the_instance_of_a_hostname(table, monkeypatch):
    find_active = Mock(side_effect=Failed("stop here"))
    monkeypatch.setattr("quorate.cluster.restore.run.find_active", find_active)
    with pytest.raises(Failed, match="stop here"):
        restore.run(["latest", "--check", "--give-up", "ip-1", "--give-up", NEW, "--give-up", "ip-2"])
    assert find_active.call_args.args[1].give_up == (OLD, NEW, "ip-2")
