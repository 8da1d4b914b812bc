"""A deploy leaves the count of a service that follows its load as it is, within the new bounds."""

from __future__ import annotations

import pytest

from quorate.operations.deploy.replica_counts import present_counts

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
def test_the_present_count_stays_within_the_new_bounds_and_whole_where_a_label_is_wrong(
    labels: dict[str, dict[str, str]], count: int
) -> None:
    assert present_counts(labels, SEVEN, NOON) == {"web": count}


@pytest.mark.parametrize("labels", [{"web": {}}, {"web": {"team": "shop"}}, scale(min="2", max="20")])
def test_without_a_signal_or_a_schedule_the_count_is_the_file_s(labels: dict[str, dict[str, str]]) -> None:
    assert present_counts(labels, SEVEN, NOON) == {}


@pytest.mark.parametrize("living", [{}, {"web": {"Mode": {"Global": {}}}}])
def test_a_new_service_and_a_global_one_have_no_count_to_keep(living: dict[str, dict[str, object]]) -> None:
    assert present_counts(scale(cpu="70%", max="20"), living, NOON) == {}
