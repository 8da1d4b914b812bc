"""The interface that databases and volumes share."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager, ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal, Protocol

from quorate.app.application import Application
from quorate.app.operate.one_off_spec import OneOff
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.request_table import RequestTable
from quorate.data.comparison import Comparison
from quorate.data.shell import Shell
from quorate.swarm.data.record import Data, data_of
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

Kind = Literal["database", "volume"]
Write = Callable[[bytes], object]
Progress = Callable[[int], None]
"""Takes the number of bytes since its last call. Of a file, it counts the bytes as they are on disk.

A load that starts again takes its bytes back with a negative number.
"""


@dataclass(frozen=True)
class Server:
    """A PostgreSQL server that the cluster can reach. Its URL is a secret."""

    url: str = field(repr=False)


class Store(Protocol):
    """One database or volume. It starts no task until a method needs one. Methods raise QuorateError."""

    @property
    def data(self) -> Data: ...

    @property
    def name(self) -> str:
        """The name of the database's service, or of the volume, in the Compose file."""

    def export(self, write: Write, progress: Progress) -> None:
        """Write a custom-format archive or a tar.gz file. Raises unless it is whole."""

    def left_out(self) -> Sequence[LeftOut]:
        """Return the data on the same server that an export or a copy of this store lacks."""

    def check(self, source: Source | None) -> None:
        """Refuse what cannot replace the data, if quick to tell, and change nothing. None is a copy."""

    def load(self, copy: str, source: Source, progress: Progress) -> None:
        """Create a copy, which gets its name only once it is whole. This removes partial loads."""

    def compare(self, copy: str) -> Comparison:
        """Compare a copy with the live data and, if this object has loaded it, with its source."""

    def location(self, copy: str) -> str:
        """Return the name by which a service would use a copy."""

    def sessions(self, copy: str) -> list[str]:
        """Describe the clients that are connected to a copy."""

    def switch(self, incoming: str, kept: str) -> None:
        """Rename the live data to the copy `kept`, and the copy `incoming` to the live data.

        This deletes nothing, and can be repeated after an interruption or after its end.
        """

    def copies(self) -> list[str]:
        """Return the names of the whole copies."""

    def delete(self, copy: str) -> None:
        """Delete a copy if it exists, and any partial load."""


Source = Path | Server | Store


@dataclass(frozen=True)
class LeftOut:
    """Data that no store covers. `remedy` says how to dump it, in the environment that has it."""

    name: str
    reason: str
    remedy: str

    @property
    def message(self) -> str:
        return f"{self.name} is left out: {self.reason}. {self.remedy}"


class LeftOutDatabase(LeftOut):
    """The files of MySQL, MariaDB or MongoDB, without which an export is not the application's data."""


@dataclass(frozen=True)
class Found:
    """The stores of a stack, and the data that they leave out."""

    stores: Sequence[Store] = ()
    left_out: Sequence[LeftOut] = ()


@dataclass(frozen=True)
class Context:
    """What the stores of one stack work with. Tasks are opened only under the stack's lock."""

    application: Application
    table: RequestTable
    leader: LeaderCalls
    services: Sequence[SwarmService]
    """All of the swarm's services, as they were before the application was stopped for a switch."""
    tasks: Sequence[ServiceTask]
    """The tasks of the services that have mounts, from the same time."""
    open_shell: Callable[[OneOff], AbstractContextManager[Shell]]
    resources: ExitStack
    """Holds the stores' shells. It is closed before the application starts again."""
    say: Callable[[str, str], None]
    """Takes a subject and a message."""
    keep_lock: Callable[[], None] = lambda: None
    """Call this every few seconds of local work. Shells and progress callbacks do so themselves."""

    @property
    def stack(self) -> str:
        return self.application.stack

    @property
    def specs(self) -> dict[str, Raw]:
        """The stack's services, without job runs and one-off tasks."""
        own = (service for service in self.services if service.labels.get(LABEL_STACK) == self.stack)
        return {service.name: service.spec for service in own if not service.run_of}

    @property
    def data(self) -> tuple[Data, ...]:
        return data_of(self.specs)


def kind_of(data: Data) -> Kind:
    return "database" if data.is_database else "volume"


def describe(store: Store) -> str:
    return f"{kind_of(store.data)} {store.name}"
