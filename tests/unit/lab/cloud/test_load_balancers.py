"""Network Load Balancers through the AWS API: refusals, target states, and Auto Scaling integration."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from ipaddress import ip_address, ip_network

import pytest
from botocore.exceptions import ClientError

from quorate_lab.cloud.timing import AWS_BALANCER_TIMING

from ....dns_records import issued_certificate
from .balancers import Front
from .conftest import LAUNCHING, TERMINATING, Aws

DELAY = "deregistration_delay.timeout_seconds"


@pytest.fixture
def front(aws: Aws) -> Front:
    return Front(aws)


@contextmanager
def refused(code: str) -> Iterator[None]:
    with pytest.raises(ClientError) as refusal:
        yield
    assert refusal.value.response["Error"]["Code"] == code


def check(front: Front, group: str, instance: str, *results: bool) -> str:
    """Reports the results of health checks, and returns the target's state after them."""
    for passed in results:
        front.aws.cloud.balancers.record_check(group, instance, 8080, passed=passed)
    return front.health(group, instance)[instance]


def one_target(front: Front, **group: object) -> tuple[str, str]:
    """Returns a target group that a listener uses, and the one instance that its group has registered."""
    targets = front.target_group()
    front.listen(targets)
    front.aws.group(subnets=front.subnets[:1], TargetGroupARNs=[targets], **group)
    (instance,) = front.aws.wait_for_states(["InService"])
    return targets, instance


def test_a_load_balancer_blocks_deleting_its_subnets_security_group_and_gateway(
    front: Front,
) -> None:
    ec2, elb = front.aws.ec2, front.elb
    nodes = ec2.describe_network_interfaces()["NetworkInterfaces"]
    assert sorted(node["SubnetId"] for node in nodes) == sorted(front.subnets)
    assert all(ip_address(node["Association"]["PublicIp"]) in ip_network("192.0.2.0/24") for node in nodes)
    assert ":loadbalancer/net/front/" in front.arn
    deletes = [
        lambda: ec2.detach_internet_gateway(InternetGatewayId=front.gateway, VpcId=front.vpc),
        lambda: ec2.delete_security_group(GroupId=front.security_group),
        lambda: ec2.delete_subnet(SubnetId=front.subnets[0]),
    ]
    for delete in deletes:
        with refused("DependencyViolation"):
            delete()

    def protect(value: str) -> None:
        attribute = {"Key": "deletion_protection.enabled", "Value": value}
        elb.modify_load_balancer_attributes(LoadBalancerArn=front.arn, Attributes=[attribute])

    protect("true")
    with refused("OperationNotPermitted"):
        elb.delete_load_balancer(LoadBalancerArn=front.arn)
    protect("false")
    elb.delete_load_balancer(LoadBalancerArn=front.arn)
    for delete in deletes:
        delete()
    with refused("InvalidSubnet"):
        front.new_balancer("without-gateway", Subnets=front.subnets[1:])


def test_invalid_load_balancer_and_listener_changes_are_refused_as_on_aws(front: Front) -> None:
    web, dns = front.target_group(), front.target_group("dns", Protocol="UDP")
    listener = front.listen(web)
    bare = front.new_balancer("bare")["LoadBalancerArn"]

    assert front.listen(web) == listener
    assert front.new_balancer("bare")["LoadBalancerArn"] == bare
    with refused("DuplicateLoadBalancerName"):
        front.new_balancer("bare", Scheme="internal")
    with refused("InvalidConfigurationRequest"):
        front.elb.set_security_groups(LoadBalancerArn=bare, SecurityGroups=[front.security_group])
    with refused("DuplicateListener"):
        front.listen(dns, Protocol="UDP")
    with refused("IncompatibleProtocols"):
        front.listen(dns, 53)
    with refused("TargetGroupAssociationLimit"):
        front.listen(web, LoadBalancerArn=bare)
    with refused("CertificateNotFound"):
        absent = "arn:aws:acm:us-east-1:123456789012:certificate/absent"
        front.listen(web, 443, Protocol="TLS", Certificates=[{"CertificateArn": absent}])
    with refused("InvalidConfigurationRequest"):
        front.set_attributes(dns, {"preserve_client_ip.enabled": "false"})
    with refused("ValidationError"):
        front.set_attributes(web, {"proxy_protocol.enabled": "true"})
    with refused("ResourceInUse"):
        front.elb.delete_target_group(TargetGroupArn=web)

    forward = [{"Type": "forward", "TargetGroupArn": dns}]
    front.elb.modify_listener(ListenerArn=listener, Port=53, Protocol="UDP", DefaultActions=forward)
    front.listen(web, LoadBalancerArn=bare)


