"""The end of a cluster that has no leader any more: each manager completes its own termination hook.

While there is a leader its steward completes the hooks of all (`quorate.agent.steward.membership.teardown.dissolve`).
"""

from __future__ import annotations

from quorate.agent.metadata import InstanceIdentity
from quorate.contract.user_data import UserData
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable


def release_hook(user_data: UserData, identity: InstanceIdentity, metadata: str) -> bool:
    """Complete this instance's own termination hook if the whole cluster is to end.

    Return whether that was done. Raises what `Aws` raises. What shows the end is the same as for a leader:
    `quorate.agent.steward.membership.teardown.being_deleted`.
    """
    aws = Aws(user_data.region, metadata)
    items = CoordinationTable(aws, user_data.table).read_items()
    plan = items.plan()
    if plan is None:
        # Which groups must be ending as well is not known.
        return False
    slots = {slot.group for slot in plan.slots} | {user_data.group}
    pools = {pool.group for pool in plan.pools}
    groups = aws.groups(sorted(slots | pools))
    own = groups.get(user_data.group)
    if own is None or identity.instance not in {one.id for one in own.instances}:
        # An answer without the asker is not complete.
        return False
    if not all(groups[name].emptying for name in slots & groups.keys()):
        # One group that stays means a cluster that is to live: then a person decides, not this node.
        return False
    if not pools or not all(groups[name].closing for name in pools & groups.keys()):
        # No pool tells the end of the cluster from a replacement of its managers' groups; an operator can.
        dissolve, claim = items.dissolve(), items.claim()
        if dissolve is None or claim is None or dissolve != claim.cluster_id:
            return False
    return aws.complete(plan.termination_hook, user_data.group, identity.instance, "CONTINUE")
