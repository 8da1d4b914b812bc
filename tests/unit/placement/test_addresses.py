"""The address count of overlay networks. tests/lab/cluster/test_addresses.py checks it on real engines."""

from ipaddress import IPv4Network

import pytest

from quorate.contract.overlay_subnets import ingress_subnet
from quorate.placement.addresses import NetworkUse
from quorate.swarm.state.networks import count_addresses, read_network


def network(name="back", pools=({"Subnet": "10.0.0.0/29"},), **fields):
    ipam = {"Driver": "default", "Config": list(pools)}
    return {"Id": name, "Name": name, "Scope": "swarm", "Driver": "overlay", "IPAM": ipam, **fields}


def task(state, node="a", on="back"):
    attachments = [{"Network": {"ID": on}, "Addresses": ["10.0.0.2/29"]}] if state != "new" else None
    return {"ServiceID": "s", "NodeID": node, "Status": {"State": state}, "NetworksAttachments": attachments}


def service(virtual_ips=(), **spec):
    endpoint = {"VirtualIPs": [{"NetworkID": name, "Addr": "10.0.0.3/29"} for name in virtual_ips]}
    template = {"Networks": [{"Target": "back"}]}
    return {"ID": "s", "Spec": {"Name": "api", "TaskTemplate": template, **spec}, "Endpoint": endpoint}


def test_tasks_virtual_ips_and_nodes_with_tasks_each_use_an_overlay_address():
    tasks = [task("running"), task("ready"), task("pending", ""), task("failed", "b"), task("new", "")]
    (back,) = count_addresses([network()], [{"ID": "a"}, {"ID": "b"}], [service(["back"])], tasks)
    assert (back.free, back.waiting) == (0, {"api": 1})
    assert back.summary == "3 tasks, 1 virtual IP and 1 node need 5 of its 5 addresses"


def test_every_node_uses_an_address_of_the_ingress_network():
    nodes = [{"ID": "new", "CreatedAt": "2026-02"}, {"ID": "old", "CreatedAt": "2026-01"}]
    host_port = service(EndpointSpec={"Ports": [{"PublishMode": "host"}]})
    (ingress,) = count_addresses([network("ingress", Ingress=True)], nodes, [host_port], [task("new")])
    assert (ingress.needed, ingress.all_nodes, ingress.waiting) == (2, ("old", "new"), {})


@pytest.mark.parametrize(
    ("raw", "size"),
    [
        (network(pools=[{"Subnet": "10.0.0.0/24"}]), 253),
        (network(pools=[{"Subnet": "10.0.0.0/24"}, {"Subnet": "10.0.1.0/29"}]), 258),
        (network(pools=[{"Subnet": "10.0.0.0/24", "IPRange": "10.0.0.16/28", "Gateway": "10.0.0.1"}]), 16),
        (network(pools=[{"Subnet": "10.0.0.0/24", "IPRange": "10.0.0.0/28", "Gateway": "10.0.0.1"}]), 14),
        (network(pools=[{"Subnet": "10.0.0.0/32"}]), 0),
        (network(Driver="", IPAM={"Driver": "", "Config": None}), 0),
        (network(pools=[{"Subnet": "fd00::/64"}]), None),
        (network(Scope="local"), None),
        (network(Driver="macvlan"), None),
        (network(IPAM={"Driver": "plugin"}), None),
    ],
)
def test_address_limits_are_computed_only_for_ipv4_overlays_that_swarm_allocates(raw, size):
    assert getattr(read_network(raw), "size", None) == size


@pytest.mark.parametrize(
    ("service_id", "destinations", "needed"),
    [("s", "b", 1), ("s", "bc", 1), ("s", "bd", 2), ("other", "d", 0)],
)
def test_moving_a_task_needs_two_overlay_addresses_if_the_new_node_is_not_attached(
    service_id, destinations, needed
):
    back = NetworkUse("back", "back", "", 9, tasks=(("s", "a"), ("s", "b"), ("t", "c")))
    assert back.needed_to_move(service_id, frozenset(destinations)) == needed


@pytest.mark.parametrize(("pool", "prefix"), [(8, 16), (12, 16), (16, 18), (20, 22)])
def test_the_ingress_subnet_leaves_most_of_the_address_pool_to_other_networks(pool, prefix):
    assert ingress_subnet(IPv4Network(f"10.0.0.0/{pool}")) == IPv4Network(f"10.0.0.0/{prefix}")
