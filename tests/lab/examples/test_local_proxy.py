"""The example `local-proxy`: port 9000 on each node tracks its targets through DNS and engine events."""

from __future__ import annotations

import json
import time

import pytest

from ..example_stacks import wait_running
from ..waiting import eventually
from .three_hosts import ThreeHosts, address_of

pytestmark = pytest.mark.part("stacks")

FILE, EVENTS = "local-proxy/compose.yaml", "local-proxy/events.yaml"
NEVER = 86400
"""A DNS lookup interval, in seconds, that no test waits for."""
QUICK_LOOKUPS_SECONDS = 15
"""Longer than the burst of lookups after a proxy starts."""


def serving_tasks(hosts: ThreeHosts) -> list[set[str]]:
    """Return, for each host, the tasks that serve six connections to its own port."""
    curl = ["curl", "--silent", "--fail", "-H", "Connection: close", "http://127.0.0.1:9000/who?[1-6]"]
    responses = [hosts.lab.exec(host.name, curl).stdout.splitlines() for host in hosts.lab.hosts()]
    assert [len(lines) for lines in responses] == [6, 6, 6]
    return [{json.loads(line)["task"] for line in lines} for lines in responses]


def servers(hosts: ThreeHosts) -> list[set[str]]:
    """Returns the addresses that each HAProxy has as its servers."""
    command = "echo show servers state | socat - /tmp/haproxy.sock"
    tables = [hosts.at_task(task, "exec", "sh", "-c", command) for task in hosts.tasks("local_proxy")]
    return [{line.split()[4] for line in table.splitlines()[2:] if line} for table in tables]


def scale_and_wait_until_followed(hosts: ThreeHosts, replicas: int) -> None:
    hosts.scale("local_target", replicas)
    targets = wait_running(hosts.engine, "local_target", replicas)
    eventually(lambda: servers(hosts) == 3 * [{address_of(task) for task in targets}])
    eventually(lambda: serving_tasks(hosts) == 3 * [{task["ID"] for task in targets}])


def test_the_example_proxy_tracks_its_backends_with_only_dns_or_only_docker_events(hosts: ThreeHosts):
    image = hosts.lab.image("all")
    hosts.deploy("local", FILE, PROXY_IMAGE=image, LOOKUP_SECONDS=2)
    for replicas in (1, 3, 1):
        scale_and_wait_until_followed(hosts, replicas)

    # With neither, a new target stays unknown, so the last step can only succeed through events.
    hosts.deploy("local", FILE, PROXY_IMAGE=image, LOOKUP_SECONDS=NEVER)
    first = hosts.task_ids("local_target")
    time.sleep(QUICK_LOOKUPS_SECONDS)
    hosts.scale("local_target", 2)
    wait_running(hosts.engine, "local_target", 2)
    hosts.deploy("local", FILE, EVENTS, PROXY_IMAGE=image, LOOKUP_SECONDS=NEVER, TARGETS=2)
    assert serving_tasks(hosts) == 3 * [first]

    for replicas in (3, 1):
        scale_and_wait_until_followed(hosts, replicas)
