"""The runbooks in docs/operations, executed exactly as written."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.request import Request, urlopen

import pytest

from quorate_lab.checkout import ROOT
from quorate_lab.drill import service
from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab
from quorate_lab.status import AUTOLOCK

from ..cluster.conftest import IMAGE, folder
from ..cluster.operator_user import operator_of
from ..waiting import eventually
from .conftest import OutageWitness
from .operations_page import CLUSTER, PageRunner, commands

TERMINATION_SECONDS = 900
STEWARD_FILE = "/run/quorate/steward.json"
pytestmark = pytest.mark.timeout(1800)
long = pytest.mark.part("membership")


@pytest.fixture
def operator(five: OutageWitness, tmp_path: Path) -> PageRunner:
    return PageRunner(five.lab, tmp_path)


def hosts(five: OutageWitness, role: str) -> list[HostState]:
    return [host for host in five.lab.hosts() if host.role == role]


def tasks(five: OutageWitness, name: str) -> set[str]:
    """Returns the ids of a service's running tasks."""
    filters = "--filter desired-state=running --no-trunc --format {{.ID}}"
    return set(five.docker(five.manager(), "service", "ps", name, *filters.split()).split())


def instances_in(five: OutageWitness, state: str) -> list[str]:
    """Returns the instances that Auto Scaling lists in a lifecycle state."""
    listed = five.aws("autoscaling").describe_auto_scaling_instances()["AutoScalingInstances"]
    return [instance["InstanceId"] for instance in listed if instance["LifecycleState"] == state]


@contextmanager
def short_termination_hooks(five: OutageWitness) -> Iterator[None]:
    """Make termination hooks time out after 30 seconds instead of 15 minutes."""
    scaling = five.aws("autoscaling")

    def set_seconds(seconds: int) -> None:
        for group in five.groups():
            for hook in scaling.describe_lifecycle_hooks(AutoScalingGroupName=group)["LifecycleHooks"]:
                if hook["LifecycleTransition"].endswith("TERMINATING"):
                    names = ("LifecycleHookName", "LifecycleTransition", "DefaultResult")
                    changed = {name: hook[name] for name in names} | {"HeartbeatTimeout": seconds}
                    scaling.put_lifecycle_hook(AutoScalingGroupName=group, **changed)

    set_seconds(30)
    try:
        yield
    finally:
        set_seconds(TERMINATION_SECONDS)


@contextmanager
def running_destroy(lab: Lab) -> Iterator[subprocess.Popen[bytes]]:
    """Destroy the lab's stack in a separate process, which is killed when the block ends."""
    program = f"from quorate_lab.lab import Lab; Lab({str(lab.directory)!r}).destroy()"
    packages = os.pathsep.join(str(ROOT / name) for name in ("infra", "lab"))
    environment = {**os.environ, "PYTHONPATH": packages}
    with subprocess.Popen([sys.executable, "-c", program], env=environment) as destroy:
        try:
            yield destroy
        finally:
            destroy.kill()


def test_a_deleted_claim_is_rewritten_by_the_leader(five: OutageWitness, operator: PageRunner):
    inspect, *_ = commands("The claim is missing")
    (cluster,) = five.cluster_ids()
    assert operator.run(inspect).split() == ["READY", cluster]
    five.aws("dynamodb").delete_item(TableName=CLUSTER, Key={"id": {"S": "claim"}})
    eventually(lambda: operator.run(inspect).split() == ["READY", cluster], pause=1)


def test_a_claim_written_by_an_operator_is_accepted_and_completed_by_the_leader(
    five: OutageWitness, operator: PageRunner
):
    inspect, read_variables, write = commands("The claim is missing")
    arguments = operator.run(read_variables, hosts(five, "manager")[0].instance_id).split()
    assert arguments.pop(0) == "export"
    variables = dict(word.split("=") for word in arguments)
    (cluster,) = five.cluster_ids()
    five.aws("dynamodb").delete_item(TableName=CLUSTER, Key={"id": {"S": "claim"}})
    operator.run(write, **variables)
    assert operator.run(inspect).split() == ["READY", cluster]
    eventually(lambda: len(claimed_addresses(five)) == 5)


