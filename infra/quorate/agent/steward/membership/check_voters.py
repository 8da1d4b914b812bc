"""Detects voters that Swarm lists as reachable but whose votes do not reach the leader.

In Swarm, "reachable" only means that the leader's messages are delivered (SwarmKit's raft.go, GetMemberlist).
Replies use the voter's own connection. If its first dial to the leader times out, the voter runs without that
connection (`Node.Run` only logs the error). It then has no log and no vote, but is still listed as reachable.

A manager forwards node certificate queries to the leader over the same connection. The leader therefore
probes each voter with such a query, which verifies both directions.

A connected voter can still lack the log, for example if it ignored the leader's snapshot. The probe therefore
also reads a recently written object from the voter's own store. Its version is the Raft index of its last
write, so the voter has applied the log at least that far. Only the voter's engine is involved, not its agent.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from threading import Thread
from typing import Literal

from quorate.contract.engines import engine_release
from quorate.contract.port_numbers import MANAGER_PORT
from quorate.errors import Unknown
from quorate.layout import quorum
from quorate.swarm.docker.node_lookup import has_node
from quorate.swarm.docker.stored_version import stored_version
from quorate.swarm.state.proof import Proof
from quorate.swarm.state.snapshot import Node, raft_members

CHECK_SECONDS = 60.0  # probe interval for a healthy voter
CATCH_UP_SECONDS = 0.25  # minimum probe interval for a voter that is behind
RETRY_SECONDS = 1.0  # minimum probe interval for a failing voter
UNANSWERED_SECONDS = 30.0  # a voter counts as unreachable after probes fail for this long
WAIT_SECONDS = 0.1  # how long a poll waits for each new probe; later results go to the next poll


@dataclass(frozen=True)
class CheckedNodes:
    """The node list, with voters that fail their probes marked unreachable.

    `unconfirmed` holds the IDs of voters that count as reachable but have not yet passed a probe.
    `troubles` has one message per failing voter.
    """

    nodes: tuple[Node, ...]
    unconfirmed: frozenset[str]
    troubles: tuple[str, ...]


@dataclass
class _Voter:
    """Probe results for one voter. Times use the monotonic clock.

    `failures` holds the start times of the first and last consecutive failed probes, and the last error. The
    probe thread updates it in a single assignment. `missing` is the last write that it was found to lack.
    """

    confirmed: bool = False
    failures: tuple[float, float, str] | None = None
    probed_at: float = float("-inf")
    thread: Thread | None = None
    missing: Node | Proof | None = None

    def due(self, now: float) -> bool:
        retry = CATCH_UP_SECONDS if self.missing else RETRY_SECONDS
        pause = CHECK_SECONDS if self.failures is None else retry
        if now - self.probed_at < pause:
            return False
        return self.thread is None or not self.thread.is_alive()

    def long_failure(self) -> str | None:
        """Return the last error if multiple failed probes span at least UNANSWERED_SECONDS."""
        first, last, reason = self.failures or (0.0, 0.0, "")
        return reason if last - first >= UNANSWERED_SECONDS else None


@dataclass
class VoterCheck:
    """Probes the other voters from the leader. `root` is the swarm's CA certificate."""

    root: Path
    clock: Callable[[], float] = time.monotonic
    _voters: dict[str, _Voter] = field(default_factory=dict)
    last_proof: Callable[[], Proof | None] = lambda: None
    orphaned_voters: Callable[[], Sequence[str]] = tuple

    def check(self, nodes: Sequence[Node], leader_id: str) -> CheckedNodes:
        """Probe the voters that are due, and return the nodes with corrected reachability."""
        others = [node for node in nodes if node.reachable and node.address and node.id != leader_id]
        self._voters = {node.id: self._voters.get(node.id) or _Voter() for node in others}
        leader = next((node for node in nodes if node.id == leader_id), Node(leader_id, ""))
        due = [node for node in others if self._is_due(node)]
        proof = self.last_proof() if due else None
        threads = [self._start_probe(node, leader, proof) for node in due]
        for thread in threads:
            thread.join(WAIT_SECONDS)
        failed = {}
        for name, voter in self._voters.items():
            if reason := voter.long_failure():
                failed[name] = reason
        unconfirmed = {name for name, voter in self._voters.items() if not voter.confirmed} - failed.keys()
        silent = [node for node in others if node.id in failed and not self._voters[node.id].missing]
        members = raft_members(nodes, self.orphaned_voters())
        voters = [node for node in members if node.reachability is not None]
        problems = []
        responding = sum(node.reachable for node in voters) - len(silent)
        if silent and responding < quorum(len(voters)):
            # A Raft leader steps down without a majority. This node is still the leader, so the probes must
            # be at fault. Heartbeats need no log, so that is no evidence for a voter with another engine.
            problems.append(f"voters: probes failed, using Swarm's reachability: {failed[silent[0].id]}")
            for node in silent:
                del failed[node.id]
                same_major_version = engine_release(node.engine)[:1] == engine_release(leader.engine)[:1]
                if not same_major_version:
                    unconfirmed.add(node.id)
        problems += [
            f"voter {name}: Swarm lists it as reachable, but it cannot vote and counts as unreachable: "
            f"{reason}"
            for name, reason in failed.items()
        ]
        return CheckedNodes(
            tuple(replace(node, reachability="unreachable") if node.id in failed else node for node in nodes),
            frozenset(unconfirmed),
            tuple(problems),
        )

    def _is_due(self, node: Node) -> bool:
        return self._voters[node.id].due(self.clock())

    def _start_probe(self, node: Node, leader: Node, proof: Proof | None) -> Thread:
        """Start a probe in a thread, so that an unresponsive voter cannot block the poll."""
        voter = self._voters[node.id]
        now = self.clock()
        address = f"{node.address}:{MANAGER_PORT}"
        # The voter's version covers its promotion, and the proof is renewed with every report.
        written: list[Node | Proof] = [node, leader, proof] if proof else [node, leader]
        target = max(written, key=lambda candidate: candidate.version)
        # A voter that is behind keeps its target, so that it can catch up under continuous writes. It could
        # never find a config that has been removed.
        if voter.missing and any(candidate.id == voter.missing.id for candidate in written):
            target = voter.missing

        def fail(reason: str) -> None:
            first = now
            if voter.failures:
                first, _, _ = voter.failures
            voter.failures = (first, now, reason)

        def probe() -> None:
            kind: Literal["Config", "Node"] = "Config" if isinstance(target, Proof) else "Node"
            try:
                # The store comes first, because a leader that cannot commit may not serve the second query.
                version = stored_version(address, self.root, target.id, kind)
                if version is None or version < target.version:
                    voter.confirmed = False
                    voter.missing = target
                    fail(f"it has not applied the Raft log up to index {target.version}")
                    return
                voter.missing = None
                has_node([address], self.root, leader.id)
            except Unknown as error:
                fail(str(error))
            else:
                voter.confirmed = True
                voter.failures = None

        voter.thread = Thread(target=probe, daemon=True)
        voter.probed_at = now
        voter.thread.start()
        return voter.thread
