"""Tests launch templates and Auto Scaling groups as boto3 sees them."""

from __future__ import annotations

import base64
import contextlib
import threading
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from botocore.exceptions import ClientError

from quorate.errors import Failed

TEMPLATE = "aws:ec2/launchTemplate:LaunchTemplate"
GROUP = "aws:autoscaling/group:Group"
HOOK = "aws:autoscaling/lifecycleHook:LifecycleHook"

Boto = Callable[[str], Any]
TERMINATING = "autoscaling:EC2_INSTANCE_TERMINATING"

USER_DATA = base64.b64encode(b'{"schema":1}').decode()

TEMPLATE_INPUTS: dict[str, Any] = {
    "description": "first",
    "imageId": "ami-785db401",
    "instanceType": "t3.small",
    "userData": USER_DATA,
    "iamInstanceProfile": {"name": "profile"},
    "metadataOptions": {"httpEndpoint": "enabled", "httpTokens": "required", "httpPutResponseHopLimit": 1.0},
    "blockDeviceMappings": [
        {"deviceName": "/dev/xvda", "ebs": {"encrypted": "true", "volumeType": "gp3", "volumeSize": 20.0}}
    ],
    "networkInterfaces": [
        {
            "associatePublicIpAddress": False,
            "deleteOnTermination": "true",
            "deviceIndex": 0,
            "securityGroups": ["sg-1"],
        }
    ],
    "tagSpecifications": [{"resourceType": "instance", "tags": {"Name": "node"}}],
    "updateDefaultVersion": True,
    "tags": {"Name": "template"},
}


def latest(boto: Boto, template: Any) -> dict[str, Any]:
    found = boto("ec2").describe_launch_template_versions(LaunchTemplateId=template.id, Versions=["$Latest"])
    return found["LaunchTemplateVersions"][0]


def test_the_lab_provider_passes_every_launch_template_setting_to_ec2(make: Any, boto: Boto) -> None:
    created = make(TEMPLATE, name="whole", **TEMPLATE_INPUTS)

    data = latest(boto, created)["LaunchTemplateData"]
    assert (data["ImageId"], data["InstanceType"], data["UserData"]) == (
        "ami-785db401",
        "t3.small",
        USER_DATA,
    )
    assert data["IamInstanceProfile"] == {"Name": "profile"}
    assert data["MetadataOptions"] == {
        "HttpEndpoint": "enabled",
        "HttpTokens": "required",
        "HttpPutResponseHopLimit": 1,
    }
    assert data["BlockDeviceMappings"] == [
        {"DeviceName": "/dev/xvda", "Ebs": {"Encrypted": True, "VolumeType": "gp3", "VolumeSize": 20}}
    ]
    (interface,) = data["NetworkInterfaces"]
    assert interface["AssociatePublicIpAddress"] is False
    assert interface["Groups"] == ["sg-1"]
    assert {"ResourceType": "instance", "Tags": [{"Key": "Name", "Value": "node"}]} in data[
        "TagSpecifications"
    ]
    assert created.outputs["latestVersion"] == created.outputs["defaultVersion"] == 1
    assert make.unchanged(TEMPLATE, created)


def test_a_changed_launch_template_gets_a_new_default_version(make: Any, boto: Boto) -> None:
    created = make(TEMPLATE, name="versioned", **TEMPLATE_INPUTS)
    changed = make.update(
        TEMPLATE, created, name="versioned", **{**TEMPLATE_INPUTS, "instanceType": "t3.large"}
    )

    seen = boto("ec2").describe_launch_templates(LaunchTemplateIds=[created.id])["LaunchTemplates"][0]
    assert (seen["LatestVersionNumber"], seen["DefaultVersionNumber"]) == (2, 2)
    assert changed.outputs["latestVersion"] == changed.outputs["defaultVersion"] == 2
    assert latest(boto, created)["LaunchTemplateData"]["InstanceType"] == "t3.large"
    assert latest(boto, created)["LaunchTemplateData"]["UserData"] == USER_DATA

    retagged = make.update(TEMPLATE, changed, **{**changed.inputs, "tags": {"Name": "again"}})
    assert retagged.outputs["latestVersion"] == 2

    make.delete(TEMPLATE, retagged)
    assert "versioned" not in [
        listed["LaunchTemplateName"] for listed in boto("ec2").describe_launch_templates()["LaunchTemplates"]
    ]


