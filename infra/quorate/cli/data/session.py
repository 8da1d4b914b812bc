"""The session of a `quorate data` command."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from quorate.cli.app.command_progress import CommandProgress
from quorate.data.session import DataSession


@dataclass(eq=False)
class DisplayedSession(DataSession):
    """A session that shows live progress while it holds the lock, under which no command asks."""

    progress: CommandProgress = field(kw_only=True)

    @contextmanager
    def locked(self) -> Iterator[None]:
        with self.progress.live(), super().locked():
            yield
