"""Provide the programs that a node has besides its engine: static BusyBox, runc, tini and the Docker CLI.

Their packages conflict with Docker's own and with ordinary BusyBox. So they are unpacked into the cache,
and each host mounts them over the machine's /usr/bin.
"""

from __future__ import annotations

import platform
import shutil
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.debian_packages import cached, extract
from quorate_lab.hosts.engines import CACHE, IMAGE_ENGINE, SUITES, engine_root
from quorate_lab.hosts.subprocesses import run

DIRECTORY = CACHE / f"{IMAGE_ENGINE}-programs"
_RUNC_GLIBC = (2, 38)
"""The C library that the node image's runc needs. An older machine gets Debian 12's programs."""


def node_programs() -> Path:
    """Return the directory with these programs, downloading them on first use. Raises Failed."""
    return cached(DIRECTORY, _unpack)


def static_busybox() -> Path:
    """Return the BusyBox that hosts see, which is the machine's own if the download fails."""
    try:
        return node_programs() / "busybox"
    except Failed:
        return Path(shutil.which("busybox") or "/bin/busybox")


def _unpack(work: Path) -> Path:
    root = extract(_suite(), ["busybox-static", "runc", "tini"], work)
    sources = {
        "busybox": next(root.glob("**/bin/busybox")),
        "runc": root / "usr/sbin/runc",
        "docker-init": root / "usr/bin/tini-static",
        "docker": engine_root(IMAGE_ENGINE) / "usr/bin/docker",
    }
    programs = work / "programs"
    programs.mkdir()
    programs.chmod(0o755)  # This becomes the mode of a host's /usr/bin.
    for name, source in sources.items():
        shutil.copy(source, programs / name)
    run([str(programs / "runc"), "--version"])
    return programs


def _suite() -> str:
    _, version = platform.libc_ver()
    glibc = tuple(int(part) for part in version.split(".") if part.isdigit())
    return SUITES[IMAGE_ENGINE] if glibc >= _RUNC_GLIBC else "bookworm"
