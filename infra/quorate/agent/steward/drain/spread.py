"""Spread services over the zones again, if the stack sets `autoRebalance`.

Swarm applies a zone preference only when it creates a task, so replicas stay where an outage left them.
`SpreadWatch` chooses the services, and `spread_services` moves their tasks as `rebalance` does. A service
that is no longer chosen loses its extra replica in the same pass, through `Moves`.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from quorate.agent.steward.drain.move_tasks import MOVE_POLL_SECONDS, Moves
from quorate.agent.steward.drain.rebalance import next_step
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_DRAIN_UNTIL, LABEL_ZONE
from quorate.placement.level import Rebalancer
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.services import HALTED, START_FIRST, UPDATING, Leaving, SwarmService, fate_on_drain
from quorate.swarm.state.snapshot import Snapshot
from quorate.swarm.state.stacks import LABEL_STACK

_ATTEMPT_SECONDS = 600.0
_RETRY_SECONDS = 3600.0  # from one attempt to the next, unless the nodes change
_READ_SECONDS = 10.0
_SHARE_OF_TIME = 0.01  # of the leader's, for listing all tasks while nothing has to move


@dataclass
class SpreadWatch:
    """Chooses services for one leader, once no node has changed for `stable_seconds`."""

    read_demand: Callable[[], Demand]
    is_being_deployed: Callable[[str], bool]
    clock: Callable[[], float]
    stable_seconds: float
    _nodes: object = None
    _read_at: float = -math.inf
    _began: dict[str, float] = field(default_factory=dict)

    def attach(self, snapshot: Snapshot) -> Snapshot:
        """Return the snapshot with the services to spread in this pass. Raises as `Engine` does."""
        if snapshot.plan is None or not snapshot.plan.auto_rebalance:
            return snapshot
        now = self.clock()
        nodes = {(node.id, node.state, node.availability, node.reachability) for node in snapshot.nodes}
        if nodes != self._nodes or _is_busy(snapshot):
            self._nodes = nodes
            self._read_at = now + self.stable_seconds
            self._began = {}
        if now < self._read_at:
            return snapshot
        chosen = self._choose(self.read_demand(), now)
        if not chosen:
            elapsed = self.clock() - now
            self._read_at = now + max(_READ_SECONDS, elapsed / _SHARE_OF_TIME)
        return replace(snapshot, spreading=chosen)

    def _choose(self, demand: Demand, now: float) -> frozenset[str]:
        crowded = _in_too_few_zones(demand)
        rebalancer = Rebalancer(demand.occupancy)
        # An extra replica can make a service look spread until Swarm has removed it.
        widened = {service.id for service in demand.services if service.own_count is not None}
        unsettled = {
            service.id for service in demand.services if demand.running.get(service.id) != service.replicas
        }
        unfinished = crowded | widened | unsettled
        self._began = {
            key: began
            for key, began in self._began.items()
            if key in unfinished and now - began < _RETRY_SECONDS
        }
        chosen = set()
        for service in demand.services:
            if not _can_overlap(service):
                continue
            if service.id in self._began:
                is_due = now - self._began[service.id] < _ATTEMPT_SECONDS
            else:
                is_due = (
                    service.id in crowded and service.id not in unsettled and rebalancer.moves(service.id) > 0
                )
            if is_due and not self.is_being_deployed(service.labels.get(LABEL_STACK, service.name)):
                self._began.setdefault(service.id, now)
                chosen.add(service.id)
        return frozenset(chosen)


def spread_services(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Advance the chosen services by one step."""
    snapshot = view.snapshot
    if not snapshot.spreading or not moves.requests_known or any(map(moves.may_be_left, snapshot.nodes)):
        return
    moved = {key: draft.before.spread_moves.get(key, 0) for key in snapshot.spreading}
    step = next_step(snapshot, moved, moves, draft)
    draft.after = replace(draft.after, spread_moves=step.moved)
    for name, text in step.texts.items():
        draft.waits(name, f"spreading {name} over the zones: {text}")
    if not step.done:
        draft.poll_within(MOVE_POLL_SECONDS)


def _is_busy(snapshot: Snapshot) -> bool:
    """Return whether a request, a drill or a drain is in progress, or may be."""
    if snapshot.requests is None or snapshot.requests.open or snapshot.drill:
        return True
    return any(node.availability == "pause" and LABEL_DRAIN_UNTIL in node.labels for node in snapshot.nodes)


def _can_overlap(service: SwarmService) -> bool:
    if (service.spec.get("UpdateConfig") or {}).get("Order") != START_FIRST:
        return False
    fate, _ = fate_on_drain(service)
    return fate is Leaving.MOVES and service.update not in UPDATING | HALTED and not service.moving_from


def _in_too_few_zones(demand: Demand) -> set[str]:
    """Return the services with a zone preference that have several tasks on a node and none in some zone.

    Without such a node, Swarm would remove the new task again: it breaks ties by the highest slot.
    """
    now = demand.occupancy
    zone_of = {node.id: node.zone for node in now.nodes}
    available = {node.zone for node in now.nodes if node.ready and node.active}
    per_node = Counter((task.service, task.node) for task in now.tasks)
    doubled = {service for (service, _), count in per_node.items() if count > 1}
    used = defaultdict(set)
    for task in now.tasks:
        used[task.service].add(zone_of.get(task.node))
    crowded = set()
    for service in now.services:
        if f"node.labels.{LABEL_ZONE}" in service.spread and service.id in doubled:
            possible_zones = min(service.replicas or 0, len(available))
            if 0 < len(used[service.id]) < possible_zones:
                crowded.add(service.id)
    return crowded
