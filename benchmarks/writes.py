"""Times writes through 1, 3, 5 and 7 real managers, beside what `layout/latency.py` says of their network."""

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
    """All four clusters stand at once and are written to in turn; each is compared with the lone manager."""
    with ExitStack() as stack:
        clusters = {count: _cluster(stack, count) for count in SPREADS}
        seconds: dict[int, list[float]] = {count: [] for count in SPREADS}
        for _ in range(ROUNDS):
            for count, (leader, _) in clusters.items():
                seconds[count].append(_write(leader))
    found = []
    for count, (_, round_trip) in list(clusters.items())[1:]:
        said = worst(commit_latency(SPREADS[count], [[round_trip] * 3] * 3))
        more = 1000 * (statistics.median(seconds[count]) - statistics.median(seconds[1]))
        name = (
            f"Write latency with {count} managers / one manager: {more:+.2f} ms, {said:.2f} ms predicted "
            "from round trips"
        )
        found.append(Figure(name, tuple(seconds[count]), tuple(seconds[1]), None))
    return found


def _cluster(stack: ExitStack, count: int) -> tuple[docker.APIClient, float]:
    """Returns the leader's engine of a new cluster, and the milliseconds of a round trip in it."""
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
    """Returns the median seconds in which the leader commits a small config."""
    times = []
    for _ in range(WRITES):
        start = time.perf_counter()
        made = leader.create_config("timed", b"x")
        times.append(time.perf_counter() - start)
        leader.remove_config(made["ID"])
    return statistics.median(times)
