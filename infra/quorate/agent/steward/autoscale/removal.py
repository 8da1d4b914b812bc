"""Checks shared by the two rules that remove workers automatically: scale-in and zone balancing."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from functools import cached_property

from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.ingress.targets_view import TargetsView, leaving_seconds
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.pool_memory import PoolMemory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_POOL
from quorate.swarm.rules.termination import Assessment
from quorate.swarm.state.ingress import HEALTHY
from quorate.swarm.state.services import HALTED, UPDATING, Leaving, SwarmService, fate_on_drain
from quorate.swarm.state.snapshot import Node

KEEP_COPIES = 2  # minimum copies of a replicated volume left after an automatic removal
FORCE_SECONDS = 60.0  # after its timeout, `Moves` would force a drain; it is cancelled before then


class Removal:
    """The checks for one pass."""

    def __init__(self, view: ClusterView, moves: Moves, draft: Draft) -> None:
        self._view = view
        self._moves = moves
        self.checker = TerminationChecker(view, draft)
        self.nodes = {node.id: node for node in view.snapshot.nodes}
        self.drain_seconds = view.plan.drain_seconds + leaving_seconds(view.plan)

    def check(self, node: Node, memory: PoolMemory, also_leaving: Iterable[str] = ()) -> Assessment:
        """Assess a node's termination, counting every other automatic removal and the given node IDs."""
        ids = {
            *memory.leaving,
            *also_leaving,
            *(rebalancing.node for rebalancing in memory.rebalancing.values() if rebalancing.until),
        }
        leaving = {
            *memory.ended_at,
            *(f"{self.nodes[node_id].instance}" for node_id in ids & self.nodes.keys()),
        }
        return self.checker.check(f"{node.instance}", leaving=leaving, keep_copies=KEEP_COPIES)

    def preview(self, node: Node) -> Assessment:
        return self.checker.preview(f"{node.instance}", keep_copies=KEEP_COPIES)

    @cached_property
    def pinned(self) -> dict[str, str]:
        """By node ID, the service or listener that a drain would interrupt."""
        pinned: dict[str, str] = {}
        for service, nodes in self._placements:
            if reason := _reason_not_to_move(service):
                pinned |= dict.fromkeys(nodes, reason)
        targets = TargetsView(self._view)
        for listener in targets.listeners:
            healthy = [
                instance for instance, state in (targets.states(listener) or {}).items() if state == HEALTHY
            ]
            if len(healthy) != 1:
                continue
            for node in self._view.nodes_labelled.get(healthy[0], ()):
                pinned[node.id] = f"listener {listener.name}, because it has no other healthy target"
        return pinned

    @cached_property
    def updating(self) -> set[str]:
        """The nodes that run a service which a user is updating."""
        updating: set[str] = set()
        for service, nodes in self._placements:
            if service.update in UPDATING and not service.touched:
                updating |= nodes
        return updating

    @cached_property
    def _placements(self) -> list[tuple[SwarmService, set[str]]]:
        demand = self._view.snapshot.demand
        assert demand is not None
        nodes_of: dict[str, set[str]] = defaultdict(set)
        for task in demand.occupancy.tasks:
            nodes_of[task.service].add(task.node)
        return [(service, nodes_of[service.id]) for service in demand.services]

    def operation_on(self, pool: str) -> str:
        """Describe the operator's open request or roll that concerns this pool; empty if there is none."""
        snapshot = self._view.snapshot
        roll = snapshot.demand.roll if snapshot.demand else None
        request = snapshot.requests.open if snapshot.requests else None
        if request and request.nodes:
            names = set(request.nodes)
            pools = {node.labels.get(LABEL_POOL) for node in snapshot.nodes if node.names & names}
            if pool not in pools:
                request = None
        if roll and pool not in roll.nodes:
            roll = None
        if operation := request or roll:
            return f"the {operation.subject} by {operation.by} has been in progress since {operation.at}"
        return ""

    def is_empty(self, node: Node) -> bool:
        known = self._view.snapshot.workload_known
        return known and node.availability == "drain" and not self._moves.tasks_on(node)

    def drain_failure(self, node: Node, until: float) -> str:
        """Return why the node's drain has failed; empty if it can continue."""
        workload = self._view.snapshot.workload
        service_ids = {task.service for task in workload.tasks if task.occupies and task.node == node.id}
        # Use this pass's services: one may have arrived on the node since all tasks were last read.
        services = [service for service in workload.services if service.id in service_ids]
        if reason := self._moves.failure([node.id]):
            return reason
        for service in services:
            if reason := _reason_not_to_move(service):
                return reason
        for service in services:
            if self._moves.moved_too_often(service):
                return f"another client's updates to {service.name} keep reverting its move"
        timed_out = self._view.snapshot.utc >= until
        return f"timed out after {self.drain_seconds:.0f} s" if timed_out else ""


def may_lower_capacity(gate: TerminationChecker, instances: Iterable[str]) -> bool:
    """Return whether a pool can afford to withdraw a launch by lowering its desired capacity.

    If the launch has just succeeded, Auto Scaling terminates an unprotected instance of its own choice.
    """
    assessments = [gate.check(instance) for instance in instances]
    return all(assessment.allowed and not assessment.replicated for assessment in assessments)


def _reason_not_to_move(service: SwarmService) -> str:
    """Return why a drain would interrupt the service, or wait for it; empty if it would do neither."""
    try:
        fate, reason = fate_on_drain(service)
    except Exception as error:  # noqa: BLE001 - an unreadable service pins only its own nodes
        return f"{service.name}, because its spec cannot be read: {describe_error(error)}"
    if fate in {Leaving.INTERRUPTED, Leaving.WAITS}:
        return f"{service.name}, because {reason}"
    halted = fate is Leaving.MOVES and service.update in HALTED and not service.touched
    return f"{service.name}, because its last update failed" if halted else ""
