"""Define a row: the schema and operations of one resource type.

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
class Made:
    """The id and the outputs that `make` got from AWS.

    Outputs that begin with _ are for `finish_create` alone.
    """

    id: str
    outputs: Values = field(default_factory=dict)
    finished: bool = False
    """`finish_create` has nothing left to do."""


@dataclass(frozen=True)
class InputChange:
    """The old and the new inputs of an update, and the names of the properties that differ."""

    old: Values
    new: Values
    names: list[str]


class Wait:
    """Polls AWS until a deadline, or until the run's waits are cancelled."""

    def __init__(self, seconds: float, cancelled: threading.Event | None = None) -> None:
        self.seconds = seconds
        self._end = time.monotonic() + seconds
        self._cancelled = cancelled or threading.Event()

    def until(self, done: Callable[[], bool], what: str) -> None:
        """Polls until `done()` is true.

        Raises Failed at the deadline and when the run's waits are cancelled.
        """
        pause = 0.05
        while not done():
            if time.monotonic() >= self._end:
                raise Failed(f"{what}: timed out after {self.seconds:g} s; run again to keep waiting")
            if self._cancelled.wait(min(pause, max(0.0, self._end - time.monotonic()))):
                raise Failed(f"{what}: the wait was cancelled; run again to keep waiting")
            pause = min(pause * 1.5, 1.0)


class Row(ABC):
    """One resource type: its properties, and the AWS calls that create, read, update, delete and find it."""

    token: ClassVar[str]
    page: ClassVar[str]
    """The URL of the official provider's documentation of this type."""
    properties: ClassVar[Mapping[str, Property]]
    outputs: ClassVar[frozenset[str]] = frozenset()
    """The outputs that `make`, `finish_create` and `read` add to the inputs."""
    name_property: ClassVar[str | None] = None
    """The property that gets a generated name where the program gives none."""
    regional: ClassVar[bool] = True
    create_seconds: ClassVar[float] = 600.0
    update_seconds: ClassVar[float] = 600.0
    delete_seconds: ClassVar[float] = 600.0

    def check(self, inputs: Values) -> list[CheckFailure]:
        """Checks rules between properties. Each property by itself has been checked before."""
        return []

    def forces_new(self, old: Values, new: Values, changed: list[str]) -> set[str]:
        """Returns the properties that need a new resource in this case, beyond those with `replaces`."""
        return set()

    def fresh(self, new: Values, changed: list[str]) -> set[str]:
        """Returns the outputs that this update changes, so that a preview shows them as unknown."""
        return set()

    @abstractmethod
    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Made:
        """Makes the one AWS call after which the resource exists.

        `client_token` is stored with a resource that has no name of its own, so that `find` knows it again.
        """

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        """Does everything that follows `make`, and may run twice.

        `outputs` are those of `make`, empty after a crash. Returns those that it adds or changes.
        """
        return {}

    @abstractmethod
    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        """Reads all inputs and outputs from AWS. Returns None where AWS no longer has the resource."""

    @abstractmethod
    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        """Updates the changed properties, and may run twice. Returns the outputs that changed."""

    @abstractmethod
    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        """Deletes the resource.

        One that is already deleted is no error; Refused is raised where AWS would refuse.
        """

    @abstractmethod
    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        """Returns the ids of what an interrupted `make` with these inputs and this token may have created."""


def pick(properties: Mapping[str, Any], **names: str) -> dict[str, Any]:
    """Builds the arguments of an AWS call from properties, as argument=property, without absent ones."""
    return {name: properties[prop] for name, prop in names.items() if properties.get(prop) is not None}


def in_use(what: str, holder: str, next_step: str) -> Refused:
    """Builds the refusal that AWS words as DependencyViolation and the like; moto allows such deletes."""
    return Refused(f"deleting {what}", f"it is still used by {holder}", "AWS rejected the request", next_step)
