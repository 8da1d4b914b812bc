"""The address count and the checks that use it, against real engines. Small subnets keep the tests fast."""

import json
from contextlib import closing, contextmanager
from ipaddress import IPv4Network
from pathlib import Path

import pytest

from quorate.deploy.check.host_needs import sysctl_problems
from quorate.swarm.docker.stack_client import StackEngine
from quorate_lab.lab import Lab

from .. import engine_api
from ..docker_cli import run_docker
from ..folder_labs import lab_of_folder
from ..outages import operations_page
from ..waiting import eventually
from .conftest import Witness, folder
from .deploying import Deployer
from .operator_user import operator_of

pytestmark = [pytest.mark.part("stacks"), pytest.mark.every_engine]
POOLS = [{"name": "general", "min": 1, "max": 3, "desired": 2, "instanceTypes": ["t3.small"]}]
CONFIG = {"quorate:managers": "1", "quorate:survive": "none", "quorate:workers": json.dumps(POOLS)}


@contextmanager
def _start():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = Witness(lab)
        with operator_of(witness, lab.deploy(CONFIG)["operatorPolicy"]) as user:
            yield user, witness.push_image()


@pytest.fixture
def deployer(tmp_path):
    user, image = lab_of_folder(_start)
    deployer = Deployer(user, tmp_path, image)
    yield deployer
    deployer.clean()


def compose(deployer, services, subnet=None):
    path = Path(deployer.file())
    networks = {"default": {"ipam": {"config": [{"subnet": subnet}]}}} if subnet else {}
    path.write_text(json.dumps({"version": "3.9", "services": services, "networks": networks}))
    return str(path)


def deploy(deployer, file, *options, code=0):
    result = deployer.deploy(file, *options, "--json", "--timeout", "90")
    assert result.code == code, result.said
    return result.document


def docker(deployer, command):
    return deployer.user.shared.docker(deployer.user.shared.manager(), *command.split())


def count(deployer, name):
    with closing(StackEngine(deployer.user.shared.manager())) as engine:
        return next(network for network in engine.count_addresses() if network.name == name)


def task_states(deployer, service):
    tasks = deployer.ask("/tasks", service=[service], **{"desired-state": ["running"]})
    return sorted(task["Status"]["State"] for task in tasks)


def status(deployer):
    return " ".join(deployer.user.cluster("status").stdout.split())


def ingress_subnets(deployer):
    """Return the ingress subnet that each engine has. A worker lists only the networks that it is on."""
    return sorted(
        next((raw["IPAM"]["Config"][0]["Subnet"] for raw in networks if raw["Ingress"]), "none")
        for networks in (engine_api.ask(host, "/networks") for host in deployer.user.shared.engines())
    )


def test_a_new_swarm_has_a_large_ingress_network_that_other_networks_avoid(deployer):
    eventually(lambda: ingress_subnets(deployer) == ["10.128.0.0/16"] * 3)
    deploy(deployer, compose(deployer, {"api": deployer.service(replicas=0)}))

    assert count(deployer, "ingress").free == 65533 - 3
    assert count(deployer, "shop_default").size == 253
    assert IPv4Network(count(deployer, "shop_default").subnet) > IPv4Network("10.128.255.0/24")


def test_a_network_inside_the_ingress_subnet_is_refused_because_its_tasks_stay_new(deployer):
    file = compose(deployer, {"api": deployer.service()}, subnet="10.128.5.0/24")
    assert deploy(deployer, file, "--check", code=1)["problems"][0]["code"] == "subnet-in-use"

    assert deployer.deploy(file, "--force", "--timeout", "5").code == 1
    assert (count(deployer, "shop_default").size, task_states(deployer, "shop_api")) == (0, ["new"])


def test_deploy_refuses_300_replicas_that_would_overflow_a_default_overlay_network(deployer):
    file = compose(deployer, {"consumer": deployer.service(replicas=300, endpoint_mode="vip")})
    (problem,) = deploy(deployer, file, "--check", code=1)["problems"]
    assert (problem["code"], problem["subject"]) == ("network-full", "shop_default")


def test_deploy_refuses_a_host_level_sysctl_and_a_gpu_that_no_node_has(deployer):
    gpu = {"generic_resources": [{"discrete_resource_spec": {"kind": "gpu", "value": 1}}]}
    services = {
        "search": deployer.service() | {"sysctls": {"vm.max_map_count": "524288"}},
        "model": deployer.service(resources={"reservations": gpu}),
    }
    sysctl, resource = deploy(deployer, compose(deployer, services), "--check", code=1)["problems"]
    assert sysctl["code"] == "invalid-sysctl" and "vm.max_map_count" in sysctl["message"]
    assert resource["code"] == "missing-resource" and "gpu" in resource["message"]


