"""The resources that `ingress` declares, as the program hands them to Pulumi."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from quorate.components.naming import Naming
from quorate.settings.network.load_balancers import Scheme
from quorate.settings.schema.ingress import ListenerKeys

BALANCER, TARGETS, LISTENER = (
    f"aws:lb/{kind[0].lower()}{kind[1:]}:{kind}" for kind in ("LoadBalancer", "TargetGroup", "Listener")
)
GROUP, ATTACHMENT = "aws:autoscaling/group:Group", "aws:autoscaling/attachment:Attachment"
CERTIFICATE = "arn:aws:acm:us-east-1:123456789012:certificate/12345678-1234-1234-1234-123456789012"
WEB = {"name": "web", "port": 80}
POOLS = [{"name": name, "min": 1, "max": 2, "instanceTypes": ["t3.small"]} for name in ("front", "back")]
LISTENERS = [
    {"name": "web", "port": 80, "target": 8080, "pools": ["front"]},
    {
        "name": "secure",
        "port": 443,
        "protocol": "tls",
        "target": 8443,
        "certificate": CERTIFICATE,
        "clientAddress": "proxy-protocol",
        "from": ["203.0.113.0/24", "198.51.100.7/32"],
    },
    {"name": "dns", "port": 53, "protocol": "udp", "from": "vpc", "health": {"port": 8053}},
    {"name": "admin", "port": 81, "from": "vpc", "health": {"path": "/up"}, "clientAddress": "none"},
]


@pytest.fixture
def stack(deploy: Any) -> Any:
    return deploy(ingress=LISTENERS, workers=POOLS)


@pytest.fixture
def other(deploy: Any) -> Any:
    """A stack with every key beside the listeners turned."""
    turned = {"managersSchedulable": True, "crossZone": True, "protect": True, "deregistrationDelay": 5}
    return deploy(ingress=[WEB], egress="endpoints", **turned)


def plan_of(stack: Any) -> dict[str, Any]:
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    return dict(json.loads(json.loads(item.inputs["item"])["document"]["S"]))


def attached(stack: Any, listener: str) -> set[str]:
    arn = stack.outputs["ingress"]["targetGroups"][listener]
    found = [one.inputs for one in stack.of(ATTACHMENT) if one.inputs["lbTargetGroupArn"] == arn]
    return {one["autoscalingGroupName"].removeprefix("quorate-lab-") for one in found}


def test_a_stack_without_ingress_has_no_trace_of_it(deploy: Any) -> None:
    plain = deploy()
    everything = json.dumps([plain.outputs, [(one.type, one.inputs) for one in plain.resources]])
    assert not re.search("elasticloadbalancing|aws:lb/|listeners|deregistration", everything)
    assert plain.calls.count("aws:index/getAvailabilityZones:getAvailabilityZones") == 1


def test_each_side_has_a_load_balancer_in_every_zone_with_a_security_group_from_its_creation(
    stack: Any,
) -> None:
    output = stack.outputs["ingress"]
    for scheme, side in (("internet-facing", "public"), ("internal", "private")):
        given = stack.one(BALANCER, f"ingress-{scheme}").inputs
        assert (given["loadBalancerType"], given["internal"]) == ("network", side == "private")
        assert given["subnets"] == list(stack.outputs["subnets"][side].values())
        assert given["securityGroups"] == [output["securityGroup"]]
    assert output["dnsName"] == output["loadBalancers"]["internet-facing"]["dnsName"]
    stands_on = {one.inputs["port"]: one.inputs["loadBalancerArn"] for one in stack.of(LISTENER)}
    public, internal = (output["loadBalancers"][scheme]["arn"] for scheme in ("internet-facing", "internal"))
    assert stands_on == {80: public, 443: public, 53: internal, 81: internal}


def test_exactly_the_listed_ports_are_open_and_nodes_take_theirs_from_the_load_balancers_alone(
    stack: Any, deploy: Any
) -> None:
    names = {
        stack.outputs["ingress"]["securityGroup"]: "balancers",
        stack.outputs["securityGroups"]["nodes"]: "nodes",
    }

    def rules(of: Any, direction: str) -> set[tuple[Any, ...]]:
        kind = f"aws:vpc/securityGroup{direction}Rule:SecurityGroup{direction}Rule"
        return {
            (
                names.get(given["securityGroupId"]),
                given["ipProtocol"],
                given.get("fromPort"),
                given.get("toPort"),
                given.get("cidrIpv4") or names.get(given["referencedSecurityGroupId"]),
            )
            for given in (rule.inputs for rule in of.of(kind))
        }

    clients = [("tcp", 80, "0.0.0.0/0"), ("tcp", 443, "203.0.113.0/24"), ("tcp", 443, "198.51.100.7/32")]
    clients += [("udp", 53, "10.20.0.0/16"), ("tcp", 81, "10.20.0.0/16")]
    on_nodes = [("udp", 53), *(("tcp", port) for port in (8080, 8443, 81, 8053, 8404, 8405))]
    assert rules(stack, "Ingress") - rules(deploy(), "Ingress") == {
        *(("balancers", protocol, port, port, source) for protocol, port, source in clients),
        *(("nodes", protocol, port, port, "balancers") for protocol, port in on_nodes),
    }
    assert rules(stack, "Egress") - rules(deploy(), "Egress") == {
        ("balancers", protocol, port, port, "nodes") for protocol, port in on_nodes
    }


def test_each_target_group_passes_the_address_on_and_checks_as_its_listener_says(stack: Any) -> None:
    def summary(name: str) -> tuple[Any, ...]:
        given = stack.one(TARGETS, f"ingress-{name}").inputs
        check = "{protocol}:{port}{path}".format(**given["healthCheck"])
        return given["protocol"], given["port"], given["preserveClientIp"], given["proxyProtocolV2"], check

    assert summary("web") == ("TCP", 8080, "true", False, "HTTP:8404/health")
    assert summary("secure") == ("TCP", 8443, "false", True, "HTTP:8405/health")
    assert summary("dns") == ("UDP", 53, "true", False, "TCP:8053")
    assert summary("admin") == ("TCP", 81, "false", False, "HTTP:81/up")
    secure = stack.one(LISTENER, "ingress-internet-facing-443").inputs
    assert (secure["protocol"], secure["certificateArn"]) == ("TLS", CERTIFICATE) and "TLS13" in secure[
        "sslPolicy"
    ]


def test_a_failed_health_check_cuts_no_connection_and_ends_no_instance(stack: Any) -> None:
    for group in stack.of(TARGETS):
        kept = [{"enableUnhealthyConnectionTermination": False}]
        assert group.inputs.get("targetHealthStates") == (kept if group.inputs["protocol"] == "TCP" else None)
    assert {group.inputs["healthCheckType"] for group in stack.of(GROUP)} == {"EC2"}


def test_managers_are_targets_only_where_they_run_tasks(stack: Any, other: Any) -> None:
    assert attached(stack, "web") == {"worker-front"}
    assert attached(stack, "dns") == {"worker-front", "worker-back"}
    assert attached(other, "web") == {"worker-general", *other.outputs["groups"]["managers"]}


def test_protection_cross_zone_and_delay_follow_their_keys(stack: Any, other: Any, deploy: Any) -> None:
    def delete_seconds(of: Any) -> set[int]:
        return {int(group.delete_timeout.removesuffix("s")) for group in of.of(GROUP)}

    (plain,) = delete_seconds(deploy())
    for made, turned, delay in ((stack, False, 180), (other, True, 5)):
        balancer = made.one(BALANCER, "ingress-internet-facing")
        assert balancer.protected is balancer.inputs["enableDeletionProtection"] is turned
        assert balancer.inputs["enableCrossZoneLoadBalancing"] is turned
        assert {group.inputs["deregistrationDelay"] for group in made.of(TARGETS)} == {delay}
        assert plan_of(made).get("deregistration_seconds", 180) == delay
        assert delete_seconds(made) == {plain + delay}


def test_the_plan_names_each_listener_s_target_group_and_the_groups_that_are_attached(stack: Any) -> None:
    plan, output = plan_of(stack), stack.outputs["ingress"]
    listeners = {one["name"]: one for one in plan["listeners"]}
    assert {name: one["target_group"] for name, one in listeners.items()} == output["targetGroups"]
    for name, one in listeners.items():
        assert {group.removeprefix("quorate-lab-") for group in one["groups"]} == attached(stack, name)
    assert [name for name, one in listeners.items() if one["own_health"]] == ["dns", "admin"]
    assert listeners["dns"]["balancer"] == output["loadBalancers"]["internal"]["name"]
    assert listeners["dns"]["sources"] == ["10.20.0.0/16"] and "requires" not in plan


def test_a_listener_opens_after_its_rules_and_its_targets(stack: Any) -> None:
    listener = stack.one(LISTENER, "ingress-internet-facing-80")
    waits_for = {one.name for one in stack.resources if one.urn in listener.dependencies}
    assert waits_for >= {"ingress-web/worker-front", "ingress-tcp-8080-in", "ingress-tcp-8404-out"}


def test_without_a_nat_gateway_the_steward_has_an_endpoint_to_the_load_balancers(other: Any) -> None:
    services = {one.inputs["serviceName"] for one in other.of("aws:ec2/vpcEndpoint:VpcEndpoint")}
    assert "com.amazonaws.us-east-1.elasticloadbalancing" in services


def test_a_constrained_zone_and_a_certificate_of_another_region_are_found_before_anything_exists(
    refusal: Any,
) -> None:
    far = WEB | {"protocol": "tls", "certificate": CERTIFICATE.replace("us-east-1", "eu-west-1")}
    said, recorded = refusal(ingress=[far], zones=["use1-az1", "use1-az2", "use1-az3"])
    zone, certificate = said.splitlines()
    assert zone.startswith("quorate:zones[2] = use1-az3: must support load balancers when ingress is set; ")
    assert "must be a certificate of account 123456789012 in us-east-1" in certificate
    assert recorded.resources == []


def test_names_are_such_as_aws_takes_and_differ_however_much_is_cut_off() -> None:
    clusters = ["internal", "Internal-shop", "a_", "a-", "x" * 22 + "-y", "x" * 56, "x" * 55 + "y"]
    listeners = [ListenerKeys.model_validate(WEB | keys) for keys in ({}, {"target": 81}, {"from": "vpc"})]
    names = [
        name
        for naming in map(Naming, clusters)
        for name in (*map(naming.balancer, Scheme), *map(naming.target_group, listeners))
    ]
    assert len(set(names)) == len(names)
    assert [name for name in names if not re.fullmatch(r"(?!internal-|-)[a-z0-9-]{1,31}[a-z0-9]", name)] == []
