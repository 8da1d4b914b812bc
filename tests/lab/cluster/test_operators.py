"""An operator with the stack's `operatorPolicy` and nothing else runs `scripts/cluster` and the playbooks."""

from __future__ import annotations

import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from botocore.exceptions import ClientError

from quorate_lab.pulumi_engine import Action

from ..waiting import eventually
from .conftest import Witness
from .operator_user import CLUSTER, REPOSITORY, Operator

DIES_ONCE = """#!/bin/sh
[ ! -e /var/lib/docker/died ] || exec sleep infinity
touch /var/lib/docker/died
exec timeout 30 /usr/sbin/dockerd "$@"
"""
"""An engine that ends after half a minute and does not answer again."""

KILLED = """
import os, signal, sys
from botocore.client import BaseClient
from quorate.operations.cluster.playbook_task import run_task
left, size, cluster = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
call = BaseClient._make_api_call
def counted(client, operation, arguments):
    global left
    answer = call(client, operation, arguments)
    left -= not operation.startswith(("Describe", "Get", "BatchGet"))
    if not left:
        os.kill(os.getpid(), signal.SIGKILL)
    return answer
BaseClient._make_api_call = counted
result = run_task("scale", pool="general", size=size, cluster=cluster, say=print)
sys.exit(result["exit_code"])
"""
"""A scaling as its playbook runs it, which ends by SIGKILL after so many calls that change something."""


def break_engine(image: Path) -> None:
    """Has the engine of an image never start, and join wait for it for some seconds instead of minutes."""
    engine, agent = image / "usr/local/sbin/dockerd", image / "opt/quorate/quorate"
    engine.parent.mkdir(parents=True)
    engine.write_text("#!/bin/sh\nsleep 1; exit 1\n")
    engine.chmod(0o755)
    shutil.copytree(REPOSITORY / "infra/quorate", agent, ignore=shutil.ignore_patterns("__pycache__"))
    join = agent / "agent/join/__main__.py"
    shortened = join.read_text().replace("ENGINE_SECONDS = 180.0", "ENGINE_SECONDS = 3.0")
    assert shortened != join.read_text()
    join.write_text(shortened)


def test_an_operator_sees_the_cluster_and_drains_a_worker_with_that_policy_alone(
    shared: Witness, operator: Operator
) -> None:
    said = eventually(lambda: _whole(operator))
    assert said["tolerance"]["tolerates"]["zones"] == 1
    assert sorted(one["zone"] for one in said["report"]["managers"]) == sorted(shared.zones().elements())
    assert {one["name"] for one in said["groups"]} == shared.groups().keys()

    worker = next(node for node in shared.nodes() if node["Spec"]["Role"] == "worker")
    name = worker["Description"]["Hostname"]
    assert operator.cluster("drain", name, "--check").returncode == 0
    drained = operator.cluster("drain", name)
    assert drained.returncode == 0, drained.stderr
    resting = eventually(lambda: json.loads(operator.cluster("status", "--json").stdout)["report"]["resting"])
    assert resting == {name: "drain"}
    returned = operator.cluster("undrain", name)
    assert returned.returncode == 0, returned.stderr


def test_a_node_whose_disk_stays_full_says_so_to_whoever_looks(shared: Witness, operator: Operator) -> None:
    # as the disk guard's unit does it
    name = next(host.name for host in shared.lab.hosts() if host.role == "worker")
    program = f"set -a; . /etc/quorate/environment; exec {sys.executable} -m quorate.agent.report_node"
    done = shared.lab.exec(name, ["sh", "-c", f"{program} its disk is 93 % full"])
    assert (done.returncode, done.stderr) == (0, "")
    assert "reports: its disk is 93 % full" in operator.cluster("status").stdout


@pytest.mark.parametrize("by", ["hand", pytest.param("the stewards", marks=pytest.mark.part("account"))])
def test_round_trips_that_managers_measure_give_the_planner_its_latencies(
    shared: Witness, operator: Operator, by: str, tmp_path: Path
) -> None:
    if by == "hand":
        # as each steward does it two minutes after its start; one in each of two zones is enough
        program = f"set -a; . /etc/quorate/environment; exec {sys.executable} -m quorate.agent.time_peers"
        by_zone = {host.zone: host.name for host in shared.lab.hosts() if host.role == "manager"}
        for name in list(by_zone.values())[:2]:
            done = shared.lab.exec(name, ["sh", "-c", program])
            assert (done.returncode, done.stderr) == (0, "")
    file = tmp_path / "rtt.json"
    eventually(lambda: operator.cluster("rtt", "--out", str(file)).returncode == 0 or time.sleep(5), 240)

    words = ["plan", "--managers", "5", "--from-aws", "--rtt", file, "--json"]
    environment = {**os.environ, **shared.lab.environment()}
    planned = subprocess.check_output([REPOSITORY / "scripts/quorum-layout", *words], env=environment)
    latencies = json.loads(planned)["layouts"][0]["commit_latency_ms"]
    assert {one["leader_zone"] for one in latencies if one["whole"] > 0} == set(shared.zones())


