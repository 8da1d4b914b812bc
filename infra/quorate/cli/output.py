"""Terminal output that commands share: tables, colour and timestamped progress lines."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Sequence

from quorate.cli.command import clock_time, printable

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import TextIO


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


def is_terminal(stream: TextIO) -> bool:
    """Return whether `stream` is a terminal that supports escape sequences."""
    return stream.isatty() and os.environ.get("TERM") != "dumb"


def use_color(stream: TextIO) -> bool:
    """Return whether output to `stream` may be coloured."""
    return is_terminal(stream) and not os.environ.get("NO_COLOR")


def print_event(subject: str, message: str, at: str = "") -> None:
    """Print a progress line to standard error, with the timestamp `at` or the current time."""
    print(printable(f"{at or clock_time(time.time())}  {subject}  {message}"), file=sys.stderr, flush=True)
