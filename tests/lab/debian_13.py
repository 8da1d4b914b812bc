"""The Docker Engine and CLI of Debian 13."""

import json
import os
from pathlib import Path

from quorate_lab.hosts.engines import cli_plugins, engine_root

VERSION = "26.1.5"


def cli_folder() -> Path:
    """Return a directory for PATH with a Docker CLI that has `docker stack config`."""
    return engine_root("26.1") / "usr/bin"


def compose_environment(config: Path) -> dict[str, str]:
    """Return the variables that give `docker` Compose and buildx, with its configuration in `config`."""
    config.mkdir(parents=True, exist_ok=True)
    (config / "config.json").write_text(json.dumps({"cliPluginsExtraDirs": [str(cli_plugins())]}))
    return {"DOCKER_CONFIG": str(config), "PATH": f"{cli_folder()}:{os.environ['PATH']}"}
