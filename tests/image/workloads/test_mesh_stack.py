"""The ingress stack with mesh.yaml passes the client address by PROXY protocol, and tasks cannot forge it."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from ...lab import engine_api
from ...lab.example_stacks import deploy_ingress, deploy_stack
from .vm_cluster import SELDOM_CHECKED, VmCluster, vm_cluster, wait

FORGED = "203.0.113.66"
COUNTS = {"ingress_proxy": 1, "ingress_health": 2, "ingress_guard": 2, "web_web": 1}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VmCluster]:
    """Runs one proxy and one task of `web` on two nodes."""
    folder = tmp_path_factory.mktemp("vms")
    listener = {"name": "http", "port": 80, "clientAddress": "proxy-protocol"}
    with vm_cluster(folder, workers=1, ingress=[listener]) as cluster:
        image = cluster.load_image("web")
        (pool,) = engine_api.ask(cluster.engine, "/networks/ingress")["IPAM"]["Config"]
        deploy_ingress(
            cluster.engine, image, mesh=True, INGRESS_REPLICAS=1, INGRESS_PROXY_FROM=pool["Subnet"]
        )
        deploy_stack(cluster.engine, "web", "web/compose.yaml", SELDOM_CHECKED, WEB_IMAGE=image)
        for service, count in COUNTS.items():
            cluster.wait_running(service, count)
        yield cluster


def test_the_service_sees_the_client_address_through_every_nodes_mesh(cluster: VmCluster) -> None:
    for node in cluster.nodes:
        text = wait(lambda node=node: cluster.get(node, 80, "/who", **{"X-Forwarded-For": FORGED}))
        assert json.loads(text)["client"] == cluster.client.address


def test_load_balancer_health_checks_pass_on_a_node_without_a_proxy_task(cluster: VmCluster) -> None:
    wait(lambda: cluster.target_states() == ["healthy", "healthy"])


def test_a_firewall_rule_stops_a_task_from_forging_a_proxy_protocol_header(cluster: VmCluster) -> None:
    (task,) = cluster.wait_running("web_web", 1)
    own = cluster.node_of(task)
    (other,) = (node for node in cluster.nodes if node != own)
    request = rf"PROXY TCP4 {FORGED} 10.0.0.1 12345 80\r\nGET /who HTTP/1.0\r\n\r\n"

    def send_forged(host: str, port: int) -> str:
        send = f"(printf '{request}'; sleep 5) | timeout 10 nc {host} {port} || true"
        return cluster.at_task(task, "exec", "sh", "-c", send)

    assert wait(lambda: send_forged("ingress_proxy", 8080)).split()[1] == "400"
    assert send_forged(other.address, 80) == ""
    assert send_forged(own.address, 80) == ""

    # Without the guard's rules, the same request is accepted, which proves that they blocked it.
    own.vm.qemu.console.run("nft delete table inet quorate_ingress")
    wait(lambda: FORGED in send_forged(own.address, 80))
