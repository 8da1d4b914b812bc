"""After a failed release, restore what was serving when it began, as far as that is safe for the data."""

from __future__ import annotations

from collections.abc import Sequence, Set
from dataclasses import dataclass, replace
from functools import partial

from quorate.app.database.identity import identities
from quorate.app.database.login import PASSWORD_CHANGE, password_changes
from quorate.app.needed_services import needed_services
from quorate.app.release.candidate import from_revision
from quorate.app.release.rollback_target import former_one_shots, own_servers, to_restore, without_one_shots
from quorate.app.release.session import ReleaseSession
from quorate.app.release.state import Ending, Outcome
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.login import restored_passwords
from quorate.app.routes.verdict import RouteVerdict
from quorate.deploy.findings import Finding
from quorate.deploy.follow.convergence import is_ready
from quorate.deploy.progress_events import Detail
from quorate.deploy.revisions.store import Revision, mark_unverified
from quorate.deploy.written_data import written_data
from quorate.errors import QuorateError, Unknown
from quorate.swarm.retry import Deadline
from quorate.swarm.state.stacks import StackState

_MIN_TIMEOUT_SECONDS = 900.0
"""A short --timeout may be why the release failed."""


@dataclass(frozen=True)
class _RestorePlan:
    """The services to restore, and how the release ends once that has succeeded."""

    ending: Ending
    reason: str = ""
    services: Set[str] = frozenset()


def restore(
    session: ReleaseSession,
    serving: Revision | None,
    verdict: RouteVerdict,
    *,
    content: str,
    roll_back: bool,
    wanted: Sequence[Route] = (),
) -> None:
    """Restore `serving`, and set the session's outcome.

    `content` identifies the failed release, and `wanted` has its routes.
    """
    state = session.state
    unfinished = state.outcome
    try:
        ending, reason = _restore(
            session, serving, verdict, content=content, roll_back=roll_back, wanted=wanted
        )
    except Unknown as error:
        state.outcome = unfinished
        raise Unknown(f"the release has failed, and its rollback may be incomplete: {error}") from error
    except QuorateError as error:
        ending = Ending.NOT_RESTORED
        reason = f"the rollback has failed too: {error}"
    state.outcome = replace(state.outcome, ending=ending, reason=reason)


def _restore(
    session: ReleaseSession,
    serving: Revision | None,
    verdict: RouteVerdict,
    *,
    content: str,
    roll_back: bool,
    wanted: Sequence[Route],
) -> tuple[Ending, str]:
    """Return how the release has ended, and the reason if it was not restored."""
    state = session.state
    present = session.look()
    if serving is None:
        routes = routes_of(present.specs)
        session.set_routes(routes, serving=routes)
        return Ending.NOT_RESTORED, "there is no earlier good release"

    serving = _on_current_data(session, serving, present)
    risks = _data_risks(session, serving, present)
    plan = _plan_restore(
        serving,
        present,
        [risk for risk in risks if risk.code != PASSWORD_CHANGE],
        exempt=own_servers(serving.specs, session.pull_access.is_built),
        is_migrating=state.deployment.is_migrating,
        roll_back=roll_back,
    )
    state.outcome = _outcome_if_interrupted(state.outcome, plan, risks)
    for change in restored_passwords(wanted, routes_of(serving.specs)):
        session.say(change.subject, f"warning: {change.cause}")
    if plan.services or plan.ending is Ending.UNCHANGED:
        state.restored_setups = session.setups.restore_logins(serving, present, password_changes(risks))
    if plan.services:
        is_whole = plan.ending is Ending.RESTORED
        _write(session, serving, verdict, plan.services, content=content, is_whole=is_whole)

    after = session.look()
    if plan.ending is Ending.UNCHANGED:
        session.set_routes(routes_of(after.specs))
    else:
        _settle_routes(session, serving, after)
    if plan.ending is Ending.NOT_RESTORED:
        return plan.ending, plan.reason
    session.data.finish(present.specs, after.specs)
    if restarting := former_one_shots(serving, after):
        return Ending.NOT_RESTORED, f"{restarting[0]} had finished and now keeps restarting"
    return plan.ending, ""


def _on_current_data(session: ReleaseSession, serving: Revision, present: StackState) -> Revision:
    """A new database may already have writes, so the restored services stay on it, if it has started."""
    target = session.on_current_data(serving, present)
    containers = {name for name, identity in identities(present.specs).items() if not identity}
    moved = {name for name in containers if target.specs.get(name) != serving.specs.get(name)}
    if not all(is_ready(present, service) for service in present.services if service.name in moved):
        return serving
    session.state.has_switched = target is not serving
    return target


