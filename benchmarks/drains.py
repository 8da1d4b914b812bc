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
from pathlib import Path

from lab_swarm import CLUSTER, LabSwarm, until, use_aws_of
from pairs import Figure, paired
from quorate.agent.steward.drain.forecast import forecast_services, unplaced_services
from quorate.contract.requests import Request
from quorate.operations.cluster.request_table import RequestTable
from quorate.placement import NodeInfo, Occupancy, Service, Task
from quorate.swarm.state.services import ServiceTask, SwarmService, Workload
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
list(groups.get_paginator("describe_auto_scaling_groups").paginate(Filters=only))
for item in ("plan", "report", "report#scaling", "request#change", "answer#change", "request#roll"):
    table.get_item(TableName="{CLUSTER}", Key={{"id": {{"S": item}}}}, ConsistentRead=True)
boto3.client("sts").get_caller_identity()
reports = [{{"id": {{"S": f"report#{{number}}"}}}} for number in range(4)]
table.batch_get_item(RequestItems={{"{CLUSTER}": {{"Keys": reports}}}})
ec2 = boto3.client("ec2")
for _ in range(2):
    pool = groups.describe_auto_scaling_groups(AutoScalingGroupNames=["{CLUSTER}-worker-general"])
[group] = pool["AutoScalingGroups"]
template = group["MixedInstancesPolicy"]["LaunchTemplate"]["LaunchTemplateSpecification"]
ec2.describe_launch_template_versions(
    LaunchTemplateId=template["LaunchTemplateId"], Versions=[template["Version"]]
)
ids = [one["InstanceId"] for one in group["Instances"]]
list(ec2.get_paginator("describe_instances").paginate(InstanceIds=ids))
"""


def figures() -> list[Figure]:
    return [_forecast(), *_lab_figures()]


def _forecast() -> Figure:
    """Time the drain pre-check in a swarm of 1,000 nodes, including the forecast for each zone outage."""
    zones, nodes, services, tasks = 3, 1000, 500, 20_000
    listed = tuple(
        NodeInfo(f"n{n}", zone=f"z{n % zones}", labels={"quorate.zone": f"z{n % zones}"})
        for n in range(nodes)
    )
    specs = tuple(Service(f"s{n}", f"web{n}", tasks // services) for n in range(services))
    placed = tuple(Task(f"s{n % services}", f"n{n % nodes}") for n in range(tasks))
    spec = {"Mode": {"Replicated": {"Replicas": tasks // services}}}
    workload = Workload(
        tuple(SwarmService(service.id, 1, {**spec, "Name": service.name}) for service in specs),
        tuple(ServiceTask(f"t{n}", task.service, task.node, n) for n, task in enumerate(placed)),
    )
    start = time.perf_counter()
    now, leaving = Occupancy(listed, specs, placed), frozenset({"n1", "n2"})
    forecast_services(workload, now, leaving)
    unplaced_services(now, leaving)
    accept_delays = time.perf_counter() - start
    return Figure(f"Drain check, {nodes} nodes and {tasks} tasks / 1 s", (accept_delays,), (1.0,), 1)


def _lab_figures() -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(prefix="qd-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            use_aws_of(lab)
            swarm = Swarm(lab)
            accept_delays: list[float] = []
            for services in (1, 5):
                pairs = [
                    (swarm.drain(services, accept_delays), swarm.plain_drain(services)) for _ in range(ROUNDS)
                ]
                name = f"Drain {TASKS} tasks of {services} service{'s' * (services > 1)} / plain Docker drain"
                yield Figure(name, *zip(*pairs, strict=True), 1.3)
            yield Figure(
                "Time until a request is accepted / 2 s", tuple(accept_delays), (2.0,) * len(accept_delays), 1
            )
            yield _status()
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

    def drain(self, services: int, accept_delays: list[float]) -> float:
        """Return the seconds from the steward accepting a drain request until the node is empty.

        Appends the seconds from posting the request until its acceptance to `accept_delays`.
        """
        with self._all_tasks_on_one_node(services):
            request = Request(secrets.token_hex(8), "drain", (self._node,))
            written = time.perf_counter()
            assert self._table.post(request, self._table.request())
            until(lambda: (response := self._table.answer()) is not None and response.request == request.id)
            accepted = time.perf_counter()
            accept_delays.append(accepted - written)
            until(lambda: (response := self._table.answer()) is not None and response.finished)
            return time.perf_counter() - accepted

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
