"""The progress interface for long-running operations. The caller provides the display."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol


class ProgressListener(Protocol):
    """Hears of one step at a time; `quorate.cli.progress` has the one that shows them to people."""

    def begin(self, step: str) -> None: ...

    def tell(self, detail: str) -> None:
        """Takes news of the present step, in place of what it said before."""

    def done(self) -> None:
        """Ends the present step, which has succeeded."""

    def note(self, line: str) -> None:
        """Takes a line that stands on its own, whichever step is at work."""


class SilentListener:
    """Shows nothing."""

    def begin(self, step: str) -> None:
        pass

    def tell(self, detail: str) -> None:
        pass

    def done(self) -> None:
        pass

    def note(self, line: str) -> None:
        pass


@contextmanager
def step(progress: ProgressListener, name: str) -> Iterator[None]:
    """Reports a step that is done when the block ends without an exception."""
    progress.begin(name)
    yield
    progress.done()
