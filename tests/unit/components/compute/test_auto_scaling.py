"""Auto Scaling groups, launch templates, the coordination table, and the documents that nodes read."""

from __future__ import annotations

import base64
import json
from typing import Any

import pytest

from quorate.agent.join.boot import JOIN_SECONDS
from quorate.agent.join.init_claim import CLAIM_SECONDS
from quorate.contract.plan import read_plan
from quorate.contract.user_data import read_user_data

from ....sampling import sampled
from ..conftest import Answers, changed, run

GROUP = "aws:autoscaling/group:Group"
HOOK = "aws:autoscaling/lifecycleHook:LifecycleHook"
TEMPLATE = "aws:ec2/launchTemplate:LaunchTemplate"
SPOT = {
    "name": "batch",
    "min": 0,
    "max": 9,
    "desired": 2,
    "instanceTypes": ["c5.xlarge", "c6i.xlarge"],
    "spot": True,
    "labels": {"interruptible": "true"},
}


def tags(group: Any) -> dict[str, str]:
    return {tag["key"]: tag["value"] for tag in group.inputs["tags"]}


def of_role(stack: Any, role: str) -> list[Any]:
    return [group for group in stack.of(GROUP) if tags(group)["quorate:role"] == role]


def user_data(template: Any) -> bytes:
    return base64.b64decode(template.inputs["userData"], validate=True)


def plan(stack: Any) -> dict[str, Any]:
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    raw = json.loads(item.inputs["item"])
    assert raw["id"] == {"S": "plan"} and raw.keys() == {"id", "document"}
    return dict(json.loads(raw["document"]["S"]))


def test_each_manager_slot_is_a_one_instance_group_in_its_zones_private_subnet(deploy: Any) -> None:
    stack = deploy()

    for group in of_role(stack, "manager"):
        inputs, zone = group.inputs, tags(group)["quorate:zone"]
        assert (inputs["minSize"], inputs["maxSize"], inputs["desiredCapacity"]) == (1, 1, 1)
        assert inputs["vpcZoneIdentifiers"] == [f"Subnet/network-private-{zone}"]
        assert inputs["name"] == f"quorate-lab-{tags(group)['quorate:slot']}"
    zones = sorted(tags(group)["quorate:zone"] for group in of_role(stack, "manager"))
    assert zones == ["use1-az1", "use1-az1", "use1-az2", "use1-az2", "use1-az4"]


@pytest.mark.parametrize(
    ("image", "labels", "named"),
    [
        ("resolve:ssm:/image", ["stack.quorate-lab"], "resolve:ssm:/image:stack.quorate-lab"),
        ("resolve:ssm:/image", ["stack.quorate-prod"], "resolve:ssm:/image:7"),
        ("resolve:ssm:/image:tested", ["tested"], "resolve:ssm:/image:tested"),
    ],
)
def test_nodes_boot_the_image_published_for_their_stack_or_else_the_latest(
    image: str, labels: list[str], named: str
) -> None:
    stack, error = run(changed(image=image, workerImage=None), answers=Answers(*labels))

    assert error is None
    assert {template.inputs["imageId"] for template in stack.of(TEMPLATE)} == {named}


def test_managers_and_workers_boot_from_the_image_of_their_role(deploy: Any) -> None:
    stack = deploy(image="ami-12345678", workerImage="ami-87654321")

    for role, image in (("manager", "ami-12345678"), ("worker", "ami-87654321")):
        groups = of_role(stack, role)
        assert groups
        assert {stack.one(TEMPLATE, group.name).inputs["imageId"] for group in groups} == {image}


def test_a_pool_that_lists_zones_runs_only_in_those_zones(deploy: Any) -> None:
    here = {**SPOT, "name": "here", "zones": ["use1-az4", "use1-az1"]}
    stack = deploy(workers=[SPOT, here])

    everywhere, somewhere = (stack.one(GROUP, f"worker-{name}").inputs for name in ("batch", "here"))
    assert len(everywhere["vpcZoneIdentifiers"]) == 3
    named = [f"Subnet/network-private-{zone}" for zone in ("use1-az1", "use1-az4")]
    assert somewhere["vpcZoneIdentifiers"] == named


