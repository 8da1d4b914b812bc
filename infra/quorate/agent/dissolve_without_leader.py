"""Teardown of a cluster without a leader: each manager completes its own termination hook.

If there is a leader, it completes all hooks (see `quorate.agent.steward.membership.teardown`).
"""

from __future__ import annotations

from quorate.agent.metadata import InstanceIdentity
from quorate.contract.user_data import UserData
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable


def release_hook(user_data: UserData, identity: InstanceIdentity, metadata: str) -> bool:
    """Complete this instance's termination hook if the cluster is being destroyed.

    Return whether the hook was completed. Errors from `Aws` propagate. The conditions match the leader's, in
    `quorate.agent.steward.state.deletion.being_deleted`. A teardown is exempt from the termination check.
    """
    aws = Aws(user_data.region, metadata)
    items = CoordinationTable(aws, user_data.table).read_items()
    plan = items.plan()
    if plan is None:
        # Without the plan, the cluster's other groups are unknown.
        return False
    slots = {slot.group for slot in plan.slots} | {user_data.group}
    pools = {pool.group for pool in plan.pools}
    groups = aws.groups(sorted(slots | pools))
    own = groups.get(user_data.group)
    if own is None or identity.instance not in {instance.id for instance in own.instances}:
        # A response that omits this instance is incomplete.
        return False
    if not all(groups[name].emptying for name in slots & groups.keys()):
        # If any group remains, the cluster is not being destroyed. Leave the decision to an operator.
        return False
    if not pools or not all(groups[name].closing for name in pools & groups.keys()):
        # Unless the pools are being deleted too, this may only be a replacement of the manager groups.
        # Require an operator's confirmation.
        dissolve = items.dissolve()
        claim = items.claim()
        if dissolve is None or claim is None or dissolve != claim.cluster_id:
            return False
    return aws.complete(plan.termination_hook, user_data.group, identity.instance, "CONTINUE")
