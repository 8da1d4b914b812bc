"""Makes all of the steward's changes to the swarm and to AWS. Reports and telemetry are written elsewhere.

`Applier` applies the actions chosen by `decide.py`. Features that also run between passes call the `update_*`
functions. AWS writes first require a proof of leadership, and a write that lets a disk be deleted also
requires a clearance (see `data/clearance.py`).

The proof is a Raft write committed in the same pass, followed by a conditional write of the epoch item. A
partitioned leader considers itself the leader for about 19 s, but it cannot commit, so it can neither start
nor renew an epoch. A proof expires after PROOF_SECONDS, which is shorter than both an AWS call that times out
and the election of a new leader (about 10 s).
"""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Protocol, assert_never

from quorate.agent.journal import Journal
from quorate.agent.steward.action_events import ActionEvents
from quorate.agent.steward.data.clearance import require_clearance
from quorate.agent.steward.drill.hold import require_no_drill
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.isolation import Isolation
from quorate.agent.steward.state import actions
from quorate.agent.steward.state.action_text import describe
from quorate.agent.steward.state.decision import Decision
from quorate.contract.labels import (
    INGRESS_IN,
    LABEL_DRAIN_UNTIL,
    LABEL_HANDED_OVER,
    LABEL_INGRESS,
    LABEL_INGRESS_LEFT,
    LABEL_INSTANCE,
    LABEL_UNNEEDED,
)
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.contract.reports import ReportedWarning
from quorate.contract.user_data import UserData
from quorate.errors import Failed
from quorate.swarm.backup.requests import BackupRequests
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.client import Engine, EngineRefused
from quorate.swarm.docker.home_store import HomeStore
from quorate.swarm.docker.pending_tasks import scale_in_by_pending_tasks
from quorate.swarm.docker.rerun_guard import require_no_rerun
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.homes import Home
from quorate.swarm.state.reduced_count import unreduced_spec
from quorate.swarm.state.registry_login import RegistryLogin
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.snapshot import Claim, Node, Snapshot
from quorate.swarm.state.start_first import moved_spec, restored_spec, widened_spec

PROOF_SECONDS = 3.0
PROOF = "all AWS writes"  # the subject under which a failed proof of leadership backs off


class _TokenObserver(Protocol):
    def token_was_published(self, token: str) -> None: ...


@dataclass
class Leadership:
    """Tracks the leadership epoch that this node holds, if any."""

    engine: Engine
    table: CoordinationTable
    journal: Journal
    epoch: int | None = None

    def prove(self, node_id: str) -> None:
        """Commit a Raft write, then start or renew the epoch.

        Raises Unknown, EngineRefused or Failed if this node is not the leader.
        """
        commit_proof(self.engine, node_id)
        if self.epoch is None:
            self.epoch = self.table.take_epoch(node_id)
            if self.epoch is None:
                raise Failed("epoch: another steward started an epoch concurrently; retrying")
            self.journal.info(f"epoch {self.epoch} started: this node is the leader", node=node_id)
        elif not self.table.hold_epoch(node_id, self.epoch):
            lost = self.epoch
            self.epoch = None
            raise Failed(f"epoch {lost} was superseded by another leader; retrying")


def commit_proof(engine: Engine, node_id: str) -> None:
    """Commit the Raft write of a proof. It is repeated once if it collides with the other thread's proof."""
    try:
        engine.prove_leadership(node_id)
    except EngineRefused as refusal:
        if not refusal.collided:
            raise
        engine.prove_leadership(node_id)


