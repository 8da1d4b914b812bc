"""Compare the objects in a copy with those of a swarm that changes while it is copied."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any
from urllib.parse import quote

from quorate.errors import Unknown
from quorate.swarm.docker.local_socket import ask

LIST_SECONDS = 60.0
PATHS = {
    "services": "/services",
    "secrets": "/secrets",
    "configs": "/configs",
    "networks": "/networks?filters=" + quote('{"scope":["swarm"]}'),
    "nodes": "/nodes",
}


@dataclass(frozen=True)
class SwarmObject:
    """An object's name, the Raft index of its last change (0 for networks), and a digest of its spec.

    `digest` is empty if the temporary engine may change the spec itself.
    """

    name: str
    version: int
    digest: str


Objects = Mapping[str, Mapping[str, SwarmObject]]
"""Objects by kind and ID."""


def list_objects(docker: str) -> Objects:
    """List a manager's objects. Raises Unknown."""
    objects = {}
    for kind, path in PATHS.items():
        status, found = ask(docker, path, LIST_SECONDS)
        if status != HTTPStatus.OK or not isinstance(found, list):
            raise Unknown(f"cannot list {kind}: the engine returned {status}")
        objects[kind] = {raw.get("ID") or raw["Id"]: _read(kind, raw) for raw in found}
    return objects


def _read(kind: str, raw: Mapping[str, Any]) -> SwarmObject:
    spec = raw.get("Spec") or {"Name": raw.get("Name", "")}
    # Forcing a new cluster demotes the other managers, and an update may roll back when its tasks fail.
    unstable = kind == "nodes" or str((raw.get("UpdateStatus") or {}).get("State")).startswith("rollback")
    digest = "" if unstable else hashlib.sha256(json.dumps(spec, sort_keys=True).encode()).hexdigest()
    return SwarmObject(spec.get("Name", ""), raw.get("Version", {}).get("Index", 0), digest)


def differences(before: Objects, copy: Objects, after: Objects) -> Iterator[str]:
    """Describe the differences that changes between the listings `before` and `after` cannot explain."""
    for kind, listed in before.items():
        for key, swarm_object in listed.items():
            copied = copy[kind].get(key)
            later = after[kind].get(key)
            if copied is None:
                if later is not None:
                    yield f"{kind}/{swarm_object.name or key} is missing"
            elif copied.version < swarm_object.version:
                yield f"{kind}/{swarm_object.name or key} is outdated"
            elif (
                later == swarm_object
                and swarm_object.digest
                and copied.digest not in ("", swarm_object.digest)
            ):
                yield f"{kind}/{swarm_object.name or key} differs"
        newest = max((swarm_object.version for swarm_object in listed.values()), default=0)
        for key, swarm_object in copy[kind].items():
            if key not in listed and swarm_object.version < newest:
                yield f"{kind}/{swarm_object.name or key} had been removed"
