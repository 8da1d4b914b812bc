"""Gives back nodes that have been unneeded for long enough, in the order of `scripts/cluster scale`.

The group is asked first whether it lets the node go. Then the node is drained as any other, and once it is
empty, and still unneeded, exactly its instance ends. Whatever comes between gives the node its tasks back.

A label marks the node meanwhile. By it a new leader tells such a node from one that a person has drained,
and makes it active again: it has not seen the node unneeded itself.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.agent.steward.actions import Draft, EndInstance, MarkUnneeded
from quorate.agent.steward.autoscale.explain_pools import counted, explain_shortage
from quorate.agent.steward.autoscale.pool_view import PoolView, is_ending
from quorate.agent.steward.ingress.targets_view import TargetsView, leaving_seconds
from quorate.agent.steward.move_tasks import Moves, drain_until
from quorate.agent.steward.pool_memory import PoolMemory
from quorate.agent.steward.view import ClusterView
from quorate.contract.labels import LABEL_POOL, LABEL_UNNEEDED
from quorate.errors import Failed
from quorate.placement.purchase import NodePurchase
from quorate.placement.simulation import Simulation
from quorate.placement.unneeded import UnneededNodes, find_unneeded, shortage_without
from quorate.swarm.ingress_state import HEALTHY
from quorate.swarm.services import HALTED, UPDATING, Leaving, SwarmService, fate_on_drain
from quorate.swarm.snapshot import Node

SHARE_AT_ONCE = 10  # one of so many workers leaves at a time
MOST_AT_ONCE = 10
FORCE_SECONDS = 60.0  # after its time, at which `Moves` would drain a node by force: it is called off before


class GivingBack:
    """The steps of one pass. Each takes the memory and returns it; `carry_on` is the last of every pass."""

    def __init__(self, view: ClusterView, moves: Moves, draft: Draft) -> None:
        self._view, self._moves, self._draft = view, moves, draft
        self._nodes = {node.id: node for node in view.snapshot.nodes}
        self._drain_seconds = view.plan.drain_seconds + leaving_seconds(view.plan)
        self._pinned: dict[str, str] = {}
        self._updating: set[str] = set()
        self._barred: dict[str, str] = {}

    def find(self, pools: Sequence[PoolView], purchase: NodePurchase, memory: PoolMemory) -> PoolMemory:
        """Go on with the search for unneeded nodes, and remember since when each has been one."""
        self._read_services()
        self._read_targets()
        self._barred = {pool.name: words for pool in pools if (words := _reason_to_stay(pool, purchase))}
        most = {pool.name: pool.size.above_minimum for pool in pools if pool.name not in self._barred}
        movable = [node for pool in pools if pool.name in most for node in self._movable(pool, memory)]
        search = UnneededNodes(verified=True)
        if movable:
            now = self._simulation(purchase, memory)
            search = find_unneeded(now, [pool.offer for pool in pools], movable, most, memory.search)
        since = {node: memory.unneeded_since.get(node, self._draft.now) for node in search.nodes}
        return replace(memory, search=search, unneeded_since=since)

    def begin(self, pools: Sequence[PoolView], memory: PoolMemory) -> PoolMemory:
        """Let the nodes leave whose time has come, a few at once."""
        by_name, leaving = {pool.name: pool for pool in pools}, dict(memory.leaving)
        workers = sum(not node.member for node in self._nodes.values())
        most = max(1, min(MOST_AT_ONCE, workers // SHARE_AT_ONCE))
        waiting: set[str] = set()
        for node in (self._nodes[one] for one in memory.search.nodes if one not in leaving):
            pool = by_name[node.labels[LABEL_POOL]]
            left = memory.unneeded_since[node.id] + pool.planned.unneeded_seconds - self._draft.now
            if left > 0 or not memory.search.verified:
                self._draft.look_within(max(left, 1.0))
            if left > 0 or node.id in self._updating:
                # Those after it wait as well: zones stay level only in this order.
                waiting.add(pool.name)
            if memory.search.verified and pool.name not in waiting and len(leaving) < most:
                leaving[node.id] = self._view.snapshot.utc + self._drain_seconds
        return replace(memory, leaving=leaving)

    def end_drained(
        self, pools: Sequence[PoolView], purchase: NodePurchase, memory: PoolMemory
    ) -> PoolMemory:
        """End the instances of leaving nodes that are empty, and that this look has shown to be unneeded."""
        drained = list(self._drained(pools, memory)) if memory.search.verified else []
        ids = {node.id for _, node in drained}
        # The search has shown that all its nodes may go together. Until the others are drained too, their
        # tasks stand elsewhere than it assumed, and a zone's loss may need the room of these.
        if ids and ids != set(memory.search.nodes):
            offers = [pool.offer for pool in pools]
            if shortage_without(self._simulation(purchase, memory), offers, ids):
                since = {node: at for node, at in memory.unneeded_since.items() if node not in ids}
                return replace(memory, unneeded_since=since)
        ended_at, desired = dict(memory.ended_at), {pool.name: pool.size.desired for pool in pools}
        for pool, node in drained:
            instance, seconds = f"{node.instance}", self._draft.now - memory.unneeded_since[node.id]
            reason = (
                f"{desired[pool]} -> {desired[pool] - 1} nodes: "
                f"{node.hostname_or_id} ({instance}, {self._view.zone_of(node)}) is drained and ends, "
                f"after {seconds:.0f} s in which it was not needed, also with a zone lost"
            )
            self._draft.do(EndInstance(pool, instance, False, reason))
            desired[pool], ended_at[instance] = desired[pool] - 1, self._draft.now
        leaving = {node: until for node, until in memory.leaving.items() if node not in ids}
        return replace(memory, leaving=leaving, ended_at=ended_at)

    def carry_on(self, memory: PoolMemory, halt: str) -> PoolMemory:
        """Take the next step of each drain, and give back the nodes whose drain is called off."""
        if halt:
            memory = replace(memory, search=UnneededNodes(), unneeded_since={})
        leaving, called_off = {}, {}
        for node_id, until in memory.leaving.items():
            node = self._nodes.get(node_id)
            if node is None:
                continue
            if reason := halt or self._reason_to_call_off(node, until, memory):
                called_off[node_id] = reason
                continue
            leaving[node_id] = until
            self._draft.look_within(1.0)
            if LABEL_UNNEEDED in node.labels:
                self._moves.empty(node, until + FORCE_SECONDS)
            else:
                seconds = self._draft.now - memory.unneeded_since[node_id]
                reason = f"{node.hostname_or_id} has been unneeded for {seconds:.0f} s: its tasks move"
                self._draft.do(MarkUnneeded(node.labels.get(LABEL_POOL, ""), node_id, True, reason))
        called_off = {
            node.id: called_off.get(node.id) or memory.called_off.get(node.id) or "its drain was not finished"
            for node in self._nodes.values()
            if LABEL_UNNEEDED in node.labels and node.id not in leaving and self._stays(node, memory)
        }
        for node_id, reason in called_off.items():
            self._reinstate(self._nodes[node_id], reason)
        # Such a node has its whole time anew.
        since = {one: at for one, at in memory.unneeded_since.items() if one not in called_off}
        search = replace(memory.search, nodes=tuple(one for one in memory.search.nodes if one in since))
        return replace(memory, leaving=leaving, called_off=called_off, search=search, unneeded_since=since)

    def explain(self, pool: PoolView, memory: PoolMemory) -> str:
        """Return why the pool does not get smaller now, or how far it is."""
        members = pool.offer.members
        if leaving := [self._nodes[one].hostname_or_id for one in memory.leaving if one in members]:
            return f"it gives back {', '.join(leaving)}"
        if since := [at for node, at in memory.unneeded_since.items() if node in members]:
            seconds = f"{self._draft.now - min(since):.0f} of {pool.planned.unneeded_seconds} s"
            return f"{counted(len(since), 'node')} unneeded, the first for {seconds}"
        if pool.name in self._barred:
            return self._barred[pool.name]
        if shortage := memory.search.shortages.get(pool.name):
            return f"with a node less, {explain_shortage(shortage)}"
        if pinned := sorted(words for node, words in self._pinned.items() if node in members):
            return f"{counted(len(pinned), 'node')} cannot be emptied without a gap: {pinned[0]}"
        return "no node of its fullest zone may go"

    def _read_services(self) -> None:
        demand = self._view.snapshot.demand
        assert demand is not None
        nodes_of: dict[str, set[str]] = defaultdict(set)
        for task in demand.occupancy.tasks:
            nodes_of[task.service].add(task.node)
        for service in demand.services:
            if words := _reason_not_to_move(service):
                self._pinned |= dict.fromkeys(nodes_of[service.id], words)
            elif service.update in UPDATING and not service.touched:
                self._updating |= nodes_of[service.id]

    def _read_targets(self) -> None:
        targets = TargetsView(self._view)
        for listener in targets.listeners:
            healthy = [one for one, state in (targets.states(listener) or {}).items() if state == HEALTHY]
            for node in self._view.nodes_labelled.get(healthy[0], ()) if len(healthy) == 1 else ():
                self._pinned[node.id] = f"listener {listener.name}, as it has no other healthy target"

    def _movable(self, pool: PoolView, memory: PoolMemory) -> Iterable[str]:
        """Yield the pool's nodes that could be given back. One that a person has drained is theirs."""
        free = pool.size.unprotected
        for node in (self._nodes[one] for one in pool.offer.members & self._nodes.keys()):
            one = self._view.assignment_of.get(node.instance or "")
            at_work = node.availability == "active" and LABEL_UNNEEDED not in node.labels
            if (
                (at_work or node.id in memory.leaving)
                and node.ready
                and not node.member
                and node.id not in self._pinned
                and node.labels.get(LABEL_POOL) == pool.name
                and one is not None
                and one.id in free
                and one.listed.in_service
                and self._stays(node, memory)
            ):
                yield node.id

    def _drained(self, pools: Sequence[PoolView], memory: PoolMemory) -> Iterable[tuple[str, Node]]:
        """Yield the leaving nodes that are empty and whose turn it is, each with its pool's name."""
        for pool in pools:
            sizes = Counter(pool.offer.sizes)
            for node in (self._nodes[one] for one in memory.search.nodes if one in pool.offer.members):
                zone = f"{self._view.zone_of(node)}"
                empty = node.availability == "drain" and not self._moves.tasks_on(node)
                # Auto Scaling would even the zones out by itself, and end a node of its own choice for it.
                if node.id in memory.leaving and empty and sizes[zone] == max(sizes.values()):
                    sizes[zone] -= 1
                    yield pool.name, node

    def _simulation(self, purchase: NodePurchase, memory: PoolMemory) -> Simulation:
        """Return the swarm once the tasks have their room that are on their way from other nodes."""
        going = self._emptied_by_others(purchase, memory)
        return purchase.present.without(going)[0] if going else purchase.present

    def _emptied_by_others(self, purchase: NodePurchase, memory: PoolMemory) -> set[str]:
        """Return the nodes that still have tasks and that AWS or an operator empties."""
        return {
            node_id
            for node_id, load in purchase.present.loads.items()
            if load.tasks and not load.node.active and (node := self._nodes.get(node_id))
            if drain_until(node) is not None or not self._stays(node, memory)
        }

    def _reason_to_call_off(self, node: Node, until: float, memory: PoolMemory) -> str:
        workload = self._view.snapshot.workload
        there = {task.service for task in workload.tasks if task.alive and task.node == node.id}
        # By this pass's own services: one may have come to the node since every task was read.
        pinned = (_reason_not_to_move(service) for service in workload.services if service.id in there)
        if reason := self._moves.failure([node.id]) or next(filter(None, pinned), ""):
            return reason
        for service in workload.services:
            if service.id in there and self._moves.moved_too_often(service):
                return f"somebody else's writes to {service.name} undo each of its moves"
        if self._view.snapshot.utc >= until:
            return f"it is not empty after {self._drain_seconds:.0f} s"
        if node.id not in memory.unneeded_since:
            return self._barred.get(node.labels.get(LABEL_POOL, ""), "it is needed again")
        return ""

    def _stays(self, node: Node, memory: PoolMemory) -> bool:
        one = self._view.assignment_of.get(node.instance or "")
        return one is not None and not is_ending(self._view, one, memory)

    def _reinstate(self, node: Node, reason: str) -> None:
        """Let a marked node take tasks again, and then remove its mark."""
        snapshot = self._view.snapshot
        if snapshot.requests is None:
            return
        self._draft.look_within(1.0)
        request = snapshot.requests.open
        operators = request is not None and request.kind == "drain" and bool(node.names & set(request.nodes))
        if node.availability != "active" and not operators:
            self._moves.give_back(node)
        # A write to an active node would end the tasks that a constraint of ours is still against.
        elif operators or not any(node.id in service.moving_from for service in snapshot.workload.services):
            words = f"{node.hostname_or_id} is not given back: {reason}"
            self._draft.do(MarkUnneeded(node.labels.get(LABEL_POOL, ""), node.id, False, words))


def _reason_to_stay(pool: PoolView, purchase: NodePurchase) -> str:
    """Return why none of the pool's nodes may go; the group is asked here, before any drain."""
    if pool.hold or pool.name in purchase.short:
        return f"it {pool.reason_not_to_grow}"
    if purchase.nodes[pool.name] or pool.newcomers or len(pool.size.staying) < pool.size.desired:
        return "it expects more nodes"
    if not pool.size.above_minimum:
        return f"it is at its min of {pool.size.smallest}"
    try:
        pool.size.require_endable(pool.group.name)
    except Failed as refusal:
        return str(refusal)
    return "" if pool.size.unprotected else "all its instances are protected from scale-in"


def _reason_not_to_move(service: SwarmService) -> str:
    """Return why a drain would interrupt the service, or wait for it; empty if it would do neither."""
    fate, reason = fate_on_drain(service)
    if fate in {Leaving.INTERRUPTED, Leaving.WAITS}:
        return f"{service.name}, as {reason}"
    halted = fate is Leaving.MOVES and service.update in HALTED and not service.touched
    return f"{service.name}, as its last update failed" if halted else ""