@dataclass
class Applier:
    """Applies actions sequentially. `done` describes the successful actions of the last decision."""

    user_data: UserData
    engine: Engine
    aws: Aws
    observer: _TokenObserver
    journal: Journal
    leadership: Leadership
    clock: Callable[[], float] = time.monotonic
    done: list[str] = field(default_factory=list)
    remove_member: Callable[[int], None] | None = None
    """Removes the member with this Raft ID."""

    def __post_init__(self) -> None:
        self._retries = Isolation(self.clock)
        self._events = ActionEvents(self.journal)
        self.applied: list[actions.Action] = []
        """The actions that `done` describes."""
        self.warnings: list[ReportedWarning] = []
        """The writes of the last decision that have failed repeatedly."""

    def apply(self, snapshot: Snapshot, decision: Decision) -> bool:
        """Carry out every action in order. Return False if one failed or is backing off.

        After a failed swarm write or proof the snapshot may be stale, so the rest waits for the next poll.
        A write that keeps failing backs off and no longer holds up the others, nor does a failed AWS call.
        """
        self.done = []
        self.applied = []
        proved_at = float("-inf")
        retries = self._retries
        for action in decision.actions:
            name = describe(action)
            needs_proof = isinstance(action, actions.AwsAction)
            if retries.backing_off(name) or (needs_proof and retries.backing_off(PROOF)):
                continue
            subject = PROOF  # An error counts against the proof until that has succeeded.
            try:
                if needs_proof and self.clock() - proved_at > PROOF_SECONDS:
                    self.leadership.prove(snapshot.node_id)
                    proved_at = self.clock()
                    retries.succeeded(PROOF)
                subject = name
                self._execute(action, snapshot)
            except Exception as error:  # noqa: BLE001 - one service's spec must not stop the steward
                self.journal.warning(f"{name} failed: {describe_error(error)}", once=f"failed {name}")
                retries.failed(subject, error)
                may_be_stale = subject == PROOF or not needs_proof
                if may_be_stale and not retries.backing_off(subject):
                    break
                continue
            retries.succeeded(name)
            self.journal.forget(f"failed {name}")
            self.done.append(name)
            self.applied.append(action)
            code = action.code if isinstance(action, actions.Explained) else ""
            self.journal.info(name, action=type(action).__name__, code=code or None)
        self._events.record(snapshot, self.applied)
        wanted = {PROOF, *map(describe, decision.actions)}
        self.warnings = [
            warning
            for warning in retries.warnings
            if warning.subject in wanted and retries.backing_off(warning.subject)
        ]
        return len(self.done) == len(decision.actions)

    def _execute(self, action: actions.Action, snapshot: Snapshot) -> None:
        require_no_drill(action, snapshot)
        if isinstance(action, actions.NodeAction):
            node = next(node for node in snapshot.nodes if node.id == action.node)
            update_node(self.engine, action, node)
        elif isinstance(action, actions.ServiceAction):
            service = snapshot.workload.service(action.service)
            update_service(self.engine, service, _spec_for(action, service))
        elif isinstance(action, actions.Evict):
            assert self.remove_member is not None
            self.remove_member(action.raft_id)
        elif isinstance(action, actions.ForceSnapshots):
            self.engine.update_swarm(snapshot.swarm_spec.with_forced_snapshots())
        elif isinstance(action, actions.RestoreSnapshots):
            self.engine.update_swarm(snapshot.swarm_spec.restored())
        elif isinstance(action, actions.ExtendHeartbeatPeriod):
            self.engine.update_swarm(snapshot.swarm_spec.with_extended_heartbeat())
        elif isinstance(action, actions.RestoreHeartbeatPeriod):
            self.engine.update_swarm(snapshot.swarm_spec.with_restored_heartbeat())
        elif isinstance(action, actions.EndDrill):
            self.engine.update_swarm(snapshot.swarm_spec.with_drill(None))
        elif isinstance(action, actions.WriteForecast):
            self.leadership.table.write_forecast(action.forecast)
        else:
            self._call_aws(action, snapshot)

    def _call_aws(self, action: actions.AwsAction, snapshot: Snapshot) -> None:  # noqa: PLR0912 - one per action
        require_clearance(action, snapshot)
        hooks = snapshot.plan or self.user_data
        match action:
            case actions.PublishAddresses(addresses):
                self._publish_addresses(snapshot.cluster_id, addresses)
            case actions.PublishToken():
                self._publish_token()
            case actions.CompleteHook(group, instance):
                self.aws.complete(hooks.termination_hook, group, instance, "CONTINUE")
            case actions.CompleteLaunch(group, instance):
                self.aws.complete(hooks.launch_hook, group, instance, "CONTINUE")
            case actions.AbandonLaunch(group, instance):
                self.aws.complete(hooks.launch_hook, group, instance, "ABANDON")
            case actions.Heartbeat(group, instance):
                self.aws.heartbeat(hooks.termination_hook, group, instance)
            case actions.MarkUnhealthy(instance):
                self.aws.mark_unhealthy(instance)
            case actions.EndRetained(instance):
                self.aws.end_retained(instance)
            case actions.RegisterTarget(target_group, instance):
                self.aws.register_target(target_group, instance)
            case actions.DeregisterTarget(target_group, instance):
                self.aws.deregister_target(target_group, instance)
            case actions.SetDesired(_, group, count):
                self.aws.set_desired(group, count)
            case actions.EndInstance(_, instance, replaced):
                self.aws.end_instance(instance, replaced=replaced)
            case actions.ReplaceManager(instance):
                self.aws.end_instance(instance, replaced=True)
            case actions.RequestBackup(response):
                BackupRequests(self.aws, self.user_data.table).request(response.request)
                self._call_aws(actions.WriteAnswer(response), snapshot)
            case actions.WriteAnswer(response):
                response = replace(response, epoch=self.leadership.epoch or 0)
                if not self.leadership.table.write_answer(response):
                    raise Failed(
                        "a newer leader has written a response; retrying. If this persists, the epoch item "
                        "was deleted from the table: delete the item answer#change too"
                    )
            case _:
                assert_never(action)

    def _publish_addresses(self, cluster_id: str, addresses: tuple[str, ...]) -> None:
        claim = Claim("READY", cluster_id=cluster_id, addresses=addresses)
        if not self.leadership.table.publish_addresses(claim):
            raise Failed("the claim belongs to another swarm")

    def _publish_token(self) -> None:
        if self.user_data.token_key is None:
            raise Failed("user-data: token_key is missing: cannot store the worker token")
        _, token = self.engine.swarm()
        self.aws.put_parameter(self.user_data.token_parameter, token, self.user_data.token_key)
        self.observer.token_was_published(token)


