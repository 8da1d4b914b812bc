"""The life of one cluster: three managers, then five, its pools changed, and at last nothing."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import NamedTuple

import pytest

from quorate.errors import QuorateError
from quorate_lab.lab import Lab
from quorate_lab.status import zone_of

from .. import engine_api
from ..waiting import eventually
from .conftest import Witness, folder

THREE = {"quorate:managers": "3"}
ACCEPTED = {"quorate:acceptExposure": "true"}
"""Between three and five managers there are four, which do not survive the loss of the fullest zone."""


def pools(*given: dict[str, object]) -> dict[str, str]:
    whole = [{"instanceTypes": ["t3.small"], **pool} for pool in given]
    return {"quorate:managers": "5", "quorate:workers": json.dumps(whole)}


@pytest.fixture(scope="module")
def life() -> Iterator[Witness]:
    with folder() as directory:
        lab = Lab(directory)
        lab.up(THREE)
        yield Witness(lab)


def changed(life: Witness, config: dict[str, str]) -> list[tuple[str, str]]:
    return [
        (change.action, change.type.split(":")[-1])
        for change in life.lab.preview(config)
        if change.custom and change.action != "same"
    ]


def test_three_managers_become_five_and_the_three_stay(life: Witness):
    before = {node["ID"] for node in life.managers()}
    cluster = life.cluster_ids()
    with pytest.raises(QuorateError, match="quorate:acceptExposure = false"):
        life.lab.up({"quorate:managers": "5"})
    assert {node["ID"] for node in life.managers()} == before
    life.lab.up({"quorate:managers": "5", **ACCEPTED})
    assert life.zones() == {"use1-az1": 2, "use1-az2": 2, "use1-az4": 1}
    assert before < {node["ID"] for node in life.managers()}
    assert life.cluster_ids() == cluster
    assert changed(life, {"quorate:managers": "5"}) == []


def test_a_pools_bounds_change_its_group_and_no_instance(life: Witness):
    before = {instance["InstanceId"] for instance in life.instances()}
    wider = pools(
        {"name": "general", "min": 2, "max": 8, "desired": 3, "instanceTypes": ["t3.small", "t3a.small"]}
    )
    assert changed(life, wider) == [("update", "Group")]
    life.lab.up(wider)
    group = life.groups()["quorate-lab-worker-general"]
    assert (group["MinSize"], group["MaxSize"], group["DesiredCapacity"]) == (2, 8, 3)
    assert {instance["InstanceId"] for instance in life.instances()} == before
    assert changed(life, wider) == []


def test_a_new_pools_workers_join_with_its_labels(life: Witness):
    two = pools(
        {"name": "general", "min": 2, "max": 8, "desired": 3, "instanceTypes": ["t3.small", "t3a.small"]},
        {
            "name": "batch",
            "min": 0,
            "max": 4,
            "desired": 2,
            "spot": True,
            "labels": {"interruptible": "true"},
        },
    )
    life.lab.up(two)
    batch = [node for node in life.nodes() if node["Spec"]["Labels"].get("quorate.pool") == "batch"]
    assert len(batch) == 2
    for node in batch:
        assert node["Spec"]["Role"] == "worker"
        assert node["Spec"]["Availability"] == "active"
        assert node["Spec"]["Labels"]["interruptible"] == "true"
    assert changed(life, two) == []


def test_an_instance_that_stands_by_has_its_images_and_joins_when_the_pool_grows(life: Witness):
    scaling, group = life.aws("autoscaling"), "quorate-lab-worker-ready"
    image = life.push_image()
    general = {"name": "general", "min": 2, "max": 8, "instanceTypes": ["t3.small", "t3a.small"]}
    ready = {"name": "ready", "min": 0, "max": 2, "warm": 1, "warmImages": [image]}

    def standing_by() -> list[str]:
        """Returns the instances of the warm pool that are stopped."""
        listed = scaling.describe_warm_pool(AutoScalingGroupName=group)["Instances"]
        return [one["InstanceId"] for one in listed if one["LifecycleState"] == "Warmed:Stopped"]

    def joined(instance: str) -> str | None:
        """Returns the address of the instance's node once it takes tasks."""
        nodes = [n for n in life.nodes() if n["Spec"]["Labels"].get("quorate.instance") == instance]
        active = [n for n in nodes if n["Spec"]["Availability"] == "active"]
        return str(active[0]["Status"]["Addr"]) if active else None

    life.lab.up(pools(general, ready))
    (instance,) = eventually(standing_by)
    assert joined(instance) is None
    scaling.set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=1)
    address = eventually(lambda: joined(instance))
    host = next(host for host in life.lab.hosts() if host.address == address)
    assert image in life.docker(str(host.docker_host), "images", "--format", "{{.Repository}}")
    # and another one takes its place
    assert eventually(lambda: (new := standing_by()) and instance not in new)


