"""Apply and report changes to the stored variables. No value is ever printed."""

from __future__ import annotations

import argparse
from collections.abc import Mapping
from contextlib import closing, suppress
from functools import partial

from quorate.app.application import Application
from quorate.app.build.pull_access import PullAccess
from quorate.app.checks.near_misses import environment_near_misses
from quorate.app.deployed.serving import StackHistory
from quorate.app.ownership import LABEL_PROJECT, require_owner
from quorate.app.release.without_build import released_images
from quorate.app.variables.build_inputs import build_variables, built_services, changed_build_variables
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.released import released_names
from quorate.app.variables.resolve import referenced_names
from quorate.app.variables.store import StoredVariables, VariableStore, check_variable
from quorate.cli.app import common
from quorate.cli.command import complain, nearest, on_interrupt
from quorate.cli.json_output import print_json
from quorate.client.access.leader_engine import leader_engine
from quorate.client.request_table import RequestTable
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError, Unknown
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

_HINT_SECONDS = 5.0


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
    _validate(application, table, before, wanted)
    wanted = {**dict.fromkeys(unset_if_absent - before.values.keys()), **wanted}
    actions = {name: _action(before, name, value) for name, value in sorted(wanted.items())}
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
        print(f"To apply them: {_apply_command(application, table, before, wanted)}")
    return EXIT_SUCCESS


def _apply_command(
    application: Application, table: RequestTable, before: StoredVariables, wanted: Mapping[str, str | None]
) -> str:
    # The first variables replace all of .env.
    if before.in_use and not wanted.keys() & build_variables(application):
        with suppress(QuorateError):  # The variables are stored, and a full release applies them in any case.
            if table.report() and _has_current_images(application, table, before):
                return application.command("deploy", "--no-build")
    return application.command("deploy")


def _has_current_images(application: Application, table: RequestTable, stored: StoredVariables) -> bool:
    """Return whether the images were built with these variables. Raises Failed if --no-build would.

    It only chooses a hint, so it waits for no leader and retries no call.
    """
    with (
        leader_engine(table, patience=0) as tunnel,
        closing(StackEngine(tunnel.docker_host, _HINT_SECONDS)) as engine,
    ):
        release = StackHistory.read(engine, application.stack).last_good
        live = engine.stack(application.stack).specs
    with common.open_leader(table) as unused:
        is_built = PullAccess(table, unused, lambda *_: None).is_built
        released_images(application, built_services(application), live, release, is_built)
    if release is None:
        return False
    built_with = release.facts.build_variables
    return not changed_build_variables(application, built_with, stored.values, stored.versions)


def _validate(
    application: Application, table: RequestTable, before: StoredVariables, wanted: Mapping[str, str | None]
) -> None:
    def specs() -> list[Raw]:
        with common.open_leader(table) as leader:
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
            raise Failed(
                f"{name} is not in the store, the files or the running "
                f"release{nearest(name, {*before.values, *released, *named})}. If the files need it, store "
                f"an empty value with {suggest('variables set', f'{name}=')}"
            )


def _action(before: StoredVariables, name: str, value: str | None) -> str:
    if value is None:
        return "unchanged" if name in before.unset else "unset"
    if name not in before.values:
        return "added"
    return "unchanged" if before.values[name] == value else "changed"
