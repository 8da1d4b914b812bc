"""Compares drains with Docker's drain, and `scripts/cluster status` with a script that makes the same calls.

The lab has one manager and three workers. Before each drain, all tasks are moved to one worker.
"""

from __future__ import annotations

import secrets
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from lab_swarm import CLUSTER, LabSwarm, until, use_aws_of
from pairs import Figure, paired
from quorate.client.request_table import RequestTable
from quorate.contract.requests import DONE, Request
from quorate.plurals import counted
from quorate_lab.lab import Lab

ROOT = Path(__file__).resolve().parents[1]
PYTHON = ROOT / ".venv/bin/python"
CONFIG = {"quorate:managers": "1", "quorate:survive": "none"}
TASKS, ROUNDS = 20, 5
BARE_STATUS = f"""
import boto3
table = boto3.client("dynamodb")
groups = boto3.client("autoscaling")
only = [{{"Name": "tag:quorate:cluster", "Values": ["{CLUSTER}"]}}]
pages = list(groups.get_paginator("describe_auto_scaling_groups").paginate(Filters=only))
for item in ("plan", "report", "report#scaling", "request#change", "answer#change", "request#roll"):
    table.get_item(TableName="{CLUSTER}", Key={{"id": {{"S": item}}}}, ConsistentRead=True)
boto3.client("sts").get_caller_identity()
reports = [{{"id": {{"S": f"report#{{number}}"}}}} for number in range(4)]
table.batch_get_item(RequestItems={{"{CLUSTER}": {{"Keys": reports}}}})
ec2 = boto3.client("ec2")
every_id = []
for name in [group["AutoScalingGroupName"] for page in pages for group in page["AutoScalingGroups"]]:
    for _ in range(2):
        [group] = groups.describe_auto_scaling_groups(AutoScalingGroupNames=[name])["AutoScalingGroups"]
    mixed = group.get("MixedInstancesPolicy")
    template = mixed["LaunchTemplate"]["LaunchTemplateSpecification"] if mixed else group["LaunchTemplate"]
    ec2.describe_launch_template_versions(
        LaunchTemplateId=template["LaunchTemplateId"], Versions=[template["Version"]]
    )
    ids = [instance["InstanceId"] for instance in group["Instances"]]
    described = ec2.describe_instances(InstanceIds=ids)
    every_id += ids
ec2.describe_instances(InstanceIds=every_id[:1])
ec2.describe_instances(InstanceIds=every_id)
image = described["Reservations"][0]["Instances"][0]["ImageId"]
ec2.describe_images(Filters=[{{"Name": "image-id", "Values": [image]}}])
"""


def figures() -> list[Figure]:
    found = []
    with tempfile.TemporaryDirectory(prefix="qd-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            use_aws_of(lab)
            swarm = Swarm(lab)
            for count in (1, 5):
                name = f"Drain {TASKS} tasks of {counted(count, 'service')} / plain Docker drain"
                ours, plain = partial(swarm.drain, count), partial(swarm.plain_drain, count)
                found.append(paired(name, 1.2, ours, plain, ROUNDS))
            return [*found, _status()]
        finally:
            lab.down()


def _status() -> Figure:
    def run(*argv: str | Path) -> Callable[[], float]:
        def timed() -> float:
            start = time.perf_counter()
            subprocess.run(argv, check=True, stdout=subprocess.DEVNULL)
            return time.perf_counter() - start

        return timed

    ours = run(ROOT / "scripts/cluster", "status", "--cluster", CLUSTER)
    return paired(
        "`quorate cluster status` / the same calls with boto3", 1.3, ours, run(PYTHON, "-c", BARE_STATUS), 10
    )


class Swarm:
    """The lab's swarm, whose first worker is drained repeatedly."""

    def __init__(self, lab: Lab) -> None:
        self._swarm = LabSwarm(lab)
        self._image = lab.image()
        self._node, *self._others = sorted(node.id for node in self._swarm.engine.nodes() if not node.member)
        self._table = RequestTable(CLUSTER, None)

    def drain(self, services: int) -> float:
        """Return the seconds from the steward accepting a drain request until the node is empty."""
        with self._all_tasks_on_one_node(services):
            request = Request(secrets.token_hex(8), "drain", (self._node,))
            assert self._table.post(request, self._table.request())
            until(lambda: (response := self._table.answer()) is not None and response.request == request.id)
            accepted = time.perf_counter()
            until(lambda: (response := self._table.answer()) is not None and response.finished)
            seconds, outcome = time.perf_counter() - accepted, self._table.answer()
            assert outcome is not None and outcome.state == DONE, outcome
            return seconds

    def plain_drain(self, services: int) -> float:
        """Return the seconds from a plain Docker drain until all tasks run on other nodes."""
        with self._all_tasks_on_one_node(services):
            start = time.perf_counter()
            self._swarm.set_availability("drain", [self._node])
            until(lambda: self._swarm.running(self._others) == TASKS)
            return time.perf_counter() - start

    @contextmanager
    def _all_tasks_on_one_node(self, services: int) -> Iterator[None]:
        """Run all tasks on the first worker. Afterwards, remove them and make the worker active again."""
        self._swarm.set_availability("pause", self._others)
        names = [f"web{number}" for number in range(services)]
        for name in names:
            argv = f"service create --detach --no-resolve-image --name {name} --replicas {TASKS // services}"
            self._swarm.docker(*argv.split(), "--stop-grace-period", "1s", self._image, "sleep", "1d")
        until(lambda: self._swarm.running([self._node]) == TASKS)
        self._swarm.set_availability("active", self._others)
        try:
            yield
        finally:
            self._swarm.docker("service", "rm", *names)
            until(lambda: self._swarm.running([self._node, *self._others]) == 0)
            self._swarm.set_availability("active", [self._node])
