"""The resources that `ingress` declares."""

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
HTTPS = {"name": "https", "port": 443, "protocol": "tls", "certificate": CERTIFICATE}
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
    """A stack with non-default values for every ingress key except the listeners."""
    keys = {"managersSchedulable": True, "crossZone": True, "protect": True, "deregistrationDelay": 5}
    return deploy(ingress=[WEB], egress="endpoints", **keys)


def plan_of(stack: Any) -> dict[str, Any]:
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    return dict(json.loads(json.loads(item.inputs["item"])["document"]["S"]))


def attached(stack: Any, listener: str) -> set[str]:
    arn = stack.outputs["ingress"]["targetGroups"][listener]
    found = [
        attachment.inputs
        for attachment in stack.of(ATTACHMENT)
        if attachment.inputs["lbTargetGroupArn"] == arn
    ]
    return {inputs["autoscalingGroupName"].removeprefix("quorate-lab-") for inputs in found}


def test_a_stack_without_ingress_has_no_load_balancer_resources_or_outputs(deploy: Any) -> None:
    plain = deploy()
    everything = json.dumps(
        [plain.outputs, [(resource.type, resource.inputs) for resource in plain.resources]]
    )
    assert not re.search("elasticloadbalancing|aws:lb/|listeners|deregistration", everything)
    assert plain.calls.count("aws:index/getAvailabilityZones:getAvailabilityZones") == 1


def test_unattached_managers_are_targets_only_in_the_plan(deploy: Any) -> None:
    stack = deploy(ingress=[WEB], workers=POOLS, managersSchedulable=True, attachManagers=False)
    plan = plan_of(stack)
    assert attached(stack, "web") == {"worker-front", "worker-back"}
    assert {slot["group"] for slot in plan["slots"]} < set(plan["listeners"][0]["groups"])
    assert plan["attach_managers"] is False


def test_public_and_internal_listeners_each_get_a_load_balancer_in_every_zone(
    stack: Any,
) -> None:
    output = stack.outputs["ingress"]
    for scheme, side in (("internet-facing", "public"), ("internal", "private")):
        given = stack.one(BALANCER, f"ingress-{scheme}").inputs
        assert (given["loadBalancerType"], given["internal"]) == ("network", side == "private")
        assert given["subnets"] == list(stack.outputs["subnets"][side].values())
        assert given["securityGroups"] == [output["securityGroup"]]
    assert output["dnsName"] == output["loadBalancers"]["internet-facing"]["dnsName"]
    balancer_by_port = {
        listener.inputs["port"]: listener.inputs["loadBalancerArn"] for listener in stack.of(LISTENER)
    }
    public, internal = (output["loadBalancers"][scheme]["arn"] for scheme in ("internet-facing", "internal"))
    assert balancer_by_port == {80: public, 443: public, 53: internal, 81: internal}