def test_an_explicit_layout_decides_the_zones_of_the_manager_slots(deploy: Any) -> None:
    stack = deploy(managers=5, layout=[1, 2, 2])

    zones = sorted(tags(group)["quorate:zone"] for group in of_role(stack, "manager"))
    assert zones == ["use1-az1", "use1-az2", "use1-az2", "use1-az4", "use1-az4"]
    assert plan(stack)["layout"] == stack.outputs["layout"] == [1, 2, 2]


def test_auto_scaling_groups_get_both_lifecycle_hooks_and_a_longer_delete_timeout(deploy: Any) -> None:
    for group in deploy().of(GROUP):
        hooks = {hook["lifecycleTransition"]: hook for hook in group.inputs["initialLifecycleHooks"]}
        launch = hooks["autoscaling:EC2_INSTANCE_LAUNCHING"]
        termination = hooks["autoscaling:EC2_INSTANCE_TERMINATING"]
        assert (launch["name"], launch["defaultResult"]) == ("quorate-launch", "ABANDON")
        # Manager groups retain an instance only if its termination hook is abandoned.
        default = "ABANDON" if group in of_role(deploy(), "manager") else "CONTINUE"
        assert (termination["name"], termination["defaultResult"]) == ("quorate-termination", default)
        assert CLAIM_SECONDS < JOIN_SECONDS < launch["heartbeatTimeout"]
        # A hook lasts at most 100 timeouts or 48 hours, and then EC2 terminates the instance.
        longest = min(100 * termination["heartbeatTimeout"], 48 * 3600)
        assert float(group.delete_timeout.removesuffix("s")) >= longest + 20 * 60
        assert group.inputs["forceDelete"] is False


def test_lifecycle_hooks_are_separate_resources_so_that_a_change_replaces_no_group(deploy: Any) -> None:
    stack = deploy()

    for group in stack.of(GROUP):
        assert "initialLifecycleHooks" in group.ignored
        own = [hook for hook in stack.of(HOOK) if hook.inputs["autoscalingGroupName"] == group.inputs["name"]]
        assert all(hook.retained and group.urn in hook.dependencies for hook in own)
        inputs = [{**hook.inputs} for hook in own]
        for hook in inputs:
            del hook["autoscalingGroupName"]
        assert sorted(inputs, key=str) == sorted(group.inputs["initialLifecycleHooks"], key=str)


def test_only_manager_groups_retain_instances_after_an_abandoned_hook(deploy: Any) -> None:
    stack = deploy()

    retain = {"retentionTriggers": {"terminateHookAbandon": "retain"}}
    assert {str(group.inputs["instanceLifecyclePolicy"]) for group in of_role(stack, "manager")} == {
        str(retain)
    }
    assert not any("instanceLifecyclePolicy" in group.inputs for group in of_role(stack, "worker"))


def test_instances_use_imdsv2_encrypted_gp3_and_no_public_address(deploy: Any) -> None:
    for template in deploy().of(TEMPLATE):
        inputs = template.inputs
        assert inputs["metadataOptions"]["httpTokens"] == "required"
        assert inputs["metadataOptions"]["httpPutResponseHopLimit"] == 1
        for device in inputs["blockDeviceMappings"]:
            assert device["ebs"]["encrypted"] == "true" and device["ebs"]["volumeType"] == "gp3"
            assert device["ebs"]["kmsKeyId"] == "arn:of:key/identity-volumes"
        (interface,) = inputs["networkInterfaces"]
        assert interface["associatePublicIpAddress"] == "false"
        assert "keyName" not in inputs and "vpcSecurityGroupIds" not in inputs