def test_a_drain_goes_on_when_its_command_is_interrupted_and_can_be_cancelled(
    shared: Witness, operator: Operator
) -> None:
    # given a worker whose service is not to be moved yet
    worker = next(node for node in shared.nodes() if node["Spec"]["Role"] == "worker")
    name = worker["Description"]["Hostname"]
    where = ("--constraint", f"node.id=={worker['ID']}", "--endpoint-mode", "dnsrr")
    held = ("--name", "held", "--label", "quorate.drain=hold", *where)
    shared.docker(
        shared.manager(),
        "service",
        "create",
        "--detach",
        *held,
        shared.push_image(),
        "/bin/busybox",
        "sleep",
        "1d",
    )
    try:
        eventually(lambda: shared.running("held") or None)
        code, said = operator.interrupt("drain", name)
        assert (code, said.splitlines()[-1]) == (
            130,
            "quorate cluster: interrupted. The request continues. "
            "Watch it with `quorate cluster follow`, or stop it with `quorate cluster cancel`",
        )
        assert json.loads(operator.cluster("status", "--json").stdout)["request"]["nodes"] == [name]
        cancelled = operator.cluster("cancel")
        assert "cancelled: nothing is drained" in cancelled.stderr
    finally:
        shared.docker(shared.manager(), "service", "rm", "held")


def test_a_playbook_drains_the_workers_of_a_zone_by_their_groups_and_changes_nothing_twice(
    shared: Witness, operator: Operator
) -> None:
    def resting() -> set[str]:
        return {
            node["Description"]["Hostname"]
            for node in shared.nodes()
            if node["Spec"]["Role"] == "worker" and node["Spec"]["Availability"] != "active"
        }

    zone = next(node["Spec"]["Labels"]["quorate.zone"] for node in shared.managers())
    there = {
        node["Description"]["Hostname"]
        for node in shared.nodes()
        if node["Spec"]["Role"] == "worker" and node["Spec"]["Labels"]["quorate.zone"] == zone
    }
    groups = f"pool_general:&state_running:&zone_{zone.replace('-', '_')}:!role_manager"
    by_groups = ("--inventory=inventory", "--extra-vars", json.dumps({"pattern": groups}))
    by_names = ("--extra-vars", json.dumps({"nodes": sorted(there)}))

    assert "changed=1" in operator.playbook("drain", *by_groups)
    assert resting() == there
    assert "changed=0" in operator.playbook("drain", *by_names)
    assert "changed=1" in operator.playbook("undrain", *by_names)
    assert resting() == set()


def test_a_pool_grows_and_gives_back_the_nodes_that_the_check_named(
    shared: Witness, operator: Operator
) -> None:
    pool = f"{CLUSTER}-worker-general"

    def instances() -> set[str]:
        return {one["InstanceId"] for one in shared.groups()[pool]["Instances"]}

    def active() -> set[str]:
        nodes = [node["Spec"] for node in shared.nodes() if node["Status"]["State"] == "ready"]
        workers = [one for one in nodes if one["Role"] == "worker" and one["Availability"] == "active"]
        return {one["Labels"]["quorate.instance"] for one in workers}

    before = instances()
    grown = operator.cluster("scale", f"general={len(before) + 2}")
    assert grown.returncode == 0, grown.stderr
    assert active() == instances()
    assert len(instances()) == len(before) + 2
    shared.lab.refresh()
    assert {change.action for change in shared.lab.preview()} == {Action.SAME}

    checked = operator.cluster("scale", f"general={len(before)}", "--check", "--json")
    chosen = set(json.loads(checked.stdout)["chosen"])
    # when the command is interrupted, then the drain goes on and the same command ends what it has chosen
    code, said = operator.interrupt("scale", f"general={len(before)}")
    assert (code, "Run the same command again" in said) == (130, True)
    shrunk = operator.cluster("scale", f"general={len(before)}")
    assert shrunk.returncode == 0, shrunk.stderr
    left = eventually(lambda: (found := instances()) and len(found) == len(before) and found)
    assert left.isdisjoint(chosen)
    again = operator.cluster("scale", f"general={len(before)}", "--check")
    assert "nothing would change" in again.stdout


