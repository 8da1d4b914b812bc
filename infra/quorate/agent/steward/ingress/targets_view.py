"""Relate nodes to target groups in one snapshot, and determine what a drain must wait for.

A Network Load Balancer keeps sending new connections for about 120 s after deregistration, regardless of the
configured delay, and for 30 to 40 s after a failed health check. A new target takes about three minutes to
become healthy. See docs/maintainers/aws-assumptions.md for sources.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property

from quorate.agent.steward.state.view import Assignment, ClusterView
from quorate.contract.labels import INGRESS_IN, LABEL_INGRESS, LABEL_INGRESS_LEFT, LABEL_REJECTED
from quorate.contract.listeners import PlannedListener
from quorate.contract.numbers import finite
from quorate.contract.plan import Plan
from quorate.swarm.state.ingress import DEREGISTERED, HEALTHY, INITIAL
from quorate.swarm.state.snapshot import Node

HEALTH_SECONDS = 45.0  # maximum wait for health checks to fail before deregistering anyway
TARGET_POLL_SECONDS = 2.0  # poll interval for targets in transition; AWS emits no events for them
ARRIVING = frozenset({None, INITIAL, DEREGISTERED})
"""Transient target states of a labelled node. None means not registered."""


def leaving_seconds(plan: Plan) -> float:
    """Return the maximum time that load balancers add to a drain, or 0 without listeners."""
    return HEALTH_SECONDS + plan.deregistration_seconds if plan.listeners else 0.0


def should_serve(one: Assignment) -> bool:
    """Return whether the instance is healthy and in service, or about to enter service."""
    arriving = one.listed.lifecycle.startswith("Pending")
    return (arriving or one.listed.in_service) and one.listed.healthy and not one.group.emptying


def has_label(node: Node) -> bool:
    return node.labels.get(LABEL_INGRESS) == INGRESS_IN


def left_at(node: Node) -> float | None:
    """Return the Unix time at which the steward removed the node's ingress label, or None."""
    if has_label(node) or LABEL_INGRESS_LEFT not in node.labels:
        return None
    try:
        return finite(int(node.labels[LABEL_INGRESS_LEFT]))
    except ValueError:
        return None


