"""A run's progress events and final change summary."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum


class Action(StrEnum):
    """What a run does to a resource, or what a preview would do."""

    SAME = "same"
    CREATE = "create"
    ADOPT = "adopt"  # Created by an interrupted run, and now added to the state.
    UPDATE = "update"
    REPLACE = "replace"
    DELETE = "delete"
    READ = "read"
    NOTE = "note"  # A log message from the program.


class Stage(StrEnum):
    """The progress of an action."""

    BEGUN = "begun"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True)
class Event:
    """A progress event. `seconds` is the time since the action began, and `error` is a one-line message."""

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
    """What a run did to one resource, or what a preview would do to it.

    Attributes:
        action: The change, such as `create`, `update`, `replace`, `delete` or `same`.
        urn: The resource's Pulumi URN.
        type: The resource's Pulumi type token.
        custom: True for an AWS resource or a provider, and false for a component.
    """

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
    """Discard an event. This is the default listener."""
