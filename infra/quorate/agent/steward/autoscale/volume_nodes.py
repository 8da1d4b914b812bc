"""Launch a node for a task that is pending because its volume's zone has none for it.

Auto Scaling launches into a pool's emptiest zone, which need not be the volume's. So a fixed pool grows by
one node at a time until a node lands there, and `zone_balancing.py` then removes the surplus. An autoscaled
pool does both through `scale_out.py` and `scale_in.py`.

A node label records the pool's original and largest size, so that a new leader can finish.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Set
from dataclasses import dataclass, replace

from quorate.agent.steward.autoscale.pool_view import SHOWN_SECONDS, is_ending
from quorate.agent.steward.state.actions import Label, SetDesired
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.pool_memory import PoolMemory, Retry, Surge
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_POOL, LABEL_SURGE, LABEL_ZONE
from quorate.contract.plan import PlannedPool
from quorate.placement.inputs import NodeInfo, Service
from quorate.placement.offers import Offer, takes
from quorate.placement.simulation import Simulation
from quorate.plurals import counted
from quorate.swarm.rules.node_template import node_template, successor_template
from quorate.swarm.rules.volume_surge import surge_obstacle
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.snapshot import Group, Node
from quorate.swarm.state.volume_zone import required_zone

POLL_SECONDS = 3.0
PENDING_SECONDS = 5.0
_SIZES = re.compile(r"(?P<size>[0-9]{1,6})/(?P<peak>[0-9]{1,6})")  # such as 3/5


@dataclass(frozen=True)
class _Need:
    """A service with a pending task. `short` means that the task fits on no node."""

    service: Service
    zone: str
    short: bool


def launch_for_volumes(
    view: ClusterView, draft: Draft, memory: PoolMemory, zones_out: Set[str]
) -> PoolMemory:
    """Take the next step of each fixed pool's surge, and warn about tasks that no pool can serve."""
    if view.plan.durable_volumes is None:
        return memory
    autoscaled = {pool.name for pool in view.plan.autoscaled}
    surges = {}
    for pool in view.plan.pools:
        group = view.groups.get(pool.group)
        if group is None or pool.name in autoscaled:
            continue
        if surge := _follow(view, draft, pool.name, group, memory.surges.get(pool.name)):
            surges[pool.name] = surge
    memory = replace(memory, surges=surges)
    demand = view.snapshot.demand
    if demand is not None:
        memory = _Launcher(view, draft, demand, zones_out, memory).step()
    for service, message in memory.without_node.items():
        draft.warn("volume-no-node", service, message)
    if memory.surges or memory.without_node:
        draft.poll_within(POLL_SECONDS)
    return memory


def _follow(view: ClusterView, draft: Draft, pool: str, group: Group, surge: Surge | None) -> Surge | None:
    """Return the pool's unfinished surge, and keep its label in line with it."""
    nodes = [node for node in view.snapshot.nodes if node.labels.get(LABEL_POOL) == pool]
    labelled = [node for node in nodes if node.labels.get(LABEL_SURGE)]
    if surge is None:
        surge = _recover(labelled, draft.now)
    if surge and draft.now - surge.at >= SHOWN_SECONDS:
        # Outside this range, the pool is back at its size or an operator has resized it.
        in_range = max(surge.size, group.smallest) < group.desired <= surge.peak
        if not in_range:
            surge = None
    if surge is None:
        draft.do(*(Label(node.id, {LABEL_SURGE: ""}) for node in labelled))
    elif not any(node.labels[LABEL_SURGE] == surge.label for node in labelled):
        _label(view, draft, pool, surge)
    return surge


def _recover(labelled: list[Node], now: float) -> Surge | None:
    """Return the largest surge that the nodes' labels record."""
    surges = []
    for node in labelled:
        if label := _SIZES.fullmatch(node.labels[LABEL_SURGE]):
            surges.append(Surge(int(label["size"]), int(label["peak"]), now - SHOWN_SECONDS))
    return max(surges, key=lambda surge: (surge.peak, surge.size), default=None)


