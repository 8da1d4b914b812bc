"""Compares pool scale-out, scale-in, Spot interruption and rolls with the same steps scripted directly.

The lab has one manager. Twenty tasks run on its workers throughout.
"""

from __future__ import annotations

import json
import secrets
import subprocess
import tempfile
import time
from pathlib import Path

from lab_swarm import CLUSTER, LabSwarm, until, use_aws_of
from pairs import Figure
from quorate.contract.requests import Request
from quorate.operations.cluster.pools.group import PoolGroup
from quorate.operations.cluster.pools.roll import Pace, roll_pool
from quorate.operations.cluster.pools.scale import scale_pool
from quorate.operations.cluster.request_table import RequestTable
from quorate_lab.lab import Lab

BY_HAND = Path(__file__).with_name("by_hand.sh")
POOL = {"name": "general", "min": 1, "max": 8, "desired": 3, "instanceTypes": ["t3.small"]}
SPOT = {**POOL, "name": "spot", "max": 2, "desired": 1, "spot": True}
ONE_MANAGER = {"quorate:managers": "1", "quorate:survive": "none"}
TASKS, ROUNDS = 20, 3


def figures() -> list[Figure]:
    grown, shrunk, noticed = list[tuple[float, float]](), list[tuple[float, float]](), list[float]()
    with tempfile.TemporaryDirectory(prefix="qp-") as folder:
        lab = Lab(folder)
        try:
            lab.up({**ONE_MANAGER, "quorate:workers": json.dumps([POOL, SPOT])})
            use_aws_of(lab)
            pool = LabPool(lab)
            for _ in range(ROUNDS):
                by_hand = subprocess.run([BY_HAND, "--grow"], check=True, stdout=subprocess.PIPE)
                baseline = json.loads(by_hand.stdout)
                grown.append((pool.grow(6), baseline["three"]))
                shrunk.append((pool.shrink(3), pool.plain_drain_of_three()))
                noticed.append(pool.interrupt())
            pool.grow(6)
            drained = sum(pool.plain_drain([node]) for node in pool.workers())
            image = {"quorate:workerImage": "ami-0900d0900d0900d09"}
            lab.deploy({**ONE_MANAGER, "quorate:workers": json.dumps([POOL, SPOT]), **image})
            rolled = (pool.roll(), 6 * baseline["one"] + drained)
        finally:
            lab.down()
    bare = "scripted start and join of three engines"
    return [
        Figure(f"Scale out from 3 to 6 active nodes / {bare}", *zip(*grown, strict=True), 2.5),
        Figure(
            f"Scale in from 6 to 3 nodes, moving {TASKS} tasks / plain Docker drain",
            *zip(*shrunk, strict=True),
            1.3,
        ),
        Figure("Spot interruption to first rescheduled task / 15 s", tuple(noticed), (15.0,) * ROUNDS, 1),
        Figure(
            "Roll six nodes / scripted start, join and drain",
            (rolled[0],),
            (rolled[1],),
            1.3,
        ),
    ]


class LabPool:
    """The pool of the lab's workers, with a service of twenty tasks."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self._swarm = LabSwarm(lab)
        self._table = RequestTable(CLUSTER, None)
        self._pool = PoolGroup(CLUSTER, self._table.session, "general")
        command = f"service create --detach --no-resolve-image --name web --replicas {TASKS}"
        self._swarm.docker(*command.split(), "--stop-grace-period", "1s", lab.image(), "sleep", "1d")
        until(lambda: self._swarm.running(self._nodes()) == TASKS)

    def workers(self, pool: str = "general") -> list[str]:
        """Return the IDs of the pool's ready, active nodes."""
        return [
            node.id
            for node in self._swarm.engine.nodes()
            if node.labels.get("quorate.pool") == pool and node.ready and node.availability == "active"
        ]

    def grow(self, size: int) -> float:
        start = time.perf_counter()
        self._pool.set_desired(size)
        until(lambda: len(self.workers()) == size)
        return time.perf_counter() - start

    def shrink(self, size: int) -> float:
        """Return the seconds to scale in to `size`, with all tasks starting on the nodes to be removed."""
        instances = {node.id: node.labels["quorate.instance"] for node in self._swarm.engine.nodes()}
        staying = self.workers()[:size]
        self._crowd(self.workers()[size:])
        self._protect([instances[node] for node in staying], protected=True)
        start = time.perf_counter()
        scale_pool(self._table, self._pool, size, self._request("scale"), lambda about, text: None)
        seconds = time.perf_counter() - start
        self._protect([instances[node] for node in staying], protected=False)
        return seconds

    def _protect(self, instances: list[str], *, protected: bool) -> None:
        """Turn scale-in protection on or off for these instances."""
        self._lab.aws.client("autoscaling").set_instance_protection(
            AutoScalingGroupName=self._pool.name, InstanceIds=instances, ProtectedFromScaleIn=protected
        )

    def plain_drain_of_three(self) -> float:
        """Scale out to six nodes, and time a plain Docker drain of three nodes that run all tasks."""
        self.grow(6)
        three = self.workers()[:3]
        self._crowd(three)
        seconds = self.plain_drain(three)
        scale_pool(self._table, self._pool, 3, self._request("scale"), lambda about, text: None)
        return seconds

    def plain_drain(self, nodes: list[str]) -> float:
        """Time a plain Docker drain until all tasks run elsewhere, then make the nodes active again."""
        elsewhere = [node for node in self._nodes() if node not in nodes]
        start = time.perf_counter()
        self._swarm.set_availability("drain", nodes)
        until(lambda: self._swarm.running(elsewhere) == TASKS)
        seconds = time.perf_counter() - start
        self._swarm.set_availability("active", nodes)
        return seconds

    def interrupt(self) -> float:
        """Return the seconds from a Spot interruption until one of the instance's tasks runs elsewhere."""
        (spot,) = self.workers("spot")
        self._crowd([spot])
        others = [node for node in self._nodes() if node != spot]
        instance = next(
            node.labels["quorate.instance"] for node in self._swarm.engine.nodes() if node.id == spot
        )
        start = time.perf_counter()
        self._lab.switches.host_interrupt(instance)
        until(lambda: self._swarm.running(others) > 0)
        seconds = time.perf_counter() - start
        until(lambda: (now := self.workers("spot")) != [spot] and len(now) == 1)
        return seconds

    def roll(self) -> float:
        start = time.perf_counter()
        result = roll_pool(
            self._table, self._pool, Pace(bake_seconds=0), self._request("roll"), lambda about, text: None
        )
        assert len(result.went) == 6
        return time.perf_counter() - start

    def _request(self, kind: str) -> Request:
        return Request(secrets.token_hex(8), kind, accept_exposure=True)

    def _nodes(self) -> list[str]:
        return [*self.workers(), *self.workers("spot")]

    def _crowd(self, nodes: list[str]) -> None:
        """Move every task to these nodes."""
        others = [node for node in self._nodes() if node not in nodes]
        self._swarm.set_availability("drain", others)
        until(lambda: self._swarm.running(nodes) == TASKS)
        self._swarm.set_availability("active", others)
