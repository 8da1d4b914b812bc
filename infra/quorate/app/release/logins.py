"""A release from files needs consent to drop a login. A rollback keeps the login, unless it has consent."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.app.deployed.record import Specs
from quorate.app.deployed.serving import StackHistory
from quorate.app.release.candidate import Candidate
from quorate.app.routes.kept_logins import unrouted_logins, with_present_logins
from quorate.app.routes.labels import UNMATCHED_LOGIN, Route, routes_of
from quorate.app.routes.login import LOGIN_REMOVED, removed_logins, restored_passwords, uncovered_addresses
from quorate.app.routes.login_record import recorded_routes
from quorate.app.session import AppSession
from quorate.deploy.findings import Finding
from quorate.deploy.revisions.store import Revision
from quorate.swarm.state.deployments import Stage
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.stacks import StackState


def login_changes(
    session: AppSession, candidate: Candidate, before: StackState, history: StackHistory
) -> list[Finding]:
    """Return the logins and passwords that a candidate would give up."""
    is_revision = isinstance(candidate.source, Revision)
    live = routes_of(before.specs)
    if is_revision and LOGIN_REMOVED not in session.policy.allowed:
        # `keeping_logins` has given its services the present ones, but cannot keep a service that it lacks.
        return [replace(found, is_advice=True) for found in uncovered_addresses(live, candidate.routes)]
    # An interrupted release may already have removed the last good one's login from the labels.
    good = routes_of(history.last_good.specs) if history.last_good else []
    changes: list[Finding] = []
    for old in (live, good):
        changes += [*removed_logins(old, candidate.routes), *uncovered_addresses(old, candidate.routes)]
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
    releases = [before.specs, *later]
    if any(map(is_held, before.specs.values())):
        releases = [_without_outdated(specs, recorded) for specs in releases]
    kept = with_present_logins(target, releases, recorded)
    if later and history.log and history.log[-1].stage != Stage.CONVERGED:
        # The labels of an unfinished release may lack a login that the router still requires.
        kept = with_present_logins(kept, later, recorded)
        kept = with_present_logins(kept, [before.specs], ())
    return kept


def report_kept_logins(session: AppSession, original: Revision, kept: Revision) -> None:
    """Name each service whose login is not that of its revision, and the command that restores that too."""
    command = session.application.command("rollback", str(original.number), "--allow", LOGIN_REMOVED)
    changed = set(routes_of(kept.specs)) - set(routes_of(original.specs))
    remedy = f"For the access that revision {original.number} had, run `{command}`"
    for service, login in sorted({(route.service, route.login) for route in changed}):
        access = "it keeps the present login and password"
        if login == UNMATCHED_LOGIN:
            access = (
                "it admits no visitor, because no good revision has the password of its login. "
                f"To apply the stored one, run `{session.application.command('deploy')}`"
            )
        session.say(service, f"warning: {access}. {remedy}")


def _without_outdated(backup: Specs, recorded: Sequence[Route]) -> Specs:
    """Omit the public services of a backup that the record has superseded."""
    outdated = {route.service for route in routes_of(backup) if not route.login} if recorded else set()
    return {name: spec for name, spec in backup.items() if name not in outdated}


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
