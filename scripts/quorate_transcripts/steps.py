"""The steps of a scenario. All of them are commands for one shell, so variables and `cd` carry over."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

SUMMARY = "summary"
"""The README's transcript, which shows only the result of each command."""


@dataclass(frozen=True)
class Run:
    """Run a command that the reader does not see. It must succeed."""

    command: str


@dataclass(frozen=True)
class Wait:
    """Repeat a command that the reader does not see, until it succeeds."""

    command: str


@dataclass(frozen=True)
class Show:
    """Run a command, and append it and its output to a transcript.

    Attributes:
        transcript: The name in the page's marker.
        command: The command, exactly as the page shows it.
        code: The exit code that it must return.
        omit: A regular expression. Each run of lines that contain a match is replaced with `...`.
        prefix: Hidden text before the command, such as `timeout 10`.
        summary: A regular expression. The transcript SUMMARY also shows the command, with the matching lines.
        terminal: Whether to record what stays on a terminal. The command then runs in a subshell.
    """

    transcript: str
    command: str
    code: int = 0
    omit: str | None = None
    prefix: str = ""
    summary: str | None = None
    terminal: bool = False


Step = Run | Wait | Show
Scenario = Sequence[Step]
