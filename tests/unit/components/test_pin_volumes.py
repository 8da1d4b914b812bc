"""`pinVolumes` reaches the steward through the plan, and changes no launch template."""

from .stack_inputs import plan_of, templates_of


def test_enabling_volume_pinning_changes_the_plan_and_replaces_no_node(deploy):
    without = deploy()
    plan, templates = plan_of(without), templates_of(without)
    pinned = deploy(pinVolumes=True)
    assert "pin_volumes" not in plan and plan_of(pinned) == plan | {"pin_volumes": True}
    assert templates and templates_of(pinned) == templates
