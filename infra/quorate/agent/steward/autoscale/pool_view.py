"""The current, expected and available capacity of each autoscaled pool in one snapshot."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Set
from dataclasses import dataclass, replace

from quorate.agent.steward.state.pool_memory import PoolMemory
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.hook_times import LAUNCH_SECONDS
from quorate.contract.labels import LABEL_INSTANCE, LABEL_POOL
from quorate.contract.plan import PlannedPool
from quorate.contract.pool_scaling import AutoscaledPool, PoolHold
from quorate.placement.offers import Offer
from quorate.swarm.rules.node_template import node_template
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.pool_size import PoolSize
from quorate.swarm.state.snapshot import Group

SHOWN_SECONDS = 10.0  # a change that the group does not reflect within this time is treated as failed
RETRY_SECONDS = 20.0  # time for Auto Scaling to retry a failed launch with another zone or instance type
AVOID_SECONDS = 300.0  # how long a pool has the lowest priority after failing to add nodes


@dataclass(frozen=True)
class PoolView:
    """The state of one autoscaled pool.

    `size`: the group's size, including changes it does not reflect yet, within the plan's limits.
    `in_doubt`: a termination is not visible yet, so the desired capacity may be off by one.
    `newcomers`: instances without a labelled node.
    `overdue`: newcomers whose launch hook has timed out.
    `failure`: why the pool cannot provide the requested nodes.
    `stalled`: whether the cause is that newcomers do not join.
    """

    planned: AutoscaledPool
    group: Group
    size: PoolSize
    offer: Offer
    hold: PoolHold | None
    in_doubt: bool
    newcomers: frozenset[str]
    overdue: frozenset[str]
    failure: str
    stalled: bool

    @property
    def name(self) -> str:
        return self.planned.name

    @property
    def reason_not_to_grow(self) -> str:
        """Why the pool cannot scale out, phrased to follow the pool's name."""
        if self.hold:
            return f"is held by {self.hold.by} until {self.hold.end}"
        if self.failure:
            return f"cannot add nodes: {self.failure}"
        return f"would need more than its max of {self.size.largest}"


def view_pools(
    view: ClusterView, demand: Demand, before: PoolMemory, zones_out: Set[str]
) -> tuple[list[PoolView], PoolMemory]:
    """Return the pools whose groups exist and are not being deleted, and the updated memory."""
    by_name = {pool.name: pool for pool in view.plan.pools}
    pools = []
    for planned in view.plan.autoscaled:
        if planned.name not in by_name:
            continue
        definition = by_name[planned.name]
        group = view.groups.get(definition.group)
        if group and not group.closing:
            pools.append((planned, definition, group))
    memory = _remember(view, demand, before, {planned.name: group for planned, _, group in pools})
    views = [_view_pool(view, demand, memory, zones_out, pool) for pool in pools]
    failed = {pool.name: view.snapshot.now for pool in views if pool.failure}
    return views, replace(memory, failed_at={**memory.failed_at, **failed})


def is_ending(view: ClusterView, one: Assignment, memory: PoolMemory) -> bool:
    """Return whether the instance is terminating or about to, even if its group does not show it yet."""
    interrupted = one.id in (view.snapshot.interrupted or ())
    return one.listed.terminating or not one.listed.healthy or interrupted or one.id in memory.ended_at


def _remember(
    view: ClusterView, demand: Demand, before: PoolMemory, groups: Mapping[str, Group]
) -> PoolMemory:
    now = view.snapshot.now
    # Include the demand's more recent node list, so that no node counts as both joined and expected.
    joined = {node.labels.get(LABEL_INSTANCE) for node in demand.occupancy.nodes} | view.nodes_labelled.keys()
    staying = {pool: group.size.staying for pool, group in groups.items()}
    listed = {instance for instances in staying.values() for instance in instances}
    waiting = {}
    for pool, group in groups.items():
        members = staying[pool] & joined
        if len(members) < group.desired:
            just_joined = members & before.expected_since.keys()
            waiting[pool] = now if just_joined else before.waiting_since.get(pool, now)
    return replace(
        before,
        asked={
            pool: (desired, at)
            for pool, (desired, at) in before.asked.items()
            if pool in groups and groups[pool].desired < desired and now - at < SHOWN_SECONDS
        },
        ended_at={
            instance: at
            for instance, at in before.ended_at.items()
            if instance in listed and now - at < SHOWN_SECONDS
        },
        expected_since={
            instance: before.expected_since.get(instance, now)
            for instance in sorted(listed)
            if instance not in joined
        },
        waiting_since=waiting,
        refused_since={pool: before.refused_since.get(pool, now) for pool in demand.launch_failures},
        failed_at={pool: at for pool, at in before.failed_at.items() if now - at < AVOID_SECONDS},
    )


def _view_pool(
    view: ClusterView,
    demand: Demand,
    memory: PoolMemory,
    zones_out: Set[str],
    pool: tuple[AutoscaledPool, PlannedPool, Group],
) -> PoolView:
    planned, definition, group = pool
    now = view.snapshot.now
    name = planned.name
    ended = group.size.staying & memory.ended_at.keys()
    desired = group.desired
    if name in memory.asked:
        desired, _ = memory.asked[name]
    size = replace(
        group.size,
        desired=desired - len(ended),
        smallest=max(group.smallest, planned.minimum),
        largest=min(group.largest, planned.maximum),
        # Standby and detaching instances do not count toward the desired capacity.
        instances={
            instance: state
            for instance, state in group.size.instances.items()
            if instance not in ended and state.startswith(("Pending", "InService"))
        },
    )
    staying = size.staying
    zone_of = {instance.id: instance.zone for instance in group.instances if instance.id in staying}
    newcomers = staying & memory.expected_since.keys()
    overdue = frozenset(
        instance for instance in newcomers if now - memory.expected_since[instance] >= LAUNCH_SECONDS
    )
    stalled = now - memory.waiting_since.get(name, now) >= LAUNCH_SECONDS
    refused_for = now - memory.refused_since.get(name, now)
    failure = _failure(group, demand, name, refused_for, stalled=stalled)
    hold = demand.holds.get(name)
    hold = hold if hold and hold.until > view.snapshot.utc else None
    members = [node for node in demand.occupancy.nodes if node.labels.get(LABEL_POOL) == name]
    zones = [zone for zone in planned.zones if zone not in zones_out]
    offer = Offer(
        pool=name,
        price=planned.smallest.price,
        templates={zone: node_template(planned, definition, zone, members) for zone in zones},
        room=0 if hold or failure else max(0, size.largest - size.desired),
        sizes=Counter(zone_of.values()),
        members=frozenset(node.id for node in members),
        launched=tuple(
            zone_of[instance]
            for instance in newcomers - overdue
            if zone_of[instance] in zones and not stalled
        ),
        unlaunched=0 if failure else max(0, size.desired - len(staying)),
        headroom=planned.headroom,
        zone_headroom=planned.zone_headroom,
        avoided=name in memory.failed_at,
    )
    in_doubt = bool(ended)
    return PoolView(planned, group, size, offer, hold, in_doubt, newcomers, overdue, failure, stalled)


def _failure(group: Group, demand: Demand, pool: str, refused_for: float, *, stalled: bool) -> str:
    if group.launches_nothing is not None:
        return f"its Launch process is suspended ({group.launches_nothing})"
    if refused_for >= RETRY_SECONDS:
        return f"a launch failed: {demand.launch_failures[pool]}"
    return f"no new node has joined for {LAUNCH_SECONDS} s" if stalled else ""
