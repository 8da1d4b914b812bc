"""Makes a lab image whose Docker Engine fails to start."""

from __future__ import annotations

import shutil
from pathlib import Path

from .operator_user import REPOSITORY


def break_engine(image: Path) -> None:
    """Make an image's engine fail to start, and shorten join's wait for it from minutes to seconds."""
    engine, agent = image / "usr/local/sbin/dockerd", image / "opt/quorate/quorate"
    engine.parent.mkdir(parents=True)
    engine.write_text("#!/bin/sh\nsleep 1; exit 1\n")
    engine.chmod(0o755)
    shutil.copytree(REPOSITORY / "infra/quorate", agent, ignore=shutil.ignore_patterns("__pycache__"))
    join = agent / "agent/join/__main__.py"
    shortened = join.read_text().replace("ENGINE_SECONDS = 180.0", "ENGINE_SECONDS = 3.0")
    assert shortened != join.read_text()
    join.write_text(shortened)
