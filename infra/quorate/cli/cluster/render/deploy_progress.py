"""The progress of `cluster deploy`, without the services that are unchanged and running."""

from __future__ import annotations

from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster.render.deploy import unchanged_services
from quorate.deploy.progress_events import ServiceEvent

if TYPE_CHECKING:
    from quorate.deploy.outcome import DeployOutcome


class DeployProgress:
    def __init__(self, outcome: DeployOutcome) -> None:
        self._outcome = outcome
        self._shown: set[str] = set()

    def say(self, subject: str, message: str) -> None:
        if isinstance(message, ServiceEvent):
            if subject not in self._shown and self._is_routine(subject, message):
                return
            self._shown.add(subject)
        output.print_event(subject, message)

    def _is_routine(self, service: str, event: ServiceEvent) -> bool:
        preview = self._outcome.preview
        if event.is_changed or preview is None or service not in unchanged_services(preview):
            return False
        progress = event.progress
        if progress is None or progress.state == "converged":
            return True
        return progress.state == "converging" and progress.ready == progress.wanted and not progress.task
