"""Probes AWS from a follower at the leader's request. See `handover.py` for the protocol.

This module imports the AWS and Docker SDKs, so followers import it only on demand.
"""

from __future__ import annotations

from quorate.agent.metadata import InstanceIdentity
from quorate.agent.steward import apply
from quorate.agent.steward.state.actions import Label
from quorate.contract.labels import LABEL_AWS_ANSWER
from quorate.contract.user_data import UserData
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.docker.client import Engine


def require_aws(user_data: UserData, identity: InstanceIdentity, metadata: str) -> None:
    """Make the AWS reads that a leader depends on. Raises Unknown or Failed if any of them fails."""
    aws = Aws(user_data.region, metadata)
    plan = CoordinationTable(aws, user_data.table).read_items().plan()
    if plan is None:
        raise Unknown("plan: not found in the table")
    groups = aws.groups(sorted({slot.group for slot in plan.slots} | {user_data.group}))
    listed = {instance.id for group in groups.values() for instance in group.instances}
    if identity.instance not in listed:
        raise Unknown(f"groups: incomplete response: no group lists {identity.instance}")
    aws.instances(identity.instance, [])


def write_answer(docker: str, node_id: str, nonce: str) -> None:
    """Report a successful probe by writing the leader's nonce to this node's labels."""
    engine = Engine(docker)
    for node in engine.nodes():
        if node.id == node_id:
            apply.update_node(engine, Label(node.id, {LABEL_AWS_ANSWER: nonce}), node)
