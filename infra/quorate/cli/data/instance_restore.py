"""Show the plan of a restore on RDS, ask for consent, and carry it out.

The steps are: ask, create the instance, edit the Compose file, and switch. Each is safe to repeat. Only the
switch takes the stack's lock, so that `stop` and `rollback` work while RDS restores.
"""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import Any

from quorate.cli.app._command import Command, open_command
from quorate.cli.app.release_report import release_command
from quorate.cli.command import on_interrupt
from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle.common import say
from quorate.cli.lifecycle.file_edits import edit_file
from quorate.cli.lifecycle.instance_update import open_update
from quorate.errors import Failed, QuorateError
from quorate.operations.app.application import EXTENSION, Application
from quorate.operations.app.database._restore import InstanceRestore, plan_return, plan_time
from quorate.operations.app.database.identity import CHANGE
from quorate.operations.app.database.instances import StackInstances
from quorate.operations.app.translate.sources import Sources


def restore_to_time(arguments: argparse.Namespace) -> dict[str, Any]:
    with open_command(arguments) as command:
        plan = plan_time(_read(command), arguments.database, arguments.time)
        return _run(command, plan) | {"time": arguments.time}


def return_to_instance(arguments: argparse.Namespace) -> dict[str, Any] | None:
    with open_command(arguments) as command:
        plan = plan_return(_read(command), arguments.database, arguments.copy)
        return _run(command, plan) if plan else None


def _read(command: Command) -> StackInstances:
    return StackInstances.read(command.application, command.table, command.leader.ask, command.say)


def _run(command: Command, plan: InstanceRestore) -> dict[str, Any]:
    command.leader.close()  # It would be idle for as long as RDS restores.
    edited = _ask_and_create(command, plan)
    release = None
    if not command.arguments.check:
        # From here on, `deploy` must not offer to return to the old instance.
        edited += _edit_overlay(command.application, plan)
        release = _switch(command, plan)
        _print_next_steps(command.application, plan, edited)
    return {
        "stack": command.stack,
        "service": plan.relay,
        "database": plan.name,
        "kept": plan.former or None,
        "edited": list(map(str, edited)),
        "release": release,
    }


def _ask_and_create(command: Command, plan: InstanceRestore) -> list[Path]:
    with open_update(command.table, plan.name) if plan.source else nullcontext() as update:
        if update is None:
            plan.require_created()
        print("\n".join(plan.terms()))
        for warning in plan.warnings():
            say(f"warning: {warning}")
        if not command.arguments.check:
            confirm(command.arguments, f"Replace the database of {command.stack}?")
        if update and command.arguments.check:
            update.require_nothing_else()
        elif update and plan.source:
            with on_interrupt(f"{plan.relay} was not switched. Run the same command again to continue"):
                update.restore(plan.source.name, plan.time, plan.source.version)
            print(f"Added database {plan.name} to {update.stack.file.name}.")
            return [update.stack.file]
    return []


def _edit_overlay(application: Application, plan: InstanceRestore) -> list[Path]:
    """The checkout may differ from the running release, and must not block a restore."""
    service = application.short_name(plan.relay)
    file = application.overlays[-1]
    try:
        if not Sources(application).database(service):
            raise Failed(f"the checkout has no service {service} on RDS")
        edit_file(file, ("services", service, EXTENSION, "database"), plan.name)
    except QuorateError as error:
        say(f"warning: {error}. The next release needs `{EXTENSION}: {{database: {plan.name}}}`")
        return []
    print(f"Set `database: {plan.name}` in {file.name}.")
    return [file]


def _switch(command: Command, plan: InstanceRestore) -> dict[str, Any]:
    instance = plan.read_instance()
    document: dict[str, Any] = {}
    try:
        with release_command(command.arguments, document, agreed=CHANGE) as release:
            release.switch(plan.relay, instance)
    except (QuorateError, KeyboardInterrupt):
        finish = command.application.command("data", "restore", plan.name)
        say(f"The application may be stopped. To finish the switch: {finish}")
        if plan.former:
            say(f"To return to the old data: {command.application.command('data', 'restore', plan.former)}")
        raise
    return document


def _print_next_steps(application: Application, plan: InstanceRestore, edited: Sequence[Path]) -> None:
    print(f"{plan.relay} now uses database {plan.name}. Files in volumes were not restored.")
    if edited:
        print(f"Commit {' and '.join(file.name for file in edited)}.")
    if plan.former:
        print(f"To return to the old data: {application.command('data', 'restore', plan.former)}")
        print(f"To stop paying for it: {application.command('data', 'delete', plan.former)}")
    say("warning: the next release runs the checkout's migrations. Remove a harmful one first")
