"""A node's grants. They are cached on disk, so that a task can restart while AWS is unreachable."""

from __future__ import annotations

import math
import time
from pathlib import Path
from threading import Lock
from typing import Protocol

from quorate.agent.journal import Journal
from quorate.atomic_write import sync_directory, write_atomically
from quorate.contract.volume_grants import Grant, Grants, Mounts
from quorate.errors import QuorateError

CACHE_FILE = "grants.json"
_USAGE_SECONDS = 60.0  # the minimum time between two reports that differ only in usage
_RENEW_SECONDS = 3600.0  # The report expires, so that it does not outlive its instance for long.


class NodeItems(Protocol):
    """This node's two table items. Methods raise QuorateError."""

    def read_grants(self) -> Grants | None: ...
    def write_mounts(self, mounts: Mounts) -> None: ...


class GrantStore:
    """Thread-safe. `current` is None until grants have been read, and then nothing counts as withdrawn."""

    def __init__(self, items: NodeItems, directory: Path, journal: Journal) -> None:
        self._items = items
        self._cache = directory / CACHE_FILE
        self._journal = journal
        self._lock = Lock()
        self._reported = Mounts()
        self._reported_at = time.monotonic()
        self.current = self._saved = read_cached_grants(directory)
        self.reachable = True
        """Whether the last read succeeded."""

    def grant(self, volume_id: str) -> Grant | None:
        grants = self.current.grants if self.current else ()
        return next((grant for grant in grants if grant.volume_id == volume_id), None)

    def refresh(self) -> bool:
        """Read the table. Return whether `current` is what it holds now."""
        with self._lock:
            try:
                grants = self._items.read_grants()
                self.reachable = True
                self._journal.forget("read")
                if grants is None or (self.current and grants.revision < self.current.revision):
                    return False
                # Save first: after a reboot, the node must not use a volume that it has released.
                self._save(grants)
            except (QuorateError, OSError) as error:
                self.reachable = False
                self._journal.warning(f"cannot update the grants: {error}", once="read")
                return False
            self.current = grants
            return True

    def report(self, mounts: Mounts) -> None:
        """Write the node's responses if they have changed. Call this again to retry a failure."""
        age = time.monotonic() - self._reported_at
        due = (
            _without_usage(mounts) != _without_usage(self._reported)
            or (mounts != self._reported and age > _USAGE_SECONDS)
            or (mounts.volumes and age > _RENEW_SECONDS)
        )
        if not due:
            return
        with self._lock:
            try:
                self._items.write_mounts(mounts)
            except QuorateError as error:
                self._reported_at = -math.inf  # The write may have succeeded.
                self._journal.warning(f"cannot report to the leader: {error}", once="report")
                return
        self._journal.forget("report")
        self._reported, self._reported_at = mounts, time.monotonic()

    def _save(self, grants: Grants) -> None:
        if grants == self._saved:
            return
        self._saved = None
        try:
            write_atomically(self._cache, grants.to_json())
            self._saved = grants
        except OSError as error:
            # A full disk must not keep the volume on this node, and no cache is safer than a stale one.
            self._journal.warning(f"cannot cache the grants: {error}", once="cache")
            self._cache.unlink(missing_ok=True)
            sync_directory(self._cache.parent)


def read_cached_grants(directory: Path) -> Grants | None:
    """Return the grants that the plugin has read last, or None if there is no valid cache."""
    try:
        return Grants.from_json((directory / CACHE_FILE).read_text())
    except (QuorateError, OSError, ValueError):
        return None


def _without_usage(mounts: Mounts) -> list[tuple[object, ...]]:
    return [
        (item.volume_id, item.generation, item.done, item.error, item.size_bytes, item.damaged)
        for item in mounts.volumes
    ]
