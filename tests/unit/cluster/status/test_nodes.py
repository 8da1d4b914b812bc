"""`nodes` against a table, groups and instances in the lab's cloud."""

import json
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.cli.cluster import main
from quorate.client.request_table import RequestTable
from quorate.cluster.status import group_instances, node_overview
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList, NodeLoad
from quorate.contract.plan import Plan, PoolVolumes
from quorate.contract.reports import Report, ReportedManager, ReportedPool, ReportedVersions, ReportedVolume
from quorate.errors import Unknown, UsageError
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.state.inventories import NodeInventory
from quorate_lab.cloud import Cloud

from ....lab.waiting import eventually
from ....sampling import sampled

CLUSTER, REGION, GIB = "shop", "us-east-1", 2**30
PLAN = Plan(
    **dict.fromkeys(["cluster", "survive", "launch_hook", "termination_hook", "token_parameter"], CLUSTER),
    **dict.fromkeys(["zones", "slots", "pools"], ()),
    token_key=None,
    pool_volumes=(PoolVolumes("general", disposable=("cache*",)),),
)


def are_in_service(scaling):
    groups = scaling.describe_auto_scaling_groups()["AutoScalingGroups"]
    return all([raw["LifecycleState"] for raw in group["Instances"]] == ["InService"] for group in groups)


