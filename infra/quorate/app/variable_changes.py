"""Check a change to the stored variables, and choose the command that applies it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager, closing, suppress
from difflib import get_close_matches

from quorate.app.application import Application
from quorate.app.build.pull_access import PullAccess
from quorate.app.deployed.serving import StackHistory
from quorate.app.ownership import LABEL_PROJECT, require_owner
from quorate.app.release.without_build import released_images
from quorate.app.variables.build_inputs import build_variables, built_services, changed_build_variables
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.released import released_names
from quorate.app.variables.resolve import referenced_names
from quorate.app.variables.store import StoredVariables
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.access.leader_engine import leader_engine
from quorate.client.request_table import RequestTable
from quorate.errors import Failed, QuorateError, Unknown
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

OpenLeader = Callable[[RequestTable], AbstractContextManager[LeaderCalls]]
_HINT_SECONDS = 5.0


def validate_changes(
    application: Application,
    table: RequestTable,
    before: StoredVariables,
    wanted: Mapping[str, str | None],
    open_leader: OpenLeader,
) -> None:
    def specs() -> list[Raw]:
        with open_leader(table) as leader:
            found = leader.ask(lambda engine: engine.stack(application.stack)).services
        return [service.spec for service in found if LABEL_PROJECT in service.labels]

    running: list[Raw] = []
    if not before.in_use:
        with suppress(Unknown):  # Variables can be stored before the cluster exists.
            running = specs() if table.report() else []
        require_owner(application, running)
    named = referenced_names(application) | local_values(application.dotenv_files).keys()
    for name in {name for name in wanted if wanted[name] is None} - before.values.keys() - before.unset:
        if name not in named and name not in (released := released_names(running or specs())):
            similar = get_close_matches(name, {*before.values, *released, *named}, n=1)
            hint = f" (did you mean {similar[0]!r}?)" if similar else ""
            raise Failed(
                f"{name} is not in the store, the files or the running release{hint}. If the files need it, "
                f"store an empty value with {suggest('variables set', f'{name}=')}"
            )


def action_for(before: StoredVariables, name: str, value: str | None) -> str:
    if value is None:
        return "unchanged" if name in before.unset else "unset"
    if name not in before.values:
        return "added"
    return "unchanged" if before.values[name] == value else "changed"


def apply_command(
    application: Application,
    table: RequestTable,
    before: StoredVariables,
    wanted: Mapping[str, str | None],
    open_leader: OpenLeader,
) -> str:
    # The first variables replace all of .env.
    if before.in_use and not wanted.keys() & build_variables(application):
        with suppress(QuorateError):  # The variables are stored, and a full release applies them in any case.
            if table.report() and _has_current_images(application, table, before, open_leader):
                return application.command("deploy", "--no-build")
    return application.command("deploy")


def _has_current_images(
    application: Application, table: RequestTable, stored: StoredVariables, open_leader: OpenLeader
) -> bool:
    """Return whether the images were built with these variables. Raises Failed if --no-build would.

    It only chooses a hint, so it waits for no leader and retries no call.
    """
    with (
        leader_engine(table, patience=0) as tunnel,
        closing(StackEngine(tunnel.docker_host, _HINT_SECONDS)) as engine,
    ):
        release = StackHistory.read(engine, application.stack).last_good
        live = engine.stack(application.stack).specs
    with open_leader(table) as unused:
        is_built = PullAccess(table, unused, lambda *_: None).is_built
        released_images(application, built_services(application), live, release, is_built)
    if release is None:
        return False
    built_with = release.facts.build_variables
    return not changed_build_variables(application, built_with, stored.values, stored.versions)
