"""Run the Docker CLI, which handles the merging, interpolation and defaults of Compose files."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from quorate.errors import Failed, Unknown, UsageError

STACK_NAME = re.compile(r"[a-zA-Z0-9](?:[-_]*[a-zA-Z0-9])*")
"""SwarmKit's rule for service names, which start with the stack name."""
LONGEST_NAME = 40
"""Keeps revision names within the 64-character limit for config names."""
PASSING = re.compile(
    r"out of sequence|error during connect|[Cc]annot connect|failed to connect|\bEOF\b"
    r"|connection reset|broken pipe"
    r"|closed network connection|not a swarm manager|not have a leader|lost leader|[Dd]eadline ?[Ee]xceeded"
    r"|code = (Unavailable|Canceled|AlreadyExists)|network with name \S+ already exists"
)
"""Retryable CLI errors, caused by a lost connection, an election or a concurrent writer."""
ENGINE_VARIABLES = ("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH")
NO_ENGINE = "unix:///dev/null"


def check_stack_name(name: str) -> None:
    """Raise UsageError for a name that Swarm would refuse in the middle of a deploy."""
    if len(name) > LONGEST_NAME or not STACK_NAME.fullmatch(name):
        raise UsageError(
            f"invalid stack name {name!r:.80}: it prefixes service names, so it must be at most "
            f"{LONGEST_NAME} letters and digits, optionally separated by - or _. Put the name first: "
            "quorate cluster deploy shop shop.yaml"
        )


def stack_config(files: Sequence[str], variables: Mapping[str, str] | None = None) -> str | None:
    """Return the merged and interpolated YAML, or None if the Docker CLI is too old to print it.

    No engine is needed. Raises UsageError with the CLI's message if a file is invalid.
    """
    for name in files:
        if not Path(name).is_file():
            raise UsageError(
                f"{name!r:.200} is not a file. Specify a Compose file; pipes are not supported because it "
                "is read twice"
            )
    code, printed, complaint = _run(NO_ENGINE, ["config", *_file_options(files)], lambda: None, variables)
    if code == 0:
        return printed
    # A CLI without this subcommand treats the option as one of `docker stack`.
    if "unknown flag: --compose-file" in complaint:
        return None
    raise UsageError(
        f"{', '.join(files):.200} cannot be deployed: {_one_line(complaint)}. Reproduce the error with "
        "`docker stack config --compose-file FILE`"
    )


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
    code, _, complaint = _run(
        docker_host, ["deploy", *_file_options(files), *options, stack], meanwhile, variables
    )
    # Drop the CLI's advice to let it wait for tasks: it would wait forever for one that fails.
    lines = [line for line in complaint.splitlines() if line.strip() and "--detach=false" not in line]
    if code == 0:
        return lines
    kind = Unknown if lines and PASSING.search(lines[-1]) else Failed
    raise kind(f"`docker stack deploy` failed: {_one_line(' '.join(lines[-3:]))}")


def _file_options(files: Sequence[str]) -> list[str]:
    """Quote each filename as a CSV field, because the CLI splits this option at commas."""
    return ['--compose-file="{}"'.format(name.replace('"', '""')) for name in files]


def _run(
    docker_host: str,
    arguments: Sequence[str],
    meanwhile: Callable[[], None],
    variables: Mapping[str, str] | None = None,
) -> tuple[int, str, str]:
    # As in Docker Compose, the shell overrides env files.
    merged = {**(variables or {}), **os.environ}
    environment = {key: value for key, value in merged.items() if key not in ENGINE_VARIABLES}
    with subprocess.Popen(
        ["docker", "--host", docker_host, "stack", *arguments],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        errors="replace",
        env=environment,
    ) as process:
        try:
            while True:
                try:
                    printed, complaint = process.communicate(timeout=1.0)
                except subprocess.TimeoutExpired:
                    meanwhile()
                else:
                    return process.returncode, printed, complaint
        finally:
            process.kill()


def _one_line(text: str) -> str:
    return " ".join(text.split())[-600:].rstrip(".") or "no error message"