def claimed_addresses(five: OutageWitness) -> list[str]:
    """Returns the addresses in the claim, which the leader completes."""
    item = five.aws("dynamodb").get_item(TableName=CLUSTER, Key={"id": {"S": "claim"}}).get("Item")
    assert item, "there is no claim"
    return [address["S"] for address in item["addresses"]["L"]]


@long
def test_the_drain_runbook_moves_tasks_off_a_worker_and_back(five: OutageWitness, operator: PageRunner):
    drain, undrain = commands("Drain a node")
    engine = five.manager()
    arguments = "service create --detach --name moving --replicas 4 --constraint node.role==worker"
    five.docker(engine, *arguments.split(), five.push_image(), "sleep", "100000")
    try:
        eventually(lambda: five.running("moving").total() == 4)
        node = five.running("moving").most_common(1)[0][0]
        operator.run(drain, cluster=CLUSTER, node=node)
        assert five.running("moving").total() == 4 and not five.running("moving")[node]
        operator.run(undrain, cluster=CLUSTER, node=node)
        (back,) = (listed for listed in five.nodes() if listed["ID"] == node)
        assert back["Spec"]["Availability"] == "active"
        eventually(lambda: five.running("moving")[node] == 1)
    finally:
        five.docker(engine, "service", "rm", "moving")


def test_a_manager_is_not_removed_while_its_zone_has_no_capacity_for_its_successor(
    five: OutageWitness, operator: PageRunner
) -> None:
    (inspect,) = commands("A zone has no capacity")
    leader = five.led()
    leaving = next(host for host in hosts(five, "manager") if host.address != leader)
    closed = f"{five.lab.endpoint}/quorate-lab/zones/{leaving.zone}"
    urlopen(Request(closed, method="PUT")).close()
    try:
        five.aws("autoscaling").terminate_instance_in_auto_scaling_group(
            InstanceId=leaving.instance_id, ShouldDecrementDesiredCapacity=False
        )
        eventually(lambda: "do not have sufficient capacity" in " ".join(operator.run(inspect).split()))
        assert leaving.address in {node["Status"]["Addr"] for node in five.managers()}
    finally:
        urlopen(Request(closed, method="DELETE")).close()
    eventually(lambda: all(host.instance_id != leaving.instance_id for host in five.lab.hosts()))
    eventually(lambda: operator.sees_healthy_cluster(hosts(five, "manager")[0].name))


@long
def test_the_scale_runbook_grows_a_pool_and_shrinks_it_again(
    five: OutageWitness, operator: PageRunner
) -> None:
    (scale,) = commands("Scale a pool")
    before = len(hosts(five, "worker"))
    for size in (before + 1, before):
        operator.run(scale.replace("general=4", f"general={size}"))
        eventually(lambda size=size: len(hosts(five, "worker")) == size)
        assert operator.sees_healthy_cluster(hosts(five, "manager")[0].name)


@long
def test_the_roll_runbook_replaces_every_node_of_a_pool(five: OutageWitness, operator: PageRunner) -> None:
    (roll,) = commands("Roll a pool")
    before = {host.instance_id for host in hosts(five, "worker")}
    zones = sorted(host.zone for host in hosts(five, "worker"))
    five.lab.deploy({"quorate:workerImage": "ami-0900d0900d0900d09"})
    try:
        operator.run(roll)
        eventually(lambda: len(hosts(five, "worker")) == len(before))
        assert before.isdisjoint(host.instance_id for host in hosts(five, "worker"))
        # Auto Scaling chooses the new nodes' zones. The leader balances an uneven pool after a minute.
        eventually(lambda: sorted(host.zone for host in hosts(five, "worker")) == zones)
    finally:
        five.lab.deploy()


