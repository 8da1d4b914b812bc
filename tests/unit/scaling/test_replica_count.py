"""The replica count follows the formula, the tolerance and both stabilization windows, for any labels."""

from __future__ import annotations

from collections.abc import Sequence

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.scaling.replica_count import ScaleHistory, TaskLoad, decide_replicas, recommend
from quorate.scaling.scale_labels import read_rule

CPU = {"max": "100", "cpu": "50%"}
METRIC = "http://:9100/metrics requests_total rate 50"
YOUNG, SILENT = TaskLoad({"cpu": 1.0}, young=True), TaskLoad()
HOUR = 3600


def at(percent: float, count: int) -> list[TaskLoad]:
    return [TaskLoad({"cpu": percent / 100})] * count


class Counter:
    """Makes repeated decisions for one service, on a clock that starts at midnight UTC."""

    def __init__(self, labels: dict[str, str], replicas: int) -> None:
        self.rule, self.replicas, self.history, self.reason = read_rule(labels), replicas, ScaleHistory(), ""

    def decide(self, now: float, tasks: Sequence[TaskLoad]) -> int:
        found = decide_replicas(self.rule, self.replicas, tasks, self.history, now=now, utc=now)
        self.replicas, self.history, self.reason = found.replicas, found.history, found.reason
        return found.replicas


@pytest.mark.parametrize(
    ("replicas", "tasks", "wanted"),
    [
        pytest.param(4, at(100, 4), 8, id="twice the target"),
        pytest.param(4, at(25, 4), 2, id="half of it"),
        pytest.param(3, at(60, 3), 4, id="rounded up"),
        pytest.param(30, at(55, 30), 30, id="ten per cent above"),
        pytest.param(30, at(45, 30), 30, id="ten per cent below"),
        pytest.param(30, at(56, 30), 34, id="more above"),
        pytest.param(30, at(44, 30), 27, id="more below"),
        pytest.param(10, at(10, 10), 2, id="no replica for a rounding error"),
        pytest.param(4, [*at(10, 3), YOUNG], 1, id="the start of a task is no load"),
        pytest.param(4, [*at(100, 2), YOUNG, YOUNG], 4, id="young tasks are not asked for again"),
        pytest.param(4, [*at(30, 2), YOUNG, YOUNG], 3, id="young tasks serve their part"),
        pytest.param(8, at(100, 4), 8, id="pending tasks are not asked for again"),
        pytest.param(8, at(10, 4), 1, id="pending tasks hold nothing up"),
        pytest.param(4, [*at(100, 3), SILENT], 6, id="without a sample idle for up"),
        pytest.param(4, [*at(60, 2), SILENT, SILENT], 4, id="idle never turns up into down"),
        pytest.param(8, [*at(5, 5), *[SILENT] * 3], 4, id="without a sample on target for down"),
        pytest.param(4, [SILENT] * 4, 4, id="no sample at all"),
        pytest.param(4, [YOUNG] * 4, 4, id="only young tasks"),
    ],
)
def test_the_recommended_replica_count_follows_the_load(
    replicas: int, tasks: list[TaskLoad], wanted: int
) -> None:
    assert recommend(read_rule(CPU), replicas, tasks).replicas == wanted


def test_the_highest_scaling_metric_wins_and_one_without_samples_blocks_scale_in() -> None:
    rule = read_rule({**CPU, "memory": "80%", "metric": METRIC})
    found = recommend(rule, 4, [TaskLoad({"cpu": 0.1, "memory": 0.4, "metric": 75})] * 4)
    assert found.replicas == 6
    assert found.reason == "requests_total is 75/s (target 50/s) on 4 tasks: needs 6"
    found = recommend(rule, 4, [TaskLoad({"cpu": 0.1, "memory": 0.1})] * 4)
    assert (found.replicas, found.reason) == (4, "no sample of requests_total: no change")
    assert recommend(rule, 4, at(100, 4)).replicas == 8


def test_scale_out_is_immediate_but_at_most_doubles_every_fifteen_seconds() -> None:
    web = Counter(CPU, 2)
    assert [web.decide(now, at(1000, 2)) for now in (0, 1, 14, 15, 29, 30)] == [4, 4, 4, 8, 8, 16]
    assert web.reason.endswith("needs 40; the count can at most double every 15 s")


def test_service_scale_in_uses_the_highest_replica_count_recommended_in_its_window() -> None:
    web = Counter(CPU, 10)
    load = {0: 50, 100: 30, 200: 10}
    counts = {
        now: web.decide(now, at(load.get(now, 5) * 10 / web.replicas, web.replicas))
        for now in range(0, 600, 20)
    }
    assert [counts[now] for now in (280, 300, 380, 400, 480, 500)] == [10, 6, 6, 2, 2, 1]


