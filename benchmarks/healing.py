"""Compares a cluster's recovery times with plain Swarm's, and measures the steward's idle CPU usage.

Each round injects the same failures into a scripted swarm (by_hand.sh) and into the lab.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path

from new_leader import wait_for_leader
from pairs import Figure
from quorate.errors import QuorateError
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.snapshot import Node
from quorate_lab.hosts.states import HostState
from quorate_lab.lab import Lab

BY_HAND = Path(__file__).with_name("by_hand.sh")
ROUNDS = 7
IDLE_SECONDS = 120
PAUSE_SECONDS = 30  # Lets the work that follows a start or an outage finish.
LOG_SECONDS = 5  # Lets a new manager receive the Raft log.
TIMEOUT_SECONDS = 240.0


def figures() -> list[Figure]:
    leaders: list[tuple[float, float]] = []
    replacements: list[tuple[float, float]] = []
    with tempfile.TemporaryDirectory(prefix="qh-") as folder:
        lab = Lab(folder)
        try:
            lab.up()
            idle = _idle(lab)
            for _ in range(ROUNDS):
                by_hand = subprocess.run([BY_HAND, "--hurt"], check=True, stdout=subprocess.PIPE)
                baseline = json.loads(by_hand.stdout)
                replacements.append((_replacement(lab), baseline["replaced"]))
                # A manager that loses power before it has the Raft log never votes again.
                time.sleep(LOG_SECONDS)
                leaders.append((_new_leader(lab), baseline["leader"]))
        finally:
            lab.down()
    return [
        Figure("Leader election after a zone outage / plain Swarm", *zip(*leaders, strict=True), 1.1),
        Figure(
            "Replace a terminated manager / scripted Docker commands",
            *zip(*replacements, strict=True),
            1.4,
        ),
        idle,
    ]


def _new_leader(lab: Lab) -> float:
    """Return the seconds from the leader's zone outage to a new leader, then restore the cluster."""
    leader = _leader(lab)
    zone = leader.zone
    lost = {host.address for host in lab.hosts() if host.zone == zone}
    engines = [str(host.docker_host) for host in _managers(lab) if host.zone != zone]
    start = time.perf_counter()
    lab.switches.zone_down(zone)
    wait_for_leader(engines, lost)
    seconds = time.perf_counter() - start
    lab.switches.zone_up(zone)
    lab.wait_healthy(TIMEOUT_SECONDS)
    return seconds


def _replacement(lab: Lab) -> float:
    """Return the seconds from terminating a follower until its replacement is a reachable manager."""
    leader = _leader(lab)
    engine = Engine(str(leader.docker_host))
    victim = next(host for host in _managers(lab) if host.instance_id != leader.instance_id)
    slot = next(n.labels["quorate.slot"] for n in engine.nodes() if n.address == victim.address)
    start = time.perf_counter()
    lab.aws.client("ec2").terminate_instances(InstanceIds=[victim.instance_id])

    def promoted(node: Node) -> bool:
        is_replacement = node.labels.get("quorate.slot") == slot and node.instance != victim.instance_id
        return is_replacement and node.reachable

    _until(lambda: any(map(promoted, engine.nodes())))
    seconds = time.perf_counter() - start
    lab.wait_healthy(TIMEOUT_SECONDS)
    return seconds


def _idle(lab: Lab) -> Figure:
    """Compare the leader's steward CPU time with elapsed time. The figure's name gives its AWS call rate."""
    time.sleep(PAUSE_SECONDS)
    leader = _leader(lab)
    before, calls = _cpu_seconds(leader), _calls(lab, leader)
    start = time.perf_counter()
    time.sleep(IDLE_SECONDS)
    used, elapsed = _cpu_seconds(leader) - before, time.perf_counter() - start
    per_minute = 60 * (_calls(lab, leader) - calls) / elapsed
    name = f"Steward CPU on an idle leader ({per_minute:.0f} AWS calls per minute) / one core"
    return Figure(name, (used,), (elapsed,), 0.005)


def _cpu_seconds(host: HostState) -> float:
    """Return the steward's user and system CPU time (fields 14 and 15 of /proc/PID/stat)."""
    assert host.pid is not None
    children = Path(f"/proc/{host.pid}/task/{host.pid}/children").read_text().split()
    namespace = Path(f"/proc/{children[0]}/ns/pid").readlink()
    ticks = 0
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            inside = (folder / "ns/pid").readlink() == namespace
            if inside and b"quorate.agent.steward" in (folder / "cmdline").read_bytes():
                fields = (folder / "stat").read_text().rpartition(")")[2].split()
                ticks += int(fields[11]) + int(fields[12])
        except OSError:
            continue
    assert ticks, f"no steward runs on {host.name}"
    return ticks / os.sysconf("SC_CLK_TCK")


def _calls(lab: Lab, host: HostState) -> int:
    with urllib.request.urlopen(f"{lab.endpoint}/quorate-lab/calls", timeout=10) as response:
        counted = json.loads(response.read())["calls"]
    return sum(entry["count"] for entry in counted if entry["principal"].endswith(f"/{host.instance_id}"))


def _managers(lab: Lab) -> list[HostState]:
    return [host for host in lab.hosts() if host.role == "manager" and host.docker_host is not None]


def _leader(lab: Lab) -> HostState:
    managers = _managers(lab)
    address = wait_for_leader([str(host.docker_host) for host in managers], set())
    return next(host for host in managers if host.address == address)


def _until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except QuorateError as error:
            print(error, file=sys.stderr)
        time.sleep(0.05)
    raise AssertionError(f"timed out after {TIMEOUT_SECONDS:.0f} s")
