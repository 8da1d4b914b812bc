"""The subcommands of `quorate data`, which without one lists the application's data."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.group import Group, Subcommand, split_common_options

_PACKAGE = "quorate.cli.data"
COMMANDS = Group(
    "quorate data",
    "Export, import, copy and restore the application's PostgreSQL databases and\n"
    "volumes. Replaced data is kept as a copy until you delete it.",
    [
        Subcommand("list", f"{_PACKAGE}.overview", "List the data, its backups and its copies (default)"),
        Subcommand("export", f"{_PACKAGE}.export", "Write the data to a directory"),
        Subcommand("import", f"{_PACKAGE}.import_data", "Load an export, a dump, files or a server's data"),
        Subcommand("copy", f"{_PACKAGE}.copy_stack", "Load the data of another stack"),
        Subcommand("restore", f"{_PACKAGE}.restore", "Return to a kept copy, or to a point in time"),
        Subcommand("delete", f"{_PACKAGE}.delete", "Delete a kept copy"),
    ],
    examples="""\
quorate data
quorate data import shop.dump
quorate data copy --from shop --env staging""",
)
parser = COMMANDS.parser


def run(argv: Sequence[str]) -> int:
    options, rest = split_common_options(argv)
    return COMMANDS.run(argv if rest else ["list", *options])