@contextmanager
def meanwhile(look: Callable[[], None], pause: float) -> Iterator[None]:
    """Looks again and again, with a pause of so many seconds between, until the block ends."""
    done = threading.Event()

    def go_on() -> None:
        while not done.wait(pause):
            look()

    with ThreadPoolExecutor(1) as pool:
        looking = pool.submit(go_on)
        try:
            yield
        finally:
            done.set()
            looking.result()


class MembersLook(NamedTuple):
    """The managers at one look; `changing` counts nodes on their way into Raft or out of it."""

    members: int
    reachable: int
    changing: int

    @property
    def has_quorum(self) -> bool:
        return self.reachable > self.members // 2


@contextmanager
def members_seen(engine: str) -> Iterator[list[MembersLook]]:
    """Collects the managers as the engine lists them, look after look, until the block ends."""
    looks: list[MembersLook] = []

    def look() -> None:
        with suppress(OSError, AssertionError):  # as it elects a leader
            nodes = engine_api.ask(engine, "/nodes")
            members = [node["ManagerStatus"] for node in nodes if node.get("ManagerStatus")]
            reachable = sum(one["Reachability"] == "reachable" for one in members)
            changing = sum((n["Spec"]["Role"] == "manager") != bool(n.get("ManagerStatus")) for n in nodes)
            looks.append(MembersLook(len(members), reachable, changing))

    with meanwhile(look, 0.05):
        yield looks


def test_five_managers_become_three_which_leave_one_at_a_time_and_keep_the_quorum(life: Witness):
    three = pools({"name": "general", "min": 2, "max": 8, "desired": 3}) | THREE
    stays = {"manager-use1-az1-1", "manager-use1-az2-1", "manager-use1-az4-1"}
    staying = [n for n in life.managers() if n["Spec"]["Labels"]["quorate.slot"] in stays]
    engine = next(h.docker_host for h in life.lab.hosts() if h.address == staying[0]["Status"]["Addr"])
    assert engine is not None
    with members_seen(engine) as looks:
        life.lab.up(three | ACCEPTED)
    assert len(looks) > 10
    assert [look for look in looks if not look.has_quorum] == []
    sizes = [look.members for look in looks]
    assert (sizes[0], sizes[-1]) == (5, 3)
    assert sizes == sorted(sizes, reverse=True)
    # two may leave between two looks, one after the other, but never both at once
    assert max(look.changing for look in looks) <= 1
    assert {node["ID"] for node in life.managers()} == {node["ID"] for node in staying}
    assert life.zones() == {"use1-az1": 1, "use1-az2": 1, "use1-az4": 1}
    assert changed(life, three) == []


@contextmanager
def cut_off_nodes(life: Witness, zone: str) -> Iterator[set[str]]:
    """Collects the instances that run in a zone whose way out is gone, look after look."""
    ec2, found = life.aws("ec2"), set[str]()
    named = [{"Name": "tag:Name", "Values": [f"quorate-lab-private-{zone}"]}]
    subnet = ec2.describe_subnets(Filters=named)["Subnets"][0]["SubnetId"]

    def has_way_out() -> bool:
        used = [{"Name": "association.subnet-id", "Values": [subnet]}]
        routes = [r for t in ec2.describe_route_tables(Filters=used)["RouteTables"] for r in t["Routes"]]
        gateways = [r["NatGatewayId"] for r in routes if "NatGatewayId" in r]
        listed = ec2.describe_nat_gateways(NatGatewayIds=gateways)["NatGateways"] if gateways else []
        return any(gateway["State"] == "available" for gateway in listed)

    def look() -> None:
        there = {one["InstanceId"] for one in life.instances() if one.get("SubnetId") == subnet}
        if there and not has_way_out():
            found.update(there & {one["InstanceId"] for one in life.instances()})

    assert has_way_out()
    with meanwhile(look, 0.1):
        yield found


def test_a_zone_leaves_after_its_nodes_and_keeps_their_way_out_until_then(life: Witness):
    """Managers and workers go to the new zone first, and nobody has to accept anything."""
    moved = pools({"name": "general", "min": 2, "max": 8, "desired": 3}) | THREE
    moved["quorate:zones"] = '["use1-az1", "use1-az2", "use1-az5"]'
    cluster = life.cluster_ids()
    # A worker that has to wait for its tasks' end leaves after the zone's manager, with which the zone's
    # network would go otherwise.
    slow = "service create --detach --name slow --mode global --stop-grace-period 20s"
    where = ("--constraint", "node.role==worker")
    life.docker(life.manager(), *slow.split(), *where, life.push_image(), "sleep", "100000")
    eventually(lambda: len(life.running("slow")) == 3)
    with cut_off_nodes(life, "use1-az4") as cut_off:
        life.lab.up(moved)
    assert cut_off == set()
    assert life.zones() == {"use1-az1": 1, "use1-az2": 1, "use1-az5": 1}
    assert all(node["Spec"]["Labels"]["quorate.zone"] != "use1-az4" for node in life.nodes())
    assert life.cluster_ids() == cluster
    assert changed(life, moved) == []


