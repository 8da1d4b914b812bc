"""`deploy` refuses what lacks addresses, or needs something from the host that no node provides."""

import pytest

from quorate.deploy.check.addresses import address_findings
from quorate.deploy.check.capacity import check_capacity
from quorate.deploy.check.host_needs import resource_problems, sysctl_problems
from quorate.deploy.findings import Level
from quorate.deploy.stack_specs import StackSpecs
from quorate.errors import Unknown
from quorate.placement.addresses import NetworkUse
from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.occupancy import read_node, read_service

from ...memory_swarm.cluster import service

NODES = (NodeInfo("m", role="manager", active=False), NodeInfo("a"), NodeInfo("b"))


def spec(replicas=1, *, endpoint=None, order="stop-first", mode=None, **template):
    return {
        "Name": "app",
        "Mode": mode or {"Replicated": {"Replicas": replicas}},
        "UpdateConfig": {"Order": order},
        "EndpointSpec": endpoint or {},
        "TaskTemplate": {"Networks": [{"Target": "back"}], **template},
    }


def check(new, *, running="", networks=(), new_nodes=0):
    """Return the refused networks and the number of warnings. `running` has the nodes of existing tasks."""
    services = (read_service({"ID": "id", "Spec": spec(len(running))}),) if running else ()
    now = Occupancy(NODES, services, tuple(Task("id", node) for node in running))
    specs = StackSpecs({"app": new}, {"network": {"back": {"Name": "back", "Driver": "overlay"}}})
    replaced = {"app"} if running else set()
    found = list(
        address_findings(networks, now, specs, removed=set(), replaced=replaced, new_nodes=new_nodes)
    )
    refused = [finding.subject for finding in found if finding.level is Level.PROBLEM]
    return refused, len(found) - len(refused)


@pytest.mark.parametrize(
    ("new", "expected"),
    [
        (spec(200), ([], 0)),
        (spec(250), ([], 1)),
        (spec(251), (["back"], 0)),
        (spec(251, endpoint={"Mode": "dnsrr"}), ([], 1)),
        (spec(300), (["back"], 0)),
        (spec(300, RestartPolicy={"Condition": "on-failure"}), ([], 1)),
        (spec(mode={"ReplicatedJob": {"MaxConcurrent": 300, "TotalCompletions": 300}}), ([], 1)),
        (spec(mode={"ReplicatedJob": {"MaxConcurrent": 2, "TotalCompletions": 300}}), ([], 0)),
    ],
)
def test_a_default_overlay_network_has_253_addresses_for_tasks_virtual_ips_and_nodes(new, expected):
    assert check(new) == expected


@pytest.mark.parametrize(
    ("new", "refused"),
    [(spec(2), []), (spec(3), ["back"]), (spec(2, order="start-first"), ["back"]), (spec(0), [])],
)
def test_a_full_overlay_network_allows_only_updates_that_need_no_further_address(new, refused):
    tasks = (("id", "a"), ("id", "b"))
    back = NetworkUse("n1", "back", "10.0.0.0/29", 5, tasks=tasks, virtual_ips=frozenset({"id"}))
    assert check(new, running="ab", networks=[back])[0] == refused


@pytest.mark.parametrize(
    ("publish_mode", "new_nodes", "refused"),
    [("ingress", 0, []), ("ingress", 1, ["ingress"]), ("host", 1, [])],
)
def test_services_with_mesh_ports_share_ingress_network_addresses_with_all_nodes(
    publish_mode, new_nodes, refused
):
    ingress = NetworkUse("n0", "ingress", "10.0.1.0/29", 5, ingress=True, all_nodes=("m", "a", "b"))
    new = spec(endpoint={"Ports": [{"PublishMode": publish_mode}]})
    assert check(new, networks=[ingress], new_nodes=new_nodes)[0] == refused


