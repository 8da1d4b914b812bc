"""The leader's loop. Each pass observes, decides and applies membership first, and then the workload.

Everything after the membership stage is isolated: a failure skips one feature, which the report names.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from functools import partial

from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.agent.steward.apply import Applier, Leadership
from quorate.agent.steward.autoscale.autoscaler import Autoscaler
from quorate.agent.steward.autoscale.collect_samples import SampleCollector
from quorate.agent.steward.autoscale.pool_scaler import PoolScaler
from quorate.agent.steward.autoscale.scaling_report import DecisionLog, ScalingReporter
from quorate.agent.steward.autoscale.service_scaler import ServiceScaler
from quorate.agent.steward.data.collector import InventoryCollector
from quorate.agent.steward.decide import decide_membership, decide_workload
from quorate.agent.steward.deployments import DeploymentWatch
from quorate.agent.steward.drain.spread import SpreadWatch
from quorate.agent.steward.drain.task_watch import TaskWatch
from quorate.agent.steward.failures import SKIPPED
from quorate.agent.steward.jobs.logins import RunLogins
from quorate.agent.steward.jobs.scheduler import JobScheduler
from quorate.agent.steward.membership.check_voters import VoterCheck
from quorate.agent.steward.membership.handover import Silence, consider_handover
from quorate.agent.steward.membership.orphaned_voters import OrphanWatch
from quorate.agent.steward.membership.remove_dead_nodes import ENDED_SECONDS
from quorate.agent.steward.monitoring.health import LeaderPass
from quorate.agent.steward.monitoring.monitor import Monitor
from quorate.agent.steward.observe import Observer
from quorate.agent.steward.pacing import (
    BURST_SECONDS,
    FAILED_WRITE_SECONDS,
    SCALED_SECONDS,
    PendingChanges,
    is_final_response,
    pause_after,
    request_interval,
    still_reachable,
)
from quorate.agent.steward.pins.keeper import PinKeeper
from quorate.agent.steward.registry.renew_logins import LoginRenewal
from quorate.agent.steward.removed_jobs import RemovedJobs
from quorate.agent.steward.reporting.job_warnings import JobWarnings
from quorate.agent.steward.reporting.report import Reporter
from quorate.agent.steward.reporting.status_file import StatusFile
from quorate.agent.steward.requests.check_termination import missing_inventories
from quorate.agent.steward.state.action_text import describe
from quorate.agent.steward.state.actions import (
    Action,
    HandOver,
    MoveService,
    Promote,
)
from quorate.agent.steward.state.decision import Decision, Draft, Tone
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.poll_gaps import MAX_GAP_SECONDS, without_confirmations
from quorate.agent.steward.task_history import TaskHistory
from quorate.agent.steward.volumes.background import BackgroundMover
from quorate.contract.plan import Plan
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.contract.user_data import UserData
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.inventory_store import InventoryStore
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.job_store import JobStore
from quorate.swarm.docker.local_socket import NodeEvents, ServiceEvents
from quorate.swarm.docker.raft_members import remove_member
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.snapshot import Node, Snapshot

CHANGE_POLL_SECONDS = 0.1  # node poll interval during a membership change
CHANGE_SECONDS = 10.0  # how long to watch a membership change before the next full pass
SLOW_WORKLOAD_SECONDS = 4.0  # a workload stage that takes longer yields to membership changes
MAX_YIELD_SECONDS = 15.0  # maximum duration of each yield
INVENTORY_TIMEOUT_SECONDS = 30.0  # for the engine calls of the background inventory poll


class Leader:
    """The steward during one term of leadership. It survives a failed poll; see `can_resume`."""

    def __init__(
        self,
        user_data: UserData,
        identity: InstanceIdentity,
        *,
        environment: Environment,
        metadata: Metadata,
        status_file: StatusFile,
        journal: Journal,
        monitor: Monitor | None = None,
    ) -> None:
        docker = environment.docker
        self._engine = Engine(docker)
        aws = Aws(user_data.region, metadata.endpoint)
        root = environment.root_certificate
        raft_address = f"{identity.address}:{MANAGER_PORT}"
        self._orphans = OrphanWatch(self._engine, raft_address, root, time.monotonic)
        voters = VoterCheck(
            root, time.monotonic, last_proof=self._engine.last_proof, orphaned_voters=self._orphans.node_ids
        )
        self._observer = Observer(user_data, identity, self._engine, aws, metadata, voters)
        leadership = Leadership(self._engine, CoordinationTable(aws, user_data.table), journal)
        evict = partial(remove_member, raft_address, root)
        self._applier = Applier(
            user_data, self._engine, aws, self._observer, journal, leadership, remove_member=evict
        )
        self._reporter = Reporter(leadership, journal)
        self._logins = LoginRenewal(self._engine, aws, ServiceEvents(docker), journal)
        self._pins = PinKeeper(StackEngine(docker), ServiceEvents(docker), journal, time.monotonic)
        self._jobs = JobWarnings(self._engine, docker, time.monotonic)
        reader = StackEngine(docker)
        self._history = TaskHistory(self._engine, reader, identity.address, root, journal, time.monotonic)
        self._deployments = DeploymentWatch(self._engine, reader, journal, time.monotonic, time.time)
        self._spread = SpreadWatch(
            self._engine.demand,
            self._deployments.is_being_deployed,
            time.monotonic,
            environment.timers.stable_nodes,
        )
        self._removed_jobs = RemovedJobs(self._engine, identity.address, root, journal, time.monotonic)
        self._run_logins = RunLogins(aws, identity.address, root)
        self._scheduler = JobScheduler(
            self._engine,
            JobStore(reader),
            ServiceEvents(docker),
            self._run_logins.header,
            journal,
            time.monotonic,
        )
        log = DecisionLog(journal)
        services = ServiceScaler(self._engine, ServiceEvents(docker), SampleCollector(), log)
        self._pools = PoolScaler(self._engine, aws, leadership.table, log)
        self._autoscaler = Autoscaler(services, self._pools, ScalingReporter(leadership, log))
        # The collector runs in a thread, so it gets its own clients.
        store = InventoryStore(Aws(user_data.region, metadata.endpoint), user_data.table)
        self._inventories = InventoryCollector(Engine(docker, INVENTORY_TIMEOUT_SECONDS), store, journal)
        self._volumes = BackgroundMover(
            user_data, docker, metadata, journal, environment.timers, lambda: leadership.epoch
        )
        self._status_file = status_file
        self._journal = journal
        self._pending = PendingChanges()
        self._silence: Silence | None = None
        self._tasks = TaskWatch(self._engine.task)
        self._asked_at = self._responded_at = float("-inf")
        self._timers = environment.timers
        self._isolation = self._observer.isolation
        self._memory = Memory()
        self._monitor = monitor
        self._plan: Plan | None = None
        self._polled_at = self._yield_until = float("-inf")

    @property
    def can_resume(self) -> bool:
        """Whether this node led so recently that its timers are still valid."""
        return time.monotonic() - self._polled_at <= MAX_GAP_SECONDS

    def lead(self, node_id: str, events: NodeEvents, stopped: Callable[[], bool]) -> None:
        """Run passes until this node loses leadership or `stopped` returns True."""
        self._jobs.note_election()
        self._history.note_election()
        with (
            self._logins.events,
            self._pins.events,
            self._scheduler.events,
            self._autoscaler.services.events,
            self._volumes.term(),
        ):
            self._make_passes(node_id, events, stopped)

    def _make_passes(self, node_id: str, events: NodeEvents, stopped: Callable[[], bool]) -> None:
        while not stopped():
            try:
                snapshot = self._observer.poll(node_id)
            except (Unknown, Failed) as error:
                self._journal.warning(f"cannot poll the swarm: {error}", once="look")
                self._memory = without_confirmations(self._memory)
                return
            if snapshot.own_node is None or not snapshot.own_node.leader:
                self._journal.info("lost leadership to another node", node=node_id)
                self._polled_at = float("-inf")
                return
            self._polled_at = time.monotonic()
            self._make_pass(snapshot, events)

    def _make_pass(self, snapshot: Snapshot, events: NodeEvents) -> None:
        """Run both stages on one poll, and wait until the next poll is due."""
        snapshot = self._observer.with_current_replicas(self._inventories.attach(snapshot))
        self._isolation.run("durable volumes", partial(self._volumes.follow, snapshot))
        snapshot = self._orphans.attach(snapshot)
        draft = Draft(snapshot.now, self._memory, timers=self._timers)
        with_workload = self._repair_membership(snapshot, draft)
        done = list(self._applier.applied)
        began = time.monotonic()
        if began < self._yield_until and _is_repairing(snapshot, draft.after):
            self._yield_to_repair(draft)
            return
        if with_workload:
            snapshot = self._manage_workload(self._with_inventories(snapshot), draft)
            done += self._applier.applied
        if any(map(is_final_response, done)):
            self._asked_at = self._responded_at = time.monotonic()
        self._isolation.run("watching tasks", lambda: self._tasks.follow(snapshot, done))
        self._memory = draft.after
        self._run_features(snapshot, draft, done)
        snapshot = self._volumes.attach(snapshot, draft.warnings)
        report_due = self._publish(snapshot, draft.decision(), list(map(describe, done)))
        self._update_monitor(snapshot)
        pause = pause_after(draft, done, needs_pass=self._autoscale(snapshot))
        if time.monotonic() - began > SLOW_WORKLOAD_SECONDS:
            self._yield_until = time.monotonic() + MAX_YIELD_SECONDS
        if draft.actions:
            events.wait(0.0)  # discard the events of this pass's own writes
        # Wake up for the next report: commands that wait for a new node depend on it.
        self._wait(min(pause, report_due), events, snapshot)

    def _yield_to_repair(self, draft: Draft) -> None:
        """Skip the workload stage: a repair takes several passes, and each would wait for its slow reads."""
        draft.keep_unwritten_memory()
        self._memory = draft.after
        time.sleep(min(draft.look_again, FAILED_WRITE_SECONDS))

    def _run_features(self, snapshot: Snapshot, draft: Draft, done: Sequence[Action]) -> None:
        """Run the features that keep their own state, and add their notes and warnings to the draft."""
        requested = draft.refresh_inventories
        epoch = self._applier.leadership.epoch
        self._isolation.run("volume inventories", lambda: self._inventories.step(snapshot, requested, epoch))
        self._isolation.run("the scaling log", lambda: self._pools.record(draft.decision(), done))
        self._renew_logins(snapshot)
        self._run_jobs(snapshot)
        self._isolation.run("task history", self._history.step)
        self._isolation.run("deployments", self._deployments.step)
        self._isolation.run("removed jobs", lambda: self._removed_jobs.step(snapshot.nodes))
        self._isolation.run("job warnings", lambda: self._jobs.step(snapshot.nodes))
        if self._orphans.is_due:
            self._isolation.run("the check of Raft members", lambda: self._orphans.refresh(snapshot, draft))
        draft.notes += self._logins.notes
        draft.warnings += self._scheduler.warnings
        draft.warnings += (*self._pins.warnings, *self._jobs.warnings, *self._isolation.warnings)

    def _repair_membership(self, snapshot: Snapshot, draft: Draft) -> bool:
        """Decide and apply membership. Return whether the workload stage can follow."""
        with_workload = decide_membership(snapshot, draft)
        decision = self._consider_handover(snapshot, draft.decision())
        draft.actions = list(decision.actions)
        draft.notes = list(decision.notes)
        self._pending.expect(action.node for action in decision.actions if isinstance(action, Promote))
        self._applier.apply(snapshot, decision)
        self._orphans.record(decision.actions, self._applier.applied)
        draft.warnings += self._applier.warnings
        return with_workload and not any(isinstance(action, HandOver) for action in decision.actions)

    def _with_inventories(self, snapshot: Snapshot) -> Snapshot:
        """Fetch the inventories for an operator's new check, so that this pass can respond to it."""

        def refresh() -> Snapshot:
            missing = missing_inventories(snapshot)
            if not missing:
                return snapshot
            refreshed = self._inventories.refresh(snapshot, missing, self._applier.leadership.epoch)
            return self._observer.with_current_replicas(refreshed)

        return self._isolation.run("volume checks", refresh) or snapshot

    def _manage_workload(self, polled: Snapshot, draft: Draft) -> Snapshot:
        """Read, decide and apply drains, pool sizes and targets. Return the completed snapshot."""
        # Consent to delete a pinned service's data is stored before the check that carries it is answered.
        self._keep_pins(polled)
        polled = self._isolation.run("autoRebalance", partial(self._spread.attach, polled)) or polled
        snapshot = self._observer.with_workload(self._pins.attach(polled))
        with_demand = self._isolation.run("pool autoscaling", partial(self._pools.with_demand, snapshot))
        snapshot = with_demand or snapshot
        applied = len(draft.actions)
        with draft.isolated("all workload rules") as attempt:
            decide_workload(snapshot, draft)
        if attempt.failed:
            draft.keep_unwritten_memory()
        actions = tuple(draft.actions[applied:])
        self._applier.apply(snapshot, Decision(actions))
        draft.warnings += self._applier.warnings
        # A move that was not written must not count toward the limit after which a drain stops the tasks.
        unwritten = {
            action.service: draft.before.moves.get(action.service, 0)
            for action in actions
            if isinstance(action, MoveService) and action not in self._applier.applied
        }
        draft.count_moves({**draft.after.moves, **unwritten})
        return snapshot

    def _consider_handover(self, snapshot: Snapshot, decision: Decision) -> Decision:
        decision, self._silence = consider_handover(
            snapshot,
            decision,
            self._silence,
            unlisted=self._observer.unlisted,
            now=datetime.fromtimestamp(time.time(), UTC),
            nonce=secrets.token_hex(4),
            silence_seconds=self._timers.handover,
        )
        return decision

    def _keep_pins(self, snapshot: Snapshot) -> None:
        self._isolation.run("volume pins", lambda: self._pins.step(snapshot))

    def _renew_logins(self, snapshot: Snapshot) -> None:
        if snapshot.plan is not None:
            self._logins.registry = snapshot.plan.ecr_registry
        self._isolation.run("registry logins", self._logins.renew)

    def _run_jobs(self, snapshot: Snapshot) -> None:
        if snapshot.plan is not None:
            self._run_logins.registry = snapshot.plan.ecr_registry
        self._isolation.run("scheduled jobs", self._scheduler.step)

    def _autoscale(self, snapshot: Snapshot) -> bool:
        """Run the autoscaler's next step. Return whether it needs a new pass at once."""
        return bool(self._isolation.run("autoscaling", lambda: self._autoscaler.step(snapshot)))

    def _publish(self, snapshot: Snapshot, decision: Decision, done: list[str]) -> float:
        """Write this pass's errors, notes and actions to the log, the status file and the report.

        Return the number of seconds until the next report is due.
        """
        for problem in self._observer.troubles:
            subject, _, _ = problem.partition(":")
            self._journal.warning(problem, once=subject)
        for note in decision.notes:
            log = self._journal.info if note.tone is Tone.WAITS else self._journal.warning
            log(note.text, once=f"note {note.about}", code=note.code or None)
        for warning in decision.warnings:
            if warning.code == SKIPPED:
                self._journal.warning(warning.message, once=f"skipped {warning.subject}", code=warning.code)
        self._status_file.leads(
            snapshot, decision, done, self._observer.troubles, self._applier.leadership.epoch
        )
        return self._reporter.report(snapshot, decision, self._observer.troubles)

    def _update_monitor(self, snapshot: Snapshot) -> None:
        plan = snapshot.plan or self._plan
        self._plan = plan
        if self._monitor and plan:
            reporter = self._reporter
            self._monitor.leads(
                LeaderPass(
                    snapshot,
                    plan,
                    reporter.services_below_count,
                    reporter.writable,
                    reporter.reports,
                    reporter.crash_looping_services,
                    self._scheduler.failed_jobs,
                )
            )

    def _wait(self, seconds: float, events: NodeEvents, snapshot: Snapshot) -> None:
        """Wait for the next poll. While a membership change is pending, watch only that change."""
        notified = events.wait(0.0)
        try:
            nodes = self._engine.nodes()
            if self._pending.update(nodes):
                self._watch_change(events)
                return
            if notified and snapshot.nodes != nodes:
                time.sleep(min(seconds, BURST_SECONDS))
                return
            dead = still_reachable(snapshot, self._memory) if seconds <= ENDED_SECONDS else None
            if dead:
                self._watch_dead(dead, nodes, seconds, events)
                return
        except (Unknown, Failed):
            return
        end = time.monotonic() + seconds
        while True:
            left = end - time.monotonic()
            if left <= 0 or self._asked():
                break
            now = time.monotonic()
            pause = request_interval(now - self._asked_at, now - self._responded_at)
            next_step = min(self._autoscaler.next_step, self._pins.next_step, self._scheduler.next_step)
            next_step = max(next_step, SCALED_SECONDS)
            if self._sleep(min(left, pause, next_step), events):
                return
            # A deployment can remove a pin or need a login, so do not wait for the next pass.
            self._keep_pins(snapshot)
            self._renew_logins(snapshot)
            self._run_jobs(snapshot)
            self._isolation.run("task history", self._history.step)
            if self._autoscale(snapshot) or self._volumes.has_news:
                return

    def _sleep(self, seconds: float, events: NodeEvents) -> bool:
        """Sleep, but return True as soon as a node changes or the tasks of a drain have moved."""
        end = time.monotonic() + seconds
        while True:
            step = min(seconds, self._tasks.interval)
            if events.wait(step):
                time.sleep(BURST_SECONDS)
                return True
            if self._isolation.run("watching tasks", self._tasks.has_finished):
                return True
            # Inspections count toward the time, or a slow engine would postpone the next pass.
            seconds = min(seconds - step, end - time.monotonic())
            if seconds <= 0:
                return False

    def _asked(self) -> bool:
        """Return whether an operator has submitted a request since the last poll."""
        try:
            requested = self._observer.asked()
        except Exception:  # noqa: BLE001 - the next poll reads the same items and reports the error
            return False
        if requested:
            self._asked_at = time.monotonic()
        return requested

    def _watch_dead(self, dead: set[str], nodes: Sequence[Node], seconds: float, events: NodeEvents) -> None:
        """Wait, but only until Swarm marks one of these members unreachable, for which it emits no event."""
        end = time.monotonic() + seconds
        while dead <= {node.id for node in nodes if node.reachable}:
            left = end - time.monotonic()
            if left <= 0:
                return
            if events.wait(min(left, BURST_SECONDS)):
                time.sleep(BURST_SECONDS)
                return
            nodes = self._engine.nodes()

    def _watch_change(self, events: NodeEvents) -> None:
        end = time.monotonic() + CHANGE_SECONDS
        while time.monotonic() < end and self._pending.update(self._engine.nodes()):
            if events.wait(CHANGE_POLL_SECONDS):
                time.sleep(BURST_SECONDS)


def _is_repairing(snapshot: Snapshot, memory: Memory) -> bool:
    """Return whether a promotion or demotion is in progress or awaits its confirming poll."""
    dead_member = any(node.member and node.id in memory.gone_since for node in snapshot.nodes)
    return dead_member or bool(memory.fit_since or memory.stuck_since)
