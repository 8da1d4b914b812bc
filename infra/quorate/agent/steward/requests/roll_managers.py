"""Replaces managers one at a time for `roll --managers` and `replace`.

A step only terminates an instance through its hook. The membership rules then promote the successor and
demote the old manager, as for any other termination. Each step is recorded in the response before it begins,
so neither a new leader nor a stale group listing can start a second one.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

from quorate.agent.steward.data.kept_managers import kept_managers
from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.drain.terminating_nodes import LABEL_KEPT
from quorate.agent.steward.ingress.targets_view import TargetsView, leaving_seconds
from quorate.agent.steward.membership.remove_dead_nodes import may_count_dead
from quorate.agent.steward.requests.check_managers import (
    check_managers,
    describe_tolerance,
    in_order,
    why_degraded,
)
from quorate.agent.steward.requests.hand_over_services import check_handover
from quorate.agent.steward.state.actions import Label, ReplaceManager, RequestBackup
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.membership_codes import MembershipCode
from quorate.contract.requests import (
    CANCELLED,
    DONE,
    FAILED,
    REFUSED,
    ROLL_MANAGERS,
    ReasonCode,
    Request,
    RollProgress,
    StewardAnswer,
)
from quorate.swarm.rules.refusals import summarize
from quorate.swarm.rules.termination import CODES, Outcome, termination_refusals
from quorate.swarm.state.snapshot import Node
from quorate.timestamps import format_timestamp

MAX_FAILED_LAUNCHES = 2  # a single failure may be the hardware's fault rather than the image's


def begin_roll(view: ClusterView, request: Request, draft: Draft) -> StewardAnswer | None:
    """Return the initial response, or None if there is none to write in this pass."""
    forecast = check_managers(view, request, draft)
    if forecast is None:
        return None
    if forecast.refused:
        return StewardAnswer(request.id, REFUSED, reason=forecast.refused, code=forecast.code)
    backup = request.kind == ROLL_MANAGERS and view.plan.backup is not None
    roll = RollProgress(queued=tuple(forecast.chosen), awaits_backup=backup)
    answer = StewardAnswer(request.id, until=view.snapshot.utc + request.seconds, roll=roll)
    for note in (*forecast.notes, f"{len(roll.queued)} to replace; {describe_tolerance(view)}"):
        answer = _noted(view, answer, "managers", note)
    if not backup:
        return answer
    draft.do(RequestBackup(_noted(view, answer, "backup", "requested")))
    return None


@dataclass(frozen=True)
class ManagerRoll:
    """One pass of a roll. Each method returns the next response."""

    view: ClusterView
    request: Request
    draft: Draft
    moves: Moves | None = None

    def advance(self, answer: StewardAnswer) -> StewardAnswer:
        if self.moves and (demoted := self._demoted_node(answer)):
            handover = check_handover(self.view, self.request, answer, demoted, self.moves)
            answer = replace(answer, counts=handover.counts)
            if handover.obstacle:
                self.moves.postponed.add(demoted.id)
                return self._keep(answer, demoted, handover.obstacle, failed=handover.failed)
        return self._advance(answer)

    def _demoted_node(self, answer: StewardAnswer) -> Node | None:
        """Return the node that is being replaced, once it has left Raft, if it may run tasks."""
        old = self.view.assignment_of.get(answer.roll.current)
        if old is None or old.stays or not self.view.plan.managers_schedulable:
            return None
        return next((node for node in self.view.nodes_of(old) if not (node.member or node.down)), None)

    def _keep(self, answer: StewardAnswer, old: Node, obstacle: str, *, failed: bool) -> StewardAnswer:
        """Wait for the old node's services. Label the node before the request ends, so that it stays."""
        instance = answer.roll.current
        if not (failed or self.request.cancel or self.view.snapshot.utc >= answer.until):
            return _noted(self.view, answer, instance, f"waiting: {obstacle}")
        if old.labels.get(LABEL_KEPT) != self.request.id:
            self.draft.do(Label(old.id, {LABEL_KEPT: self.request.id}))
            self.draft.poll_within(0.0)
            return answer
        reason = (
            f"{obstacle}. {instance} is no longer a manager, but is kept with its tasks. Fix the service, "
            f"then run `quorate cluster replace {instance}`"
        )
        if failed:
            return self._stop(answer, ReasonCode.TASK_FAILED, reason)
        if self.request.cancel:
            return self._stop(answer, ReasonCode.CANCELLED, f"cancelled: {reason}")
        return self._stop(
            answer, ReasonCode.TIMED_OUT, f"timed out after {self.request.seconds:.0f} s: {reason}"
        )

    def _advance(self, answer: StewardAnswer) -> StewardAnswer:
        if self.request.cancel:
            return self._stop(answer, ReasonCode.CANCELLED, "cancelled")
        if answer.roll.awaits_backup:
            return self._await_backup(answer)
        if not answer.roll.current:
            return self._choose_next(answer)
        old = self.view.assignment_of.get(answer.roll.current)
        if old is not None and old.stays:
            if waiting := self._check(answer, old):
                return waiting
            self.draft.do(ReplaceManager(old.id, code=MembershipCode.REQUESTED))
            return self._wait(answer, old.id, "requesting a successor")
        return self._await_successor(replace(answer, changed=True))

    def _await_backup(self, answer: StewardAnswer) -> StewardAnswer:
        backup = self.view.snapshot.backup
        if backup is None:
            return self._wait(answer, "backup", "requested", ReasonCode.BACKUP_FAILED)
        if backup.failure:
            reason = (
                f"the backup failed: {backup.failure}. To continue without one, for example to add disk or "
                "memory, run `quorate cluster replace NODE` for each manager"
            )
            return self._stop(answer, ReasonCode.BACKUP_FAILED, reason)
        answer = _noted(self.view, answer, "backup", f"stored {backup.last_id}")
        return self._next_step(answer, replace(answer.roll, awaits_backup=False))

    def _choose_next(self, answer: StewardAnswer) -> StewardAnswer:
        view = self.view
        left = in_order(
            view, [view.assignment_of[one] for one in answer.roll.queued if one in view.assignment_of]
        )
        if not left:
            if view.empty_slots and self.request.kind == ROLL_MANAGERS:
                text = f"{view.empty_slots[0].name} has no healthy manager"
                return self._wait(answer, "managers", text, ReasonCode.DEGRADED)
            return replace(answer, state=DONE)
        queued = tuple(one for one in answer.roll.queued if one != left[0].id)
        roll = replace(answer.roll, queued=queued, current=left[0].id, slot=left[0].slot or "")
        return self._check(answer, left[0]) or self._next_step(answer, roll)

    def _check(self, answer: StewardAnswer, old: Assignment) -> StewardAnswer | None:
        """Apply the quorum and data gates. Return None if the instance may be terminated now."""
        view = self.view
        if problem := why_degraded(view, self.request, old):
            return self._wait(answer, "managers", f"paused: {problem}", ReasonCode.DEGRADED)
        if view.snapshot.unconfirmed - {node.id for node in view.nodes_of(old)} or may_count_dead(
            view, self.draft
        ):
            return self._wait(answer, "managers", "verifying the voters", ReasonCode.DEGRADED)
        assessment = TerminationChecker(view, self.draft).check(
            old.id, delete_volumes=self.request.delete_volumes
        )
        if assessment.refused:
            return self._stop(answer, *summarize(termination_refusals([assessment])))
        return None if assessment.allowed else self._wait(answer, old.id, assessment.reason)

    def _await_successor(self, answer: StewardAnswer) -> StewardAnswer:
        view, roll = self.view, answer.roll
        staying = [one.id for one in view.assignments if one.slot == roll.slot and one.stays]
        roll = replace(roll, launched=tuple(dict.fromkeys((*roll.launched, *staying))))
        answer = replace(answer, roll=roll)
        successor = next(
            (node for node in view.members if node.instance in staying and view.proven(node)), None
        )
        if successor is None and any(slot.name == roll.slot for slot in view.plan.slots):
            return self._await_promotion(answer, staying)
        if kept := kept_managers(view, self.draft).get(roll.current):
            if kept.outcome in {Outcome.DATA, Outcome.PROTECTED}:
                return self._stop(answer, *summarize(termination_refusals([kept])))
            return self._wait(answer, roll.current, kept.reason, CODES[kept.outcome])
        if text := self._unfinished(roll, successor.instance if successor else None):
            return self._wait(answer, roll.current, text)
        # A response is written only after a Raft write in the same pass (see apply.py), so this is proven.
        text = f"replaced by {successor.instance} (engine {successor.engine})" if successor else "removed"
        text += ", and the swarm committed a write"
        answer = _noted(view, answer, roll.current, f"{text}; {describe_tolerance(view)}")
        roll = RollProgress(roll.queued, replaced=(*roll.replaced, roll.current))
        return self._choose_next(self._next_step(answer, roll))

    def _await_promotion(self, answer: StewardAnswer, staying: list[str]) -> StewardAnswer:
        roll = answer.roll
        for note in self.draft.notes:
            if (note.about, note.code) == (roll.slot, MembershipCode.ENGINE_DOWNGRADE):
                return self._stop(answer, ReasonCode.ENGINE_DOWNGRADE, note.text)
        if len(failed := [one for one in roll.launched if one not in staying]) >= MAX_FAILED_LAUNCHES:
            return self._stop(answer, ReasonCode.LAUNCH_FAILED, f"{', '.join(failed)} failed to join")
        if not staying:
            text = f"waiting for {roll.slot} to launch a successor"
        elif staying[0] in self.view.nodes_labelled:
            return self._wait(
                answer, roll.current, f"waiting for {staying[0]} to be promoted and hold the log"
            )
        else:
            text = f"waiting for {staying[0]} to join"
        return self._wait(answer, roll.current, text, ReasonCode.LAUNCH_FAILED)

    def _unfinished(self, roll: RollProgress, new: str | None) -> str:
        view = self.view
        old = view.assignment_of.get(roll.current)
        # Once a manager has left the swarm, the next step need not wait for its termination hook.
        unreleased = old and (old.listed.ending or old.listed.retained) and not roll.queued
        if roll.current in view.nodes_labelled or unreleased:
            return f"{new} holds the Raft log; removing the old manager" if new else "removing the manager"
        if new and (not view.assignment_of[new].listed.in_service or new in TargetsView(view).awaited):
            return f"waiting for {new} to be in service"
        if any(node.instance and node.state == "unknown" for node in view.snapshot.nodes):
            return "waiting for the nodes to reconnect to the new leader"
        return ""

    def _next_step(self, answer: StewardAnswer, roll: RollProgress) -> StewardAnswer:
        """Restart the timeout, which applies to each step."""
        seconds = self.request.seconds + leaving_seconds(self.view.plan)
        return replace(answer, roll=roll, counts={}, until=self.view.snapshot.utc + seconds)

    def _wait(
        self, answer: StewardAnswer, about: str, text: str, code: str = ReasonCode.TIMED_OUT
    ) -> StewardAnswer:
        if self.view.snapshot.utc < answer.until:
            return _noted(self.view, answer, about, text)
        return self._stop(answer, code, f"timed out after {self.request.seconds:.0f} s ({about}: {text})")

    def _stop(self, answer: StewardAnswer, code: str, reason: str) -> StewardAnswer:
        roll = answer.roll
        reason += f". Replaced: {', '.join(roll.replaced) or 'none'}"
        if any(n.member and self.view.departing(n) for n in self.view.nodes_labelled.get(roll.current, [])):
            reason += (
                f". AWS cannot undo the termination of {roll.current}, but it stays a manager until a "
                "successor holds the Raft log"
            )
        return replace(
            answer, state=CANCELLED if code == ReasonCode.CANCELLED else FAILED, code=code, reason=reason
        )


def _noted(view: ClusterView, answer: StewardAnswer, about: str, text: str) -> StewardAnswer:
    return replace(answer, events=answer.with_events(format_timestamp(view.snapshot.utc), {about: text}))
