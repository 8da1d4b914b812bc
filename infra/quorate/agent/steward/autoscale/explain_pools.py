"""Format the reasons for each scale-out, and for shortages that scaling out cannot fix."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from quorate.agent.steward.autoscale.pool_view import PoolView
from quorate.agent.steward.state.pool_memory import PoolMemory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_POOL
from quorate.contract.scaling_reports import ScaledPool
from quorate.placement.choose_nodes import Shortage
from quorate.placement.filters import NodeLoad, refusal, suits
from quorate.placement.inputs import Service
from quorate.placement.offers import takes
from quorate.placement.purchase import NodePurchase
from quorate.plurals import counted
from quorate.swarm.state.demand import Demand

MAX_NAMED = 3  # services listed per message
GIB = 2**30


def explain_pool(view: ClusterView, pool: PoolView, memory: PoolMemory, reason: str) -> ScaledPool:
    """Return the pool's scaling report entry, including changes requested in this pass."""
    nodes = sum(
        node.ready and node.availability == "active" and node.labels.get(LABEL_POOL) == pool.name
        for node in view.snapshot.nodes
    )
    size = pool.size
    smallest = pool.planned.smallest
    wanted = size.desired
    if pool.name in memory.asked:
        wanted, _ = memory.asked[pool.name]
    wanted -= len(size.staying & memory.ended_at.keys())
    return ScaledPool(
        pool.name, nodes, wanted, size.smallest, size.largest, reason, smallest.cpus, smallest.memory
    )


def explain_purchase(pool: PoolView, pools: Sequence[PoolView], purchase: NodePurchase) -> str:
    """Return why the pool is scaling out."""
    services = purchase.present.services
    name = pool.name
    parts = []
    if count := purchase.for_pending[name]:
        pending = _tasks(purchase.waiting - purchase.uncured, services)
        expected = sum(other.offer.expected for other in pools)
        launching = f", in addition to {expected} already launching" if expected else ""
        parts.append(f"{count} for {pending} that cannot be scheduled{launching}")
    if count := purchase.for_zones[name]:
        zone = max(purchase.exposed, key=lambda zone: purchase.exposed[zone].total())
        tasks = purchase.exposed[zone]
        parts.append(f"{count} because losing {zone} would leave {_tasks(tasks, services)} unschedulable")
    largest = pool.offer.largest_task(services.values()) if purchase.for_headroom[name] else None
    if largest:
        parts.append(
            f"1 as headroom for another task of {largest.name} ({_size(largest.cpus, largest.memory)})"
        )
    node = next(iter(pool.offer.templates.values()))
    before = pool.size.desired
    return (
        f"{before} -> {counted(before + purchase.nodes[name], 'node')}: {'; '.join(parts)}. "
        f"A {pool.planned.smallest.name} has {_size(node.cpus, node.memory)} "
        f"and costs {pool.offer.price:g} an hour"
    )


def explain_shortage(shortage: Shortage) -> str:
    if not shortage.services:
        return "there would be no headroom for the largest task"
    names = _abbreviate(shortage.services)
    if shortage.zone:
        return f"losing {shortage.zone} would leave tasks of {names} unschedulable"
    return f"tasks of {names} would be unschedulable"


def explain_lacks(
    demand: Demand, pending: Counter[str], pools: Sequence[PoolView], purchase: NodePurchase
) -> Iterator[str]:
    """Yield a message for each service that stays pending and each unmet headroom requirement."""
    services = purchase.present.services
    empty: list[tuple[PoolView, NodeLoad]] = []
    for pool in pools:
        empty += [(pool, load) for load in pool.offer.empty_nodes(services.values()).values()]
    errors = {task.service: task.error for task in demand.pending if task.error and task.service in services}
    for service_id, count in purchase.uncured.items():
        cause = _cause(services[service_id], empty)
        yield f"service {services[service_id].name}: {counted(count, 'task')} pending: {cause}"
    # A task with no error has not been evaluated by Swarm yet, because its node has just joined.
    for service_id, count in (pending - purchase.waiting).items():
        if service_id in errors and service_id not in purchase.waiting:
            cause = (
                f"not scaling out because existing nodes have capacity; Swarm reports: {errors[service_id]}"
            )
            yield f"service {services[service_id].name}: {counted(count, 'task')} pending: {cause}"
    bound_tasks = Counter(task.service for task in demand.pending if task.bound and task.service in errors)
    for service_id, count in bound_tasks.items():
        cause = f"adding nodes does not help a global service; Swarm reports: {errors[service_id]}"
        yield f"service {services[service_id].name}: {counted(count, 'task')} pending: {cause}"
    for zone, tasks in purchase.still_exposed.items():
        yield f"losing {zone} would leave {_tasks(tasks, services)} unschedulable: no pool can grow"
    for pool in pools:
        if pool.failure or pool.name in purchase.short:
            yield f"pool {pool.name} {pool.reason_not_to_grow}"


def _cause(service: Service, empty: Sequence[tuple[PoolView, NodeLoad]]) -> str:
    """Return why scaling out cannot help the service. `empty` has one new node per pool and zone."""
    if suitable := {pool.name: pool for pool, load in empty if takes(load, service)}:
        return "; ".join(f"pool {name} {pool.reason_not_to_grow}" for name, pool in suitable.items())
    if not empty:
        return "no autoscaled pool has a reachable zone"
    suited = [load for _, load in empty if suits(load.node, service)]
    if not suited:
        # Omit reservations: the resource filter runs first and would mask the real cause.
        plain = Service("", "", 1, constraints=service.constraints, platforms=service.platforms)
        _, first_load = empty[0]
        return f"no autoscaled pool satisfies its {refusal(first_load, plain)}"
    memory = max(load.node.memory - load.memory for load in suited)
    cpus = max(load.node.cpus - load.cpus for load in suited)
    if service.memory > memory:
        return f"needs {service.memory / GIB:.3g} GiB, the largest pool's nodes have {memory / GIB:.3g}"
    if service.cpus > cpus:
        return f"needs {service.cpus / 1e9:g} CPUs, the largest pool's nodes have {cpus / 1e9:g}"
    return f"it would not fit on a new node either: {refusal(suited[0], service)}"


def _tasks(tasks: Counter[str], services: Mapping[str, Service]) -> str:
    names = [services[service_id].name for service_id, _ in tasks.most_common()]
    return f"{counted(tasks.total(), 'task')} of {_abbreviate(names)}"


def _abbreviate(names: Sequence[str]) -> str:
    listed = ", ".join(names[:MAX_NAMED])
    more = len(names) - MAX_NAMED
    return f"{listed} and {counted(more, 'other')}" if more > 0 else listed


def _size(cpus: int, memory: int) -> str:
    return f"{cpus / 1e9:g} CPUs, {memory / GIB:.3g} GiB"
