"""`pinVolumes` reaches the steward through the plan, and changes no launch template."""

import json


def plan_of(stack):
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    return json.loads(json.loads(item.inputs["item"])["document"]["S"])


def templates_of(stack):
    return {
        template.inputs["name"]: template.inputs
        for template in stack.of("aws:ec2/launchTemplate:LaunchTemplate")
    }


def test_enabling_volume_pinning_changes_the_plan_and_replaces_no_node(deploy):
    without = deploy()
    plan, templates = plan_of(without), templates_of(without)
    pinned = deploy(pinVolumes=True)
    assert "pin_volumes" not in plan and plan_of(pinned) == plan | {"pin_volumes": True}
    assert templates and templates_of(pinned) == templates
