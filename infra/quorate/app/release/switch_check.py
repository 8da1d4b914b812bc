"""Run the checks of a switch to another RDS instance before that instance exists."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.app.database.restore_plan import InstanceRestore
from quorate.app.operate.pause import Pause
from quorate.app.release.command import ReleaseCommand
from quorate.app.release.early_check import trial_of
from quorate.app.release.switch import switch_database
from quorate.app.session import AppSession
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.errors import Failed


def switch_findings(
    session: AppSession, plan: InstanceRestore, policy: RefusalPolicy, delete_volumes: Sequence[str]
) -> list[Finding]:
    """Return the hazards of the stop, and the findings that would refuse the release."""
    hazards = Pause.of(session).hazards(delete_volumes)
    refusals = _release_refusals(session, plan, policy, delete_volumes)
    return list({finding.cause: finding for finding in (*hazards, *refusals)}.values())


def _release_refusals(
    session: AppSession, plan: InstanceRestore, policy: RefusalPolicy, delete_volumes: Sequence[str]
) -> list[Finding]:
    """The present instance stands in for the new one, unless a switch is already leaving it."""
    stack = plan.stack
    present = stack.cluster.named(stack.relays[plan.relay])
    if present is None or not stack.has_switched(plan.relay, present.name):
        return []
    release = trial_of(ReleaseCommand, session, policy, delete_volumes)
    try:
        switch_database(release, plan.relay, present)
    except Failed:
        if refused := list(filter(policy.refuses, release.state.findings)):
            return refused
        raise
    return []
