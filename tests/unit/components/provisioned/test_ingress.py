"""Listeners are added, changed and removed on a deployed stack, and checked with boto3 after each `up`."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ....dns_records import issued_certificate
from ....existing_vpc import ForeignVpc
from ....provisioning.account import ProjectAccount, new_account
from ....provisioning.node_calls import NodeCalls
from ....provisioning.running_cluster import RunningCluster, delete_hooks

SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "deregistrationDelay": 0}
POOLS = [{"name": name, "min": 1, "max": 1, "instanceTypes": ["t3.small"]} for name in ("front", "back")]
WEB = {"name": "web", "port": 80, "target": 8080}
LONG = [pytest.mark.part("components"), pytest.mark.timeout(900)]
BY_CLI = pytest.param("by the CLI", marks=[pytest.mark.part("components"), pytest.mark.timeout(900)])


@pytest.fixture
def account(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[ProjectAccount]:
    with new_account(tmp_path, getattr(request, "param", "in process")) as made:
        yield made


def up(account: ProjectAccount, **keys: Any) -> list[str]:
    """Runs `up`, and returns its warnings."""
    return account.warned("up", **{**SMALL, "workers": POOLS, **keys})


def balancers(account: ProjectAccount) -> dict[str, Any]:
    return {
        balancer["Scheme"]: balancer
        for balancer in account.aws("elbv2").describe_load_balancers()["LoadBalancers"]
    }


def listener_targets(account: ProjectAccount) -> dict[str, tuple[int, list[str]]]:
    """Returns the port on the nodes and the groups of the registered targets, for each listener."""
    elb = account.aws("elbv2")
    group_of = {
        instance["InstanceId"]: group["AutoScalingGroupName"].removeprefix("quorate-lab-")
        for group in account.aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]
        for instance in group["Instances"]
    }
    found = {}
    for scheme, balancer in balancers(account).items():
        for listener in elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]:
            arn = listener["DefaultActions"][0]["TargetGroupArn"]
            (group,) = elb.describe_target_groups(TargetGroupArns=[arn])["TargetGroups"]
            targets = elb.describe_target_health(TargetGroupArn=arn)["TargetHealthDescriptions"]
            staying = [
                target["Target"]["Id"] for target in targets if target["TargetHealth"]["State"] != "draining"
            ]
            name = f"{scheme} {listener['Protocol']} {listener['Port']}"
            found[name] = group["Port"], sorted(group_of[instance] for instance in staying)
    assert len(elb.describe_target_groups()["TargetGroups"]) == len(found), "a target group was left behind"
    return found


def nodes(account: ProjectAccount) -> Any:
    """Return the instance IDs and template versions, which change if a node is replaced or outdated."""
    groups = account.aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]
    templates = account.aws("ec2").describe_launch_templates()["LaunchTemplates"]
    instances = sorted(instance["InstanceId"] for group in groups for instance in group["Instances"])
    return instances, {
        template["LaunchTemplateId"]: template["LatestVersionNumber"] for template in templates
    }


def rules(account: ProjectAccount) -> set[str]:
    found = account.aws("ec2").describe_security_group_rules()["SecurityGroupRules"]
    return {rule["SecurityGroupRuleId"] for rule in found}


def start_cluster(account: ProjectAccount, **keys: Any) -> None:
    up(account, **keys)
    RunningCluster(account.aws).write(1)


BOTH = ["worker-back", "worker-front"]


@pytest.mark.parametrize("account", ["in process", BY_CLI], indirect=True)
def test_adding_changing_and_removing_listeners_replaces_no_node(account: ProjectAccount) -> None:
    start_cluster(account)
    before = nodes(account), rules(account)

    assert up(account, ingress=[WEB]) == []
    assert listener_targets(account) == {"internet-facing TCP 80": (8080, BOTH)}
    name, writes = balancers(account)["internet-facing"]["DNSName"], account.writes()
    assert up(account, ingress=[WEB]) == [] and account.writes() == writes

    dns = {"name": "dns", "port": 53, "protocol": "udp", "from": "vpc"}
    warning, hairpin = up(account, ingress=[dns, WEB | {"target": 8081, "pools": ["front"]}])
    assert warning.startswith("port 80 gets a new target group")
    assert hairpin.startswith("quorate:ingress[0].clientAddress")
    assert listener_targets(account) == {
        "internet-facing TCP 80": (8081, ["worker-front"]),
        "internal UDP 53": (53, BOTH),
    }
    assert balancers(account)["internet-facing"]["DNSName"] == name

    assert len(up(account)) == 2, "the end of each load balancer is said"
    assert listener_targets(account) == {} and balancers(account) == {}
    assert (nodes(account), rules(account)) == before


@pytest.mark.part("components")
@pytest.mark.timeout(900)
def test_each_listener_setting_can_be_changed_and_a_second_pulumi_up_changes_nothing(
    account: ProjectAccount,
) -> None:
    certificate = issued_certificate(account.aws, "shop.example.com")
    listener: dict[str, Any] = dict(WEB)
    keys: dict[str, Any] = {}
    start_cluster(account, ingress=[listener])
    before, outside = nodes(account), "internet-facing TCP"
    steps: list[tuple[dict[str, Any], dict[str, Any], str, int, list[str]]] = [
        ({"name": "shop"}, {}, f"{outside} 80", 8080, BOTH),
        ({"port": 443}, {}, f"{outside} 443", 8080, BOTH),
        ({"protocol": "tls", "certificate": certificate}, {}, "internet-facing TLS 443", 8080, BOTH),
        ({"protocol": "tcp", "certificate": ""}, {}, f"{outside} 443", 8080, BOTH),
        ({"clientAddress": "proxy-protocol"}, {}, f"{outside} 443", 8080, BOTH),
        ({"health": {"port": 9000}}, {}, f"{outside} 443", 8080, BOTH),
        ({"health": {"path": "/up"}, "clientAddress": "preserve"}, {}, f"{outside} 443", 8080, BOTH),
        ({"from": "203.0.113.0/24"}, {"crossZone": True}, f"{outside} 443", 8080, BOTH),
        ({"pools": ["back"]}, {"tags": {"team": "shop"}}, f"{outside} 443", 8080, BOTH[:1]),
        ({"protocol": "udp", "health": None}, {}, "internet-facing UDP 443", 8080, BOTH[:1]),
        ({"from": "vpc"}, {}, "internal UDP 443", 8080, BOTH[:1]),
        ({}, {"managersSchedulable": True}, "internal UDP 443", 8080, ["manager-use1-az1-1", "worker-back"]),
        ({}, {"managersSchedulable": False}, "internal UDP 443", 8080, BOTH[:1]),
    ]
    for changed, other_keys, name, port, groups in steps:
        listener, keys = listener | changed, keys | other_keys
        up(account, ingress=[listener], **keys)
        assert listener_targets(account) == {name: (port, groups)}, (changed, other_keys)
        account.warned("refresh", **SMALL, ingress=[listener], **keys)
        writes = account.writes()
        hairpin_warnings = name.count("internal")
        assert len(up(account, ingress=[listener], **keys)) == hairpin_warnings
        assert account.writes() == writes, (changed, other_keys)
    assert nodes(account)[0] == before[0]


@pytest.mark.parametrize("account", [pytest.param("in process", marks=LONG), BY_CLI], indirect=True)
def test_adding_a_zone_keeps_the_load_balancers_dns_name_and_removing_one_warns(
    account: ProjectAccount,
) -> None:
    pools = [pool | {"zones": ["use1-az1"]} for pool in POOLS]
    keys = {**SMALL, "workers": pools, "ingress": [WEB]}
    two = keys | {"zones": ["use1-az1", "use1-az2"]}
    start_cluster(account, **keys, protect=True)
    name = balancers(account)["internet-facing"]["DNSName"]

    assert up(account, **two, protect=True) == []
    grown = balancers(account)["internet-facing"]
    assert (grown["DNSName"], len(grown["AvailabilityZones"])) == (name, 2)

    (line,) = account.refused(**keys, protect=False)
    assert "must not delete a protected load balancer" in line
    with pytest.raises(account.aws("elbv2").exceptions.OperationNotPermittedException):
        account.aws("elbv2").delete_load_balancer(LoadBalancerArn=grown["LoadBalancerArn"])

    up(account, **two, protect=False)
    (warning,) = account.warned("preview", **keys)
    assert f"{name} stops resolving" in warning and up(account, **keys) == [warning]
    assert balancers(account)["internet-facing"]["DNSName"] != name
    assert listener_targets(account) == {"internet-facing TCP 80": (8080, BOTH)}

    delete_hooks(account.aws)
    account.warned("destroy", **keys)
    assert listener_targets(account) == {} and balancers(account) == {}


def test_a_manager_may_register_only_its_clusters_targets_and_edit_no_listener(
    account: ProjectAccount,
) -> None:
    up(account, ingress=[WEB], egress="endpoints")
    elb, calls = account.aws("elbv2"), NodeCalls(account.cloud)
    (manager,), (worker,) = (
        calls.waiting(f"quorate-lab-{group}") for group in ("manager-use1-az1-1", "worker-front")
    )
    (ours,) = elb.describe_target_groups()["TargetGroups"]
    (foreign,) = elb.create_target_group(
        Name=f"{ours['TargetGroupName'][:-1]}x",
        Protocol="TCP",
        Port=80,
        VpcId=ours["VpcId"],
        Tags=[{"Key": "quorate:cluster", "Value": "quorate-lab-web"}],
    )["TargetGroups"]
    (listener,) = elb.describe_listeners(LoadBalancerArn=ours["LoadBalancerArns"][0])["Listeners"]

    def allowed(instance: str, group: Any) -> list[bool]:
        target = {"TargetGroupArn": group["TargetGroupArn"], "Targets": [{"Id": worker}]}
        operations = ("register_targets", "describe_target_health", "deregister_targets")
        return [not calls.denial(instance, f"elbv2.{operation}", **target) for operation in operations]

    assert allowed(manager, ours) == [True, True, True]
    assert allowed(manager, foreign) == [False, True, False]
    assert allowed(worker, ours) == [False, False, False]
    assert calls.denial(manager, "elbv2.delete_listener", ListenerArn=listener["ListenerArn"])


def test_a_private_or_full_subnet_is_refused_for_a_load_balancer(account: ProjectAccount) -> None:
    vpc = ForeignVpc(account.aws("ec2"))
    vpc.with_nat_gateways()
    keys = {"managers": 3, "ingress": [WEB]}
    assert account.warned(network=vpc.network, **keys) == []
    vpc.public["use1-az1"] = vpc.private["use1-az1"]
    small = vpc.public["use1-az2"] = vpc.subnet("use1-az2", "10.40.99.0/28")
    vpc.route(vpc.table(small), GatewayId=vpc.internet)
    for _ in range(4):
        vpc.ec2.create_network_interface(SubnetId=small)

    private, full = account.refused(network=vpc.network, **keys)

    assert private.startswith("quorate:network.subnets.use1-az1.public = ") and "0.0.0.0/0 to nat-" in private
    assert f"{small}: must have 8 addresses for a load balancer, but has 7; " in full
