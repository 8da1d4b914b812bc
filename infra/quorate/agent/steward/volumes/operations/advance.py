"""Starts an operator's request, and takes it through its steps.

Each step is stored with its effect, so a new leader continues where the last one stopped. Every operation
ends with `_RESUME`, which also undoes one that failed or was cancelled.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.agent.steward.volumes.draft import VolumeDraft, VolumeEvent
from quorate.agent.steward.volumes.operations import housekeeping, importing, restoring
from quorate.agent.steward.volumes.operations.run import FAILING_SECONDS, Abort, Run, Step, Unread
from quorate.agent.steward.volumes.operations.services import start_services
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import Role
from quorate.contract.requests import CANCELLED, DONE, FAILED, REFUSED
from quorate.contract.volume_options import VOLUME_NAME
from quorate.contract.volume_requests import (
    ADOPT,
    DELETE,
    DETACH,
    IMPORT,
    MOVE,
    RESTORE,
    SNAPSHOT,
    VolumeOperation,
    VolumeRequest,
)
from quorate.timestamps import parse_timestamp

EXPIRY_SECONDS = 900.0  # AWS rejects the operator's calls if their clock is off by more
UNREAD_SECONDS = 20.0  # until a request is refused because its inputs cannot be read
_PROCEDURES = {
    SNAPSHOT: housekeeping.SNAPSHOT_VOLUME,
    RESTORE: restoring.RESTORE_VOLUME,
    MOVE: restoring.MOVE_VOLUME,
    DETACH: housekeeping.DETACH_VOLUME,
    DELETE: housekeeping.DELETE_VOLUME,
    ADOPT: housekeeping.ADOPT_VOLUMES,
    IMPORT: importing.IMPORT_VOLUME,
}


def advance_operation(view: VolumeView, draft: VolumeDraft) -> None:
    """Advance the unfinished operation by at most one step, or else start a new request."""
    last = draft.registry.operation
    request = view.request
    if last and not last.finished:
        run = Run(view, draft, last)
        if request and request.id == last.request.id:
            run.resolve(
                cancel=request.cancel or last.request.cancel,
                local_removed=request.local_removed or last.request.local_removed,
            )
        _continue(run)
    elif request and (last is None or request.after == last.request.id):
        run = Run(view, draft, VolumeOperation(request))
        if not _start(run):
            return
    else:
        return
    if run.operation != last:
        draft.registry = replace(draft.registry, operation=run.operation)


def _start(run: Run) -> bool:
    """Plan the operation, and return whether the request has a response."""
    # Plan on a separate draft first, so that a check or a refusal changes nothing.
    trial = Run(run.view, VolumeDraft(run.view), run.operation)
    try:
        _validate(run.request, run.view.utc)
        procedure = _PROCEDURES[run.request.kind]
        procedure.plan(trial)
    except Unread as unread:
        run.update(state=REFUSED, reason=f"the leader cannot read {unread}. Check `quorate cluster status`")
        return run.lasted("unread") >= UNREAD_SECONDS
    except Abort as refusal:
        run.update(state=REFUSED, reason=str(refusal))
        return True
    if run.request.check or not trial.operation.effects:
        run.operation = replace(trial.operation, state=DONE)
    else:
        procedure.plan(run)
        _record(run, "started", f"requested by {run.request.by:.200}")
        _enter(run, procedure.steps[0])
    return True


def _validate(request: VolumeRequest, utc: float) -> None:
    if request.kind not in _PROCEDURES:
        raise Abort("the leader does not know this command. Upgrade the managers")
    if request.kind != ADOPT and not VOLUME_NAME.fullmatch(request.name):
        raise Abort("invalid volume name")
    if request.cancel:
        raise Abort("it was cancelled before it started")
    try:
        age = utc - parse_timestamp(request.at).timestamp()
    except ValueError:
        raise Abort("the request has no valid time") from None
    if age > EXPIRY_SECONDS:
        raise Abort(f"no leader saw the request within {EXPIRY_SECONDS:.0f} s. Repeat the command")


def _continue(run: Run) -> None:
    procedure = _PROCEDURES.get(run.request.kind)
    steps = [*procedure.steps, _RESUME] if procedure else [_RESUME]
    step = next((step for step in steps if step.name == run.operation.step), None)
    if step is None:
        _abort(run, FAILED, "the new leader does not know this step. Upgrade the managers")
    elif run.request.cancel and not step.final:
        _abort(run, CANCELLED, "an operator cancelled it")
    elif _advance(run, step):
        if step is _RESUME:
            _finish(run)
        else:
            _enter(run, steps[steps.index(step) + 1])


def _advance(run: Run, step: Step) -> bool:
    """Return whether the step is complete."""
    waited = run.lasted()
    detail = ""
    try:
        if step.advance(run):
            return True
    except Unread as unread:
        detail = f": cannot read {unread}"
    except Abort as abort:
        _abort(run, FAILED, str(abort))
        return False
    if waited >= step.seconds:
        reason = f"timed out after {step.seconds:.0f} s while {step.activity}{detail}"
        _abort(run, FAILED, f"{reason}. {step.advice}")
    return False


def _enter(run: Run, step: Step) -> None:
    run.update(step=step.name)
    if step is not _RESUME or run.operation.stopped:
        run.report(step.activity)


def _abort(run: Run, outcome: str, reason: str) -> None:
    if run.operation.step != _RESUME.name:
        run.update(outcome=outcome, reason=reason, notes=())
        _enter(run, _RESUME)
        return
    sentences = (run.operation.reason, reason, "The leader keeps trying to start the service")
    run.update(outcome=outcome, reason=". ".join(sentence for sentence in sentences if sentence))
    _finish(run)


def _resume(run: Run) -> bool:
    for volume in run.draft.registry.named(run.name):
        if volume.role is Role.STAGED:
            run.draft.retire(volume.key)
            run.note(f"delete the unfinished copy with `quorate cluster volume delete {run.name} --retired`")
        elif volume.held:
            run.draft.put(replace(volume, held=False))
    return start_services(run)


def _finish(run: Run) -> None:
    run.update(state=run.operation.outcome or DONE)
    _record(run, run.operation.state, run.operation.reason)


def _record(run: Run, action: str, detail: str) -> None:
    message = f"{run.request.subject} {action}"
    if detail:
        message += f": {detail}"
    run.draft.events.append(VolumeEvent(action, run.name, run.request.kind, message))


_RESUME = Step("resume", "starting its tasks", _resume, 2 * FAILING_SECONDS, final=True)
