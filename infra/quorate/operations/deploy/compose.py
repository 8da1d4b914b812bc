"""Runs the docker CLI, which alone reads compose files: merging, variables and defaults are its own."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Callable, Sequence
from pathlib import Path

from quorate.errors import Failed, Unknown, UsageError

STACK_NAME = re.compile(r"[a-zA-Z0-9](?:[-_]*[a-zA-Z0-9])*")
"""SwarmKit's rule for the name of a service, which begins with that of its stack."""
LONGEST_NAME = 40
"""Leaves room for a revision's name within the 64 characters of a config's."""
PASSING = re.compile(
    r"out of sequence|error during connect|[Cc]annot connect|failed to connect|\bEOF\b"
    r"|connection reset|broken pipe"
    r"|closed network connection|not a swarm manager|not have a leader|lost leader|[Dd]eadline ?[Ee]xceeded"
    r"|code = (Unavailable|Canceled|AlreadyExists)|network with name \S+ already exists"
)
"""Complaints of the CLI about a lost connection, an election or another writer: a second run may succeed."""
ENGINE_VARIABLES = ("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH")
NO_ENGINE = "unix:///dev/null"


def check_stack_name(name: str) -> None:
    """Raises UsageError for a name that Swarm would refuse in the middle of a deploy."""
    if len(name) > LONGEST_NAME or not STACK_NAME.fullmatch(name):
        raise UsageError(
            f"invalid stack name {name!r:.80}: it prefixes service names, so it must be at most "
            f"{LONGEST_NAME} letters and digits, optionally separated by - or _. Put the name first: "
            "quorate cluster deploy shop shop.yaml"
        )


def stack_config(files: Sequence[str]) -> str | None:
    """Returns the files as one YAML document, with variables filled in; None if this CLI cannot print it.

    Asks no engine. Raises UsageError with the CLI's words for a file that it refuses.
    """
    for name in files:
        if not Path(name).is_file():
            raise UsageError(
                f"{name!r:.200} is not a file. Specify a Compose file; pipes are not supported because it "
                "is read twice"
            )
    code, printed, complaint = _run(NO_ENGINE, ["config", *_file_options(files)], lambda: None)
    if code == 0:
        return printed
    # A CLI without the verb takes its option for one of `docker stack`.
    if "unknown flag: --compose-file" in complaint:
        return None
    raise UsageError(
        f"{', '.join(files):.200} cannot be deployed: {_one_line(complaint)}. Reproduce the error with "
        "`docker stack config --compose-file FILE`"
    )


def stack_deploy(
    docker_host: str, stack: str, files: Sequence[str], options: Sequence[str], meanwhile: Callable[[], None]
) -> list[str]:
    """Runs `docker stack deploy` at an engine, calls `meanwhile` each second, and returns the CLI's warnings.

    Raises Unknown where a second run may succeed, else Failed. Some services may be written by then.
    """
    code, _, complaint = _run(docker_host, ["deploy", *_file_options(files), *options, stack], meanwhile)
    # The CLI advises to let it wait for the tasks, which it would do for ever where one fails.
    lines = [line for line in complaint.splitlines() if line.strip() and "--detach=false" not in line]
    if code == 0:
        return lines
    kind = Unknown if lines and PASSING.search(lines[-1]) else Failed
    raise kind(f"`docker stack deploy` failed: {_one_line(' '.join(lines[-3:]))}")


def _file_options(files: Sequence[str]) -> list[str]:
    """Quotes each name as a field of CSV: the CLI splits this option at commas."""
    return ['--compose-file="{}"'.format(name.replace('"', '""')) for name in files]


def _run(docker_host: str, words: Sequence[str], meanwhile: Callable[[], None]) -> tuple[int, str, str]:
    environment = {key: value for key, value in os.environ.items() if key not in ENGINE_VARIABLES}
    with subprocess.Popen(
        ["docker", "--host", docker_host, "stack", *words],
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
