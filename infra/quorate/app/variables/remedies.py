"""Shell commands that store variables. A user can run several of them in any order."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence

from quorate.app.application import Application
from quorate.app.variables.sample_secrets import holds_secret

DATABASE_NAME = re.compile(r"DB|DATABASE|DATASOURCE|SQL|^PG(?!ADMIN)|POSTGRES|MONGO", re.IGNORECASE)
OLD_KEY_ADVICE = "Data that you import or restore needs its old key: to keep the value, pass --allow {code}"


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


def repeats_of(variable: str, values: Mapping[str, str]) -> list[str]:
    """Return the other variables that may hold the database password in `variable`."""
    return [
        name
        for name, value in values.items()
        if name != variable
        and value == values.get(variable)
        and holds_secret(name, value)
        and DATABASE_NAME.search(name)
    ]
