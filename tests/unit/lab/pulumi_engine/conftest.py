"""Runs stacks against a lab's cloud, and counts the resulting resources with boto3."""

from __future__ import annotations

import textwrap
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from quorate_lab.cloud import Cloud
from quorate_lab.pulumi_engine import Action, Event, Run

from ....dns_records import records

PROGRAMS = Path(__file__).parent / "programs"


class Stack:
    """One stack of a test, with its state file, its runs and their events."""

    def __init__(self, project: Path, state: Path, cloud: Cloud) -> None:
        self.project = project
        self.state = state
        self.cloud = cloud
        self.events: list[Event] = []

    def run(self, **config: str) -> Run:
        """Returns a run with these settings of the project."""
        return Run(
            self.project,
            "lab",
            {key.replace("__", ":"): value for key, value in config.items()},
            state_path=self.state,
            endpoint=self.cloud.endpoint,
            nonce=self.cloud.nonce,
            on_event=self.events.append,
        )

    def up(self, **config: str) -> dict[str, list[str]]:
        """Run the program and return the changed names by action."""
        run = self.run(**config)
        run.up()
        return actions(run)

    def preview(self, **config: str) -> dict[str, list[str]]:
        """Preview the program and return the names that would change, by action."""
        run = self.run(**config)
        run.preview()
        return actions(run)

    def destroy(self) -> None:
        """Deletes every resource of the stack."""
        self.run().destroy()

    def write(self, program: str) -> None:
        """Replaces the program for the next run."""
        text = "import pulumi\nimport pulumi_aws as aws\n" + textwrap.dedent(program)
        (self.project / "__main__.py").write_text(text)


def actions(run: Run) -> dict[str, list[str]]:
    """Returns the names that a run changed, by action, without components."""
    found: dict[str, list[str]] = {}
    for change in run.changes:
        if change.custom and change.action is not Action.SAME:
            found.setdefault(change.action.value, []).append(change.name)
    return {action: sorted(names) for action, names in found.items()}


@pytest.fixture
def stack(cloud: Cloud, tmp_path: Path) -> Callable[[str], Stack]:
    """Return a function that creates a stack for one of the test programs."""

    def of(name: str) -> Stack:
        return Stack(PROGRAMS / name, tmp_path / f"{name}.json", cloud)

    return of


@pytest.fixture
def written(cloud: Cloud, tmp_path: Path) -> Iterator[Callable[[str], Stack]]:
    """Returns a stack whose program the test writes. It is destroyed at the end."""
    project = tmp_path / "project"
    project.mkdir()
    (project / "Pulumi.yaml").write_text(
        "name: test\nruntime: python\nconfig:\n  aws:region: {value: us-east-1}\n"
    )
    made = Stack(project, tmp_path / "state.json", cloud)

    def write(program: str) -> Stack:
        made.write(program)
        return made

    yield write
    made.cloud.faults.clear()
    made.destroy()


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
        elb = boto("elbv2")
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
            "aliases": [
                a for a in kms.list_aliases()["Aliases"] if not a["AliasName"].startswith("alias/aws/")
            ],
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
            "instances": [
                instance
                for instance in instances
                if instance["State"]["Name"] not in ("terminated", "shutting-down")
            ],
        }
        return {kind: len(things) for kind, things in found.items() if things}

    return count