@pytest.mark.parametrize(("subnet", "codes"), [("10.128.5.0/24", ["subnet-in-use"]), ("10.129.0.0/24", [])])
def test_deploy_refuses_a_new_network_that_overlaps_the_ingress_network(subnet, codes):
    ingress = NetworkUse("n0", "ingress", "10.128.0.0/16", 65533, ingress=True)
    back = {"Name": "back", "Driver": "overlay", "IPAM": {"Config": [{"Subnet": subnet}]}}
    now, specs = Occupancy(NODES, (), ()), StackSpecs({"app": spec()}, {"network": {"back": back}})
    found = address_findings([ingress], now, specs, removed=set(), replaced=set(), new_nodes=0)
    assert [finding.code for finding in found] == codes


def test_deploy_skips_only_the_address_check_if_it_cannot_count_overlay_addresses(cluster, monkeypatch):
    def count(_engine):
        raise Unknown("network list: the engine did not respond")

    monkeypatch.setattr(StackEngine, "count_addresses", count)

    result = cluster.deploy(cluster.file({"web": service(deploy={"replicas": 300})}), "--check", "--json")

    (finding,) = result.document["findings"]
    assert (result.code, finding["code"]) == (0, "check-skipped") and "not counted" in finding["cause"]


@pytest.mark.parametrize(
    ("key", "network", "remedy"),
    [
        ("net.core.somaxconn", "back", None),
        ("net/ipv4/conf/eth0.1/rp_filter", "back", None),
        ("kernel.sem", "host", None),
        ("kernel.domainname", "back", None),
        ("fs.mqueue.msg_max", "back", None),
        ("vm.max_map_count", "back", "a pool's `sysctls`"),
        ("kernel.semx", "back", "Remove it"),
        ("net.core.somaxconn", "host", "a pool's `sysctls`"),
        ("kernel.hostname", "back", "`hostname`"),
    ],
)
def test_deploy_allows_a_container_to_set_only_namespaced_sysctls(key, network, remedy):
    template = {"ContainerSpec": {"Sysctls": {key: "1"}}, "Networks": [{"Target": network}]}
    messages = [problem.message for problem in sysctl_problems({"app": spec(**template)})]
    assert [key in message and remedy in message for message in messages] == [True] * bool(remedy)
    assert not list(sysctl_problems({"app": spec(0, **template)}))


@pytest.mark.parametrize(
    ("offered", "refused"),
    [
        ([], True),
        ([{"DiscreteResourceSpec": {"Kind": "gpu", "Value": 1}}], True),
        ([{"DiscreteResourceSpec": {"Kind": "gpu", "Value": 2}}], False),
        ([{"NamedResourceSpec": {"Kind": "gpu", "Value": name}} for name in "xy"], False),
    ],
)
def test_deploy_refuses_a_generic_resource_such_as_a_gpu_unless_a_node_has_enough(offered, refused):
    node = read_node({"ID": "a", "Description": {"Resources": {"GenericResources": offered}}})
    reserved = {"Reservations": {"GenericResources": [{"DiscreteResourceSpec": {"Kind": "gpu", "Value": 2}}]}}
    assert bool(list(resource_problems({"app": spec(Resources=reserved)}, [node]))) == refused
    assert not list(resource_problems({"app": spec(0, Resources=reserved)}, [node]))


@pytest.mark.parametrize(
    ("other", "advice"),
    [("node.role == manager", "managersSchedulable"), ("node.hostname == typo", "Change the constraints")],
)
def test_deploy_names_and_advises_on_both_of_two_unsatisfiable_constraints(other, advice):
    new = spec(Placement={"Constraints": [other, "node.labels.disk == ssd"]})
    capacity = check_capacity(Occupancy(NODES, (), ()), {"app": new}, set(), set(), lambda _: ())
    cause, _, fixes = capacity.findings[0].message.partition("). ")
    assert other in cause and "node.labels.disk == ssd" in cause
    assert advice in fixes and "the label disk=ssd" in fixes
