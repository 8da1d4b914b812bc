"""Finds the local volume that an import copies."""

from __future__ import annotations

import json
from http import HTTPStatus
from pathlib import Path
from urllib.parse import quote

from quorate.errors import Failed, Unknown
from quorate.swarm.docker.local_socket import ask

_STOPPED = ("created", "exited", "dead")


def unused_local_volume(docker_host: str, name: str) -> Path | None:
    """Return a local volume's directory, or None while a container uses it. Raises Failed or Unknown."""
    status, volume = ask(docker_host, f"/volumes/{quote(name, safe='')}")
    if status == HTTPStatus.NOT_FOUND:
        raise Failed(f"this node has no local volume {name}. Check `quorate cluster volume list`")
    filters = quote(json.dumps({"volume": [name]}))
    _, containers = ask(docker_host, f"/containers/json?all=1&filters={filters}")
    match volume, containers:
        case {"Driver": "local", "Options": {"device": _}}, _:
            # Its directory is empty unless a container has it mounted.
            raise Failed(f"volume {name} only points to other storage, so there is nothing to import")
        case {"Driver": "local", "Mountpoint": str(directory)}, list() if directory:
            return Path(directory) if all(item.get("State") in _STOPPED for item in containers) else None
        case {"Driver": str(driver)}, list():
            raise Failed(f"volume {name} has the driver {driver}: expected local")
    raise Unknown(f"unexpected response from the engine about volume {name} (status {status})")
