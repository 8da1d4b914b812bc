"""Define the progress events and the change summary of a Pulumi deployment in the lab."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum


class Action(StrEnum):
    """What a Pulumi deployment does to a resource, such as create or delete, or what a preview would do."""

    SAME = "same"
    CREATE = "create"
    ADOPT = "adopt"  # Created by an interrupted run, and now added to the state.
    UPDATE = "update"
    REPLACE = "replace"
    DELETE = "delete"
    READ = "read"
    NOTE = "note"  # A log message from the program.


class Stage(StrEnum):
    """Whether an operation on a Pulumi resource has begun, is done or has failed."""

    BEGUN = "begun"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True)
class Event:
    """A progress event for an operation on a Pulumi resource.

    `seconds` is the time since the operation began, and `error` is a one-line message.
    """

    action: Action
    stage: Stage
    urn: str
    type: str
    custom: bool
    """False for a component, which only groups other resources."""
    seconds: float = 0.0
    error: str = ""
    is_warning: bool = False
    """Whether a note has more than informational severity."""

    @property
    def name(self) -> str:
        """The logical name that the Pulumi program gives the resource."""
        return self.urn.rpartition("::")[2]


@dataclass(frozen=True)
class ResourceChange:
    """What a Pulumi deployment did to one resource, or what a preview would do to it.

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
        """The logical name that the Pulumi program gives the resource."""
        return self.urn.rpartition("::")[2]


Listener = Callable[[Event], None]


def ignore_event(event: Event) -> None:
    """Discard a deployment progress event. This is the default listener."""