def test_zonal_shift_across_zones_needs_tcp_target_groups_that_keep_connections(front: Front) -> None:
    web, dns = front.target_group(), front.target_group("dns", Protocol="UDP")
    termination = "target_health_state.unhealthy.connection_termination.enabled"
    cross_zone = "load_balancing.cross_zone.enabled"

    def enable(key: str) -> None:
        attribute = {"Key": key, "Value": "true"}
        front.elb.modify_load_balancer_attributes(LoadBalancerArn=front.arn, Attributes=[attribute])

    front.listen(web)
    enable("zonal_shift.config.enabled")
    front.elb.delete_listener(ListenerArn=front.listen(dns, 53, Protocol="UDP"))
    with refused("InvalidConfigurationRequest"):
        enable(cross_zone)
    front.set_attributes(web, {termination: "false"})
    enable(cross_zone)
    with refused("InvalidConfigurationRequest"):
        front.listen(dns, 53, Protocol="UDP")
    for attributes in ({termination: "true"}, {cross_zone: "false"}):
        with refused("InvalidConfigurationRequest"):
            front.set_attributes(web, attributes)


def test_only_a_tls_listener_takes_an_alpn_policy_and_keeps_it_if_omitted(front: Front) -> None:
    web = front.target_group()
    certificate = issued_certificate(front.aws.client, "example.com")
    tls = {"Protocol": "TLS", "Certificates": [{"CertificateArn": certificate}]}
    with refused("ValidationError"):
        front.listen(web, AlpnPolicy=["HTTP2Preferred"])
    with refused("ALPNPolicyNotFound"):
        front.listen(web, AlpnPolicy=["h2"], **tls)
    listener = front.listen(web, AlpnPolicy=["HTTP2Preferred"], **tls)

    def modify(**changes: object) -> list[str]:
        front.elb.modify_listener(ListenerArn=listener, **changes)
        return front.elb.describe_listeners(ListenerArns=[listener])["Listeners"][0].get("AlpnPolicy", [])

    with refused("DuplicateListener"):
        front.listen(web, **tls)
    with refused("ValidationError"):
        modify(AlpnPolicy=["HTTP2Only", "HTTP1Only"])
    with refused("ValidationError"):
        modify(Protocol="TCP", AlpnPolicy=["HTTP2Only"])
    assert modify(Port=443) == ["HTTP2Preferred"]
    assert modify(AlpnPolicy=["None"]) == ["None"]
    assert modify(Protocol="TCP") == []


def test_a_target_groups_health_check_can_switch_between_tcp_and_http(front: Front) -> None:
    web = front.target_group()

    def modify(**changes: object) -> tuple[object, object]:
        front.elb.modify_target_group(TargetGroupArn=web, **changes)
        (group,) = front.elb.describe_target_groups()["TargetGroups"]
        return group.get("HealthCheckPath"), group.get("Matcher")

    assert modify(HealthCheckProtocol="HTTP") == ("/", {"HttpCode": "200-399"})
    assert modify(HealthCheckPath="/up", Matcher={"HttpCode": "204"}) == ("/up", {"HttpCode": "204"})
    assert modify(HealthCheckProtocol="TCP") == (None, None)


def test_target_health_follows_consecutive_checks_after_an_initial_period(front: Front) -> None:
    front.aws.cloud.balancers.timing = AWS_BALANCER_TIMING
    web, instance = one_target(front)

    assert check(front, web, instance, True, True) == "initial"
    front.aws.pass_time(180)
    assert check(front, web, instance, False, True, False) == "healthy"
    assert check(front, web, instance, False) == "unhealthy"
    assert check(front, web, instance, True) == "unhealthy"
    assert check(front, web, instance, True) == "healthy"


def test_a_target_has_the_state_unused_if_stopped_or_without_a_listener_in_its_zone(
    front: Front,
) -> None:
    aws, web = front.aws, front.target_group()
    aws.group(subnets=front.subnets[:1], TargetGroupARNs=[web])
    (instance,) = aws.wait_for_states(["InService"])
    assert front.health(web) == {instance: "unused"}
    front.listen(web)
    assert front.health(web) == {instance: "initial"}
    front.elb.set_subnets(LoadBalancerArn=front.arn, Subnets=front.subnets[1:])
    assert front.health(web) == {instance: "unused"}
    front.elb.set_subnets(LoadBalancerArn=front.arn, Subnets=front.subnets)
    aws.asg.suspend_processes(AutoScalingGroupName="group", ScalingProcesses=["HealthCheck"])
    assert front.health(web) == {instance: "initial"}
    aws.ec2.stop_instances(InstanceIds=[instance])
    assert front.health(web) == {instance: "unused"}
    with refused("InvalidTarget"):
        front.elb.register_targets(TargetGroupArn=web, Targets=[{"Id": instance}])


