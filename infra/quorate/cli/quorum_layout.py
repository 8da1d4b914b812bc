"""`quorate layout`, also installed as `quorum-layout`: plan manager layouts and verify changes to them."""

from __future__ import annotations

import gc
import sys

from quorate.cli.command import EXIT_CODES, complain, run_command
from quorate.cli.group import Group, Subcommand
from quorate.errors import EXIT_UNKNOWN

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import NoReturn

PROGRAM = "quorum-layout"
VERBS = {
    "check": "Check which failures a layout survives",
    "plan": "Find the best layouts for a number of managers and zones",
    "frontier": "Compare layouts by cost, fault tolerance and latency",
    "pool": "Size a worker pool so that all tasks fit after a zone fails",
    "move": "Plan and verify a safe migration between two layouts",
    "gate": "Check whether a member can be removed now",
    "live": "Check the fault tolerance of a running swarm",
    "completion": "Print a shell completion script for quorum-layout",
}
COMMANDS = Group(
    PROGRAM,
    "Plan and verify manager layouts. `quorate layout` is the same command.",
    [Subcommand(name, f"quorate.cli.planner.commands.{name}", summary) for name, summary in VERBS.items()],
    examples="""\
quorum-layout check 2,2,1
quorum-layout plan --managers 5 --zones 3""",
    notes=EXIT_CODES,
)
parser = COMMANDS.parser
run = COMMANDS.run


def main() -> NoReturn:
    """Run the command line of this process and exit."""
    if sys.version_info < (3, 11):  # noqa: UP036  the system Python may be older
        complain(PROGRAM, f"Python {sys.version.split()[0]} is too old: 3.11 or newer is required")
        sys.exit(EXIT_UNKNOWN)
    gc.disable()  # The process is too short-lived to benefit from garbage collection.
    run_command(PROGRAM, run)