KEYS = {
    "managersSchedulable": "true",
    "managerInstanceType": "t3.medium",
    "managerInstanceTypes": '["t3.medium", "t3a.medium"]',
    "disk": '{"gib": 50}',
    "image": "ami-0900d0900d0900d09",
    "workerImage": "ami-0900d0900d0900d0a",
    "drainSeconds": "600",
    "tags": '{"owner": "platform"}',
    "workers": json.dumps(
        [{"name": "general", "min": 1, "max": 4, "zones": ["use1-az1"], "instanceTypes": ["t3.small"]}]
    ),
    "egress": "endpoints",
    "zones": '["use1-az1", "use1-az2", "use1-az5"]',
    "layout": "[1, 1, 1]",
    "survive": "node",
    "protect": "true",
}
"""Values that a living cluster of three managers takes, each beside all before it."""


@pytest.mark.part("boots")
def test_each_key_changed_alone_keeps_the_cluster_and_its_quorum(life: Witness) -> None:
    """The engine that is asked all the while stands in a zone that stays."""
    cluster, config = life.cluster_ids(), dict(THREE)
    first = next(n for n in life.managers() if n["Spec"]["Labels"]["quorate.zone"] == "use1-az1")
    engine = next(h.docker_host for h in life.lab.hosts() if h.address == first["Status"]["Addr"])
    for key, value in KEYS.items():
        config[f"quorate:{key}"] = value
        with members_seen(str(engine)) as looks:
            life.lab.deploy(config)
            if key == "workers":
                # The steward moves the workers after the update, with one extra node during each move.
                eventually(lambda: [zone_of(node) for node in life.lab.status().workers] == ["use1-az1"] * 3)
            life.lab.wait_healthy()
        assert looks, key
        assert [look for look in looks if not look.has_quorum] == [], key
        assert changed(life, config) == [], key
        assert life.cluster_ids() == cluster, key
    assert life.zones() == {"use1-az1": 1, "use1-az2": 1, "use1-az5": 1}


def test_destroy_leaves_nothing_on_aws(life: Witness):
    life.lab.destroy()
    life.lab.destroy()  # of what is empty: it ends as well
    ec2, iam, kms = life.aws("ec2"), life.aws("iam"), life.aws("kms")
    own = [{"Name": "tag:quorate:cluster", "Values": ["quorate-lab"]}]
    assert life.groups() == {}
    assert life.instances() == []
    assert ec2.describe_launch_templates()["LaunchTemplates"] == []
    assert ec2.describe_vpcs(Filters=own)["Vpcs"] == []
    assert ec2.describe_subnets(Filters=own)["Subnets"] == []
    assert ec2.describe_route_tables(Filters=own)["RouteTables"] == []
    assert ec2.describe_internet_gateways(Filters=own)["InternetGateways"] == []
    assert ec2.describe_addresses()["Addresses"] == []
    assert all(g["State"] == "deleted" for g in ec2.describe_nat_gateways()["NatGateways"])
    assert all(e["State"] == "deleted" for e in ec2.describe_vpc_endpoints()["VpcEndpoints"])
    assert ec2.describe_security_groups(Filters=own)["SecurityGroups"] == []
    assert ec2.describe_network_interfaces()["NetworkInterfaces"] == []
    assert [r for r in iam.list_roles()["Roles"] if r["RoleName"].startswith("quorate-")] == []
    assert iam.list_instance_profiles()["InstanceProfiles"] == []
    assert life.aws("dynamodb").list_tables()["TableNames"] == []
    assert life.aws("ssm").describe_parameters()["Parameters"] == []
    assert [a for a in kms.list_aliases()["Aliases"] if "quorate" in a["AliasName"]] == []
    states = [kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"] for key in kms.list_keys()["Keys"]]
    assert all(key["KeyState"] == "PendingDeletion" for key in states if key["KeyManager"] == "CUSTOMER")
    eventually(lambda: life.lab.hosts() == ())


def test_a_cluster_without_workers_is_destroyed_at_once_too(life: Witness):
    """No pool closes with its manager: the lab says in the table which swarm is to end."""
    life.lab.up({"quorate:managers": "1", "quorate:survive": "none", "quorate:workers": "[]"})
    life.lab.destroy()
    assert life.groups() == {}
    assert life.instances() == []
