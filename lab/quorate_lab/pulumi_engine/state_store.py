"""The only writer of stack state, shared by all threads.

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
    """Holds the state of one run. Without a path, as for a preview, nothing is written."""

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
        """Returns the resource of a URN that is not pending delete, None where there is none."""
        return next(
            (each for each in self._state.resources if each.urn == urn and not each.pending_delete), None
        )

    def pending_create(self, urn: str) -> PendingCreate | None:
        """Returns the create of a URN to which no answer has come yet."""
        return next((each for each in self._state.pending_creates if each.resource.urn == urn), None)

    def holds(self, type_: str, id_: str) -> bool:
        """Tells whether the state has a resource of this type and id."""
        return any(each.type == type_ and each.id == id_ for each in self._state.resources)

    def record_pending(self, pending: PendingCreate) -> None:
        """Records a create that is about to begin. It is on disk when this returns."""
        self._change(lambda state: replace(state, pending_creates=(*state.pending_creates, pending)))
        self.save()

    def drop_pending(self, pending: PendingCreate) -> None:
        """Removes a pending create that has created nothing."""
        self._change(lambda state: replace(state, pending_creates=_without(state.pending_creates, pending)))

    def commit_create(self, pending: PendingCreate, resource: Resource) -> None:
        """Replaces a pending create by its resource, and marks the URN's former one as pending delete."""

        def change(state: State) -> State:
            others = tuple(
                replace(each, pending_delete=True)
                if each.urn == resource.urn and not each.pending_delete
                else each
                for each in state.resources
            )
            return replace(
                state, pending_creates=_without(state.pending_creates, pending), resources=(*others, resource)
            )

        self._change(change)

    def put(self, resource: Resource) -> None:
        """Adds a resource, or replaces the one of its URN that is not pending delete."""

        def change(state: State) -> State:
            found = any(each.urn == resource.urn and not each.pending_delete for each in state.resources)
            resources = tuple(
                resource if each.urn == resource.urn and not each.pending_delete else each
                for each in state.resources
            )
            return replace(state, resources=resources if found else (*resources, resource))

        self._change(change)

    def mark_pending_delete(self, resource: Resource) -> Resource:
        """Marks a resource to be deleted at the end of the run, and returns it so marked."""
        marked = replace(resource, pending_delete=True)
        self._change(
            lambda state: replace(
                state,
                resources=tuple(marked if each is resource else each for each in state.resources),
            )
        )
        return marked

    def forget(self, resource: Resource) -> None:
        """Removes a resource from the state, not from AWS."""
        key = (resource.urn, resource.id, resource.pending_delete)
        self._change(
            lambda state: replace(
                state,
                resources=tuple(
                    each for each in state.resources if (each.urn, each.id, each.pending_delete) != key
                ),
            )
        )

    def note_outputs(self, outputs: Values) -> None:
        """Replaces the stack's outputs."""
        self._change(lambda state: replace(state, outputs=outputs))

    def _change(self, change: Callable[[State], State]) -> None:
        with self._lock:
            self._state = change(self._state)
            self._version += 1

    def save(self) -> None:
        """Writes the present state to disk.

        Threads that call this while another one writes share the next write.
        """
        if self._path is None:
            return
        with self._lock:
            wanted = self._version
        with self._writing:
            if self._written >= wanted:
                return
            with self._lock:
                state, version = self._state, self._version
            _write(self._path, state.text())
            self._written = version


def _without(creates: tuple[PendingCreate, ...], pending: PendingCreate) -> tuple[PendingCreate, ...]:
    return tuple(each for each in creates if each.token != pending.token)


def _write(path: Path, text: str) -> None:
    """Writes the whole text or nothing of it, even if the machine stops meanwhile."""
    beside = path.with_name(path.name + ".new")
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        with beside.open("w") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        beside.replace(path)
    except OSError as error:
        raise Failed(
            f"the state {path} cannot be written: {error}; make the path writable and run again"
        ) from None
