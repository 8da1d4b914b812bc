"""Describe the swarm's ingress state for `quorate cluster ingress` and drain forecasts."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.agent.steward.ingress.targets_view import TargetsView, has_label, own_health_note
from quorate.contract.published_ports import SwarmIngress
from quorate.placement.inputs import Occupancy
from quorate.swarm.state.snapshot import Node


def describe_ports(targets: TargetsView, now: Occupancy) -> SwarmIngress:
    """Return the planned listeners and the ports that services publish."""
    snapshot = targets.view.snapshot
    alive = {task.service for task in now.tasks}
    publishing = {port.service for port in snapshot.ingress.published}
    labelled = [node for node in snapshot.nodes if has_label(node)]
    without_tasks = [
        service.name for service in now.services if service.name in publishing and service.id not in alive
    ]
    by_listener = {}
    for listener in targets.listeners:
        instances = [f"{node.instance}" for node in labelled if listener in targets.planned(node)]
        by_listener[listener.name] = tuple(sorted(instances))
    return SwarmIngress(
        listeners=targets.view.plan.listeners,
        published=snapshot.ingress.published,
        without_tasks=tuple(sorted(without_tasks)),
        labelled=by_listener,
        backends=snapshot.ingress.backends,
    )


def forecast_leaving(targets: TargetsView, nodes: Sequence[Node]) -> tuple[str, ...]:
    """Describe how the nodes would leave the load balancers, if any of them is a target."""
    inside = [node for node in nodes if targets.is_in(node)]
    if not inside:
        return ()
    listeners = list(dict.fromkeys(listener for node in inside for listener in targets.concerned(node)))
    names = ", ".join(node.hostname_or_id for node in inside)
    delay = targets.view.plan.deregistration_seconds
    message = (
        f"{names} would leave the load balancer first, and keep serving for the {delay} s "
        f"deregistration delay{own_health_note(listeners)}"
    )
    return (message,)
