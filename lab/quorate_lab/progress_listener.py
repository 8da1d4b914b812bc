"""The progress interface for long-running operations. The caller provides the display."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Protocol


class ProgressListener(Protocol):
    """Receives the progress of one step at a time. `quorate.cli.progress` has the terminal display."""

    def begin(self, step: str) -> None:
        """Report that a progress step with this name has started."""

    def tell(self, detail: str) -> None:
        """Replace the status text shown for the current progress step."""

    def done(self) -> None:
        """Mark the current progress step as successfully completed."""

    def note(self, line: str) -> None:
        """Show a message that is not part of the current progress step."""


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
    """Show the `with` block as a progress step, which is marked as done unless the block raises."""
    progress.begin(name)
    yield
    progress.done()
