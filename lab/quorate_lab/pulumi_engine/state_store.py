"""Update the Pulumi state file safely from several threads. No other module writes it.

A pending create is saved before the AWS call. Its result is saved with the next pending create or at the end
of the run. After a crash in between, the next run finds the resource by the pending create's token. All other
changes are saved immediately.
"""

from __future__ import annotations

import os
import threading
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.provider.values import Values
from quorate_lab.pulumi_engine.state import PendingCreate, Resource, State


class StateStore:
    """Holds the Pulumi state during one deployment. Without a path, as for a preview, nothing is saved."""

    def __init__(self, state: State, path: Path | None) -> None:
        self._state = state
        self._path = path
        self._lock = threading.Lock()
        self._writing = threading.Lock()
        self._version = 0
        self._written = 0

    @property
    def state(self) -> State:
        return self._state

    def current(self, urn: str) -> Resource | None:
        """Return the resource with this URN from the Pulumi state, or None.

        Ignores those awaiting deletion.
        """
        return next(
            (entry for entry in self._state.resources if entry.urn == urn and not entry.pending_delete), None
        )

    def pending_create(self, urn: str) -> PendingCreate | None:
        """Return the record of an unfinished AWS create call for this resource URN, or None."""
        return next((entry for entry in self._state.pending_creates if entry.resource.urn == urn), None)

    def holds(self, type_: str, id_: str) -> bool:
        """Return whether the Pulumi state has a resource of this type and ID."""
        return any(entry.type == type_ and entry.id == id_ for entry in self._state.resources)

    def record_pending(self, pending: PendingCreate) -> None:
        """Record in the Pulumi state that an AWS create call is about to begin. It is on disk on return."""
        self._change(lambda state: replace(state, pending_creates=(*state.pending_creates, pending)))
        self.save()

    def drop_pending(self, pending: PendingCreate) -> None:
        """Remove the record of an AWS create call that turned out to have created nothing."""
        self._change(lambda state: replace(state, pending_creates=_without(state.pending_creates, pending)))

    def commit_create(self, pending: PendingCreate, resource: Resource) -> None:
        """Record a newly created resource in the Pulumi state, and mark any that it replaces for deletion."""

        def change(state: State) -> State:
            others = tuple(
                replace(entry, pending_delete=True)
                if entry.urn == resource.urn and not entry.pending_delete
                else entry
                for entry in state.resources
            )
            return replace(
                state, pending_creates=_without(state.pending_creates, pending), resources=(*others, resource)
            )

        self._change(change)

    def put(self, resource: Resource) -> None:
        """Add a resource to the Pulumi state, or replace the entry with the same URN."""

        def change(state: State) -> State:
            exists = any(entry.urn == resource.urn and not entry.pending_delete for entry in state.resources)
            resources = tuple(
                resource if entry.urn == resource.urn and not entry.pending_delete else entry
                for entry in state.resources
            )
            return replace(state, resources=resources if exists else (*resources, resource))

        self._change(change)

    def mark_pending_delete(self, resource: Resource) -> Resource:
        """Mark a resource for deletion at the end of the deployment, and return the marked copy."""
        marked = replace(resource, pending_delete=True)
        self._change(
            lambda state: replace(
                state,
                resources=tuple(marked if entry is resource else entry for entry in state.resources),
            )
        )
        return marked

    def forget(self, resource: Resource) -> None:
        """Remove a resource from the Pulumi state, without deleting it from AWS."""
        key = (resource.urn, resource.id, resource.pending_delete)
        self._change(
            lambda state: replace(
                state,
                resources=tuple(
                    entry for entry in state.resources if (entry.urn, entry.id, entry.pending_delete) != key
                ),
            )
        )

    def note_outputs(self, outputs: Values) -> None:
        """Store the stack's outputs in the Pulumi state, replacing the previous ones."""
        self._change(lambda state: replace(state, outputs=outputs))

    def _change(self, change: Callable[[State], State]) -> None:
        with self._lock:
            self._state = change(self._state)
            self._version += 1

    def save(self) -> None:
        """Write the current Pulumi state to disk.

        Calls that arrive during another thread's write are combined into the next write.
        """
        if self._path is None:
            return
        with self._lock:
            needed_version = self._version
        with self._writing:
            if self._written >= needed_version:
                return
            with self._lock:
                state = self._state
                version = self._version
            _write(self._path, state.text())
            self._written = version


def _without(creates: tuple[PendingCreate, ...], pending: PendingCreate) -> tuple[PendingCreate, ...]:
    return tuple(entry for entry in creates if entry.token != pending.token)


def _write(path: Path, text: str) -> None:
    """Write a file atomically, so that a crash cannot leave it partly written."""
    temporary = path.with_name(path.name + ".new")
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        with temporary.open("w") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        temporary.replace(path)
    except OSError as error:
        raise Failed(
            f"the state {path} cannot be written: {error}; make the path writable and run again"
        ) from None
