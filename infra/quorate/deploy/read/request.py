"""The user's request, and the gateways through which a deployment reads."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from quorate.client.access.leader_calls import Ask
from quorate.deploy.read.cluster import ClusterReaders
from quorate.deploy.read.compose_document import ComposeDocument, read_document
from quorate.deploy.read.dependencies import Dependencies, read_dependencies
from quorate.deploy.read.files import ComposeFiles
from quorate.deploy.release_rules import ReleaseRules
from quorate.swarm.docker.stack_client import StackEngine


@dataclass(frozen=True, kw_only=True)
class DeployRequest:
    """One deployment of `files`, which is None in a rollback.

    `ask` calls the leader, and `say` takes a subject and a message. `meanwhile` is called every second while
    the Docker CLI runs.
    """

    stack: str
    files: ComposeFiles | None
    prune: bool = False
    rerun: Sequence[str] = ()
    """The migrations to run even if they have completed, with or without the stack's prefix."""
    migrate_for_images: bool = False
    """Whether a migration also runs when a service that waits for it gets another image."""
    delete_volumes: Sequence[str] = ()
    """Patterns for the anonymous volumes that the user has agreed to delete."""
    ask: Ask
    say: Callable[[str, str], None] = lambda _subject, _message: None
    meanwhile: Callable[[StackEngine], None] = lambda _engine: None
    readers: ClusterReaders = field(default_factory=ClusterReaders)
    rules: ReleaseRules | None = None
    """None unless this is the release of an application."""

    @property
    def rollback(self) -> bool:
        return self.files is None

    @cached_property
    def documents(self) -> list[ComposeDocument]:
        return [read_document(name) for name in self.files.names] if self.files else []

    @cached_property
    def dependencies(self) -> Dependencies:
        """The order that the files ask for. A rollback has none."""
        return read_dependencies(self.stack, self.documents, self.files.variables if self.files else {})
