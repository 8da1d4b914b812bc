"""Let lab hosts run the Docker Engine version of another Debian release.

The packages are unpacked into a cache, and nothing is installed. The engines use this machine's iptables.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from functools import partial
from pathlib import Path
from shlex import quote

from quorate.contract.engines import engine_release
from quorate.errors import Failed, UsageError
from quorate_lab.hosts import debian_packages
from quorate_lab.hosts.debian_packages import cached, extract
from quorate_lab.hosts.subprocesses import run

SUITES = {"20.10": "bookworm", "26.1": "trixie", "28.5": "forky"}
"""The Debian release that packages each engine, oldest first."""
IMAGE_ENGINE = "26.1"
"""The engine of the default node image."""
ENGINE_VARIABLE = "QUORATE_LAB_ENGINE"
SOURCE = debian_packages.SOURCE
CACHE_HOME = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").resolve()
CACHE = (CACHE_HOME / "quorate/engines").resolve()


def requested_engine() -> str | None:
    """Return the Docker Engine version that the environment selects, or None if it selects none."""
    version = os.environ.get(ENGINE_VARIABLE) or None
    if version is not None and version not in SUITES:
        raise UsageError(f"invalid {ENGINE_VARIABLE} {version!r:.40}: expected one of {', '.join(SUITES)}")
    return version


def engine_note(versions: Iterable[str]) -> str | None:
    """Return a message if a host's Docker Engine version differs from that of the default node image."""
    releases = {".".join(map(str, engine_release(version)[:2])) for version in versions}
    others = sorted(releases - {"", IMAGE_ENGINE})
    if not others:
        return None
    return (
        f"hosts run Docker Engine {' and '.join(others)}, but the default node image has {IMAGE_ENGINE}. "
        f"To match it, start a new lab with {ENGINE_VARIABLE}={IMAGE_ENGINE}"
    )


def install_engine(image: Path, version: str) -> None:
    """Make lab hosts that launch from the AMI directory `image` run this Docker Engine version."""
    root = quote(str(engine_root(version)))
    program = image / "usr/local/sbin/dockerd"
    program.parent.mkdir(parents=True, exist_ok=True)
    path = f"{root}/usr/sbin:{root}/usr/bin"
    program.write_text(f'#!/bin/sh\nPATH={path}:$PATH\nexec {root}/usr/sbin/dockerd "$@"\n')
    program.chmod(0o755)


def engine_root(version: str) -> Path:
    """Return the directory with an engine, its containerd and its CLI, downloading them on first use.

    Raises:
        Failed: apt does not serve this version, or it cannot run on this machine.
    """
    if version not in SUITES:
        raise UsageError(f"invalid engine {version!r:.40}: expected one of {', '.join(SUITES)}")
    return cached(CACHE / version, partial(_unpack, version))


def cli_plugins() -> Path:
    """Return a directory with Debian's Compose and buildx plugins, downloading them on first use."""
    unpack = partial(extract, SUITES[IMAGE_ENGINE], ["docker-compose", "docker-buildx"])
    return cached(CACHE / f"{IMAGE_ENGINE}-plugins", unpack) / "usr/libexec/docker/cli-plugins"


def _unpack(version: str, work: Path) -> Path:
    suite = SUITES[version]
    if suite == "bookworm":
        root = extract(suite, ["docker.io", "containerd", "libdevmapper1.02.1"], work)
        _use_unpacked_libraries(root)
    else:
        root = extract(suite, ["docker.io", "containerd", "docker-cli"], work)
    found = run(["env", f"PATH={root}/usr/sbin:{root}/usr/bin", "dockerd", "--version"])
    if f"version {version}." not in found:
        raise Failed(f"Debian {suite} no longer has Docker Engine {version}. It has: {found.strip()}")
    return root


def _use_unpacked_libraries(root: Path) -> None:
    """Let dockerd find libdevmapper, which Engine 20.10 links and a minimal system lacks."""
    libraries = next(root.glob("**/libdevmapper.so.*")).parent.relative_to(root)
    launcher = root / "usr/sbin/dockerd"
    launcher.rename(root / libraries / "dockerd")
    launcher.write_text(
        f'#!/bin/sh\nexport LD_LIBRARY_PATH="${{0%/*}}/../../{libraries}"\n'
        'exec "$LD_LIBRARY_PATH/dockerd" "$@"\n'
    )
    launcher.chmod(0o755)
