"""The model's swarms: a member list that a majority agrees on, a leader, and each engine's responses.

A partitioned leader keeps acting as the leader for a while: it serves stale reads and cannot write. A role
change takes a moment, and requires the node to be reachable.
"""

from __future__ import annotations

import copy
from dataclasses import dataclass, field
from typing import Any

SILENT_SECONDS = 10.0  # until an unresponsive node is marked down
ELECTION_SECONDS = 10.0
BELIEF_SECONDS = 19.0
ROLE_SECONDS = 1.0
OLD_ENGINE, NEW_ENGINE = "20.10.24", "28.5.2"


@dataclass
class Node:
    """A swarm node.

    `raft`: it is a member. `since`: when its role last changed. `lost`: when it became unreachable.
    `drained`: an operator has drained it. `unaddressed`: the managers do not know its address.
    """

    id: str
    instance: str
    address: str
    role: str = "worker"
    availability: str = "drain"
    labels: dict[str, str] = field(default_factory=dict)
    raft: bool = False
    version: int = 0
    since: float = 0.0
    lost: float | None = None
    heard: bool = True
    name: str = ""
    drained: bool = False
    unaddressed: bool = False
    engine: str = OLD_ENGINE
    has_log: bool = True

    def raw(self, leader: str | None) -> dict[str, Any]:
        """Return the node as the engine's API lists it."""
        found: dict[str, Any] = {
            "ID": self.id,
            "Version": {"Index": self.version},
            "Spec": {
                "Name": self.name,
                "Role": self.role,
                "Availability": self.availability,
                "Labels": dict(self.labels),
            },
            "Description": {"Hostname": self.instance, "Engine": {"EngineVersion": self.engine}},
            "Status": {
                "State": "ready" if self.heard else "down",
                "Addr": "" if self.unaddressed else self.address,
            },
        }
        if self.raft:
            found["ManagerStatus"] = {
                "Leader": self.id == leader,
                "Reachability": "reachable" if self.heard else "unreachable",
            }
        return found


@dataclass
class Belief:
    """The stale view of a partitioned leader, and the time until which it still acts as the leader."""

    until: float
    nodes: dict[str, Node]


@dataclass
class Swarm:
    id: str
    token: str
    nodes: dict[str, Node] = field(default_factory=dict)
    leader: str | None = None
    leaderless_since: float | None = None
    beliefs: dict[str, Belief] = field(default_factory=dict)
    born: int = 0
    rotations: int = 0
    signs: bool = True
    """Whether its CA has a key. An init that a power cut interrupts leaves it without one."""
    spec: dict[str, Any] = field(
        default_factory=lambda: {
            "Labels": {},
            "Raft": {"SnapshotInterval": 10000},
            "Dispatcher": {"HeartbeatPeriod": 5 * 10**9},
        }
    )
    spec_version: int = 0
    proof: dict[str, Any] | None = None
    """The config of the proofs of leadership."""
    ingress: str | None = "10.128.0.0/24"
    """The subnet of its ingress network, which also serves as that network's ID."""
    orphans: dict[str, int] = field(default_factory=dict)
    """The Raft IDs of members without a node, by node ID."""

    @property
    def frozen(self) -> bool:
        """Whether too few members hold the log to commit. Their heartbeats still keep the leader."""
        return sum(node.has_log for node in self.members()) < self.majority

    def sends_log(self, node: Node) -> bool:
        """Return whether a new member accepts the leader's snapshot. Every swarm here has taken one."""
        mixed = self.nodes[self.leader].engine == OLD_ENGINE != node.engine
        return not mixed or self.spec["Raft"]["SnapshotInterval"] == 1

    def members(self) -> list[Node]:
        return [node for node in self.nodes.values() if node.raft]

    @property
    def majority(self) -> int:
        return (len(self.members()) + len(self.orphans)) // 2 + 1

    def may_remove(self, node: Node) -> bool:
        """Apply SwarmKit's `CanRemoveMember`, which counts the members that the leader has not missed yet."""
        others = [member for member in self.members() if member.id != node.id]
        return sum(member.heard for member in others) > (len(others) + len(self.orphans)) // 2

    def add(self, instance: str, address: str, engine: str = OLD_ENGINE) -> Node:
        self.born += 1
        node = Node(f"{self.id}-n{self.born}", instance, address, engine=engine)
        self.nodes[node.id] = node
        return node

    def rotate(self) -> None:
        self.rotations += 1
        self.token = f"SWMTKN-{self.id}-{self.rotations}"

    def cut_off(self, node_id: str, now: float) -> None:
        """Cut the leader off from the majority; for a while it does not notice."""
        self.beliefs[node_id] = Belief(now + BELIEF_SECONDS, copy.deepcopy(self.nodes))
        self.leader, self.leaderless_since = None, now
