"""Move the running release to another RDS instance."""

from __future__ import annotations

import time
from contextlib import closing, nullcontext
from dataclasses import replace
from functools import partial

from quorate.app.database.identity import identities
from quorate.app.database.rebase import retargeted, with_databases
from quorate.app.deployed.serving import (
    StackHistory,
    find_serving,
    store_as_latest,
)
from quorate.app.ownership import require_owner
from quorate.app.release.candidate import from_revision
from quorate.app.release.command import ReleaseCommand
from quorate.app.release.logins import keeping_logins
from quorate.app.release.rollback import return_to
from quorate.app.release.rollback_target import (
    is_running,
)
from quorate.app.release.switch_pause import stopped_for_switch
from quorate.app.routes.inside import InsideClient
from quorate.contract.databases import ManagedDatabase
from quorate.deploy.revisions.store import Revision
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.data.identity import DatabaseIdentity
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.paused_services import any_paused
from quorate.swarm.state.stacks import StackState


def switch_database(command: ReleaseCommand, relay: str, instance: ManagedDatabase) -> None:
    """Move the running release to another instance, without files, a build or its migrations."""
    with nullcontext() if command.check else command.locked():
        command.data.refresh()
        before = command.look() if command.check else command.wait_until_idle()
        history = command.history()
        require_owner(command.application, before.specs.values())
        serving = history.last_good
        if successor := _serving_successor(command, before, history):
            serving = successor
            if not command.check:
                # The stop hides what was serving from a repeated command.
                serving = command.leader.ask(partial(store_as_latest, stack=command.stack, serving=successor))
                history = command.history()
        if serving is None or not (present := identities(serving.specs).get(relay)):
            raise Failed(f"no good release has {relay} on RDS. Run {suggest('deploy')}")
        serving = command.on_current_data(serving, before)
        identity = str(DatabaseIdentity.parse(present).moved_to(instance))
        target = with_databases(serving, retargeted(serving.specs, relay, identity, instance.host))
        with nullcontext() if command.check else stopped_for_switch(command, instance.name):
            return_to(command, target, command.look(), history)


def _serving_successor(command: ReleaseCommand, before: StackState, history: StackHistory) -> Revision | None:
    """Return an unfinished rollback's target, or a release that has wholly replaced the last good one."""
    good = history.last_good
    last = history.log[-1] if history.log else None
    if good is None or last is None or last.stage == Stage.CONVERGED or last.restores == good.number:
        return None
    number = history.revisions[-1].number + 1
    if target := _rollback_target(command, good, history.find(last.restores), before, history):
        facts = replace(target.facts, result="", restores=target.number)
        return replace(target, number=number, facts=facts)
    with closing(InsideClient(command.table, command.leader)) as client:
        verdict = command.observe_routes(client, from_revision(good, before, history), before, history)
    observed = find_serving(before, history, time.time(), responds=verdict.was_responding)
    if observed is None:
        return None
    observed = replace(observed, number=number)
    one_shots = observed.migrations | observed.finished
    if command.on_current_data(good, before).has(observed.specs, ignoring=one_shots):
        return None
    # A stopped application looks healthy, whatever it did before.
    is_observable = not any_paused(before.services)
    if is_observable and observed.converged:
        return observed
    command.say(
        command.stack, f"warning: revision {good.number}, the last good one, replaces an unfinished release"
    )
    return None


def _rollback_target(
    command: ReleaseCommand,
    good: Revision,
    target: Revision | None,
    before: StackState,
    history: StackHistory,
) -> Revision | None:
    """Return the accepted release that a rollback has begun to restore, even if it is stopped."""
    if target is None or not target.converged or is_running(command.on_current_data(good, before), before):
        return None
    return command.on_current_data(keeping_logins(command, target, before, history), before)
