"""Answers Docker's calls, and keeps each volume in step with its grant.

Docker calls Get and List while it starts, so they need nothing but the disk. Swarm retries a Mount that times
out but fails the task after an error, so Mount waits for anything that can still change.
"""

from __future__ import annotations

import math
import re
import time
from collections.abc import Callable
from pathlib import Path
from threading import Event, Lock, Thread

from quorate.agent.volumes.disks import Damaged
from quorate.agent.volumes.volume import Node, Volume
from quorate.contract.volume_grants import GrantState, Mounts
from quorate.errors import Failed

FAST_SECONDS = 0.15  # between polls while a volume is moving
HELD_SECONDS = 2.0  # while the node has a volume
IDLE_SECONDS = 10.0  # otherwise: an import is granted to a node on which no Mount waits
_ACTIVE_SECONDS = 30.0  # how long polls stay fast after a call or a new grant
_REFUSAL_SECONDS = 5.0  # The leader needs a pass to withdraw a refusal that a new task has outdated.
_MOUNT_SECONDS = 0.05
_VOLUME_ID = re.compile(r"vol-[0-9a-f]{8,32}")


class Driver:
    """Thread-safe. `names` is the directory with a file for each volume that Docker has created."""

    def __init__(self, node: Node, names: Path) -> None:
        self._node = node
        self._names = names
        self._volumes: dict[str, Volume] = {}
        self._lock = Lock()
        self._active_at = -math.inf
        self._poll_now = Event()
        self._advance_now = Event()

    def names(self) -> list[str]:
        return sorted(path.name for path in self._names.iterdir())

    def create(self, name: str) -> None:
        """Remember the name. The leader creates the EBS volume, with the options in the task's spec."""
        (self._names / name).touch()

    def forget(self, name: str) -> None:
        """Answer Docker's Remove, which deletes no data."""
        (self._names / name).unlink(missing_ok=True)

    def mount(self, name: str, caller: str, is_abandoned: Callable[[], bool]) -> Path:
        """Wait for the volume, and return its data directory. Raises Failed if waiting cannot help."""
        grants = self._node.grants
        started = self._node.clock()
        if grants.reachable:
            grants.refresh()
        while not is_abandoned():
            self._stay_active()
            if path := self._try_mount(name, caller):
                if not is_abandoned():
                    return path
                self.unmount(name, caller)  # The engine never unmounts a late success.
                break
            refusal = grants.current.refusals.get(name) if grants.current and grants.reachable else None
            if refusal and self._node.clock() - started >= _REFUSAL_SECONDS:
                raise Failed(refusal)
            time.sleep(_MOUNT_SECONDS)
        raise Failed("the engine stopped waiting for the volume")

    def unmount(self, name: str, caller: str) -> None:
        # Search the mount table, because the grant may be gone.
        for volume in self._known_volumes():
            if volume.is_mounted_for(f"{name}/{caller}"):
                with volume.lock:
                    volume.unmount(f"{name}/{caller}")
        self._stay_active()
        self._advance_now.set()  # A release may be waiting for this.

    def poll(self) -> None:
        """Read the grants, and report the responses to them."""
        grants = self._node.grants
        before = grants.current
        grants.refresh()
        if grants.current != before:
            self._stay_active()
            self._advance_now.set()
        statuses = ((volume.status, grants.grant(volume.id)) for volume in self._known_volumes())
        current = (status for status, grant in statuses if grant and grant.generation == status.generation)
        grants.report(Mounts(tuple(current)))

    def advance(self) -> list[Thread]:
        """Start a step for each volume that is not busy. An import or a hung device delays no other."""
        threads = [
            Thread(target=self._advance, args=(volume,), daemon=True)
            for volume in self._known_volumes()
            if volume.lock.acquire(blocking=False)
        ]
        for thread in threads:
            thread.start()
        return threads

    def keep_polling(self) -> None:
        while True:
            self.poll()
            if not self._node.grants.reachable:
                time.sleep(HELD_SECONDS)
            self._wait(self._poll_now)

    def keep_advancing(self) -> None:
        """Run apart from the polls, so that a partition from AWS does not delay fencing."""
        while True:
            self.advance()
            self._wait(self._advance_now)

    def _advance(self, volume: Volume) -> None:
        done = volume.status.done
        try:
            volume.advance()
        finally:
            volume.lock.release()
        if volume.status.done and not done:
            self._poll_now.set()

    def _try_mount(self, name: str, caller: str) -> Path | None:
        for volume in self._known_volumes():
            grant = self._node.grants.grant(volume.id)
            if not grant or (grant.name, grant.state) != (name, GrantState.USE):
                continue
            if not volume.lock.acquire(timeout=1.0):
                return None
            try:
                return volume.mount(f"{name}/{caller}")
            except Damaged as error:
                raise Failed(
                    f"cannot mount {name} ({volume.id}): {error}. Run `quorate cluster volume restore "
                    f"{name}`, or repair it as `quorate cluster status` describes"
                ) from error
            finally:
                volume.lock.release()
        return None

    def _known_volumes(self) -> list[Volume]:
        """Return the volumes that are granted, or that still have a mount point."""
        grants = self._node.grants.current
        ids = {grant.volume_id for grant in grants.grants} if grants else set()
        ids.update(path.name for path in self._node.mounts.iterdir())
        with self._lock:
            # Objects are never dropped, so that there is one lock for each volume.
            return [
                self._volumes.setdefault(volume_id, Volume(volume_id, self._node))
                for volume_id in sorted(filter(_VOLUME_ID.fullmatch, ids))
            ]

    def _stay_active(self) -> None:
        was_active = self._is_active()
        self._active_at = self._node.clock()
        if not was_active:
            self._poll_now.set()
            self._advance_now.set()

    def _is_active(self) -> bool:
        return self._node.clock() - self._active_at < _ACTIVE_SECONDS

    def _wait(self, event: Event) -> None:
        if self._is_active():
            event.wait(FAST_SECONDS)
        else:
            event.wait(HELD_SECONDS if self._known_volumes() else IDLE_SECONDS)
        event.clear()
