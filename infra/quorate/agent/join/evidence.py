"""Looks for a swarm where the table has no claim.

A claim can be lost: somebody deletes the item, or the table is replaced under a living cluster. A founder
that goes by its absence alone makes a second swarm, and overwrites the token of the first. So it looks for
what only a swarm leaves behind. None of it is there at a cluster's first boot, when the claim is absent, too.
"""

from __future__ import annotations

from collections.abc import Mapping

from quorate.agent.join.context import JoinContext
from quorate.agent.join.joining import PUBLISHED_FORM
from quorate.contract.plan import Plan
from quorate.swarm.cloud.errors import Absent
from quorate.swarm.state.snapshot import Group


def evidence_of_swarm(context: JoinContext, plan: Plan, groups: Mapping[str, Group]) -> str:
    """Return in words what shows that there is a swarm; empty if nothing does.

    Raises Unknown where AWS gave no answer: that is neither a yes nor a no.
    """
    found = []
    # The founder publishes it before READY, and it is never taken back.
    if _token(context).startswith(PUBLISHED_FORM):
        found.append(f"{context.user_data.token_parameter} holds a worker token")
    # The first leader begins it.
    if epoch := context.table.read_epoch():
        found.append(f"epoch {epoch} has begun")
    # Launch hooks are there from a group's birth, so an instance is in service only after it has joined.
    own = context.user_data.group
    managers = [groups[slot.group] for slot in plan.slots if slot.group in groups and slot.group != own]
    serving = [one.id for group in managers for one in group.instances if one.in_service]
    if serving:
        found.append(f"{', '.join(serving)} serve as managers")
    return " and ".join(found)


def _token(context: JoinContext) -> str:
    try:
        return context.aws.get_parameter(context.user_data.token_parameter)
    except Absent:
        return ""
