"""Tells a leader that AWS does not answer whether it answers this manager; `handover.py` says what follows.

AWS's and Docker's libraries are imported with it, so a steward that follows imports it only when it is asked.
"""

from __future__ import annotations

from quorate.agent.metadata import InstanceIdentity
from quorate.contract.labels import LABEL_AWS_ANSWER
from quorate.contract.user_data import UserData
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.docker.client import Engine


def require_aws(user_data: UserData, identity: InstanceIdentity, metadata: str) -> None:
    """Look at AWS once; raise Unknown or Failed if an answer is missing without which a leader cannot act."""
    aws = Aws(user_data.region, metadata)
    plan = CoordinationTable(aws, user_data.table).read_items().plan()
    if plan is None:
        raise Unknown("plan: the table has none")
    groups = aws.groups(sorted({slot.group for slot in plan.slots} | {user_data.group}))
    if identity.instance not in {one.id for group in groups.values() for one in group.instances}:
        raise Unknown(f"groups: no group lists {identity.instance}, who asked")
    aws.instances(identity.instance, [])


def write_answer(docker: str, node_id: str, nonce: str) -> None:
    """Write the question's nonce on this manager's own node, where the leader sees it."""
    engine = Engine(docker)
    for node in engine.nodes():
        if node.id == node_id:
            engine.update_node(node, labels={LABEL_AWS_ANSWER: nonce})
