"""A node stores one day of usage per service in a file of bounded size."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.sampler.history_file import HistoryFile
from quorate.agent.sampler.task_containers import TaskContainer
from quorate.contract.samples import TaskSample

from ...full_disk import full_disk

NOON = 1_800_000_000
QUIET = Journal("sampler", quiet=True)


def task(service: str = "web", **limits: Any) -> TaskContainer:
    return TaskContainer("container", "task", "id", service, **limits)


def stored(file: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in file.read_text().splitlines()]


def test_a_usage_history_period_stores_the_mean_p95_and_maximum_of_a_services_tasks(tmp_path: Path) -> None:
    history = HistoryFile(tmp_path / "history", QUIET)
    for number in range(1, 101):
        history.add(
            NOON + number, task(cpu_limit=2), TaskSample(number / 100, number * 1000, throttled=0.5), 15
        )
    history.store(NOON + 299)
    assert stored(tmp_path / "history") == []

    history.store(NOON + 300)

    assert stored(tmp_path / "history") == [
        {"start": NOON, "service": "web", "cpu_limit": 2, "task_seconds": 1500, "throttled": 0.5}
        | {"cpu_mean": 0.505, "cpu_p95": 0.95, "cpu_max": 1}
        | {"memory_mean": 50_500, "memory_p95": 95_000, "memory_max": 100_000}
    ]


def record_periods(history: HistoryFile, periods: range, services: int = 1) -> None:
    for period in periods:
        for number in range(services):
            history.add(NOON + 300 * period, task(f"service-{number}"), TaskSample(0.5, 1000), 15)
        history.store(NOON + 300 * (period + 1))


def test_one_day_of_usage_history_is_kept_and_older_periods_are_dropped(tmp_path: Path) -> None:
    history = HistoryFile(tmp_path / "history", QUIET)

    record_periods(history, range(400))

    starts = [(period["start"] - NOON) // 300 for period in stored(tmp_path / "history")]
    assert starts == list(range(starts[0], 400)) and 288 <= len(starts) <= 288 + 13


def test_the_usage_history_file_keeps_the_newest_periods_within_its_size_limit(tmp_path: Path) -> None:
    history = HistoryFile(tmp_path / "history", QUIET, most_bytes=20_000)

    for period in range(30):
        record_periods(history, range(period, period + 1), services=20)
        assert (tmp_path / "history").stat().st_size <= 20_000

    assert [period["start"] for period in stored(tmp_path / "history")][-80:] == sorted(
        [NOON + 300 * period for period in range(26, 30)] * 20
    )


def test_usage_history_survives_a_restart_and_a_partially_written_line(tmp_path: Path) -> None:
    first = HistoryFile(tmp_path / "history", QUIET)
    first.add(NOON, task(), TaskSample(0.5, 1000), 15)
    first.store(NOON + 1, everything=True)
    with (tmp_path / "history").open("a") as file:
        file.write('{"start":1800000300,"serv')

    record_periods(HistoryFile(tmp_path / "history", QUIET), range(2, 4))

    assert [period["start"] - NOON for period in stored(tmp_path / "history")] == [0, 600, 900]


def test_usage_history_is_filtered_by_time_and_service_and_has_the_current_period(tmp_path: Path) -> None:
    history = HistoryFile(tmp_path / "history", QUIET)
    record_periods(history, range(4), services=2)
    history.add(NOON + 1200, task("service-1"), TaskSample(0.5, 1000), 15)

    found = [json.loads(line) for line in history.lines(NOON + 700, ["service-1"])]

    assert [(period["start"] - NOON, period["service"]) for period in found] == [
        (n, "service-1") for n in (600, 900, 1200)
    ]


def test_a_failed_usage_history_write_is_logged_once_and_sampling_continues(
    tmp_path: Path, capfd: Any
) -> None:
    with full_disk():
        record_periods(HistoryFile(tmp_path / "history", Journal("sampler")), range(3))

    assert capfd.readouterr().err.count("cannot write the usage history") == 1
