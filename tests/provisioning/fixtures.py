"""Fixtures for tests that provision resources in a lab's cloud. A conftest imports the ones it needs."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest

from quorate_lab.cloud import Cloud

from ..dns_records import records
from ..pulumi_cli.command import PulumiCli
from .running_cluster import delete_hooks


@pytest.fixture(scope="module")
def cloud() -> Iterator[Cloud]:
    """One cloud for the tests of a module."""
    running = Cloud()
    running.start()
    yield running
    running.stop()


@pytest.fixture(scope="module")
def boto(cloud: Cloud) -> Callable[[str], Any]:
    """Return boto3 clients by service. They share no code with the lab, so they can verify it."""
    clients: dict[str, Any] = {}

    def client(service: str) -> Any:
        if service not in clients:
            clients[service] = boto3.client(
                service,
                endpoint_url=cloud.endpoint,
                region_name=cloud.region,
                aws_access_key_id="witness",
                aws_secret_access_key="witness",
            )
        return clients[service]

    return client


@pytest.fixture(scope="module")
def inventory(boto: Callable[[str], Any]) -> Callable[[], dict[str, int]]:
    """Counts the resources of each kind, without the account's own, such as the default VPC."""

    def count() -> dict[str, int]:
        ec2, iam, kms = boto("ec2"), boto("iam"), boto("kms")
        own = {vpc["VpcId"] for vpc in ec2.describe_vpcs()["Vpcs"] if vpc["IsDefault"]}

        def ours(found: list[dict[str, Any]]) -> list[dict[str, Any]]:
            return [resource for resource in found if resource.get("VpcId") not in own]

        tables = ours(ec2.describe_route_tables()["RouteTables"])
        groups = ours(ec2.describe_security_groups()["SecurityGroups"])
        keys = [kms.describe_key(KeyId=key["KeyId"])["KeyMetadata"] for key in kms.list_keys()["Keys"]]
        aliases = kms.list_aliases()["Aliases"]
        managed = {a.get("TargetKeyId") for a in aliases if a["AliasName"].startswith("alias/aws/")}
        keys = [key for key in keys if key["KeyId"] not in managed]
        listed = iam.list_roles()["Roles"]
        roles = [role["RoleName"] for role in listed if not role["Path"].startswith("/aws-service-role/")]
        rules = ec2.describe_security_group_rules()["SecurityGroupRules"]
        mine = {group["GroupId"] for group in groups if group["GroupName"] != "default"}
        instances = [
            i for reservation in ec2.describe_instances()["Reservations"] for i in reservation["Instances"]
        ]
        endpoints = ec2.describe_vpc_endpoints()["VpcEndpoints"]
        scaling = boto("autoscaling")
        node_groups = scaling.describe_auto_scaling_groups()["AutoScalingGroups"]
        elb, rds = boto("elbv2"), boto("rds")
        balancers = [
            balancer["LoadBalancerArn"] for balancer in elb.describe_load_balancers()["LoadBalancers"]
        ]
        found = {
            "vpcs": [vpc for vpc in ec2.describe_vpcs()["Vpcs"] if not vpc["IsDefault"]],
            "subnets": ours(ec2.describe_subnets()["Subnets"]),
            "internet gateways": ec2.describe_internet_gateways()["InternetGateways"],
            "attachments": [
                a
                for gateway in ec2.describe_internet_gateways()["InternetGateways"]
                for a in gateway["Attachments"]
            ],
            "addresses": ec2.describe_addresses()["Addresses"],
            "nat gateways": [
                g for g in ec2.describe_nat_gateways()["NatGateways"] if g["State"] != "deleted"
            ],
            "route tables": [table for table in tables if not any(a["Main"] for a in table["Associations"])],
            "routes": [r for table in tables for r in table["Routes"] if r["Origin"] == "CreateRoute"],
            "associations": [a for table in tables for a in table["Associations"] if not a["Main"]],
            "endpoints": [endpoint for endpoint in endpoints if endpoint["State"] != "deleted"],
            "security groups": mine,
            "rules": [rule for rule in rules if rule["GroupId"] in mine],
            "roles": roles,
            "identity providers": iam.list_open_id_connect_providers()["OpenIDConnectProviderList"],
            "role policies": [p for r in roles for p in iam.list_role_policies(RoleName=r)["PolicyNames"]],
            "profiles": iam.list_instance_profiles()["InstanceProfiles"],
            "profile roles": [
                r for profile in iam.list_instance_profiles()["InstanceProfiles"] for r in profile["Roles"]
            ],
            "keys": [key for key in keys if key["KeyState"] == "Enabled"],
            "rotating keys": [
                key
                for key in keys
                if key["KeyState"] == "Enabled"
                and kms.get_key_rotation_status(KeyId=key["KeyId"])["KeyRotationEnabled"]
            ],
            "aliases": [a for a in aliases if not a["AliasName"].startswith("alias/aws/")],
            "grants": [
                g
                for key in keys
                if key["KeyState"] == "Enabled"
                for g in kms.list_grants(KeyId=key["KeyId"])["Grants"]
            ],
            "tables": boto("dynamodb").list_tables()["TableNames"],
            "items": [
                item
                for table in boto("dynamodb").list_tables()["TableNames"]
                for item in boto("dynamodb").scan(TableName=table)["Items"]
            ],
            "parameters": boto("ssm").describe_parameters()["Parameters"],
            "placement groups": ec2.describe_placement_groups()["PlacementGroups"],
            "templates": ec2.describe_launch_templates()["LaunchTemplates"],
            "groups": node_groups,
            "hooks": [
                hook
                for group in node_groups
                for hook in scaling.describe_lifecycle_hooks(
                    AutoScalingGroupName=group["AutoScalingGroupName"]
                )["LifecycleHooks"]
            ],
            "load balancers": balancers,
            "listeners": [
                listener
                for arn in balancers
                for listener in elb.describe_listeners(LoadBalancerArn=arn)["Listeners"]
            ],
            "certificates": boto("acm").list_certificates()["CertificateSummaryList"],
            "dns records": records(boto),
            "target groups": elb.describe_target_groups()["TargetGroups"],
            "attached target groups": [arn for group in node_groups for arn in group["TargetGroupARNs"]],
            "databases": rds.describe_db_instances()["DBInstances"],
            "database subnet groups": rds.describe_db_subnet_groups()["DBSubnetGroups"],
            "database parameter groups": rds.describe_db_parameter_groups()["DBParameterGroups"],
            "file systems": boto("efs").describe_file_systems()["FileSystems"],
            "instances": [
                instance
                for instance in instances
                if instance["State"]["Name"] not in ("terminated", "shutting-down")
            ],
        }
        return {kind: len(things) for kind, things in found.items() if things}

    return count


@pytest.fixture
def cli(tmp_path: Path, cloud: Cloud, boto: Callable[[str], Any]) -> Iterator[Callable[[Path], PulumiCli]]:
    """Returns the CLI for a copy of a project. Its stack and its data are deleted at the end."""
    opened: list[PulumiCli] = []

    def open_(source: Path) -> PulumiCli:
        opened.append(PulumiCli(source, tmp_path / "project", cloud.endpoint, cloud.nonce))
        return opened[-1]

    yield open_
    cloud.faults.clear()
    delete_hooks(boto)
    for pulumi in opened:
        pulumi("destroy", "--stack", "lab", "--yes", "--skip-preview")
        pulumi.delete_retained_data(missing_ok=True)
