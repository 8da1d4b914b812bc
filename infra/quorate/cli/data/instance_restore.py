"""Show the plan of a restore on RDS, ask for consent, and carry it out.

The steps are: check, ask, create the instance, edit the Compose file, and switch. Each is safe to repeat.
Only the switch takes the stack's lock, so that `stop` and `rollback` work while RDS restores.
"""

from __future__ import annotations

import argparse
from collections.abc import Iterable, Sequence
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from typing import Any

from quorate.app.database.identity import CHANGE
from quorate.app.database.login import PASSWORD_CHANGE
from quorate.app.database.restore_plan import InstanceRestore, plan_return, plan_time
from quorate.app.release.switch import switch_database
from quorate.app.release.switch_check import switch_findings
from quorate.cli.app.command import Command, open_command
from quorate.cli.app.release_report import release_command
from quorate.cli.cluster.adjustment import report_findings
from quorate.cli.cluster.deploy import volumes_to_delete
from quorate.cli.command import on_interrupt
from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.cli.lifecycle.console import TerminalConsole, say
from quorate.deploy.findings import Level, RefusalPolicy
from quorate.errors import QuorateError
from quorate.project.lifecycle.instance_restore import (
    describe_state,
    edit_overlay,
    read_instances,
    require_no_old_clients,
    require_same_source,
)
from quorate.project.lifecycle.instance_update import open_update


def restore_to_time(arguments: argparse.Namespace) -> dict[str, Any]:
    with open_command(arguments) as command:
        plan = plan_time(read_instances(command), arguments.database, arguments.time, arguments.source)
        return _run(command, plan) | {
            "time": arguments.time,
            "source": plan.source.name if plan.source else None,
        }


def return_to_instance(arguments: argparse.Namespace) -> dict[str, Any] | None:
    with open_command(arguments) as command:
        plan = plan_return(read_instances(command), arguments.database, arguments.copy)
        return _run(command, plan) if plan else None


def _run(command: Command, plan: InstanceRestore) -> dict[str, Any]:
    _check(command, plan)
    command.leader.close()  # It would be idle for as long as RDS restores.
    edited = _ask_and_create(command, plan)
    release = None
    if not command.arguments.check:
        # From here on, `deploy` must not offer to return to the old instance.
        edited += edit_overlay(command.application, plan, TerminalConsole(command.arguments))
        release = _switch(command, plan, edited)
        _print_next_steps(command, plan, edited)
        require_no_old_clients(command, plan)
    return {
        "stack": command.stack,
        "service": plan.relay,
        "database": plan.name,
        "kept": plan.former or None,
        "edited": list(map(str, edited)),
        "release": release,
    }


def _check(command: Command, plan: InstanceRestore) -> None:
    application = command.application
    allowed = frozenset([CHANGE, *(command.arguments.allow or ())])
    policy = RefusalPolicy(strict=True, allowed=allowed)
    names = map(application.short_name, volumes_to_delete(command.arguments))
    findings = switch_findings(command, plan, policy, list(map(application.service, names)))
    # Only the switch can ask the server whether its password would change, so this is a warning here.
    report_findings(findings, replace(policy, allowed=allowed | {PASSWORD_CHANGE}))


def _ask_and_create(command: Command, plan: InstanceRestore) -> list[Path]:
    needs_project = plan.source or plan.requested
    console = TerminalConsole(command.arguments)
    commands = InProcessCommands(command.arguments.json)
    with (
        open_update(command.table, plan.name, console, commands) if needs_project else nullcontext() as update
    ):
        if update is None:
            plan.require_created()
        require_same_source(update, plan)
        print("\n".join(plan.terms()))
        for warning in plan.warnings():
            say(f"warning: {warning}")
        if not command.arguments.check:
            confirm(command.arguments, f"Replace the database of {command.stack}?")
        if update and plan.source and command.arguments.check:
            update.require_nothing_else()
        elif update and plan.source:
            with on_interrupt(f"{plan.relay} was not switched. Run the same command again to continue"):
                update.restore(plan.source.name, plan.time, plan.source.version)
            print(f"Added database {plan.name} to {update.stack.file.name}.")
            return [update.stack.file]
    return []


def _switch(command: Command, plan: InstanceRestore, edited: Sequence[Path]) -> dict[str, Any]:
    instance = plan.read_instance()
    document: dict[str, Any] = {}
    release = None
    try:
        with release_command(command.arguments, document, agreed=CHANGE) as release:
            switch_database(release, plan.relay, instance)
    except (QuorateError, KeyboardInterrupt) as error:
        refused = filter(release.policy.refuses, release.state.findings) if release else ()
        hazards = {finding.code for finding in refused if finding.level is Level.HAZARD}
        say(describe_state(command, error))
        if hazards:
            say("The following commands accept the risks above.")
        say(f"To finish the switch: {_restore_command(command, plan.name, hazards)}")
        if plan.former:
            say(f"To return to the old data: {_restore_command(command, plan.former, hazards)}")
        if edited:
            say(f"Afterwards, commit {' and '.join(file.name for file in edited)}.")
        raise
    return document


def _restore_command(command: Command, instance: str, hazards: Iterable[str] = ()) -> str:
    """Every switch stops the same services, so it needs the same options."""
    arguments = command.arguments
    options = ["--database", arguments.database] if arguments.database else []
    for code in sorted({*(arguments.allow or ()), *hazards}):
        options += ["--allow", code]
    if volumes := volumes_to_delete(arguments):
        options += ["--delete-volumes", *volumes]
    return command.application.command("data", "restore", instance, *options)


def _print_next_steps(command: Command, plan: InstanceRestore, edited: Sequence[Path]) -> None:
    print(f"{plan.relay} now uses database {plan.name}. Files in volumes were not restored.")
    files = [file.name for file in edited]
    if not plan.source:  # An earlier attempt may have added the instance.
        files.append("any change to the stack file")
    if files:
        print(f"Commit {' and '.join(files)}.")
    if plan.former:
        print(f"To return to the old data: {_restore_command(command, plan.former)}")
        print(f"To stop paying for it: {command.application.command('data', 'delete', plan.former)}")
    say("warning: the next release runs the checkout's migrations. Remove a harmful one first")
