"""Which task has which role. Without a leader, the issuer relies on the last list that it read.

The list has no credentials. It is stored so that the issuer or the manager can restart without a quorum.
"""

from __future__ import annotations

import http.client
import json
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.parse import quote

import msgspec

from quorate.atomic_write import write_atomically
from quorate.contract.labels import LABEL_INSTANCE
from quorate.contract.service_roles import selected_role
from quorate.errors import Unknown
from quorate.swarm.docker.json_stream import iter_objects
from quorate.swarm.docker.local_socket import UnixHTTPConnection, ask, socket_path

_Raw = Mapping[str, Any]

_TRUSTED_SECONDS = 12 * 3600.0
"""How long a grant stays valid without a leader."""
_INSPECT_SECONDS = 3.0
_LIST_SECONDS = 30.0
_PAUSE_SECONDS = 2.0
"""How long requests skip the engine after it has failed, so that they do not all wait for its timeout."""
_CHUNK_BYTES = 256 * 1024
_DESIRED = ("ready", "running", "complete")
"""The desired states of a task that has not been told to stop. A job's is `complete` from the start."""
_UNFINISHED = ("assigned", "accepted", "preparing", "ready", "starting", "running")


@dataclass(frozen=True)
class Grant:
    """A task's claim to a role. `node` and `service` are IDs, and `seen` is when a leader confirmed it."""

    node: str
    service: str
    service_name: str
    role: str
    seen: float


class Grants:
    """Looks up tasks in the swarm. Any thread may call `find`."""

    def __init__(self, docker_host: str, file: Path, clock: Callable[[], float] = time.time) -> None:
        self._docker_host = docker_host
        self._file = file
        self._clock = clock
        self._known: dict[str, Grant] = {}
        self._labelled: set[str] = set()
        self._service_names: dict[str, str] = {}
        self._paused_until = 0.0
        with suppress(OSError, ValueError):
            self._known = msgspec.json.decode(file.read_bytes(), type=dict[str, Grant])

    def find(self, task_id: str) -> Grant | None:
        """Return a task's grant, or None if a leader confirms that it has none. Otherwise raises Unknown."""
        if time.monotonic() >= self._paused_until:
            try:
                return self._look_up(task_id)
            except Unknown:
                self._paused_until = time.monotonic() + _PAUSE_SECONDS
        grant = self._known.get(task_id)
        if grant is None or self._clock() - grant.seen > _TRUSTED_SECONDS:
            raise Unknown("no leader responds, and the task is not in this manager's last list")
        return grant

    def refresh(self) -> None:
        """Read and store the list. Raises Unknown if no leader responds, and OSError if storing fails."""
        try:
            self._known = self._read_all()
        finally:
            # `find` may have changed the list since it was last read.
            self._file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_atomically(self._file, msgspec.json.encode(dict(self._known)))

    def _look_up(self, task_id: str) -> Grant | None:
        task = self._inspect(f"/tasks/{task_id}")
        # Docker also resolves names and prefixes.
        grant = self._grant(task) if task and task["ID"] == task_id else None
        if grant:
            self._known[task_id] = grant
        else:
            self._known.pop(task_id, None)
        return grant

    def _read_all(self) -> dict[str, Grant]:
        # During an update, tasks can have a role that their service no longer has.
        wanted = {grant.service for grant in list(self._known.values())}
        self._service_names = {
            service["ID"]: service["Spec"]["Name"]
            for service in self._list("/services")
            if service["ID"] in wanted
            or any(_role_in(service.get(key, {}).get("TaskTemplate", {})) for key in ("Spec", "PreviousSpec"))
        }
        if not self._service_names:
            return {}
        self._labelled = {node["ID"] for node in self._list("/nodes") if _is_labelled(node)}
        filters = json.dumps({"service": list(self._service_names), "desired-state": _DESIRED})
        tasks = self._list(f"/tasks?filters={quote(filters)}")
        return {task["ID"]: grant for task in tasks if (grant := self._grant(task))}

    def _grant(self, task: _Raw) -> Grant | None:
        role = _role_in(task["Spec"])
        node = task.get("NodeID")
        service = task.get("ServiceID")
        # A node reports the actual state, so only the desired state binds a compromised one.
        active = task["DesiredState"] in _DESIRED and task["Status"]["State"] in _UNFINISHED
        if not (role and node and service and active):
            return None
        if node not in self._labelled and not _is_labelled(self._inspect(f"/nodes/{node}")):
            return None
        name = self._service_names.get(service)
        name = name or self._inspect(f"/services/{service}").get("Spec", {}).get("Name")
        return Grant(node, service, name, role, self._clock()) if name else None

    def _inspect(self, path: str) -> _Raw:
        """Return an object, which is empty if it does not exist."""
        status, response = ask(self._docker_host, path, _INSPECT_SECONDS)
        if status == HTTPStatus.NOT_FOUND:
            return {}
        if status != HTTPStatus.OK or not isinstance(response, dict):
            raise Unknown(f"the engine returned {status} for {path}")
        return response

    def _list(self, path: str) -> Iterator[_Raw]:
        """Stream a list, because each task repeats its service's spec."""
        subject = path.partition("?")[0]
        try:
            with closing(UnixHTTPConnection(socket_path(self._docker_host), _LIST_SECONDS)) as connection:
                connection.request("GET", path)
                response = connection.getresponse()
                if response.status != HTTPStatus.OK:
                    raise Unknown(f"the engine returned {response.status} for {subject}")
                yield from iter_objects(iter(lambda: response.read(_CHUNK_BYTES), b""))
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise Unknown(f"the engine did not respond to {subject} ({type(error).__name__})") from error


def _role_in(task_spec: _Raw) -> str | None:
    return selected_role(task_spec.get("ContainerSpec", {}).get("Env"))


def _is_labelled(node: _Raw) -> bool:
    """Return whether the steward has matched the node to an instance of this cluster."""
    return LABEL_INSTANCE in (node.get("Spec", {}).get("Labels") or {})