def test_a_pool_keeps_to_its_bounds_and_the_nodes_that_somebody_protects(
    shared: Witness, operator: Operator
) -> None:
    pool = f"{CLUSTER}-worker-general"
    there = sorted(one["InstanceId"] for one in shared.groups()[pool]["Instances"])
    scaling = shared.aws("autoscaling")
    scaling.set_instance_protection(InstanceIds=there, AutoScalingGroupName=pool, ProtectedFromScaleIn=True)
    protected = operator.cluster("scale", f"general={len(there) - 1}")
    assert (protected.returncode, "protected from scale-in" in protected.stderr) == (1, True)
    scaling.set_instance_protection(InstanceIds=there, AutoScalingGroupName=pool, ProtectedFromScaleIn=False)

    for size, reason in ((99, "its max is"), (0, "its min is")):
        refused = operator.cluster("scale", f"general={size}")
        assert refused.returncode == 1
        assert reason in refused.stderr


@pytest.mark.part("pools")
def test_a_scaling_that_is_killed_after_each_of_its_calls_goes_on_with_what_it_has_chosen(
    shared: Witness, operator: Operator
) -> None:
    def instances() -> set[str]:
        return {one["InstanceId"] for one in shared.groups()[f"{CLUSTER}-worker-general"]["Instances"]}

    def scale(size: int) -> int:
        """Runs the scaling again and again, killed after one changing call more each time.

        Returns how often it was killed before it came to its end.
        """
        for calls in itertools.count(1):
            done = subprocess.run(
                [sys.executable, "-c", KILLED, f"{calls}", f"{size}", CLUSTER],
                env={**os.environ, **shared.lab.environment(), **operator.keys, "PYTHONPATH": "infra"},
                cwd=REPOSITORY,
                capture_output=True,
                text=True,
                check=False,
            )
            if done.returncode != -signal.SIGKILL:
                assert done.returncode == 0, done.stdout + done.stderr
                return calls - 1
        raise AssertionError

    before = instances()
    assert scale(len(before) + 2) >= 1
    assert len(instances()) == len(before) + 2
    checked = operator.cluster("scale", f"general={len(before)}", "--check", "--json")
    chosen = set(json.loads(checked.stdout)["chosen"])
    assert scale(len(before)) >= 3
    left = eventually(lambda: (found := instances()) and len(found) == len(before) and found)
    assert left.isdisjoint(chosen)


def images_of_pool(shared: Witness) -> dict[str, str]:
    """Returns the image of each instance of the pool."""
    members = {one["InstanceId"] for one in shared.groups()[f"{CLUSTER}-worker-general"]["Instances"]}
    return {one["InstanceId"]: one["ImageId"] for one in shared.instances() if one["InstanceId"] in members}


def test_a_roll_to_an_image_that_does_not_join_costs_no_old_node(shared: Witness, operator: Operator) -> None:
    before = images_of_pool(shared)
    assert "outdated image" not in operator.cluster("status").stdout
    broken = "ami-0bad0bad0bad0bad0"
    break_engine(shared.lab.names.image(broken))
    try:
        shared.lab.deploy({"quorate:workerImage": broken})
        stopped = operator.cluster("roll", "general", "--timeout", "60")
        assert stopped.returncode == 1, stopped.stderr
        assert "roll-back" in stopped.stderr
        assert "reported: the engine at" in stopped.stderr
        assert eventually(lambda: images_of_pool(shared) == before)
    finally:
        shared.lab.deploy()


