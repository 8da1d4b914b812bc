"""Define the base class for the lab provider's resource types: a schema and its AWS operations.

Creation has two phases so that a crash leaves no orphan. `make` is the single call that creates the resource.
`finish_create` does the rest and is idempotent.
"""

from __future__ import annotations

import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar

from quorate.errors import Failed, Refused
from quorate_lab.provider.schema import CheckFailure, Property
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients


@dataclass(frozen=True)
class Created:
    """The ID and outputs that AWS returned when a resource was created.

    Outputs whose names start with an underscore are only for `finish_create`.
    """

    id: str
    outputs: Values = field(default_factory=dict)
    finished: bool = False
    """Whether creation is complete, so that `finish_create` can be skipped."""


@dataclass(frozen=True)
class InputChange:
    """The old and new inputs of a resource update, and the names of the properties that differ."""

    old: Values
    new: Values
    names: list[str]


class Wait:
    """Polls AWS until a condition holds, a deadline passes or the user interrupts the deployment."""

    def __init__(self, seconds: float, cancelled: threading.Event | None = None) -> None:
        self.seconds = seconds
        self._end = time.monotonic() + seconds
        self._cancelled = cancelled or threading.Event()

    def until(self, done: Callable[[], bool], what: str) -> None:
        """Poll AWS until the callback `done` returns true.

        Raises Failed at the deadline, or if the user interrupts the deployment.
        """
        pause = 0.05
        while not done():
            if time.monotonic() >= self._end:
                raise Failed(f"{what}: timed out after {self.seconds:g} s; run again to keep waiting")
            if self._cancelled.wait(min(pause, max(0.0, self._end - time.monotonic()))):
                raise Failed(f"{what}: the wait was cancelled; run again to keep waiting")
            pause = min(pause * 1.5, 1.0)


class ResourceType(ABC):
    """A resource type: its properties, and the AWS calls that create, read, update, delete and find it."""

    token: ClassVar[str]
    page: ClassVar[str]
    """The URL of the official provider's documentation of this type."""
    properties: ClassVar[Mapping[str, Property]]
    outputs: ClassVar[frozenset[str]] = frozenset()
    """The outputs that `make`, `finish_create` and `read` add to the inputs."""
    name_property: ClassVar[str | None] = None
    """The property that receives a generated name if the program omits it."""
    regional: ClassVar[bool] = True
    create_seconds: ClassVar[float] = 600.0
    update_seconds: ClassVar[float] = 600.0
    delete_seconds: ClassVar[float] = 600.0

    def check(self, inputs: Values) -> list[CheckFailure]:
        """Validate constraints that involve several of a resource's properties.

        Each is already valid alone.
        """
        return []

    def forces_new(self, old: Values, new: Values, changed: list[str]) -> set[str]:
        """Return the properties whose particular change forces the resource to be replaced.

        Properties that always force a replacement are declared with `replaces` instead.
        """
        return set()

    def fresh(self, new: Values, changed: list[str]) -> set[str]:
        """Return the resource outputs that this update changes, so that a preview shows them as unknown."""
        return set()

    @abstractmethod
    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        """Make the single AWS call that creates the resource.

        A resource without a unique name is tagged with `client_token`, so that `find` can identify it.
        """

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        """Perform the steps that follow the AWS call that created the resource. Must be idempotent.

        `outputs` are the outputs of `make`, or empty after a crash. Returns the added or changed outputs.
        """
        return {}

    @abstractmethod
    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        """Read a resource's inputs and outputs from AWS. Return None if it no longer exists."""

    @abstractmethod
    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        """Apply changed properties to the AWS resource, and return its changed outputs.

        Must be idempotent.
        """

    @abstractmethod
    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        """Delete the resource from AWS.

        Succeeds if the resource is already deleted. Raises Refused if AWS would reject the deletion.
        """

    @abstractmethod
    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        """Return the IDs of AWS resources that an interrupted creation with these inputs may have left."""


def pick(properties: Mapping[str, Any], **names: str) -> dict[str, Any]:
    """Build AWS call arguments from `argument="property"` pairs, omitting properties that are not set."""
    return {name: properties[prop] for name, prop in names.items() if properties.get(prop) is not None}


def in_use(what: str, holder: str, next_step: str) -> Refused:
    """Build the error for deleting a resource that is in use. AWS rejects this, but moto allows it."""
    return Refused(f"deleting {what}", f"it is still used by {holder}", "AWS rejected the request", next_step)
