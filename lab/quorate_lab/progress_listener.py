"""The progress interface for long-running operations. The caller provides the display."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol


class ProgressListener(Protocol):
    """Receives the progress of one step at a time. `quorate.cli.progress` has the terminal display."""

    def begin(self, step: str) -> None:
        """Start a step with this name."""

    def tell(self, detail: str) -> None:
        """Replace the current step's status text."""

    def done(self) -> None:
        """Mark the current step as successfully completed."""

    def note(self, line: str) -> None:
        """Report a standalone message, independent of the current step."""


class SilentListener:
    """A progress listener that discards all progress."""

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
    """Report the `with` block as a step. It is marked as done unless the block raises an exception."""
    progress.begin(name)
    yield
    progress.done()
