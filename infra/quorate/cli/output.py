"""Terminal output that commands share: tables, colour and timestamped progress lines."""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence

from quorate.cli.command import clock_time, printable
from quorate.cli.terminal import DIM, is_terminal, paint, paint_label, use_color

__all__ = ["event_line", "is_terminal", "print_event", "table", "use_color"]


def table(rows: Sequence[Sequence[str]], right: Sequence[int] = ()) -> list[str]:
    """Return `rows` as lines with aligned columns. The columns listed in `right` are right-aligned."""
    rows = [[printable(cell) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return [
        "  ".join(
            cell.rjust(width) if column in right else cell.ljust(width)
            for column, (cell, width) in enumerate(zip(row, widths, strict=True))
        ).rstrip()
        for row in rows
    ]


def print_event(subject: str, message: str, at: str = "") -> None:
    """Print a progress line to standard error, with the timestamp `at` or the current time."""
    print(event_line(subject, message, at), file=sys.stderr, flush=True)


def event_line(subject: str, message: str, at: str = "") -> str:
    """Return the line that `print_event` prints."""
    timestamp = paint(printable(at or clock_time(time.time())), DIM, sys.stderr)
    text = paint_label(printable(message), sys.stderr)
    return f"{timestamp}  {printable(subject)}  {text}"
