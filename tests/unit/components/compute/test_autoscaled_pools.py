"""`autoscale` on a pool: what the plan then says, who may do what, and that nothing else changes."""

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


def test_the_plan_has_bounds_zones_headrooms_and_of_each_type_size_and_price(deploy: Any) -> None:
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


def test_autoscale_changes_the_plan_and_a_tag_and_leaves_the_size_alone(
    deploy: Any,
) -> None:
    before, after = deploy(workers=[FIXED, WEB]), deploy(workers=[FIXED, SCALED])
    former = {one.urn: one.inputs for one in before.custom}
    changed = {
        (one.type.rpartition(":")[2], one.name, key)
        for one in after.custom
        for key, value in one.inputs.items()
        if former[one.urn].get(key) != value
    }
    assert changed == {
        ("TableItem", "rendezvous-plan", "item"),
        ("Group", "worker-web", "tags"),
    }
    assert "desiredCapacity" in after.one("aws:autoscaling/group:Group", "worker-web").ignored
    assert "autoscaled" not in plan_of(before)


def test_managers_may_size_every_pool_and_no_slot(deploy: Any) -> None:
    policy = deploy(workers=[FIXED, SCALED]).one("aws:iam/rolePolicy:RolePolicy", "identity-manager")
    statements = json.loads(policy.inputs["policy"])["Statement"]
    (sizing,) = [one for one in statements if "autoscaling:SetDesiredCapacity" in one["Action"]]
    assert json.dumps(sizing["Resource"]).count("autoScalingGroupName/") == 1
    assert '/quorate-lab-worker-*"' in json.dumps(sizing["Resource"])
    holds = [one["Action"] for one in statements if "hold#" in json.dumps(one)]
    assert holds == [["dynamodb:BatchGetItem"]], "the leader reads holds and writes none"


def test_a_type_that_ec2_does_not_know_is_refused_before_anything_is_declared(refusal: Any) -> None:
    words, stack = refusal(workers=[{**SCALED, "instanceTypes": ["x9.large"], "prices": {"x9.large": 1}}])
    assert "workers[0].instanceTypes[0] = x9.large: must be an instance type available" in words
    assert not stack.custom


def test_auto_scaling_does_not_rebalance_any_pool(deploy: Any) -> None:
    groups = deploy(workers=[FIXED, SCALED]).of("aws:autoscaling/group:Group")
    suspended = {one.name for one in groups if one.inputs.get("suspendedProcesses") == ["AZRebalance"]}
    assert suspended == {"worker-fixed", "worker-web"}


def test_volume_patterns_change_only_the_plan_and_older_agents_may_ignore_them(deploy: Any) -> None:
    volumes = {"disposable": ["*_cache"], "replicated": ["/srv/galera"]}
    before, after = deploy(workers=[FIXED, WEB]), deploy(workers=[FIXED, {**WEB, "volumes": volumes}])
    former = {one.urn: one.inputs for one in before.custom}
    assert [one.name for one in after.custom if one.inputs != former[one.urn]] == ["rendezvous-plan"]
    plan = read_plan(plan_of(after))
    assert plan.volumes_of("web") == PoolVolumes("web", ("*_cache",), ("/srv/galera",))
    assert plan.volumes_of("fixed") == PoolVolumes("fixed")
    assert "requires" not in plan_of(after) and "pool_volumes" not in plan_of(before)


def test_the_plan_lists_the_zones_of_each_pool(deploy: Any) -> None:
    plan = read_plan(plan_of(deploy(workers=[FIXED, {**WEB, "zones": ["use1-az2"]}])))
    assert (plan.zones_of("fixed"), plan.zones_of("web")) == (plan.zones, ("use1-az2",))
