"""Write launchers for the lab's Pulumi provider and Session Manager plugin.

They have the names of the real programs, so they must not be entry points of the package. They are kept in
the lab's state directory: only `quorate lab env` puts them on PATH, and `quorate lab down` removes them.
"""

from __future__ import annotations

import shlex
import sys
import uuid
from pathlib import Path

from quorate_lab.checkout import LAB_PACKAGE

PYTHON_ARGUMENTS = {
    "pulumi-resource-aws": ("-P", "-m", "quorate_lab.provider.plugin"),
    "session-manager-plugin": ("-I", "-S", str(LAB_PACKAGE / "session_plugin.py")),
}


def write_plugins(directory: Path) -> Path:
    """Write the lab's plugin launcher scripts to `directory`, and return it. Safe while one is running."""
    directory.mkdir(exist_ok=True)
    for name, arguments in PYTHON_ARGUMENTS.items():
        script = f'#!/bin/sh\nexec {shlex.join([sys.executable, *arguments])} "$@"\n'
        launcher = directory / name
        if not launcher.exists() or launcher.read_text() != script:
            draft = directory / f".{uuid.uuid4().hex}"
            draft.write_text(script)
            draft.chmod(0o755)
            draft.replace(launcher)
    return directory
