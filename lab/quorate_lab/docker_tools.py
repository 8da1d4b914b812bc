"""Provide the Docker CLI, Compose and buildx on a machine that lacks them, without installing anything."""

from __future__ import annotations

import shutil
from pathlib import Path

from quorate.client.docker_config import config_directory, copy_config
from quorate_lab.hosts.engines import IMAGE_ENGINE, cli_plugins, engine_root
from quorate_lab.hosts.subprocesses import attempt, run


def docker_tools(directory: Path) -> dict[str, str]:
    """Return the variables to add to the environment of the lab in `directory`. Raises Failed."""
    config = directory / "docker"
    cli = directory / "bin/docker"
    if all(attempt(["docker", plugin, "version"]) for plugin in ("compose", "buildx")):
        return {}
    needs_cli = not shutil.which("docker") or "version 20." in run(["docker", "--version"])
    if needs_cli and not cli.is_symlink():
        cli.symlink_to(engine_root(IMAGE_ENGINE) / "usr/bin/docker")
    plugins = str(cli_plugins())
    if config != config_directory():
        shutil.rmtree(config, ignore_errors=True)
    with copy_config(config) as settings:
        settings["cliPluginsExtraDirs"] = [*(settings.get("cliPluginsExtraDirs") or ()), plugins]
    return {"DOCKER_CONFIG": str(config)}
