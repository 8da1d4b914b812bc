"""`cluster drill` cuts off the leader's zone on real engines, under traffic and with a durable volume in it.

The cut is applied only inside the hosts' own network namespaces.
"""

import json
import re
import shlex
import signal
import subprocess
import time
from contextlib import contextmanager

import pytest

from quorate.contract.drills import LABEL_DRILL
from quorate.swarm.docker.client import Engine
from quorate_lab.hosts.example_images import push_example_image
from quorate_lab.outside.outside_client import OutsideClient

from ..example_stacks import deploy_ingress, deploy_web, wait_running
from ..waiting import eventually
from .database_cluster import SERVICE, UNRESPONSIVE_SECONDS, ZONE, database_cluster
from .operator_user import CLUSTER, REPOSITORY

pytestmark = pytest.mark.part("membership")

SECONDS = 120
CHANGES = {"SetInstanceHealth", "SetDesiredCapacity", "TerminateInstanceInAutoScalingGroup", "DetachVolume"}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Three managers, and a worker in each zone. The steward replaces a silent node after ten seconds."""
    pool = {"zones": None, "desired": 3, "min": 3, "max": 6, "autoscale": True, "zoneHeadroom": False}
    ingress = json.dumps([{"name": "http", "port": 80}])
    with database_cluster(tmp_path_factory.mktemp("drill"), 3, pool, ingress=ingress) as cluster:
        image = push_example_image(cluster.manager(), "web")
        deploy_ingress(cluster.manager(), image)
        deploy_web(cluster.manager(), image, 3)
        cluster.deploy_database()
        wait_running(cluster.manager(), "web_web", 3)
        cluster.dns_name = cluster.outputs["ingress"]["dnsName"]
        eventually(lambda: len(OutsideClient(cluster.lab.names).resolve(cluster.dns_name)) == 3)
        cluster.image = image
        yield cluster


def outside(cluster):
    return next(host.docker_host for host in cluster.hosts("manager") if host.zone != ZONE)


def nodes(cluster):
    return Engine(outside(cluster), 5).nodes()


def record(cluster):
    return Engine(cluster.manager(), 30).inspect_swarm()[2].raw["Labels"].get(LABEL_DRILL)


def move_leader_into_the_zone(cluster):
    """Demote leaders until the zone's manager is elected. The steward promotes each one again."""

    def leader_in_zone():
        managers = [node for node in nodes(cluster) if node.member]
        assert len(managers) == 3 and all(node.reachable and not node.role_changing for node in managers)
        leader = next(node for node in managers if node.leader)
        if leader.labels["quorate.zone"] != ZONE:
            assert cluster.lab.status().healthy
            Engine(cluster.manager(), 30).update_node(leader, role="worker")
        return leader.labels["quorate.zone"] == ZONE

    eventually(leader_in_zone, pause=4)
    eventually(lambda: cluster.operator.cluster("drill", "--zone", ZONE, "--check").returncode == 0, pause=2)


def add_worker_to_the_zone(cluster):
    """Launch a fourth worker unless there is one, and return its group. The lab chooses the first zone."""
    group = next(name for name in cluster.groups() if name.endswith("general"))
    cluster.aws("autoscaling").update_auto_scaling_group(
        AutoScalingGroupName=group, MinSize=4, DesiredCapacity=4
    )
    return group


def identity(cluster):
    """Return the instances, nodes and group sizes, and the counts of the calls that change them."""
    calls = cluster.control("GET", "calls")["calls"]
    return (
        {instance["InstanceId"] for instance in cluster.instances()},
        {(node.id, node.role) for node in eventually(lambda: nodes(cluster))},
        {name: group["DesiredCapacity"] for name, group in cluster.groups().items()},
        [call for call in calls if call["action"].rpartition(":")[2] in CHANGES],
    )


def rules_on(cluster, zone):
    hosts = [host for host in cluster.lab.hosts() if host.zone == zone]
    return {
        "quorate_drill" in cluster.lab.exec(host.name, ["nft", "list", "tables"]).stdout for host in hosts
    }


