"""Compares Auto Scaling's placement choices with its documentation and with an independent count."""

from __future__ import annotations

from collections import Counter
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate_lab.cloud.scaling.choice import (
    Candidate,
    GroupSubnet,
    choose_purchase,
    choose_subnet,
    choose_terminations,
)

PLACES = [
    GroupSubnet("subnet-1", "a", "az1"),
    GroupSubnet("subnet-2", "b", "az2"),
    GroupSubnet("subnet-3", "c", "az3"),
]


def _policy(base: int, percentage: int) -> dict[str, Any]:
    return {
        "LaunchTemplate": {"Overrides": [{"InstanceType": "m6i.large"}, {"InstanceType": "m5.large"}]},
        "InstancesDistribution": {
            "OnDemandBaseCapacity": base,
            "OnDemandPercentageAboveBaseCapacity": percentage,
        },
    }


@pytest.mark.parametrize(
    ("base", "percentage", "total", "on_demand"),
    [
        (10, 0, 10, 10),
        (10, 0, 30, 10),
        (10, 50, 20, 15),
        (10, 50, 40, 25),
        (0, 0, 10, 0),
        (0, 70, 10, 7),
        (0, 70, 40, 28),
        (0, 100, 20, 20),
        (0, 50, 1, 1),
        (1, 25, 3, 2),
    ],
)
def test_on_demand_and_spot_instances_are_split_as_aws_documents(
    base: int, percentage: int, total: int, on_demand: int
) -> None:
    # "Auto Scaling groups with multiple instance types and purchase options"; fractions favour on demand
    counts = Counter[bool]()
    for _ in range(total):
        counts[choose_purchase(_policy(base, percentage), counts[False], counts[True]).spot] += 1
    assert (counts[False], counts[True]) == (on_demand, total - on_demand)


def test_without_a_mixed_instances_policy_the_launch_template_decides_what_launches() -> None:
    chosen = choose_purchase(None, 3, 0)
    assert (chosen.instance_type, chosen.spot, chosen.template) == (None, False, None)


def test_an_instance_type_override_may_name_its_own_launch_template() -> None:
    policy = _policy(0, 100)
    policy["LaunchTemplate"]["Overrides"][0]["LaunchTemplateSpecification"] = {"LaunchTemplateId": "lt-arm"}
    assert choose_purchase(policy, 0, 0).template == {"LaunchTemplateId": "lt-arm"}


def test_auto_scaling_launches_in_the_available_zone_with_the_fewest_instances() -> None:
    assert choose_subnet(PLACES, ["a", "b"], set()) == PLACES[2]
    assert choose_subnet(PLACES, ["a", "b"], {"az3"}) == PLACES[0]
    assert choose_subnet(PLACES, ["a", "a", "c"], {"az3"}) == PLACES[1]
    assert choose_subnet(PLACES, [], {"az1", "az2", "az3"}) is None


candidates = st.lists(st.tuples(st.sampled_from("abc"), st.integers(1, 3)), max_size=12).map(
    lambda drawn: [Candidate(f"i-{n}", zone, n, version) for n, (zone, version) in enumerate(drawn)]
)


@given(candidates, st.integers(0, 14))
def test_scale_in_terminates_from_the_zones_with_most_instances_first(
    held: list[Candidate], count: int
) -> None:
    # given the counts that remain after repeatedly decrementing the largest
    piles = sorted(Counter(c.zone_name for c in held).values())
    for _ in range(min(count, len(held))):
        piles[-1] -= 1
        piles.sort()
    # then the zones have exactly those counts
    terminated = choose_terminations(held, count, ["Default"])
    left = Counter(c.zone_name for c in held if c.instance_id not in terminated)
    assert sorted(left.values()) == [pile for pile in piles if pile]
    assert len(set(terminated)) == len(terminated) == min(count, len(held))


@given(candidates, st.integers(0, 14), st.sets(st.integers(0, 11)))
def test_protected_instances_are_never_chosen_for_scale_in(
    held: list[Candidate], count: int, kept: set[int]
) -> None:
    mixed = [Candidate(c.instance_id, c.zone_name, c.launched, c.version, c.launched in kept) for c in held]
    terminated = choose_terminations(mixed, count, ["Default"])
    protected = {c.instance_id for c in mixed if c.protected}
    assert not protected & set(terminated)
    assert len(terminated) == min(count, len(mixed) - len(protected))


@pytest.mark.parametrize(
    ("policy", "first"),
    [
        ("Default", "old-template"),
        ("OldestLaunchTemplate", "old-template"),
        ("OldestInstance", "oldest"),
        ("NewestInstance", "newest"),
    ],
)
def test_the_termination_policy_chooses_the_instance_within_a_zone(policy: str, first: str) -> None:
    held = [
        Candidate("oldest", "a", 1, 2),
        Candidate("old-template", "a", 2, 1),
        Candidate("newest", "a", 3, 2),
    ]
    assert choose_terminations(held, 1, [policy]) == (first,)
