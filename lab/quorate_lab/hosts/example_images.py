"""Build the example images from Debian packages and push them to the lab's registry."""

from __future__ import annotations

import fcntl
import hashlib
import os
from pathlib import Path

from quorate.resources import resource_path
from quorate_lab.hosts.registry import ADDRESS, push_rootfs
from quorate_lab.hosts.subprocesses import run

EXAMPLE_IMAGES = ("web", "all")
RECIPE = resource_path("examples/build-image")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "quorate/example-images"
BUILD_SECONDS = 1800.0
"""The build timeout, which allows for a slow mirror. The larger image normally takes a minute or two."""


def example_rootfs(name: str) -> Path:
    """Return the root filesystem archive of the example image `web` or `all`, building it if not cached.

    Raises Failed if Debian's packages cannot be downloaded.
    """
    archive = CACHE / f"{name}-{hashlib.sha256(RECIPE.read_bytes()).hexdigest()[:12]}.tar"
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / f"{name}.lock").open("w") as lock:  # Parallel test processes share the cache.
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not archive.exists():
            for older in CACHE.glob(f"{name}-*"):
                older.unlink()
            run(["sh", str(RECIPE), name, str(archive)], timeout=BUILD_SECONDS)
    return archive


def push_example_image(docker_host: str, name: str, version: str = "1") -> str:
    """Push the example image `web` or `all` to the lab's registry. Return its name with its digest.

    Each `version` is a distinct image with the same files, and sets the VERSION variable. Raises Failed.
    """
    with example_rootfs(name).open("rb") as rootfs:
        digest = push_rootfs(docker_host, rootfs, name, version, [f"ENV VERSION={version}"])
    return f"{ADDRESS}/{name}@{digest}"
