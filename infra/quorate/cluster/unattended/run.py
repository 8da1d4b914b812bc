"""The steps of an unattended upgrade, and the rollback of a faulty image."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass, field

from quorate.client.follow_request import RequestFailed, Say, find_open, follow
from quorate.client.request_table import RequestTable, current_report
from quorate.client.waiting import polls
from quorate.cluster.backups import ENABLE, backup_config, take_backup
from quorate.cluster.managers.slots import SlotGroup
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.group_states import group_states
from quorate.cluster.pools.termination import RETRY_SECONDS
from quorate.cluster.unattended.health import health_problems
from quorate.cluster.unattended.images import ClusterImages
from quorate.cluster.unattended.managers import Managers
from quorate.cluster.unattended.outcome import NewNodeFailed, Outcome
from quorate.cluster.unattended.workers import Workers
from quorate.contract.peers import require_supported_agents
from quorate.contract.requests import ReasonCode, Request
from quorate.errors import Failed
from quorate.plurals import counted
from quorate.suggestions import suggest

_SHORTAGE = re.compile(r"AWS reported: [^;]*(capacity|quota|limit|free addresses)", re.IGNORECASE)
"""Auto Scaling gives no error code for a launch that would fail with any image."""


@dataclass
class UnattendedUpgrade:
    """One run. Its methods raise Unknown, and roll nothing back, if AWS or the leader does not respond."""

    table: RequestTable
    request: Request
    say: Say
    managers: Managers
    workers: Workers
    images: ClusterImages
    outcome: Outcome = field(default_factory=Outcome)

    @classmethod
    def of(cls, table: RequestTable, request: Request, say: Say) -> UnattendedUpgrade:
        require_supported_agents(current_report(table))
        names = [table.names.slot_or_pool(group.name) for group in group_states(table.cluster, table.session)]
        slots = [SlotGroup(table.cluster, table.session, slot) for slot, _ in names if slot]
        pools = [PoolGroup(table.cluster, table.session, pool) for _, pool in names if pool]
        if not slots:
            raise Failed(f"cluster {table.cluster} has no manager groups. Run `pulumi up --refresh`")
        images = ClusterImages(table, {None: slots[0], **{pool.pool: pool for pool in pools}})
        managers = Managers(table, slots, request, say)
        workers = Workers(table, pools, request, say)
        return cls(table, request, say, managers, workers, images)

    def check(self) -> Outcome:
        """Forecast which nodes would be replaced and which skipped."""
        if other := find_open(self.table) or self.table.active_roll():
            return Outcome("in-progress", f"{other.subject} is in progress. Check again when it has ended")
        if problems := self._problems():
            return Outcome(ReasonCode.DEGRADED, f"the cluster is not healthy: {problems}")
        self.managers.warn_of_downtime()
        skipped = self.outcome.skipped
        skipped |= {name: found for name in self.managers.due() if (found := self.managers.obstacle(name))}
        for pool in self.workers.pools:
            skipped |= self.workers.obstacles(pool, self.workers.due(pool))
        self.outcome.replaced = [instance for instance in self._due() if instance not in skipped]
        self._conclude(skipped)
        return self.outcome

    def run(self) -> Outcome:
        outcome = self.outcome
        due = list[str]()
        try:
            self._finish_interrupted_run()
            self._await_health()
            if due := self._due():
                self.managers.warn_of_downtime()
                self._back_up()
                # Old managers may not understand a new agent.
                if self.managers.due() and not self.images.agent_changes():
                    self.workers.test_canary()
            self._replace_nodes()
            self._await_health()
            self._conclude(self._due())
        except NewNodeFailed as error:
            self._roll_back(error)
        except Failed as error:
            outcome.code, outcome.reason = getattr(error, "code", "") or "failed", str(error)
        remaining = self.managers.remaining().union(*(pool.size().staying for pool in self.workers.pools))
        outcome.replaced = [instance for instance in due if instance not in remaining]
        return outcome

    def _finish_interrupted_run(self) -> None:
        roll = self.workers.interrupted_roll()
        if other := find_open(self.table):
            if not other.unattended:
                raise Failed(f"{other.subject} is in progress. Wait for it with {suggest('cluster follow')}")
            follow(self.table, other, lambda event: self.say(event.about, event.text))
        self.workers.close_roll(roll)

    def _back_up(self) -> None:
        if backup_config(self.table) is None:
            self.say("backup", f"warning: backups are not enabled. {ENABLE}")
            return
        self.say("backup", "requested")
        self.outcome.backup = take_backup(self.table, self.request.seconds).last_id
        self.say("backup", f"stored {self.outcome.backup}")

    def _replace_nodes(self, faulty: Collection[str] = ()) -> None:
        """Replace the outdated nodes, or only those with `faulty` images, whose services may be failing."""
        for instance in self.managers.due(faulty):
            self._await_health(managers_only=bool(faulty))
            for _ in polls(RETRY_SECONDS, self.request.seconds):
                obstacle = self.managers.obstacle(instance) or self.managers.replace(instance)
                if obstacle is None or not obstacle.transient:
                    break
            if obstacle:
                self.outcome.skipped[instance] = obstacle
        for pool in self.workers.pools:
            self._await_health(managers_only=bool(faulty))
            self.workers.roll(pool, faulty, self.outcome.skipped)

    def _roll_back(self, failure: NewNodeFailed) -> None:
        outcome = self.outcome
        outcome.code, outcome.reason = failure.code, str(failure)
        self.say("upgrade", f"stopping: {failure}")
        try:
            for faulty, restored in (
                () if _SHORTAGE.search(str(failure)) else self.images.roll_back(failure.pool)
            ):
                outcome.rolled_back[faulty] = restored
                self.say(faulty, f"rolled back: new instances boot {restored}")
            self.workers.close_roll()
            if not outcome.rolled_back:
                outcome.reason += f". No image was rolled back. Check {suggest('cluster status')}"
                return
            self._await_health(managers_only=True)
            self._replace_nodes(outcome.rolled_back)
            if left := self._due(outcome.rolled_back):
                raise Failed(f"{', '.join(left)} could not be replaced")
            self._await_health()
        except Failed as error:
            outcome.reason += f". The rollback is incomplete: {error}"
        else:
            outcome.code = "rolled-back"
            outcome.reason += ". The previous image is current again, and no node runs the new one"

    def _await_health(self, *, managers_only: bool = False) -> None:
        shown = ""
        for _ in polls(RETRY_SECONDS, self.request.seconds):
            if not (problems := self.managers.problems() if managers_only else self._problems()):
                return
            if problems != shown:
                self.say("cluster", f"waiting: {problems}")
            shown = problems
            if self.managers.replace_failed_successor():
                self._await_health(managers_only=managers_only)  # The timeout starts again.
                return
        self.managers.require_no_failed_launch()
        reason = f"the cluster is not healthy after {self.request.seconds:.0f} s: {shown}"
        raise RequestFailed(reason, ReasonCode.DEGRADED)

    def _problems(self) -> str:
        problems = health_problems(current_report(self.table), self.workers.pools)
        return "; ".join(filter(None, (self.managers.problems(), *problems)))

    def _due(self, images: Collection[str] = ()) -> list[str]:
        workers = (instance for pool in self.workers.pools for instance in self.workers.due(pool, images))
        return [*self.managers.due(images), *workers]

    def _conclude(self, outdated: Collection[str]) -> None:
        """Fail if a node is left. It need not have been skipped: another image may have been published."""
        if outdated:
            self.outcome.code = ReasonCode.NODES_OUTDATED
            self.outcome.reason = (
                f"{counted(len(outdated), 'node')} left outdated: {', '.join(outdated)}. Remove each "
                f"obstacle and run this again, or give your consent to {suggest('cluster replace NODE')}"
            )