class TwoNodeCluster:
    """One manager, and one worker in another zone."""

    def __init__(self):
        self.table = RequestTable(CLUSTER, REGION)
        self.ec2, scaling, dynamodb = map(self.table.session.client, ("ec2", "autoscaling", "dynamodb"))
        dynamodb.create_table(
            TableName=CLUSTER,
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        template = {"ImageId": "ami-785db401", "InstanceType": "t3.small"}
        self.ec2.create_launch_template(LaunchTemplateName="node", LaunchTemplateData=template)
        subnets = {raw["AvailabilityZone"]: raw["SubnetId"] for raw in self.ec2.describe_subnets()["Subnets"]}
        for name, zone in (("manager-a-1", "us-east-1a"), ("worker-general", "us-east-1b")):
            scaling.create_auto_scaling_group(
                AutoScalingGroupName=f"{CLUSTER}-{name}",
                LaunchTemplate={"LaunchTemplateName": "node"},
                MinSize=1,
                MaxSize=1,
                VPCZoneIdentifier=subnets[zone],
                Tags=[{"Key": "quorate:cluster", "Value": CLUSTER, "PropagateAtLaunch": True}],
            )
            eventually(lambda: are_in_service(scaling))
        zones = self.ec2.describe_availability_zones()["AvailabilityZones"]
        zone_ids = {zone["ZoneName"]: zone["ZoneId"] for zone in zones}
        manager, worker = (
            ListedNode(
                f"node{number}",
                f"ip-{raw['PrivateIpAddress'].replace('.', '-')}",
                raw["InstanceId"],
                raw["PrivateIpAddress"],
                zone_ids[raw["Placement"]["AvailabilityZone"]],
                state="ready",
                engine="26.1.5",
                agent="0.3.0",
                load=NodeLoad(3 * number, 2 * 10**9, 4 * GIB, 250_000_000 * number, GIB // 2 * number),
                disk_percent=12,
            )
            for number, each in enumerate(self.ec2.describe_instances()["Reservations"])
            for raw in each["Instances"]
        )
        self.manager = replace(manager, slot="manager-a-1", manager="leader", availability="drain")
        self.worker = replace(worker, pool="general")

    def publish(self, *nodes, age=0, list_age=0, omitted=0, **reported):
        manager, worker = self.manager, self.worker
        report = Report(
            *(time.time() - age, "swarm", manager.hostname, 1, 4, "none"),
            managers=(ReportedManager(manager.hostname, manager.slot, manager.zone, True, manager.instance),),
            pools=(ReportedPool("general", {worker.instance: True}),),
            versions=(ReportedVersions("20.10.24", "", (manager.instance, worker.instance)),),
        )
        listed = NodeList(report.at - list_age, nodes or (manager, worker), omitted)
        self.table.write("report", document=replace(report, **reported).to_json())
        self.table.write(NODE_LIST_ITEM, document=listed.to_document())


@pytest.fixture(scope="module")
def deployed():
    with pytest.MonkeyPatch.context() as patch, Cloud() as cloud:
        patch.setenv("AWS_ENDPOINT_URL", cloud.endpoint)
        patch.setenv("AWS_ACCESS_KEY_ID", "lab")
        patch.setenv("AWS_SECRET_ACCESS_KEY", "lab")
        cluster = TwoNodeCluster()
        # Each new session would load the service models again.
        patch.setattr("quorate.client.request_table.new_session", lambda *_: cluster.table.session)
        yield cluster


@pytest.fixture
def cluster(deployed):
    deployed.publish()
    mounts = tuple(LocalMount(MountKind.VOLUME, name) for name in ("cache", "shop_pgdata"))
    inventories = {
        deployed.manager.instance: NodeInventory(),
        deployed.worker.instance: NodeInventory(mounts),
    }
    deployed.table.write("inventory", document=encode(inventories))
    deployed.table.write("plan", document=json.dumps(PLAN.to_json()))
    return deployed


@pytest.fixture
def nodes(capsys):
    def run(*arguments, cluster=CLUSTER):
        code = main.run(["nodes", *arguments, "--cluster", cluster, "--region", REGION])
        out, err = capsys.readouterr()
        rows = [" ".join(line.split()) for line in out.splitlines()[1:]]
        return SimpleNamespace(code=code, rows=rows, err=err, json=lambda: json.loads(out))

    return run


def names(node):
    return f"{node.hostname} {node.instance} {node.zone}"


def test_nodes_lists_each_nodes_names_role_state_load_data_and_versions(cluster, nodes):
    cluster.publish(volumes=(ReportedVolume("shop_files", instance=cluster.worker.instance),))
    found = nodes()
    assert (found.code, found.err) == (0, "")
    assert found.rows == [
        f"{names(cluster.manager)} leader ready 0 0/2 0.0/4.0 GiB 12% - 26.1.5 0.3.0",
        f"{names(cluster.worker)} general ready 3 0.25/2 0.5/4.0 GiB 12% shop_pgdata +1 26.1.5 0.3.0",
    ]
    document = nodes("--json").json()
    assert document["schema"] == 1 and document["nodes"][1]["id"] == "node1"
    assert document["nodes"][1]["data"] == [
        {"name": "shop_pgdata", "storage": "local"},
        {"name": "shop_files", "storage": "durable"},
    ]


def test_nodes_selects_by_any_name_and_rejects_an_unknown_one(cluster, nodes):
    worker = cluster.worker
    for selector in (worker.id, worker.address, worker.zone):
        assert [row.split()[0] for row in nodes(selector).rows] == [worker.hostname]
    with pytest.raises(UsageError, match=r"'genral' \(did you mean 'general'\?\)"):
        nodes("genral")


@pytest.mark.parametrize(
    ("node", "instance", "state"),
    sampled(
        [
            ({"availability": "drain"}, {}, "drained"),
            ({"availability": "pause"}, {}, "paused"),
            ({"state": "down", "availability": "drain"}, {}, "down"),
            ({"manager": "unreachable"}, {}, "unreachable"),
            ({"instance": "", "availability": "drain"}, {}, "joining"),
            ({"slot": "manager-b-1", "availability": "drain"}, {}, "promoting"),
            ({}, {"state": "stopped"}, "stopped"),
            ({}, {"lifecycle": "Terminating:Wait"}, "terminating"),
            ({}, {"lifecycle": "Terminating:Retained"}, "retained"),
            (None, {"lifecycle": "Pending:Wait"}, "joining"),
            (None, {}, "not-joined"),
        ],
        every=3,
    ),
)
def test_a_nodes_state_combines_the_leaders_list_with_aws(cluster, monkeypatch, node, instance, state):
    worker = cluster.worker
    cluster.publish(cluster.manager, *([] if node is None else [replace(worker, **node)]))
    described = group_instances.ClusterInstance(
        worker.instance, lifecycle="InService", address=worker.address
    )
    monkeypatch.setattr(node_overview, "cluster_instances", lambda *_: ([replace(described, **instance)], []))
    rows = node_overview.node_overview(cluster.table).nodes
    assert [row.state for row in rows if row.hostname == worker.hostname] == [state]


@pytest.mark.parametrize("instances", [True, False])
def test_nodes_lists_what_an_older_leader_reports_and_ignores_an_old_list(cluster, nodes, instances):
    manager, worker = cluster.manager, cluster.worker
    voter = ReportedManager(manager.hostname, manager.slot, manager.zone, True, manager.instance * instances)
    pools = (ReportedPool("general", {worker.instance: False}),)
    cluster.publish(list_age=100, managers=(voter,), pools=pools, resting={worker.hostname: "drain"})
    found = nodes()
    assert found.code == 0 and "the leader writes no node list" in found.err
    assert found.rows[0].startswith(f"{names(manager)} leader ready ? ? ? ? -")
    assert found.rows[1:] == [f"{names(worker)} general drained ? ? ? ? shop_pgdata 20.10.24 old"]


def test_nodes_that_do_not_fit_in_the_list_are_taken_from_the_report(cluster, nodes):
    cluster.publish(cluster.manager, omitted=1)
    found = nodes()
    assert [row.split()[4:6] for row in found.rows] == [["ready", "0"], ["ready", "?"]]
    assert "too long" in found.err


def test_without_a_leader_nodes_lists_the_instances_in_an_unknown_state(cluster, nodes):
    cluster.publish(cluster.manager, cluster.worker, ListedNode("gone", "ip-9", "i-9"), age=500)
    found = nodes()
    assert found.code == 3 and "no leader has reported" in found.err
    assert [row.split()[3:6] for row in found.rows] == [
        ["manager", "unknown", "?"],
        ["general", "unknown", "?"],
    ]


def test_in_a_zone_outage_nodes_lists_every_node_and_names_the_zone(cluster, nodes, monkeypatch):
    describe = group_instances.describe_instances

    def describe_outside_the_zone(ec2, ids):
        if cluster.worker.instance in ids:
            raise Unknown("the server is overloaded")
        return describe(ec2, ids)

    monkeypatch.setattr(group_instances, "describe_instances", describe_outside_the_zone)
    found = nodes()
    assert found.code == 3 and f"cannot read the instances in {cluster.worker.zone}" in found.err
    assert found.rows[1].startswith(names(cluster.worker))


@pytest.mark.parametrize(
    ("item", "code"), sampled([(NODE_LIST_ITEM, 0), ("inventory", 0), ("plan", 0), ("report", 3)], every=3)
)
def test_an_unreadable_item_is_named_and_hides_no_node(cluster, nodes, item, code):
    cluster.table.write(item, document="damaged")
    found = nodes()
    assert (found.code, len(found.rows), found.err.count("\n")) == (code, 2, 1) and "cannot read" in found.err


def test_a_node_whose_instance_has_left_its_group_is_not_listed_as_ready(cluster, nodes):
    raw = cluster.ec2.run_instances(ImageId="ami-1", MinCount=1, MaxCount=1)["Instances"][0]
    cluster.ec2.terminate_instances(InstanceIds=[raw["InstanceId"]])
    gone = replace(cluster.worker, hostname="ip-9", instance=raw["InstanceId"])
    cluster.publish(cluster.manager, gone, pools=(ReportedPool("general", {gone.instance: True}),))
    assert nodes("ip-9").rows[0].split()[4] == "terminated"


def test_nodes_escapes_control_characters_that_a_node_reports(cluster, nodes):
    cluster.publish(cluster.manager, replace(cluster.worker, engine="\x1b[2J"))
    assert r"\x1b[2J" in nodes().rows[1]


def test_nodes_of_a_missing_cluster_is_one_error(cluster, nodes):
    with pytest.raises(Unknown, match="cluster other not found"):
        nodes(cluster="other")
