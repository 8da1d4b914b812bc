"""Provisions a cluster with boto3, so that agent tests do not need the Pulumi program."""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from quorate_lab.lab import Lab

REGION = "us-east-1"
CLUSTER = "quorate-hand"
TRUST = {
    "Version": "2012-10-17",
    "Statement": [
        {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}
    ],
}
ALL = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}


@dataclass
class ManualLayout:
    """Creates a cluster's groups one by one, so that a test controls what exists at each moment."""

    lab: Lab
    spread: tuple[int, ...] = (2, 2, 1)
    survive: str = "zone"
    launch_seconds: int = 600
    termination_seconds: int = 900
    retains: bool = False
    """Whether manager groups retain an instance whose termination hook is never completed."""
    pools: dict[str, int] = field(default_factory=lambda: {"general": 3})
    managers_schedulable: bool = False
    spot: bool = False
    """Whether all pools use spot capacity. Capacity rebalancing is off, so only EC2 signals it."""

    def aws(self, service: str) -> Any:
        return self.lab.aws.client(service)

    # Resources that exist before the first instance

    def prepare(self) -> None:
        ec2 = self.aws("ec2")
        vpc = ec2.create_vpc(CidrBlock="10.20.0.0/16")["Vpc"]["VpcId"]
        self.subnets = {
            zone["ZoneId"]: ec2.create_subnet(
                VpcId=vpc, CidrBlock=f"10.20.{number}.0/24", AvailabilityZone=zone["ZoneName"]
            )["Subnet"]["SubnetId"]
            for number, zone in enumerate(ec2.describe_availability_zones()["AvailabilityZones"])
        }
        self.firewall = ec2.create_security_group(GroupName=CLUSTER, Description="all of it", VpcId=vpc)[
            "GroupId"
        ]
        ec2.authorize_security_group_ingress(
            GroupId=self.firewall,
            IpPermissions=[{"IpProtocol": "-1", "IpRanges": [{"CidrIp": "10.20.0.0/16"}]}],
        )
        self.image = "ami-0123456789abcdef0"
        iam = self.aws("iam")
        for role in ("manager", "worker"):
            name = f"{CLUSTER}-{role}"
            iam.create_role(RoleName=name, AssumeRolePolicyDocument=json.dumps(TRUST))
            iam.put_role_policy(RoleName=name, PolicyName="all", PolicyDocument=json.dumps(ALL))
            iam.create_instance_profile(InstanceProfileName=name)
            iam.add_role_to_instance_profile(InstanceProfileName=name, RoleName=name)
        self.key = self.aws("kms").create_key()["KeyMetadata"]["Arn"]
        self._withdraw_token()
        self.aws("dynamodb").create_table(
            TableName=CLUSTER,
            BillingMode="PAY_PER_REQUEST",
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        )
        self.write_plan()

    def _withdraw_token(self) -> None:
        self.aws("ssm").put_parameter(
            Name=f"/{CLUSTER}/worker-token",
            Value="none yet",
            Type="SecureString",
            KeyId=self.key,
            Overwrite=True,
        )

    @property
    def zones(self) -> list[str]:
        """One zone ID for each entry in `spread`."""
        return list(self.subnets)[: len(self.spread)]

    def slots(self) -> list[tuple[str, str]]:
        return [
            (f"manager-{zone}-{number}", zone)
            for zone, count in zip(self.zones, self.spread, strict=True)
            for number in range(1, count + 1)
        ]

    def write_plan(self) -> None:
        document = {
            "schema": 1,
            "cluster": CLUSTER,
            "survive": self.survive,
            "layout": list(self.spread),
            "zones": self.zones,
            "managers_schedulable": self.managers_schedulable,
            "slots": [
                {"name": name, "zone": zone, "group": f"{CLUSTER}-{name}"} for name, zone in self.slots()
            ],
            "pools": [
                {"name": pool, "group": f"{CLUSTER}-worker-{pool}", "labels": {"tier": pool}}
                for pool in self.pools
            ],
            "launch_hook": "quorate-launch",
            "termination_hook": "quorate-termination",
            "token_parameter": f"/{CLUSTER}/worker-token",
            "token_key": self.key,
            "overlay_cidr": "10.128.0.0/12",
            "region": REGION,
            **({"spot_pools": list(self.pools)} if self.spot else {}),
        }
        self.aws("dynamodb").put_item(
            TableName=CLUSTER, Item={"id": {"S": "plan"}, "document": {"S": json.dumps(document)}}
        )

    def user_data(self, role: str, home: str, **other: Any) -> dict[str, Any]:
        manages = role == "manager"
        return {
            "schema": 1,
            "cluster": CLUSTER,
            "role": role,
            "region": REGION,
            "table": CLUSTER,
            "token_parameter": f"/{CLUSTER}/worker-token",
            "token_key": self.key if manages else None,
            "group": f"{CLUSTER}-{home}" if manages else f"{CLUSTER}-worker-{home}",
            "slot": home if manages else None,
            "pool": None if manages else home,
            "launch_hook": "quorate-launch",
            "termination_hook": "quorate-termination",
            "overlay_cidr": "10.128.0.0/12",
            **other,
        }

    # Groups

    def group(self, role: str, home: str, subnets: list[str], count: int, body: bytes | None = None) -> str:
        """Create the group of a slot or pool, and return its name. `body` overrides the user data."""
        right = self.user_data(role, home)
        document = body if body is not None else json.dumps(right).encode()
        name = str(right["group"])
        template = self.aws("ec2").create_launch_template(
            LaunchTemplateName=name,
            LaunchTemplateData={
                "ImageId": self.image,
                "InstanceType": "t3.small",
                "UserData": base64.b64encode(document).decode(),
                "SecurityGroupIds": [self.firewall],
                "IamInstanceProfile": {"Name": f"{CLUSTER}-{role}"},
                "MetadataOptions": {
                    "HttpTokens": "required",
                    "HttpPutResponseHopLimit": 1,
                    "InstanceMetadataTags": "enabled",
                },
            },
        )["LaunchTemplate"]["LaunchTemplateId"]
        version = {"LaunchTemplateId": template, "Version": "$Latest"}
        source: dict[str, Any] = {"LaunchTemplate": version}
        if self.spot and role == "worker":
            distribution = {"OnDemandBaseCapacity": 0, "OnDemandPercentageAboveBaseCapacity": 0}
            source = {"LaunchTemplate": {"LaunchTemplateSpecification": version}}
            source = {"MixedInstancesPolicy": {**source, "InstancesDistribution": distribution}}
        retains = self.retains and role == "manager"
        policy = {"RetentionTriggers": {"TerminateHookAbandon": "retain"}} if retains else {}
        hooks = [
            ("quorate-launch", "LAUNCHING", self.launch_seconds, "ABANDON"),
            (
                "quorate-termination",
                "TERMINATING",
                self.termination_seconds,
                "ABANDON" if retains else "CONTINUE",
            ),
        ]
        self.aws("autoscaling").create_auto_scaling_group(
            AutoScalingGroupName=name,
            MinSize=0,
            MaxSize=max(1, count) if role == "manager" else 10,
            DesiredCapacity=count,
            VPCZoneIdentifier=",".join(subnets),
            **source,
            Tags=[{"Key": "quorate:cluster", "Value": CLUSTER, "PropagateAtLaunch": True}],
            InstanceLifecyclePolicy=policy,
            LifecycleHookSpecificationList=[
                {
                    "LifecycleHookName": hook,
                    "LifecycleTransition": f"autoscaling:EC2_INSTANCE_{change}",
                    "HeartbeatTimeout": seconds,
                    "DefaultResult": result,
                }
                for hook, change, seconds, result in hooks
            ],
        )
        if role == "worker":
            self.aws("autoscaling").suspend_processes(
                AutoScalingGroupName=name, ScalingProcesses=["AZRebalance"]
            )
        return name

    def launch(self) -> None:
        """Makes the groups of all slots and pools."""
        for slot, zone in self.slots():
            self.group("manager", slot, [self.subnets[zone]], 1)
        for pool, count in self.pools.items():
            self.group("worker", pool, list(self.subnets.values()), count)

    def end_all(self) -> None:
        """Delete all groups and instances, and the swarm's state in the table and the token parameter."""
        for group in self.aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]:
            name = group["AutoScalingGroupName"]
            self.aws("autoscaling").delete_auto_scaling_group(AutoScalingGroupName=name, ForceDelete=True)
            self.aws("ec2").delete_launch_template(LaunchTemplateName=name)
        for key in ("claim", "epoch", "dissolve"):
            self.aws("dynamodb").delete_item(TableName=CLUSTER, Key={"id": {"S": key}})
        self._withdraw_token()

    def scale(self, group: str, count: int) -> None:
        self.aws("autoscaling").update_auto_scaling_group(
            AutoScalingGroupName=group, MinSize=0, DesiredCapacity=count
        )

    def close(self, pools_after: float = 0.0) -> None:
        """Scale every group to zero as Pulumi's provider does. Without pools, also write `dissolve`.

        AWS is slow with each group, so the pools follow the manager groups after `pools_after` seconds.
        """
        self._close(f"{CLUSTER}-{slot}" for slot, _ in self.slots())
        time.sleep(pools_after)
        self._close(f"{CLUSTER}-worker-{pool}" for pool in self.pools)
        if not self.pools:
            swarm = (self.item("claim") or {})["cluster_id"]
            self.aws("dynamodb").put_item(
                TableName=CLUSTER, Item={"id": {"S": "dissolve"}, "cluster_id": swarm}
            )

    def _close(self, groups: Iterable[str]) -> None:
        for name in groups:
            self.aws("autoscaling").update_auto_scaling_group(
                AutoScalingGroupName=name, MinSize=0, MaxSize=0, DesiredCapacity=0
            )

    def new_image(self, role: str, home: str, image: str) -> None:
        """Make the next instances of a slot or pool boot from another image."""
        self.aws("ec2").create_launch_template_version(
            LaunchTemplateName=str(self.user_data(role, home)["group"]),
            SourceVersion="1",
            LaunchTemplateData={"ImageId": image},
        )

    def break_image(self, role: str, home: str) -> None:
        """Make the next instances of a slot or pool boot with unreadable user data."""
        self.aws("ec2").create_launch_template_version(
            LaunchTemplateName=str(self.user_data(role, home)["group"]),
            SourceVersion="1",
            LaunchTemplateData={"UserData": base64.b64encode(b"no JSON").decode()},
        )

    # Queries

    def instances(self, group: str) -> dict[str, str]:
        """Returns the lifecycle state of each instance of a group."""
        response = self.aws("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[group])
        return {
            instance["InstanceId"]: instance["LifecycleState"]
            for found in response["AutoScalingGroups"]
            for instance in found["Instances"]
        }

    def item(self, key: str) -> dict[str, Any] | None:
        response = self.aws("dynamodb").get_item(
            TableName=CLUSTER, Key={"id": {"S": key}}, ConsistentRead=True
        )
        return response.get("Item")

    def token(self) -> str:
        response = self.aws("ssm").get_parameter(Name=f"/{CLUSTER}/worker-token", WithDecryption=True)
        return str(response["Parameter"]["Value"])