def update_node(engine: Engine, action: actions.NodeAction, node: Node) -> None:
    match action:
        case actions.Label(_, labels, availability):
            # No Docker CLI command renames a node, so the name identifies the instance if labels are lost.
            name = labels.get(LABEL_INSTANCE)
            engine.update_node(node, labels=labels, availability=availability, name=name)
        case actions.Promote() | actions.Demote():
            role = "manager" if isinstance(action, actions.Promote) else "worker"
            engine.update_node(node, role=role)
        case actions.HandOver(_, at):
            engine.update_node(node, role="worker", labels={LABEL_HANDED_OVER: at})
        case actions.Drain():
            engine.update_node(node, availability="drain")
        case actions.Pause(_, until):
            labels = {LABEL_DRAIN_UNTIL: f"{until:.0f}"}
            engine.update_node(node, availability="pause", labels=labels)
        case actions.Activate():
            marks = (LABEL_DRAIN_UNTIL, actions.LABEL_DEPARTING)
            engine.update_node(node, availability="active", without_labels=marks)
        case actions.EnterIngress():
            labels = {LABEL_INGRESS: INGRESS_IN}
            engine.update_node(node, labels=labels, without_labels=(LABEL_INGRESS_LEFT,))
        case actions.LeaveIngress(_, since):
            labels = {LABEL_INGRESS_LEFT: f"{since:.0f}"}
            engine.update_node(node, labels=labels, without_labels=(LABEL_INGRESS,))
        case actions.MarkUnneeded():
            mark = {LABEL_UNNEEDED: "true"} if action.unneeded else {}
            engine.update_node(node, labels=mark, without_labels=(LABEL_UNNEEDED,))
        case actions.Remove():
            engine.remove_node(node.id)
        case _:
            assert_never(action)


def update_service(
    engine: Engine, service: SwarmService, spec: Raw, login: RegistryLogin | None = None
) -> None:
    """Replace a service's spec, or raise Failed if that could run finished work again."""
    require_no_rerun(engine, service, spec, new_login=login is not None)
    engine.update_service(service, spec, login)


def reduce_count(engine: Engine, service: SwarmService) -> SwarmService:
    """Scale a service in by its pending tasks, and return the version to update next.

    Raises Failed if restoring the count could run finished work again.
    """
    require_no_rerun(engine, service, unreduced_spec(service))
    return scale_in_by_pending_tasks(engine, service)


def start_run(engine: StackEngine, spec: Raw, login: str, request: SwarmService | None) -> None:
    """Create a job's run, or give a requested run its tasks. Fails if another writer was first."""
    engine.write_service(request, spec, login)


def stop_run(engine: StackEngine, service: SwarmService, spec: Raw) -> None:
    """Give a run, a migration or a job that Docker started a spec without tasks. Fails if it has changed."""
    engine.write_service(service, spec, "")


def remove_run(engine: StackEngine, run: SwarmService) -> None:
    """Remove a job's run, with its tasks and their logs."""
    engine.remove_service(run.id)


def remove_task(address: str, root: Path, task_id: str) -> None:
    """Delete a stopped task's record through the manager at this IP address."""
    manager_rpc.remove_task(f"{address}:{MANAGER_PORT}", root, task_id)


def update_home(store: HomeStore, service: str, home: Home | None) -> None:
    """Store a service's home, or remove it if `home` is None."""
    if home is None:
        store.remove(service)
    else:
        store.save(home)


def _spec_for(action: actions.ServiceAction, service: SwarmService) -> Raw:
    match action:
        case actions.MoveService(_, nodes, tasks, at_once, mode):
            return moved_spec(service, nodes, tasks, at_once=at_once, mode=mode)
        case actions.WidenService():
            return widened_spec(service)
        case actions.RestoreService():
            return restored_spec(service)
        case _:
            assert_never(action)