@long
def test_the_manager_roll_runbook_replaces_every_manager_and_no_request_fails(
    five: OutageWitness, operator: PageRunner
):
    (roll,) = commands("Replace the managers")
    before = {host.instance_id for host in hosts(five, "manager")}
    clusters, web = five.cluster_ids(), tasks(five, "web")

    def manager() -> str:
        engine = five.manager()
        names = [host.name for host in hosts(five, "manager") if host.docker_host == engine]
        assert names, f"the host of {engine} has just been terminated"
        return names[0]

    with service.running(five.manager, IMAGE, 3, "worker", patience=10):
        eventually(lambda: service.count(five.manager(), frozenset()) == 3)
        started = time.time()
        eventually(lambda: service.answered(hosts(five, "worker"), started, 3))
        began = time.time()
        five.lab.deploy({"quorate:image": "ami-0900d0900d0900d09"})
        try:
            operator.run(roll, cluster=CLUSTER)
        finally:
            five.lab.deploy()
        eventually(lambda: len(hosts(five, "manager")) == 5 and operator.sees_healthy_cluster(manager()))
        requests = service.requests(hosts(five, "worker"), began, time.time())

    assert before.isdisjoint(host.instance_id for host in hosts(five, "manager"))
    assert not requests.failed and requests.sent > 100
    assert tasks(five, "web") == web
    assert five.cluster_ids() == clusters


@long
def test_a_permanently_lost_quorum_is_recovered_from_one_survivor(five: OutageWitness, operator: PageRunner):
    (recover,) = commands("Quorum is lost")
    policy = five.lab.deploy()["recoveryPolicy"]
    clusters = five.cluster_ids()
    managers = [host.instance_id for host in hosts(five, "manager")]
    terminated = managers[:3]
    five.aws("ec2").terminate_instances(InstanceIds=terminated)
    eventually(lambda: not {host.instance_id for host in five.lab.hosts()} & set(terminated))
    eventually(five.leaderless)

    # The survivors report the outage within a minute.
    check = "\n".join(recover.splitlines()[:-1])
    with operator_of(five, policy) as user:
        eventually(lambda: operator.run(check, **user.keys), pause=5)
        operator.run(recover, **user.keys)

    (survivor,) = (host for host in hosts(five, "manager") if host.instance_id in managers)
    eventually(lambda: operator.sees_healthy_cluster(survivor.name))
    eventually(lambda: five.lab.status().healthy)
    assert five.cluster_ids() == clusters
    eventually(lambda: five.running("web").total() == 3)


@long
def test_a_cluster_whose_instances_were_all_stopped_is_restarted_and_recovers(
    five: OutageWitness, operator: PageRunner
):
    (start,) = commands("All instances were stopped")
    clusters = five.cluster_ids()
    stopped = {host.instance_id for host in five.lab.hosts()}
    managers = {host.instance_id for host in hosts(five, "manager")}
    with short_termination_hooks(five):
        five.aws("ec2").stop_instances(InstanceIds=sorted(stopped))
        eventually(lambda: managers == set(instances_in(five, "Terminating:Retained")))
    operator.run(start)
    eventually(lambda: five.lab.status().healthy, 600)
    assert operator.sees_healthy_cluster(five.lab.host(five.lab.status().leader.address).name)
    assert five.cluster_ids() == clusters
    eventually(lambda: five.running("web").total() == 3)
    eventually(lambda: stopped.isdisjoint(host.instance_id for host in five.lab.hosts()))


@long
def test_the_runbook_detects_a_leader_without_aws_access_and_transfers_leadership(
    five: OutageWitness, operator: PageRunner
):
    inspect, hand_over = commands("The leader cannot reach AWS")
    clusters, leader = five.cluster_ids(), five.lab.host(eventually(five.led))
    with five.fault(kind="error", principal=f"*/{leader.instance_id}"):
        observed = eventually(
            lambda: (
                (output := operator.run(inspect, leader.name)).count("AWS did not return the plan") and output
            )
        )
        assert json.loads(observed)["troubles"]
        operator.run(hand_over, leader.name)
        successor = five.lab.host(eventually(lambda: led if (led := five.led()) != leader.address else None))
        # The key is missing until the successor's first pass as the leader.
        eventually(lambda: json.loads(operator.run(inspect, successor.name)).get("troubles") == [])
        eventually(lambda: operator.sees_healthy_cluster(successor.name))
    eventually(lambda: five.lab.status().healthy)
    assert five.cluster_ids() == clusters


