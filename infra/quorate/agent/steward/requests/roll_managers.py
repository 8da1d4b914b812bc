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
from quorate.agent.steward.requests.hand_over_services import check_global_services, check_handover
from quorate.agent.steward.state.actions import Label, ReplaceManager, RequestBackup
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.labels import LABEL_REJECTED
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
    response = StewardAnswer(request.id, until=view.snapshot.utc + request.seconds, roll=roll)
    for note in (*forecast.notes, f"{len(roll.queued)} to replace; {describe_tolerance(view)}"):
        response = _with_event(view, response, "managers", note)
    if not backup:
        return response
    draft.do(RequestBackup(_with_event(view, response, "backup", "requested")))
    return None


@dataclass(frozen=True)
class ManagerRoll:
    """One pass of a roll. Each method returns the next response."""

    view: ClusterView
    request: Request
    draft: Draft
    moves: Moves | None = None

    def advance(self, answer: StewardAnswer) -> StewardAnswer:
        demoted = self._demoted_node(answer) if self.moves else None
        if self.moves and demoted:
            handover = check_handover(self.view, self.request, answer, demoted, self.moves)
            answer = replace(answer, counts=handover.counts)
            if handover.obstacle:
                self.moves.postponed.add(demoted.id)
                answer = self._keep(answer, demoted, handover.obstacle, failed=handover.failed)
                unhealthy = self.request.unattended and handover.on_successor and answer.state == FAILED
                return replace(answer, code=ReasonCode.NODE_UNHEALTHY) if unhealthy else answer
        return self._advance(answer)

    def _demoted_node(self, response: StewardAnswer) -> Node | None:
        """Return the node that is being replaced, once it has left Raft, if it may run tasks."""
        old = self.view.assignment_of.get(response.roll.current)
        if old is None or old.stays or not self.view.plan.managers_schedulable:
            return None
        return next((node for node in self.view.nodes_of(old) if not (node.member or node.down)), None)

    def _keep(self, response: StewardAnswer, old: Node, obstacle: str, *, failed: bool) -> StewardAnswer:
        """Wait for the old node's services. Label the node before the request ends, so that it stays."""
        instance = response.roll.current
        if not (failed or self.request.cancel or self.view.snapshot.utc >= response.until):
            return _with_event(self.view, response, instance, f"waiting: {obstacle}")
        if old.labels.get(LABEL_KEPT) != self.request.id:
            self.draft.do(Label(old.id, {LABEL_KEPT: self.request.id}))
            self.draft.poll_within(0.0)
            return response
        reason = (
            f"{obstacle}. {instance} is no longer a manager, but is kept with its tasks. Fix the service, "
            f"then run `quorate cluster replace {instance}`"
        )
        if failed:
            return self._stop(response, ReasonCode.TASK_FAILED, reason)
        if self.request.cancel:
            return self._stop(response, ReasonCode.CANCELLED, f"cancelled: {reason}")
        return self._stop(
            response, ReasonCode.TIMED_OUT, f"timed out after {self.request.seconds:.0f} s: {reason}"
        )

    def _advance(self, response: StewardAnswer) -> StewardAnswer:
        if self.request.cancel:
            return self._stop(response, ReasonCode.CANCELLED, "cancelled")
        if response.roll.awaits_backup:
            return self._await_backup(response)
        if not response.roll.current:
            return self._choose_next(response)
        old = self.view.assignment_of.get(response.roll.current)
        if old is not None and old.stays:
            if waiting := self._check(response, old):
                return waiting
            self.draft.do(ReplaceManager(old.id, code=MembershipCode.REQUESTED))
            return self._wait(response, old.id, "requesting a successor")
        return self._await_successor(replace(response, changed=True))

    def _await_backup(self, response: StewardAnswer) -> StewardAnswer:
        backup = self.view.snapshot.backup
        if backup is None:
            return self._wait(response, "backup", "requested", ReasonCode.BACKUP_FAILED)
        if backup.failure:
            reason = (
                f"the backup failed: {backup.failure}. To continue without one, for example to add disk or "
                "memory, run `quorate cluster replace NODE` for each manager"
            )
            return self._stop(response, ReasonCode.BACKUP_FAILED, reason)
        response = _with_event(self.view, response, "backup", f"stored {backup.last_id}")
        return self._next_step(response, replace(response.roll, awaits_backup=False))

    def _choose_next(self, response: StewardAnswer) -> StewardAnswer:
        view = self.view
        listed = [instance for instance in response.roll.queued if instance in view.assignment_of]
        remaining = in_order(view, [view.assignment_of[instance] for instance in listed])
        if not remaining:
            if view.empty_slots and self.request.kind == ROLL_MANAGERS:
                text = f"{view.empty_slots[0].name} has no healthy manager"
                return self._wait(response, "managers", text, ReasonCode.DEGRADED)
            return replace(response, state=DONE)
        target = remaining[0]
        queued = tuple(instance for instance in response.roll.queued if instance != target.id)
        roll = replace(response.roll, queued=queued, current=target.id, slot=target.slot or "")
        if blocked := self._check(response, target):
            return blocked
        return self._next_step(response, roll)

    def _check(self, response: StewardAnswer, old: Assignment) -> StewardAnswer | None:
        """Apply the quorum and data gates. Return None if the instance may be terminated now."""
        view = self.view
        if problem := why_degraded(view, self.request, old):
            return self._wait(response, "managers", f"paused: {problem}", ReasonCode.DEGRADED)
        unconfirmed_others = view.snapshot.unconfirmed - {node.id for node in view.nodes_of(old)}
        if unconfirmed_others or may_count_dead(view, self.draft):
            return self._wait(response, "managers", "verifying the voters", ReasonCode.DEGRADED)
        assessment = TerminationChecker(view, self.draft).check(
            old.id, delete_volumes=self.request.delete_volumes
        )
        if assessment.refused:
            code, reason = summarize(termination_refusals([assessment], (), self.request.delete_volumes))
            return self._stop(response, code, reason)
        return None if assessment.allowed else self._wait(response, old.id, assessment.reason)

    def _await_successor(self, response: StewardAnswer) -> StewardAnswer:
        view = self.view
        roll = response.roll
        staying = [host.id for host in view.assignments if host.slot == roll.slot and host.stays]
        launched = dict.fromkeys([*roll.launched, *staying])  # Each instance once, in order.
        roll = replace(roll, launched=tuple(launched))
        response = replace(response, roll=roll)
        successor = next(
            (node for node in view.members if node.instance in staying and view.proven(node)), None
        )
        if successor is None and any(slot.name == roll.slot for slot in view.plan.slots):
            return self._await_promotion(response, staying)
        if kept := kept_managers(view, self.draft).get(roll.current):
            if kept.outcome in {Outcome.DATA, Outcome.PROTECTED}:
                code, reason = summarize(termination_refusals([kept], (), self.request.delete_volumes))
                return self._stop(response, code, reason)
            return self._wait(response, roll.current, kept.reason, CODES[kept.outcome])
        new_instance = successor.instance if successor else None
        if text := self._unfinished(roll, new_instance):
            return self._wait(response, roll.current, self._membership_delay(roll.current) or text)
        # A response is written only after a Raft write in the same pass (see apply.py), so this is proven.
        text = f"replaced by {successor.instance} (engine {successor.engine})" if successor else "removed"
        text += ", and the swarm committed a write"
        response = _with_event(view, response, roll.current, f"{text}; {describe_tolerance(view)}")
        roll = RollProgress(roll.queued, replaced=(*roll.replaced, roll.current))
        return self._choose_next(self._next_step(response, roll))

    def _await_promotion(self, response: StewardAnswer, staying: list[str]) -> StewardAnswer:
        roll = response.roll
        for note in self.draft.notes:
            if note.about == roll.slot and note.code == MembershipCode.ENGINE_DOWNGRADE:
                return self._stop(response, ReasonCode.ENGINE_DOWNGRADE, note.text)
        failed = [instance for instance in roll.launched if instance not in staying]
        if len(failed) >= MAX_FAILED_LAUNCHES:
            return self._stop(response, ReasonCode.LAUNCH_FAILED, f"{', '.join(failed)} failed to join")
        if not staying:
            text = f"waiting for {roll.slot} to launch a successor"
        elif staying[0] in self.view.nodes_labelled:
            if self.request.unattended and roll.approved != staying[0]:
                return self._test_successor(response, staying[0])
            text = f"waiting for {staying[0]} to be promoted and hold the log"
            return self._wait(response, roll.current, self._membership_delay(staying[0]) or text)
        else:
            text = f"waiting for {staying[0]} to join"
        return self._wait(response, roll.current, text, ReasonCode.LAUNCH_FAILED)

    def _membership_delay(self, instance: str) -> str:
        """Return the note on why the quorum rules delay the instance's promotion or demotion, if they do."""
        codes = {MembershipCode.QUORUM_AT_RISK, MembershipCode.AWAITING_SUCCESSOR}
        return next(
            (note.text for note in self.draft.notes if note.about == instance and note.code in codes), ""
        )

    def _test_successor(self, response: StewardAnswer, instance: str) -> StewardAnswer:
        """Approve a successor after the bake time, or reject it. See `membership/probation.py`."""
        view = self.view
        roll = response.roll
        now = self.view.snapshot.utc
        nodes = view.nodes_labelled[instance]
        node = next((node for node in nodes if node.ready), nodes[0])
        failed, waiting = self._successor_problems(roll.slot, node)
        problems = "; ".join(failed or waiting)
        if LABEL_REJECTED in node.labels:
            cause = problems or "it was unhealthy"
            reason = f"{instance} is not promoted: {cause}"
            return self._stop(response, ReasonCode.NODE_UNHEALTHY, reason)
        if failed or waiting:
            if failed or now >= response.until:
                self.draft.do(Label(node.id, {LABEL_REJECTED: self.request.id}))
            response = replace(response, roll=replace(roll, healthy_since={}))
            return _with_event(view, response, instance, f"waiting: {problems}")
        since = roll.healthy_since.get(instance, now)
        if now - since >= self.request.bake_seconds:
            return self._next_step(response, replace(roll, approved=instance))
        response = replace(response, roll=replace(roll, healthy_since={instance: since}))
        text = f"is promoted if it stays healthy for {self.request.bake_seconds:.0f} s"
        return _with_event(view, response, instance, text)

    def _successor_problems(self, slot: str, node: Node) -> tuple[list[str], list[str]]:
        if not node.ready:
            return [], [f"{node.hostname_or_id} is not ready"]
        old = next((other for other in self.view.members_of_slot.get(slot, ()) if other != node), None)
        if old is None or not self.view.plan.managers_schedulable:
            return [], []
        if not self.view.snapshot.workload_known:
            return [], ["the steward cannot read services and tasks"]
        return check_global_services(self.view, old, [node])

    def _unfinished(self, roll: RollProgress, new: str | None) -> str:
        view = self.view
        old = view.assignment_of.get(roll.current)
        is_terminating = old is not None and (old.listed.ending or old.listed.retained)
        # Once a manager has left the swarm, the next step need not wait for its termination hook.
        unreleased = is_terminating and not roll.queued
        if roll.current in view.nodes_labelled or unreleased:
            return f"{new} holds the Raft log; removing the old manager" if new else "removing the manager"
        if new and (not view.assignment_of[new].listed.in_service or new in TargetsView(view).awaited):
            return f"waiting for {new} to be in service"
        if any(node.instance and node.state == "unknown" for node in view.snapshot.nodes):
            return "waiting for the nodes to reconnect to the new leader"
        return ""

    def _next_step(self, response: StewardAnswer, roll: RollProgress) -> StewardAnswer:
        """Restart the timeout, which applies to each step."""
        seconds = self.request.seconds + self.request.bake_seconds + leaving_seconds(self.view.plan)
        return replace(response, roll=roll, counts={}, until=self.view.snapshot.utc + seconds)

    def _wait(
        self, response: StewardAnswer, about: str, text: str, code: str = ReasonCode.TIMED_OUT
    ) -> StewardAnswer:
        if self.view.snapshot.utc < response.until:
            return _with_event(self.view, response, about, text)
        return self._stop(response, code, f"timed out after {self.request.seconds:.0f} s ({about}: {text})")

    def _stop(self, response: StewardAnswer, code: str, reason: str) -> StewardAnswer:
        roll = response.roll
        reason += f". Replaced: {', '.join(roll.replaced) or 'none'}"
        nodes = self.view.nodes_labelled.get(roll.current, [])
        if any(node.member and self.view.departing(node) for node in nodes):
            reason += (
                f". AWS cannot undo the termination of {roll.current}, but it stays a manager until a "
                "successor holds the Raft log"
            )
        state = CANCELLED if code == ReasonCode.CANCELLED else FAILED
        return replace(response, state=state, code=code, reason=reason)


def _with_event(view: ClusterView, response: StewardAnswer, about: str, text: str) -> StewardAnswer:
    return replace(response, events=response.with_events(format_timestamp(view.snapshot.utc), {about: text}))
