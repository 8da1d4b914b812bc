"""Finds and evicts Raft members whose node has been removed.

A promoted node can join Raft during its removal: SwarmKit's `Join` does not check that the node exists.
It then counts toward the quorum, but the node list omits it and the managers reject its certificate. Swarm
evicts it only after the next election (role_manager.go), which its missing vote can prevent.

A node exists before it joins Raft, and its ID is never reused. A member missing from a later node list
has therefore been removed for good.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.agent.steward.state.actions import Evict
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.errors import Unknown
from quorate.layout import may_remove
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
    _skip_pass: bool = False
    _suspects: set[str] = field(default_factory=set)
    _orphans: dict[str, int | None] = field(default_factory=dict)

    def refresh(self, snapshot: Snapshot) -> None:
        """Read the members if that is due. An error keeps the earlier findings."""
        if self._skip_pass:
            # Even if passes are slow, the one after an attempted eviction is free for another change.
            self._skip_pass = False
            return
        if self.clock() < self._due:
            return
        self._due = self.clock() + _CHECK_SECONDS
        peers = self.engine.raft_peers()
        if snapshot.node_id not in peers:
            return  # The engine has not received the members yet.
        missing = peers.keys() - {node.id for node in snapshot.nodes}
        self._orphans = dict.fromkeys(missing & self._suspects)
        self._suspects = missing
        if not self._orphans:
            return
        if peers[snapshot.node_id] != self.address:
            raise Unknown(
                f"this manager's Raft address is {peers[snapshot.node_id]}, expected {self.address}"
            )
        raft_ids = read_raft_ids(self.address, self.root)
        self._orphans = {node: raft_ids[node] for node in self._orphans if node in raft_ids}
        self._skip_pass = True

    def attach(self, snapshot: Snapshot) -> Snapshot:
        """Add the findings. Only one pass gets the Raft IDs, so a failing eviction blocks no other change."""
        orphans = self._orphans
        self._orphans = dict.fromkeys(orphans)
        return replace(snapshot, orphaned_voters=orphans)


def evict_orphaned_voter(view: ClusterView, draft: Draft) -> None:
    """Evict one voter that has no node."""
    orphans = view.snapshot.orphaned_voters
    voters = len(orphans) + sum(node.reachability is not None for node in view.members)
    reachable = sum(node.reachable for node in view.members)
    for node, raft_id in sorted(orphans.items()):
        draft.poll_within(2.0)
        problem = f"removed node {node} still counts toward the quorum"
        verdict = may_remove(voters, reachable, False)
        if not verdict.allowed:
            draft.refuses(node, f"{problem}, and is not evicted: {verdict.reason}", Code.QUORUM_AT_RISK)
        elif raft_id is not None and draft.may_change_membership:
            draft.do(Evict(node, raft_id, code=Code.ORPHANED_VOTER))
        else:
            draft.waits(node, f"{problem}: waiting for its eviction from Raft", Code.ORPHANED_VOTER)
