"""A group's name identifies its slot or pool, even after the group is removed from the plan."""

from __future__ import annotations

from pathlib import Path

import pytest

from quorate.contract.cluster_names import ClusterNames
from quorate.contract.plan import read_plan
from quorate.layout import slots

NAMES = ClusterNames("quorate-lab")


def test_an_auto_scaling_group_name_identifies_its_slot_or_pool() -> None:
    for slot in slots(("use1-az1", "use1-az4"), (2, 1)):
        assert NAMES.slot_or_pool(NAMES.slot_group(slot.name)) == (slot.name, None)
    for pool in ("general", "manager-like", "worker-2"):
        assert NAMES.slot_or_pool(NAMES.pool_group(pool)) == (None, pool)


@pytest.mark.parametrize("group", ["", "quorate-lab", "quorate-lab-", "quorate-lab-other", "web-worker-a"])
def test_an_unrelated_auto_scaling_group_name_maps_to_no_slot_or_pool(group: str) -> None:
    assert NAMES.slot_or_pool(group) == (None, None)


def test_a_plan_resolves_the_groups_of_removed_slots_and_pools() -> None:
    plan = read_plan((Path(__file__).parent / "reader_1/plan.json").read_text())
    slots = ("manager-use1-az1-1", None), ("manager-use1-az6-1", None)
    for slot, pool in (*slots, (None, "batch"), (None, "gone")):
        assert plan.assignment_of(plan.group_of(slot, pool)) == (slot, pool)
    assert plan.assignment_of("web") == (None, None)
