"""The Docker Engine and CLI of Debian 13."""

import json
import os
from pathlib import Path

import pytest

from quorate_lab.hosts.debian_packages import can_download
from quorate_lab.hosts.engines import cli_plugins, engine_root

VERSION = "26.1.5"
_CAN_DOWNLOAD = can_download()


def require_debian_packages():
    if not _CAN_DOWNLOAD:
        pytest.skip("Debian's Docker CLI, Compose and BusyBox need apt-get and debian-archive-keyring")


def cli_folder() -> Path:
    """Return a directory for PATH with a Docker CLI that has `docker stack config`."""
    require_debian_packages()
    return engine_root("26.1") / "usr/bin"


def old_cli_folder() -> Path:
    """Return a directory for PATH with Debian 12's Docker CLI, which has no `docker stack config`."""
    require_debian_packages()
    return engine_root("20.10") / "usr/bin"


def compose_environment(config: Path) -> dict[str, str]:
    """Return the variables that give `docker` Compose and buildx, with its configuration in `config`."""
    require_debian_packages()
    config.mkdir(parents=True, exist_ok=True)
    (config / "config.json").write_text(json.dumps({"cliPluginsExtraDirs": [str(cli_plugins())]}))
    return {"DOCKER_CONFIG": str(config), "PATH": f"{cli_folder()}:{os.environ['PATH']}"}
