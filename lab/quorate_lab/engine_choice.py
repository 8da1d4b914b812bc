"""Choose and download the Docker Engine of a lab's hosts."""

from __future__ import annotations

import shutil

from quorate.errors import Failed
from quorate_lab.hosts.engines import IMAGE_ENGINE, engine_root, requested_engine
from quorate_lab.hosts.node_programs import node_programs
from quorate_lab.progress_listener import ProgressListener, step


def choose_engine(progress: ProgressListener) -> str | None:
    """Return the requested engine's version, else the node image's, or None to use the machine's own.

    Raises Failed if the requested engine cannot be downloaded, or if there is none to use.
    """
    requested = requested_engine()
    version = requested or IMAGE_ENGINE
    with step(progress, f"Docker Engine {version}"):
        if requested:
            engine_root(requested)
        try:
            node_programs()
            engine_root(version)
            return version
        except Failed as error:
            failure = error
            progress.tell("download failed")
    if not shutil.which("dockerd"):
        raise Failed(
            f"cannot download Docker Engine {version} and its tools, and this machine has no dockerd: "
            f"{failure}. Fix that or install Docker Engine, then run this again"
        )
    own = "runc and BusyBox" if requested else "Docker Engine and BusyBox"
    progress.note(f"hosts use this machine's {own}: {failure}. Probes need the package busybox-static")
    return requested
