"""`quorate variables list`: list the stored names."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from quorate.cli.app import common
from quorate.cli.command import Parser
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = "List the names of the stored variables, without their values."


def parser() -> Parser:
    return common.new_parser("variables list", DESCRIPTION, "quorate variables list --env staging")


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.variables.store import VariableStore

    application, table = common.open_application(arguments)
    stored = VariableStore(table, application).read()
    if arguments.json:
        names = {"names": list(stored.values), "unset": sorted(stored.unset)}
        print_json({"stack": application.stack, **names})
    elif stored.values:
        print("\n".join(stored.values))
    else:
        source = "" if stored.in_use else f", so `{application.command('deploy')}` uses .env"
        print(f"{application.stack} has no stored variables{source}", file=sys.stderr)
    return EXIT_SUCCESS
