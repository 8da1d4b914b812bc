"""Read the variables and env files that the Docker CLI sees, and those that Docker Compose would see."""

from __future__ import annotations

import os
import re
from collections import ChainMap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from yaml import Node

from quorate.deploy.read.compose import ENGINE_VARIABLES
from quorate.deploy.read.compose_document import ComposeDocument, entries, items, scalar
from quorate.deploy.read.variables.env_syntax import compose_assignments
from quorate.deploy.read.variables.interpolation import InvalidValue, docker_value
from quorate.errors import UsageError
from quorate.text_files import ENCODING
from quorate.yaml_limits import MAX_BYTES, read_limited, read_text

_REJECTED_LINE = re.compile(
    r"^[^\S\n]*+"  # after any indentation
    r"(?:="  # an empty name
    r"|[^#=\s][^=\n \t]*+[ \t])",  # or a name that a blank follows
    re.MULTILINE,
)
"""The Docker CLI refuses an empty name, and a name with a blank."""


@dataclass(frozen=True)
class EnvFile:
    """A file that a service names in `env_file`."""

    name: str
    text: str = field(repr=False)


@dataclass(frozen=True)
class VariableSources:
    """The variables that each program would substitute.

    `dotenv` names the `.env` file that only Compose reads. `env_files` has the readable entries of
    `env_file`, by their text in the Compose file.
    """

    docker: Mapping[str, str] = field(default_factory=dict, repr=False)
    compose: Mapping[str, str] = field(default_factory=dict, repr=False)
    dotenv: str = ""
    env_files: Mapping[str, EnvFile] = field(default_factory=dict)


def read_sources(
    stack: str, documents: Sequence[ComposeDocument], variables: Mapping[str, str] | None
) -> VariableSources:
    """`variables` are those of `--env-file`, or None without that option.

    Raises UsageError for an `env_file` that the Docker CLI refuses, because its message quotes the line.
    """
    directory = Path(documents[0].name).parent
    given = {**(variables or {}), **os.environ}
    docker = {name: value for name, value in given.items() if name not in ENGINE_VARIABLES}
    dotenv = directory / ".env"
    unread = dotenv_values(dotenv, given) if variables is None else {}
    compose = {"COMPOSE_PROJECT_NAME": stack, **unread, **given}
    env_files = dict(_env_files(documents, directory, docker))
    return VariableSources(docker, compose, str(dotenv) if unread else "", env_files)


def dotenv_values(file: Path, shell: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that Docker Compose can read from a `.env` file, if there is one."""
    values: dict[str, str] = {}
    with suppress(UsageError):
        if os.path.isfile(file):  # noqa: PTH113 - it ignores every error
            check_env_file_size(file)
            text = read_limited(file).decode(ENCODING, errors="surrogateescape")  # Compose accepts any bytes.
            for statement, value in compose_assignments(text, ChainMap(dict(shell), values)):
                if value is not None:
                    values[statement.key] = value
    return values


def check_env_file_size(path: Path) -> None:
    """Raise UsageError if the file exceeds MAX_BYTES. Docker reports a missing one."""
    with suppress(OSError, ValueError):
        if path.stat().st_size > MAX_BYTES:
            raise UsageError(
                f"invalid env_file {str(path)!r:.200}: it exceeds {MAX_BYTES:,} bytes. Move large values to "
                "configs or secrets"
            )


def env_file_entries(service: Node | None) -> list[str]:
    """Return the entries of a service's `env_file`, as they were written."""
    node = entries(service).get("env_file")
    paths = items(node) or [node]  # A list of paths, or a single one.
    return [scalar(path) for path in paths if scalar(path)]


def _env_files(
    documents: Sequence[ComposeDocument], directory: Path, variables: Mapping[str, str]
) -> Iterator[tuple[str, EnvFile]]:
    services = (service for document in documents for service in document.section("services").values())
    written = [entry for service in services for entry in env_file_entries(service)]
    for entry in dict.fromkeys(written):
        try:
            path = directory / docker_value(entry, variables)
        except InvalidValue:
            continue
        # The Docker CLI reports a missing file, and must be the only reader of a pipe.
        if not os.path.isfile(path):  # noqa: PTH113
            continue
        check_env_file_size(path)
        text = read_text(path)
        if rejected := _REJECTED_LINE.search(text):
            line = text.count("\n", 0, rejected.start()) + 1
            raise UsageError(
                f"invalid env_file {str(path)!r:.200}, line {line}: the Docker CLI expects NAME=VALUE "
                "on each line, without `export` or blanks before the =. Correct the line, or pass the "
                "file with --env-file and list its names under `environment`"
            )
        yield entry, EnvFile(str(path), text)