def _label(view: ClusterView, draft: Draft, pool: str, surge: Surge) -> None:
    nodes = (node for node in view.snapshot.nodes if node.labels.get(LABEL_POOL) == pool)
    # Prefer a node that is up, and then one that is active.
    node = min(nodes, key=lambda node: (node.down, node.availability != "active", node.id), default=None)
    if node:
        draft.do(Label(node.id, {LABEL_SURGE: surge.label}))


@dataclass
class _Launcher:
    """One pass that has read the tasks."""

    view: ClusterView
    draft: Draft
    demand: Demand
    zones_out: Set[str]
    memory: PoolMemory

    def step(self) -> PoolMemory:
        needs = self._needs()
        awaited = set[str]()
        without_node = {}
        for need in needs:
            pools = [pool for pool in self.view.plan.pools if self._could_run(pool, need)]
            awaited |= {pool.name for pool in pools}
            if not need.short:
                continue
            if reason := self._launch(pools, need):
                name = need.service.name
                without_node[name] = (
                    f"{name} is waiting for a node in {need.zone}, its volume's zone: {reason}"
                )
        memory = self.memory
        retry = {pool: retry for pool, retry in memory.surge_retry.items() if pool in awaited}
        # An empty node looks like surplus until the task has been assigned to it.
        surges = {}
        for pool_name, surge in memory.surges.items():
            backing_off = retry.get(pool_name, Retry()).at > self.draft.now
            surges[pool_name] = replace(surge, shrinking=pool_name not in awaited or backing_off)
        return replace(memory, surges=surges, surge_retry=retry, without_node=without_node)

    def _needs(self) -> list[_Need]:
        registry = self.view.snapshot.volumes
        demand = self.demand
        utc = self.view.snapshot.utc
        zones = {volume.zone for volume in registry.volumes} if registry else set()
        durable = {service.id: service for service in demand.occupancy.services if service.durable}
        tasks = [task for task in demand.pending if task.service in durable and not task.bound]
        if not tasks:
            return []
        self.draft.poll_within(POLL_SECONDS)
        waited = utc - min(task.since for task in tasks)
        nodes = tuple(self._as_expected(node, waited) for node in demand.occupancy.nodes)
        old = Counter(task.service for task in tasks if utc - task.since >= PENDING_SECONDS)
        _, unplaced = Simulation.of(replace(demand.occupancy, nodes=nodes)).with_tasks(old)
        pending = {task.service for task in tasks}
        needs = []
        for service in sorted(demand.services, key=lambda service: service.name):
            if service.id not in pending:
                continue
            zone = required_zone(service.spec)
            if zone in zones:
                needs.append(_Need(durable[service.id], zone, short=service.id in unplaced))
        return needs

    def _as_expected(self, node: NodeInfo, waited: float) -> NodeInfo:
        """Count a dead worker until it should have been replaced, because its successor may take the task."""
        instance = next((other.instance for other in self.view.snapshot.nodes if other.id == node.id), None)
        host = self.view.assignment_of.get(instance or "")
        if host is None or is_ending(self.view, host, self.memory):
            return replace(node, active=False)
        replacement_expected = waited < 2 * self.draft.timers.unresponsive
        return replace(node, ready=node.ready or replacement_expected)

    def _could_run(self, pool: PlannedPool, need: _Need) -> bool:
        """Return whether a new node of the pool in the volume's zone would take the task."""
        group = self.view.groups.get(pool.group)
        occupancy = self.demand.occupancy
        if group is None or group.closing or need.zone not in group.zones:
            return False
        members = [node for node in occupancy.nodes if node.labels.get(LABEL_POOL) == pool.name]
        planned = next((other for other in self.view.plan.autoscaled if other.name == pool.name), None)
        if planned:
            template = node_template(planned, pool, need.zone, members)
        elif members:
            template = successor_template(pool, need.zone, members)
        else:
            # Nothing is known about its nodes while the only one is being replaced.
            return group.desired > 0
        offer = Offer(pool.name, price=0.0, templates={need.zone: template}, room=0)
        return takes(offer.empty_nodes(occupancy.services)[need.zone], need.service)

    def _launch(self, pools: list[PlannedPool], need: _Need) -> str:
        """Grow one of the pools unless a node is already coming. Return why none will come."""
        if need.zone in self.zones_out:
            return "the zone is unavailable. To leave it, run `quorate cluster volume restore` with --zone"
        plan = self.view.plan
        if plan.managers_schedulable and any(slot.zone == need.zone for slot in self.view.empty_slots):
            return ""
        autoscaled = {pool.name for pool in plan.autoscaled}
        groups = {pool.name: self.view.groups[pool.group] for pool in pools}
        for name, group in groups.items():
            scales_itself = name in autoscaled and group.desired < group.largest
            if self._is_changing(name, group) or scales_itself:
                return ""
        reasons = []
        surging_first = sorted(groups, key=lambda name: name not in self.memory.surges)
        for name in surging_first:
            reason = self._obstacle(name, groups[name], need)
            if not reason:
                self._grow(name, groups[name], need)
                return ""
            reasons.append(f"pool {name} {reason}")
        return "; ".join(reasons) or (
            "no pool with nodes can run it there. Add the zone to a pool, scale that pool out, or run "
            "`quorate cluster volume move`"
        )

    def _is_changing(self, pool: str, group: Group) -> bool:
        """Return whether the pool is waiting for a node, or is in the middle of another resize."""
        view = self.view
        memory = self.memory
        hosts = (view.assignment_of[instance.id] for instance in group.instances if instance.stays)
        joined = {node.id for node in self.demand.occupancy.nodes if LABEL_ZONE in node.labels}
        staying = (host for host in hosts if not is_ending(view, host, memory))
        members = [host for host in staying if any(node.id in joined for node in view.nodes_of(host))]
        surge = memory.surges.get(pool)
        move = memory.rebalancing.get(pool)
        unseen = (
            surge is not None and group.desired != surge.peak and self.draft.now - surge.at < SHOWN_SECONDS
        )
        resizing = len(members) != group.desired and not group.launches_nothing
        rebalancing = bool(move and move.node)
        return resizing or unseen or rebalancing

    def _obstacle(self, pool: str, group: Group, need: _Need) -> str:
        """Return why the pool cannot grow. After a surge in vain, this also delays the next one."""
        roll = self.demand.roll
        surge = self.memory.surges.get(pool)
        if group.launches_nothing:
            return f"has its Launch process suspended ({group.launches_nothing})"
        if roll is not None and pool in roll.nodes:
            return "is being rolled. Finish the roll"
        retry = self.memory.surge_retry.get(pool, Retry())
        if retry.at > self.draft.now:
            return retry.reason
        registry = self.view.snapshot.volumes
        registered = registry.volumes if registry else ()
        volumes = sum(volume.zone == need.zone for volume in registered)
        nodes: dict[str, int] = {
            zone: sum(instance.zone == zone and instance.stays for instance in group.instances)
            for zone in group.zones
        }
        size = surge.size if surge else group.desired
        reason = surge_obstacle(
            need.zone, nodes, size=size, desired=group.desired, largest=group.largest, useful=size + volumes
        )
        if surge and reason:
            retries = {**self.memory.surge_retry, pool: retry.failed(self.draft.now, reason)}
            self.memory = replace(self.memory, surge_retry=retries)
        return reason

    def _grow(self, pool: str, group: Group, need: _Need) -> None:
        former = self.memory.surges.get(pool)
        wanted = group.desired + 1
        surge = Surge(former.size if former else group.desired, wanted, self.draft.now)
        self.memory = replace(self.memory, surges={**self.memory.surges, pool: surge})
        _label(self.view, self.draft, pool, surge)
        reason = (
            f"{group.desired} -> {counted(wanted, 'node')}: {need.service.name} "
            f"needs one in {need.zone} for its volume"
        )
        self.draft.do(SetDesired(pool, group.name, wanted, reason))
