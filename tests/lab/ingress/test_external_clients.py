"""A cluster seen from outside: the client address, the exposed ports, and requests during a drain."""

from __future__ import annotations

import json
import subprocess

import pytest

from quorate_lab.checkout import ROOT
from quorate_lab.outside.outside_client import OutsideClient

from ..cluster.operator_user import REPOSITORY, operator_of
from ..docker_cli import docker
from ..example_stacks import wait_running
from ..waiting import eventually
from .ingress_lab import IngressSite, ingress_lab
from .port_scan import scan
from .steps_under_load import under_load, worker_with_task, workers

ONE_ZONE = {"quorate:zones": '["use1-az1"]'}
NEIGHBOUR = "10.20.255.9"
"""A VPC address that belongs to no node."""


def who(client: OutsideClient, address: str) -> dict[str, str]:
    """Return the response of `web` to a request with a forged X-Forwarded-For header."""
    status, text = client.get(f"http://{address}/who", {"X-Forwarded-For": "203.0.113.66"}, timeout=30)
    assert status == 200, text
    return {key: value.strip() for key, value in json.loads(text).items()}


def listening(site: IngressSite) -> set[int]:
    """Returns the ports on which any host listens."""
    output = "".join(site.lab.exec(host.name, ["ss", "-Hlntu"]).stdout for host in site.lab.hosts())
    return {int(line.split()[4].rpartition(":")[2]) for line in output.splitlines()}


def test_the_service_sees_the_address_of_each_client_through_every_zone(site: IngressSite) -> None:
    site.wait_healthy()
    nodes = site.client.resolve(site.dns_name)
    assert len(nodes) == 3

    for client in (site.client, OutsideClient(site.lab.names, "203.0.113.9")):
        assert [who(client, node)["client"] for node in nodes] == [client.address] * 3


@pytest.mark.parametrize("every_port", [False, pytest.param(True, marks=pytest.mark.part("ingress"))])
def test_only_the_listener_port_is_open_and_no_node_is_directly_reachable(
    site: IngressSite, every_port: bool
) -> None:
    workers = {host.instance_id for host in site.lab.hosts() if host.role == "worker"}
    assert site.wait_healthy() == workers  # and so no manager is a target
    nodes = site.client.resolve(site.dns_name)
    in_use = listening(site)
    assert in_use >= {2377, 7946}
    ports = range(1, 65536) if every_port else {*in_use, 22, 79, 80, 81, 443, 2375, 2376, 8080, 8404, 8405}
    addresses = [*nodes, *(host.address for host in site.lab.hosts())]

    for client in (site.client, OutsideClient(site.lab.names, NEIGHBOUR)):
        who(client, nodes[0])
        assert scan(client, addresses, ports) == {(node, 80, "open") for node in nodes}


@pytest.mark.parametrize("every_worker", [False, pytest.param(True, marks=pytest.mark.part("ingress"))])
def test_the_example_play_drains_and_undrains_workers_without_a_failed_request(
    site: IngressSite, every_worker: bool
) -> None:
    site.wait_healthy()
    nodes = workers(site)
    instances = list(nodes) if every_worker else [worker_with_task(site)]
    names = [nodes[instance]["Description"]["Hostname"] for instance in instances]
    limit = [] if every_worker else ["--limit", *names]
    with operator_of(site.witness, site.outputs["operatorPolicy"]) as operator:
        with under_load(site, "the example play"):
            output = operator.own_play(REPOSITORY / "examples/rolling-maintenance/play.yml", *limit)
        for instance, name in zip(instances, names, strict=True):
            assert f"{name}  it is drained and empty" in output
            assert site.targets()[instance] == "healthy"
        assert output.index("its health service has stopped") < output.index("deregistered, still serving")
        checked = operator.cluster("ingress", "--json")
    assert (checked.returncode, checked.stderr) == (0, "")
    assert [listener["services"] for listener in json.loads(checked.stdout)["listeners"]] == [
        ["ingress_proxy"]
    ]


def test_lab_commands_show_the_load_balancer_and_query_it_from_outside(site: IngressSite) -> None:
    def lab(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = [ROOT / "scripts/lab", "--directory", site.lab.directory, *arguments]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    site.wait_healthy()
    try:
        shown = lab("balancer", "--times", "aws").stdout
    finally:
        document = json.loads(lab("balancer", "--times", "short", "--json").stdout)
    fetched = lab(
        "outside", "--address", "203.0.113.5", "--", "busybox", "wget", "-qO-", site.url(path="/who")
    )
    refused = lab("outside", "--address", "nobody", "--", "true")

    assert site.dns_name in shown
    assert shown.count(" healthy\n") == 3
    assert "initial for 180 s" in shown
    assert (document["balancers"][0]["dns_name"], document["timing"]["initial"]) == (site.dns_name, 1)
    assert json.loads(fetched.stdout)["client"].strip() == "203.0.113.5"
    assert (refused.returncode, len(refused.stderr.splitlines())) == (2, 1)


@pytest.mark.part("ingress")
def test_a_manager_that_runs_tasks_is_a_load_balancer_target_behind_haproxy() -> None:
    listener = {"name": "http", "port": 80, "clientAddress": "proxy-protocol", "from": "198.51.100.0/24"}
    config = {
        "quorate:managersSchedulable": "true",
        "quorate:workers": "[]",
        "quorate:ingress": json.dumps([listener]),
    }
    with ingress_lab(ONE_ZONE | config) as site:
        site.serve_web(INGRESS_PROXY_FROM="10.20.0.0/16")
        (manager,) = site.lab.hosts()
        (node,) = site.client.resolve(site.dns_name)
        stranger = OutsideClient(site.lab.names, "203.0.113.9")
        ports = {*listening(site), 80, 8404, 8405}

        assert site.targets() == {manager.instance_id: "healthy"}
        response = who(site.client, node)
        assert (response["client"], response["node"]) == (site.client.address, manager.name)
        assert scan(site.client, [node, manager.address], ports) == {(node, 80, "open")}
        assert scan(stranger, [node, manager.address], ports) == set()


@pytest.mark.part("ingress")
def test_a_public_node_opens_no_port_not_even_one_that_a_service_publishes() -> None:
    config = {"quorate:egress": "public", "quorate:managersSchedulable": "true", "quorate:workers": "[]"}
    with ingress_lab(ONE_ZONE | config) as site:
        image = site.serve_web()
        (host,) = site.lab.hosts()
        (balancer,) = site.client.resolve(site.dns_name)
        options = ["--detach", "--name=exposed", "--publish=published=5432,target=8080,mode=host"]
        docker(
            site.witness.manager(), "service", "create", *options, image, "busybox", "httpd", "-fp", "8080"
        )
        wait_running(site.witness.manager(), "exposed", 1)

        # An internet gateway only translates the destination, so the client scans the address behind it.
        assert scan(site.client, [balancer, host.address], range(1, 65536)) == {(balancer, 80, "open")}
        assert who(site.client, balancer)["client"] == site.client.address

        # The same scan finds the service as soon as a rule admits the client.
        site.witness.aws("ec2").authorize_security_group_ingress(
            GroupId=site.outputs["securityGroups"]["nodes"],
            IpPermissions=[{"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}],
        )
        eventually(lambda: (host.address, 5432, "open") in scan(site.client, [host.address], [5432]))
