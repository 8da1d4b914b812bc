"""The follower loop: polls the local engine every few seconds until this node becomes the leader.

Third-party libraries are imported lazily, on becoming the leader or in two special cases. If all slot groups
are being deleted and quorum is lost, the instance must complete its own termination hook. If the leader
cannot reach AWS, it requests a connectivity probe from its followers.
"""

from __future__ import annotations

import random
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import TYPE_CHECKING

from quorate.agent.environment import Environment
from quorate.agent.forced_engine import ForcedEngine
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity, Metadata
from quorate.agent.steward.monitoring.monitor import Monitor
from quorate.agent.steward.reporting.leader_events import LeaderEvents
from quorate.agent.steward.reporting.status_file import StatusFile
from quorate.contract.labels import LABEL_AWS_ANSWER, LABEL_AWS_QUESTION
from quorate.contract.user_data import UserData
from quorate.errors import QuorateError, Unknown
from quorate.swarm.docker.local_socket import NodeEvents, answers, ask

if TYPE_CHECKING:
    from quorate.agent.steward.leader import Leader

POLL_SECONDS = (2.0, 3.0)  # poll interval, jittered so that managers do not poll in lockstep
LEADERLESS_SECONDS = 10.0  # time without a leader before checking for a pending termination
RESPONSE_SECONDS = 60.0  # minimum interval between AWS probes requested by the leader


@dataclass(frozen=True)
class LocalNode:
    """This node's state according to its engine. If `leads` is None, `trouble` holds the error."""

    node_id: str | None
    leads: bool | None
    trouble: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass
class Follower:
    """Monitors the local node and runs the leader loop while the node is the leader."""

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
    monitor: Monitor | None = None

    def run(self, stopped: Callable[[], bool]) -> None:
        """Alternate between following and leading until `stopped` returns True."""
        history = LeaderEvents(self.journal, self.identity.instance, lambda: answers(self.environment.docker))
        forced = ForcedEngine(self.environment)
        with NodeEvents(self.environment.docker) as events:
            while not stopped():
                local = self.look()
                # Without labels, the engine is not yet a manager and knows nothing about the leader.
                poll_failed = local.leads is None
                if local.labels or local.leads or poll_failed:
                    history.observe(local.leads, self.clock())
                if local.leads and local.node_id is not None:
                    if forced.needs_restart():
                        self.journal.warning("restarting Docker to clear --force-new-cluster")
                        forced.restart()
                        continue
                    self._lead(local.node_id, events, lambda: stopped() or forced.needs_restart())
                    events.wait(1.0)
                    continue
                self._follow(local)
                events.wait(random.uniform(*POLL_SECONDS))  # noqa: S311 - jitter

    def look(self) -> LocalNode:
        """Poll the local node with at most two lightweight Docker API calls."""
        try:
            status, info = ask(self.environment.docker, "/info")
            swarm = info.get("Swarm", {}) if status == HTTPStatus.OK else {}
            node_id = swarm.get("NodeID") or None
            if node_id is None or not swarm.get("ControlAvailable"):
                return LocalNode(node_id, leads=False)
            status, node = ask(self.environment.docker, f"/nodes/{node_id}")
        except Unknown as error:
            return LocalNode(node_id=None, leads=None, trouble=str(error))
        if status != HTTPStatus.OK:
            problem = f"the engine returned {status}: {node.get('message', '')}"
            return LocalNode(node_id, leads=None, trouble=problem)
        leads = bool((node.get("ManagerStatus") or {}).get("Leader"))
        return LocalNode(node_id, leads, labels=node.get("Spec", {}).get("Labels") or {})

    def _follow(self, local: LocalNode) -> None:
        self.status_file.follows(local.node_id, None if local.leads is None else "has a leader")
        if self.monitor:
            # Labels come from the leader. A manager that restarted without a quorum reports no error.
            self.monitor.follows(has_leader=bool(local.labels))
        if local.leads is not None:
            self.journal.info(f"node {local.node_id} is a follower", once="follow")
            self._leader = None
            self._leaderless_since = None
            self.journal.forget("leaderless")
            self._answer_leader(local)
            return
        self.journal.warning(f"cannot reach a leader: {local.trouble}", once="leaderless")
        now = self.clock()
        if self._leaderless_since is None:
            self._leaderless_since = now
        if now - self._leaderless_since >= LEADERLESS_SECONDS:
            self._end_without_leader()

    def _answer_leader(self, local: LocalNode) -> None:
        """Probe AWS if the leader has requested it. Retry a failed probe after a minute."""
        nonce = local.labels.get(LABEL_AWS_QUESTION)
        if local.node_id is None or nonce is None or nonce == local.labels.get(LABEL_AWS_ANSWER):
            return
        if self.clock() - self._looked_at_aws < RESPONSE_SECONDS:
            return
        self._looked_at_aws = self.clock()
        from quorate.agent.steward.membership import handover_probe  # noqa: PLC0415 - heavy

        about = "the leader cannot reach AWS and requested a probe"
        try:
            handover_probe.require_aws(self.user_data, self.identity, self.metadata.endpoint)
            handover_probe.write_answer(self.environment.docker, local.node_id, nonce)
            self.journal.info(f"{about}: AWS is reachable from this node")
        except QuorateError as error:
            self.journal.warning(f"{about}: {error}", once="answer")

    def _end_without_leader(self) -> None:
        try:
            if not self.metadata.must_terminate():
                return
            from quorate.agent.dissolve_without_leader import release_hook  # noqa: PLC0415 - heavy

            if release_hook(self.user_data, self.identity, self.metadata.endpoint):
                self.journal.info(
                    "completed the termination hook: no leader, and all slots are being deleted"
                )
        except QuorateError as error:
            self.journal.warning(str(error), once="ending")

    def _lead(self, node_id: str, events: NodeEvents, stopped: Callable[[], bool]) -> None:
        from quorate.agent.steward.leader import Leader  # noqa: PLC0415 - heavy

        self._leaderless_since = None
        if self.monitor:
            self.monitor.follows(has_leader=True)  # until the first pass has finished
        self.journal.forget("follow")
        self.journal.info(f"node {node_id} is the leader")
        if self._leader is None or not self._leader.can_resume:
            self._leader = Leader(
                self.user_data,
                self.identity,
                environment=self.environment,
                metadata=self.metadata,
                status_file=self.status_file,
                journal=self.journal,
                monitor=self.monitor,
            )
        self._leader.lead(node_id, events, stopped)
