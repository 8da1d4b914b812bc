"""The example `web` behind the ingress stack and the load balancer, as a client outside sees it."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator

import pytest

from quorate_lab.hosts.cpu_limit import limit_cpu

from ..apache_bench import run_ab
from ..example_stacks import deploy_ingress, deploy_web, wait_running
from ..waiting import eventually
from .three_hosts import POOL, ThreeHosts, address_of, three_hosts

FORGED = "203.0.113.66"


@pytest.fixture(scope="module")
def serving() -> Iterator[ThreeHosts]:
    """Runs one replica behind a listener that sends PROXY headers."""
    with three_hosts("proxy-protocol") as hosts:
        (balancer,) = hosts.site.witness.aws("elbv2").describe_load_balancers()["LoadBalancers"]
        ids = [zone["SubnetId"] for zone in balancer["AvailabilityZones"]]
        subnets = hosts.site.witness.aws("ec2").describe_subnets(SubnetIds=ids)["Subnets"]
        image = hosts.lab.image("web")
        deploy_ingress(
            hosts.engine, image, INGRESS_PROXY_FROM=" ".join(subnet["CidrBlock"] for subnet in subnets)
        )
        deploy_web(hosts.engine, image)
        wait_running(hosts.engine, "web_web", 1)
        hosts.site.wait_healthy(count=3)
        hosts.wait_proxies_answer()
        yield hosts


def test_a_forged_x_forwarded_for_does_not_override_the_proxy_protocol_address(serving: ThreeHosts):
    assert serving.page(**{"X-Forwarded-For": FORGED})["client"] == serving.site.client.address


def test_a_proxy_protocol_header_forged_by_a_task_is_rejected(serving: ThreeHosts):
    (task,) = serving.tasks("web_web")
    send = (
        "import socket, sys; link = socket.create_connection((sys.argv[1], int(sys.argv[2])), 60);"
        "link.sendall(sys.stdin.buffer.read()); print(link.makefile().read())"
    )
    addresses = bytes(map(int, f"{FORGED}.10.0.0.1".split("."))) + b"\x30\x39\x00\x50"
    version_1 = f"PROXY TCP4 {FORGED} 10.0.0.1 12345 80\r\n".encode()
    version_2 = b"\r\n\r\n\0\r\nQUIT\n\x21\x11\x00\x0c" + addresses

    def send_request(address: str, port: int, header: bytes) -> str:
        command = [*serving.enter_network_of(task), "/usr/bin/python3", "-c", send, address, str(port)]
        request = header + b"GET /who HTTP/1.0\r\n\r\n"
        return subprocess.run(command, input=request, capture_output=True, check=True).stdout.decode()

    over_the_overlay = (address_of(serving.tasks("ingress_proxy")[0]), 8080)
    at_its_own_node = (serving.host_of(task).address, 80)
    for destination in (over_the_overlay, at_its_own_node):
        statuses = [send_request(*destination, header).split()[1] for header in (b"", version_1, version_2)]
        assert statuses == ["200", "400", "400"], destination


def test_scaling_the_web_example_from_one_to_five_replicas_and_back_fails_no_request(serving: ThreeHosts):
    site = serving.site

    with site.load(path="/who", rate=50) as load:
        serving.scale("web_web", 5)
        wait_running(serving.engine, "web_web", 5)
        serving.wait_answering("web_web")
        spread = serving.spread("web_web")
        burst = run_ab(site.url(), requests=150, concurrency=30, prefix=site.client.argv([]))
        serving.scale("web_web", 1)
        wait_running(serving.engine, "web_web", 1)

    assert (spread, burst.complete, burst.failed) == ([2, 2, 1], 150, 0)
    assert load.tally().sent and not load.tally().failures, str(load.tally())


@pytest.mark.part("stacks")
def test_apachebench_has_no_failures_at_one_and_five_replicas_on_cpu_limited_hosts(hosts: ThreeHosts):
    image = hosts.lab.image("web")
    hosts.deploy_ingress(image)
    for host in hosts.lab.hosts():
        limit_cpu(hosts.lab.names, host.instance_id, 0.5)

    for spread in ([1], [2, 2, 1], [1]):
        hosts.deploy("web", "web/compose.yaml", WEB_IMAGE=image, WEB_REPLICAS=sum(spread))
        hosts.wait_proxies_answer()
        result = run_ab(hosts.site.url(), requests=3000, concurrency=150, prefix=hosts.site.client.argv([]))

        assert (hosts.spread("web_web"), result.complete, result.failed) == (spread, 3000, 0)
    assert hosts.page(**{"X-Forwarded-For": FORGED})["client"] == hosts.site.client.address


@pytest.mark.part("stacks")
def test_five_replicas_are_rescheduled_on_two_hosts_after_a_worker_shuts_down(hosts: ThreeHosts):
    image = hosts.lab.image("web")
    hosts.deploy_ingress(image)
    hosts.deploy("web", "web/compose.yaml", WEB_IMAGE=image, WEB_REPLICAS=5)
    # Otherwise Auto Scaling would launch a replacement before Swarm notices the loss.
    hosts.site.witness.aws("autoscaling").suspend_processes(AutoScalingGroupName=POOL)
    worker = next(host for host in hosts.lab.hosts() if host.role == "worker")
    others = {task["ID"] for task in hosts.tasks("web_web") if hosts.host_of(task).name != worker.name}

    hosts.lab.switches.host_stop(worker.name)

    eventually(lambda: hosts.spread("web_web") == [3, 2])
    assert others < hosts.task_ids("web_web")
    hosts.wait_answering("web_web")
