"""`quorate stack`: repair the state of a Pulumi stack."""

from __future__ import annotations

from quorate.cli.command import EXIT_CODES, run_command
from quorate.cli.group import Group, Subcommand

COMMANDS = Group(
    "quorate stack",
    "Repair the state of a Pulumi stack.",
    [Subcommand("adopt", "quorate.cli.stack.adopt", "Import resources that a killed `pulumi up` created")],
    examples="quorate stack adopt --stack prod",
    notes=EXIT_CODES,
)
parser = build_parser = COMMANDS.parser
run = COMMANDS.run


def main() -> None:
    """Run the command line of this process and exit."""
    run_command(COMMANDS.program, run)


if __name__ == "__main__":
    main()