def test_a_deregistered_target_drains_for_the_delay_and_stays_deregistered(
    front: Front,
) -> None:
    web, instance = one_target(front)
    target = {"TargetGroupArn": web, "Targets": [{"Id": instance}]}

    front.elb.deregister_targets(**target)
    front.aws.pass_time(299)
    front.elb.deregister_targets(**target)
    front.aws.asg.update_auto_scaling_group(AutoScalingGroupName="group", MaxSize=4)
    assert front.health(web) == {instance: "draining"}
    front.aws.pass_time(1)
    assert (front.health(web), front.health(web, instance)) == ({}, {instance: "unused"})
    front.elb.register_targets(**target)
    assert front.health(web) == {instance: "initial"}


def test_failed_health_checks_stop_new_connections_to_a_draining_target_sooner(front: Front) -> None:
    web, instance = one_target(front)
    balancers = front.aws.cloud.balancers

    def gets_connections() -> bool:
        listeners = (
            listener
            for view in balancers.views()
            for listener in view.listeners
            if listener.target_group == web
        )
        return next(listeners).targets[0].trusted

    front.aws.pass_time(200)
    assert check(front, web, instance, *[True] * 10) == "healthy"
    front.elb.deregister_targets(TargetGroupArn=web, Targets=[{"Id": instance}])
    assert (check(front, web, instance, False), gets_connections()) == ("draining", True)
    assert (check(front, web, instance, *[False] * 10), gets_connections()) == ("draining", False)
    assert (check(front, web, instance, *[True] * 10), gets_connections()) == ("draining", False)


def test_a_target_registers_after_launch_hooks_and_drains_before_termination(
    front: Front,
) -> None:
    aws, web = front.aws, front.target_group()
    front.listen(web)
    front.set_attributes(web, {DELAY: "30"})
    aws.group(subnets=front.subnets, TargetGroupARNs=[web], hooks={"in": LAUNCHING, "out": TERMINATING})
    (instance,) = aws.wait_for_states(["Pending:Wait"])
    assert front.health(web) == {}
    aws.complete(instance, "in")
    aws.wait_for_states(["InService"])
    assert front.health(web) == {instance: "initial"}

    aws.asg.terminate_instance_in_auto_scaling_group(InstanceId=instance, ShouldDecrementDesiredCapacity=True)
    aws.pass_time(29)
    assert (aws.states(), front.health(web)) == ({instance: "Terminating"}, {instance: "draining"})
    with refused("ValidationError"):
        aws.complete(instance, "out")
    aws.pass_time(1)
    aws.wait_for_states(["Terminating:Wait"])
    assert front.health(web) == {}


def test_attaching_a_target_group_registers_instances_and_detaching_drains_them(
    front: Front,
) -> None:
    aws, web = front.aws, front.target_group()
    front.listen(web)
    aws.group(subnets=front.subnets, desired=2)
    instances = aws.wait_for_states(["InService"] * 2)
    attachment = {"AutoScalingGroupName": "group", "TargetGroupARNs": [web]}

    with refused("ValidationError"):
        aws.asg.attach_load_balancer_target_groups(AutoScalingGroupName="group", TargetGroupARNs=[f"{web}0"])
    aws.asg.attach_load_balancer_target_groups(**attachment)
    assert front.health(web) == dict.fromkeys(instances, "initial")
    aws.asg.detach_load_balancer_target_groups(**attachment)
    assert front.health(web) == dict.fromkeys(instances, "draining")


def test_an_iam_policy_can_limit_registering_targets_to_target_groups_with_a_tag(front: Front) -> None:
    aws = front.aws
    ours = front.target_group("ours", Tags=[{"Key": "owner", "Value": "us"}])
    theirs = front.target_group("theirs", Tags=[{"Key": "owner", "Value": "them"}])
    profile = aws.role(
        "node",
        {
            "Effect": "Allow",
            "Action": "elasticloadbalancing:RegisterTargets",
            "Resource": "arn:aws:elasticloadbalancing:*:*:targetgroup/*",
            "Condition": {"StringEquals": {"aws:ResourceTag/owner": "us"}},
        },
        {"Effect": "Allow", "Action": "elasticloadbalancing:DescribeTargetHealth", "Resource": ours},
    )
    aws.group(subnets=front.subnets, template=aws.template(IamInstanceProfile={"Arn": profile}))
    (instance,) = aws.wait_for_states(["InService"])
    node = aws.with_credentials(aws.cloud.credentials(instance)).client("elbv2")

    node.register_targets(TargetGroupArn=ours, Targets=[{"Id": instance}])
    with refused("AccessDenied"):
        node.register_targets(TargetGroupArn=theirs, Targets=[{"Id": instance}])
    with refused("AccessDenied"):
        node.deregister_targets(TargetGroupArn=ours, Targets=[{"Id": instance}])
    with refused("AccessDenied"):  # Describe calls do not support resource-level permissions.
        node.describe_target_health(TargetGroupArn=ours)
    assert (front.health(ours), front.health(theirs)) == ({instance: "unused"}, {})
