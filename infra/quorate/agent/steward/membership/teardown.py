"""Tears down the whole cluster while it still has a leader."""

from __future__ import annotations

from quorate.agent.steward.state.actions import CompleteHook, EndRetained
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.deletion import all_slots_empty, being_deleted
from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.membership_codes import MembershipCode as Code

__all__ = ["being_deleted", "dissolve", "note_closing_slots"]


def note_closing_slots(view: ClusterView, draft: Draft) -> None:
    """Explain how to proceed if all manager groups are closing but a teardown is not confirmed."""
    if not all_slots_empty(view):
        return
    staying = [pool.name for pool in view.plan.pools if pool.group in view.groups]
    seen = f"pool {staying[0]} still exists" if staying else "no pool is closing"
    draft.refuses(
        "dissolve",
        f"all manager groups are closing, but {seen}: keeping the managers in case their groups are "
        f"being replaced. To destroy the cluster, run the command in the stack output `destroy`",
        Code.TEARDOWN_UNCONFIRMED,
    )


def dissolve(view: ClusterView, draft: Draft) -> None:
    """Complete all termination hooks: workers first, then the other managers, and finally this node.

    Only the leader can complete a worker's hook or terminate a retained instance, and a leader exists only
    while a majority of managers is running.
    """
    own = view.assignment_of.get(view.snapshot.instance_id)
    draft.poll_within(1.0)
    hosts = [host for host in view.assignments if host.slot or host.pool]
    others = [host for host in hosts if host is not own and not _has_ended(host)]
    workers = [host for host in others if host.pool]
    batch = workers or others
    retained = [host for host in batch if host.listed.retained]
    if not workers and own is not None and own.listed.retained:
        retained.append(own)
    draft.do(*(EndRetained(host.id, code=Code.TEARDOWN) for host in retained))
    if workers or not retained:
        waiting = [host for host in batch if host.listed.terminating_wait]
        draft.do(*(CompleteHook(host.group.name, host.id, code=Code.TEARDOWN) for host in waiting))
    awaited = sorted({host.id for host in (*batch, *retained) if not host.listed.terminating_wait})
    if awaited:
        draft.waits(
            "dissolve",
            f"destroying the cluster: waiting for AWS to terminate {', '.join(awaited)}",
            Code.TEARDOWN,
        )
    elif workers:
        draft.waits(
            "dissolve", "destroying the cluster: managers are terminated after the last worker", Code.TEARDOWN
        )
    elif own is None:
        draft.refuses(
            "dissolve",
            f"destroying the cluster, but {view.snapshot.instance_id} is not in any group: terminate it",
            Code.UNMANAGED_NODE,
        )
    elif own.listed.terminating_wait:
        draft.do(CompleteHook(own.group.name, own.id, code=Code.TEARDOWN))
        draft.waits("dissolve", "destroying the cluster: terminating the last manager", Code.TEARDOWN)


def _has_ended(host: Assignment) -> bool:
    return host.listed.lifecycle in {"Terminating:Proceed", "Terminated"}
