"""Give the running release a restored or a kept RDS instance.

The steps are: ask, create the instance, edit the Compose file, and switch. Each is safe to repeat. Only the
switch takes the stack's lock, so that `stop` and `rollback` work while RDS restores.
"""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from quorate.cli.app import common
from quorate.cli.app.release_report import release_command
from quorate.cli.command import on_interrupt
from quorate.cli.confirmation import confirm
from quorate.cli.lifecycle.common import say
from quorate.cli.lifecycle.file_edits import edit_file
from quorate.cli.lifecycle.instance_update import open_update
from quorate.cli.output import print_event
from quorate.errors import Failed, QuorateError, Unknown
from quorate.operations.app.application import EXTENSION, Application
from quorate.operations.app.database.identity import CHANGE
from quorate.operations.app.database.instances import StackInstances, restored_name
from quorate.operations.app.release.state import ReleaseOutput
from quorate.operations.app.translate.sources import Sources
from quorate.operations.cluster.databases import read_databases
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.outcome import DeployOutcome
from quorate.operations.deploy.plan.preview import DeployPreview
from quorate.operations.yaml_edits import inline
from quorate.timestamps import format_timestamp


def restore_to_time(arguments: argparse.Namespace) -> dict[str, Any]:
    stack = _read(arguments)
    relay = stack.choose_relay(arguments.database)
    name = restored_name(stack.relays[relay], arguments.time)
    stack.require_switchable(relay, name)
    switch = _Switch(arguments, stack, relay, name)
    is_recorded = any(entry.instance == name for entry in stack.record.data)
    is_begun = stack.relays[relay] == name
    if stack.has_switched(relay, name) or (is_recorded and not is_begun):
        raise Failed(
            f"{arguments.time} was already restored as database {name}, and {relay} has used it since. "
            "Nothing was changed. To restore it afresh, choose a time one second earlier"
        )
    if is_begun:
        switch.ask()
    else:
        _create(switch, arguments.time)
    return switch.run() | {"time": arguments.time}


def return_to_instance(arguments: argparse.Namespace) -> dict[str, Any] | None:
    stack = _read(arguments)
    name = arguments.copy
    if not stack.services_of(name) or not stack.cluster.named(name):
        return None
    relay = stack.choose_relay(arguments.database, name)
    stack.require_switchable(relay, name)
    # A switch that failed early has changed only the Compose file, which this command then corrects.
    declared = Sources(stack.application).database(stack.application.short_name(relay))
    if stack.has_switched(relay, name) and declared == name:
        raise Failed(f"{relay} already uses database {name}. For its earlier data, pass --time instead")
    switch = _Switch(arguments, stack, relay, name)
    switch.ask()
    return switch.run()


def _read(arguments: argparse.Namespace) -> StackInstances:
    application, table = common.open_application(arguments)
    with common.open_leader(table) as leader:
        return StackInstances.read(application, table, leader.ask, print_event)


def _create(switch: _Switch, time: str) -> None:
    stack = switch.stack
    source = stack.source_at(switch.relay, time)
    with open_update(stack.table, switch.name) as update:
        if update is None and not stack.cluster.named(switch.name):
            keys = inline({"version": source.version, "restore": {"from": source.name, "time": time}})
            raise Failed(
                f"no stack file here has the databases of cluster {stack.table.cluster}. In its project, add "
                f"`{switch.name}: {keys}` to them, and run `quorate up --no-deploy`. Then repeat this command"
            )
        print(f"RDS restores database {source.name} as of {time} into the new instance {switch.name}.")
        for copy in stack.record.copies:
            made = format_timestamp(copy.time)
            if made > time and any(switch.relay in store.services for store in copy.stores):
                say(
                    f"warning: copy {copy.name} ({copy.cause}) was made later, at {made}. The new instance "
                    "has neither that copy nor the data that replaced it"
                )
        switch.ask()
        if update and switch.arguments.check:
            update.require_nothing_else()
        elif update:
            with on_interrupt(f"{switch.relay} was not switched. Run the same command again to continue"):
                update.restore(source.name, time, source.version)
            print(f"Added database {switch.name} to {update.stack.file.name}.")
            switch.edited.append(update.stack.file)


