"""Configures a small stack, and inspects and replaces the instances of its groups."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ....provisioning.running_cluster import delete_hooks

ROOT = Path(__file__).resolve().parents[4]
SLOT = "manager-use1-az1-1"
POOL = {"min": 1, "max": 1, "instanceTypes": ["t3.small"]}
SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "workers": [{"name": "plain", **POOL}]}


def config(**keys: Any) -> dict[str, str]:
    return {
        f"quorate__{key}": value if isinstance(value, str) else json.dumps(value)
        for key, value in (SMALL | keys).items()
    }


class InstanceAccount:
    """Inspects the stack's groups with boto3, and replaces their instances."""

    def __init__(self, boto: Callable[[str], Any]) -> None:
        self.boto, self.ec2, self.scaling = boto, boto("ec2"), boto("autoscaling")

    def group(self, name: str) -> dict[str, Any]:
        response = self.scaling.describe_auto_scaling_groups(AutoScalingGroupNames=[f"quorate-lab-{name}"])
        return dict(response["AutoScalingGroups"][0])

    def instance(self, name: str, besides: str = "") -> dict[str, Any]:
        """Wait until the group has exactly one instance other than `besides`, and return it."""

        def alone() -> str:
            match self.group(name)["Instances"]:
                case [{"InstanceId": id_, "LifecycleState": "Pending:Wait" | "InService"}] if id_ != besides:
                    return str(id_)
            return ""

        id_ = until(alone)
        return dict(self.ec2.describe_instances(InstanceIds=[id_])["Reservations"][0]["Instances"][0])

    def end_instance(self, name: str) -> str:
        """Terminate a group's instance. Delete the hooks first, because no node exists to complete them."""
        terminated = str(self.instance(name)["InstanceId"])
        delete_hooks(self.boto)
        self.ec2.terminate_instances(InstanceIds=[terminated])
        return terminated

    def failures(self, name: str) -> list[str]:
        response = self.scaling.describe_scaling_activities(AutoScalingGroupName=f"quorate-lab-{name}")
        return [
            activity["StatusMessage"]
            for activity in response["Activities"]
            if activity["StatusCode"] == "Failed"
        ]

    def disk(self, name: str) -> tuple[Any, ...]:
        (device,) = self.instance(name)["BlockDeviceMappings"]
        (volume,) = self.ec2.describe_volumes(VolumeIds=[device["Ebs"]["VolumeId"]])["Volumes"]
        return tuple(map(volume.get, ("Size", "VolumeType", "Iops", "Throughput", "Encrypted")))


def until(found: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + 120
    while not (result := found()):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return result
