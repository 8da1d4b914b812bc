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
from quorate.swarm.backup.wal import last_entry
from quorate.swarm.docker.local_socket import UnixHTTPConnection
from quorate_lab.status import CERTIFICATE

MAX_GAP_SECONDS = 30.0
"""Longer than an election, which begins 10 to 20 seconds after the leader fails."""
ELECTION_SECONDS = 20.0
"""The longest time that an election without a winner adds."""
SPLIT_VOTE_SECONDS = MAX_GAP_SECONDS + ELECTION_SECONDS
"""Longer than two elections. Tests that share the CPU and fail the leader allow for a split vote."""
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


def _last_entries(lab):
    """Return the term and index of the last entry in each running manager's Raft log."""
    managers = [host.instance_id for host in lab.hosts() if host.role == "manager" and host.docker_host]
    swarms = [(lab.names.hosts / instance / CERTIFICATE).parents[1] for instance in managers]
    return [last_entry(swarm / WAL) for swarm in swarms]


def log_indexes(lab):
    return [index for _, index in _last_entries(lab)]


def raft_term(lab):
    """Return the current leader's term, which grows by one with each election, won or not."""
    return max(term for term, _ in _last_entries(lab))


class WriteStream:
    """Writes through each manager in turn. The writes overlap, so that a dead manager delays no other."""

    def __init__(self, lab):
        self._lab = lab
        self._confirmed = [time.monotonic()]
        self.large_writes = 0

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
            self._confirmed.append(confirmed)
            self.large_writes += size == LARGE_BYTES


@contextmanager
def steady_writes(lab, max_gap=MAX_GAP_SECONDS):
    """Write until the block has ended and writes succeed. Fail if none succeeded for `max_gap` seconds."""
    stream, stop = WriteStream(lab), threading.Event()
    thread = threading.Thread(target=stream.run, args=(stop,))
    thread.start()
    try:
        yield stream
        ended = time.monotonic()
        while (
            not (stream.resumed_after(ended) and stream.large_writes) and time.monotonic() - ended < max_gap
        ):
            time.sleep(0.1)
        gap = stream.longest_gap()
    finally:
        stop.set()
        thread.join()
    assert gap < max_gap, f"no write succeeded for {gap:.0f} s"
    assert stream.large_writes, "no large write succeeded"
