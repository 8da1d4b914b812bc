"""A deploy keeps the replica count of an autoscaled service, within the new limits."""

from __future__ import annotations

import pytest

from quorate.deploy.plan.replica_counts import present_counts

NOON = 1_800_014_400.0  # 2027-01-15 12:00 UTC
SEVEN = {"web": {"Mode": {"Replicated": {"Replicas": 7}}}}


def scale(**labels: str) -> dict[str, dict[str, str]]:
    return {"web": {f"quorate.scale.{key}": value for key, value in labels.items()}}


@pytest.mark.parametrize(
    ("labels", "count"),
    [
        (scale(cpu="70%", max="20"), 7),
        (scale(cpu="70%", max="5"), 5),
        (scale(cpu="70%", min="9", max="20"), 9),
        (scale(max="20", schedule="0 7 * * * UTC min=12"), 12),
        (scale(cpu="70", max="5"), 7),
    ],
)
def test_deploy_clamps_an_autoscaled_services_replica_count_to_its_new_valid_limits(
    labels: dict[str, dict[str, str]], count: int
) -> None:
    assert present_counts(labels, SEVEN, NOON) == {"web": count}


@pytest.mark.parametrize("labels", [{"web": {}}, {"web": {"team": "shop"}}, scale(min="2", max="20")])
def test_without_a_scaling_metric_or_schedule_the_stack_file_sets_the_replica_count(
    labels: dict[str, dict[str, str]],
) -> None:
    assert present_counts(labels, SEVEN, NOON) == {}


@pytest.mark.parametrize("deployed", [{}, {"web": {"Mode": {"Global": {}}}}])
def test_deploy_has_no_replica_count_to_preserve_for_new_or_global_services(
    deployed: dict[str, dict[str, object]],
) -> None:
    assert present_counts(scale(cpu="70%", max="20"), deployed, NOON) == {}
