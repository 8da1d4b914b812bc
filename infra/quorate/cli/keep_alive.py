"""Keep a long operation from being silent, whatever it is waiting for."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from threading import Condition, Thread

from quorate.durations import format_duration
from quorate.timestamps import format_timestamp

QUIET_SECONDS = 10.0


@contextmanager
def never_silent(subject: str, show: Callable[[str], None]) -> Iterator[Callable[[str], None]]:
    """Yield a function that shows a progress line, and show another whenever none has come for a while.

    A thread does this, so it also covers a call that blocks. No line follows the end of the block.
    """
    activity = Condition()
    is_active = True
    silence = 0.0

    def report(line: str) -> None:
        nonlocal silence
        with activity:
            show(line)
            silence = 0.0
            activity.notify()

    def fill_silence() -> None:
        nonlocal silence
        with activity:
            while is_active:
                if not activity.wait(QUIET_SECONDS) and is_active:
                    silence += QUIET_SECONDS
                    show(f"{format_timestamp()}  {subject}  still waiting ({format_duration(silence)})")

    Thread(target=fill_silence, name="keep-alive", daemon=True).start()
    try:
        yield report
    finally:
        with activity:
            is_active = False
            activity.notify()
