"""One cluster's lifecycle: three managers, then five, then pool changes, and finally destruction."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from quorate.errors import QuorateError
from quorate_lab.lab import Lab
from quorate_lab.status import zone_of

from ..waiting import eventually
from .conftest import Witness, folder
from .member_polls import members_seen, polling

THREE = {"quorate:managers": "3"}
ACCEPTED = {"quorate:acceptExposure": "true"}
"""Between three and five managers there are four, which do not survive losing the largest zone."""


def pools(*given: dict[str, object]) -> dict[str, str]:
    complete = [{"instanceTypes": ["t3.small"], **pool} for pool in given]
    return {"quorate:managers": "5", "quorate:workers": json.dumps(complete)}


@pytest.fixture(scope="module")
def witness() -> Iterator[Witness]:
    with folder() as directory:
        lab = Lab(directory)
        lab.up(THREE)
        yield Witness(lab)


def changed(witness: Witness, config: dict[str, str]) -> list[tuple[str, str]]:
    return [
        (change.action, change.type.split(":")[-1])
        for change in witness.lab.preview(config)
        if change.custom and change.action != "same"
    ]


def test_growing_from_three_to_five_managers_keeps_the_original_three(witness: Witness):
    before = {node["ID"] for node in witness.managers()}
    cluster = witness.cluster_ids()
    with pytest.raises(QuorateError, match="quorate:acceptExposure = false"):
        witness.lab.up({"quorate:managers": "5"})
    assert {node["ID"] for node in witness.managers()} == before
    witness.lab.up({"quorate:managers": "5", **ACCEPTED})
    assert witness.zones() == {"use1-az1": 2, "use1-az2": 2, "use1-az4": 1}
    assert before < {node["ID"] for node in witness.managers()}
    assert witness.cluster_ids() == cluster
    assert changed(witness, {"quorate:managers": "5"}) == []


def test_changing_pool_limits_updates_the_group_and_replaces_no_instance(witness: Witness):
    before = {instance["InstanceId"] for instance in witness.instances()}
    wider = pools(
        {"name": "general", "min": 2, "max": 8, "desired": 3, "instanceTypes": ["t3.small", "t3a.small"]}
    )
    assert changed(witness, wider) == [("update", "Group")]
    witness.lab.up(wider)
    group = witness.groups()["quorate-lab-worker-general"]
    assert (group["MinSize"], group["MaxSize"], group["DesiredCapacity"]) == (2, 8, 3)
    assert {instance["InstanceId"] for instance in witness.instances()} == before
    assert changed(witness, wider) == []


def test_workers_of_a_new_pool_join_with_its_labels(witness: Witness):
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
    witness.lab.up(two)
    batch = [node for node in witness.nodes() if node["Spec"]["Labels"].get("quorate.pool") == "batch"]
    assert len(batch) == 2
    for node in batch:
        assert node["Spec"]["Role"] == "worker"
        assert node["Spec"]["Availability"] == "active"
        assert node["Spec"]["Labels"]["interruptible"] == "true"
    assert changed(witness, two) == []


def test_a_warm_instance_has_its_images_and_joins_when_the_pool_grows(witness: Witness):
    scaling, group = witness.aws("autoscaling"), "quorate-lab-worker-ready"
    image = witness.push_image()
    general = {"name": "general", "min": 2, "max": 8, "instanceTypes": ["t3.small", "t3a.small"]}
    ready = {"name": "ready", "min": 0, "max": 2, "warm": 1, "warmImages": [image]}

    def warm_instances() -> list[str]:
        """Returns the instances of the warm pool that are stopped."""
        listed = scaling.describe_warm_pool(AutoScalingGroupName=group)["Instances"]
        return [
            instance["InstanceId"] for instance in listed if instance["LifecycleState"] == "Warmed:Stopped"
        ]

    def joined(instance: str) -> str | None:
        """Return the address of the instance's node once it is active."""
        nodes = [n for n in witness.nodes() if n["Spec"]["Labels"].get("quorate.instance") == instance]
        active = [n for n in nodes if n["Spec"]["Availability"] == "active"]
        return str(active[0]["Status"]["Addr"]) if active else None

    witness.lab.up(pools(general, ready))
    (instance,) = eventually(warm_instances)
    assert joined(instance) is None
    scaling.set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=1)
    address = eventually(lambda: joined(instance))
    host = next(host for host in witness.lab.hosts() if host.address == address)
    assert image in witness.docker(str(host.docker_host), "images", "--format", "{{.Repository}}")
    # The warm pool is refilled.
    assert eventually(lambda: (new := warm_instances()) and instance not in new)


def test_shrinking_from_five_to_three_managers_removes_one_at_a_time_with_quorum(witness: Witness):
    three = pools({"name": "general", "min": 2, "max": 8, "desired": 3}) | THREE
    stays = {"manager-use1-az1-1", "manager-use1-az2-1", "manager-use1-az4-1"}
    staying = [n for n in witness.managers() if n["Spec"]["Labels"]["quorate.slot"] in stays]
    engine = next(h.docker_host for h in witness.lab.hosts() if h.address == staying[0]["Status"]["Addr"])
    assert engine is not None
    with members_seen(engine) as polls:
        witness.lab.up(three | ACCEPTED)
    assert len(polls) > 10
    assert [poll for poll in polls if not poll.has_quorum] == []
    sizes = [poll.members for poll in polls]
    assert (sizes[0], sizes[-1]) == (5, 3)
    assert sizes == sorted(sizes, reverse=True)
    # Two may leave between polls, one after the other, but never both at once.
    assert max(poll.changing for poll in polls) <= 1
    assert {node["ID"] for node in witness.managers()} == {node["ID"] for node in staying}
    assert witness.zones() == {"use1-az1": 1, "use1-az2": 1, "use1-az4": 1}
    assert changed(witness, three) == []


