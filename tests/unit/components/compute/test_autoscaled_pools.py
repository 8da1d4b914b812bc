"""`autoscale` on a pool changes the plan and the permissions, and nothing else."""

from __future__ import annotations

import json
from typing import Any

from quorate.contract.plan import PoolVolumes, read_plan
from quorate.contract.pool_scaling import NodeType

FIXED = {"name": "fixed", "min": 1, "max": 2, "instanceTypes": ["t3.small"]}
WEB = {"name": "web", "min": 2, "max": 9, "instanceTypes": ["m7i.xlarge", "t3.small"]}
SCALED = {**WEB, "autoscale": True, "zoneHeadroom": True, "prices": {"m7i.xlarge": 0.2}}


def plan_of(stack: Any) -> str:
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    return str(json.loads(item.inputs["item"])["document"]["S"])


def test_the_plan_lists_an_autoscaled_pools_limits_zones_headroom_and_instance_types(deploy: Any) -> None:
    document = plan_of(deploy(workers=[FIXED, SCALED]))
    assert json.loads(document)["autoscaled"] == [
        {
            "name": "web",
            "minimum": 2,
            "maximum": 9,
            "zones": ["use1-az1", "use1-az2", "use1-az4"],
            "types": [
                {"name": "m7i.xlarge", "cpus": 4, "memory": 16 * 2**30, "price": 0.2},
                {"name": "t3.small", "cpus": 2, "memory": 2 * 2**30, "price": 0.0208},
            ],
            "headroom": False,
            "zone_headroom": True,
            "unneeded_seconds": 600,
        }
    ]
    assert "requires" not in document, "a steward of an older image goes on, and scales nothing"
    assert read_plan(document).autoscaled[0].smallest == NodeType("t3.small", 2, 2 * 2**30, 0.0208)


def test_enabling_autoscaling_for_a_pool_changes_only_the_plan_and_a_tag(
    deploy: Any,
) -> None:
    before, after = deploy(workers=[FIXED, WEB]), deploy(workers=[FIXED, SCALED])
    previous = {resource.urn: resource.inputs for resource in before.custom}
    changed = {
        (resource.type.rpartition(":")[2], resource.name, key)
        for resource in after.custom
        for key, value in resource.inputs.items()
        if previous[resource.urn].get(key) != value
    }
    assert changed == {
        ("TableItem", "rendezvous-plan", "item"),
        ("Group", "worker-web", "tags"),
    }
    assert "desiredCapacity" in after.one("aws:autoscaling/group:Group", "worker-web").ignored
    assert "autoscaled" not in plan_of(before)


def test_iam_lets_managers_resize_every_pool_but_no_manager_slot(deploy: Any) -> None:
    policy = deploy(workers=[FIXED, SCALED]).one("aws:iam/rolePolicy:RolePolicy", "identity-manager")
    statements = json.loads(policy.inputs["policy"])["Statement"]
    (sizing,) = [
        statement for statement in statements if "autoscaling:SetDesiredCapacity" in statement["Action"]
    ]
    assert json.dumps(sizing["Resource"]).count("autoScalingGroupName/") == 1
    assert '/quorate-lab-worker-*"' in json.dumps(sizing["Resource"])
    holds = [statement["Action"] for statement in statements if "hold#" in json.dumps(statement)]
    assert holds == [["dynamodb:BatchGetItem"]], "the leader reads holds and writes none"


def test_an_autoscaled_pools_unknown_instance_type_is_refused_before_any_change(refusal: Any) -> None:
    message, stack = refusal(workers=[{**SCALED, "instanceTypes": ["x9.large"], "prices": {"x9.large": 1}}])
    assert "workers[0].instanceTypes[0] = x9.large: must be an instance type available" in message
    assert not stack.custom


def test_az_rebalance_is_suspended_for_every_pool(deploy: Any) -> None:
    groups = deploy(workers=[FIXED, SCALED]).of("aws:autoscaling/group:Group")
    suspended = {group.name for group in groups if group.inputs.get("suspendedProcesses") == ["AZRebalance"]}
    assert suspended == {"worker-fixed", "worker-web"}


def test_a_pools_disposable_and_replicated_volume_settings_change_only_the_plan(deploy: Any) -> None:
    volumes = {"disposable": ["*_cache"], "replicated": ["/srv/galera"]}
    before, after = deploy(workers=[FIXED, WEB]), deploy(workers=[FIXED, {**WEB, "volumes": volumes}])
    previous = {resource.urn: resource.inputs for resource in before.custom}
    assert [resource.name for resource in after.custom if resource.inputs != previous[resource.urn]] == [
        "rendezvous-plan"
    ]
    plan = read_plan(plan_of(after))
    assert plan.volumes_of("web") == PoolVolumes("web", ("*_cache",), ("/srv/galera",))
    assert plan.volumes_of("fixed") == PoolVolumes("fixed")
    assert "requires" not in plan_of(after) and "pool_volumes" not in plan_of(before)


def test_the_plan_lists_the_zones_of_each_pool(deploy: Any) -> None:
    plan = read_plan(plan_of(deploy(workers=[FIXED, {**WEB, "zones": ["use1-az2"]}])))
    assert (plan.zones_of("fixed"), plan.zones_of("web")) == (plan.zones, ("use1-az2",))
