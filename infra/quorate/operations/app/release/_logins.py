"""A release from files needs consent to drop a login. A rollback keeps the login, unless it has consent."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from quorate.operations.app._session import AppSession
from quorate.operations.app.deployed.serving import StackHistory
from quorate.operations.app.release.candidate import Candidate
from quorate.operations.app.routes import Route, routes_of
from quorate.operations.app.routes._login import LOGIN_REMOVED, removed_logins, restored_passwords
from quorate.operations.app.routes.kept_logins import unrouted_logins, with_present_logins
from quorate.operations.app.routes.login_record import recorded_routes
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.revisions import Revision
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.stacks import StackState


def login_changes(
    session: AppSession, candidate: Candidate, before: StackState, history: StackHistory
) -> list[Finding]:
    """Return the logins and passwords that a candidate would give up."""
    is_revision = isinstance(candidate.source, Revision)
    if is_revision and LOGIN_REMOVED not in session.policy.allowed:
        return []  # `keeping_logins` has given it the present ones.
    live = routes_of(before.specs)
    # An interrupted release may already have removed the last good one's login from the labels.
    good = routes_of(history.last_good.specs) if history.last_good else []
    changes = [*removed_logins(live, candidate.routes), *removed_logins(good, candidate.routes)]
    changes += _recorded_removals(session, candidate.routes, before)
    if is_revision:
        changes += restored_passwords(live, candidate.routes)
    return list(dict.fromkeys(changes))


def keeping_logins(
    session: AppSession, target: Revision, before: StackState, history: StackHistory
) -> Revision:
    """Return the revision as a rollback or a restore of data releases it."""
    if LOGIN_REMOVED in session.policy.allowed:
        return target
    later = [old.specs for old in reversed(history.revisions) if old.converged and old.number > target.number]
    recorded = _recorded(session, routes_of(target.specs), before)
    kept = with_present_logins(target, [before.specs, *later], recorded)
    if later and history.log and history.log[-1].stage != Stage.CONVERGED:
        # The labels of an unfinished release may lack a login that the router still requires.
        kept = with_present_logins(kept, later, recorded)
        kept = with_present_logins(kept, [before.specs], ())
    return kept


def report_kept_logins(session: AppSession, original: Revision, kept: Revision) -> None:
    """Name each service whose login is not that of its revision, and the command that restores that too."""
    command = session.application.command("rollback", str(original.number), "--allow", LOGIN_REMOVED)
    changed = set(routes_of(kept.specs)) - set(routes_of(original.specs))
    for service in sorted({route.service for route in changed}):
        remedy = f"For the access that revision {original.number} had, run `{command}`"
        session.say(service, f"warning: it keeps the present login and password. {remedy}")


def _recorded_removals(session: AppSession, wanted: Sequence[Route], before: StackState) -> Iterator[Finding]:
    """Report the logins that only the record still knows."""
    recorded = _recorded(session, wanted, before)
    if not (live := _current_routes(before)):
        yield from removed_logins(recorded, wanted)
        return
    for gone in unrouted_logins(recorded, live):
        returning = [new for new in wanted if gone.service == new.service or gone.address == new.address]
        yield from removed_logins([gone], returning)


def _recorded(session: AppSession, wanted: Sequence[Route], before: StackState) -> list[Route]:
    """Read the record only for a public route that is not yet running."""
    live = {(route.service, route.address) for route in _current_routes(before)}
    if all(route.login or (route.service, route.address) in live for route in wanted):
        return []
    return recorded_routes(session.data, before.specs)


def _current_routes(state: StackState) -> list[Route]:
    """A stack that a swarm restore holds has the labels of a backup, which may predate its login."""
    return [] if any(map(is_held, state.specs.values())) else routes_of(state.specs)
