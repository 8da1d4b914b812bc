"""Waits until an engine reports a leader that is not a lost manager. Quorate and its baseline both use it.

PYTHONPATH=infra .venv/bin/python benchmarks/new_leader.py --lost 10.0.0.4 --ask /run/docker.sock
"""

from __future__ import annotations

import argparse
import threading
import time
from collections.abc import Sequence

from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask

REQUEST_TIMEOUT_SECONDS = 1.0
"""The request timeout in seconds. An engine without a leader is slow to return an error."""


def wait_for_leader(docker_hosts: Sequence[str], lost: set[str], seconds: float = 120.0) -> str:
    """Return the new leader's address. Raise AssertionError on timeout."""
    leaders: list[str] = []
    deadline = time.monotonic() + seconds

    def poll(docker_host: str) -> None:
        while not leaders and time.monotonic() < deadline:
            leader = _leader(docker_host)
            if leader and leader not in lost:
                leaders.append(leader)
            time.sleep(0.05)

    threads = [threading.Thread(target=poll, args=(host,)) for host in docker_hosts]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert leaders, f"no new leader after {seconds:.0f} s"
    return leaders[0]


def _leader(docker_host: str) -> str:
    try:
        _, nodes = ask(docker_host, "/nodes", timeout=REQUEST_TIMEOUT_SECONDS)
    except Unknown:
        return ""
    members = [node.get("ManagerStatus") or {} for node in nodes] if isinstance(nodes, list) else []
    return next((m["Addr"].partition(":")[0] for m in members if m.get("Leader")), "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lost", nargs="+", required=True, help="addresses of the powered-off managers")
    parser.add_argument("--ask", nargs="+", required=True, help="sockets of the running engines")
    arguments = parser.parse_args()
    wait_for_leader([f"unix://{path}" for path in arguments.ask], set(arguments.lost))


if __name__ == "__main__":
    main()
