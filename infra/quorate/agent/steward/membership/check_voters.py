"""Finds voters that Swarm lists as reachable and whose vote does not get to the leader.

Swarm's "reachable" says that the leader's messages arrive (SwarmKit's raft.go, GetMemberlist). The answers
travel on the voter's own connection, and one whose first dial to the leader has timed out goes on without it
(`Node.Run` only logs that): it has no log and no vote, and stays listed as reachable.

A manager forwards every question about a node's certificate to the leader on that same connection. So the
leader asks each voter such a question, and the answer shows the way there and back.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from threading import Thread

from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Unknown
from quorate.layout import quorum
from quorate.swarm.docker.node_lookup import has_node
from quorate.swarm.state.snapshot import Node

CHECK_SECONDS = 60.0  # between two questions to a voter that answers
RETRY_SECONDS = 1.0  # at least, between two questions to one that does not
UNANSWERED_SECONDS = 30.0  # of questions without an answer, after which a voter counts as unreachable
WAIT_SECONDS = 0.1  # for which a look waits for each new question; a later answer is for the next look


@dataclass(frozen=True)
class CheckedNodes:
    """The node list, in which voters whose answers do not arrive are unreachable.

    `unconfirmed`: the ids of voters that still count as reachable and have never answered this leader.
    `troubles`: a line for each voter that does not answer.
    """

    nodes: tuple[Node, ...]
    unconfirmed: frozenset[str]
    troubles: tuple[str, ...]


@dataclass
class _Voter:
    """The results of the questions to one voter. Times are of the monotonic clock.

    `failures`: when the first and the last question were asked of those that have failed since its last
    answer, and the last one's reason. The question's thread writes it, in one assignment.
    """

    confirmed: bool = False
    failures: tuple[float, float, str] | None = None
    asked_at: float = float("-inf")
    question: Thread | None = None

    def due(self, now: float) -> bool:
        pause = CHECK_SECONDS if self.failures is None else RETRY_SECONDS
        return now - self.asked_at >= pause and not (self.question and self.question.is_alive())

    def long_failure(self) -> str | None:
        """Return the reason if questions have failed for UNANSWERED_SECONDS; a single one never has."""
        first, last, reason = self.failures or (0.0, 0.0, "")
        return reason if last - first >= UNANSWERED_SECONDS else None


@dataclass
class VoterCheck:
    """One leader's questions to the other voters. `root` is the certificate of the swarm's CA."""

    root: Path
    clock: Callable[[], float] = time.monotonic
    _voters: dict[str, _Voter] = field(default_factory=dict)

    def check(self, nodes: Sequence[Node], leader_id: str) -> CheckedNodes:
        """Ask the voters that are due, and return the nodes as all answers so far show them."""
        others = [node for node in nodes if node.reachable and node.address and node.id != leader_id]
        self._voters = {node.id: self._voters.get(node.id) or _Voter() for node in others}
        for question in [self._ask(node, leader_id) for node in others if self._is_due(node)]:
            question.join(WAIT_SECONDS)
        failed = {name: why for name, voter in self._voters.items() if (why := voter.long_failure())}
        unconfirmed = frozenset(name for name, voter in self._voters.items() if not voter.confirmed)
        unconfirmed -= failed.keys()
        members = [node for node in nodes if node.reachability is not None]
        if failed and sum(node.reachable for node in members) - len(failed) < quorum(len(members)):
            # Raft's leader steps down without a majority's answers, and this one leads: the fault is in the
            # questions, and they show nothing.
            trouble = f"voters: not checked, so Swarm's word stands: {next(iter(failed.values()))}"
            return CheckedNodes(tuple(nodes), unconfirmed, (trouble,))
        return CheckedNodes(
            tuple(replace(node, reachability="unreachable") if node.id in failed else node for node in nodes),
            unconfirmed,
            tuple(
                f"voter {name}: Swarm lists it as reachable, but it gets no question through to the leader, "
                f"and so no vote. It counts as unreachable"
                for name in failed
            ),
        )

    def _is_due(self, node: Node) -> bool:
        return self._voters[node.id].due(self.clock())

    def _ask(self, node: Node, leader_id: str) -> Thread:
        """Start one question, in a thread: a voter that does not answer must not hold up the look."""
        voter, now = self._voters[node.id], self.clock()

        def ask() -> None:
            try:
                has_node([f"{node.address}:{MANAGER_PORT}"], self.root, leader_id)
            except Unknown as error:
                voter.failures = (voter.failures[0] if voter.failures else now, now, str(error))
            else:
                voter.confirmed, voter.failures = True, None

        voter.asked_at, voter.question = now, Thread(target=ask, daemon=True)
        voter.question.start()
        return voter.question
