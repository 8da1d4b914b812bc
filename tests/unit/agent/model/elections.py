"""Swarm's own behaviour in the model: elections, heartbeats and role changes."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .raft import ELECTION_SECONDS, ROLE_SECONDS, SILENT_SECONDS, Node, Swarm

if TYPE_CHECKING:
    from .world import World


class Elections:
    """Simulates Swarm's behaviour for every swarm in one world."""

    def __init__(self, world: World) -> None:
        self._world = world

    def tick(self) -> None:
        for swarm in self._world.swarms.values():
            self._elect(swarm)
            self._hear(swarm)
            self._change_roles(swarm)
            if swarm.leader is not None:
                self._world.services[swarm.id].tick(swarm.nodes.values())

    def _elect(self, swarm: Swarm) -> None:
        now = self._world.clock.now
        swarm.beliefs = {
            node: belief
            for node, belief in swarm.beliefs.items()
            if now < belief.until and node in swarm.nodes and self._up(swarm.nodes[node])
        }
        leader = swarm.nodes.get(swarm.leader or "")
        if leader is not None and self._carries(swarm, leader):
            return
        if leader is not None:
            if self._up(leader):
                swarm.cut_off(leader.id, now)
            else:
                swarm.leader, swarm.leaderless_since = None, now
        candidates = [node for node in swarm.members() if self._carries(swarm, node)]
        again = [node for node in candidates if node.id in swarm.beliefs]
        long_ago = swarm.leaderless_since is None or now - swarm.leaderless_since >= ELECTION_SECONDS
        if again or (candidates and long_ago):
            chosen = again[0] if again else candidates[swarm.rotations % len(candidates)]
            swarm.leader = chosen.id
            swarm.beliefs.pop(chosen.id, None)

    def _up(self, node: Node) -> bool:
        host = self._world.host_of(node)
        return host is not None and host.on

    def _carries(self, swarm: Swarm, node: Node) -> bool:
        """Return whether the node is a member that reaches a majority, including itself."""
        host = self._world.host_of(node)
        return (
            node.raft
            and node.has_log
            and host is not None
            and host.on
            and sum(self._world.hear(host, other) for other in swarm.members()) >= swarm.majority
        )

    def _hear(self, swarm: Swarm) -> None:
        views = [(belief.nodes, node) for node, belief in swarm.beliefs.items()]
        if swarm.leader is not None:
            views.append((swarm.nodes, swarm.leader))
        for nodes, listener in views:
            observer = self._world.host_of(nodes[listener])
            for node in nodes.values():
                heard = observer is not None and self._world.hear(observer, node)
                if heard:
                    node.lost = None
                elif node.lost is None:
                    node.lost = self._world.clock.now
                if node.lost is not None:  # a node stays ready for a while after its last heartbeat
                    heard = node.heard and self._world.clock.now - node.lost < SILENT_SECONDS
                if heard != node.heard:
                    node.heard, node.version = heard, node.version + 1

    def _change_roles(self, swarm: Swarm) -> None:
        if swarm.leader is None:
            return
        observer = self._world.host_of(swarm.nodes[swarm.leader])
        assert observer is not None
        for node in list(swarm.nodes.values()):
            heard = self._world.hear(observer, node)
            due = self._world.clock.now - node.since >= ROLE_SECONDS
            if node.role == "manager" and not node.raft and heard and due and self._is_managers(node):
                node.raft, node.has_log, node.version = True, False, node.version + 1
            elif node.role == "worker" and node.raft and due and swarm.may_remove(node):
                node.raft, node.version = False, node.version + 1
            node.has_log = node.has_log or (heard and swarm.sends_log(node))
        for host in self._world.hosts.values():
            if host.swarm == swarm.id and self._world.connected(observer, host):
                known = swarm.nodes.get(host.node or "")
                host.removed = known is None
                host.heard_leader = host.heard_leader or known is not None
                host.manages = known is not None and known.raft
        if swarm.leader is not None and not swarm.nodes[swarm.leader].raft:
            swarm.leader, swarm.leaderless_since = None, self._world.clock.now - ELECTION_SECONDS
            self._elect(swarm)

    def _is_managers(self, node: Node) -> bool:
        """Return whether the node's security groups admit Raft traffic."""
        host = self._world.host_of(node)
        return host is not None and host.user_data.manages