def test_a_recent_scale_in_does_not_delay_a_scale_out() -> None:
    web = Counter({**CPU, "down-window": "30s"}, 8)
    assert [web.decide(now, at(10, 8)) for now in (0, 15, 30)] == [8, 8, 2]
    assert web.decide(31, at(100, 2)) == 4


def test_time_without_load_samples_does_not_count_toward_the_scale_in_window() -> None:
    web = Counter(CPU, 8)
    assert {web.decide(now, [SILENT] * 8) for now in range(0, 900, 15)} == {8}
    assert web.decide(900, at(1, 8)) == 8


def test_a_scaling_schedule_scales_only_an_idle_service_to_zero_and_back() -> None:
    labels = {**CPU, "min": "2", "schedule": "0 0 * * * UTC min=0; 0 7 * * * UTC min=5"}
    idle, serving = Counter(labels, 2), Counter(labels, 2)
    for now in range(0, HOUR, 15):
        idle.decide(now, at(0.1, idle.replicas))
        serving.decide(now, at(3, serving.replicas))
    assert (idle.replicas, serving.replicas) == (0, 1)
    assert [idle.decide(now, []) for now in (7 * HOUR - 1, 7 * HOUR)] == [0, 5]
    assert idle.reason.endswith("min is 5 (schedule entry '0 7 * * * UTC min=5')")


def test_without_a_scaling_metric_a_schedule_sets_replicas_and_limits_clamp_them() -> None:
    web = Counter({"max": "9", "schedule": "0 7 * * * UTC min=5 for=1h"}, 3)
    assert [web.decide(hour * HOUR, []) for hour in (6, 7, 8)] == [1, 5, 1]
    assert [Counter({"min": "2", "max": "9"}, count).decide(0, []) for count in (0, 4, 12)] == [2, 4, 9]


SAMPLES = st.dictionaries(st.sampled_from(["cpu", "memory", "metric"]), st.floats(0, 3) | st.floats(0, 1e308))
TASKS = st.lists(st.builds(TaskLoad, SAMPLES, st.sampled_from([False, False, True])), max_size=4)
PERCENT = st.integers(1, 200).map("{}%".format)
SIGNALS = st.fixed_dictionaries(
    {},
    optional={
        "cpu": PERCENT,
        "memory": PERCENT,
        "metric": st.sampled_from(["1e-9", "1", "50"]).map("http://:1/ queue value {}".format),
    },
)


@pytest.mark.slow
@settings(max_examples=2 * settings().max_examples)
@given(
    signals=SIGNALS,
    usual=st.tuples(st.integers(1, 5), st.integers(0, 60)),
    scheduled=st.none() | st.tuples(st.integers(0, 9), st.integers(0, 60)),
    window=st.integers(30, 400),
    begins=st.integers(0, 80),
    polls=st.lists(st.tuples(st.integers(0, 60), TASKS), min_size=1, max_size=25),
)
def test_the_replica_count_respects_its_limits_and_delays_for_any_labels_and_samples(
    *,
    signals: dict[str, str],
    usual: tuple[int, int],
    scheduled: tuple[int, int] | None,
    window: int,
    begins: int,
    polls: list[tuple[int, list[TaskLoad]]],
) -> None:
    labels = {**signals, "min": str(usual[0]), "max": str(sum(usual)), "down-window": f"{window}s"}
    if scheduled:
        labels["schedule"] = f"*/4 * * * * UTC min={scheduled[0]} max={sum(scheduled)} for=2m"
    web, now = Counter(labels, begins), 0
    seen: list[tuple[int, int, int]] = []  # time, count before, recommendation
    for pause, kinds in polls:
        now, before = now + pause, web.replicas
        tasks = (kinds * before)[:before]
        minimum, more = scheduled if scheduled and now % 240 < 120 else usual
        count = web.decide(now, tasks)
        assert minimum <= count <= minimum + more
        assert len(web.reason.splitlines()) == 1
        if not signals:
            continue
        seen.append((now, before, recommend(web.rule, before, tasks).replicas))
        if count > max(before, minimum):
            assert count <= 2 * min(then for when, then, _ in seen if now - when < 15)
            assert count <= seen[-1][2]
        if count < min(before, minimum + more):
            assert now - seen[0][0] >= window
            assert count >= max(wanted for when, _, wanted in seen if now - when < window)
        if not any(task.samples for task in tasks):
            assert count == min(max(before, minimum), minimum + more)
