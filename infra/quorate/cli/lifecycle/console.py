"""The terminal as the console of `quorate up` and `quorate down`."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterable, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Any

from quorate.cli.command import printable
from quorate.cli.confirmation import confirm
from quorate.cli.cost import print_costs
from quorate.cli.doctor import print_check
from quorate.cli.output import print_event
from quorate.cli.progress import live_steps
from quorate.cli.terminal import BOLD, GREEN, is_interactive, paint, paint_label
from quorate.project.doctor.check import Check


def say(text: str) -> None:
    sys.stdout.flush()
    print(paint_label(printable(text), sys.stderr), file=sys.stderr, flush=True)


@dataclass(frozen=True)
class TerminalConsole:
    """A `Console` that follows --yes and --json. Progress goes to standard error."""

    arguments: argparse.Namespace

    def confirm(self, question: str, answer: str = "", outcome: str = "Nothing was changed") -> None:
        confirm(self.arguments, question, answer, outcome)

    def show(self, text: str) -> None:
        print(text)

    def show_success(self, text: str) -> None:
        print(paint(text, GREEN, sys.stdout))

    def show_list(self, heading: str, lines: Iterable[str]) -> None:
        if indented := [f"  {printable(line)}" for line in lines]:
            print(paint(heading, BOLD, sys.stdout), *indented, sep="\n", flush=True)

    def show_check(self, check: Check) -> None:
        print_check(check)

    def show_costs(self, costs: Mapping[str, Mapping[str, Any]], region: str) -> None:
        print_costs(costs, region)

    def say(self, text: str) -> None:
        say(text)

    def event(self, subject: str, message: str) -> None:
        print_event(subject, message)

    def begin_step(self, number: int, total: int, name: str) -> None:
        if is_interactive(as_json=self.arguments.json):
            print(paint(printable(f"[{number}/{total}] {name}"), BOLD, sys.stdout), flush=True)

    def waiting(self, name: str) -> AbstractContextManager[object]:
        return live_steps(name, as_json=self.arguments.json)
