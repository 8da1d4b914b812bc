"""Recognize an image's volume that holds only mounted files, such as `VOLUME /etc/app` with one config."""

from __future__ import annotations

import posixpath
import tarfile
from collections.abc import Sequence
from contextlib import closing
from io import BytesIO
from pathlib import PurePosixPath

from quorate.client.access.engine_api import EngineApi
from quorate.client.access.node_engine import CALL_SECONDS, node_socket
from quorate.client.request_table import RequestTable
from quorate.deploy.stack_specs import container_of, mounts_of
from quorate.errors import QuorateError
from quorate.swarm.state.services import ServiceTask

_ARCHIVE_LIMIT_BYTES = 2**20
"""The engine lists a directory only as an archive. A larger one counts as data."""
_END_OF_ARCHIVE = bytes(2 * tarfile.BLOCKSIZE)


def mounted_files(task: ServiceTask, volume: str) -> set[PurePosixPath]:
    """Return the read-only files that a task mounts in a volume, unless its spec asks for that volume."""
    spec = {"TaskTemplate": task.template}
    mounts = mounts_of(spec)
    if any(posixpath.normpath(mount["Target"]) == volume for mount in mounts):
        return set()
    paths = {PurePosixPath(mount["Target"]) for mount in mounts if mount.get("ReadOnly")}
    for kind, directory in (("Configs", "/"), ("Secrets", "/run/secrets")):
        references = container_of(spec).get(kind) or ()
        paths |= {PurePosixPath(directory, entry["File"]["Name"]) for entry in references if "File" in entry}
    return {path for path in paths if path.is_relative_to(volume)}


def hold_only_mounts(
    table: RequestTable, hostname: str, volumes: Sequence[tuple[ServiceTask, str]]
) -> list[bool]:
    """Look into these volumes of a node's tasks. Volumes that cannot be read count as data."""
    try:
        with node_socket(table, hostname) as docker_host, closing(EngineApi(docker_host)) as api:
            return [_holds_only_mounts(api, task, volume) for task, volume in volumes]
    except (QuorateError, tarfile.TarError):
        return [False] * len(volumes)


def _holds_only_mounts(api: EngineApi, task: ServiceTask, volume: str) -> bool:
    containers = api.get("/containers/json", label=[f"com.docker.swarm.task.id={task.id}"])
    if not containers:
        return False
    with api.stream(f"/containers/{containers[0]['Id']}/archive", {"path": volume}, CALL_SECONDS) as response:
        content = response.read(_ARCHIVE_LIMIT_BYTES)
    if len(content) == _ARCHIVE_LIMIT_BYTES or not content.endswith(_END_OF_ARCHIVE):
        return False
    parent = PurePosixPath(volume).parent
    with tarfile.open(fileobj=BytesIO(content), mode="r:") as archive:
        files = {parent / member.name for member in archive if not member.isdir()}
    return bool(files) and files <= mounted_files(task, volume)
