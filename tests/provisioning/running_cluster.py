"""Simulates the AWS writes of a running cluster's nodes with boto3."""

from __future__ import annotations

import json
from collections.abc import Callable
from time import sleep
from typing import Any


class RunningCluster:
    """Makes the AWS writes that the nodes of a running cluster make."""

    def __init__(self, boto: Callable[[str], Any]) -> None:
        self._boto = boto
        item = boto("dynamodb").get_item(TableName="quorate-lab", Key={"id": {"S": "plan"}})["Item"]
        self._plan = json.loads(item["document"]["S"])

    def write(self, time: int) -> None:
        """Write what the leader writes: the token under the plan's key, claim, epoch and desired counts."""
        self._boto("ssm").put_parameter(
            Name=self._plan["token_parameter"],
            Value=f"token-{time}",
            Type="SecureString",
            KeyId=self._plan["token_key"],
            Overwrite=True,
        )
        for item in (
            {
                "id": {"S": "claim"},
                "state": {"S": "READY"},
                "cluster_id": {"S": "swarm"},
                "addresses": {"L": [{"S": f"10.0.0.{time}:2377"}]},
            },
            {"id": {"S": "epoch"}, "number": {"N": str(time)}, "holder": {"S": "node"}},
        ):
            self._boto("dynamodb").put_item(TableName="quorate-lab", Item=item)
        scaling = self._boto("autoscaling")
        for pool in self._plan["pools"]:
            scaling.set_desired_capacity(AutoScalingGroupName=pool["group"], DesiredCapacity=time)
        for group in self._groups_of_desired_size():
            for instance in group["Instances"]:
                if instance["LifecycleState"] == "Pending:Wait":
                    self._complete_launch(group["AutoScalingGroupName"], instance["InstanceId"])

    def end(self) -> None:
        """Delete the lifecycle hooks, because no node exists to complete them."""
        delete_hooks(self._boto)

    def leave_removed_zones(self) -> None:
        """Replace instances outside their group's zones, as the steward does in place of AZRebalance."""
        for group in self._groups_of_desired_size():
            for instance in group["Instances"]:
                removed = instance["AvailabilityZone"] not in group["AvailabilityZones"]
                if removed and instance["LifecycleState"] == "InService":
                    self._boto("autoscaling").terminate_instance_in_auto_scaling_group(
                        InstanceId=instance["InstanceId"], ShouldDecrementDesiredCapacity=False
                    )

    def _groups_of_desired_size(self) -> list[dict[str, Any]]:
        """Wait for Auto Scaling, which may be about to terminate an instance that is still launching."""
        while True:
            groups = self._boto("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]
            if all(
                sum(not instance["LifecycleState"].startswith("Terminat") for instance in group["Instances"])
                == group["DesiredCapacity"]
                for group in groups
            ):
                return groups
            sleep(0.02)

    def _complete_launch(self, group: str, instance: str) -> None:
        self._boto("autoscaling").complete_lifecycle_action(
            AutoScalingGroupName=group,
            LifecycleHookName=self._plan["launch_hook"],
            InstanceId=instance,
            LifecycleActionResult="CONTINUE",
        )


def delete_hooks(boto: Callable[[str], Any]) -> None:
    """Deletes all lifecycle hooks, so that a destroy waits for none."""
    scaling = boto("autoscaling")
    for group in scaling.describe_auto_scaling_groups()["AutoScalingGroups"]:
        name = group["AutoScalingGroupName"]
        for hook in scaling.describe_lifecycle_hooks(AutoScalingGroupName=name)["LifecycleHooks"]:
            scaling.delete_lifecycle_hook(
                AutoScalingGroupName=name, LifecycleHookName=hook["LifecycleHookName"]
            )