def test_only_listener_ports_are_open_and_nodes_accept_only_load_balancer_traffic(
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


def test_target_groups_use_their_listeners_client_ip_and_health_check_settings(stack: Any) -> None:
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


def test_http2_sets_the_alpn_policy_and_is_in_the_plan(deploy: Any) -> None:
    stack = deploy(ingress=[HTTPS | {"http2": True}])

    assert stack.one(LISTENER, "ingress-internet-facing-443").inputs["alpnPolicy"] == "HTTP2Preferred"
    assert plan_of(stack)["listeners"][0]["http2"] is True


def test_without_http2_neither_the_listeners_nor_the_plan_mention_it(stack: Any) -> None:
    assert not any("alpnPolicy" in listener.inputs for listener in stack.of(LISTENER))
    assert not any("http2" in listener for listener in plan_of(stack)["listeners"])


@pytest.mark.parametrize("is_on", [True, False])
def test_strict_checks_and_zonal_shift_are_in_the_plan_only_if_they_are_on(deploy: Any, is_on: bool) -> None:
    stack = deploy(ingress=[HTTPS | {"strictChecks": is_on, "zonalShift": is_on}])

    (listener,) = plan_of(stack)["listeners"]
    (balancer,) = stack.of(BALANCER)
    values = [
        listener.get("strict_checks"),
        listener.get("zonal_shift"),
        balancer.inputs.get("enableZonalShift"),
    ]
    assert values == 3 * [is_on or None]


def test_a_failed_health_check_closes_no_connection_and_terminates_no_instance(stack: Any) -> None:
    for group in stack.of(TARGETS):
        kept = [{"enableUnhealthyConnectionTermination": False}]
        assert group.inputs.get("targetHealthStates") == (kept if group.inputs["protocol"] == "TCP" else None)
    assert {group.inputs["healthCheckType"] for group in stack.of(GROUP)} == {"EC2"}


def test_managers_are_load_balancer_targets_only_if_they_run_tasks(stack: Any, other: Any) -> None:
    assert attached(stack, "web") == {"worker-front"}
    assert attached(stack, "dns") == {"worker-front", "worker-back"}
    assert attached(other, "web") == {"worker-general", *other.outputs["groups"]["managers"]}


def test_deletion_protection_cross_zone_and_deregistration_delay_match_the_settings(
    stack: Any, other: Any, deploy: Any
) -> None:
    def delete_seconds(of: Any) -> set[int]:
        return {int(group.delete_timeout.removesuffix("s")) for group in of.of(GROUP)}

    (plain,) = delete_seconds(deploy())
    for made, enabled, delay in ((stack, False, 180), (other, True, 5)):
        balancer = made.one(BALANCER, "ingress-internet-facing")
        assert balancer.protected is balancer.inputs["enableDeletionProtection"] is enabled
        assert balancer.inputs["enableCrossZoneLoadBalancing"] is enabled
        assert {group.inputs["deregistrationDelay"] for group in made.of(TARGETS)} == {delay}
        assert plan_of(made).get("deregistration_seconds", 180) == delay
        assert delete_seconds(made) == {plain + delay}


def test_the_plan_lists_each_listeners_target_group_and_attached_groups(stack: Any) -> None:
    plan, output = plan_of(stack), stack.outputs["ingress"]
    listeners = {listener["name"]: listener for listener in plan["listeners"]}
    assert {name: listener["target_group"] for name, listener in listeners.items()} == output["targetGroups"]
    for name, listener in listeners.items():
        assert {group.removeprefix("quorate-lab-") for group in listener["groups"]} == attached(stack, name)
    assert [name for name, listener in listeners.items() if listener["own_health"]] == ["dns", "admin"]
    assert listeners["dns"]["balancer"] == output["loadBalancers"]["internal"]["name"]
    assert listeners["dns"]["sources"] == ["10.20.0.0/16"] and "requires" not in plan


def test_a_listener_is_created_after_its_security_group_rules_and_target_attachments(stack: Any) -> None:
    listener = stack.one(LISTENER, "ingress-internet-facing-80")
    waits_for = {resource.name for resource in stack.resources if resource.urn in listener.dependencies}
    assert waits_for >= {"ingress-web/worker-front", "ingress-tcp-8080-in", "ingress-tcp-8404-out"}


def test_without_nat_the_steward_gets_an_elastic_load_balancing_endpoint(other: Any) -> None:
    services = {endpoint.inputs["serviceName"] for endpoint in other.of("aws:ec2/vpcEndpoint:VpcEndpoint")}
    assert "com.amazonaws.us-east-1.elasticloadbalancing" in services


def test_ingress_refuses_an_unsupported_zone_and_a_certificate_in_another_region(
    refusal: Any,
) -> None:
    far = WEB | {"protocol": "tls", "certificate": CERTIFICATE.replace("us-east-1", "eu-west-1")}
    message, recorded = refusal(ingress=[far], zones=["use1-az1", "use1-az2", "use1-az3"])
    zone, certificate = message.splitlines()
    assert zone.startswith("quorate:zones[2] = use1-az3: must support load balancers when ingress is set; ")
    assert "must be a certificate of account 123456789012 in us-east-1" in certificate
    assert recorded.resources == []


def test_load_balancer_names_stay_valid_and_unique_when_truncated() -> None:
    clusters = ["internal", "Internal-shop", "a_", "a-", "x" * 22 + "-y", "x" * 56, "x" * 55 + "y"]
    listeners = [ListenerKeys.model_validate(WEB | keys) for keys in ({}, {"target": 81}, {"from": "vpc"})]
    names = [
        name
        for naming in map(Naming, clusters)
        for name in (*map(naming.balancer, Scheme), *map(naming.target_group, listeners))
    ]
    assert len(set(names)) == len(names)
    assert [name for name in names if not re.fullmatch(r"(?!internal-|-)[a-z0-9-]{1,31}[a-z0-9]", name)] == []


def test_the_load_balancer_waits_for_the_network_and_only_the_nodes_for_the_database(deploy: Any) -> None:
    stack = deploy(ingress=[WEB], workers=POOLS, efs=True, databases={"main": {"version": 17}})
    by_urn = {resource.urn: resource for resource in stack.resources}

    def awaited(resource: Any) -> set[str]:
        direct = [by_urn[urn] for urn in resource.dependencies if urn in by_urn]
        return {item.type for item in direct}.union(*map(awaited, direct))

    (balancer,) = stack.of(BALANCER)
    storage = {"aws:rds/instance:Instance", "aws:efs/mountTarget:MountTarget"}
    assert "aws:ec2/internetGateway:InternetGateway" in awaited(balancer)
    assert not storage & awaited(balancer)
    assert all(storage <= {by_urn[urn].type for urn in group.dependencies} for group in stack.of(GROUP))
