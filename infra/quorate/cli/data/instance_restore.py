"""Show the plan of a restore on RDS, ask for consent, and carry it out.

The steps are: check, ask, create the instance, edit the Compose file, and switch. Each is safe to repeat.
Only the switch takes the stack's lock, so that `stop` and `rollback` work while RDS restores.
"""

from __future__ import annotations

import argparse
from collections.abc import Iterable, Sequence
from contextlib import nullcontext, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from quorate.app.application import EXTENSION, Application
from quorate.app.database.identity import CHANGE
from quorate.app.database.instances import StackInstances
from quorate.app.database.login import PASSWORD_CHANGE
from quorate.app.database.restore_plan import InstanceRestore, plan_return, plan_time
from quorate.app.operate.pause import Pause
from quorate.app.release.switch_check import switch_findings
from quorate.app.translate.sources import Sources
from quorate.cli.app.command import Command, open_command
from quorate.cli.app.release_report import release_command
from quorate.cli.cluster.adjustment import report_findings
from quorate.cli.cluster.deploy import volumes_to_delete
from quorate.cli.command import on_interrupt
from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.cli.lifecycle.console import TerminalConsole, say
from quorate.deploy.findings import Level, RefusalPolicy
from quorate.errors import Failed, QuorateError
from quorate.project.lifecycle.file_edits import declared_databases, edit_file
from quorate.project.lifecycle.instance_update import InstanceUpdate, open_update


def restore_to_time(arguments: argparse.Namespace) -> dict[str, Any]:
    with open_command(arguments) as command:
        plan = plan_time(_read(command), arguments.database, arguments.time, arguments.source)
        return _run(command, plan) | {
            "time": arguments.time,
            "source": plan.source.name if plan.source else None,
        }


def return_to_instance(arguments: argparse.Namespace) -> dict[str, Any] | None:
    with open_command(arguments) as command:
        plan = plan_return(_read(command), arguments.database, arguments.copy)
        return _run(command, plan) if plan else None


def _read(command: Command) -> StackInstances:
    return StackInstances.read(command.application, command.table, command.leader.ask, command.say)


def _run(command: Command, plan: InstanceRestore) -> dict[str, Any]:
    _check(command, plan)
    command.leader.close()  # It would be idle for as long as RDS restores.
    edited = _ask_and_create(command, plan)
    release = None
    if not command.arguments.check:
        # From here on, `deploy` must not offer to return to the old instance.
        edited += _edit_overlay(command.application, plan)
        release = _switch(command, plan, edited)
        _print_next_steps(command, plan, edited)
        _require_no_old_clients(command, plan)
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
        _require_same_source(update, plan)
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


def _require_same_source(update: InstanceUpdate | None, plan: InstanceRestore) -> None:
    """An instance is named after its time alone, and RDS never restores an existing one again."""
    declared = declared_databases(update.stack) if update else {}
    restore = declared.get(plan.name, {}).get("restore")
    earlier = restore.get("from") if isinstance(restore, dict) else None
    wanted = plan.source.name if plan.source else plan.requested
    if wanted and earlier not in (None, wanted):
        raise Failed(
            f"an earlier command began to restore database {plan.name} from {earlier}, not from "
            f"{wanted:.80}. Nothing was changed. Continue it with `--from {earlier}`, or choose a time "
            "one second earlier"
        )
    if wanted and not earlier and not plan.source:
        raise Failed(
            f"database {plan.name} is already restored, and no stack file here shows its source. Nothing was "
            "changed. Continue without --from, or choose a time one second earlier"
        )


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


def _switch(command: Command, plan: InstanceRestore, edited: Sequence[Path]) -> dict[str, Any]:
    instance = plan.read_instance()
    document: dict[str, Any] = {}
    release = None
    try:
        with release_command(command.arguments, document, agreed=CHANGE) as release:
            release.switch(plan.relay, instance)
    except (QuorateError, KeyboardInterrupt) as error:
        refused = filter(release.policy.refuses, release.state.findings) if release else ()
        hazards = {finding.code for finding in refused if finding.level is Level.HAZARD}
        say(_describe_state(command, error))
        if hazards:
            say("The following commands accept the risks above.")
        say(f"To finish the switch: {_restore_command(command, plan.name, hazards)}")
        if plan.former:
            say(f"To return to the old data: {_restore_command(command, plan.former, hazards)}")
        if edited:
            say(f"Afterwards, commit {' and '.join(file.name for file in edited)}.")
        raise
    return document


def _require_no_old_clients(command: Command, plan: InstanceRestore) -> None:
    """The switch updates neither other stacks nor finished services."""
    if not plan.stack.lasting_clients(plan.former):
        return
    if clients := _read(command).lasting_clients(plan.former):
        raise Failed(
            f"{plan.relay} now uses database {plan.name}, but these services still have the address of "
            f"database {plan.former}: {', '.join(clients)}. Replace it with {plan.read_instance().host}, "
            "and deploy them"
        )


def _describe_state(command: Command, error: BaseException) -> str:
    """After Ctrl-C or a lost connection, asking the leader would delay the advice."""
    if isinstance(error, Failed):
        with suppress(QuorateError):
            state = "stopped" if Pause.of(command).is_stopped() else "not stopped"
            return f"The application is {state}."
    return "The application may be stopped."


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
