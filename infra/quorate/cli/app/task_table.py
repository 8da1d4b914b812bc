"""Format the tasks that `quorate ps SERVICE` lists."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster.render.phrases import rough_duration

if TYPE_CHECKING:
    from quorate.app.operate.task_rows import TaskExit, TaskRow

_COLUMNS = ("TASK", "STATE", "REVISION", "ZONE", "AGE", "CPU", "MEMORY", "LAST EXIT")


def task_lines(tasks: Sequence[TaskRow], now: float) -> list[str]:
    return output.table([_COLUMNS, *(_cells(task, now) for task in tasks)])


def _cells(task: TaskRow, now: float) -> tuple[str, ...]:
    return (
        task.name,
        task.state,
        str(task.revision or "-"),
        task.zone or "-",
        rough_duration(max(0.0, now - task.created)),
        "-" if task.cpu_cores is None else f"{task.cpu_cores:.2f}",
        _memory(task.memory_bytes, task.memory_limit_bytes),
        _exit(task.last_exit, now) if task.last_exit else "-",
    )


def _memory(used: int | None, limit: int | None) -> str:
    figure = "-" if used is None else f"{used / 2**20:.0f}"
    if limit:
        return f"{figure}/{limit / 2**20:.0f} MiB"
    return figure if used is None else f"{figure} MiB"


def _exit(ended: TaskExit, now: float) -> str:
    revision = f", revision {ended.revision}" if ended.revision else ""
    return f"{ended.description}, {rough_duration(max(0.0, now - ended.at))} ago{revision}"
