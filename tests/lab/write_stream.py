"""A steady stream of Raft writes, which measures the longest time without a successful one."""

import base64
import http.client
import json
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from itertools import count, pairwise

from quorate.errors import QuorateError
from quorate.swarm.backup.archive import WAL
from quorate.swarm.backup.wal import STATE_RECORD, _newest_first, last_entry
from quorate.swarm.docker.local_socket import UnixHTTPConnection
from quorate_lab.status import CERTIFICATE

from .waiting import PATIENCE

MAX_GAP_SECONDS = 30.0
"""Longer than an election, which begins 10 to 20 seconds after the leader fails."""
ELECTION_SECONDS = 20.0
"""The longest time that an election without a winner adds."""
INTERVAL_SECONDS = 0.3
TIMEOUT_SECONDS = 5.0
SMALL_BYTES, LARGE_BYTES = 100, 400_000
LARGE_EVERY = 11  # a prime, so that large writes go through each manager in turn


def write(engine, size, timeout=TIMEOUT_SECONDS):
    """Create and remove a config of `size` bytes. Return when the creation was confirmed, or None."""
    name, confirmed = f"write-{os.urandom(6).hex()}", None
    body = json.dumps({"Name": name, "Data": base64.b64encode(os.urandom(size)).decode()})
    connection = UnixHTTPConnection(engine.removeprefix("unix://"), timeout)
    with closing(connection), suppress(OSError, http.client.HTTPException):
        connection.request("POST", "/configs/create", body, {"Content-Type": "application/json"})
        response = connection.getresponse()
        response.read()
        if response.status == http.HTTPStatus.CREATED:
            confirmed = time.monotonic()
            connection.request("DELETE", f"/configs/{name}")
            connection.getresponse().read()
    return confirmed


def _raft_logs(lab):
    """Return the directory of each running manager's Raft log."""
    managers = [host.instance_id for host in lab.hosts() if host.role == "manager" and host.docker_host]
    swarms = [(lab.names.hosts / instance / CERTIFICATE).parents[1] for instance in managers]
    return [swarm / WAL for swarm in swarms]


def log_indexes(lab):
    return [index for _, index in map(last_entry, _raft_logs(lab))]


def raft_term(lab):
    """Return the highest term of any running manager, which grows by one with each election, won or not.

    That includes a manager behind a partition, so that its elections there do not excuse a later gap.
    """
    states = (next(_newest_first(log, STATE_RECORD), (0, 0, 0)) for log in _raft_logs(lab))
    return max((term for term, _, _ in states), default=0)


class WriteStream:
    """Writes through each manager in turn. The writes overlap, so that a dead manager delays no other."""

    def __init__(self, lab):
        self._lab = lab
        self._confirmed = [time.monotonic()]
        self._term, self._lock = raft_term(lab), threading.Lock()
        self.large_writes = 0
        self.elections = {}
        """The number of elections during each long gap, by the time at which the gap ended."""

    def longest_gap_without_lost_elections(self):
        """Return the longest gap, less the time for each election without a winner, and for at least one."""
        times = [*sorted(self._confirmed), time.monotonic()]
        return max(
            end - start - ELECTION_SECONDS * max(self._elections_between(start, end) - 1, 1)
            for start, end in pairwise(times)
        )

    def _elections_between(self, start, end):
        # The writes overlap, so the one that counted the elections may have been confirmed just after `end`.
        return sum(n for at, n in self.elections.items() if start < at <= end + TIMEOUT_SECONDS)

    def longest_gap(self, since=0.0):
        """Return the longest time without a write, among the gaps that ended after `since` or are open."""
        times = [*sorted(self._confirmed), time.monotonic()]
        return max(end - start for start, end in pairwise(times) if end > since)

    def resumed_after(self, moment):
        return max(self._confirmed) > moment

    def run(self, stop):
        with ThreadPoolExecutor(int(2 * TIMEOUT_SECONDS / INTERVAL_SECONDS)) as pool:
            for number in count():
                if engines := self._engines():
                    size = SMALL_BYTES if number % LARGE_EVERY else LARGE_BYTES
                    pool.submit(self._write, engines[number % len(engines)], size)
                if stop.wait(INTERVAL_SECONDS):
                    return

    def _engines(self):
        with suppress(QuorateError):
            return [h.docker_host for h in self._lab.hosts() if h.role == "manager" and h.docker_host]
        return []

    def _write(self, engine, size):
        if confirmed := write(engine, size):
            with self._lock:
                if confirmed - max(self._confirmed) > TIMEOUT_SECONDS:
                    self._count_elections(confirmed)
                self._confirmed.append(confirmed)
            self.large_writes += size == LARGE_BYTES

    def _count_elections(self, now):
        with suppress(OSError, QuorateError):
            term = raft_term(self._lab)
            self.elections[now], self._term = term - self._term, term


@contextmanager
def steady_writes(lab, leader_fails=False, manager_returns=False):
    """Write until the block has ended and writes succeed. Fail if none succeeded for MAX_GAP_SECONDS.

    With `leader_fails`, allow for each lost election: a follower that lacks the last write cannot win.
    `manager_returns` does the same. Swarm has no pre-vote, so a returning manager can depose the leader.
    """
    may_elect = leader_fails or manager_returns
    stream, stop = WriteStream(lab), threading.Event()
    thread = threading.Thread(target=stream.run, args=(stop,))
    thread.start()
    try:
        yield stream
        ended = time.monotonic()
        deadline = ended + (PATIENCE if may_elect else MAX_GAP_SECONDS)
        while not (stream.resumed_after(ended) and stream.large_writes) and time.monotonic() < deadline:
            time.sleep(0.1)
        gap = stream.longest_gap()
        unexplained = stream.longest_gap_without_lost_elections() if may_elect else gap
    finally:
        stop.set()
        thread.join()
    elections = list(stream.elections.values())
    assert unexplained < MAX_GAP_SECONDS, f"no write succeeded for {gap:.0f} s; elections: {elections}"
    assert stream.large_writes, "no large write succeeded"
