"""Compares write latency on 1, 3, 5 and 7 real managers with the prediction of `layout/latency.py`."""

from __future__ import annotations

import statistics
import sys
import tempfile
import time
from contextlib import ExitStack

import docker

from pairs import Figure
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.layout.latency import commit_latency, worst
from quorate_lab.lab import Lab

SPREADS = {1: (1, 0, 0), 3: (1, 1, 1), 5: (2, 2, 1), 7: (3, 2, 2)}
ROUNDS, WRITES = 9, 30
HANDSHAKES = """
import statistics, sys
from quorate.agent.time_peers import handshake_milliseconds
print(statistics.median(handshake_milliseconds(sys.argv[1]) for _ in range(25)))
"""


def figures() -> list[Figure]:
    """Run all four clusters at once, write to them in turn, and compare each with the single manager."""
    with ExitStack() as stack:
        clusters = {count: _cluster(stack, count) for count in SPREADS}
        seconds: dict[int, list[float]] = {count: [] for count in SPREADS}
        for _ in range(ROUNDS):
            for count, (leader, _) in clusters.items():
                seconds[count].append(_write(leader))
    results = []
    for count, (_, round_trip) in list(clusters.items())[1:]:
        predicted = worst(commit_latency(SPREADS[count], [[round_trip] * 3] * 3))
        extra = 1000 * (statistics.median(seconds[count]) - statistics.median(seconds[1]))
        name = (
            f"Write latency with {count} managers / one manager: {extra:+.2f} ms, {predicted:.2f} ms "
            "predicted from round trips"
        )
        results.append(Figure(name, tuple(seconds[count]), tuple(seconds[1]), None))
    return results


def _cluster(stack: ExitStack, count: int) -> tuple[docker.APIClient, float]:
    """Create a cluster. Return a client for its leader and its round-trip time in milliseconds."""
    lab = Lab(stack.enter_context(tempfile.TemporaryDirectory(prefix="qw-")))
    stack.callback(lab.down)
    status = lab.up({"quorate:managers": str(count), "quorate:survive": "none", "quorate:workers": "[]"})
    hosts = lab.hosts()
    assert len(hosts) == count
    assert status.leader is not None
    leader = next(host for host in hosts if host.name == status.leader.hostname)
    peer = next((host for host in hosts if host is not leader), leader)
    program = ["sh", "-c", 'set -a; . /etc/quorate/environment; exec "$0" "$@"', sys.executable, "-c"]
    round_trip = float(lab.exec(leader.name, [*program, HANDSHAKES, f"{peer.address}:{MANAGER_PORT}"]).stdout)
    return docker.APIClient(str(leader.docker_host), version="auto"), round_trip


def _write(leader: docker.APIClient) -> float:
    """Return the median seconds that the leader takes to commit a small config."""
    times = []
    for _ in range(WRITES):
        start = time.perf_counter()
        config = leader.create_config("timed", b"x")
        times.append(time.perf_counter() - start)
        leader.remove_config(config["ID"])
    return statistics.median(times)
