"""The end of a whole cluster, as long as it has a leader."""

from __future__ import annotations

from quorate.agent.steward.state.actions import CompleteHook, Draft, EndRetained
from quorate.agent.steward.state.view import Assignment, ClusterView


def being_deleted(view: ClusterView) -> bool:
    """Say whether the whole cluster is to end: `pulumi destroy` closes the group of each slot and pool."""
    if not _all_slots_empty(view):
        return False
    if view.snapshot.dissolve == view.snapshot.cluster_id:
        # An operator has said so by name, which is the only way where no pool could show it.
        return True
    # Managers' groups also close all at once when Pulumi replaces them, and then the swarm is to live. Pools
    # tell the two apart. A group that is not in the answer has already been deleted.
    pools = [view.groups.get(pool.group) for pool in view.plan.pools]
    return bool(pools) and all(group is None or group.closing for group in pools)


def note_closing_slots(view: ClusterView, draft: Draft) -> None:
    """Say what is missing where all managers' groups close and nothing shows that the cluster is to end."""
    if not _all_slots_empty(view):
        return
    staying = [pool.name for pool in view.plan.pools if pool.group in view.groups]
    seen = f"the pool {staying[0]} stays" if staying else "there is no pool that closes as well"
    draft.refuses(
        "dissolve",
        f"the groups of all managers are closing, and {seen}: the managers stay, as somebody may be "
        f"replacing these groups. If the cluster is to end, run the line in the stack's output `destroy`",
    )


def _all_slots_empty(view: ClusterView) -> bool:
    """Say whether the group of every slot is being deleted or emptied."""
    own = view.assignment_of.get(view.snapshot.instance_id)
    if own is not None and (own.slot is None or not own.group.emptying):
        # This steward's own instance lives in a slot. An answer in which that slot is missing or stays is
        # either wrong or no end of the cluster.
        return False
    groups = (view.groups.get(slot.group) for slot in view.plan.slots)
    return all(group is None or group.emptying for group in groups)


def dissolve(view: ClusterView, draft: Draft) -> None:
    """Complete every termination hook: workers' first, then managers', the own one last.

    Only a leader can complete a worker's hook or end a retained instance, and there is one only while a
    majority of managers lives.
    """
    own = view.assignment_of.get(view.snapshot.instance_id)
    draft.look_within(1.0)
    ours = [one for one in view.assignments if one.slot or one.pool]
    others = [one for one in ours if one is not own and not _has_ended(one)]
    workers = [one for one in others if one.pool]
    in_turn = workers or others
    last = [] if workers or own is None else [own]
    retained = [one for one in (*in_turn, *last) if one.listed.retained]
    draft.do(*(EndRetained(one.id) for one in retained))
    if workers or not retained:
        draft.do(*(CompleteHook(one.group.name, one.id) for one in in_turn if one.listed.terminating_wait))
    to_come = sorted({one.id for one in (*in_turn, *retained) if not one.listed.terminating_wait})
    if to_come:
        draft.waits("dissolve", f"the cluster ends: waiting until AWS begins to end {', '.join(to_come)}")
    elif workers:
        draft.waits("dissolve", "the cluster ends: its managers follow when the last worker has gone")
    elif own is None:
        draft.refuses(
            "dissolve", f"the cluster ends, and no group ends {view.snapshot.instance_id}: terminate it"
        )
    elif own.listed.terminating_wait:
        draft.do(CompleteHook(own.group.name, own.id))
        draft.waits("dissolve", "the cluster ends here")


def _has_ended(one: Assignment) -> bool:
    return one.listed.lifecycle in {"Terminating:Proceed", "Terminated"}
