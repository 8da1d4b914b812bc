"""After a failed release, restore what was serving when it began, as far as that is safe for the data."""

from __future__ import annotations

from collections.abc import Set
from dataclasses import replace
from functools import partial

from quorate.errors import QuorateError, Unknown
from quorate.operations.app.candidate import from_revision
from quorate.operations.app.release_session import ReleaseSession
from quorate.operations.app.release_state import Ending
from quorate.operations.app.rollback import former_one_shots, own_servers, to_restore, without_one_shots
from quorate.operations.app.routes import routes_of
from quorate.operations.app.routes.verdict import RouteVerdict
from quorate.operations.app.update_order import needed_services
from quorate.operations.deploy.revisions import Revision
from quorate.operations.deploy.written_data import written_data
from quorate.swarm.retry import Deadline
from quorate.swarm.state.stacks import StackState

_MIN_TIMEOUT_SECONDS = 900.0
"""A short --timeout may be why the release failed."""


def restore(
    session: ReleaseSession, serving: Revision | None, verdict: RouteVerdict, *, content: str, roll_back: bool
) -> None:
    """Set the session's outcome. `content` identifies the failed release."""
    state = session.state
    unfinished = session.state.outcome
    try:
        ending = Ending.NOT_RESTORED
        reason = "there is no earlier good release"
        if serving:
            ending, reason = _restore(session, serving, verdict, content=content, roll_back=roll_back)
        # The tasks of an update that is left unfinished keep their routes.
        specs = (present := session.look()).specs
        kept = [route for route in routes_of(serving.specs if serving else specs) if route.service in specs]
        session.set_routes(routes_of(specs), kept)
        if serving and not reason and (names := former_one_shots(serving, present)):
            ending, reason = Ending.NOT_RESTORED, f"{names[0]} had finished and now keeps restarting"
    except Unknown as error:
        state.outcome = unfinished
        raise Unknown(f"the release has failed, and its rollback may be incomplete: {error}") from error
    except QuorateError as error:
        ending = Ending.NOT_RESTORED
        reason = f"the rollback has failed too: {error}"
    state.outcome = replace(state.outcome, ending=ending, reason=reason)


def _restore(
    session: ReleaseSession, serving: Revision, verdict: RouteVerdict, *, content: str, roll_back: bool
) -> tuple[Ending, str]:
    state = session.state
    present = session.look()
    changed = to_restore(serving, present)
    # A few rejected tasks are enough to displace the last one that ran from Swarm's history.
    tasks = {**state.deployment.seen_tasks, **{task.id: task for task in present.tasks}}
    risks = session.rollback_risks(serving, replace(present, tasks=tuple(tasks.values())), session.history())
    state.outcome = replace(
        state.outcome, allow=(*state.outcome.allow, *sorted({risk.code for risk in risks}))
    )
    write = partial(_write, session, serving, verdict, content=content)
    if state.deployment.is_migrating:
        return Ending.NOT_RESTORED, "a migration is still running"
    if not changed:
        return Ending.UNCHANGED, ""
    if not roll_back:
        return Ending.NOT_RESTORED, risks[0].cause if risks else "--no-rollback was given"
    if not risks:
        write(changed, is_whole=True)
        return Ending.RESTORED, ""
    # The guard of one service's data is no reason to leave the others broken, if they can still call it.
    others = changed - _tied_to({risk.subject for risk in risks}, session, serving, present)
    if others and all(risk.code == "data-downgrade" and risk.subject in serving.specs for risk in risks):
        write(others, is_whole=False)
        return Ending.NOT_RESTORED, f"{risks[0].cause}. The other services are restored"
    return Ending.NOT_RESTORED, risks[0].cause


def _tied_to(guarded: Set[str], session: ReleaseSession, serving: Revision, present: StackState) -> set[str]:
    """Add the services that would open a guarded one's data, and the new backends that it may call."""
    specs = present.specs
    exempt = own_servers(serving.specs, session.pull_access.is_built)
    volumes = {volume for name in guarded for volume in written_data(specs.get(name))}
    sharing = {name for name, spec in serving.specs.items() if volumes & written_data(spec)} - exempt
    restored = without_one_shots(serving, present)[0].specs
    added = needed_services(specs) - restored.keys() - {route.service for route in routes_of(specs)}
    return {*guarded, *sharing, *added}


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
    session.output.event(session.stack, f"the release has failed; restoring revision {serving.number}")
    session.state.outcome = replace(session.state.outcome, ending=Ending.RESTORING)
    before = session.wait_until_idle()
    candidate = from_revision(serving, before, session.history())
    untouched = {*serving.specs, *before.specs} - set(names)
    rules = replace(
        candidate.rules,
        untouched=untouched,
        strict_addresses=verdict.strict - verdict.failing,
        requires_response=not verdict.failing,
    )
    job = session.job(replace(candidate, rules=rules))
    job.deadline = Deadline(max(session.timeout, _MIN_TIMEOUT_SECONDS))
    prepared = session.prepare(job, before)
    session.set_routes(routes_of(before.specs), routes_of(serving.specs))
    with job.begin(prepared, before, content=content, serving=serving.number) as deployment:
        deployment.write()
        deployment.follow()
        if deployment.has_converged and not is_whole:
            deployment.remove_retained()
            return  # A mix of two releases must not become a rollback target.
        if deployment.has_converged:
            session.set_routes(routes_of(serving.specs))
            deployment.remove_retained()
            session.verify(deployment, partial(verdict.failures, serving.specs, is_restore=True))
        deployment.finish()
    session.conclude(job.outcome)
