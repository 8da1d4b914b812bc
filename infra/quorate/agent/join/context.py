"""The node identity and API clients shared by the boot steps."""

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
    """The dependencies of one boot.

    `wall` returns Unix time, because claim expiry is compared across nodes. `has_node` asks the given
    managers whether a node ID is still a member (see `node_lookup`).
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
