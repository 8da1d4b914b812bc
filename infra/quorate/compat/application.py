"""Released functions that the application's commands no longer use."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

from quorate.errors import UsageError
from quorate.operations.app.application import Application, find_compose_file
from quorate.operations.app.daily.overview import read_overview
from quorate.operations.app.overlay.zones import _UPLOADS, names_of
from quorate.operations.app.storage.drivers import Volume
from quorate.operations.cluster.service_overview import ServiceRow
from quorate.operations.deploy.read.stack_file import _load
from quorate.operations.init.repository import why_no_application
from quorate.swarm.docker.stack_client import StackEngine


def application_overview(
    engine: StackEngine, application: Application, names: Sequence[str]
) -> list[ServiceRow]:
    """Return the rows of the named services, or of all. Raises like `select_services`."""
    return read_overview(engine, application, names).rows


def require_compose_file(root: Path) -> Path:
    if (compose_file := find_compose_file(root)) is None:
        raise UsageError(f"{root} has no compose.yaml. Name the directory of the application's Compose file")
    return compose_file


def holds_uploads(volume: Volume) -> bool:
    return any(map(_UPLOADS.search, names_of(volume)))


def read_version(printed: str) -> str:
    """Return the Compose format version, which all files in one deployment must share."""
    return str(_load(printed).get("version", ""))


def counts_file(stack: str, version: str, counts: Mapping[str, int]) -> str:
    """Return a Compose file that sets only replica counts. Deprecated: merging it can drop ports."""
    services = {
        name.removeprefix(f"{stack}_"): {"deploy": {"replicas": count}} for name, count in counts.items()
    }
    return json.dumps({"version": version, "services": services})


def is_application(root: Path, *, implied: bool) -> bool:
    """Return whether `root` is an application's repository. With `implied`, any Compose file makes it one."""
    return why_no_application(root, implied=implied) is None


def requirement_warning(line: str) -> str:
    """Return a warning if a runner cannot install this line of requirements.txt, or an empty string."""
    if re.match(r"[\w-]+ @ (git\+)?https://", line):
        return ""
    return (
        "GitHub cannot install Quorate from the source in requirements.txt. Before you push, replace it with "
        "an HTTPS URL, or commit the wheel beside that file and write ./NAME.whl."
    )
