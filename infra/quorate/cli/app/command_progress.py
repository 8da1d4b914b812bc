"""The progress of an application's command: timestamped lines, or a release's display on a terminal."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from quorate.app.application import Application
from quorate.cli import output
from quorate.cli.command import printable
from quorate.cli.terminal import is_interactive, paint_label
from quorate.deploy.progress_events import Detail, ServiceEvent, Step

if TYPE_CHECKING:
    from quorate.cli.app.release_display import ReleaseDisplay


class CommandProgress:
    def __init__(self, application: Application, *, as_json: bool) -> None:
        self._application = application
        self._as_json = as_json
        self._display: ReleaseDisplay | None = None

    @contextmanager
    def live(self) -> Iterator[None]:
        """Use the display on a terminal. The block must not ask, because the display would erase a prompt."""
        if not is_interactive(as_json=self._as_json):
            yield
            return
        from quorate.cli.app.release_display import ReleaseDisplay

        try:
            with ReleaseDisplay(self._application.short_name) as self._display:
                self._display.activity = "working"
                yield
        finally:
            self._display = None

    def say(self, subject: str, message: str) -> None:
        name = self._application.short_name(subject)
        if self._display is None:
            output.print_event(name, message)
        elif isinstance(message, ServiceEvent):
            self._display.service(subject, message, is_restore=False)
            self._display.activity = "starting and verifying"
        elif isinstance(message, Step):
            self._display.step(name, message)
        elif isinstance(message, Detail):
            self._display.activity = message
        else:
            text = paint_label(printable(message), sys.stderr)
            print(f"{printable(name)}: {text}", file=sys.stderr, flush=True)
