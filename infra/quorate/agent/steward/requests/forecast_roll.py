"""Forecast all drains of a roll, with a new, empty node in place of each one that is replaced."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from quorate.agent.steward.drain.forecast import forecast_services, service_notes
from quorate.agent.steward.requests.validation import node_refusals
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.forecasts import DrainForecast, ServiceForecast
from quorate.contract.labels import LABEL_INSTANCE, LABEL_POOL, LABEL_PREFIX
from quorate.contract.requests import ReasonCode, Request, RequestRefused
from quorate.errors import Refused
from quorate.placement.inputs import NodeInfo, Occupancy
from quorate.swarm.rules.refusals import service_refusals
from quorate.swarm.state.durable_mounts import durable_mounts
from quorate.swarm.state.services import HALTED, Leaving, fate_on_drain
from quorate.swarm.state.snapshot import Node


def forecast_roll(
    view: ClusterView, check: Request, nodes: Sequence[Node], draft: Draft
) -> tuple[DrainForecast, list[Refused]]:
    """Forecast the replacement of the nodes in this order, and return every reason to refuse it."""
    workload = view.snapshot.workload
    ids = frozenset(node.id for node in nodes)
    services = {
        entry.service: entry
        for entry in forecast_services(workload, _with_successors(view, nodes), ids, draft)
    }
    refusals: list[Refused] = []
    spare_nodes = check.count
    if not spare_nodes:
        # Each node is drained before its replacement exists. Only the first in a zone can lack capacity,
        # because later drains can use an earlier node's empty replacement.
        first_in_zone: dict[str | None, int] = {}
        for index, node in enumerate(nodes):
            first_in_zone.setdefault(view.zone_of(node), index)
        for index in first_in_zone.values():
            gone = frozenset(node.id for node in nodes[: index + 1])
            step = forecast_services(workload, _with_successors(view, nodes[:index]), gone, draft)
            services |= {entry.service: entry for entry in step if entry.fate == Leaving.NOWHERE}
            refusals += node_refusals(view, check, [nodes[index]])
    forecasts = tuple(services.values())
    refusals += service_refusals(check, forecasts)
    # A service that ends up unschedulable may first be interrupted by a move to another old node.
    first_moves = []
    for service in workload.services:
        entry = services.get(service.name)
        if entry and entry.fate == Leaving.NOWHERE:
            fate, reason = fate_on_drain(service)
            first_moves.append(ServiceForecast(service.name, 0, fate, reason, entry.interruptible))
    refusals += service_refusals(check, first_moves)
    blocked = {entry.service for entry in forecasts if entry.fate == Leaving.BLOCKED}
    # Services with restart limits are stopped by an update, so a paused update blocks them too.
    stopped = (
        service for service in workload.services if service.limits_restarts and not service.has_finished_work
    )
    blocked |= {service.name for service in stopped if service.name in services}
    halted = [service.name for service in workload.services if service.update in HALTED]
    paused = ", ".join(name for name in halted if name in blocked)
    if paused:
        reason = "a failed update is paused, so their tasks cannot move"
        next_step = "Deploy a working version, or run `quorate cluster docker -- service rollback NAME`"
        refusals.append(RequestRefused(ReasonCode.UPDATE_PAUSED, "services", paused, reason, next_step))
    notes = []
    for node in nodes:
        if lost := _manual_labels(view, node):
            notes.append(
                f"{node.hostname_or_id} has labels that its replacement will not get: {', '.join(lost)}. "
                "To keep them, add them to the pool's `labels`"
            )
    notes += service_notes(workload, ids, draft).values()
    changes = tuple(node.hostname_or_id for node in nodes)
    durable = tuple(
        service.name
        for service in workload.services
        if service.name in services and durable_mounts(service.template)
    )
    forecast = DrainForecast(
        check.id, services=forecasts, changes=changes, notes=tuple(notes), durable=durable
    )
    return forecast, refusals


def _with_successors(view: ClusterView, nodes: Sequence[Node]) -> Occupancy:
    now = view.snapshot.occupancy
    ids = {node.id for node in nodes}
    assert now is not None
    successors = [_successor(view, node) for node in now.nodes if node.id in ids]
    return replace(now, nodes=(*now.nodes, *successors))


def _successor(view: ClusterView, node: NodeInfo) -> NodeInfo:
    """Return a node of the same size and zone, with a new identity and only the labels the steward sets."""
    name = f"successor-of-{node.id}"
    labels = {key: value for key, value in node.labels.items() if key.startswith(LABEL_PREFIX)}
    labels |= {**_pool_labels(view, node.labels), LABEL_INSTANCE: name}
    return replace(node, id=name, hostname=name, ready=True, active=True, labels=labels)


def _manual_labels(view: ClusterView, node: Node) -> list[str]:
    kept = _pool_labels(view, node.labels)
    lost = (key for key in sorted(node.labels) if key not in kept and not key.startswith(LABEL_PREFIX))
    labels = [f"{key}={node.labels[key]}" for key in lost]
    return ["".join(filter(str.isprintable, label)) for label in labels]


def _pool_labels(view: ClusterView, labels: Mapping[str, str]) -> Mapping[str, str]:
    return next((pool.labels for pool in view.plan.pools if pool.name == labels.get(LABEL_POOL)), {})
