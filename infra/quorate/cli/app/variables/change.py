"""Apply and report changes to the stored variables. No value is ever printed."""

from __future__ import annotations

import argparse
from collections.abc import Mapping
from functools import partial

from quorate.app.checks.near_misses import environment_near_misses
from quorate.app.variable_changes import action_for, apply_command, validate_changes
from quorate.app.variables.store import VariableStore, check_variable
from quorate.cli.app import common
from quorate.cli.command import complain, on_interrupt
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS


def change_variables(
    arguments: argparse.Namespace,
    wanted: Mapping[str, str | None],
    *,
    unset_if_absent: frozenset[str] = frozenset(),
    keep_stored: bool = False,
) -> int:
    """Store each value, or unset its name if it is None."""
    for name, value in wanted.items():
        check_variable(name, value or "")
    application, table = common.open_application(arguments)
    for finding in environment_near_misses(application):
        complain("quorate variables", f"warning: {finding.message}")
    store = VariableStore(table, application, warn=partial(complain, "quorate variables"))
    before = store.read()
    if keep_stored:
        decided = before.values.keys() | before.unset
        wanted = {name: value for name, value in wanted.items() if name not in decided}
    validate_changes(application, table, before, wanted, common.open_leader)
    wanted = {**dict.fromkeys(unset_if_absent - before.values.keys()), **wanted}
    actions = {name: action_for(before, name, value) for name, value in sorted(wanted.items())}
    if not before.in_use and not arguments.check:
        store.claim()
    with on_interrupt("Run the same command again before you deploy"):
        for name, action in actions.items():
            if action != "unchanged" and not arguments.check:
                store.unset(name) if (value := wanted[name]) is None else store.write(name, value)
            if not arguments.json:
                print(f"{name}: {'would be ' if arguments.check else ''}{action}", flush=True)
    if arguments.json:
        document = {"stack": application.stack, "check": arguments.check, "changes": actions}
        print_json(document)
    elif wanted and not arguments.check:
        if not before.in_use:
            print(f"From now on, the Compose files of {application.stack} get these variables, and not .env.")
            print("A service receives only those that its `environment` or `env_file` passes on.")
        print(f"To apply them: {apply_command(application, table, before, wanted, common.open_leader)}")
    return EXIT_SUCCESS
