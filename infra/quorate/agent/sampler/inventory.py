"""Lists the data on this node's disk by asking its engine."""

from __future__ import annotations

import re
import stat
from collections.abc import Iterator, Mapping
from dataclasses import replace
from http import HTTPStatus
from pathlib import Path
from threading import Lock
from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.kept_volumes import read_kept_volumes
from quorate.atomic_write import write_atomically
from quorate.contract.inventory import LocalMount, MountKind, merge_mounts, read_inventory, write_inventory
from quorate.contract.labels import LABEL_JOB_NAME
from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask
from quorate.swarm.state.volumes import VolumePlace, driver_place, is_runtime_path

ANONYMOUS_NAME = re.compile(r"[0-9a-f]{64}")
LABEL_SERVICE = "com.docker.swarm.service.name"
SANDBOXED = ("/home", "/root", "/tmp", "/var/tmp")  # noqa: S108
"""ProtectHome and PrivateTmp hide these from the sampler, so a path that seems missing there may exist."""
ENGINE_SECONDS = 8.0


class InventoryReader:
    """Reads the inventory on demand. Thread-safe.

    When a container is removed, the engine forgets its bind mounts and which volumes it wrote to. Both are
    therefore recorded in `ledger` until the path or the volume is deleted. `kept` is the directory in which
    a restore records the anonymous volumes that it detaches.
    """

    def __init__(
        self,
        docker_host: str,
        ledger: Path,
        journal: Journal,
        root: Path = Path("/"),
        kept: Path | None = None,
    ) -> None:
        self._kept = kept
        self._docker_host = docker_host
        self._ledger = ledger
        self._journal = journal
        self._root = root
        self._lock = Lock()
        self._known = self._saved = self._load()

    def read(self) -> tuple[LocalMount, ...]:
        """Return every mount that stores data on this node. Raises Unknown rather than a partial list."""
        containers = self._ask("/containers/json?all=1")
        listed = self._ask("/volumes")
        try:
            volumes = {
                volume["Name"]
                for volume in listed["Volumes"] or ()
                if driver_place(volume["Driver"], volume.get("Options") or {}) is VolumePlace.NODE
            }
            found = [mount for container in containers for mount in _mounts_of(container, volumes)]
        except (LookupError, TypeError, AttributeError) as error:
            raise Unknown(f"unexpected response from the engine ({type(error).__name__})") from error
        found += [
            LocalMount(MountKind.VOLUME, volume) for volume in volumes if not ANONYMOUS_NAME.fullmatch(volume)
        ]
        if self._kept:
            # No service writes to a detached volume, so no service's label can mark it as disposable.
            detached = read_kept_volumes(self._kept, filter(ANONYMOUS_NAME.fullmatch, volumes))
            found += [LocalMount(MountKind.ANONYMOUS, name, ("",)) for name in detached]
        with self._lock:
            earlier = (
                mount for mount in self._known if mount.kind is MountKind.BIND or mount.name in volumes
            )
            mounts = tuple(
                mount
                for mount in merge_mounts([*found, *earlier])
                if mount.kind is not MountKind.BIND or self._may_hold_files(mount.name)
            )
            self._save(mounts)
        return mounts

    def _may_hold_files(self, path: str) -> bool:
        host_path = self._root / path.lstrip("/")
        try:
            mode = host_path.stat().st_mode
        except FileNotFoundError:
            return any(host_path.resolve().is_relative_to(f"{self._root / name[1:]}") for name in SANDBOXED)
        except (OSError, ValueError):
            # The sampler has no capabilities, so it cannot look into another user's private directory.
            return True
        return stat.S_ISDIR(mode) or stat.S_ISREG(mode)

    def _ask(self, path: str) -> Any:
        status, body = ask(self._docker_host, path, ENGINE_SECONDS)
        if status != HTTPStatus.OK or isinstance(body, str):
            raise Unknown(f"unexpected response from the engine to {path} (status {status})")
        return body

    def _load(self) -> tuple[LocalMount, ...]:
        try:
            return read_inventory(self._ledger.read_bytes())
        except FileNotFoundError:
            return ()
        except (OSError, ValueError) as error:
            self._journal.warning(
                f"cannot read {self._ledger}, so earlier bind mounts are forgotten: {error}"
            )
            return ()

    def _save(self, mounts: tuple[LocalMount, ...]) -> None:
        self._known = tuple(
            replace(mount, services=tuple(filter(None, mount.services)))
            for mount in mounts
            if mount.kind is not MountKind.ANONYMOUS
        )
        if self._known == self._saved:
            return
        try:
            self._ledger.parent.mkdir(parents=True, exist_ok=True)
            write_atomically(self._ledger, write_inventory(self._known))
            self._saved = self._known
        except OSError as error:
            self._journal.warning(f"cannot write {self._ledger}: {error.strerror}", once="ledger")


def _mounts_of(container: Mapping[str, Any], volumes: set[str]) -> Iterator[LocalMount]:
    labels = container.get("Labels") or {}
    # Each run of a job is a new service, but its data belongs to the job.
    service = labels.get(LABEL_SERVICE, "") and labels.get(LABEL_JOB_NAME, labels[LABEL_SERVICE])
    # Swarm never restarts a task's container, and deletes its anonymous volumes with it.
    finished = service and container["State"] in {"exited", "dead", "removing"}
    for mount in container["Mounts"] or ():
        name = mount.get("Name", "")
        if mount["Type"] == "bind":
            if service and mount["RW"] and not is_runtime_path(mount["Source"]):
                yield LocalMount(MountKind.BIND, str(Path(mount["Source"])), (service,))
        elif name in volumes and not ANONYMOUS_NAME.fullmatch(name):
            yield LocalMount(MountKind.VOLUME, name, (service,) if mount["RW"] else ())
        elif name in volumes and not finished:
            owner = service or (container.get("Names") or [name[:12]])[0].lstrip("/")
            yield LocalMount(MountKind.ANONYMOUS, f"{owner}:{mount['Destination']}", (service,))
