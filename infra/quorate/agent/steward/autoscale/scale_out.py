"""Launch missing nodes, and cancel launches that have failed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from quorate.agent.steward.autoscale.explain_pools import explain_purchase
from quorate.agent.steward.autoscale.pool_view import PoolView
from quorate.agent.steward.autoscale.removal import may_lower_capacity
from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.state.actions import EndInstance, SetDesired
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.pool_memory import PoolMemory
from quorate.contract.hook_times import LAUNCH_SECONDS
from quorate.placement.purchase import NodePurchase
from quorate.plurals import counted


def launch_nodes(
    pools: Sequence[PoolView], purchase: NodePurchase, memory: PoolMemory, draft: Draft
) -> tuple[PoolMemory, dict[str, str]]:
    """Raise desired capacities, and return the updated memory and the reason for each increase.

    Capacities are absolute values, so repeating a call launches no extra instances.
    """
    requested = dict(memory.asked)
    reasons = {}
    for pool in pools:
        more = purchase.nodes[pool.name]
        if more and pool.in_doubt:
            draft.poll_within(1.0)
        elif more:
            wanted = pool.size.desired + more
            reasons[pool.name] = explain_purchase(pool, pools, purchase)
            draft.do(SetDesired(pool.name, pool.group.name, wanted, reasons[pool.name]))
            requested[pool.name] = wanted, draft.now
    return replace(memory, asked=requested), reasons


def cancel_unneeded_launches(
    pools: Sequence[PoolView],
    purchase: NodePurchase,
    memory: PoolMemory,
    draft: Draft,
    gate: TerminationChecker | None = None,
) -> PoolMemory:
    """Terminate instances that never joined, and cancel failed launches that are no longer needed.

    If no other pool can provide the capacity, keep the request so that Auto Scaling retries it.
    """
    ended_at = dict(memory.ended_at)
    for pool in pools:
        if pool.hold or pool.in_doubt or purchase.nodes or pool.name in memory.asked:
            continue
        size = pool.size
        needed = pool.name in purchase.short or pool.name in (draft.before.awaited_successors or ())
        if pool.failure and not needed and size.launched < size.desired:
            reason = (
                f"{size.desired} -> {counted(size.launched, 'node')}: no task needs them, and {pool.failure}"
            )
            if gate is None or may_lower_capacity(gate, size.unprotected):
                draft.do(SetDesired(pool.name, pool.group.name, size.launched, reason))
            continue
        late = pool.newcomers if pool.stalled and not needed else pool.overdue
        cleared = [instance for instance in sorted(late) if gate is None or gate.check(instance).allowed]
        terminable = [instance for instance in cleared if instance in size.unprotected]
        for number, instance in enumerate(terminable):
            # Replace the instance if it is still needed or the group's minimum size requires it.
            replaced = needed or number >= size.above_minimum
            if "Terminate" not in size.suspended and (instance in pool.overdue or not replaced):
                reason = f"terminating {instance}: it has not joined the swarm (timeout: {LAUNCH_SECONDS} s)"
                draft.do(EndInstance(pool.name, instance, replaced, reason))
                ended_at[instance] = draft.now
    return replace(memory, ended_at=ended_at)
