"""Read and write env files with Docker Compose's syntax, and give Compose another `.env`."""

from __future__ import annotations

import os
import re
from collections import ChainMap
from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from quorate.app.compose.view import View
from quorate.app.variables.names import references
from quorate.deploy.read.env_files import read_env_text
from quorate.deploy.read.variables.env_syntax import Statement, compose_assignments, statements
from quorate.errors import UsageError

DOTENV = ".env"
_LONE_RETURN = re.compile(r"\r(?!\n|$)")
_UNQUOTED_PEM = re.compile(
    r"= *-----BEGIN [A-Z ]+-----\r?\n"  # a value that starts with a PEM header
    r"[\w+/=\r\n]*+"  # and its lines of Base64
)
"""Its last line of Base64 would be taken for a name, and printed."""


def read_dotenv(file: Path, shell: Mapping[str, str], *, strict: bool = False) -> dict[str, str]:
    """Return the values that Docker Compose reads from a file. Raises UsageError, which quotes none.

    With `strict`, a reference to an unset variable is an error: it is usually a $ in a password. The file's
    own definitions then take precedence over the shell.
    """
    values: dict[str, str] = {}
    text = read_env_text(str(file), "env file")
    if strict and _LONE_RETURN.search(text):
        raise UsageError(
            f"invalid env file {str(file)!r:.200}: a line ends with a carriage return alone, which Docker "
            "Compose reads as part of the value. Save the file with line feeds"
        )
    known = ChainMap(values, dict(shell)) if strict else ChainMap(dict(shell), values)
    for statement, value in compose_assignments(text, known):
        if value is None or (strict and _has_unset_reference(statement, known)):
            raise UsageError(
                f"invalid env file {str(file)!r:.200}, line {statement.line}: expected NAME=VALUE, with "
                "matching quotes and no unset variable. Put a value that contains $ in single quotes"
            )
        values[statement.key] = value
    return values


def has_joined_lines(file: Path) -> bool:
    """Return whether a line ends with a carriage return alone, so that Compose misses the next ones."""
    with suppress(UsageError):
        return os.path.isfile(file) and bool(_LONE_RETURN.search(read_env_text(str(file))))  # noqa: PTH113
    return False


def shell_dependencies(
    file: Path, values: Mapping[str, str], shell: Mapping[str, str]
) -> dict[str, list[str]]:
    """Return the shell's names that each of a file's `values` refers to."""
    dependencies: dict[str, set[str]] = {}
    defined_in_file: set[str] = set()
    for statement in statements(read_env_text(str(file))):
        if statement.key in values:
            # An earlier line of the file takes precedence over the shell.
            undefined = _referenced_names(statement) - defined_in_file
            from_shell = {name for name in undefined if name in shell}
            dependencies.setdefault(statement.key, set()).update(from_shell)
            defined_in_file.add(statement.key)
    return {key: sorted(names) for key, names in dependencies.items() if names}


def local_values(files: Iterable[Path]) -> dict[str, str]:
    """Return the variables of env files. Skip invalid lines, which Compose reports if it reads them."""
    values: dict[str, str] = {}
    for file in filter(os.path.isfile, files):
        with suppress(UsageError):
            text = _UNQUOTED_PEM.sub("=\n", read_env_text(str(file)))
            for statement, value in compose_assignments(text, values):
                if value is not None:
                    values[statement.key] = value
    return values


def view_with_dotenv(
    root: Path, values: Mapping[str, str], folder: Path, others: Iterable[Path] = ()
) -> Path:
    """Return a directory in `folder` that looks like `root`, with these values in `.env` and `others`."""
    text = "".join(f"{name}={_quoted(value)}\n" for name, value in values.items())
    view = View(folder)
    view.create(dict.fromkeys((root / DOTENV, *others), text))
    return view.path(root)


def _referenced_names(statement: Statement) -> set[str]:
    if statement.quote == "'":
        return set()
    if not statement.separator:  # A name alone is passed through.
        return {statement.key}
    if statement.quote:
        without_escapes = re.sub(r"\\.", "", statement.text)
        return references(without_escapes)
    value, _, _comment = statement.text.partition(" #")
    return references(value)


def _has_unset_reference(statement: Statement, known: Mapping[str, str]) -> bool:
    unset: list[str] = []
    statement.compose_value(known, lambda name, _braced: unset.append(name))
    return bool(unset)


def _quoted(value: str) -> str:
    """Use the plainest form, because an application that mounts the file has a parser of its own."""
    if re.fullmatch(r"[\w@%+=:,./-]*", value, re.ASCII):  # No character needs quotes.
        return value
    if not re.search(r"['\\\r\n]", value):  # It has no single quote, backslash or line break.
        return f"'{value}'"
    # Put a backslash before each backslash, double quote and dollar sign.
    escaped = re.sub(r'([\\"$])', r"\\\1", value)
    escaped = escaped.replace("\n", r"\n").replace("\r", r"\r")
    return f'"{escaped}"'
