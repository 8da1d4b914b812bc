"""Find a pool's outdated instances, among those that `--only` selects."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from boto3.session import Session

from quorate.cluster.pools.group import PoolGroup, PoolInstance
from quorate.cluster.pools.group_states import GroupState
from quorate.contract.cluster_names import ClusterNames
from quorate.errors import UsageError


def outdated(pool: PoolGroup, only: Iterable[str] = ()) -> tuple[PoolInstance, ...]:
    """Return the outdated instances in replacement order. For `only`, see `Pace`.

    Each step picks the oldest instance in the largest zone, which keeps the zones balanced.
    """
    wanted = pool.next_launch()
    instances = _named(pool, only)
    remaining = [instance for instance in instances if instance.launch != wanted or instance.zone_removed]
    zone_sizes = Counter(instance.zone for instance in instances)
    order = []
    while remaining:
        chosen = min(
            remaining, key=lambda instance: (-zone_sizes[instance.zone], instance.zone, instance.since)
        )
        order.append(chosen)
        remaining.remove(chosen)
        zone_sizes[chosen.zone] -= 1
    return tuple(order)


def require_named(pool: PoolGroup, only: Iterable[str]) -> None:
    """Raise UsageError if a selector matches no node in the pool."""
    for token in only:
        if not _named(pool, [token]):
            available = ", ".join(
                f"{instance.host} ({instance.id}, {instance.zone})" for instance in pool.instances()
            )
            raise UsageError(
                f"--only {token!r:.80}: no node of pool {pool.pool} has this ID, hostname or zone. Available "
                f"nodes: {available or 'none'}"
            )


def _named(pool: PoolGroup, only: Iterable[str]) -> tuple[PoolInstance, ...]:
    """Return the instances that match the selectors, or all instances if there are no selectors."""
    instances = pool.instances()
    selectors = frozenset(only)
    if not selectors:
        return instances
    zone_ids = pool.zone_ids()
    return tuple(
        instance
        for instance in instances
        if selectors & {instance.id, instance.host, instance.zone, zone_ids.get(instance.zone)}
    )


def outdated_by_pool(
    cluster: str, session: Session, groups: Iterable[GroupState]
) -> dict[str, tuple[str, ...]]:
    """Return the IDs of the outdated instances in the cluster's `groups`, by pool."""
    names = ClusterNames(cluster)
    by_pool = {}
    for group in groups:
        _, pool = names.slot_or_pool(group.name)
        if not pool or not group.instances:
            continue
        if instances := outdated(PoolGroup(cluster, session, pool)):
            by_pool[pool] = tuple(instance.id for instance in instances)
    return by_pool