def test_instances_volumes_and_network_interfaces_get_their_auto_scaling_groups_tags(deploy: Any) -> None:
    stack = deploy(tags={"owner": "platform"})

    for group in stack.of(GROUP):
        template = stack.one(TEMPLATE, group.name)
        assert all(tag["propagateAtLaunch"] for tag in group.inputs["tags"])
        kinds = {spec["resourceType"]: spec["tags"] for spec in template.inputs["tagSpecifications"]}
        assert kinds.keys() == {"instance", "volume", "network-interface"}
        assert all(carried == tags(group) for carried in kinds.values())


def test_an_auto_scaling_group_uses_an_explicit_version_of_its_own_launch_template(deploy: Any) -> None:
    for group in deploy().of(GROUP):
        inputs = group.inputs
        named = (
            inputs["mixedInstancesPolicy"]["launchTemplate"]["launchTemplateSpecification"]
            if "mixedInstancesPolicy" in inputs
            else inputs["launchTemplate"]
        )
        assert (named.get("id") or named["launchTemplateId"]) == f"LaunchTemplate/{group.name}"
        assert named["version"] == "7"


def test_a_spot_pool_uses_only_spot_instances_with_capacity_rebalancing(deploy: Any) -> None:
    stack = deploy(workers=[SPOT, {**SPOT, "name": "steady", "spot": False}])

    batch, steady = stack.one(GROUP, "worker-batch").inputs, stack.one(GROUP, "worker-steady").inputs
    for inputs, on_demand in ((batch, 0), (steady, 100)):
        mix = inputs["mixedInstancesPolicy"]
        assert mix["instancesDistribution"]["onDemandPercentageAboveBaseCapacity"] == on_demand
        assert mix["instancesDistribution"]["onDemandBaseCapacity"] == 0
        types = [override["instanceType"] for override in mix["launchTemplate"]["overrides"]]
        assert types == ["c5.xlarge", "c6i.xlarge"]
    assert batch["capacityRebalance"] is True and steady["capacityRebalance"] is False
    assert len(batch["vpcZoneIdentifiers"]) == 3


def test_a_warm_pool_has_the_requested_size_and_its_images_in_user_data(deploy: Any) -> None:
    steady = {"name": "steady", "min": 1, "max": 2, "instanceTypes": ["t3.small"]}
    stack = deploy(workers=[{**steady, "warm": 2, "warmImages": ["nginx:1.27", "redis"]}, SPOT])

    group = stack.one(GROUP, "worker-steady").inputs
    assert group["warmPool"] == {"poolState": "Stopped", "minSize": 2, "maxGroupPreparedCapacity": 2}
    assert group["forceDeleteWarmPool"] is True
    assert "warmPool" not in stack.one(GROUP, "worker-batch").inputs
    user_data = stack.one(TEMPLATE, "worker-steady").inputs["userData"]
    read = read_user_data(base64.b64decode(user_data))
    assert (read.warm, read.images_to_pull) == ("yes", ("nginx:1.27", "redis"))


def test_pulumi_ignores_the_desired_capacity_of_pools_but_not_of_slots(deploy: Any) -> None:
    stack = deploy(workers=[SPOT])

    assert stack.one(GROUP, "worker-batch").inputs["desiredCapacity"] == 2
    assert "desiredCapacity" in stack.one(GROUP, "worker-batch").ignored
    assert not any("desiredCapacity" in group.ignored for group in of_role(stack, "manager"))


def test_a_pool_without_a_desired_size_starts_at_its_minimum(deploy: Any) -> None:
    stack = deploy(workers=[{"name": "a", "min": 2, "max": 4, "instanceTypes": ["t3.small"]}])

    assert stack.one(GROUP, "worker-a").inputs["desiredCapacity"] == 2


@pytest.mark.parametrize("egress", sampled(["per-zone", "endpoints"], every=2))
def test_auto_scaling_groups_are_destroyed_before_their_network_and_roles(deploy: Any, egress: str) -> None:
    stack = deploy(egress=egress)
    needed = {item.urn for item in stack.custom if item.type not in (GROUP, TEMPLATE, HOOK)}

    for group in stack.of(GROUP):
        assert needed | {stack.one(TEMPLATE, group.name).urn} <= _everything_before(stack, group)