@pytest.mark.parametrize(
    ("key", "network"),
    [
        ("vm.no_such_setting", "none"),  # Lab hosts share this machine's kernel, so never name a real one.
        ("kernel.hostname", "none"),
        ("kernel.shmmni", "none"),
        ("fs.mqueue.msg_max", "none"),
        ("net.ipv4.tcp_keepalive_time", "none"),
        ("net.ipv4.tcp_keepalive_time", "host"),
    ],
)
def test_deploy_refuses_a_container_sysctl_only_if_the_engine_rejects_it_too(deployer, key, network):
    engine, value = deployer.user.shared.manager(), "100"
    body = {
        "Image": deployer.image,
        "Cmd": ["true"],
        "HostConfig": {"Sysctls": {key: value}, "NetworkMode": network, "AutoRemove": True},
    }
    with closing(StackEngine(engine)) as client:  # The Docker CLI has its own copy of the rules.
        container = client._post("container create", "/containers/create", body, 30)["Id"]
    started = run_docker(engine, "start", container)

    template = {"ContainerSpec": {"Sysctls": {key: value}}, "Networks": [{"Target": network}]}
    refused = list(sysctl_problems({"app": {"TaskTemplate": template}}))
    by_rule = "not allowed" in started.stderr or "not in a separate kernel namespace" in started.stderr
    assert bool(refused) == bool(started.returncode) == by_rule, started.stderr


@pytest.mark.parametrize(("mode", "replicas"), [("dnsrr", 3), ("vip", 2)])
def test_a_full_overlay_network_blocks_drains_and_new_tasks_and_is_reported(deployer, mode, replicas):
    def file(replicas):
        service = deployer.service(replicas=replicas, endpoint_mode=mode)
        return compose(deployer, {"api": service}, subnet="10.140.0.0/29")

    deploy(deployer, file(replicas + 1), "--check", code=1)
    deploy(deployer, file(replicas))
    assert count(deployer, "shop_default").free == 0

    node = deployer.user.shared.running("shop_api").most_common(1)[0][0]
    check = deployer.user.cluster("drain", node, "--check")
    assert check.returncode == 1 and "network shop_default (10.140.0.0/29)" in check.stdout + check.stderr

    docker(deployer, f"service scale --detach shop_api={replicas + 1}")
    eventually(lambda: "1 task of shop_api stays in the state `new`" in status(deployer), pause=2)
    assert task_states(deployer, "shop_api") == ["new", *["running"] * replicas]

    # With one address to spare, the drain succeeds.
    docker(deployer, f"service scale --detach shop_api={replicas}")
    eventually(lambda: task_states(deployer, "shop_api") == ["running"] * replicas)
    if replicas == 3:
        docker(deployer, "service scale --detach shop_api=2")
        eventually(lambda: count(deployer, "shop_default").free == 1)
        drain = deployer.user.cluster("drain", node, "--timeout", "60")
        assert drain.returncode == 0, drain.stderr
        assert deployer.user.cluster("undrain", node).returncode == 0


def test_status_reports_a_full_ingress_network_and_the_runbook_enlarges_it(deployer, tmp_path_factory):
    witness = deployer.user.shared
    operator = operations_page.PageRunner(witness.lab, tmp_path_factory.mktemp("programs"))
    (manager,) = (host.name for host in witness.lab.hosts() if host.role == "manager")

    def run_runbook(subnet):
        for block in operations_page.commands("Enlarge the ingress network"):
            operator.run(block, manager, timeout=120, subnet=subnet)
        eventually(lambda: set(ingress_subnets(deployer)) == {subnet})

    def mesh_ports():
        return deployer.ask("/services/shop_web")["Spec"]["EndpointSpec"]["Ports"]

    # Three nodes, a virtual IP and a task fill a /29.
    run_runbook("10.141.0.0/29")
    ports = ["8080:80", "8053:53/udp", {"target": 81, "published": 8081, "mode": "host"}]
    web = deployer.service(endpoint_mode="vip") | {"ports": ports}
    deploy(deployer, compose(deployer, {"web": web, "other": deployer.service()}))
    published, other = mesh_ports(), deployer.ask("/tasks", service=["shop_other"])[0]["ID"]
    eventually(lambda: "network ingress (10.141.0.0/29) is full" in status(deployer), pause=2)

    for options in (["--check"], []):
        scale = deployer.user.cluster("scale", "general=3", *options)
        assert scale.returncode == 1 and "network ingress" in scale.stderr
    assert len(witness.engines()) == 3

    group = next(name for name in witness.groups() if name.endswith("general"))
    witness.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=3)
    eventually(lambda: "(no ingress network)" in status(deployer), pause=2)
    assert ingress_subnets(deployer) == [*["10.141.0.0/29"] * 3, "none"]
    assert status(deployer).count("has no address on network ingress") == 1

    run_runbook("10.143.0.0/16")

    eventually(lambda: "ingress" not in status(deployer), pause=2)
    eventually(lambda: count(deployer, "ingress").needed == 4 + 1 + 1)
    eventually(lambda: task_states(deployer, "shop_web") == ["running"])
    assert sorted(mesh_ports(), key=str) == sorted(published, key=str)
    assert other in deployer.tasks()