def test_the_lab_provider_requires_base64_user_data(make: Any) -> None:
    assert make.provider.check(TEMPLATE, "x", {}, {"userData": "{}"}).failures[0].property == "userData"


@pytest.fixture(scope="module")
def subnet(make: Any) -> Any:
    vpc = make("aws:ec2/vpc:Vpc", cidrBlock="10.1.0.0/16")
    return make("aws:ec2/subnet:Subnet", vpcId=vpc.id, cidrBlock="10.1.0.0/24", availabilityZoneId="use1-az2")


@pytest.fixture(scope="module")
def template(make: Any) -> Any:
    return make(TEMPLATE, name="of-groups", imageId="ami-785db401", instanceType="t3.small")


def group_inputs(subnet: Any, template: Any, **more: Any) -> dict[str, Any]:
    return {
        "minSize": 1.0,
        "maxSize": 1.0,
        "desiredCapacity": 1.0,
        "vpcZoneIdentifiers": [subnet.id],
        "launchTemplate": {"id": template.id, "version": "1"},
        "waitForCapacityTimeout": "0",
        "tags": [{"key": "Name", "value": "node", "propagateAtLaunch": True}],
        **more,
    }


def hook(name: str, transition: str) -> dict[str, Any]:
    return {
        "name": name,
        "lifecycleTransition": f"autoscaling:EC2_INSTANCE_{transition}",
        "defaultResult": "ABANDON",
        "heartbeatTimeout": 900.0,
    }


@pytest.fixture
def completing_hooks(boto: Boto) -> Iterator[None]:
    """Completes every lifecycle hook, as the agents would."""
    done = threading.Event()

    def complete_hooks() -> None:
        client = boto("autoscaling")
        while not done.wait(0.05):
            for group in client.describe_auto_scaling_groups()["AutoScalingGroups"]:
                for instance in group["Instances"]:
                    if instance["LifecycleState"].endswith(":Wait"):
                        complete(client, group["AutoScalingGroupName"], instance)

    thread = threading.Thread(target=complete_hooks)
    thread.start()
    yield
    done.set()
    thread.join()


def complete(client: Any, group: str, instance: dict[str, Any]) -> None:
    launching = instance["LifecycleState"].startswith("Pending")
    # The hook may have timed out since the describe call.
    with contextlib.suppress(ClientError):
        client.complete_lifecycle_action(
            AutoScalingGroupName=group,
            LifecycleHookName="launch" if launching else "leave",
            InstanceId=instance["InstanceId"],
            LifecycleActionResult="CONTINUE",
        )


def group_of(boto: Boto, name: str) -> dict[str, Any]:
    found = boto("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[name])[
        "AutoScalingGroups"
    ]
    return found[0] if found else {}


