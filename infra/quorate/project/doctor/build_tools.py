"""Check the Docker plugins and the builder that `quorate deploy` uses. Some builds report no version."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from quorate.app.application import find_application
from quorate.app.init.selection import deployed_selection
from quorate.app.init.structure import read_structure
from quorate.errors import QuorateError
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.tools import run_tool

_PLATFORMS = {"x86_64": "linux/amd64", "arm64": "linux/arm64"}


def check_build_tools(root: Path, architecture: str | None) -> Iterator[Check]:
    """Check the tools for the application in `root`. The builder is checked only for a known architecture."""
    yield (
        compose := _check_plugin("compose", "read compose.yaml", "https://docs.docker.com/compose/install/")
    )
    if compose.status is Status.OK:
        try:
            application = find_application(start=root)
            # Variables may be stored instead of on this machine. A release checks their values.
            services = read_structure(deployed_selection(application), application.stack).get("services", {})
        except QuorateError as error:
            fix = "Correct this, unless `quorate variables` supplies the missing value"
            yield Check("application", Status.WARNING, str(error), fix)
        else:
            if not any(service.get("build") for service in services.values()):
                return
    yield (buildx := _check_plugin("buildx", "build images", "https://github.com/docker/buildx#installing"))
    if buildx.status is Status.OK and architecture:
        yield _check_builder(_PLATFORMS[architecture])


def _check_plugin(plugin: str, purpose: str, url: str) -> Check:
    succeeded, output = run_tool(["docker", plugin, "version"])
    if succeeded:
        return Check(f"docker {plugin}", Status.OK, f"{output:.80}")
    return Check(
        f"docker {plugin}", Status.FAILED, f"not installed; needed to {purpose}", f"Install it: {url}"
    )


def _check_builder(platform: str) -> Check:
    succeeded, output = run_tool(["docker", "buildx", "inspect"])
    if not succeeded or "Error:" in output:
        message = f"not available: {output.rpartition('Error: ')[2]:.200}"
        return Check("builder", Status.FAILED, message, "Start Docker, or run `docker buildx use BUILDER`")
    if platform in output:
        return Check("builder", Status.OK, f"builds for {platform}")
    if "linux/" not in output:
        return Check("builder", Status.SKIPPED, "not started yet", "Run `docker buildx inspect --bootstrap`")
    # A Dockerfile that cross-compiles needs no emulation.
    fix = "Set up emulation: https://docs.docker.com/build/building/multi-platform/"
    return Check("builder", Status.WARNING, f"cannot execute RUN steps for the nodes' {platform}", fix)
