"""Read the load balancers, targets and security group rules of the planned listeners from AWS."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import ip_network
from typing import Any

from boto3.session import Session
from botocore.exceptions import ClientError

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.filters import aws_filters
from quorate.client.aws.instances import describe_instances
from quorate.client.aws.session import CALLS
from quorate.client.aws.zone_ids import read_zone_ids
from quorate.contract.listeners import PlannedListener

FILTER_VALUES = 200  # EC2 takes at most this many values in one filter
EVERY_PROTOCOL = "-1"
PROTOCOL_NAMES = {"6": "tcp", "17": "udp"}


@dataclass(frozen=True)
class FoundRule:
    """A security group rule. `peer` is a CIDR block, a security group ID or a prefix list ID."""

    group: str
    outbound: bool
    protocol: str
    ports: range
    peer: str

    def opens(self, protocol: str, port: int) -> bool:
        return self.protocol == EVERY_PROTOCOL or (self.protocol == protocol and port in self.ports)

    @property
    def names_addresses(self) -> bool:
        """Whether the peer is a set of addresses rather than a security group."""
        return not self.peer.startswith("sg-")

    def covers(self, network: str) -> bool:
        """Return whether the peer is a network that contains the given one."""
        if "/" not in self.peer:
            return False
        own = ip_network(self.peer, strict=False)
        wanted = ip_network(network, strict=False)
        return wanted.network_address in own and wanted.broadcast_address in own


@dataclass(frozen=True)
class FoundBalancer:
    """A load balancer. `forwards`: the ARNs of target groups by lower-case protocol and port."""

    name: str
    dns_name: str
    state: str
    groups: tuple[str, ...]
    forwards: Mapping[tuple[str, int], str]


@dataclass(frozen=True)
class FoundTarget:
    """A target, with AWS's `reason` if it is unhealthy, and its instance's zone ID and security `groups`."""

    instance: str
    state: str
    reason: str = ""
    zone: str = ""
    groups: tuple[str, ...] = ()


@dataclass(frozen=True)
class AwsIngress:
    """Existing load balancers by name, and targets by target group ARN."""

    balancers: Mapping[str, FoundBalancer] = field(default_factory=dict)
    targets: Mapping[str, tuple[FoundTarget, ...]] = field(default_factory=dict)
    rules: tuple[FoundRule, ...] = ()


def read_balancers(session: Session, listeners: Sequence[PlannedListener]) -> AwsIngress:
    """Return the AWS resources of these listeners. Raises Unknown if a call fails."""
    if not listeners:
        return AwsIngress()
    with translate_aws_errors("elbv2 DescribeLoadBalancers and DescribeListeners"):
        client = session.client("elbv2", config=CALLS)
        found = (_balancer(client, name) for name in sorted({listener.balancer for listener in listeners}))
        balancers = {balancer.name: balancer for balancer in found if balancer is not None}
    with translate_aws_errors("elbv2 DescribeTargetHealth"):
        responses = {listener.target_group: _health(client, listener.target_group) for listener in listeners}
        health = {arn: listed for arn, listed in responses.items() if listed is not None}
    with translate_aws_errors("ec2 DescribeInstances"):
        ec2 = session.client("ec2", config=CALLS)
        ids = {entry["Target"]["Id"] for listed in health.values() for entry in listed}
        instances = {instance["InstanceId"]: instance for instance in describe_instances(ec2, sorted(ids))}
    zone_ids = read_zone_ids(ec2) if instances else {}
    targets = {
        arn: tuple(_target(entry, instances.get(entry["Target"]["Id"], {}), zone_ids) for entry in listed)
        for arn, listed in health.items()
    }
    groups = {group for balancer in balancers.values() for group in balancer.groups}
    for group_targets in targets.values():
        for target in group_targets:
            groups.update(target.groups)
    with translate_aws_errors("ec2 DescribeSecurityGroupRules"):
        rules = tuple(_group_rules(all_pages(ec2), sorted(groups)))
    return AwsIngress(balancers, targets, rules)


def _balancer(client: Any, name: str) -> FoundBalancer | None:
    try:
        (raw,) = all_pages(client).describe_load_balancers(Names=[name])["LoadBalancers"]
    except ClientError as error:
        if error.response["Error"]["Code"] == "LoadBalancerNotFound":
            return None
        raise
    listeners = all_pages(client).describe_listeners(LoadBalancerArn=raw["LoadBalancerArn"])["Listeners"]
    forwards = {(entry["Protocol"].lower(), entry["Port"]): _target_group(entry) for entry in listeners}
    groups = tuple(raw.get("SecurityGroups", ()))
    return FoundBalancer(name, raw["DNSName"], raw["State"]["Code"], groups, forwards)


def _target_group(listener: Mapping[str, Any]) -> str:
    for action in listener["DefaultActions"]:
        if "TargetGroupArn" in action:
            return str(action["TargetGroupArn"])
    return ""


def _health(client: Any, target_group: str) -> list[Any] | None:
    try:
        return list(client.describe_target_health(TargetGroupArn=target_group)["TargetHealthDescriptions"])
    except ClientError as error:
        if error.response["Error"]["Code"] == "TargetGroupNotFound":
            return None
        raise


def _group_rules(ec2: Any, groups: Sequence[str]) -> Iterator[FoundRule]:
    """Yield the rules of these security groups. The filter tolerates deleted ones."""
    for start in range(0, len(groups), FILTER_VALUES):
        filters = aws_filters({"group-id": groups[start : start + FILTER_VALUES]})
        yield from map(_rule, ec2.describe_security_group_rules(Filters=filters)["SecurityGroupRules"])


def _target(raw: Mapping[str, Any], instance: Mapping[str, Any], zone_ids: Mapping[str, str]) -> FoundTarget:
    health = raw["TargetHealth"]
    zone_name = instance.get("Placement", {}).get("AvailabilityZone", "")
    return FoundTarget(
        raw["Target"]["Id"],
        health["State"],
        health.get("Description") or health.get("Reason", ""),
        zone_ids.get(zone_name, zone_name),
        tuple(sorted(group["GroupId"] for group in instance.get("SecurityGroups", ()))),
    )


def _rule(raw: Mapping[str, Any]) -> FoundRule:
    peer = raw.get("CidrIpv4") or raw.get("CidrIpv6") or raw.get("PrefixListId")
    return FoundRule(
        raw["GroupId"],
        raw["IsEgress"],
        PROTOCOL_NAMES.get(raw["IpProtocol"], raw["IpProtocol"]),
        range(raw.get("FromPort", 0), raw.get("ToPort", -1) + 1),  # empty for a rule without ports
        peer or raw.get("ReferencedGroupInfo", {}).get("GroupId", ""),
    )
