"""The model's swarms: a member list that a majority agrees on, a leader, and the answers of each engine.

A leader that is cut off goes on believing in itself for a while: it answers from what it had, and can write
nothing. A change of role takes a moment, and needs the node.
"""

from __future__ import annotations

import copy
from dataclasses import dataclass, field
from typing import Any

SILENT_SECONDS = 10.0  # until a node that does not answer is called down
ELECTION_SECONDS = 10.0
BELIEF_SECONDS = 19.0
ROLE_SECONDS = 1.0
OLD_ENGINE, NEW_ENGINE = "20.10.24", "28.5.2"


@dataclass
class Node:
    """`raft`: it is a member. `since`: when its role was last changed; `lost`: since when it is not heard.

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
    """The view of a leader that was cut off, and until when it believes in it."""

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
    """Whether its CA has a key: an init cut short by a power cut leaves one without."""
    spec: dict[str, Any] = field(default_factory=lambda: {"Labels": {}, "Raft": {"SnapshotInterval": 10000}})
    spec_version: int = 0
    ingress: str | None = "10.128.0.0/24"
    """The subnet of its ingress network, which also serves as that network's ID."""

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
        return len(self.members()) // 2 + 1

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
