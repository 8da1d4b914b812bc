"""The node's identity and its gateways, as every step of a boot needs them."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from quorate.agent.join.cluster_id_check import NodeCertificate
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.contract.user_data import UserData
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import ClaimStore
from quorate.swarm.docker.client import Engine


@dataclass(frozen=True)
class JoinContext:
    """One per boot. `wall` is the wall clock in epoch seconds: a claim's expiry is compared across nodes.

    `has_node`: whether the swarm behind these managers has a node of this id, as `node_lookup` asks them.
    """

    user_data: UserData
    identity: InstanceIdentity
    engine: Engine
    aws: Aws
    table: ClaimStore
    journal: Journal
    certificate: Callable[[], NodeCertificate | None]
    has_node: Callable[[Sequence[str], str], bool]
    wall: Callable[[], float] = time.time
