"""A usage history suggests larger containers only if more replicas would not help."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.contract.usage_periods import UsagePeriod
from quorate.scaling.task_sizes import ResourceSize, add_periods, advise_size

MIB = 2**20
EIGHT = 1_800_000_000  # 08:00 UTC


def history(*steps: tuple[float, float], resource: str = "cpu", **same: Any) -> list[UsagePeriod]:
    """Return one period for each step of (replicas, load per replica)."""
    return [
        UsagePeriod(
            EIGHT + 300 * number,
            "web",
            task_seconds=300 * replicas,
            **{f"{resource}_{kind}": load for kind in ("mean", "p95", "max")} | same,
        )
        for number, (replicas, load) in enumerate(steps)
    ]


def test_advise_gives_throttled_tasks_a_50_percent_higher_limit_and_more_reservation() -> None:
    periods = history((2, 0.5), (2, 0.5), cpu_limit=0.5, throttled=0.8)

    advice = advise_size("cpu", periods, ResourceSize(0.25, 0.5), None, 2)

    assert advice and advice.suggested == ResourceSize(0.6, 0.75)
    assert advice.reasons == (
        "its tasks were throttled in 2 five-minute periods, peaking at 80% of the time at 08:00",
    )


@pytest.mark.parametrize(("replicas", "share"), [(10, 0.2), (0.1, 0.9)], ids=["bursts", "a start"])
def test_brief_cpu_throttling_produces_no_sizing_advice(replicas: float, share: float) -> None:
    periods = history((replicas, 0.3), cpu_limit=0.5, throttled=share)

    assert advise_size("cpu", periods, ResourceSize(0, 0.5), None, 2) is None


def test_advise_raises_the_memory_limit_after_an_oom_kill_even_if_samples_were_low() -> None:
    periods = history((1, 20 * MIB), resource="memory", memory_limit=64 * MIB, oom_kills=1)

    advice = advise_size("memory", periods, ResourceSize(0, 64 * MIB), None, 2048 * MIB)

    assert advice and advice.suggested == ResourceSize(32 * MIB, 96 * MIB)


def test_a_memory_limit_that_already_caused_oom_kills_is_not_suggested_again() -> None:
    periods = [UsagePeriod(EIGHT, "web", memory_limit=limit * MIB, oom_kills=3) for limit in (64, 96)]

    advice = advise_size("memory", periods, ResourceSize(0, 64 * MIB), None, 2048 * MIB)

    assert advice and advice.suggested.limit == 144 * MIB


def test_advise_suggests_only_a_reservation_for_an_oom_killed_task_without_a_limit() -> None:
    periods = history((1, 800 * MIB), resource="memory", oom_kills=2)

    advice = advise_size("memory", periods, ResourceSize(), None, 2048 * MIB)

    assert advice and advice.suggested == ResourceSize(928 * MIB, 0)
    assert "the node ran out of memory" in advice.reasons[0]


def test_a_suggested_task_size_is_capped_at_the_largest_node_with_a_note() -> None:
    periods = history((1, 1.8), cpu_limit=1.8, throttled=1)

    advice = advise_size("cpu", periods, ResourceSize(0, 1.8), None, 2)

    assert advice and advice.suggested == ResourceSize(2, 2)
    assert advice.reasons[-1] == "it needs more than the largest node's 2 cores"


def test_advise_suggests_a_higher_limit_if_more_replicas_did_not_lower_the_load() -> None:
    steps = [(replicas, 420 * MIB) for replicas in (2, 2, 4, 8, 8)]
    periods = history(*steps, resource="memory", memory_limit=512 * MIB)

    advice = advise_size("memory", periods, ResourceSize(256 * MIB, 512 * MIB), 0.7, 4096 * MIB)

    assert advice and advice.suggested == ResourceSize(496 * MIB, 608 * MIB)
    assert advice.reasons == (
        "from 08:10 to 08:15 its replicas went from 4 to 8, and the load of each from 420 MiB to 420 MiB",
    )


@pytest.mark.parametrize(
    "steps",
    [
        pytest.param([(2, 0.7), (2, 0.7), (4, 0.72), (8, 0.7), (8, 0.7)], id="it follows a load that grows"),
        pytest.param([(2, 1.0), (2, 1.0), (4, 0.8), (4, 0.8), (4, 0.8)], id="replicas helped"),
        pytest.param([(2, 0.9), (2, 0.9), (4, 0.9), (4, 0.5)], id="they helped a little later"),
        pytest.param([(0.8, 0.9), (4, 0.9), (4, 0.9), (4, 0.9)], id="it began within a period"),
        pytest.param([(4, 0.9)] * 5, id="none were added"),
    ],
)
def test_advise_suggests_no_larger_tasks_if_more_replicas_helped_or_were_not_tried(
    steps: list[tuple[float, float]],
) -> None:
    assert advise_size("cpu", history(*steps), ResourceSize(1, 0), 0.7, 8) is None


def test_merging_usage_periods_sums_the_tasks_and_takes_the_higher_percentile() -> None:
    (first,), (second,) = history((1, 0.2), oom_kills=1), history((3, 0.6), oom_kills=2)

    both = add_periods(first, second)

    assert (both.task_seconds, both.cpu_p95, both.oom_kills) == (1200, 0.6, 3)
    assert both.cpu_mean == pytest.approx(0.5)


CORES = st.integers(0, 40).map(lambda steps: steps / 20)


@given(
    st.lists(st.tuples(st.integers(1, 8), CORES, st.floats(0, 1)), min_size=1, max_size=8),
    st.tuples(CORES, CORES),
    st.none() | st.sampled_from([0.3, 0.7, 1.5]),
)
def test_suggested_task_sizes_only_grow_and_applied_advice_is_not_repeated(
    steps: list[tuple[int, float, float]], sizes: tuple[float, float], target: float | None
) -> None:
    current = ResourceSize(min(sizes) if sizes[1] else sizes[0], sizes[1])
    loads = [(replicas, min(load, current.limit or load)) for replicas, load, _ in steps]
    periods = [
        replace(period, throttled=step[2] * bool(current.limit))
        for period, step in zip(history(*loads, cpu_limit=current.limit), steps, strict=True)
    ]

    if advice := advise_size("cpu", periods, current, target, 64):
        new = advice.suggested
        assert new.reservation >= current.reservation and new.limit >= current.limit
        assert bool(new.limit) == bool(current.limit) and new.reservation <= (new.limit or 64)
        again = advise_size("cpu", periods, new, target, 64)
        assert again is None or again.suggested == new
