"""The leader's passes: observe, decide, apply; then wait for the engine's node events or the next look."""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime

from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.agent.steward.actions import Decision, Memory, Promote
from quorate.agent.steward.apply import Applier, Leadership
from quorate.agent.steward.autoscale.autoscaler import Autoscaler
from quorate.agent.steward.autoscale.collect_samples import SampleCollector
from quorate.agent.steward.autoscale.pool_scaler import PoolScaler
from quorate.agent.steward.autoscale.scale_services import ServiceScaler
from quorate.agent.steward.autoscale.scaling_report import DecisionLog, ScalingReporter
from quorate.agent.steward.check_voters import VoterCheck
from quorate.agent.steward.decide import decide
from quorate.agent.steward.handover import Silence, consider_handover
from quorate.agent.steward.observe import Observer
from quorate.agent.steward.renew_logins import LoginRenewal
from quorate.agent.steward.report import Reporter
from quorate.agent.steward.status_file import StatusFile
from quorate.contract.user_data import UserData
from quorate.errors import Failed, Unknown
from quorate.swarm.aws import Aws
from quorate.swarm.coordination import CoordinationTable
from quorate.swarm.engine import Engine
from quorate.swarm.local import NodeEvents, ServiceEvents
from quorate.swarm.snapshot import Node, Snapshot

CHANGE_LOOK_SECONDS = 0.1  # between two looks at the nodes while a change of membership is under way
CHANGE_SECONDS = 10.0  # for which such a change is watched before the next full pass
REQUEST_SECONDS = 2.0  # between two looks at the table for an operator's request
NEXT_REQUEST_SECONDS = 0.25  # the same while an operator is at work, whose commands ask again and again
AT_WORK_SECONDS = 30.0  # for which an operator is taken to be at work after a request
SCALED_SECONDS = 0.3  # at least, until a step or a pass that autoscaling asks for
BURST_SECONDS = 0.05  # after an event, for those that come with it


@dataclass
class PendingChanges:
    """Promotions and demotions that are not done yet.

    A promotion is pending until the new member was reachable for the first time. A member that fell silent
    later is not: what is to be done about it must not wait for it.
    """

    arriving: set[str] = field(default_factory=set)

    def expect(self, promoted: Iterable[str]) -> None:
        """Add nodes that are about to be promoted: one may arrive before anybody looks."""
        self.arriving.update(promoted)

    def update(self, nodes: Sequence[Node]) -> bool:
        """Compare with the nodes as they are now; return whether anything is still pending."""
        changing = {node.id for node in nodes if node.role_changing}
        self.arriving = {
            node.id
            for node in nodes
            if node.id in self.arriving | changing
            and node.role == "manager"
            and node.ready
            and not node.reachable
        }
        return bool(changing or self.arriving)


