"""Let lab hosts run the Docker Engine version of another Debian release.

The packages are downloaded with this machine's apt configuration and unpacked into a cache. Nothing is
installed. The engines use this machine's runc and iptables.
"""

from __future__ import annotations

import fcntl
import os
import tempfile
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path
from shlex import quote

from quorate.contract.engines import engine_release
from quorate.errors import Failed, UsageError
from quorate_lab.hosts.subprocesses import run

SUITES = {"20.10": "bookworm", "26.1": "trixie", "28.5": "forky"}
"""The Debian release that packages each engine, oldest first."""
IMAGE_ENGINE = "26.1"
"""The engine of the default node image."""
ENGINE_VARIABLE = "QUORATE_LAB_ENGINE"
SOURCE = "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian"
CACHE_HOME = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache").resolve()
CACHE = (CACHE_HOME / "quorate/engines").resolve()


def requested_engine() -> str | None:
    """Return the Docker Engine version that the environment selects, or None for this machine's own."""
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
    return _cached(version, partial(_unpack, version))


def cli_plugins() -> Path:
    """Return a directory with Debian's Compose and buildx plugins, downloading them on first use."""
    unpack = partial(_extract, SUITES[IMAGE_ENGINE], ["docker-compose", "docker-buildx"])
    return _cached(f"{IMAGE_ENGINE}-plugins", unpack) / "usr/libexec/docker/cli-plugins"


def _cached(name: str, unpack: Callable[[Path], Path]) -> Path:
    root = CACHE / name
    if root.exists():
        return root
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.exists():
            with tempfile.TemporaryDirectory(dir=CACHE) as work:
                unpack(Path(work)).rename(root)
    return root


def _unpack(version: str, work: Path) -> Path:
    suite = SUITES[version]
    packages = ["docker.io", "containerd", *([] if suite == "bookworm" else ["docker-cli"])]
    root = _extract(suite, packages, work)
    found = run(["env", f"PATH={root}/usr/sbin:{root}/usr/bin", "dockerd", "--version"])
    if f"version {version}." not in found:
        raise Failed(f"Debian {suite} no longer has Docker Engine {version}. It has: {found.strip()}")
    return root


def _extract(suite: str, packages: list[str], work: Path) -> Path:
    root = work / "root"
    for package in _download(suite, packages, work):
        run(["dpkg-deb", "--extract", str(package), str(root)], timeout=600)
    return root


def _download(suite: str, packages: list[str], work: Path) -> list[Path]:
    """Download Debian packages into `work`, with separate apt lists so the machine's do not change."""
    (work / "lists/partial").mkdir(parents=True)
    (work / "sources.list").write_text(f"{SOURCE} {suite} main\n")
    options = {
        "Dir::Etc::SourceList": work / "sources.list",
        "Dir::Etc::SourceParts": "-",
        "Dir::State::Lists": work / "lists",
        "Dir::Cache": work,
        "Acquire::Languages": "none",
    }
    apt = ["env", "-C", str(work), "apt-get", "-qq", *(f"-o{key}={value}" for key, value in options.items())]
    run([*apt, "update", "--error-on=any"], timeout=600)
    run([*apt, "download", *(f"{package}/{suite}" for package in packages)], timeout=600)
    return sorted(work.glob("*.deb"))
