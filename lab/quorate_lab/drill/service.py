"""Run the test service for outage drills: replicas on an overlay network, and a client on each node.

Tasks run on workers, or on schedulable managers if there are no workers.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

from quorate.contract.labels import LABEL_ZONE
from quorate.errors import Failed, QuorateError
from quorate_lab.hosts.states import HostState

WEB = "quorate-drill-web"
CLIENT = "quorate-drill-client"
NETWORK = "quorate-drill"

SERVE = "echo here > /var/www/index.html; exec httpd -f -p 80 -h /var/www"
ASK = """while :; do
  at=$(nslookup -type=a %s 127.0.0.11 2>/dev/null | sed -n 's/^Address: *//p' | grep -v :53 | head -n 1)
  if [ -n "$at" ] && printf 'GET / HTTP/1.0\\r\\n\\r\\n' | busybox timeout %d nc -w %d "$at" 80 | grep -q here
  then echo "ok $at"; else echo "failed ${at:-no-address}"; fi
  sleep 0.2
done"""
"""The client script, which requests the first task in Docker's DNS in a loop.

It prints each outcome with the task's address. Its format arguments are the service name, the request timeout
and the connection timeout, in seconds.
"""


def client(docker_host: str) -> Any:
    """Return a Docker API client with a five-second request timeout."""
    from docker.api.client import APIClient

    return APIClient(base_url=docker_host, version="auto", timeout=5)


@contextmanager
def running(
    manager: Callable[[], str], image: str, replicas: int, role: str, *, patience: int = 1
) -> Iterator[None]:
    """Run the outage drill's test service and clients during the block, on `manager` or `worker` nodes.

    `manager` returns the Docker address of a responsive manager, and is called again for the removal.
    `patience` is the clients' response timeout in seconds.
    """
    from docker.types import EndpointSpec, Placement, PlacementPreference, RestartPolicy, ServiceMode

    docker_host = manager()
    engine = client(docker_host)
    remove(docker_host)
    network = engine.create_network(NETWORK, driver="overlay", check_duplicate=True)["Id"]
    try:
        for name, script, mode in (
            (WEB, SERVE, ServiceMode("replicated", replicas)),
            (CLIENT, ASK % (WEB, patience + 1, patience), ServiceMode("global")),
        ):
            engine.create_service(
                {
                    "ContainerSpec": {
                        "Image": image,
                        "Command": ["sh", "-c", script],
                        "StopGracePeriod": 1_000_000_000,
                    },
                    "RestartPolicy": RestartPolicy("any", delay=500_000_000),
                    "Placement": Placement(
                        constraints=[f"node.role=={role}"],
                        preferences=[PlacementPreference("spread", f"node.labels.{LABEL_ZONE}")],
                    ),
                    "Networks": [{"Target": network}],
                },
                name=name,
                mode=mode,
                endpoint_spec=EndpointSpec("dnsrr"),
            )
        yield
    finally:
        remove(manager())


def remove(docker_host: str, seconds: float = 30) -> None:
    """Remove the outage drill's test services, and then their network once the last task has stopped.

    Raises Failed if they still exist after `seconds`.
    """
    from docker.errors import DockerException, NotFound
    from requests import RequestException

    engine = client(docker_host)
    deadline = time.monotonic() + seconds
    while True:
        try:
            for name in (WEB, CLIENT):
                with suppress(NotFound):
                    engine.remove_service(name)
            with suppress(NotFound):
                engine.remove_network(NETWORK)
                continue
            return
        except (DockerException, RequestException) as error:
            if time.monotonic() > deadline:
                raise Failed(f"the drill's service could not be removed: {error}") from error
        time.sleep(0.5)


def count(docker_host: str, lost_nodes: frozenset[str]) -> int:
    """Count the test service's running tasks that are not on `lost_nodes`, as this manager lists them."""
    tasks = client(docker_host).tasks(filters={"service": WEB, "desired-state": "running"})
    return sum(t["Status"]["State"] == "running" and t.get("NodeID") not in lost_nodes for t in tasks)


class RequestSummary(NamedTuple):
    """A summary of the test clients' requests in a period: how many, which failed and which tasks responded.

    Each entry of `failed` gives the time, the client's host and the task's address. `answering` holds task
    addresses.
    """

    sent: int
    failed: tuple[str, ...]
    answering: frozenset[str]


def requests(hosts: Sequence[HostState], since: float, until: float) -> RequestSummary:
    """Summarize the requests that the test clients on these hosts sent between two epoch times."""
    sent = 0
    failed = []
    answering = set()
    for host in hosts:
        if host.docker_host is None:
            continue
        engine = client(host.docker_host)
        label = {"label": f"com.docker.swarm.service.name={CLIENT}"}
        for container in engine.containers(all=True, filters=label):
            lines = engine.logs(container["Id"], since=since, until=until, stderr=False, timestamps=True)
            outcomes = [line.split() for line in lines.decode().splitlines()]
            sent += len(outcomes)
            failed += [f"{at} {host.name} to {task}" for at, outcome, task in outcomes if outcome == "failed"]
            answering |= {task for _, outcome, task in outcomes if outcome == "ok"}
    return RequestSummary(sent, tuple(sorted(failed)), frozenset(answering))


def answered(hosts: Sequence[HostState], since: float, replicas: int) -> bool:
    """Return whether each test client has reached every task, with no failure in the last three seconds.

    `since` is in epoch seconds. A task's DNS record and route reach each node a few seconds after it starts,
    in any order. Until then, that node's requests to it fail.
    """
    now = time.time()
    if now - since < 3:
        return False
    try:
        recent = [requests([host], now - 3, now) for host in hosts]
        if not all(window.sent and not window.failed for window in recent):
            return False
        return all(len(requests([host], since, now).answering) >= replicas for host in hosts)
    except (QuorateError, OSError):
        return False
