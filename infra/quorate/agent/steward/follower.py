"""A manager that does not lead: it looks at its own engine every few seconds, until it does.

Nothing but the standard library is imported until this node leads, or has one of two things to do. Where
every slot's group is being deleted and no quorum is left, only the instance itself can complete its hook. And
a leader that AWS does not answer asks whether it answers here.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import TYPE_CHECKING

from quorate.agent.environment import Environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.agent.steward.reporting.status_file import StatusFile
from quorate.contract.labels import LABEL_AWS_ANSWER, LABEL_AWS_QUESTION
from quorate.contract.user_data import UserData
from quorate.errors import QuorateError, Unknown
from quorate.swarm.docker.local_socket import NodeEvents, ask

if TYPE_CHECKING:
    from quorate.agent.steward.leader import Leader

LOOK_SECONDS = (2.0, 3.0)  # between two looks; drawn, so that managers do not look in step
LEADERLESS_SECONDS = 10.0  # after which this node asks whether it is to end
ANSWER_SECONDS = 60.0  # between two looks at AWS for a leader that waits for an answer


@dataclass(frozen=True)
class LocalNode:
    """This node as its own engine sees it. `leads` is None if the swarm gave no answer: see `trouble`."""

    node_id: str | None
    leads: bool | None
    trouble: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass
class Follower:
    """Looks at this node, and hands over to the leader's part as soon as it leads."""

    user_data: UserData
    identity: InstanceIdentity
    metadata: Metadata
    environment: Environment
    status_file: StatusFile
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _leaderless_since: float | None = field(default=None)
    _looked_at_aws: float = field(default=float("-inf"))
    _leader: Leader | None = None

    def run(self, stopped: Callable[[], bool]) -> None:
        """Follow, and lead when it is this node's turn, until `stopped` says so."""
        with NodeEvents(self.environment.docker) as events:
            while not stopped():
                local = self.look()
                if local.leads and local.node_id is not None:
                    self._lead(local.node_id, events, stopped)
                    events.wait(1.0)
                    continue
                self._follow(local)
                events.wait(random.uniform(*LOOK_SECONDS))  # noqa: S311 - jitter

    def look(self) -> LocalNode:
        """Look once, with at most two small calls to the engine."""
        try:
            status, info = ask(self.environment.docker, "/info")
            swarm = info.get("Swarm", {}) if status == HTTPStatus.OK else {}
            node_id = swarm.get("NodeID") or None
            if node_id is None or not swarm.get("ControlAvailable"):
                return LocalNode(node_id, False)
            status, node = ask(self.environment.docker, f"/nodes/{node_id}")
        except Unknown as error:
            return LocalNode(None, None, str(error))
        if status != HTTPStatus.OK:
            return LocalNode(node_id, None, f"the engine said {status}: {node.get('message', '')}")
        leads = bool((node.get("ManagerStatus") or {}).get("Leader"))
        return LocalNode(node_id, leads, labels=node.get("Spec", {}).get("Labels") or {})

    def _follow(self, local: LocalNode) -> None:
        self.status_file.follows(local.node_id, None if local.leads is None else "has a leader")
        if local.leads is not None:
            self.journal.say_once("follow", f"node {local.node_id} does not lead: following")
            self._leader = None
            self._leaderless_since = None
            self.journal.forget("leaderless")
            self._answer_leader(local)
            return
        self.journal.say_once("leaderless", f"no leader seen from here: {local.trouble}")
        now = self.clock()
        if self._leaderless_since is None:
            self._leaderless_since = now
        if now - self._leaderless_since >= LEADERLESS_SECONDS:
            self._end_without_leader()

    def _answer_leader(self, local: LocalNode) -> None:
        """Look at AWS if a leader asks whether it answers here; without an answer, again a minute later."""
        nonce = local.labels.get(LABEL_AWS_QUESTION)
        if local.node_id is None or nonce is None or nonce == local.labels.get(LABEL_AWS_ANSWER):
            return
        if self.clock() - self._looked_at_aws < ANSWER_SECONDS:
            return
        self._looked_at_aws = self.clock()
        from quorate.agent.steward.membership import handover_probe as handover_witness  # noqa: PLC0415 - heavy

        about = "the leader has no answer from AWS and asks for this node's"
        try:
            handover_witness.require_aws(self.user_data, self.identity, self.metadata.endpoint)
            handover_witness.write_answer(self.environment.docker, local.node_id, nonce)
            self.journal.say(f"{about}: AWS answers here")
        except QuorateError as error:
            self.journal.say_once("answer", f"{about}: {error}")

    def _end_without_leader(self) -> None:
        try:
            if not self.metadata.must_terminate():
                return
            from quorate.agent.dissolve_without_leader import release_hook  # noqa: PLC0415 - heavy

            if release_hook(self.user_data, self.identity, self.metadata.endpoint):
                self.journal.say("every slot is being deleted and there is no leader: this instance may end")
        except QuorateError as error:
            self.journal.say_once("ending", str(error))

    def _lead(self, node_id: str, events: NodeEvents, stopped: Callable[[], bool]) -> None:
        from quorate.agent.steward.leader import Leader  # noqa: PLC0415 - heavy

        self._leaderless_since = None
        self.journal.forget("follow")
        self.journal.say(f"node {node_id} leads")
        if self._leader is None or not self._leader.can_resume:
            self._leader = Leader(
                self.user_data,
                self.identity,
                environment=self.environment,
                metadata=self.metadata,
                status_file=self.status_file,
                journal=self.journal,
            )
        self._leader.lead(node_id, events, stopped)
