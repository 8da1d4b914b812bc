"""The guards of a restore on RDS, and its edit of the application's Compose file."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from quorate.app.application import EXTENSION, Application
from quorate.app.database.instances import StackInstances
from quorate.app.database.restore_plan import InstanceRestore
from quorate.app.operate.pause import Pause
from quorate.app.session import AppSession
from quorate.app.translate.sources import Sources
from quorate.errors import Failed, QuorateError
from quorate.project.lifecycle.file_edits import declared_databases, edit_file
from quorate.project.lifecycle.instance_update import InstanceUpdate
from quorate.project.lifecycle.interfaces import Console


def read_instances(session: AppSession) -> StackInstances:
    return StackInstances.read(session.application, session.table, session.leader.ask, session.say)


def require_same_source(update: InstanceUpdate | None, plan: InstanceRestore) -> None:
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


def edit_overlay(application: Application, plan: InstanceRestore, console: Console) -> list[Path]:
    """The checkout may differ from the running release, and must not block a restore."""
    service = application.short_name(plan.relay)
    file = application.overlays[-1]
    try:
        if not Sources(application).database(service):
            raise Failed(f"the checkout has no service {service} on RDS")
        edit_file(file, ("services", service, EXTENSION, "database"), plan.name)
    except QuorateError as error:
        console.say(f"warning: {error}. The next release needs `{EXTENSION}: {{database: {plan.name}}}`")
        return []
    console.show(f"Set `database: {plan.name}` in {file.name}.")
    return [file]


def require_no_old_clients(session: AppSession, plan: InstanceRestore) -> None:
    """The switch updates neither other stacks nor finished services."""
    if not plan.stack.lasting_clients(plan.former):
        return
    if clients := read_instances(session).lasting_clients(plan.former):
        raise Failed(
            f"{plan.relay} now uses database {plan.name}, but these services still have the address of "
            f"database {plan.former}: {', '.join(clients)}. Replace it with {plan.read_instance().host}, "
            "and deploy them"
        )


def describe_state(session: AppSession, error: BaseException) -> str:
    """After Ctrl-C or a lost connection, asking the leader would delay the advice."""
    if isinstance(error, Failed):
        with suppress(QuorateError):
            state = "stopped" if Pause.of(session).is_stopped() else "not stopped"
            return f"The application is {state}."
    return "The application may be stopped."
