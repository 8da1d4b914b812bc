"""Record nodes that go down and return, and the loss of all nodes in a zone as one event.

Swarm marks a zone's nodes down one by one, as their heartbeats expire. A node's event therefore waits until
the rest of its zone has had time to follow, and is then backdated.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from quorate.agent.journal import Journal
from quorate.contract.events import EventKind
from quorate.contract.labels import LABEL_ZONE
from quorate.plurals import counted
from quorate.swarm.state.snapshot import Node, Snapshot

_GROUPING_SECONDS = 30.0
_RETURN_SECONDS = 120.0  # for the other nodes to boot, after the first one of a zone is back
_SILENT = "no-heartbeat"
_INHERITED = "already-down"
_LEFT_BEHIND = "still-down"
_MESSAGES = {
    _SILENT: "stopped responding",
    _INHERITED: "had stopped responding before this leader took over",
    _LEFT_BEHIND: "did not return with its zone",
}


@dataclass
class _Absence:
    """A node that has been down since the monotonic time `since`."""

    node: Node
    since: float
    reason: str
    recorded: bool = False


@dataclass
class NodeEvents:
    """One leader's record of node and zone outages."""

    journal: Journal
    _absences: dict[str, _Absence] = field(default_factory=dict)
    _lost_zones: set[str] = field(default_factory=set)
    _retiring: set[str] = field(default_factory=set)
    _has_polled: bool = False

    def observe(self, snapshot: Snapshot) -> None:
        """Process one poll. After an election nodes are neither ready nor down, which changes nothing."""
        nodes = self._expected_nodes(snapshot)
        reason = _SILENT if self._has_polled else _INHERITED
        self._has_polled = True
        zones = defaultdict(list)
        for node in nodes.values():
            zones[node.labels[LABEL_ZONE]].append(node)
            if node.down:
                self._absences.setdefault(node.id, _Absence(node, snapshot.now, reason))
        for zone, members in zones.items():
            self._observe_zone(zone, members, snapshot.now, reason)
        for absence in list(self._absences.values()):
            self._observe_absence(absence, nodes.get(absence.node.id), snapshot.now)

    def _expected_nodes(self, snapshot: Snapshot) -> Mapping[str, Node]:
        """Return the nodes that have joined, except those whose termination began while they were ready."""
        groups = (snapshot.groups or {}).values()
        terminating = {
            instance.id for group in groups for instance in group.instances if instance.terminating
        }
        self._retiring &= {node.id for node in snapshot.nodes}
        self._retiring |= {node.id for node in snapshot.nodes if node.ready and node.instance in terminating}
        joined = (node for node in snapshot.nodes if LABEL_ZONE in node.labels)
        return {node.id: node for node in joined if node.id not in self._retiring}

    def _observe_zone(self, zone: str, nodes: Sequence[Node], now: float, reason: str) -> None:
        absences = [self._absences[node.id] for node in nodes if node.id in self._absences]
        # The loss of a zone's only node says nothing about the zone.
        is_lost = len(nodes) > 1 and all(node.down for node in nodes)
        if is_lost and zone not in self._lost_zones:
            self._lost_zones.add(zone)
            names = ", ".join(sorted(node.hostname_or_id for node in nodes))
            message = f"its {counted(len(nodes), 'node')} {_MESSAGES[reason]}: {names}"
            self.journal.event(EventKind.NODE, "zone-down", zone, reason, message)
        if zone not in self._lost_zones:
            return
        # The zone's events cover these nodes, unless they stay down after it has returned.
        for absence in absences:
            absence.since = now
            absence.reason = _LEFT_BEHIND
        if any(node.ready for node in nodes):
            self._lost_zones.remove(zone)
            self.journal.event(EventKind.NODE, "zone-up", zone, "ready", "the zone has a ready node again")

    def _observe_absence(self, absence: _Absence, current: Node | None, now: float) -> None:
        node = absence.node
        subject = node.instance or node.id
        description = f"a {node.role} in {node.labels[LABEL_ZONE]}"
        age = now - absence.since
        has_ended = current is None or current.ready
        if absence.reason == _LEFT_BEHIND:
            is_due = not has_ended and age >= _RETURN_SECONDS
            age = 0.0
        else:
            is_due = has_ended or age >= _GROUPING_SECONDS
        if is_due and not absence.recorded:
            absence.recorded = True
            message = f"{description} {_MESSAGES[absence.reason]}"
            self.journal.event(EventKind.NODE, "down", subject, absence.reason, message, age=age)
        if has_ended:
            del self._absences[node.id]
            if current and absence.recorded:
                self.journal.event(EventKind.NODE, "up", subject, "ready", f"{description} is ready again")
