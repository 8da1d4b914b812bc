"""The example `reconciliation`: declared replica counts are reached with the fewest changes."""

from __future__ import annotations

from itertools import pairwise

import pytest

from .. import engine_api
from ..docker_cli import docker
from ..example_stacks import wait_running
from .three_hosts import ThreeHosts

pytestmark = pytest.mark.part("stacks")


def test_example_services_reach_each_replica_count_without_replacing_other_tasks(hosts: ThreeHosts):
    image = hosts.lab.image("web")
    create = "service create --detach --name bystander --replicas 2 --endpoint-mode dnsrr"
    docker(hosts.engine, *create.split(), image, "sleep", "1d")
    bystanders = {task["ID"] for task in wait_running(hosts.engine, "bystander", 2)}
    version = engine_api.ask(hosts.engine, "/services/bystander")["Version"]
    firsts, seconds = [], []

    for first, second in ((3, 2), (1, 4), (2, 0)):
        hosts.deploy("counts", "reconciliation/compose.yaml", WEB_IMAGE=image, FIRST=first, SECOND=second)
        firsts.append({task["ID"] for task in wait_running(hosts.engine, "counts_first", first)})
        seconds.append({task["ID"] for task in wait_running(hosts.engine, "counts_second", second)})

    for before, after in (*pairwise(firsts), *pairwise(seconds)):
        assert before < after or after < before, "a task was replaced that could have stayed"
    assert hosts.task_ids("bystander") == bystanders
    assert engine_api.ask(hosts.engine, "/services/bystander")["Version"] == version
