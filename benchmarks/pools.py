"""Compares pool scale-out, scale-in, Spot interruption and rolls with the same steps scripted directly.

The lab has one manager. Twenty tasks run on its workers throughout. Each scale-in and roll starts with an
idle leader, which takes up to two seconds to notice the first request.
"""

from __future__ import annotations

import itertools
import json
import secrets
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from lab_swarm import CLUSTER, LabSwarm, until, use_aws_of
from pairs import Figure
from quorate.agent.steward.pacing import AT_WORK_SECONDS
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.outdated import outdated
from quorate.cluster.pools.roll import Pace, roll_pool
from quorate.cluster.pools.scale import scale_pool
from quorate.contract.requests import Request
from quorate_lab.lab import Lab

BY_HAND = Path(__file__).with_name("by_hand.sh")
CLI = Path(__file__).resolve().parents[1] / "scripts/cluster"
POOL = {"name": "general", "min": 1, "max": 8, "desired": 3, "instanceTypes": ["t3.small"]}
SPOT = {**POOL, "name": "spot", "max": 2, "desired": 1, "spot": True}
ONE_MANAGER = {"quorate:managers": "1", "quorate:survive": "none"}
CONFIG = {**ONE_MANAGER, "quorate:workers": json.dumps([POOL, SPOT])}
ROOM_FOR_TWO_BATCHES = {**ONE_MANAGER, "quorate:workers": json.dumps([{**POOL, "max": 10}, SPOT])}
IMAGES = ("ami-0900d0900d0900d09", "ami-0900d0900d0900d0a")
TASKS, ROUNDS = 20, 3
ROLL_BASELINE = "scripted start, join and drain"
ROWS = {
    "grow": ("Scale out from 3 to 6 active nodes / scripted start and join of three engines", 2.5),
    "shrink": (f"Scale in from 6 to 3 nodes, moving {TASKS} tasks / plain Docker drain", 1.2),
    "interrupt": ("Spot interruption to first rescheduled task / 15 s", 1),
    "roll": (f"Roll six nodes, `max: 8` / {ROLL_BASELINE}", 1.3),
    "overlap": (f"Roll six nodes, `max: 10` / {ROLL_BASELINE}", 1.3),
    "command": (f"`quorate cluster roll`, `max: 10`, with Ansible's startup / {ROLL_BASELINE}", 1.5),
}


def figures() -> list[Figure]:
    with tempfile.TemporaryDirectory(prefix="qp-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            use_aws_of(lab)
            pool = LabPool(lab)
            pool.command("--check")  # An installation has its bytecode, but a new checkout does not.
            rounds = [_round(pool) for _ in range(ROUNDS)]
        finally:
            lab.down()
    return [
        Figure(name, *zip(*(pairs[key] for pairs in rounds), strict=True), target)
        for key, (name, target) in ROWS.items()
    ]


def _round(pool: LabPool) -> dict[str, tuple[float, float]]:
    """Measure one pair for each row. The pool has three nodes before and after."""
    by_hand = json.loads(subprocess.run([BY_HAND, "--grow"], check=True, stdout=subprocess.PIPE).stdout)
    pairs = {"grow": (pool.grow(6), by_hand["three"])}
    scripted_roll = 6 * by_hand["one"] + sum(pool.plain_drain([node]) for node in pool.workers())
    pairs["roll"] = pool.timed_roll(pool.roll, CONFIG), scripted_roll
    pairs["overlap"] = pool.timed_roll(pool.roll, ROOM_FOR_TWO_BATCHES), scripted_roll
    pairs["command"] = pool.timed_roll(pool.command, ROOM_FOR_TWO_BATCHES), scripted_roll
    plain_drain = pool.plain_drain_of_three()
    pairs["interrupt"] = pool.interrupt(), 15.0
    pairs["shrink"] = pool.shrink(3), plain_drain
    return pairs


class LabPool:
    """The pool of the lab's workers, with a service of twenty tasks."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self._swarm = LabSwarm(lab)
        self._table = RequestTable(CLUSTER, None)
        self._pool = PoolGroup(CLUSTER, self._table.session, "general")
        self._images, self._idle_at = itertools.cycle(IMAGES), 0.0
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
        request = self._request("scale")
        seconds = self._timed(lambda: scale_pool(self._table, self._pool, size, request, _ignore))
        self._protect([instances[node] for node in staying], protected=False)
        return seconds

    def _protect(self, instances: list[str], *, protected: bool) -> None:
        """Turn scale-in protection on or off for these instances."""
        self._lab.aws.client("autoscaling").set_instance_protection(
            AutoScalingGroupName=self._pool.name, InstanceIds=instances, ProtectedFromScaleIn=protected
        )

    def plain_drain_of_three(self) -> float:
        """Time a plain Docker drain of three of the six nodes, which run all tasks."""
        three = self.workers()[:3]
        self._crowd(three)
        return self.plain_drain(three)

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

    def timed_roll(self, roll: Callable[[], None], config: dict[str, str]) -> float:
        """Change the pool's image, and return the seconds that `roll` takes to replace all six nodes."""
        self._lab.deploy({**config, "quorate:workerImage": next(self._images)})
        assert len(outdated(self._pool)) == 6
        seconds = self._timed(roll)
        assert not outdated(self._pool) and len(self.workers()) == 6
        until(lambda: len(self._pool.size().instances) == 6)
        return seconds

    def roll(self) -> None:
        roll_pool(self._table, self._pool, Pace(bake_seconds=0), self._request("roll"), _ignore)

    def command(self, *options: str) -> None:
        """Roll the pool as a user does, with the shortest bake time that the command accepts."""
        argv = [str(CLI), "roll", "general", "--cluster", CLUSTER, "--bake-time", "1s", *options]
        done = subprocess.run(argv, check=False, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr

    def _timed(self, operation: Callable[[], object]) -> float:
        """Time an operation once the leader has stopped expecting further requests."""
        time.sleep(max(0.0, self._idle_at - time.perf_counter()))
        start = time.perf_counter()
        operation()
        end = time.perf_counter()
        self._idle_at = end + AT_WORK_SECONDS
        return end - start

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


def _ignore(about: str, text: str) -> None:
    """Discard a line of progress."""
