"""The change guard reads the pools' real groups and instances."""

import pytest

from ....lab.waiting import eventually
from ....provisioning.account import ENGINES, new_account

WEB = {"name": "web", "min": 0, "max": 3, "desired": 2, "instanceTypes": ["t3.small"]}
KEYS = {"managers": 1, "survive": "none", "zones": ["use1-az1", "use1-az2"], "protect": True}


@pytest.mark.slow
@pytest.mark.parametrize("engine", ENGINES)
def test_with_protect_enabled_a_pool_can_be_removed_only_once_it_is_empty(tmp_path, engine):
    with new_account(tmp_path, engine) as account:
        scaling, group = account.aws("autoscaling"), {"AutoScalingGroupName": "quorate-lab-worker-web"}

        def instances():
            found = scaling.describe_auto_scaling_groups(AutoScalingGroupNames=list(group.values()))
            return found["AutoScalingGroups"][0]["Instances"]

        account.warned("up", **KEYS, workers=[WEB])
        eventually(lambda: len(instances()) == 2)
        for change, step in [
            ({"workers": [WEB | {"name": "app"}]}, "scale web=0"),
            ({"workers": [WEB | {"spot": True}]}, "scale web=0"),
            ({"workers": [WEB | {"max": 1, "desired": 1}]}, "scale web=1"),
            ({"workers": [WEB], "zones": ["use1-az1"]}, "roll web"),
        ]:
            (line,) = account.refused(**KEYS | change)
            assert step in line
        assert account.warned(**KEYS, workers=[WEB | {"zones": ["use1-az1"]}]) == []

        for hook in scaling.describe_lifecycle_hooks(**group)["LifecycleHooks"][::-1]:
            scaling.delete_lifecycle_hook(**group, LifecycleHookName=hook["LifecycleHookName"])
        scaling.set_desired_capacity(**group, DesiredCapacity=0)
        eventually(lambda: not instances())
        assert account.warned("up", **KEYS, workers=[]) == []
