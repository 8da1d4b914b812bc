"""Show timed steps: as a live display on a terminal, otherwise as one line per step."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from types import TracebackType
from typing import TYPE_CHECKING, TextIO

from quorate.cli.terminal import is_interactive, is_terminal, use_color

if TYPE_CHECKING:
    from rich.console import Console
    from rich.table import Table

NAME_WIDTH = 20


def terminal_console(stream: TextIO) -> Console:
    """Return a console that keeps printed lines whole, so that commands can be copied."""
    from rich.console import Console

    return Console(
        file=stream,
        highlight=False,
        markup=False,
        emoji=False,
        soft_wrap=True,
        color_system="auto" if use_color(stream) else None,
    )


@dataclass
class TimedStep:
    name: str
    began: float
    ended: float | None = None
    failed: bool = False
    detail: str = ""

    def seconds(self, now: float) -> float:
        return (self.ended if self.ended is not None else now) - self.began


@dataclass
class Steps:
    """A context manager that shows progress on `stream`, by default standard error."""

    stream: TextIO = field(default_factory=lambda: sys.stderr)

    def __post_init__(self) -> None:
        self._steps: list[TimedStep] = []
        self._began = time.monotonic()
        self._live = None
        if is_terminal(self.stream):
            from rich.live import Live
            from rich.spinner import Spinner

            self._spinner = Spinner("dots")
            self._live = Live(
                get_renderable=self._table,
                console=terminal_console(self.stream),
                refresh_per_second=8,
                redirect_stdout=is_terminal(sys.stdout),
            )

    def __enter__(self) -> Steps:
        if self._live is not None:
            self._live.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        present = self._present()
        if kind is not None and present is not None:
            present.failed = True
            self._end(present)
        if self._live is not None:
            self._live.stop()

    @property
    def seconds(self) -> float:
        """The elapsed time in seconds."""
        return time.monotonic() - self._began

    def begin(self, step: str) -> None:
        self._steps.append(TimedStep(step, time.monotonic()))

    def tell(self, detail: str) -> None:
        present = self._present()
        if present is not None:
            present.detail = detail

    def done(self) -> None:
        present = self._present()
        if present is not None:
            self._end(present)

    def note(self, line: str) -> None:
        if self._live is not None:
            self._live.console.print(line, markup=False)
        else:
            self._print(line)

    def _present(self) -> TimedStep | None:
        return self._steps[-1] if self._steps and self._steps[-1].ended is None else None

    def _end(self, step: TimedStep) -> None:
        step.ended = time.monotonic()
        if self._live is None:
            mark = "x" if step.failed else " "
            self._print(f"{mark} {step.name:<{NAME_WIDTH}}{step.seconds(0):6.1f} s  {step.detail}".rstrip())

    def _print(self, line: str) -> None:
        print(line, file=self.stream, flush=True)

    def _table(self) -> Table:
        from rich.table import Table
        from rich.text import Text

        now = time.monotonic()
        table = Table.grid(padding=(0, 1))
        for step in self._steps:
            mark = self._spinner if step.ended is None else Text("✓", "green")
            if step.failed:
                mark = Text("✗", "red")
            name = Text(f"{step.name:<{NAME_WIDTH}}")
            table.add_row(mark, name, f"{step.seconds(now):5.1f} s", Text(step.detail, style="dim"))
        return table


@contextmanager
def live_steps(first: str, *, as_json: bool) -> Iterator[Steps | None]:
    """Show live steps below a command's own lines. Yields None if any output is redirected or is JSON."""
    if not is_interactive(as_json=as_json):
        yield None
        return
    with Steps() as steps:
        steps.begin(first)
        yield steps
        steps.done()
