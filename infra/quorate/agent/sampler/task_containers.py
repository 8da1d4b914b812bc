"""Discover this node's task containers. Each is inspected once; later samples need only two list calls."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from http import HTTPStatus
from pathlib import Path
from typing import Any
from urllib.parse import quote

from quorate.agent.sampler.cgroups import Cgroup, find_cgroup
from quorate.agent.sampler.engine_poll import ENGINE_SECONDS
from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask

SWARM_LABEL = "com.docker.swarm"
KILLED = "137"  # the exit code after SIGKILL


@dataclass(frozen=True)
class TaskContainer:
    """A task's container. Limits are in cores and bytes (0 is unlimited), and `started` is Unix time.

    `address` is empty if the node cannot reach the container. `cgroup` is None after it exits.
    """

    id: str
    task: str
    service: str
    service_name: str
    started: float = 0.0
    cpu_limit: float = 0.0
    memory_limit: int = 0
    address: str = ""
    cgroup: Cgroup | None = None


class TaskContainers:
    """Tracks task containers. Methods raise Unknown if the engine does not respond."""

    def __init__(self, docker_host: str, root: Path = Path("/")) -> None:
        self._docker_host = docker_host
        self._root = root
        self._since = time.time()
        self._killed: set[str] = set()
        self.known: dict[str, TaskContainer] = {}
        """Running containers by ID. Replaced rather than mutated, so any thread may read it."""

    def refresh(self) -> None:
        """Bring `known` up to date."""
        running = self._list({})
        self.known = {key: container for key, container in self.known.items() if key in running}
        new = {}
        for key in running - self.known.keys():
            raw = self._ask(f"/containers/{key}/json")
            if raw and (cgroup := find_cgroup(raw["State"]["Pid"], key, self._root)):
                new[key] = _read(raw, cgroup)
        if not all(container.address for container in new.values()):
            # Inspecting a container does not show this network.
            attached = (self._ask("/networks/docker_gwbridge") or {}).get("Containers") or {}
            for key in new.keys() & attached.keys():
                new[key] = replace(new[key], address=attached[key]["IPv4Address"].partition("/")[0])
        self.known = self.known | new

    def ended_for_memory(self) -> list[TaskContainer]:
        """Return the containers that were OOM-killed since the last call, including short-lived ones."""
        killed = self._list({"status": ["exited"], "exited": [KILLED]})
        found = [self._ask(f"/containers/{key}/json") for key in killed - self._killed]
        self._killed = killed
        return [
            _read(raw, None)
            for raw in found
            # The previous sampler process counted containers that exited before this one started.
            if raw and raw["State"]["OOMKilled"] and _time(raw["State"]["FinishedAt"]) >= self._since
        ]

    def _list(self, filters: Mapping[str, list[str]]) -> set[str]:
        wanted = quote(json.dumps({"label": [f"{SWARM_LABEL}.task.id"], **filters}))
        return {raw["Id"] for raw in self._ask(f"/containers/json?filters={wanted}") or ()}

    def _ask(self, path: str) -> Any:
        """Return the engine's response, or None if the object no longer exists."""
        status, response = ask(self._docker_host, path, ENGINE_SECONDS)
        if status not in {HTTPStatus.OK, HTTPStatus.NOT_FOUND}:
            raise Unknown(f"the engine returned {status} for {path.partition('?')[0]}: {response!s:.200}")
        return response if status == HTTPStatus.OK else None


def _read(raw: Mapping[str, Any], cgroup: Cgroup | None) -> TaskContainer:
    labels = raw["Config"]["Labels"]
    host = raw["HostConfig"]
    networks = raw["NetworkSettings"].get("Networks") or {}
    # Depending on its version, Docker reports the limit as NanoCpus or as a quota.
    quota = max(0, host.get("CpuQuota") or 0) / (host.get("CpuPeriod") or 100_000)
    return TaskContainer(
        id=raw["Id"],
        task=labels[f"{SWARM_LABEL}.task.id"],
        service=labels.get(f"{SWARM_LABEL}.service.id", ""),
        service_name=labels.get(f"{SWARM_LABEL}.service.name", ""),
        started=_time(raw["State"]["StartedAt"]),
        cpu_limit=(host.get("NanoCpus") or 0) / 1e9 or quota,
        memory_limit=host.get("Memory") or 0,
        address="127.0.0.1" if "host" in networks else networks.get("bridge", {}).get("IPAddress", ""),
        cgroup=cgroup,
    )


def _time(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()
