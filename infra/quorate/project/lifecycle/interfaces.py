"""What the caller of `up` and `down` provides: a console, and Quorate's other commands."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import Any, Protocol

from quorate.client.request_table import RequestTable
from quorate.project.doctor.check import Check
from quorate.pulumi_project import Project, Stack


class Console(Protocol):
    """Reports results and progress to the user, and asks for consent."""

    def confirm(self, question: str, answer: str = "", outcome: str = "Nothing was changed") -> None:
        """Raise Failed with `outcome` unless the user agrees, by typing `answer` if there is one."""

    def show(self, text: str) -> None:
        """Show a line of the result."""

    def show_success(self, text: str) -> None: ...

    def show_list(self, heading: str, lines: Iterable[str]) -> None:
        """Show nothing if there are no lines."""

    def show_check(self, check: Check) -> None: ...

    def show_costs(self, costs: Mapping[str, Mapping[str, Any]], region: str) -> None:
        """Itemize each cluster's estimate."""

    def say(self, text: str) -> None:
        """Report a warning, a note, or a command that is about to run."""

    def event(self, subject: str, message: str) -> None:
        """Report progress, with the current time."""

    def begin_step(self, number: int, total: int, name: str) -> None:
        """Announce a step that may write to the terminal itself, or ask a question."""

    def waiting(self, name: str) -> AbstractContextManager[object]:
        """Show that a step is running, during which only events are reported."""


class Commands(Protocol):
    """The other commands that run as steps. Each shows its own output."""

    def doctor(self, project: Project, stack: Stack) -> Iterable[Check]:
        """Return the checks instead of showing them."""

    def build_image(self, role: str, stack: Stack, prefix: str) -> None: ...

    def wait_for_nodes(self, table: RequestTable, timeout: float) -> None:
        """Return once `quorate cluster status` finds healthy managers and full groups. Raises Failed."""

    def deploy(self, allowed: Sequence[str], timeout: float) -> dict[str, Any]:
        """Release the application, accepting these hazards. Return the result as JSON."""

    def lab(self, *arguments: str, quiet: bool = False) -> None:
        """Run a subcommand of `quorate lab`. `quiet` hides its standard output."""
