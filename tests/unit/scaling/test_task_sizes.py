"""A history suggests bigger containers where more replicas are no cure, and nowhere else."""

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
    """Returns a period for each step of so many replicas, with so much load each."""
    return [
        UsagePeriod(
            EIGHT + 300 * number,
            "web",
            task_seconds=300 * replicas,
            **{f"{resource}_{kind}": load for kind in ("mean", "p95", "max")} | same,
        )
        for number, (replicas, load) in enumerate(steps)
    ]


def test_throttled_tasks_get_half_as_much_again_and_reserve_what_they_used() -> None:
    periods = history((2, 0.5), (2, 0.5), cpu_limit=0.5, throttled=0.8)

    advice = advise_size("cpu", periods, ResourceSize(0.25, 0.5), None, 2)

    assert advice and advice.suggested == ResourceSize(0.6, 0.75)
    assert advice.reasons == (
        "its tasks were throttled in 2 five-minute periods, peaking at 80% of the time at 08:00",
    )


@pytest.mark.parametrize(("replicas", "share"), [(10, 0.2), (0.1, 0.9)], ids=["bursts", "a start"])
def test_a_little_throttling_is_no_reason(replicas: float, share: float) -> None:
    periods = history((replicas, 0.3), cpu_limit=0.5, throttled=share)

    assert advise_size("cpu", periods, ResourceSize(0, 0.5), None, 2) is None


def test_a_kill_for_memory_raises_the_limit_though_no_sample_came_near_it() -> None:
    periods = history((1, 20 * MIB), resource="memory", memory_limit=64 * MIB, oom_kills=1)

    advice = advise_size("memory", periods, ResourceSize(0, 64 * MIB), None, 2048 * MIB)

    assert advice and advice.suggested == ResourceSize(32 * MIB, 96 * MIB)


def test_a_limit_that_was_tried_and_did_not_do_is_not_suggested_again() -> None:
    periods = [UsagePeriod(EIGHT, "web", memory_limit=limit * MIB, oom_kills=3) for limit in (64, 96)]

    advice = advise_size("memory", periods, ResourceSize(0, 64 * MIB), None, 2048 * MIB)

    assert advice and advice.suggested.limit == 144 * MIB


def test_a_task_without_a_limit_that_its_node_ended_gets_a_reservation_and_no_limit() -> None:
    periods = history((1, 800 * MIB), resource="memory", oom_kills=2)

    advice = advise_size("memory", periods, ResourceSize(), None, 2048 * MIB)

    assert advice and advice.suggested == ResourceSize(928 * MIB, 0)
    assert "the node ran out of memory" in advice.reasons[0]


def test_no_task_is_to_be_larger_than_a_node_and_that_is_said() -> None:
    periods = history((1, 1.8), cpu_limit=1.8, throttled=1)

    advice = advise_size("cpu", periods, ResourceSize(0, 1.8), None, 2)

    assert advice and advice.suggested == ResourceSize(2, 2)
    assert advice.reasons[-1] == "it needs more than the largest node's 2 cores"


def test_replicas_that_did_not_lower_the_load_suggest_a_limit_under_which_it_is_on_target() -> None:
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
def test_there_is_no_advice_where_replicas_help_or_were_not_tried(steps: list[tuple[float, float]]) -> None:
    assert advise_size("cpu", history(*steps), ResourceSize(1, 0), 0.7, 8) is None


def test_two_nodes_add_their_tasks_and_the_busier_one_gives_the_percentile() -> None:
    (one,), (other,) = history((1, 0.2), oom_kills=1), history((3, 0.6), oom_kills=2)

    both = add_periods(one, other)

    assert (both.task_seconds, both.cpu_p95, both.oom_kills) == (1200, 0.6, 3)
    assert both.cpu_mean == pytest.approx(0.5)


CORES = st.integers(0, 40).map(lambda steps: steps / 20)


@given(
    st.lists(st.tuples(st.integers(1, 8), CORES, st.floats(0, 1)), min_size=1, max_size=8),
    st.tuples(CORES, CORES),
    st.none() | st.sampled_from([0.3, 0.7, 1.5]),
)
def test_sizes_only_grow_and_advice_that_was_taken_is_not_given_again(
    steps: list[tuple[int, float, float]], sizes: tuple[float, float], target: float | None
) -> None:
    present = ResourceSize(min(sizes) if sizes[1] else sizes[0], sizes[1])
    loads = [(replicas, min(load, present.limit or load)) for replicas, load, _ in steps]
    periods = [
        replace(one, throttled=step[2] * bool(present.limit))
        for one, step in zip(history(*loads, cpu_limit=present.limit), steps, strict=True)
    ]

    if advice := advise_size("cpu", periods, present, target, 64):
        new = advice.suggested
        assert new.reservation >= present.reservation and new.limit >= present.limit
        assert bool(new.limit) == bool(present.limit) and new.reservation <= (new.limit or 64)
        again = advise_size("cpu", periods, new, target, 64)
        assert again is None or again.suggested == new
