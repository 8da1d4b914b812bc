"""`quorum-layout completion`: print a shell completion script for the standalone planner."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli import completion
from quorate.cli.command import Parser
from quorate.cli.planner.packages import require_package


def parser() -> Parser:
    return completion.parser("quorum-layout")


def run(given: Sequence[str]) -> int:
    shell = parser().parse_args(given).shell
    require_package("shtab", "shell completion")
    return completion.print_script("quorate.cli.quorum_layout", shell)
