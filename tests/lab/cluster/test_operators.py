"""An operator with only the stack's `operatorPolicy` runs `scripts/cluster` and the playbooks."""

from __future__ import annotations

import itertools
import json
import os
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

from quorate_lab.hosts.engines import engine_root, requested_engine
from quorate_lab.pulumi_engine import Action

from ..waiting import eventually
from .broken_engine import break_engine
from .conftest import Witness
from .operator_user import CLUSTER, REPOSITORY, OperatorUser

pytestmark = pytest.mark.usefixtures("discard_shared")

DIES_ONCE = """#!/bin/sh
[ ! -e /var/lib/docker/died ] || exec sleep infinity
touch /var/lib/docker/died
PATH={root}/usr/sbin:{root}/usr/bin:$PATH exec timeout 30 dockerd "$@"
"""
"""An engine that exits after 30 seconds and never responds again."""

KILLED = """
import os, signal, sys
from botocore.client import BaseClient
from quorate.cluster.playbooks.playbook_task import run_task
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
"""Runs the scale playbook task, and kills itself with SIGKILL after a given number of write calls."""


def test_the_operator_iam_policy_is_enough_to_read_status_and_drain_a_worker(
    shared: Witness, operator: OperatorUser
) -> None:
    status = eventually(lambda: _healthy_status(operator))
    assert status["tolerance"]["tolerates"]["zones"] == 1
    assert sorted(manager["zone"] for manager in status["report"]["managers"]) == sorted(
        shared.zones().elements()
    )
    assert {group["name"] for group in status["groups"]} == shared.groups().keys()

    worker = next(node for node in shared.nodes() if node["Spec"]["Role"] == "worker")
    name = worker["Description"]["Hostname"]
    assert operator.cluster("drain", name, "--check").returncode == 0
    drained = operator.cluster("drain", name)
    assert drained.returncode == 0, drained.stderr
    inactive = eventually(
        lambda: json.loads(operator.cluster("status", "--json").stdout)["report"]["resting"]
    )
    assert inactive == {name: "drain"}
    returned = operator.cluster("undrain", name)
    assert returned.returncode == 0, returned.stderr


def test_status_shows_the_report_of_a_node_whose_disk_stays_full(
    shared: Witness, operator: OperatorUser
) -> None:
    # Report it as the disk guard's unit does.
    name = next(host.name for host in shared.lab.hosts() if host.role == "worker")
    program = f"set -a; . /etc/quorate/environment; exec {sys.executable} -m quorate.agent.report_node"
    result = shared.lab.exec(name, ["sh", "-c", f"{program} its disk is 93 % full"])
    assert (result.returncode, result.stderr) == (0, "")
    assert "reports: its disk is 93 % full" in operator.cluster("status").stdout


@pytest.mark.parametrize("by", ["hand", pytest.param("the stewards", marks=pytest.mark.part("operations"))])
def test_round_trip_times_measured_by_managers_are_used_by_the_planner(
    shared: Witness, operator: OperatorUser, by: str, tmp_path: Path
) -> None:
    if by == "hand":
        # Each steward does this two minutes after it starts. One manager in each of two zones is enough.
        program = f"set -a; . /etc/quorate/environment; exec {sys.executable} -m quorate.agent.time_peers"
        by_zone = {host.zone: host.name for host in shared.lab.hosts() if host.role == "manager"}
        for name in list(by_zone.values())[:2]:
            result = shared.lab.exec(name, ["sh", "-c", program])
            assert (result.returncode, result.stderr) == (0, "")
    file = tmp_path / "rtt.json"
    eventually(lambda: operator.cluster("rtt", "--out", str(file)).returncode == 0 or time.sleep(5), 240)

    arguments = ["plan", "--managers", "5", "--from-aws", "--rtt", file, "--json"]
    environment = {**os.environ, **shared.lab.environment()}
    planned = subprocess.check_output([REPOSITORY / "scripts/quorum-layout", *arguments], env=environment)
    latencies = json.loads(planned)["layouts"][0]["commit_latency_ms"]
    assert {latency["leader_zone"] for latency in latencies if latency["whole"] > 0} == set(shared.zones())


def test_a_drain_continues_after_ctrl_c_and_can_be_cancelled(shared: Witness, operator: OperatorUser) -> None:
    # The worker runs a service that holds the drain.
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
        code, stderr = operator.interrupt("drain", name)
        assert (code, stderr.splitlines()[-1]) == (
            130,
            "quorate cluster: interrupted. The request continues. "
            f"Watch it with `quorate cluster follow --cluster {CLUSTER}`, "
            f"or stop it with `quorate cluster cancel --cluster {CLUSTER}`",
        )
        assert json.loads(operator.cluster("status", "--json").stdout)["request"]["nodes"] == [name]
        cancelled = operator.cluster("cancel")
        assert "cancelled: nothing is drained" in cancelled.stderr
    finally:
        shared.docker(shared.manager(), "service", "rm", "held")


def test_the_drain_playbook_accepts_an_inventory_pattern_and_is_idempotent(
    shared: Witness, operator: OperatorUser
) -> None:
    def inactive() -> set[str]:
        return {
            node["Description"]["Hostname"]
            for node in shared.nodes()
            if node["Spec"]["Role"] == "worker" and node["Spec"]["Availability"] != "active"
        }

    zone = next(node["Spec"]["Labels"]["quorate.zone"] for node in shared.managers())
    in_zone = {
        node["Description"]["Hostname"]
        for node in shared.nodes()
        if node["Spec"]["Role"] == "worker" and node["Spec"]["Labels"]["quorate.zone"] == zone
    }
    groups = f"pool_general:&state_running:&zone_{zone.replace('-', '_')}:!role_manager"
    by_groups = ("--inventory=inventory", "--extra-vars", json.dumps({"pattern": groups}))
    by_names = ("--extra-vars", json.dumps({"nodes": sorted(in_zone)}))

    assert "changed=1" in operator.playbook("drain", *by_groups)
    assert inactive() == in_zone
    assert "changed=0" in operator.playbook("drain", *by_names)
    assert "changed=1" in operator.playbook("undrain", *by_names)
    assert inactive() == set()


def test_scale_grows_a_pool_and_then_removes_the_nodes_that_its_dry_run_named(
    shared: Witness, operator: OperatorUser
) -> None:
    pool = f"{CLUSTER}-worker-general"

    def instances() -> set[str]:
        return {instance["InstanceId"] for instance in shared.groups()[pool]["Instances"]}

    def active() -> set[str]:
        nodes = [node["Spec"] for node in shared.nodes() if node["Status"]["State"] == "ready"]
        workers = [spec for spec in nodes if spec["Role"] == "worker" and spec["Availability"] == "active"]
        return {spec["Labels"]["quorate.instance"] for spec in workers}

    before = instances()
    grown = operator.cluster("scale", f"general={len(before) + 2}")
    assert grown.returncode == 0, grown.stderr
    assert active() == instances()
    assert len(instances()) == len(before) + 2
    shared.lab.refresh()
    assert {change.action for change in shared.lab.preview()} == {Action.SAME}

    checked = operator.cluster("scale", f"general={len(before)}", "--check", "--json")
    chosen = set(json.loads(checked.stdout)["chosen"])
    # After an interruption the drain continues, and repeating the command terminates the same nodes.
    code, stderr = operator.interrupt("scale", f"general={len(before)}")
    assert (code, "Run the same command again" in stderr) == (130, True)
    shrunk = operator.cluster("scale", f"general={len(before)}")
    assert shrunk.returncode == 0, shrunk.stderr
    left = eventually(lambda: (found := instances()) and len(found) == len(before) and found)
    assert left.isdisjoint(chosen)
    again = operator.cluster("scale", f"general={len(before)}", "--check")
    assert "nothing would change" in again.stdout


def test_scale_respects_pool_limits_and_scale_in_protection(shared: Witness, operator: OperatorUser) -> None:
    pool = f"{CLUSTER}-worker-general"
    instances = sorted(instance["InstanceId"] for instance in shared.groups()[pool]["Instances"])
    scaling = shared.aws("autoscaling")
    scaling.set_instance_protection(
        InstanceIds=instances, AutoScalingGroupName=pool, ProtectedFromScaleIn=True
    )
    protected = operator.cluster("scale", f"general={len(instances) - 1}")
    assert (protected.returncode, "protected from scale-in" in protected.stderr) == (1, True)
    scaling.set_instance_protection(
        InstanceIds=instances, AutoScalingGroupName=pool, ProtectedFromScaleIn=False
    )

    for size, reason in ((99, "its max is"), (0, "its min is")):
        refused = operator.cluster("scale", f"general={size}")
        assert refused.returncode == 1
        assert reason in refused.stderr


@pytest.mark.part("pools")
def test_scale_killed_after_each_write_resumes_with_the_nodes_it_had_chosen(
    shared: Witness, operator: OperatorUser
) -> None:
    def instances() -> set[str]:
        return {
            instance["InstanceId"] for instance in shared.groups()[f"{CLUSTER}-worker-general"]["Instances"]
        }

    def scale(size: int) -> int:
        """Repeat the scale, killing it one write call later each time.

        Return how often it was killed before it finished.
        """
        for calls in itertools.count(1):
            result = subprocess.run(
                [sys.executable, "-c", KILLED, f"{calls}", f"{size}", CLUSTER],
                env={**os.environ, **shared.lab.environment(), **operator.keys, "PYTHONPATH": "infra"},
                cwd=REPOSITORY,
                capture_output=True,
                text=True,
                check=False,
            )
            if result.returncode != -signal.SIGKILL:
                assert result.returncode == 0, result.stdout + result.stderr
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
    members = {
        instance["InstanceId"] for instance in shared.groups()[f"{CLUSTER}-worker-general"]["Instances"]
    }
    return {
        instance["InstanceId"]: instance["ImageId"]
        for instance in shared.instances()
        if instance["InstanceId"] in members
    }


def test_a_roll_to_an_image_that_cannot_join_keeps_all_old_nodes(
    shared: Witness, operator: OperatorUser
) -> None:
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


def test_a_roll_replaces_a_node_with_a_new_image_and_resumes_after_ctrl_c(
    shared: Witness, operator: OperatorUser
) -> None:
    def images() -> dict[str, str]:
        return images_of_pool(shared)

    before, fixed = images(), "ami-0900d0900d0900d09"
    try:
        shared.lab.deploy({"quorate:workerImage": fixed})
        assert f"{len(before)} nodes in pool general with an outdated" in operator.cluster("status").stdout
        checked = operator.cluster("roll", "general", "--check")
        assert all(instance in checked.stdout for instance in before)
        code, stderr = operator.interrupt("roll", "general", "--bake-time", "2")
        assert (code, "--resume" in stderr) == (130, True), stderr
        assert "roll of general is in progress" in operator.cluster("roll", "general").stderr
        paused, closed_window = images(), f"{datetime.now(UTC) - timedelta(days=1):%a 00:00-00:01 UTC}"
        assert (
            "maintenance window"
            in operator.interrupt("roll", "general", "--resume", "--window", closed_window)[1]
        )
        assert images() == paused
        rolled = operator.cluster("roll", "general", "--resume", "--bake-time", "2", "--max", "1")
        assert rolled.returncode == 0, rolled.stderr
        eventually(lambda: len(images()) == len(before))
        assert list(images().values()).count(fixed) == 1
    finally:
        shared.lab.deploy()


@pytest.mark.part("pools")
def test_a_roll_stops_if_a_new_nodes_engine_dies_during_the_observation_period(
    shared: Witness, operator: OperatorUser
) -> None:
    pool = f"{CLUSTER}-worker-general"
    before = {instance["InstanceId"] for instance in shared.groups()[pool]["Instances"]}
    dying = "ami-0d1ed0d1ed0d1ed0d"
    program = shared.lab.names.image(dying) / "usr/local/sbin/dockerd"
    program.parent.mkdir(parents=True)
    program.write_text(DIES_ONCE.format(root=engine_root(requested_engine())))
    program.chmod(0o755)
    try:
        shared.lab.deploy({"quorate:workerImage": dying})
        stopped = operator.cluster("roll", "general", "--bake-time", "60")
        assert stopped.returncode == 1, stopped.stderr
        assert "became unschedulable shortly after joining" in stopped.stderr
        assert eventually(
            lambda: {instance["InstanceId"] for instance in shared.groups()[pool]["Instances"]} == before
        )
    finally:
        shared.lab.deploy()


@pytest.mark.part("pools")
def test_a_roll_can_be_limited_to_one_zone_and_works_on_a_pool_at_its_max(
    shared: Witness, operator: OperatorUser
) -> None:
    def members() -> dict[str, str]:
        """Returns the zone of each instance."""
        group = shared.groups()[f"{CLUSTER}-worker-general"]
        return {instance["InstanceId"]: instance["AvailabilityZone"] for instance in group["Instances"]}

    before = members()
    size, zone = len(before), next(iter(before.values()))
    pool = {"name": "general", "min": size, "max": size, "instanceTypes": ["t3.small"]}
    shared.lab.deploy({"quorate:workerImage": "ami-0900d0900d0900d09"})
    try:
        unknown = operator.cluster("roll", "general", "--only", "use1-az99")
        assert (unknown.returncode, "no node of pool general" in unknown.stderr) == (2, True)
        replaced = operator.cluster("roll", "general", "--bake-time", "1", "--only", zone)
        assert replaced.returncode == 0, replaced.stderr
        after = eventually(lambda: len(found := members()) == size and found)
        assert before.items() - after.items() == {
            (instance, where) for instance, where in before.items() if where == zone
        }
        assert Counter(after.values()) == Counter(before.values())

        shared.lab.deploy(
            {"quorate:workers": json.dumps([pool]), "quorate:workerImage": "ami-0900d0900d0900d09"}
        )
        rolled = operator.cluster("roll", "general", "--bake-time", "1")
        assert rolled.returncode == 0, rolled.stderr
        eventually(lambda: len(members()) == size and before.keys().isdisjoint(members()))
    finally:
        shared.lab.deploy()


def test_the_operator_iam_policy_cannot_read_the_claim_or_resize_a_manager_group(
    shared: Witness, operator: OperatorUser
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


def _healthy_status(operator: OperatorUser) -> dict[str, Any] | None:
    """Return the status if the cluster is healthy, otherwise None."""
    status = operator.cluster("status", "--json")
    return json.loads(status.stdout) if status.returncode == 0 else None
