"""Finds the containers that select a role, and gives each a listener in its own network namespace."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from functools import partial
from http import HTTPStatus
from pathlib import Path
from threading import Lock, Thread
from typing import Any
from urllib.parse import quote

from quorate.agent.journal import Journal
from quorate.agent.roles.endpoint.namespaces import listen_inside
from quorate.agent.roles.endpoint.responder import Responder
from quorate.agent.roles.endpoint.sessions import Session
from quorate.agent.roles.runtime import HOLD_SECONDS
from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.contract.service_roles import selected_role
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.local_socket import ask

_TASK_LABEL = "com.docker.swarm.task.id"
_ENGINE_SECONDS = 30.0


class RoleContainers:
    """Serves containers until they exit. `new_session` takes a task's ID and a file in `directory`."""

    def __init__(
        self,
        docker_host: str,
        directory: Path,
        responder: Responder,
        new_session: Callable[[str, Path], Session],
        journal: Journal,
    ) -> None:
        self._docker_host = docker_host
        self._directory = directory
        self._responder = responder
        self._new_session = new_session
        self._journal = journal
        self._lock = Lock()
        self._sessions: dict[str, Session] = {}
        self._without_role: set[str] = set()

    def hold(self, container: str, pid: int) -> None:
        """Serve a container that is about to start, and wait until it is ready. Raises Unknown."""
        # Inspecting it would deadlock, because the engine locks a container while it starts.
        task = self._tasks({"id": [container], "status": ["created"]}).get(container)
        if task and (session := self._serve(container, task, pid)):
            session.ready.wait(HOLD_SECONDS)

    def reconcile(self) -> None:
        """Serve the containers that started unnoticed, and delete leftover credentials. Raises Unknown."""
        running = self._tasks({"status": ["running", "paused"]})
        unserved = running.keys() - self._without_role - set(self._sessions)
        locked = []
        # Inspecting waits for a container that hangs, so those that already had credentials come first.
        for container in sorted(unserved, key=lambda name: (not (self._directory / name).exists(), name)):
            try:
                found = self._ask(f"/containers/{container}/json")
            except Unknown:
                locked.append(running[container])
                continue
            if found and selected_role(found["Config"]["Env"]):
                self._serve(container, running[container], found["State"]["Pid"])
            else:
                self._without_role.add(container)
        if locked:
            self._journal.warning("cannot inspect containers", once="inspect", tasks=",".join(locked))
        self._without_role &= running.keys()
        with self._lock:
            for file in self._directory.iterdir():
                if file.stem not in running and file.stem not in self._sessions:
                    file.unlink(missing_ok=True)

    def _serve(self, container: str, task: str, pid: int) -> Session | None:
        with self._lock, ExitStack() as cleanup:
            if container in self._sessions:
                return self._sessions[container]
            try:
                process = os.pidfd_open(pid)
                cleanup.callback(os.close, process)
                with Path(f"/proc/{pid}/ns/net").open("rb") as namespace:
                    _check_namespace(namespace.fileno(), container, pid)
                    listener = listen_inside(namespace.fileno(), CREDENTIALS_PORT)
            except (OSError, Failed) as error:
                self._journal.warning(f"cannot serve credentials: {error}", once=task, task=task)
                return None
            session = self._new_session(task, self._directory / container)
            with listener:
                self._responder.open(container, listener, session.stored())
            self._sessions[container] = session
            cleanup.pop_all()
        Thread(target=self._run, args=(container, session, process), daemon=True).start()
        return session

    def _run(self, container: str, session: Session, process: int) -> None:
        session.run(process, partial(self._responder.update, container))
        os.close(process)
        with self._lock:
            self._responder.update(container, None)
            del self._sessions[container]

    def _tasks(self, filters: Mapping[str, list[str]]) -> dict[str, str]:
        """Return task IDs by container ID."""
        query = quote(json.dumps({"label": [_TASK_LABEL], **filters}))
        found = self._ask(f"/containers/json?all=1&filters={query}") or ()
        return {container["Id"]: container["Labels"][_TASK_LABEL] for container in found}

    def _ask(self, path: str) -> Any:
        """Return the engine's response, or None if the object no longer exists."""
        status, response = ask(self._docker_host, path, _ENGINE_SECONDS)
        if status not in {HTTPStatus.OK, HTTPStatus.NOT_FOUND}:
            raise Unknown(f"the engine returned {status} for {path.partition('?')[0]}")
        return response if status == HTTPStatus.OK else None


def _check_namespace(namespace: int, container: str, pid: int) -> None:
    """Raise Failed unless the namespace, which was opened through `pid`, belongs only to this container."""
    if container not in Path(f"/proc/{pid}/cgroup").read_text():
        raise Failed("the container has exited")  # and another process has its PID
    if os.path.samestat(os.fstat(namespace), Path("/proc/self/ns/net").stat()):
        raise Failed("the task is on the host network, where any process could read them")
