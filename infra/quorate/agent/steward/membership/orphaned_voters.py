"""Finds and evicts Raft members whose node has been removed.

A promoted node can join Raft during its removal: SwarmKit's `Join` does not check that the node exists.
It then counts toward the quorum, but the node list omits it and the managers reject its certificate. Swarm
evicts it only after the next election (role_manager.go), which its missing vote can prevent.

A node exists before it joins Raft, and its ID is never reused. A member missing from a later node list
has therefore been removed for good.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.agent.steward.state.actions import Action, Evict
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.quorum import verdict_on_eviction
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.errors import Unknown
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.raft_members import read_raft_ids
from quorate.swarm.state.snapshot import Snapshot

_CHECK_SECONDS = 10.0  # minimum interval between two reads of the members


@dataclass
class OrphanWatch:
    """Compares Raft's members with the node list. `address` is this manager's `ip:port`."""

    engine: Engine
    address: str
    root: Path
    clock: Callable[[], float]
    _due: float = float("-inf")
    _eviction_failed: bool = False
    _suspects: set[str] = field(default_factory=set)
    _departed: set[str] = field(default_factory=set)
    """Suspects that have left Raft. The engine lists them until it receives the members again."""
    _orphans: dict[str, int | None] = field(default_factory=dict)

    @property
    def is_due(self) -> bool:
        """Whether to refresh. The pass after a failed eviction stays free for another change."""
        return self.clock() >= self._due and not self._eviction_failed

    def node_ids(self) -> list[str]:
        return list(self._orphans)

    def refresh(self, snapshot: Snapshot, draft: Draft) -> None:
        """Read the members for the next pass. An error keeps the earlier findings."""
        self._due = self.clock() + _CHECK_SECONDS
        peers = self.engine.raft_peers()
        if snapshot.node_id not in peers:
            return  # The engine has not received the members yet.
        missing = peers.keys() - {node.id for node in snapshot.nodes}
        missing_twice = missing & self._suspects
        self._orphans = dict.fromkeys(missing_twice - self._departed)
        self._suspects = missing
        if not missing_twice:
            return
        if peers[snapshot.node_id] != self.address:
            raise Unknown(
                f"this manager's Raft address is {peers[snapshot.node_id]}, expected {self.address}"
            )
        raft_ids = read_raft_ids(self.address, self.root)
        self._orphans = {node: raft_ids[node] for node in missing_twice if node in raft_ids}
        self._departed = missing_twice - raft_ids.keys()
        if self._orphans:
            draft.poll_within(0.3)

    def attach(self, snapshot: Snapshot) -> Snapshot:
        """Add the findings."""
        return replace(snapshot, orphaned_voters=dict(self._orphans))

    def record(self, decided: Sequence[Action], applied: Sequence[Action]) -> None:
        """Forget an evicted voter. After a failure, withhold the Raft IDs until the next refresh."""
        self._eviction_failed = False
        for action in decided:
            if not isinstance(action, Evict):
                continue
            if action in applied:
                del self._orphans[action.node]
                self._departed.add(action.node)
            else:
                self._orphans = dict.fromkeys(self._orphans)
                self._eviction_failed = True


def evict_orphaned_voter(view: ClusterView, draft: Draft) -> None:
    """Evict one voter that has no node."""
    for node, raft_id in sorted(view.snapshot.orphaned_voters.items()):
        draft.poll_within(2.0)
        problem = f"removed node {node} still counts toward the quorum"
        verdict = verdict_on_eviction(view)
        if not verdict.allowed:
            draft.refuses(node, f"{problem}, and is not evicted: {verdict.reason}", Code.QUORUM_AT_RISK)
        elif raft_id is not None and draft.may_change_membership:
            draft.do(Evict(node, raft_id, code=Code.ORPHANED_VOTER))
        else:
            draft.waits(node, f"{problem}: waiting for its eviction from Raft", Code.ORPHANED_VOTER)