@contextmanager
def cut_off_nodes(witness: Witness, zone: str) -> Iterator[set[str]]:
    """Collect the instances that still run in a zone after it has lost its NAT gateway."""
    ec2, found = witness.aws("ec2"), set[str]()
    named = [{"Name": "tag:Name", "Values": [f"quorate-lab-private-{zone}"]}]
    subnet = ec2.describe_subnets(Filters=named)["Subnets"][0]["SubnetId"]

    def has_egress() -> bool:
        used = [{"Name": "association.subnet-id", "Values": [subnet]}]
        routes = [r for t in ec2.describe_route_tables(Filters=used)["RouteTables"] for r in t["Routes"]]
        gateways = [r["NatGatewayId"] for r in routes if "NatGatewayId" in r]
        listed = ec2.describe_nat_gateways(NatGatewayIds=gateways)["NatGateways"] if gateways else []
        return any(gateway["State"] == "available" for gateway in listed)

    def poll() -> None:
        instances = {
            instance["InstanceId"] for instance in witness.instances() if instance.get("SubnetId") == subnet
        }
        if instances and not has_egress():
            found.update(instances & {instance["InstanceId"] for instance in witness.instances()})

    assert has_egress()
    with polling(poll, 0.1):
        yield found


def test_a_removed_zone_keeps_its_nat_gateway_until_its_nodes_have_left(witness: Witness):
    """Managers and workers move to the new zone first, without needing `acceptExposure`."""
    moved = pools({"name": "general", "min": 2, "max": 8, "desired": 3}) | THREE
    moved["quorate:zones"] = '["use1-az1", "use1-az2", "use1-az5"]'
    cluster = witness.cluster_ids()
    # A worker with slow-stopping tasks leaves after the zone's manager, whose removal would otherwise delete
    # the zone's network.
    slow = "service create --detach --name slow --mode global --stop-grace-period 20s"
    where = ("--constraint", "node.role==worker")
    witness.docker(witness.manager(), *slow.split(), *where, witness.push_image(), "sleep", "100000")
    eventually(lambda: len(witness.running("slow")) == 3)
    with cut_off_nodes(witness, "use1-az4") as cut_off:
        witness.lab.up(moved)
    assert cut_off == set()
    assert witness.zones() == {"use1-az1": 1, "use1-az2": 1, "use1-az5": 1}
    assert all(node["Spec"]["Labels"]["quorate.zone"] != "use1-az4" for node in witness.nodes())
    assert witness.cluster_ids() == cluster
    assert changed(witness, moved) == []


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
"""Values that a running three-manager cluster accepts, applied cumulatively."""


@pytest.mark.part("membership")
def test_changing_each_configuration_key_in_turn_keeps_the_swarm_and_its_quorum(witness: Witness) -> None:
    """The polled engine is in a zone that is not removed."""
    cluster, config = witness.cluster_ids(), dict(THREE)
    first = next(n for n in witness.managers() if n["Spec"]["Labels"]["quorate.zone"] == "use1-az1")
    engine = next(h.docker_host for h in witness.lab.hosts() if h.address == first["Status"]["Addr"])
    for key, value in KEYS.items():
        config[f"quorate:{key}"] = value
        with members_seen(str(engine)) as polls:
            witness.lab.deploy(config)
            if key == "workers":
                # The steward moves the workers after the update, with one extra node during each move.
                eventually(
                    lambda: [zone_of(node) for node in witness.lab.status().workers] == ["use1-az1"] * 3
                )
            witness.lab.wait_healthy()
        assert polls, key
        assert [poll for poll in polls if not poll.has_quorum] == [], key
        assert changed(witness, config) == [], key
        assert witness.cluster_ids() == cluster, key
    assert witness.zones() == {"use1-az1": 1, "use1-az2": 1, "use1-az5": 1}


def test_destroy_leaves_only_the_backups_and_the_keys_of_retained_data(witness: Witness):
    witness.lab.destroy()
    witness.lab.destroy()  # destroying an empty stack also succeeds
    ec2, iam, kms = witness.aws("ec2"), witness.aws("iam"), witness.aws("kms")
    own = [{"Name": "tag:quorate:cluster", "Values": ["quorate-lab"]}]
    assert witness.groups() == {}
    assert witness.instances() == []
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
    assert witness.aws("dynamodb").list_tables()["TableNames"] == []
    assert witness.aws("ssm").describe_parameters()["Parameters"] == []
    assert [a for a in kms.list_aliases()["Aliases"] if "quorate" in a["AliasName"]] == []
    states = [kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"] for key in kms.list_keys()["Keys"]]
    kept = [key for key in states if key["KeyManager"] == "CUSTOMER" and key["KeyState"] != "PendingDeletion"]
    assert sorted(key["Description"] for key in kept) == [
        "Do not delete while durable volumes or snapshots of quorate-lab exist",
        "The backups of quorate-lab",
    ]
    (bucket,) = witness.aws("s3").list_buckets()["Buckets"]
    assert bucket["Name"].startswith("quorate-lab-backups")
    eventually(lambda: witness.lab.hosts() == ())


def test_a_cluster_without_workers_is_destroyed_without_waiting_for_hooks(witness: Witness):
    """No pool is deleted with the manager, so the lab writes a `dissolve` item for the swarm."""
    witness.lab.up({"quorate:managers": "1", "quorate:survive": "none", "quorate:workers": "[]"})
    witness.lab.destroy()
    assert witness.groups() == {}
    assert witness.instances() == []