@long
def test_a_manually_promoted_worker_is_detected_and_replaced(five: OutageWitness, operator: PageRunner):
    (find,) = commands("A worker was promoted manually")
    manager, worker = hosts(five, "manager")[0], hosts(five, "worker")[0]

    def promoted_workers() -> list[list[str]]:
        found = [line.split() for line in operator.run(find, manager.name).splitlines()]
        return [line for line in found if not line[1].startswith("manager-")]

    assert promoted_workers() == []
    five.docker(five.manager(), "node", "promote", worker.name)
    eventually(lambda: promoted_workers() == [[worker.name, "general"]])
    eventually(lambda: promoted_workers() == [])
    eventually(lambda: five.lab.status().healthy)
    assert worker.instance_id not in {host.instance_id for host in hosts(five, "worker")}
    assert operator.sees_healthy_cluster(manager.name)


@long
def test_a_deleted_table_is_recreated_by_the_command_that_status_names(
    five: OutageWitness, operator: PageRunner
):
    (create,) = commands("The table is missing")
    before, clusters = five.shape(), five.cluster_ids()
    five.aws("dynamodb").delete_table(TableName=CLUSTER)
    (output,) = eventually(lambda: [line for line in five.lab.status().trouble if "no plan" in line])
    assert output.endswith("`quorate lab deploy --refresh`")
    leader = five.lab.host(eventually(five.led))
    eventually(lambda: "pulumi up --refresh" in five.lab.exec(leader.name, ["cat", STEWARD_FILE]).stdout)

    operator.run(create)

    inspect, *_ = commands("The claim is missing")
    eventually(lambda: operator.run(inspect).split() == ["READY", *clusters], pause=1)
    eventually(lambda: five.lab.status().healthy)
    five.regains(before)


@long
def test_the_runbook_unlocks_a_locked_manager_and_switches_autolock_off(
    five: OutageWitness, operator: PageRunner
):
    read_key, unlock, switch_off = commands("A manager is locked")
    before, leader = five.shape(), five.lab.host(eventually(five.led))
    locked = next(host for host in hosts(five, "manager") if host.address != leader.address)
    five.docker(five.manager(), "swarm", "update", "--autolock")
    five.lab.switches.host_stop(locked.instance_id)
    five.lab.switches.host_start(locked.instance_id)
    eventually(lambda: "needs to be unlocked" in five.lab.exec(locked.name, ["docker", "node", "ls"]).stderr)
    assert AUTOLOCK in five.lab.status().notes
    eventually(lambda: any("docker swarm unlock" in line for line in five.lab.status().trouble))

    key = operator.run(read_key, leader.name).strip()
    operator.run(unlock, locked.name, key=key)
    operator.run(switch_off, leader.name)

    eventually(lambda: operator.sees_healthy_cluster(leader.name))
    five.regains(before)
    assert AUTOLOCK not in five.lab.status().notes


@long
def test_the_runbook_unblocks_a_destroy_that_hangs_without_a_leader(tmp_path: Path):
    inspect, end = commands("pulumi destroy hangs")
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        operator = PageRunner(lab, tmp_path, lab.deploy({"quorate:managers": "3"}))
        lab.wait_healthy()
        observed = OutageWitness(lab)
        off = [host.instance_id for host in hosts(observed, "manager")[:2]]
        for instance in off:
            lab.switches.host_stop(instance)
        eventually(observed.leaderless)
        with short_termination_hooks(observed), running_destroy(lab) as destroy:
            eventually(lambda: sorted(operator.run(inspect).split()) == sorted(off))
            assert destroy.poll() is None
            operator.run(end)
            assert destroy.wait(300) == 0
        assert observed.groups() == {}
