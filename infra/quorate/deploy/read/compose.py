"""Run the Docker CLI, which handles the merging, interpolation and defaults of Compose files."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import IO

from quorate.deploy.read.compose_document import read_document
from quorate.deploy.read.compose_edits import edited_texts
from quorate.deploy.stack_names import LONGEST_NAME, STACK_NAME
from quorate.errors import Explanation, Failed, Unknown, UsageError
from quorate.yaml_limits import read_limited

PASSING = re.compile(
    r"out of sequence|error during connect|[Cc]annot connect|failed to connect|\bEOF\b"
    r"|connection reset|broken pipe"
    r"|closed network connection|not a swarm manager|not have a leader|lost leader|[Dd]eadline ?[Ee]xceeded"
    r"|code = (Unavailable|Canceled|AlreadyExists)|network with name \S+ already exists"
)
"""Retryable CLI errors, caused by a lost connection, an election or a concurrent writer."""
ENGINE_VARIABLES = ("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH")
HIDDEN = "\0"
"""As a variable's value, it hides the shell's variable of that name from the CLI."""
NO_ENGINE = "unix:///dev/null"
REPRODUCE = "Reproduce the error with `docker stack config --compose-file FILE`"
_MAX_ERROR_CHARACTERS = 600
_QUOTED_VALUE = re.compile(
    r"(invalid interpolation format for .*?)"  # the part of the message to keep
    r': "(?!required variable )'  # the opening quote, unless the text names a missing variable
    r'(?:\\.|[^"\\])*+"'  # the value, with backslash escapes, and the closing quote
)
"""The CLI quotes a value with a stray $, which is often a password."""
_REQUIRED = re.compile(r'invalid interpolation format for (\S+): "(required variable .*)"; you may need.*')
"""The CLI also advises to escape the $ of a required variable, which would only hide the error."""


def check_stack_name(name: str) -> None:
    """Raise UsageError for a name that Swarm would refuse in the middle of a deploy."""
    if len(name) > LONGEST_NAME or not STACK_NAME.fullmatch(name):
        raise UsageError(
            f"invalid stack name {name!r:.80}: it prefixes service names, so it must be at most "
            f"{LONGEST_NAME} letters and digits, optionally separated by - or _. Put the name first: "
            "quorate cluster deploy shop shop.yaml"
        )


def check_files(files: Sequence[str]) -> None:
    """Raise UsageError unless each file is a regular file within the size limit."""
    for name in files:
        if not Path(name).is_file():
            raise UsageError(
                f"{name!r:.200} is not a file. Specify a Compose file; pipes are not supported because it "
                "is read twice"
            )
        read_limited(name)  # It raises if the file is unreadable or too large.


def stack_config(files: Sequence[str], variables: Mapping[str, str] | None = None) -> str | None:
    """Return the merged and interpolated YAML, or None if the Docker CLI is too old to print it.

    No engine is needed. Raises UsageError with the CLI's message if a file is invalid.
    """
    check_files(files)
    with _cli_input(files) as source:
        code, stdout, stderr = _run(
            NO_ENGINE, ["config"], source, meanwhile=lambda: None, variables=variables
        )
    if code == 0:
        return stdout
    # A CLI without this subcommand treats the option as one of `docker stack`.
    if "unknown flag: --compose-file" in stderr:
        return None
    advice = REPRODUCE
    if required := _REQUIRED.search(stderr):
        stderr = f"{required[1]}: {required[2]}"
        advice = "Export the variable, or pass --env-file"
    elif source.stdin:  # The CLI has read edited copies, so the files would not reproduce the error.
        advice = "Correct the file, or remove settings that `docker stack deploy` does not support"
    raise UsageError(Explanation(f"{', '.join(files):.200} cannot be deployed: {_one_line(stderr)}", advice))


def stack_deploy(
    docker_host: str,
    stack: str,
    files: Sequence[str],
    options: Sequence[str],
    meanwhile: Callable[[], None],
    *,
    variables: Mapping[str, str] | None = None,
) -> list[str]:
    """Run `docker stack deploy`, calling `meanwhile` every second, and return the CLI's warnings.

    Raises Unknown for a retryable error, otherwise Failed.
    """
    with _cli_input(files) as source:
        code, _, stderr = _run(docker_host, ["deploy", *options, stack], source, meanwhile, variables)
    # Drop the CLI's advice to let it wait for tasks: it would wait forever for one that fails.
    lines = [line for line in stderr.splitlines() if line.strip() and "--detach=false" not in line]
    if code == 0:
        return lines
    last_lines = " ".join(lines[-3:])
    message = f"`docker stack deploy` failed: {_one_line(last_lines)}"
    if lines and PASSING.search(lines[-1]):
        raise Unknown(message)
    raise Failed(message)


@dataclass(frozen=True)
class _Input:
    """The files that the CLI reads, of which `-` is `stdin`, and its working directory."""

    names: Sequence[str]
    stdin: IO[bytes] | None = None
    directory: Path | None = None


@contextmanager
def _cli_input(files: Sequence[str]) -> Iterator[_Input]:
    """Yield the files themselves, or private copies if they need edits."""
    texts = edited_texts([read_document(name) for name in files])
    if texts is None:
        yield _Input(files)
        return
    with TemporaryDirectory(prefix="quorate-") as folder:
        copies = [Path(folder, f"{number}-{Path(name).name:.50}") for number, name in enumerate(files)]
        for copy, text in zip(copies, texts, strict=True):
            copy.write_bytes(text.encode())
        # Paths in all files are relative to the first one, or to the working directory if that one is `-`.
        with copies[0].open("rb") as first:
            yield _Input(["-", *map(str, copies[1:])], stdin=first, directory=Path(files[0]).parent)


def _file_options(files: Sequence[str]) -> list[str]:
    """Quote each filename as a CSV field, because the CLI splits this option at commas."""
    escaped = (name.replace('"', '""') for name in files)
    return [f'--compose-file="{name}"' for name in escaped]


def _run(
    docker_host: str,
    arguments: Sequence[str],
    source: _Input,
    meanwhile: Callable[[], None],
    variables: Mapping[str, str] | None = None,
) -> tuple[int, str, str]:
    given = {key: _passed_as_utf8(value) for key, value in (variables or {}).items()}
    merged = {**given, **os.environ}  # As in Docker Compose, the shell overrides env files.
    hidden = {*ENGINE_VARIABLES, *(key for key, value in given.items() if value == HIDDEN)}
    environment = {key: value for key, value in merged.items() if key not in hidden}
    # The CLI may run in another directory, where relative paths would mean something else.
    if source.directory and environment.get("DOCKER_CONFIG"):
        environment["DOCKER_CONFIG"] = str(Path(environment["DOCKER_CONFIG"]).absolute())
    docker = shutil.which("docker")
    program = str(Path(docker).absolute()) if docker else "docker"
    subcommand, *options = arguments
    with subprocess.Popen(
        [program, "--host", docker_host, "stack", subcommand, *_file_options(source.names), *options],
        cwd=source.directory,
        stdin=source.stdin or subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        encoding="utf-8",
        errors="replace",
        env=environment,
    ) as process:
        try:
            while True:
                try:
                    stdout, stderr = process.communicate(timeout=1.0)
                except subprocess.TimeoutExpired:
                    meanwhile()
                else:
                    return process.returncode, stdout, stderr
        finally:
            process.kill()


def _passed_as_utf8(value: str) -> str:
    """Return the string that reaches the CLI as UTF-8, which it expects whatever the locale.

    `subprocess` encodes the environment with `os.fsencode`, which depends on the locale. Applying its inverse
    first preserves the bytes.
    """
    utf8 = value.encode("utf-8", errors="surrogateescape")
    return os.fsdecode(utf8)


def _one_line(text: str) -> str:
    without_values = _QUOTED_VALUE.sub(r"\1", text)
    line = " ".join(without_values.split())
    return line[-_MAX_ERROR_CHARACTERS:].rstrip(".") or "no error message"