def _everything_before(stack: Any, item: Any) -> set[str]:
    by_urn = {other.urn: other for other in stack.resources}
    found: set[str] = set()
    frontier = [item]
    while frontier:
        for urn in frontier.pop().dependencies - found:
            found.add(urn)
            frontier.append(by_urn[urn])
    return found


def test_no_auto_scaling_group_depends_on_another(deploy: Any) -> None:
    stack = deploy()

    groups = {group.urn for group in stack.of(GROUP)}
    assert all(not groups & _everything_before(stack, group) for group in stack.of(GROUP))


def test_user_data_parses_and_identifies_the_nodes_role_group_and_cluster(deploy: Any) -> None:
    stack = deploy(workers=[SPOT])

    for group in stack.of(GROUP):
        document = read_user_data(user_data(stack.one(TEMPLATE, group.name)))
        assert document.role == tags(group)["quorate:role"]
        assert document.group == group.inputs["name"]
        assert document.slot == tags(group).get("quorate:slot")
        assert document.pool == tags(group).get("quorate:pool")
        assert (document.cluster, document.table, document.region) == (
            "quorate-lab",
            "quorate-lab",
            "us-east-1",
        )
        assert document.token_parameter == "/quorate-lab/worker-token"
        assert document.token_key == ("arn:of:key/identity-token" if document.manages else None)


def test_user_data_and_the_plan_name_the_same_lifecycle_hooks_as_the_groups(deploy: Any) -> None:
    stack = deploy()
    known = read_plan(json.dumps(plan(stack)))

    for group in stack.of(GROUP):
        document = read_user_data(user_data(stack.one(TEMPLATE, group.name)))
        names = {hook["name"] for hook in group.inputs["initialLifecycleHooks"]}
        assert {document.launch_hook, document.termination_hook} == names
        assert {known.launch_hook, known.termination_hook} == names


def test_the_plan_lists_every_manager_slot_and_pool_for_the_steward(deploy: Any) -> None:
    stack = deploy(workers=[SPOT], managersSchedulable=True)

    known = read_plan(json.dumps(plan(stack)))

    slots = {slot.name: (slot.zone, slot.group) for slot in known.slots}
    assert slots == {
        tags(group)["quorate:slot"]: (tags(group)["quorate:zone"], group.inputs["name"])
        for group in of_role(stack, "manager")
    }
    (pool,) = known.pools
    assert (pool.name, pool.group) == ("batch", "quorate-lab-worker-batch")
    assert pool.labels == {"interruptible": "true"}
    assert known.managers_schedulable is True and known.survive == "zone"
    assert known.token_key == "arn:of:key/identity-token"


def test_the_overlay_range_is_the_same_on_every_node_and_in_the_plan(deploy: Any) -> None:
    stack = deploy(overlayCidr="10.64.0.0/12")

    ranges = {read_user_data(user_data(template)).overlay_cidr for template in stack.of(TEMPLATE)}
    assert ranges == {plan(stack)["overlay_cidr"]} == {"10.64.0.0/12"}


def test_the_coordination_table_has_on_demand_billing_and_point_in_time_recovery(deploy: Any) -> None:
    (table,) = deploy().of("aws:dynamodb/table:Table")

    assert table.inputs["billingMode"] == "PAY_PER_REQUEST"
    assert table.inputs["hashKey"] == "id" and table.inputs["attributes"] == [{"name": "id", "type": "S"}]
    assert table.inputs["pointInTimeRecovery"] == {"enabled": True}


def test_the_worker_join_token_is_a_write_only_secure_string_with_its_own_kms_key(
    deploy: Any,
) -> None:
    (parameter,) = deploy().of("aws:ssm/parameter:Parameter")

    assert parameter.inputs["type"] == "SecureString"
    assert parameter.inputs["keyId"] == "arn:of:key/identity-token"
    assert parameter.inputs["valueWoVersion"] == 1
    assert not {"value", "insecureValue"} & parameter.inputs.keys()  # Pulumi's state would store these.
    assert set(parameter.ignored) == {"keyId", "description"}
