"""Replace managers with one request each, so that a blocked one can be skipped."""

from __future__ import annotations

import secrets
from collections.abc import Collection
from dataclasses import dataclass, replace

from quorate.client.follow_request import (
    RequestFailed,
    Say,
    describe_outcome,
    follow,
    forecast,
    now,
    submit,
    succeeded,
)
from quorate.client.request_table import RequestTable, current_report
from quorate.cluster.managers.roll import explained
from quorate.cluster.managers.slots import SlotGroup, image_engine, kept_instances, manager_problems
from quorate.cluster.pools.outdated import outdated
from quorate.cluster.unattended.outcome import NewNodeFailed, Skipped, find_obstacle
from quorate.contract.membership_codes import MembershipCode
from quorate.contract.requests import REFUSED, REPLACE, ReasonCode, Request, StewardAnswer


@dataclass(frozen=True)
class Managers:
    """A cluster's managers. `request` has the caller and the timeouts."""

    table: RequestTable
    slots: list[SlotGroup]
    request: Request
    say: Say

    def due(self, images: Collection[str] = ()) -> list[str]:
        """Return the outdated managers, or only those with these images, and then the kept former ones."""
        report = current_report(self.table)
        leader = {manager.instance for manager in report.managers if manager.name == report.leader}
        behind = [instance for slot in self.slots for instance in outdated(slot)]
        ids = [instance.id for instance in behind if not images or instance.launch.image in images]
        # The leader goes last, which causes only one election.
        return [*sorted(ids, key=leader.__contains__), *sorted(kept_instances(report))]

    def remaining(self) -> set[str]:
        """Return the instances that vote, or that are kept for their data or tasks."""
        report = current_report(self.table)
        return {manager.instance for manager in report.managers} | kept_instances(report)

    def problems(self) -> str:
        return manager_problems(self.table, current_report(self.table))

    def warn_of_downtime(self) -> None:
        """An attached group deregisters a manager before it launches the successor."""
        plan = self.table.plan()
        for listener in plan.listeners if plan and plan.attach_managers else ():
            if set(listener.groups) == {self.slots[0].name} and self.due():
                text = "this listener is down while its only node is replaced, unless attachManagers is false"
                self.say(listener.name, f"warning: {text}")

    def obstacle(self, instance: str) -> Skipped | None:
        # A terminating manager's drain cannot be undone, so it would stop a job at its timeout.
        return find_obstacle(forecast(self.table, self._replacement(instance)), drain_waits=False)

    def replace(self, instance: str) -> Skipped | None:
        """Replace a manager, or return the steward's refusal. Raises Failed if the replacement fails."""
        request, _ = submit(self.table, self._replacement(instance))
        answer = follow(self.table, request, lambda event: self.say(event.about, event.text))
        if answer.state == REFUSED:
            return Skipped(answer.code, answer.reason)
        if succeeded(answer):
            return None
        reason = describe_outcome(request, explained(self.table, answer, advise=False))
        if answer.code in {ReasonCode.LAUNCH_FAILED, ReasonCode.NODE_UNHEALTHY}:
            raise NewNodeFailed(reason)
        raise RequestFailed(reason, answer.code)

    def require_no_failed_launch(self) -> None:
        """Raise NewNodeFailed if the manager that an earlier run was replacing still has no successor."""
        if answer := self._failed_launch():
            raise NewNodeFailed(explained(self.table, answer, advise=False).reason)

    def replace_failed_successor(self) -> bool:
        """Replace a failed successor whose predecessor still votes, and return whether there was one.

        Raises NewNodeFailed if it was rejected and its image is still published.
        """
        report = current_report(self.table)
        rejections = [
            note
            for note, code in zip(report.notes, report.note_codes, strict=False)
            if code == MembershipCode.SUCCESSOR_REJECTED
        ]
        if not (rejections or self._failed_launch()):
            return False
        voters = {manager.instance for manager in report.managers}
        for slot in self.slots:
            for instance in (instance for instance in slot.instances() if instance.id not in voters):
                if instance.launch != slot.next_launch():
                    return self.replace(instance.id) is None
                if any(instance.id in note for note in rejections):
                    raise NewNodeFailed(f"new manager {instance.id} was unhealthy, and was not promoted")
        return False

    def _failed_launch(self) -> StewardAnswer | None:
        request = self.table.request()
        answer = self.table.answer()
        if not (request and request.unattended and answer and answer.code == ReasonCode.LAUNCH_FAILED):
            return None
        return answer if answer.roll.current in self.remaining() else None

    def _replacement(self, instance: str) -> Request:
        engine = image_engine(self.table.session, self.slots[0].next_launch().image)
        return replace(
            self.request, id=secrets.token_hex(8), kind=REPLACE, nodes=(instance,), at=now(), engine=engine
        )
