"""Detect an existing swarm when the table has no claim.

The claim is lost if the item is deleted or the table is replaced while the cluster is running. Relying only
on its absence would create a second swarm and overwrite the first one's token. This module checks for state
that only a swarm produces, none of which exists at a cluster's first boot.
"""

from __future__ import annotations

from collections.abc import Mapping

from quorate.agent.join.context import JoinContext
from quorate.agent.join.joining import PUBLISHED_FORM
from quorate.contract.plan import Plan
from quorate.swarm.cloud.errors import Absent
from quorate.swarm.state.snapshot import Group


def evidence_of_swarm(context: JoinContext, plan: Plan, groups: Mapping[str, Group]) -> str:
    """Describe the evidence of an existing swarm, or return "" if there is none.

    Raises Unknown if AWS does not respond.
    """
    found = []
    # The token is published before READY and is never deleted.
    if _token(context).startswith(PUBLISHED_FORM):
        found.append(f"{context.user_data.token_parameter} contains a worker token")
    # The first leader starts the first epoch.
    if epoch := context.table.read_epoch():
        found.append(f"epoch {epoch} has begun")
    # Groups are created with launch hooks, so an instance is in service only after it has joined.
    own = context.user_data.group
    managers = [groups[slot.group] for slot in plan.slots if slot.group in groups and slot.group != own]
    serving = [instance.id for group in managers for instance in group.instances if instance.in_service]
    if serving:
        found.append(f"managers are in service ({', '.join(serving)})")
    return " and ".join(found)


def _token(context: JoinContext) -> str:
    try:
        return context.aws.get_parameter(context.user_data.token_parameter)
    except Absent:
        return ""
