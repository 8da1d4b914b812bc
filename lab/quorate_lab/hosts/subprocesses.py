"""The lab's shared helper for running a subprocess to completion."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence

from quorate.errors import Failed


def run(argv: Sequence[str], *, stdin: str | None = None, timeout: float = 30) -> str:
    """Runs a program and returns its standard output.

    Raises Failed if it exits with a nonzero code, is not installed, or exceeds `timeout` seconds. The message
    has the command line and, after an exit, the code and the last line of output.
    """
    command = " ".join(argv)
    try:
        result = subprocess.run(
            argv, input=stdin, capture_output=True, text=True, timeout=timeout, check=False
        )
    except FileNotFoundError as error:
        raise Failed(f"`{command}` cannot run: {argv[0]} is not installed") from error
    except subprocess.TimeoutExpired as error:
        raise Failed(f"`{command}` timed out after {timeout:.0f} s") from error
    if result.returncode != 0:
        lines = (result.stderr or result.stdout).strip().splitlines()
        raise Failed(
            f"`{command}` exited with code {result.returncode}: {lines[-1] if lines else 'no output'}"
        )
    return result.stdout


def attempt(argv: Sequence[str], *, stdin: str | None = None, timeout: float = 30) -> bool:
    """Run a program and return whether it succeeded. Use it to remove things that may be gone already."""
    try:
        run(argv, stdin=stdin, timeout=timeout)
    except Failed:
        return False
    return True
