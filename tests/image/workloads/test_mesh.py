"""The routing mesh, virtual IPs and encrypted overlays, which need the image's own kernel."""

from __future__ import annotations

import json
from collections.abc import Iterator
from ipaddress import ip_address, ip_network
from pathlib import Path

import pytest

from quorate_lab.outside.steady_load import SteadyLoad
from quorate_lab.vms.traffic import Flow

from ...lab import engine_api
from ...lab.docker_cli import docker
from ...lab.example_stacks import deploy_stack
from .vm_cluster import SELDOM_CHECKED, Task, VmCluster, VmNode, vm_cluster, wait
from .vm_verify import verify_vms

MESH, HOST = 80, 81
ESP = "ip 50"
PUBLISHED = f"""
version: "3.8"
services:
  web:
    ports:
      - {{target: 8080, published: {MESH}, mode: ingress}}
      - {{target: 8080, published: {HOST}, mode: host}}
    deploy:
      endpoint_mode: vip
      placement: {{constraints: [node.role==worker]}}
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VmCluster]:
    """Runs a task of `web` on each of two workers and none on the manager, on an encrypted overlay."""
    folder = tmp_path_factory.mktemp("vms")
    (folder / "published.yaml").write_text(PUBLISHED)
    listeners = [{"name": f"port-{port}", "port": port, "health": {"port": port}} for port in (MESH, HOST)]
    with vm_cluster(folder, workers=2, ingress=listeners) as cluster:
        image = cluster.load_image("web")
        docker(cluster.engine, "network", "create", "--driver=overlay", "--opt=encrypted", "edge")
        files = ("web/compose.yaml", SELDOM_CHECKED, str(folder / "published.yaml"))
        deploy_stack(cluster.engine, "web", *files, WEB_IMAGE=image, WEB_REPLICAS=2)
        cluster.wait_running("web_web", 2)
        yield cluster


@pytest.fixture(scope="module")
def tasks(cluster: VmCluster) -> list[Task]:
    return cluster.wait_running("web_web", 2)


def page(cluster: VmCluster, node: VmNode, port: int) -> dict[str, str]:
    return json.loads(cluster.get(node, port, "/who"))


def test_the_routing_mesh_reaches_all_tasks_from_every_node(cluster: VmCluster, tasks: list[Task]) -> None:
    assert {cluster.node_of(task).name for task in tasks} == {node.name for node in cluster.workers}
    task_ids = {task["ID"] for task in tasks}
    for node in cluster.nodes:
        wait(lambda node=node: {page(cluster, node, MESH)["task"] for _ in range(8)} == task_ids)


def test_a_task_sees_the_client_address_in_host_mode_but_not_via_the_mesh(cluster: VmCluster) -> None:
    (pool,) = engine_api.ask(cluster.engine, "/networks/ingress")["IPAM"]["Config"]
    node = cluster.workers[0]

    assert wait(lambda: page(cluster, node, HOST))["peer"] == cluster.client.address
    assert ip_address(wait(lambda: page(cluster, node, MESH))["peer"]) in ip_network(pool["Subnet"])


def test_external_clients_cannot_bypass_the_load_balancer_to_reach_a_mesh_port(cluster: VmCluster) -> None:
    for node in cluster.nodes:
        wait(lambda node=node: page(cluster, node, MESH))
        with pytest.raises(TimeoutError):
            cluster.client.connect(node.address, MESH)


def test_a_virtual_ip_balances_requests_over_an_encrypted_overlay(
    cluster: VmCluster, tasks: list[Task]
) -> None:
    local, remote = (cluster.node_of(task) for task in tasks)
    network = engine_api.ask(cluster.engine, "/networks/edge")["Id"]
    virtual_ips = engine_api.ask(cluster.engine, "/services/web_web")["Endpoint"]["VirtualIPs"]
    (address,) = (
        virtual_ip["Addr"].partition("/")[0]
        for virtual_ip in virtual_ips
        if virtual_ip["NetworkID"] == network
    )
    script = f"for i in 1 2 3 4 5 6; do timeout 30 wget -q -O - http://{address}:8080/who; done"

    def responding_tasks() -> set[str]:
        lines = cluster.at_task(tasks[0], "exec", "sh", "-c", script).splitlines()
        return {json.loads(line)["task"] for line in lines}

    before = local.vm.traffic.flows()
    wait(lambda: responding_tasks() == {task["ID"] for task in tasks})

    # Half of the responses came from the other node, and each has 256 bytes.
    assert (local.vm.traffic.flows() - before)[Flow(remote.address, ESP)] > 3 * 256


def test_cluster_verify_passes_with_the_mesh_virtual_ips_and_encryption(
    cluster: VmCluster, tmp_path: Path
) -> None:
    """It leaves out the checks that depend on the VMs' slow clocks, or on a registry."""
    networks = {network["Name"] for network in engine_api.ask(cluster.engine, "/networks")}
    checks = ("overlay", "encryption", "mtu", "virtual-ip", "mesh", "dns", "egress", "isolation")

    results = verify_vms(cluster, tmp_path, *checks)

    assert results == dict.fromkeys(("probes", *checks, "cleanup"), "ok")
    assert [service["Spec"]["Name"] for service in engine_api.ask(cluster.engine, "/services")] == ["web_web"]
    assert {network["Name"] for network in engine_api.ask(cluster.engine, "/networks")} <= networks


def test_the_mesh_fails_at_most_one_request_when_a_tasks_node_shuts_down(
    cluster: VmCluster, tasks: list[Task]
) -> None:
    leaving, staying = tasks
    node = cluster.node_of(leaving)
    url = f"http://{cluster.front_of(cluster.manager)}:{MESH}/who"

    with SteadyLoad(cluster.client, url, rate=2, timeout=60) as load:
        wait(lambda: len(load.tally().answers) >= 2)
        node.vm.qemu.console.run("systemd-run --on-active=1 systemctl poweroff")
        wait(lambda: not node.vm.qemu.is_on)
        wait(lambda: all(page(cluster, cluster.manager, MESH)["task"] == staying["ID"] for _ in range(20)))

    # An engine that shuts down leaves the gossip cluster before it stops its tasks. Unlike a drain, it does
    # not wait for a request in flight.
    print(load.tally())
    assert len(load.tally().failures) <= 1
