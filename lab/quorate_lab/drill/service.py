"""The drill's replicated service on an overlay network, with a client on each node that runs tasks.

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

WEB, CLIENT, NETWORK = "quorate-drill-web", "quorate-drill-client", "quorate-drill"

SERVE = "echo here > /var/www/index.html; exec httpd -f -p 80 -h /var/www"
ASK = """while :; do
  at=$(nslookup -type=a %s 127.0.0.11 2>/dev/null | sed -n 's/^Address: *//p' | grep -v :53 | head -n 1)
  if [ -n "$at" ] && printf 'GET / HTTP/1.0\\r\\n\\r\\n' | busybox timeout %d nc -w %d "$at" 80 | grep -q here
  then echo "ok $at"; else echo "failed ${at:-no-address}"; fi
  sleep 0.2
done"""
"""Sends one request after the other, each to whichever task the engine's name server lists first, and prints
how it ended and the task's address.

To be filled in: the service, the seconds until a request is given up, and those until a connection is.
"""


def client(docker_host: str) -> Any:
    """Connects to an engine that has five seconds for each answer."""
    from docker.api.client import APIClient

    return APIClient(base_url=docker_host, version="auto", timeout=5)


@contextmanager
def running(
    manager: Callable[[], str], image: str, replicas: int, role: str, *, patience: int = 1
) -> Iterator[None]:
    """Runs the service and its clients on nodes of one role, `manager` or `worker`; removes them at the end.

    `manager` returns the engine of a manager that answers; it is asked again at the end. `patience`: the
    seconds for which a client waits for an answer.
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
    """Removes services and network; the network can go only after the last of its tasks.

    Raises Failed when it is still there after `seconds`.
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
    """Counts running tasks of the service on nodes that are not lost, as this manager lists them."""
    tasks = client(docker_host).tasks(filters={"service": WEB, "desired-state": "running"})
    return sum(t["Status"]["State"] == "running" and t.get("NodeID") not in lost_nodes for t in tasks)


class AskedRequests(NamedTuple):
    """The requests of clients in some time: how many they sent, and which tasks answered them, by address.

    Of each that failed `failed` says when, from where, and to which address.
    """

    sent: int
    failed: tuple[str, ...]
    answering: frozenset[str]


def requests(hosts: Sequence[HostState], since: float, until: float) -> AskedRequests:
    """Returns the requests of the clients on these hosts between two times (epoch seconds)."""
    sent, failed, answering = 0, [], set()
    for host in hosts:
        if host.docker_host is None:
            continue
        engine = client(host.docker_host)
        label = {"label": f"com.docker.swarm.service.name={CLIENT}"}
        for container in engine.containers(all=True, filters=label):
            lines = engine.logs(container["Id"], since=since, until=until, stderr=False, timestamps=True)
            answers = [line.split() for line in lines.decode().splitlines()]
            sent += len(answers)
            failed += [f"{at} {host.name} to {task}" for at, end, task in answers if end == "failed"]
            answering |= {task for _, end, task in answers if end == "ok"}
    return AskedRequests(sent, tuple(sorted(failed)), frozenset(answering))


def answered(hosts: Sequence[HostState], since: float, replicas: int) -> bool:
    """Says whether each client has been answered by all tasks, and for three seconds without a failure.

    `since`: epoch seconds. Some seconds after a task runs, each node gets its name and the way to its
    address, one by one and in any order. Until then a client that asks for it fails.
    """
    now = time.time()
    if now - since < 3:
        return False
    try:
        recent = [requests([host], now - 3, now) for host in hosts]
        if not all(one.sent and not one.failed for one in recent):
            return False
        return all(len(requests([host], since, now).answering) >= replicas for host in hosts)
    except (QuorateError, OSError):
        return False