def test_a_roll_replaces_a_node_by_one_of_another_image_and_goes_on_after_an_interruption(
    shared: Witness, operator: Operator
) -> None:
    def images() -> dict[str, str]:
        return images_of_pool(shared)

    before, mended = images(), "ami-0900d0900d0900d09"
    try:
        shared.lab.deploy({"quorate:workerImage": mended})
        assert f"{len(before)} nodes in pool general with an outdated" in operator.cluster("status").stdout
        checked = operator.cluster("roll", "general", "--check")
        assert all(one in checked.stdout for one in before)
        code, said = operator.interrupt("roll", "general", "--bake-time", "2")
        assert (code, "--resume" in said) == (130, True), said
        assert "roll of general is in progress" in operator.cluster("roll", "general").stderr
        there, over = images(), f"{datetime.now(UTC) - timedelta(days=1):%a 00:00-00:01 UTC}"
        assert "maintenance window" in operator.interrupt("roll", "general", "--resume", "--window", over)[1]
        assert images() == there
        rolled = operator.cluster("roll", "general", "--resume", "--bake-time", "2", "--max", "1")
        assert rolled.returncode == 0, rolled.stderr
        eventually(lambda: len(images()) == len(before))
        assert list(images().values()).count(mended) == 1
    finally:
        shared.lab.deploy()


@pytest.mark.part("pools")
def test_a_roll_stops_at_a_node_whose_engine_dies_soon_after_it_took_tasks(
    shared: Witness, operator: Operator
) -> None:
    pool = f"{CLUSTER}-worker-general"
    before = {one["InstanceId"] for one in shared.groups()[pool]["Instances"]}
    dying = "ami-0d1ed0d1ed0d1ed0d"
    program = shared.lab.names.image(dying) / "usr/local/sbin/dockerd"
    program.parent.mkdir(parents=True)
    program.write_text(DIES_ONCE)
    program.chmod(0o755)
    try:
        shared.lab.deploy({"quorate:workerImage": dying})
        stopped = operator.cluster("roll", "general", "--bake-time", "60")
        assert stopped.returncode == 1, stopped.stderr
        assert "became unschedulable shortly after joining" in stopped.stderr
        assert eventually(lambda: {one["InstanceId"] for one in shared.groups()[pool]["Instances"]} == before)
    finally:
        shared.lab.deploy()


@pytest.mark.part("pools")
def test_one_zone_of_a_pool_is_rolled_in_its_place_and_a_pool_at_its_max_node_by_node(
    shared: Witness, operator: Operator
) -> None:
    def members() -> dict[str, str]:
        """Returns the zone of each instance."""
        group = shared.groups()[f"{CLUSTER}-worker-general"]
        return {one["InstanceId"]: one["AvailabilityZone"] for one in group["Instances"]}

    before = members()
    size, zone = len(before), next(iter(before.values()))
    pool = {"name": "general", "min": size, "max": size, "instanceTypes": ["t3.small"]}
    shared.lab.deploy({"quorate:workerImage": "ami-0900d0900d0900d09"})
    try:
        unknown = operator.cluster("roll", "general", "--only", "use1-az99")
        assert (unknown.returncode, "no node of pool general" in unknown.stderr) == (2, True)
        replaced = operator.cluster("roll", "general", "--bake-time", "1", "--only", zone)
        assert replaced.returncode == 0, replaced.stderr
        now = eventually(lambda: len(found := members()) == size and found)
        assert before.items() - now.items() == {
            (one, where) for one, where in before.items() if where == zone
        }
        assert Counter(now.values()) == Counter(before.values())

        shared.lab.deploy(
            {"quorate:workers": json.dumps([pool]), "quorate:workerImage": "ami-0900d0900d0900d09"}
        )
        rolled = operator.cluster("roll", "general", "--bake-time", "1")
        assert rolled.returncode == 0, rolled.stderr
        eventually(lambda: len(members()) == size and before.keys().isdisjoint(members()))
    finally:
        shared.lab.deploy()


def test_that_policy_neither_reads_what_nodes_agree_on_nor_touches_a_manager(
    shared: Witness, operator: Operator
) -> None:
    table = operator.aws("dynamodb")
    group = {"AutoScalingGroupName": next(name for name in shared.groups() if "-manager-" in name)}
    for denied in (
        lambda: table.get_item(TableName=CLUSTER, Key={"id": {"S": "claim"}}),
        lambda: table.put_item(TableName=CLUSTER, Item={"id": {"S": "answer#change"}}),
        lambda: operator.aws("autoscaling").set_desired_capacity(**group, DesiredCapacity=0),
    ):
        with pytest.raises(ClientError, match="is not authorized to perform"):
            denied()


def _whole(operator: Operator) -> dict[str, Any] | None:
    """Returns the state once the leader's report says that all is well."""
    said = operator.cluster("status", "--json")
    return json.loads(said.stdout) if said.returncode == 0 else None
