"""`quorate rollback`: release an earlier revision again."""

from __future__ import annotations

from contextlib import nullcontext
from dataclasses import replace

from quorate.app.database.identity import CHANGE
from quorate.app.database.login import PASSWORD_CHANGE, password_changes, relays
from quorate.app.deployed.serving import (
    StackHistory,
)
from quorate.app.ownership import require_owner
from quorate.app.release.candidate import from_revision
from quorate.app.release.command import ReleaseCommand
from quorate.app.release.logins import keeping_logins, report_kept_logins
from quorate.app.release.rollback_target import (
    before_password_change,
    former_one_shots,
    previous_release,
)
from quorate.deploy.revisions.store import Revision
from quorate.errors import Failed, UsageError
from quorate.suggestions import suggest
from quorate.swarm.state.stacks import StackState


def roll_back(command: ReleaseCommand, number: int | None) -> None:
    """Restore a revision, or else the good release before the running one."""
    with nullcontext() if command.check else command.locked():
        before = command.look() if command.check else command.wait_until_idle()
        history = command.history()
        require_owner(command.application, before.specs.values())
        revisions = history.revisions
        if CHANGE not in command.policy.allowed:
            revisions = [command.on_current_data(revision, before) for revision in revisions]
        target = _find_target(command, number, before, replace(history, revisions=revisions))
        return_to(command, target, before, history)
    if not command.check:
        command.request_urls()


def return_to(command: ReleaseCommand, target: Revision, before: StackState, history: StackHistory) -> None:
    command.state.target = target.number
    original, target = target, keeping_logins(command, target, before, history)
    report_kept_logins(command, original, target)
    risks = command.rollback_risks(target, before, history)
    for relay in relays(target.specs):
        may_ask = relay.name in password_changes(risks) and not command.check
        if may_ask and command.setups.keeps_password(relay, before.specs):
            risks = [risk for risk in risks if (risk.code, risk.subject) != (PASSWORD_CHANGE, relay.name)]
    candidate = replace(from_revision(target, before, history), findings=risks)
    for name in former_one_shots(target, before):
        if name in candidate.rules.untouched:
            reason = f"it had finished in revision {target.number} and would run again"
            command.say(name, f"warning: it is not rolled back, because {reason}")
    if command.check:
        command.review(candidate, before, history)
        return
    command.release(candidate, before, history, roll_back=False)


def _find_target(
    command: ReleaseCommand, number: int | None, state: StackState, history: StackHistory
) -> Revision:
    if number is None and (interrupted := before_password_change(state, history)):
        number = interrupted.number
    if number is None:
        if (previous := previous_release(history.revisions, history.log, state)) is None:
            raise Failed(
                f"{command.stack} has no earlier good release. {suggest('history')} lists its revisions"
            )
        number = previous.number
    if target := history.find(number):
        return target
    raise UsageError(f"{command.stack} has no revision {number}. {suggest('history')} lists its revisions")
