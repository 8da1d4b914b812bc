"""Watch for a leader, and offer this manager to `quorate cluster recover` while there is none.

The backup unit does this on a running manager. After a reboot `join` does, because it waits for a leader and
the backup unit starts only after it exits.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from http import HTTPStatus

from quorate.agent.environment import Environment
from quorate.agent.forced_engine import ForcedEngine
from quorate.agent.journal import Journal
from quorate.agent.metadata import InstanceIdentity
from quorate.contract.user_data import UserData
from quorate.errors import QuorateError, Unknown
from quorate.swarm.docker.local_socket import answers, ask
from quorate.swarm.retry import Deadline

LEADERLESS_SECONDS = 20.0  # longer than an election
UNUSABLE = ("error", "locked")
"""Such an engine cannot force a new cluster, so no working manager may be terminated in its favor."""


@dataclass
class LeaderWatch:
    """`election` passes once no leader has been seen for LEADERLESS_SECONDS."""

    user_data: UserData
    identity: InstanceIdentity
    environment: Environment
    journal: Journal
    election: Deadline = field(default_factory=lambda: Deadline(LEADERLESS_SECONDS))
    _node_id: str = ""
    _survivor: Callable[[], None] | None = None

    def poll(self) -> bool:
        """Return whether this node is the leader. Without any leader, take the next step as a survivor."""
        leads = self._leads()
        if leads is not None:
            self.election = Deadline(LEADERLESS_SECONDS)
            self._survivor = None
        elif self.election.passed:
            try:
                self._survivor = self._survivor or self._new_survivor()
                self._survivor()
            except (QuorateError, OSError) as error:
                self.journal.warning(str(error), once="survivor")
        # The pending restart would interrupt a backup.
        return bool(leads) and not ForcedEngine(self.environment).needs_restart()

    def _leads(self) -> bool | None:
        """Return whether this node is the leader, or None if it is a manager that lacks one."""
        docker = self.environment.docker
        with suppress(Unknown):
            if not self._node_id:
                if not answers(docker):
                    return False  # The election begins only when the engine has restarted.
                status, info = ask(docker, "/info")
                swarm = info.get("Swarm", {}) if status == HTTPStatus.OK else {}
                if swarm.get("LocalNodeState") in UNUSABLE:
                    return False
                self._node_id = swarm.get("NodeID", "")
            if self._node_id:
                status, node = ask(docker, f"/nodes/{self._node_id}")
                if status == HTTPStatus.OK:
                    return bool((node.get("ManagerStatus") or {}).get("Leader"))
        self._node_id = ""
        # A node that awaits its promotion has no Raft state.
        return None if any(self.environment.certificate.parents[1].glob("raft/wal-*")) else False

    def _new_survivor(self) -> Callable[[], None]:
        from quorate.agent.backup.survivor import survivor_on_node  # noqa: PLC0415 - heavy

        return survivor_on_node(self.user_data, self.identity, self.environment, self.journal).poll
