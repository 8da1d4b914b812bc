"""Shell commands that store variables. A user can run several of them in any order."""

from __future__ import annotations

import os
from collections.abc import Sequence

from quorate.operations.app.application import Application


def store_command(application: Application, command: str, *, is_stored: bool) -> str:
    """Prefix `command` with an import of the env files, which the first stored variable replaces."""
    imports = []
    for file in () if is_stored else filter(os.path.isfile, application.dotenv_files):
        path = os.path.relpath(file, application.root)
        imports.append(application.command("variables", "import", path, "--keep-stored"))
    return " && ".join([*imports, command])


def set_command(application: Application, names: Sequence[str], generator: str) -> str:
    """Return a command that gives all of `names` one generated value. Without a generator, it prompts."""
    commands = [application.command("variables", "set", name) for name in names]
    if not generator:
        return " && ".join(commands)
    if len(commands) == 1:
        return f"{generator} | {commands[0]}"
    return " && ".join([f"value=$({generator})", *(f'echo "$value" | {command}' for command in commands)])
