"""The rule of `decide` that sizes the pools with `autoscale`: it buys what is missing, then gives back.

Buying and giving back share no timer, and neither waits for a drain. What halts each of them is here.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from quorate.agent.steward.autoscale.explain_pools import counted, explain_lacks, explain_pool
from quorate.agent.steward.autoscale.pool_view import PoolView, is_ending, view_pools
from quorate.agent.steward.autoscale.rebalance import rebalance_pools
from quorate.agent.steward.autoscale.scale_in import GivingBack
from quorate.agent.steward.autoscale.scale_out import buy_nodes, take_back_launches
from quorate.agent.steward.data.gate import Gate
from quorate.agent.steward.drain.move_tasks import Moves
from quorate.agent.steward.state.actions import Draft
from quorate.agent.steward.state.pool_memory import PoolMemory
from quorate.agent.steward.state.view import ClusterView
from quorate.agent.timers import DEFAULT_TIMERS
from quorate.contract.labels import LABEL_UNNEEDED
from quorate.placement import Occupancy
from quorate.placement.purchase import plan_purchase
from quorate.placement.simulation import Simulation
from quorate.swarm.state.demand import Demand
from quorate.swarm.state.services import constraint_against

PENDING_SECONDS = 5.0  # for which a task has been pending before nodes are bought for it
FIRST_SECONDS = DEFAULT_TIMERS.autoscale_warmup
LAUNCH_LOOK_SECONDS = 5.0  # between two looks at a group that has not launched all that it was asked for


def scale_pools(view: ClusterView, moves: Moves, draft: Draft) -> None:
    """Take the next step of autoscaling and of zone rebalancing in every pool."""
    before, demand, warmup = draft.before.pools, view.snapshot.demand, draft.timers.autoscale_warmup
    giving = GivingBack(view, moves, draft)
    zones_out = _zones_out(view)
    halt = _reason_not_to_give_back(view, zones_out, warmup)

    def continue_drains(memory: PoolMemory) -> PoolMemory:
        return giving.carry_on(rebalance_pools(view, moves, draft, memory, halt), halt)

    if not view.plan.autoscaled:
        draft.remember_pools(continue_drains(PoolMemory(rebalancing=before.rebalancing)))
        return
    if demand is None:
        # Every task of a large swarm is not read at each look. A drain goes on meanwhile, and ends nothing.
        draft.remember_pools(continue_drains(before))
        return
    pools, memory = view_pools(view, demand, before, zones_out)
    if demand.leading_seconds < warmup:
        draft.look_within(warmup - demand.leading_seconds)
        words = f"pool autoscaling is paused: the leader was elected less than {warmup:.0f} s ago"
        reported = tuple(explain_pool(view, pool, memory, words) for pool in pools)
        draft.remember_pools(continue_drains(replace(memory, reported=reported, notes=(words,))))
        return

    pending, young = _pending(view, demand, draft)
    now = Simulation.of(_as_capacity(view, demand.occupancy, memory))
    # The room for a lost zone is there to be used: while one is out, none is bought for a second.
    purchase = plan_purchase(now, pending, [pool.offer for pool in pools], cover_zones=not zones_out)
    memory, reasons = buy_nodes(pools, purchase, memory, draft)
    if any(pool.offer.unlaunched or pool.failure for pool in pools):
        draft.look_within(LAUNCH_LOOK_SECONDS)

    if not halt:
        idle = [pool for pool in pools if not giving.busy(pool.name, memory)]
        memory = take_back_launches(idle, purchase, memory, draft, Gate(view, draft))
        memory = giving.find(pools, purchase, memory)
        # A task that has just become pending may be one that needs the node.
        memory = memory if young else giving.end_drained(pools, purchase, giving.begin(pools, memory))
    memory = continue_drains(memory)

    halted = [f"scale-in is paused: {halt}"] if halt else []
    notes = (*halted, *explain_lacks(demand, pending, pools, purchase))
    reasons = {pool.name: _reason(pool, giving, memory, halt) for pool in pools} | reasons
    reported = tuple(explain_pool(view, pool, memory, reasons[pool.name]) for pool in pools)
    draft.remember_pools(replace(memory, reported=reported, notes=notes))


def note_silence(draft: Draft) -> None:
    """Carry the pools' memory over a look that AWS did not answer, and say that nothing is scaled."""
    before = draft.before.pools
    words = "pool autoscaling is paused: AWS is not responding"
    draft.remember_pools(replace(before, notes=(words,)) if before.reported else before)


def _zones_out(view: ClusterView) -> frozenset[str]:
    """Return the zones that should have nodes and where none answers, or for which EC2 does not."""
    used = {slot.zone for slot in view.plan.slots} | {
        one.listed.zone for one in view.assignments if one.listed.in_service
    }
    return frozenset(
        zone
        for zone in view.plan.zones
        if zone not in view.snapshot.zones or (zone in used and zone not in view.answering_zones)
    )


def _reason_not_to_give_back(view: ClusterView, zones_out: frozenset[str], warmup: float) -> str:
    requests, demand = view.snapshot.requests, view.snapshot.demand
    if zones_out:
        return f"zone {', '.join(sorted(zones_out))} is unavailable"
    if demand and demand.leading_seconds < warmup:
        return f"the leader was elected less than {warmup:.0f} s ago"
    if requests is None:
        return "cannot read operator requests from the coordination table"
    workers = [one for one in view.assignments if one.pool and one.listed.in_service]
    silent = sum(not any(node.ready for node in view.nodes_of(one)) for one in workers)
    return f"{silent} of {len(workers)} workers are not ready" if 3 * silent > len(workers) else ""


def _pending(view: ClusterView, demand: Demand, draft: Draft) -> tuple[Counter[str], bool]:
    """Return by service id the tasks that have been pending long enough, and whether there are others."""
    known = {service.id for service in demand.occupancy.services}
    free = [task for task in demand.pending if not task.bound and task.service in known]
    left = {task.id: task.since + PENDING_SECONDS - view.snapshot.utc for task in free}
    if young := [seconds for seconds in left.values() if seconds > 0]:
        # Tasks of one update are made within moments: one look serves them all.
        draft.look_within(min(max(young), min(young) + 1.0, PENDING_SECONDS))
    return Counter(task.service for task in free if left[task.id] <= 0), bool(young)


def _as_capacity(view: ClusterView, now: Occupancy, memory: PoolMemory) -> Occupancy:
    """Return the occupancy with the nodes active that may be counted on.

    One that is being given back is: it takes tasks again before anything is bought. One that AWS ends is not.
    """
    ending = {
        node.id for one in view.assignments if is_ending(view, one, memory) for node in view.nodes_of(one)
    }
    returning = {node.id for node in now.nodes if LABEL_UNNEEDED in node.labels} - ending
    lifted = set(map(constraint_against, returning))
    return replace(
        now,
        nodes=tuple(
            replace(node, active=node.id in returning) if node.id in ending or node.id in returning else node
            for node in now.nodes
        ),
        services=tuple(
            replace(service, constraints=tuple(one for one in service.constraints if one not in lifted))
            for service in now.services
        ),
    )


def _reason(pool: PoolView, giving: GivingBack, memory: PoolMemory, halt: str) -> str:
    """Return why a pool has its size, where nothing is bought for it now."""
    if pool.hold or pool.failure:
        return f"it {pool.reason_not_to_grow}"
    if pool.offer.expected:
        return f"waiting for {counted(pool.offer.expected, 'more node')}"
    return f"scale-in is paused: {halt}" if halt else giving.explain(pool, memory)
