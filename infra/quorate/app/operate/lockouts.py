"""Find the services that an unfinished deployment has locked out of their database."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from quorate.app.build.pull_access import PullAccess
from quorate.app.database.clients import is_stopped
from quorate.app.database.identity import changes, identities
from quorate.app.database.login import Relay, Specs, password_risks, relays
from quorate.app.database.rebase import rebased
from quorate.app.database.setup_plan import SetupPlanner
from quorate.app.database.setup_runs import ONE_PASSWORD, Lockout, SetupRuns
from quorate.app.deployed.serving import StackHistory
from quorate.app.variables.released import released_mask
from quorate.client.request_table import RequestTable
from quorate.contract.databases import LABEL_SWITCHING
from quorate.deploy.deploy_stack import StackDeploy
from quorate.deploy.revisions.store import Revision
from quorate.suggestions import command_line, suggest
from quorate.swarm.state.deployments import Stage


def find_lockout(job: StackDeploy, table: RequestTable, specs: Specs) -> str:
    """Return a proven lockout and its repair, or an empty string. Call it under the stack's lock."""
    if not relays(specs):
        return ""
    history = job.leader.ask(partial(StackHistory.read, stack=job.stack))
    if not history.log or history.log[-1].stage == Stage.CONVERGED:
        return ""
    readers = replace(job.readers, registry=PullAccess(table, job.leader, job.say))
    planner = SetupPlanner(job.stack, table, job.leader.ask, readers)
    runs = SetupRuns(planner, job.leader, job.say, released_mask(specs), job.deadline.seconds)
    good = history.last_good
    for relay in relays(specs):
        is_changing = good is not None and (relay.may_change_password(good.specs) or _is_switching(relay))
        lockout = _locked_out(runs, relay, good.specs if good else {})
        if good and is_changing:
            rollback = _rollback_command(good, specs)
            repair = f"The last deployment has not finished. Repeat it, or undo it with `{rollback}`"
        elif lockout.needs_rerun:
            repair = f"To repair it, run {suggest('deploy --rerun', relay.setup['Name'])}"
        else:
            repair = f"{ONE_PASSWORD}, and run {suggest('deploy')}"
        if lockout.services:
            return f"{', '.join(lockout.services)} cannot log in to {relay.name}. {repair}"
        if is_changing:
            # Neither a password in a secret nor that of an outdated task was tested.
            runs.say(relay.name, f"warning: some of its clients may be unable to log in. {repair}")
    return ""


def _rollback_command(target: Revision, specs: Specs) -> str:
    wanted = rebased(target, specs).specs
    serving = {name: spec for name, spec in specs.items() if LABEL_SWITCHING not in spec["Labels"]}
    risks = [*changes(identities(serving), identities(wanted)), *password_risks(specs, wanted)]
    hazards = {risk.code for risk in risks}
    options = [word for code in sorted(hazards) for word in ("--allow", code)]
    return command_line("rollback", str(target.number), *options)


def _locked_out(runs: SetupRuns, relay: Relay, good: Specs) -> Lockout:
    if _is_switching(relay):
        return Lockout([name for name, client in relay.active_clients.items() if client.logins])
    return runs.locked_out(relay, good)


def _is_switching(relay: Relay) -> bool:
    spec = relay.specs[relay.name]
    return LABEL_SWITCHING in spec["Labels"] and is_stopped(spec)