@contextmanager
def drill_until(cluster, text, *options):
    """Start a drill, and yield its process once it has printed the text."""
    argv = [REPOSITORY / "scripts/cluster", "drill", "--zone", ZONE, "--cluster", CLUSTER, "--yes", *options]
    with subprocess.Popen(
        ["env", "--default-signal=INT", *argv],
        env=cluster.operator.environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        try:
            while text not in (line := process.stdout.readline()):
                print(line, end="")
                assert line, f"the drill ended without printing {text!r}"
            yield process
        finally:
            process.kill()


def test_a_killed_drill_ends_by_itself_and_a_new_node_in_the_zone_costs_no_instance(cluster):
    move_leader_into_the_zone(cluster)
    holder, (instances, members, *_) = cluster.client.wait_for_commit(), identity(cluster)
    in_zone = {host.instance_id for host in cluster.lab.hosts() if host.zone == ZONE}
    with drill_until(cluster, "the cut starts at", "--duration", f"{SECONDS}") as process:
        process.kill()
    killed_at = time.monotonic()

    def states():
        return {node.state for node in nodes(cluster) if node.instance in in_zone}

    def volume():
        return cluster.ebs_volumes()[0]["Attachments"][0]["InstanceId"]

    # A node that responds ends the protection of a silent zone, and its task claims the volume.
    eventually(lambda: states() == {"down"}, pause=1)
    group = add_worker_to_the_zone(cluster)
    eventually(lambda: "Preparing" in cluster.docker(outside(cluster), "service", "ps", SERVICE), pause=1)
    second = cluster.operator.cluster("drill", "--zone", "use1-az2", "--yes", "--json")
    assert (second.returncode, json.loads(second.stdout)["code"]) == (1, "busy")
    time.sleep(2 * UNRESPONSIVE_SECONDS)
    assert (states(), volume(), cluster.client.wait_for_commit()) == (
        {"down"},
        holder,
        holder,
    )

    eventually(lambda: states() == {"ready"}, pause=1)
    assert time.monotonic() - killed_at > SECONDS
    eventually(lambda: record(cluster) is None, pause=3)
    cluster.client.wait_for_commit()  # on either worker, as Swarm chooses

    after, nodes_after, sizes, _ = identity(cluster)
    assert (instances < after, members < nodes_after, sizes[group]) == (True, True, 4)
    assert not {"forced", "replace"} & {event["action"] for event in cluster.run("events")["events"]}
    cluster.client.assert_safe()


def test_a_drill_of_the_leaders_zone_matches_its_prediction_and_loses_no_instance(cluster):
    add_worker_to_the_zone(cluster)
    eventually(
        lambda: sum(node.ready and node.labels.get("quorate.zone") == ZONE for node in nodes(cluster)) == 3
    )
    # An earlier drill has moved this service out of the zone, and Swarm spreads only new tasks.
    for replicas in (0, 3):
        cluster.docker(cluster.manager(), "service", "scale", "--detach", f"web_web={replicas}")
        wait_running(cluster.manager(), "web_web", replicas)
    move_leader_into_the_zone(cluster)
    holder, before = cluster.client.wait_for_commit(), identity(cluster)
    via = shlex.join(
        [f"{REPOSITORY}/scripts/lab", "outside", "--directory", f"{cluster.lab.directory}", "--"]
    )
    options = ("--duration", f"{SECONDS}", "--via", via, "--url", f"http://{cluster.dns_name}/who")

    with drill_until(cluster, "is cut off until", *options) as process:
        printed = process.communicate()[0]

    print(printed)
    assert process.returncode == 0 and printed.endswith("The drill matched its prediction.\n")
    rows = {cells[0]: cells[1:] for cells in (re.split(r"  +", line) for line in printed.splitlines())}
    assert rows["leader after"][0] == "at most 60 s" and float(rows["leader after"][1].split()[0]) > 3
    assert (rows["tasks of web_web"], rows[f"tasks of {SERVICE}"]) == (["3", "3"], ["0", "0"])
    failed, sent = map(int, re.match(r"(\d+) of (\d+)", rows["failed requests"][1]).groups())
    assert 0 < failed < sent / 2 and sent >= 2 * SECONDS
    assert identity(cluster) == before
    assert cluster.client.wait_for_commit() == holder
    cluster.client.assert_safe()
    assert (record(cluster), rules_on(cluster, ZONE)) == (None, {False})
    assert cluster.control("GET", "denials")["denials"] == []


def test_an_interrupt_before_the_cut_disarms_every_node_and_removes_the_record(cluster):
    eventually(lambda: cluster.operator.cluster("drill", "--zone", ZONE, "--check").returncode == 0, pause=2)
    with drill_until(cluster, "the cut starts at") as process:
        assert rules_on(cluster, ZONE) == {True}
        process.send_signal(signal.SIGINT)
        printed = process.communicate()[0]

    assert (process.returncode, printed) == (130, "quorate cluster: interrupted. Nothing was cut off\n")
    assert (record(cluster), rules_on(cluster, ZONE)) == (None, {False})


def test_a_drill_is_refused_for_a_volume_that_only_the_image_declares(cluster):
    eventually(lambda: cluster.operator.cluster("drill", "--zone", ZONE, "--check").returncode == 0, pause=2)
    for worker in (host.docker_host for host in cluster.hosts("worker") if host.zone == ZONE):
        container = cluster.docker(worker, "create", cluster.image, "true")
        cluster.docker(worker, "commit", "--change", "VOLUME /data", container, "with-volume")
    options = (
        "--no-resolve-image",
        "--constraint",
        f"node.labels.quorate.zone=={ZONE}",
        "--entrypoint=sleep",
    )
    cluster.docker(
        cluster.manager(), "service", "create", "-q", "--name=cache", *options, "with-volume", "999"
    )
    try:
        refused = cluster.operator.cluster("drill", "--zone", ZONE, "--yes", "--json")
    finally:
        cluster.docker(cluster.manager(), "service", "rm", "cache")

    assert (refused.returncode, json.loads(refused.stdout)["code"]) == (1, "local-data")
    assert "cache would restart without its anonymous volume cache:/data" in refused.stderr
