"""Progress messages that carry their values, so that a terminal can show them on updating lines.

They are strings, because logs and plain output print every message as it is. A terminal always prints a plain
string, so a warning needs no type of its own.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from quorate.deploy.follow.convergence import ServiceProgress

BuildStage = Literal["running", "pushed", "failed"]


class Detail(str):
    """A routine step, which matters only while it lasts."""


class Step(Detail):
    """The progress of a step that has its own line, such as the load of a database."""


class StepResult(Step):
    """The last message of a step that has succeeded."""


class BuildEvent(str):
    """A step in the build of these services' images. At the stage `failed`, it is a line of the log."""

    services: Sequence[str]
    stage: BuildStage

    def __new__(cls, text: str, services: Sequence[str] = (), stage: BuildStage = "running") -> BuildEvent:
        event = super().__new__(cls, text)
        event.services = services
        event.stage = stage
        return event


class ServiceEvent(str):
    """The state of a service in a rollout. It has no `progress` until the service is written.

    `summary` is a shorter text, without task IDs. `is_internal` marks a service that Quorate has added.
    """

    progress: ServiceProgress | None
    summary: str
    is_changed: bool
    is_internal: bool

    def __new__(
        cls,
        text: str,
        progress: ServiceProgress | None = None,
        *,
        summary: str = "",
        is_changed: bool = True,
        is_internal: bool = False,
    ) -> ServiceEvent:
        event = super().__new__(cls, text)
        event.progress = progress
        event.summary = summary or text
        event.is_changed = is_changed
        event.is_internal = is_internal
        return event
