"""Recognizes from the state of its groups that a cluster is being destroyed."""

from __future__ import annotations

from quorate.agent.steward.state.view import ClusterView


def being_deleted(view: ClusterView) -> bool:
    """Return whether the cluster is being destroyed. `pulumi destroy` closes every slot and pool group."""
    if not all_slots_empty(view):
        return False
    if view.snapshot.dissolve == view.snapshot.cluster_id:
        # An operator requested the teardown by swarm ID. For a cluster without pools, this is the only
        # signal.
        return True
    # All manager groups also close when Pulumi replaces them, and then the swarm must survive. The pools
    # distinguish the two cases. A group missing from the response has already been deleted.
    pools = [view.groups.get(pool.group) for pool in view.plan.pools]
    return bool(pools) and all(group is None or group.closing for group in pools)


def all_slots_empty(view: ClusterView) -> bool:
    """Return whether every slot's group is being deleted or emptied."""
    own = view.assignment_of.get(view.snapshot.instance_id)
    if own is not None and (own.slot is None or not own.group.emptying):
        # This instance must be in a slot that is being emptied. Otherwise, either the response is wrong or
        # the cluster is not being destroyed.
        return False
    groups = (view.groups.get(slot.group) for slot in view.plan.slots)
    return all(group is None or group.emptying for group in groups)
