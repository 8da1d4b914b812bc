"""The lab's shared helper for running a subprocess to completion."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence

from quorate.errors import Failed


def run(argv: Sequence[str], *, stdin: str | None = None, timeout: float = 30) -> str:
    """Runs a program and returns its standard output.

    Raises Failed with the command line, the exit code and the last line that the program printed when it ends
    with another code than 0, is not installed, or takes more than `timeout` seconds.
    """
    words = " ".join(argv)
    try:
        done = subprocess.run(argv, input=stdin, capture_output=True, text=True, timeout=timeout, check=False)
    except FileNotFoundError as error:
        raise Failed(f"`{words}` cannot run: {argv[0]} is not installed") from error
    except subprocess.TimeoutExpired as error:
        raise Failed(f"`{words}` timed out after {timeout:.0f} s") from error
    if done.returncode != 0:
        lines = (done.stderr or done.stdout).strip().splitlines()
        raise Failed(f"`{words}` exited with code {done.returncode}: {lines[-1] if lines else 'no output'}")
    return done.stdout


def attempt(argv: Sequence[str], *, stdin: str | None = None, timeout: float = 30) -> bool:
    """Says whether the program ran and ended with 0; for commands about things that may be gone already."""
    try:
        run(argv, stdin=stdin, timeout=timeout)
    except Failed:
        return False
    return True
