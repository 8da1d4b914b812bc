"""Turn the leader's completed actions, changes of group size and outages into events."""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field

from quorate.agent.journal import Journal
from quorate.agent.steward.node_events import NodeEvents
from quorate.agent.steward.state import actions
from quorate.contract.events import EventKind
from quorate.contract.hostnames import hostname_of
from quorate.contract.labels import LABEL_INSTANCE, LABEL_POOL, LABEL_SLOT, LABEL_UNNEEDED
from quorate.contract.membership_codes import MembershipCode as Code
from quorate.contract.requests import REPLACE, ROLL_MANAGERS, StewardAnswer
from quorate.swarm.state.snapshot import Node, Requests, Snapshot

RECORDED: dict[type, tuple[EventKind, str]] = {
    actions.Promote: (EventKind.MEMBERSHIP, "promote"),
    actions.Demote: (EventKind.MEMBERSHIP, "demote"),
    actions.Evict: (EventKind.MEMBERSHIP, "evict"),
    actions.Remove: (EventKind.MEMBERSHIP, "remove"),
    actions.HandOver: (EventKind.LEADER, "hand-over"),
    actions.MarkUnhealthy: (EventKind.REPLACEMENT, "replace"),
    actions.ReplaceManager: (EventKind.REPLACEMENT, "replace"),
    actions.AbandonLaunch: (EventKind.REPLACEMENT, "abandon-launch"),
    actions.EndRetained: (EventKind.REPLACEMENT, "terminate"),
    actions.CompleteHook: (EventKind.REPLACEMENT, "terminate"),
    actions.Pause: (EventKind.DRAIN, "pause"),
    actions.Drain: (EventKind.DRAIN, "drain"),
    actions.Activate: (EventKind.DRAIN, "activate"),
}
EXPLANATIONS: dict[str, str] = {
    Code.SLOT_VACANT: "its slot needs a manager",
    Code.DEPARTING: "the manager is leaving its slot",
    Code.REQUESTED: "an operator's request",
    Code.INSTANCE_GONE: "the instance is gone",
    Code.UNRESPONSIVE: "the node stopped responding",
    Code.TERMINATING: "Auto Scaling is terminating the instance",
    Code.RETAINED: "its termination hook timed out",
    Code.PROMOTION_FAILED: "the node did not join Raft",
    Code.ORPHANED_VOTER: "the node was removed, but was still a Raft member",
    Code.PROMOTED_WORKER: "a worker was promoted manually",
    Code.JOIN_INTERRUPTED: "the node did not finish joining",
    Code.AWS_UNREACHABLE: "the leader cannot reach AWS",
    Code.TEARDOWN: "the cluster is being destroyed",
    "spot-interruption": "EC2 is reclaiming the Spot instance",
    "scale-in": "the pool no longer needs the node",
    "drain-ended": "the node is no longer being drained",
}
_DEPARTED_NAMES = 2000


@dataclass
class ActionEvents:
    """The source of one leader's action, resize and outage events."""

    journal: Journal
    _desired: dict[str, int] = field(default_factory=dict)
    _completed: deque[actions.Action] = field(default_factory=lambda: deque(maxlen=100))

    def __post_init__(self) -> None:
        self._nodes = NodeEvents(self.journal)

    def record(self, snapshot: Snapshot, applied: Sequence[actions.Action]) -> None:
        """Queue the events of one decision. Never raises."""
        try:
            self._learn_hostnames(snapshot)
            self._record_sizes(snapshot)
            self._nodes.observe(snapshot)
            for action in applied:
                self._record_action(snapshot, action)
        except Exception as error:  # noqa: BLE001 - the history must not stop the steward
            self.journal.warning(f"cannot describe an event: {error!r}", once="describe event")

    def _learn_hostnames(self, snapshot: Snapshot) -> None:
        """Keep the names of departed nodes for a while: the last events about one follow its removal."""
        instances = (instance for zone in snapshot.zones.values() for instance in zone.values())
        current = {instance.id: hostname_of(instance.address) for instance in instances if instance.address}
        for node in snapshot.nodes:
            if node.hostname:
                current |= {key: node.hostname for key in (node.id, node.instance) if key}
        departed = [(key, name) for key, name in self.journal.hostnames.items() if key not in current]
        self.journal.hostnames = dict(departed[-_DEPARTED_NAMES:]) | current

    def _record_sizes(self, snapshot: Snapshot) -> None:
        # `cluster scale`, Pulumi and the console resize groups without the steward.
        for name, group in (snapshot.groups or {}).items():
            before = self._desired.get(name, group.desired)
            self._desired[name] = group.desired
            if before != group.desired:
                message = f"the desired capacity changed from {before} to {group.desired}"
                self.journal.event(EventKind.SCALING, "resize", name, "capacity-changed", message)

    def _record_action(self, snapshot: Snapshot, action: actions.Action) -> None:
        if isinstance(action, actions.CompleteHook):
            # The steward repeats this action until Auto Scaling shows its effect.
            if action in self._completed:
                return
            self._completed.append(action)
        if isinstance(action, actions.WriteAnswer | actions.RequestBackup):
            self._record_request(snapshot.requests or Requests(), action.answer)
        elif isinstance(action, actions.Label) and action.availability and LABEL_INSTANCE in action.labels:
            if not any(node.instance for node in snapshot.named(action.node)):
                instance = action.labels[LABEL_INSTANCE]
                place = action.labels.get(LABEL_SLOT) or f"pool {action.labels.get(LABEL_POOL, '')}".strip()
                self.journal.event(EventKind.MEMBERSHIP, "join", instance, "launched", f"joined {place}")
        elif type(action) in RECORDED:
            # Each of these actions names either a node or an instance, and only some have a code.
            subject = vars(action).get("node") or vars(action)["instance"]
            nodes = snapshot.named(subject)
            node = nodes[0] if nodes else Node(subject, "")
            code = vars(action).get("code") or _implied_reason(snapshot, action, node)
            message = EXPLANATIONS.get(code, code.replace("-", " "))
            if slot := node.labels.get(LABEL_SLOT):
                message = f"{slot}: {message}"
            kind, verb = RECORDED[type(action)]
            self.journal.event(kind, verb, node.instance or subject, code, message)

    def _record_request(self, requests: Requests, response: StewardAnswer) -> None:
        request = requests.request
        if request is None or request.id != response.request:
            return
        if requests.progress and not response.finished:
            return
        kind = EventKind.REPLACEMENT if request.kind in {REPLACE, ROLL_MANAGERS} else EventKind.DRAIN
        outcome = f": {response.reason}" if response.reason else ""
        message = f"{request.subject}, requested by {request.by or 'an operator'}{outcome}"
        self.journal.event(
            kind, f"request-{response.state}", request.id, response.code or Code.REQUESTED, message
        )


def _implied_reason(snapshot: Snapshot, action: actions.Action, node: Node) -> str:
    """Return the reason for a step of a drain, which carries no code."""
    if isinstance(action, actions.Activate):
        return "drain-ended"
    if node.instance in (snapshot.interrupted or ()):
        return "spot-interruption"
    requests = snapshot.requests or Requests()
    if requests.open and node.names.intersection(requests.open.nodes):
        return Code.REQUESTED
    return "scale-in" if LABEL_UNNEEDED in node.labels else Code.TERMINATING
