"""The short display of a release: one updating line for each build and each changed service."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Literal, Self

from rich.live import Live
from rich.spinner import Spinner
from rich.text import Text

from quorate.cli.command import printable
from quorate.cli.progress import terminal_console
from quorate.deploy.follow.convergence import ServiceProgress
from quorate.deploy.progress_events import BuildEvent, ServiceEvent, Step, StepResult

_State = Literal["running", "done", "failed"]
_STATES: dict[str, _State] = {"done": "done", "pushed": "done", "converged": "done", "failed": "failed"}
_STYLES = {"running": "yellow", "done": "green", "failed": "red"}
_MARKS = {"running": "-", "done": "✓", "failed": "✗"}
_ASCII_MARKS = {"running": "-", "done": "+", "failed": "x"}
_LABEL_WIDTH = 16
_MARGIN = 3
"""A terminal echoes Ctrl-C as ^C. If that wrapped a line, the display could not erase itself."""


@dataclass
class _Row:
    """A build, service or step. Unless it `stays` or has failed, it disappears when it has finished."""

    label: str
    began: float
    updated: float = 0
    state: _State = "running"
    detail: str = ""
    stays: bool = True


class ReleaseDisplay:
    """A context manager that keeps its lines below anything that is printed, until `settle` is called."""

    def __init__(self, short_name: Callable[[str], str]) -> None:
        self.activity = "checking"
        self.footer: list[str] = []
        """Warnings, shown while the user can still interrupt. The caller prints them in full afterwards."""
        self._short_name = short_name
        self._rows: dict[str, _Row] = {}
        self._console = terminal_console(sys.stderr)
        is_ascii = self._console.options.ascii_only
        self._marks = _ASCII_MARKS if is_ascii else _MARKS
        self._frames = Spinner("line" if is_ascii else "dots").frames
        self._live = Live(
            get_renderable=self._render, console=self._console, refresh_per_second=8, transient=True
        )

    def __enter__(self) -> Self:
        self._live.start(refresh=True)
        return self

    def __exit__(self, *_: object) -> None:
        try:
            self.settle()
        finally:
            self._live.stop()

    def build(self, event: BuildEvent) -> None:
        for name in event.services:
            label = f"build {name}"
            if event.stage != "failed" or label in self._rows:
                self._update(label, label, event.stage, event if event.stage == "running" else event.stage)
        self.activity = "building" if event.stage == "running" else "checking"
        if event.stage == "failed":
            self.settle()
            self._console.print(f"    {printable(event)}")

    def service(self, name: str, event: ServiceEvent, *, is_restore: bool) -> None:
        self.activity = "restoring" if is_restore else "updating and verifying"
        state = event.progress.state if event.progress else "converging"
        if event.is_internal and state != "failed":
            self._rows.pop(name, None)
            return
        label = f"restore {self._short_name(name)}" if is_restore else self._short_name(name)
        row = self._update(name, label, state, event.summary)
        row.stays = event.is_changed

    def step(self, name: str, event: Step) -> None:
        """Steps run one at a time, so each result is printed at once."""
        is_done = isinstance(event, StepResult)
        self._update(name, name, "done" if is_done else "running", event)
        if is_done:
            self.settle()

    def conclude(self, services: Sequence[ServiceProgress], not_updated: Sequence[str]) -> None:
        """Show the final states. A service with ready tasks can still have failed its verification."""
        for progress in services:
            name = progress.service
            row = self._rows.get(name)
            if progress.state == "converged" and row and row.state == "running":
                row.stays = False  # A scheduled job reports nothing after its wait.
            if progress.state == "converged" or (row and row.state == "failed"):
                continue
            label = row.label if row else self._short_name(name)
            self._update(name, label, "failed", "failed" if progress.state == "failed" else "not ready")
        for name in self._rows.keys() & not_updated:
            self._rows[name].detail = "not updated"
        self.settle()

    def settle(self) -> None:
        """Print the lines in full and stop updating them, so that later output appears below them."""
        rows = [row for row in self._rows.values() if row.stays or row.state == "failed"]
        self._rows = {}
        self._live.refresh()
        for line in _lines(rows, self._marks):
            self._console.print(line)

    def _update(self, key: str, label: str, state: str, detail: str) -> _Row:
        now = time.monotonic()
        row = self._rows.setdefault(key, _Row(printable(label), began=now))
        row.updated = now
        row.state = _STATES.get(state, "running")
        row.detail = printable(detail)
        return row

    def _render(self) -> Text:
        # Another thread calls this, while rows are being added.
        rows = [row for row in self._rows.copy().values() if row.stays or row.state != "done"]
        frame = self._frames[int(time.monotonic() * 8) % len(self._frames)]
        lines = _lines(rows, self._marks | {"running": frame})
        lines.append(Text(f"{frame} {printable(self.activity)}", "dim"))
        lines += [Text(printable(line)) for line in self.footer]
        for line in lines:
            line.truncate(max(1, self._console.width - _MARGIN), overflow="crop")
        # The display could not erase lines that have scrolled off the screen.
        return Text("\n").join(lines[: max(1, self._console.height - 1)])


def _lines(rows: Sequence[_Row], marks: dict[str, str]) -> list[Text]:
    width = max([_LABEL_WIDTH, *(len(row.label) for row in rows)])
    lines = []
    for row in rows:
        end = time.monotonic() if row.state == "running" else row.updated
        mark = (marks[row.state], _STYLES[row.state])
        duration = (f"{end - row.began:5.1f} s", "dim")
        lines.append(Text.assemble(mark, f" {row.label:<{width}} ", duration, f"  {row.detail}"))
    return lines
