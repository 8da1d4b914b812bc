"""`quorate stack`: repair the state of a Pulumi stack."""

from __future__ import annotations

from quorate.cli.command import EXIT_CODES
from quorate.cli.group import Group, Subcommand

COMMANDS = Group(
    "quorate stack",
    "Repair the state of a Pulumi stack.",
    [Subcommand("adopt", "quorate.cli.stack.adopt", "Import resources that a killed `pulumi up` created")],
    examples="quorate stack adopt --stack prod",
    notes=EXIT_CODES,
)
parser = COMMANDS.parser
run = COMMANDS.run
