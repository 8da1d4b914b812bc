"""Log in to ECR without changing the user's Docker configuration, or hiding its plugins and contexts."""

from __future__ import annotations

import base64
import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from quorate.errors import UsageError
from quorate.swarm.state.registry_login import RegistryLogin

BUILD_HOST_VARIABLE = "QUORATE_BUILD_HOST"


def config_directory() -> Path:
    return Path(os.environ.get("DOCKER_CONFIG") or Path.home() / ".docker").absolute()


@contextmanager
def copy_config(directory: Path) -> Iterator[dict[str, Any]]:
    """Mirror the user's Docker configuration in `directory`, and yield its config.json for editing."""
    file = config_directory() / "config.json"
    try:
        settings = dict(json.loads((file.exists() and file.read_bytes().strip()) or "{}"))
        settings |= {key: dict(settings.get(key) or {}) for key in ("auths", "credHelpers")}
    except (OSError, ValueError, TypeError, RecursionError):
        raise UsageError(f"cannot read the Docker configuration {file}. Correct or remove it") from None
    _link_entries(file.parent, directory, file.name)
    yield settings
    (directory / file.name).write_text(json.dumps(settings))


def build_environment(folder: Path, login: RegistryLogin | None, *, local: bool = False) -> dict[str, str]:
    """Return the environment of a Docker CLI that can push. The login is stored only in `folder`.

    With `local`, it ignores QUORATE_BUILD_HOST.
    """
    with copy_config(folder / "docker") as settings:
        if login:
            auth = base64.b64encode(f"{login.user}:{login.password}".encode()).decode()
            settings["auths"][login.registry] = {"auth": auth}
            # An empty helper selects the file, even if the user has a credential store.
            settings["credHelpers"][login.registry] = ""
    # buildx records the arguments of every build in refs.
    buildx = Path(os.environ.get("BUILDX_CONFIG") or config_directory() / "buildx").absolute()
    _link_entries(buildx, folder / "buildx", "refs")
    environment = {**os.environ, "DOCKER_CONFIG": f"{folder}/docker", "BUILDX_CONFIG": f"{folder}/buildx"}
    if not local and (host := os.environ.get(BUILD_HOST_VARIABLE)):
        environment |= {"DOCKER_HOST": host, "DOCKER_CONTEXT": "", "BUILDX_BUILDER": "default"}
    # As with `docker compose build`, the Compose file may name paths outside its directory.
    return {"BUILDX_BAKE_ENTITLEMENTS_FS": "0", **environment}


def _link_entries(source: Path, directory: Path, excluded: str) -> None:
    directory.mkdir(mode=0o700, exist_ok=True)
    for entry in source.glob("*"):
        if entry.name != excluded and not os.path.lexists(directory / entry.name):
            (directory / entry.name).symlink_to(entry)
