"""The ingress stack's health check, and an update under load."""

from __future__ import annotations

import pytest

from quorate_lab.hosts.example_images import push_example_image

from ..docker_cli import docker
from ..example_stacks import wait_running
from ..waiting import eventually
from .three_hosts import ThreeHosts

pytestmark = pytest.mark.part("stacks")


def test_a_node_is_a_healthy_load_balancer_target_only_while_its_own_proxy_runs(hosts: ThreeHosts):
    hosts.deploy_ingress(hosts.lab.image("web"))
    worker = next(host for host in hosts.lab.hosts() if host.role == "worker")
    rule = f"node.hostname!={worker.name}"

    docker(hosts.engine, "service", "update", "--detach", "--constraint-add", rule, "ingress_proxy")

    others = {host.instance_id: "healthy" for host in hosts.lab.hosts()}
    eventually(lambda: hosts.site.targets() == others | {worker.instance_id: "unhealthy"})
    assert len(hosts.tasks("ingress_health")) == 3
    docker(hosts.engine, "service", "update", "--detach", "--constraint-rm", rule, "ingress_proxy")
    hosts.site.wait_healthy(count=3)


def test_all_proxies_update_to_a_new_image_without_a_failed_request(hosts: ThreeHosts):
    image = hosts.lab.image("web")
    # The lab's load balancer needs two checks, five seconds apart, to drop a node or to take it back.
    times = {"INGRESS_LINGER": "25s", "INGRESS_UPDATE_DELAY": "20s"}
    hosts.deploy_ingress(image, **times)
    hosts.deploy("web", "web/compose.yaml", WEB_IMAGE=image, WEB_REPLICAS=2)
    hosts.wait_proxies_answer()
    before = hosts.task_ids("ingress_proxy")
    another = push_example_image(hosts.engine, "web", version="2")

    with hosts.site.load(path="/who", rate=50) as load:
        hosts.deploy_ingress(another, **times)

    assert not before & {task["ID"] for task in wait_running(hosts.engine, "ingress_proxy", 3)}
    assert load.tally().sent and not load.tally().failures, str(load.tally())
