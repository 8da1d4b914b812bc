"""On real engines, nodes report their data, and scale-in and zone balancing leave it alone."""

from collections import Counter

import pytest

from quorate.swarm.cloud.inventory_store import decode

from ..example_stacks import wait_running
from ..waiting import eventually
from .autoscaling import POOL, size, with_pools
from .conftest import Witness
from .operator_user import operator_of

pytestmark = pytest.mark.part("data")


def workers(lab):
    return [host for host in lab.hosts() if host.role == "worker"]


def stored(cluster):
    """Return each instance's data as a new leader would read it from the table."""
    table = cluster.aws("dynamodb")
    item = table.get_item(TableName=table.list_tables()["TableNames"][0], Key={"id": {"S": "inventory"}})
    nodes = decode(item["Item"]["document"]["S"]) if "Item" in item else {}
    return {
        key: {str(mount) for mount in inventory.data} for key, inventory in nodes.items() if inventory.data
    }


def test_scale_in_removes_only_the_node_without_data(empty):
    pool = {**POOL, "name": "general", "zones": ["use1-az1"], "desired": 3}
    empty.up(with_pools({**pool, "min": 3}))
    cluster = Witness(empty)
    engine, image = cluster.manager(), empty.image()
    in_use, leftovers, _stateless = workers(empty)

    def create(name, host, *options):
        where = [f"--constraint=node.labels.quorate.instance=={host.instance_id}"] if host else []
        common = ["service", "create", "--detach", "--no-resolve-image", "--stop-signal=KILL"]
        cluster.docker(engine, *common, f"--name={name}", *where, *options, image, "sleep", "3600")
        wait_running(engine, name, 1 if host else 3)

    files = "/var/lib/docker/files"
    empty.exec(leftovers.name, ["mkdir", files])
    create("global", in_use, "--mode=global", "--mount=src=rows,dst=/rows", "--mount=dst=/anonymous")
    create("idle", leftovers, "--mount=src=idle,dst=/data")
    create("removed", leftovers, "--mount=src=left,dst=/data", f"--mount=type=bind,src={files},dst=/files")
    create(
        "cache", None, "--mode=global", "--mount=src=cache,dst=/c", "--label=quorate.volumes.disposable=true"
    )
    create(
        "web",
        None,
        "--replicas=3",
        "--mount=type=bind,src=/etc/hostname,dst=/name,readonly",
        "--mount=type=tmpfs,dst=/ram",
        "--mount=src=ram,dst=/ram2,volume-opt=type=tmpfs,volume-opt=device=tmpfs",
    )
    expected = {
        in_use.instance_id: {"volume rows", "anonymous volume global:/anonymous"},
        leftovers.instance_id: {"volume idle", "volume left", f"bind mount {files}"},
    }

    def inventory_is_complete():
        assert stored(cluster) == expected
        return True

    eventually(inventory_is_complete, pause=2)
    cluster.docker(engine, "service", "scale", "--detach", "idle=0")
    cluster.docker(engine, "service", "rm", "removed")
    with operator_of(cluster, empty.deploy(with_pools(pool))["operatorPolicy"]) as operator:
        eventually(lambda: size(cluster, "general") == (2, 2), pause=2)
        eventually(
            lambda: "2 nodes cannot be terminated" in operator.cluster("status", "--scaling").stdout, pause=3
        )
        inventory_is_complete()
        status = eventually(
            lambda: (s := operator.cluster("status", "--json")).returncode == 0 and s, pause=3
        )
        assert "volume left on" in status.stdout

    cluster.docker(leftovers.docker_host, "volume", "rm", "idle", "left")
    empty.exec(leftovers.name, ["rmdir", files])
    eventually(lambda: size(cluster, "general") == (1, 1), pause=2)
    assert "rows" in cluster.docker(in_use.docker_host, "volume", "ls")
    assert cluster.running("web").total() == 3


def test_a_fixed_pool_rebalances_after_an_outage_and_keeps_the_node_with_data(empty):
    pool = {"name": "general", "min": 0, "desired": 0, "max": 3, "instanceTypes": ["t3.small"]}
    empty.up(with_pools({**pool, "zones": ["use1-az1", "use1-az4"]}))
    cluster = Witness(empty)
    (group,) = (name for name in cluster.groups() if name.endswith("general"))
    empty.switches.zone_down("use1-az4")
    cluster.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=2)

    def active():
        specs = [node["Spec"] for node in sorted(cluster.nodes(), key=lambda node: node["ID"])]
        return {s["Name"]: s["Labels"]["quorate.zone"] for s in specs if s["Availability"] == "active"}

    eventually(lambda: Counter(active().values()) == {"use1-az1": 2}, pause=1)
    # Without its volume, the node with the lowest ID would be the first choice.
    (keeper,) = (host for host in workers(empty) if host.instance_id == next(iter(active())))
    cluster.docker(keeper.docker_host, "volume", "create", "rows")
    empty.switches.zone_up("use1-az4")
    counts = []

    def is_even():
        counts.append(len(now := active()))
        return sorted(now.values()) == ["use1-az1", "use1-az4"] and size(cluster, "general") == (2, 2)

    eventually(is_even, pause=1)
    assert min(counts) == 2 and keeper.instance_id in active()