@dataclass(frozen=True)
class TargetsView:
    """The load balancer state of a cluster view. Without listeners, no node is a target."""

    view: ClusterView

    @cached_property
    def listeners(self) -> tuple[PlannedListener, ...]:
        """The plan's listeners whose target group may exist."""
        deleted = self.view.snapshot.ingress.deleted
        return tuple(
            listener for listener in self.view.plan.listeners if listener.target_group not in deleted
        )

    def states(self, listener: PlannedListener) -> Mapping[str, str] | None:
        """Return the listener's target states by instance ID, or None if AWS did not respond."""
        return self.view.snapshot.ingress.targets.get(listener.target_group)

    def state(self, listener: PlannedListener, node: Node) -> str | None:
        """Return the state of the node's target; None if it has none, or if that is not known."""
        return (self.states(listener) or {}).get(node.instance or "")

    def planned(self, node: Node) -> list[PlannedListener]:
        """Return the listeners that the plan routes to the node's slot or pool."""
        host = self.view.assignment_of.get(node.instance or "")
        return [listener for listener in self.listeners if host and host.group.name in listener.groups]

    def concerned(self, node: Node) -> list[PlannedListener]:
        """Return the listeners that may route to the node, even if the plan no longer includes it."""
        planned = self.planned(node)
        return [
            listener
            for listener in self.listeners
            if listener in planned or self.state(listener, node) is not None
        ]

    def is_in(self, node: Node) -> bool:
        """Return whether the node may receive traffic and its removal has not started.

        Auto Scaling registers instances automatically, so a node can be a target before it has the label.
        """
        if not self.listeners or left_at(node) is not None:
            return False
        return has_label(node) or bool(self.concerned(node))

    def may_send(self, node: Node) -> bool:
        """Return whether a connection may still arrive at the node."""
        return self.is_in(node) or self.reason_to_serve_on(node) is not None

    def awaits_failed_check(self, listener: PlannedListener, node: Node) -> bool:
        """Return whether to delay deregistration, because a failed health check stops traffic sooner."""
        since = left_at(node)
        return (
            since is not None
            and not listener.own_health
            and self.state(listener, node) == HEALTHY
            and node.availability != "drain"
            and self.view.snapshot.utc < since + HEALTH_SECONDS
        )

    def reason_to_serve_on(self, node: Node) -> str | None:
        """Return why a departing node may still receive connections, or None."""
        since = left_at(node)
        delay = self.view.plan.deregistration_seconds
        concerned = self.concerned(node)
        if since is None or not concerned:
            return None
        if unknown := [listener for listener in concerned if self.states(listener) is None]:
            return f"cannot determine whether {_named(unknown)} still routes to it"
        if checking := [listener for listener in concerned if self.awaits_failed_check(listener, node)]:
            return f"its health service has stopped: waiting for {_named(checking)} to mark it unhealthy"
        # Check the elapsed time too, because AWS may briefly omit a newly registered target.
        registered = any(self.state(listener, node) for listener in concerned)
        if registered or self.view.snapshot.utc < since + delay:
            return f"deregistered, still serving for the {delay} s delay{own_health_note(concerned)}"
        return None

    def reason_to_stay_in(self, node: Node, leaving: Collection[str], *, interrupt: bool) -> str | None:
        """Return why a voluntary drain cannot remove the node's ingress label yet, or None.

        `leaving` has the IDs of all nodes being drained. `interrupt` allows removing the last healthy target.
        """
        for listener in self.concerned(node):
            if self.states(listener) is None:
                return f"cannot read the target health of {_named([listener])}"
            if self.state(listener, node) != HEALTHY:
                continue
            others = self._staying_targets(listener, leaving)
            if new := sorted(instance for instance, state in others.items() if state in ARRIVING):
                return f"waiting for {_named([listener])} to check new targets: {', '.join(new)}"
            if HEALTHY not in others.values() and not interrupt:
                return f"it stays registered because {_named([listener])} has no other healthy target"
        return None

    def serves_for_successor(self, host: Assignment, node: Node) -> bool:
        """Return whether a terminating manager stays a target, because its successor cannot take over yet.

        That is impossible in an attached group, which deregisters it before it launches the successor.
        """
        if self.view.plan.attach_managers or not host.slot or host.group.emptying:
            return False
        if not has_label(node) or LABEL_REJECTED in node.labels:
            return False
        if node.reachable:
            # It still votes, so even a healthy successor may yet be rejected.
            return True
        successors = [new for new in self.view.assignments if new.slot == host.slot and should_serve(new)]
        if not any(map(self.view.only_ready_node, successors)) and self.last_targets([node]):
            # The successor is reconnecting, or is being replaced too. This node could not return later.
            return True
        for listener in self.planned(node):
            if any(self._awaits_successor(listener, host, successor) for successor in successors):
                return True
        return False

    def _awaits_successor(self, listener: PlannedListener, host: Assignment, successor: Assignment) -> bool:
        states = self.states(listener)
        if states is None:
            return True
        if states.get(host.id) != HEALTHY:
            return False
        # Do not rely on `awaited` alone: it omits a node that is not ready, as after the election.
        return states.get(successor.id) in ARRIVING or successor.id in self.awaited

    def last_targets(self, nodes: Collection[Node]) -> list[str]:
        """Return the listeners that have no healthy or registering target other than these nodes."""
        ids = {node.id for node in nodes}
        names = []
        for listener in self.listeners:
            if not any(self.state(listener, node) == HEALTHY for node in nodes):
                continue
            others = self._staying_targets(listener, ids).values()
            if not any(state == HEALTHY or state in ARRIVING for state in others):
                names.append(listener.name)
        return names

    @cached_property
    def awaited(self) -> dict[str, str]:
        """The active instances that are not yet healthy targets, each with the reason.

        Targets that may never become healthy are excluded: a listener with no healthy target may have no
        service deployed, and some checks are meant to pass on only part of a pool.
        """
        reasons: dict[str, str] = {}
        for listener in self.listeners:
            states = self.states(listener)
            named = _named([listener])
            assigned = self.view.assignment_of
            healthy = {
                instance
                for instance, state in (states or {}).items()
                if state == HEALTHY and instance in assigned
            }
            serving_groups = {assigned[instance].group.name for instance in healthy}
            everywhere = any(
                port.answers_checks(listener) and (port.mesh or port.is_global)
                for port in self.view.snapshot.ingress.published
            )
            for instance, node in self._active_nodes(listener).items():
                state = self.state(listener, node)
                if states is None:
                    reasons[instance] = f"cannot read the target health of {named}"
                elif healthy and not has_label(node):
                    reasons[instance] = f"it has no label {LABEL_INGRESS} yet"
                elif healthy and state in ARRIVING:
                    reasons[instance] = f"{named} has not checked it yet"
                elif state != HEALTHY and everywhere and assigned[instance].group.name in serving_groups:
                    reasons[instance] = f"{named} reports it as {state}"
        return reasons

    def _active_nodes(self, listener: PlannedListener) -> dict[str, Node]:
        """Return the active, non-terminating nodes in the listener's groups, by instance ID."""
        active = {}
        for host in self.view.assignments:
            if not should_serve(host) or host.group.name not in listener.groups:
                continue
            for node in self.view.nodes_labelled.get(host.id, ()):
                if node.ready and node.availability == "active":
                    active[host.id] = node
        return active

    def _staying_targets(self, listener: PlannedListener, leaving: Collection[str]) -> dict[str, str | None]:
        """Return the target states of labelled nodes that are not in `leaving`, by instance ID."""
        return {
            instance: self.state(listener, node)
            for instance, node in self._active_nodes(listener).items()
            if has_label(node) and node.id not in leaving
        }


def own_health_note(listeners: Iterable[PlannedListener]) -> str:
    """Return a message suffix about listeners with custom health checks, or an empty string."""
    own = [listener for listener in listeners if listener.own_health]
    return f"; {_named(own)} has a custom health check, so only deregistration stops traffic" if own else ""


def _named(listeners: Iterable[PlannedListener]) -> str:
    return f"listener {', '.join(listener.name for listener in listeners)}"