class Leader:
    """A leader's steward. It is made anew each time that this node leads, so that nothing old is believed."""

    def __init__(
        self,
        user_data: UserData,
        identity: InstanceIdentity,
        *,
        environment: Environment,
        metadata: Metadata,
        status_file: StatusFile,
        journal: Journal,
    ) -> None:
        docker = environment.docker
        self._engine = Engine(docker)
        aws = Aws(user_data.region, metadata.endpoint)
        voters = VoterCheck(environment.root_certificate, time.monotonic)
        self._observer = Observer(user_data, identity, self._engine, aws, metadata, voters)
        leadership = Leadership(self._engine, CoordinationTable(aws, user_data.table), journal)
        self._applier = Applier(user_data, self._engine, aws, self._observer, journal, leadership)
        self._reporter = Reporter(leadership, journal)
        self._logins = LoginRenewal(self._engine, aws, ServiceEvents(docker), journal)
        log = DecisionLog(journal)
        services = ServiceScaler(self._engine, ServiceEvents(docker), SampleCollector(), log)
        self._pools = PoolScaler(self._engine, aws, leadership.table, log)
        self._autoscaler = Autoscaler(services, self._pools, ScalingReporter(leadership, log))
        self._status_file, self._journal = status_file, journal
        self._pending = PendingChanges()
        self._silence: Silence | None = None
        self._asked_at = float("-inf")

    def lead(self, node_id: str, events: NodeEvents, stopped: Callable[[], bool]) -> None:
        """Make pass after pass, until this node does not lead any more or `stopped` says so."""
        with self._logins.events, self._autoscaler.services.events:
            self._make_passes(node_id, events, stopped)

    def _make_passes(self, node_id: str, events: NodeEvents, stopped: Callable[[], bool]) -> None:
        memory = Memory()
        while not stopped():
            try:
                snapshot = self._observer.look(node_id)
            except (Unknown, Failed) as error:
                self._journal.say_once("look", f"the swarm did not answer: {error}")
                return
            if snapshot.own_node is None or not snapshot.own_node.leader:
                self._journal.say("another node leads now")
                return
            snapshot = self._pools.with_demand(snapshot)
            decision = decide(snapshot, memory)
            memory = decision.memory
            decision = self._consider_handover(snapshot, decision)
            self._pending.expect(action.node for action in decision.actions if isinstance(action, Promote))
            succeeded = self._applier.apply(snapshot, decision)
            self._pools.record(decision, self._applier.done)
            decision = self._renew_logins(snapshot, decision)
            report_due = self._publish(snapshot, decision)
            pause = decision.look_again if succeeded else max(1.0, decision.look_again)
            if self._autoscaler.step(snapshot):
                pause = min(pause, SCALED_SECONDS)
            # Whoever waits for a new node reads of it in the report.
            self._wait(min(pause, report_due), events, snapshot)

    def _consider_handover(self, snapshot: Snapshot, decision: Decision) -> Decision:
        decision, self._silence = consider_handover(
            snapshot,
            decision,
            self._silence,
            unlisted=self._observer.unlisted,
            now=datetime.fromtimestamp(time.time(), UTC),
            nonce=secrets.token_hex(4),
        )
        return decision

    def _renew_logins(self, snapshot: Snapshot, decision: Decision) -> Decision:
        """Write the logins that are due; return the decision with the notes about those that wait."""
        if snapshot.plan is not None:
            self._logins.registry = snapshot.plan.ecr_registry
        self._logins.renew()
        return replace(decision, notes=(*decision.notes, *self._logins.notes))

    def _publish(self, snapshot: Snapshot, decision: Decision) -> float:
        """Write into journal, status file and report what this pass could not read, waits for, and did.

        Return in how many seconds the next report is due.
        """
        for trouble in self._observer.troubles:
            self._journal.say_once(trouble.split(":", 1)[0], trouble)
        for note in decision.notes:
            self._journal.say_once(f"note {note.about}", note.text)
        self._status_file.leads(
            snapshot, decision, self._applier.done, self._observer.troubles, self._applier.leadership.epoch
        )
        return self._reporter.report(snapshot, decision, self._observer.troubles)

    def _wait(self, seconds: float, events: NodeEvents, snapshot: Snapshot) -> None:
        """Wait until the next look is due; a pending change of membership is watched closely, and alone."""
        if self._applier.done:
            events.wait(0.0)  # this pass caused events of its own: they are no news
        try:
            if self._pending.update(self._engine.nodes()):
                self._watch_change(events)
                return
        except (Unknown, Failed):
            return
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0 and not self._asked():
            at_work = time.monotonic() - self._asked_at < AT_WORK_SECONDS
            pause = NEXT_REQUEST_SECONDS if at_work else REQUEST_SECONDS
            if events.wait(min(left, pause, max(self._autoscaler.next_step, SCALED_SECONDS))):
                time.sleep(BURST_SECONDS)
                return
            # A new service cannot pull until then, so it does not wait for the next pass.
            self._logins.renew()
            if self._autoscaler.step(snapshot):
                return

    def _asked(self) -> bool:
        """Say whether an operator has asked for something since the last look."""
        try:
            asked = self._observer.asked()
        except (Unknown, Failed):
            # The next look finds it out, and says why.
            return False
        if asked:
            self._asked_at = time.monotonic()
        return asked

    def _watch_change(self, events: NodeEvents) -> None:
        end = time.monotonic() + CHANGE_SECONDS
        while time.monotonic() < end and self._pending.update(self._engine.nodes()):
            if events.wait(CHANGE_LOOK_SECONDS):
                time.sleep(BURST_SECONDS)
