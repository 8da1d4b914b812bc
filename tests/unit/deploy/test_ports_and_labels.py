"""Reserved ports are refused, and labels that Quorate would ignore are reported."""

import pytest

from quorate.deploy.check.labels import invalid_labels
from quorate.deploy.check.ports import port_problems
from quorate.deploy.check.validation import network_changes
from quorate.deploy.stack_specs import StackSpecs


def endpoint(port, mode="ingress"):
    number, protocol = port.split("/")
    return {"Ports": [{"PublishedPort": int(number), "Protocol": protocol, "PublishMode": mode}]}


def codes(port, mode="ingress", **live):
    return [problem.code for problem in port_problems({"app": {"EndpointSpec": endpoint(port, mode)}}, live)]


@pytest.mark.parametrize("mode", ["ingress", "host"])
def test_deploy_refuses_to_publish_only_the_ports_that_the_node_itself_uses(mode):
    for port in ("22/tcp", "22/", "22/TCP", "2377/tcp", "7946/tcp", "7946/udp", "4789/udp", "9377/tcp"):
        assert codes(port, mode) == ["reserved-port"]
    for port in ("22/udp", "2222/tcp", "8404/tcp"):
        assert codes(port, mode) == []


def test_deploy_refuses_a_port_that_swarm_assigned_to_another_service():
    assert codes("30000/tcp", other={"Spec": {}, "Endpoint": endpoint("30000/tcp")}) == ["port-in-use"]


@pytest.mark.parametrize(
    ("labels", "container", "count"),
    [
        ({"quorate.drain": "hold", "corporate.scale": "1"}, {}, 0),
        ({"quorate.drian": "hold"}, {}, 1),
        ({"qourate.scale.max": "2", "Quorate.drain": "hold"}, {}, 2),
        ({}, {"Labels": {"quorate.drain": "hold"}}, 1),
        ({}, {"Mounts": [{"VolumeOptions": {"Labels": {"quorate.volumes.disposable": "true"}}}]}, 1),
    ],
)
def test_deploy_reports_misspelled_and_misplaced_quorate_labels(labels, container, count):
    spec = {"Labels": labels, "TaskTemplate": {"ContainerSpec": container}}
    assert len(list(invalid_labels("app", spec))) == count


@pytest.mark.parametrize("change", [{}, {"Attachable": True}, {"Options": {"encrypted": ""}}])
def test_deploy_reports_a_change_to_an_existing_network(change):
    live = {"Driver": "overlay", "Attachable": False, "Options": {"vxlanid_list": "4097"}}
    specs = StackSpecs({}, {"network": {"back": {"Driver": "overlay", **change}}})
    assert len(list(network_changes(specs, {"network": {"back": live}}))) == len(change)