def test_an_auto_scaling_group_has_its_lifecycle_hooks_before_its_first_instance(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    hooks = [hook("launch", "LAUNCHING"), hook("leave", "TERMINATING")]
    more = {"healthCheckType": "EC2", "healthCheckGracePeriod": 0, "terminationPolicies": ["OldestInstance"]}
    created = make(
        GROUP, name="hooked", **group_inputs(subnet, template, initialLifecycleHooks=hooks, **more)
    )

    seen = group_of(boto, "hooked")
    stored = boto("autoscaling").describe_lifecycle_hooks(AutoScalingGroupName="hooked")["LifecycleHooks"]
    assert {
        (stored_hook["LifecycleHookName"], stored_hook["HeartbeatTimeout"]) for stored_hook in stored
    } == {
        ("launch", 900),
        ("leave", 900),
    }
    assert (seen["MinSize"], seen["MaxSize"], seen["DesiredCapacity"]) == (1, 1, 1)
    assert seen["VPCZoneIdentifier"] == subnet.id
    assert seen["LaunchTemplate"]["LaunchTemplateId"] == template.id
    assert created.outputs["arn"] == seen["AutoScalingGroupARN"]
    assert make.unchanged(GROUP, created)


def test_an_auto_scaling_group_is_deleted_after_its_instances_finish_their_hooks(
    make: Any, boto: Boto, subnet: Any, template: Any, completing_hooks: None
) -> None:
    hooks = [hook("launch", "LAUNCHING"), hook("leave", "TERMINATING")]
    created = make(GROUP, name="leaving", **group_inputs(subnet, template, initialLifecycleHooks=hooks))

    make.delete(GROUP, created)

    assert group_of(boto, "leaving") == {}
    instances = boto("ec2").describe_instances(
        Filters=[{"Name": "tag:aws:autoscaling:groupName", "Values": ["leaving"]}]
    )["Reservations"]
    assert {i["State"]["Name"] for reservation in instances for i in reservation["Instances"]} <= {
        "terminated",
        "shutting-down",
    }


def test_deleting_an_auto_scaling_group_times_out_if_it_does_not_empty(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    created = make(
        GROUP,
        name="stuck",
        **group_inputs(subnet, template, initialLifecycleHooks=[hook("leave", "TERMINATING")]),
    )

    with pytest.raises(Failed, match=r"group stuck empty: timed out after 0.2 s"):
        make.provider.delete(GROUP, created.id, created.inputs, 0.2)

    assert group_of(boto, "stuck")["MaxSize"] == 0


def test_updating_auto_scaling_group_limits_and_tags_keeps_its_desired_capacity(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    created = make(
        GROUP, name="bounds", **group_inputs(subnet, template, minSize=0, maxSize=2, desiredCapacity=0)
    )
    boto("autoscaling").set_desired_capacity(AutoScalingGroupName="bounds", DesiredCapacity=1)

    wider = {**created.inputs, "maxSize": 5, "tags": [{"key": "a", "value": "b", "propagateAtLaunch": False}]}
    changed = make.update(GROUP, created, **wider)

    seen = group_of(boto, "bounds")
    assert (seen["MinSize"], seen["MaxSize"], seen["DesiredCapacity"]) == (0, 5, 1)
    assert [(tag["Key"], tag["PropagateAtLaunch"]) for tag in seen["Tags"]] == [("a", False)]
    make.provider.delete(GROUP, changed.id, changed.inputs)


def test_an_auto_scaling_group_is_replaced_for_new_initial_hooks_not_for_retention(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    more = {"desiredCapacity": 0, "minSize": 0, "initialLifecycleHooks": [hook("leave", "TERMINATING")]}
    created = make(GROUP, name="retaining", **group_inputs(subnet, template, **more))
    policy = {"retentionTriggers": {"terminateHookAbandon": "retain"}}

    def retention() -> Any:
        return group_of(boto, "retaining")["InstanceLifecyclePolicy"]["RetentionTriggers"]

    retaining = make.update(GROUP, created, **{**created.inputs, "instanceLifecyclePolicy": policy})
    assert retention() == {"TerminateHookAbandon": "retain"}
    assert make.unchanged(GROUP, retaining)
    without = make.update(GROUP, retaining, **created.inputs)
    assert retention() == {"TerminateHookAbandon": "terminate"}
    assert make.unchanged(GROUP, without)

    other = {
        **created.inputs,
        "initialLifecycleHooks": [hook("leave", "TERMINATING") | {"heartbeatTimeout": 60}],
    }
    assert make.provider.diff(GROUP, created.inputs, other).replaces == ("initialLifecycleHooks",)


def test_a_lifecycle_hook_resource_updates_its_groups_initial_hook_of_the_same_name(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    more = {"desiredCapacity": 0, "minSize": 0, "initialLifecycleHooks": [hook("leave", "TERMINATING")]}
    make(GROUP, name="rehooked", **group_inputs(subnet, template, **more))

    def stored() -> list[tuple[str, int, str]]:
        found = boto("autoscaling").describe_lifecycle_hooks(AutoScalingGroupName="rehooked")
        return [
            (stored_hook["LifecycleHookName"], stored_hook["HeartbeatTimeout"], stored_hook["DefaultResult"])
            for stored_hook in found["LifecycleHooks"]
        ]

    own = {"name": "leave", "autoscalingGroupName": "rehooked", "lifecycleTransition": TERMINATING}
    created = make(HOOK, **own, defaultResult="CONTINUE", heartbeatTimeout=60)
    assert stored() == [("leave", 60, "CONTINUE")]
    assert make.unchanged(HOOK, created)
    changed = make.update(HOOK, created, **{**created.inputs, "defaultResult": "ABANDON"})
    assert stored() == [("leave", 60, "ABANDON")]

    make.delete(HOOK, changed)
    assert stored() == []


def test_a_mixed_instances_group_passes_its_instance_types_to_aws(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    policy = {
        "instancesDistribution": {
            "onDemandBaseCapacity": 1.0,
            "spotAllocationStrategy": "price-capacity-optimized",
        },
        "launchTemplate": {
            "launchTemplateSpecification": {"launchTemplateId": template.id, "version": "$Latest"},
            "overrides": [{"instanceType": "t3.small"}, {"instanceType": "t3a.small"}],
        },
    }
    inputs = group_inputs(
        subnet, template, minSize=0, maxSize=3, desiredCapacity=0, mixedInstancesPolicy=policy
    )
    del inputs["launchTemplate"]
    created = make(GROUP, name="mixed", **inputs, capacityRebalance=True)

    seen = group_of(boto, "mixed")
    assert seen["CapacityRebalance"] is True
    overrides = seen["MixedInstancesPolicy"]["LaunchTemplate"]["Overrides"]
    assert [override["InstanceType"] for override in overrides] == ["t3.small", "t3a.small"]
    assert make.unchanged(GROUP, created)


def test_a_warm_pool_is_created_updated_and_deleted_with_its_group(
    make: Any, boto: Boto, subnet: Any, template: Any
) -> None:
    def size() -> int:
        return group_of(boto, "warm").get("WarmPoolConfiguration", {}).get("MinSize", 0)

    two = {"poolState": "Stopped", "minSize": 2, "maxGroupPreparedCapacity": 2}
    inputs = group_inputs(subnet, template, minSize=0, desiredCapacity=0, forceDeleteWarmPool=True)
    created = make(GROUP, name="warm", **inputs, warmPool=two)
    assert size() == 2
    assert make.unchanged(GROUP, created)
    smaller = make.update(
        GROUP, created, **{**created.inputs, "warmPool": {**two, "minSize": 1, "maxGroupPreparedCapacity": 1}}
    )
    assert size() == 1
    make.delete(GROUP, smaller)
    assert not boto("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=["warm"])[
        "AutoScalingGroups"
    ]


def test_auto_scaling_group_creation_waits_for_capacity_if_a_timeout_is_set(
    make: Any, boto: Boto, subnet: Any, template: Any, completing_hooks: None
) -> None:
    more = {"initialLifecycleHooks": [hook("launch", "LAUNCHING")], "waitForCapacityTimeout": "60s"}
    make(GROUP, name="awaited", **group_inputs(subnet, template, **more))

    assert [instance["LifecycleState"] for instance in group_of(boto, "awaited")["Instances"]] == [
        "InService"
    ]


def test_an_auto_scaling_group_needs_either_a_launch_template_or_a_mixed_policy(
    make: Any, subnet: Any, template: Any
) -> None:
    inputs = group_inputs(subnet, template)
    del inputs["launchTemplate"]
    assert "exactly one" in make.provider.check(GROUP, "x", {}, inputs).failures[0].reason
