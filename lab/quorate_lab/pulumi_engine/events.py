"""A run's progress events and final change summary."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum


class Action(StrEnum):
    """Says what is done to a resource, or in a preview what would be done."""

    SAME = "same"
    CREATE = "create"
    ADOPT = "adopt"  # an interrupted run created it
    UPDATE = "update"
    REPLACE = "replace"
    DELETE = "delete"
    READ = "read"
    NOTE = "note"  # the program said something


class Stage(StrEnum):
    """Says how far an action has come."""

    BEGUN = "begun"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True)
class Event:
    """Reports one step of one action. `seconds` is the time since the action began, `error` one line."""

    action: Action
    stage: Stage
    urn: str
    type: str
    custom: bool
    """False for a component, which only groups other resources."""
    seconds: float = 0.0
    error: str = ""

    @property
    def name(self) -> str:
        """The logical name that the program gives the resource."""
        return self.urn.rpartition("::")[2]


@dataclass(frozen=True)
class ResourceChange:
    """Sums up what a run did to one resource, or what a preview says that it would do."""

    action: Action
    urn: str
    type: str
    custom: bool
    properties: tuple[str, ...] = ()
    """The properties that differ."""

    @property
    def name(self) -> str:
        """The logical name that the program gives the resource."""
        return self.urn.rpartition("::")[2]


Listener = Callable[[Event], None]


def ignore_event(event: Event) -> None:
    """Listens to a run of which nobody wants to see the events."""