class _Switch:
    """The move of one relay to the instance `name`."""

    def __init__(self, arguments: argparse.Namespace, stack: StackInstances, relay: str, name: str) -> None:
        self.arguments = arguments
        self.stack = stack
        self.relay = relay
        self.name = name
        self.edited: list[Path] = []
        self._former = stack.former_instance(relay, name)

    def ask(self) -> None:
        print(f"{self.relay} switches to database {self.name} under the running release. No migration runs.")
        if self._former:
            print(f"Writes until the switch stay only in database {self._former}, which is kept and billed.")
        print("The application stops for the switch. Files in volumes are not restored.")
        for client in self.stack.direct_clients(self._former):
            say(f"warning: {client} has the address of database {self._former}, and keeps using it")
        if not self.arguments.check:
            confirm(self.arguments, f"Replace the database of {self.stack.application.stack}?")

    def run(self) -> dict[str, Any]:
        release = None
        if not self.arguments.check:
            # From here on, `deploy` must not offer to return to the old instance.
            self._edit_overlay(self.stack.application)
            release = self._switch()
            self._print_next_steps()
        return {
            "stack": self.stack.application.stack,
            "service": self.relay,
            "database": self.name,
            "kept": self._former or None,
            "edited": list(map(str, self.edited)),
            "release": release,
        }

    def _edit_overlay(self, application: Application) -> None:
        """The checkout may differ from the running release, and must not block a restore."""
        service = application.short_name(self.relay)
        file = application.overlays[-1]
        try:
            if not Sources(application).database(service):
                raise Failed(f"the checkout has no service {service} on RDS")
            edit_file(file, ("services", service, EXTENSION, "database"), self.name)
        except QuorateError as error:
            say(f"warning: {error}. The next release needs `{EXTENSION}: {{database: {self.name}}}`")
        else:
            print(f"Set `database: {self.name}` in {file.name}.")
            self.edited.append(file)

    def _switch(self) -> dict[str, Any]:
        instance = read_databases(self.stack.table).named(self.name)
        if instance is None:
            raise Unknown(f"the cluster does not list database {self.name}. Run `quorate up --no-deploy`")
        options = {"allow": [CHANGE, *(self.arguments.allow or ())], "json": False}
        arguments = argparse.Namespace(**vars(self.arguments) | options)
        document: dict[str, Any] = {}
        try:
            with release_command(arguments, document, live=not self.arguments.json) as release:
                release.output = _AgreedOutput(release.output)
                release.switch(self.relay, instance)
        except (QuorateError, KeyboardInterrupt):
            say(
                f"The application may be stopped. To finish the switch: {self._suggest('restore', self.name)}"
            )
            if self._former:
                say(f"To return to the old data: {self._suggest('restore', self._former)}")
            raise
        return document

    def _print_next_steps(self) -> None:
        print(f"{self.relay} now uses database {self.name}. Files in volumes were not restored.")
        if self.edited:
            print(f"Commit {' and '.join(file.name for file in self.edited)}.")
        if self._former:
            print(f"To return to the old data: {self._suggest('restore', self._former)}")
            print(f"To stop paying for it: {self._suggest('delete', self._former)}")
        say("warning: the next release runs the checkout's migrations. Remove a harmful one first")

    def _suggest(self, *words: str) -> str:
        return common.suggest(self.arguments, "data", *words)


@dataclass(frozen=True)
class _AgreedOutput:
    """A release's output without the hazard to which the user has just agreed."""

    output: ReleaseOutput

    def event(self, subject: str, message: str) -> None:
        self.output.event(subject, message)

    def preview(self, preview: DeployPreview | None, findings: Sequence[Finding]) -> None:
        self.output.preview(preview, [finding for finding in findings if finding.code != CHANGE])

    def tasks(self, deployment: DeployOutcome) -> None:
        self.output.tasks(deployment)