def _data_risks(session: ReleaseSession, serving: Revision, present: StackState) -> list[Finding]:
    # A few rejected tasks are enough to displace the last one that ran from Swarm's history.
    tasks = dict(session.state.deployment.seen_tasks)
    tasks |= {task.id: task for task in present.tasks}
    with_seen_tasks = replace(present, tasks=tuple(tasks.values()))
    return session.rollback_risks(serving, with_seen_tasks, session.history())


def _plan_restore(
    serving: Revision,
    present: StackState,
    risks: Sequence[Finding],
    *,
    exempt: Set[str],
    is_migrating: bool,
    roll_back: bool,
) -> _RestorePlan:
    """Decide what to restore. The `exempt` services may be restored even if they share data at risk."""
    if is_migrating:
        return _RestorePlan(Ending.NOT_RESTORED, "a migration is still running")
    changed = to_restore(serving, present)
    if not changed:
        return _RestorePlan(Ending.UNCHANGED)
    if not roll_back:
        reason = risks[0].cause if risks else "--no-rollback was given"
        return _RestorePlan(Ending.NOT_RESTORED, reason)
    if not risks:
        return _RestorePlan(Ending.RESTORED, services=changed)

    # The guard of one service's data is no reason to leave the others broken, if they can still call it.
    guarded = {risk.subject for risk in risks}
    others = changed - _tied_to(guarded, serving, present, exempt)
    are_only_downgrades = all(risk.code == "data-downgrade" for risk in risks)
    have_kept_names = guarded.issubset(serving.specs)
    if others and are_only_downgrades and have_kept_names:
        return _RestorePlan(Ending.NOT_RESTORED, f"{risks[0].cause}. The other services are restored", others)
    return _RestorePlan(Ending.NOT_RESTORED, risks[0].cause)


def _tied_to(guarded: Set[str], serving: Revision, present: StackState, exempt: Set[str]) -> set[str]:
    """Add the services that would open a guarded one's data, and the new backends that it may call."""
    specs = present.specs
    volumes = {volume for name in guarded for volume in written_data(specs.get(name))}
    sharing = {name for name, spec in serving.specs.items() if volumes & written_data(spec)} - exempt
    restored, _ = without_one_shots(serving, present)
    routed = {route.service for route in routes_of(specs)}
    new_backends = needed_services(specs) - restored.specs.keys() - routed
    return {*guarded, *sharing, *new_backends}


def _outcome_if_interrupted(outcome: Outcome, plan: _RestorePlan, risks: Sequence[Finding]) -> Outcome:
    ending = Ending.RESTORING if plan.services else outcome.ending
    hazards = sorted({risk.code for risk in risks})
    return replace(outcome, ending=ending, allow=tuple(dict.fromkeys([*outcome.allow, *hazards])))


def _settle_routes(session: ReleaseSession, serving: Revision, present: StackState) -> None:
    """Route to the present services. The tasks of an update that is left unfinished keep their routes."""
    specs = present.specs
    kept = [route for route in routes_of(serving.specs) if route.service in specs]
    session.set_routes(routes_of(specs), kept)


def _write(
    session: ReleaseSession,
    serving: Revision,
    verdict: RouteVerdict,
    names: Set[str],
    *,
    content: str,
    is_whole: bool,
) -> None:
    """Restore the named services. The others are not followed: they may have been failing before."""
    session.say(session.stack, Detail(f"the release has failed; restoring revision {serving.number}"))
    before = session.wait_until_idle()
    candidate = from_revision(serving, before, session.history())
    untouched = {*serving.specs, *before.specs} - set(names)
    rules = replace(
        candidate.rules,
        untouched=untouched,
        strict_addresses=verdict.strict_in_restore,
        requires_response=not verdict.failing,
    )
    request = session.job(replace(candidate, rules=rules))
    request.deadline = Deadline(max(session.timeout, _MIN_TIMEOUT_SECONDS))
    prepared = session.prepare(request, before)
    session.set_routes(routes_of(before.specs), serving=routes_of(serving.specs))
    with request.begin(prepared, before, content=content, serving=serving.number) as deployment:
        deployment.write()
        deployment.follow()
        if deployment.has_converged and not is_whole:
            deployment.remove_retained()
            return  # A mix of two releases must not become a rollback target.
        if deployment.has_converged:
            session.set_routes(routes_of(serving.specs))
            session.retire(deployment, routes_of(serving.specs))
            session.verify(deployment, partial(verdict.failures, serving.specs, is_restore=True))
            if session.state.is_stopped or serving.unverified:
                session.leader.ask(partial(mark_unverified, stack=session.stack))
        deployment.finish()
    session.conclude(request.outcome)
