"""Predict the effect of a drain on each service, without changing anything."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Container, Sequence
from contextlib import nullcontext

from quorate.agent.steward.ingress.describe_ports import forecast_leaving
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.forecasts import DrainForecast, ServiceForecast
from quorate.contract.labels import LABEL_MAINTENANCE, MAINTENANCE_INTERRUPT
from quorate.contract.volume_requests import IMPORT_COMMAND
from quorate.placement.addresses import MAX_NEEDED_TO_MOVE
from quorate.placement.filters import suits
from quorate.placement.inputs import Occupancy
from quorate.placement.scheduler import PlacementOutcome, without_nodes
from quorate.plurals import counted
from quorate.swarm.state.drain_labels import invalid_labels
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import HALTED, UPDATING, Leaving, SwarmService, Workload, fate_on_drain
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_marks import MountClass, marked_class
from quorate.swarm.state.volumes import local_mounts, zonal_volumes

MAX_NODES = 5  # rejection reasons listed per message


def forecast_nodes(view: ClusterView, request: str, nodes: Sequence[Node], draft: Draft) -> DrainForecast:
    """Forecast a drain of the nodes, without deciding whether it is allowed."""
    workload = view.snapshot.workload
    now = view.snapshot.occupancy
    ids = frozenset(node.id for node in nodes)
    assert now is not None
    pinned = {service.name for service in workload.services if pin_of(service.spec)}
    return DrainForecast(
        request,
        services=forecast_services(workload, now, ids, draft),
        unplaced=unplaced_services(now, ids, pinned),
        changes=tuple(dict.fromkeys(node.hostname_or_id for node in nodes if node.availability != "drain")),
        notes=(*service_notes(workload, ids, draft).values(), *forecast_leaving(TargetsView(view), nodes)),
    )


def forecast_services(
    workload: Workload, now: Occupancy, nodes: frozenset[str], draft: Draft | None = None
) -> tuple[ServiceForecast, ...]:
    """Predict the outcome for each service with tasks on the given node IDs.

    With a `draft`, an exception for one service is reported there and blocks only that service.
    """
    tasks_by_service: dict[str, list[str]] = defaultdict(list)
    for task in workload.tasks:
        if task.occupies and task.node in nodes:
            tasks_by_service[task.service].append(task.node)
    if not tasks_by_service:
        return ()
    outcomes = {outcome.service: outcome for outcome in without_nodes(now, nodes)}
    zone_of = {node.id: node.zone for node in now.nodes if node.zone}
    forecasts = []
    affected = [service for service in workload.services if service.id in tasks_by_service]
    for service in sorted(affected, key=lambda service: service.name):
        # These values remain if the isolated block fails before it has determined the fate.
        fate = Leaving.BLOCKED
        reason = "it is skipped after an error: see `status`"
        isolation = draft.isolated(f"service {service.name}") if draft else nullcontext()
        with isolation:
            zones = sorted({zone_of[node] for node in tasks_by_service[service.id] if node in zone_of})
            fate, reason = _fate(service, outcomes.get(service.name), zones)
            shortage = _address_shortage(now, service.id, nodes) if fate is Leaving.MOVES else None
            if shortage:
                fate = Leaving.NOWHERE
                reason = shortage
        tasks = len(tasks_by_service[service.id])
        consent = service.labels.get(LABEL_MAINTENANCE)
        forecasts.append(ServiceForecast(service.name, tasks, fate, reason, consent == MAINTENANCE_INTERRUPT))
    return tuple(forecasts)


def service_notes(workload: Workload, nodes: frozenset[str], draft: Draft) -> dict[str, str]:
    """Return, by name, a warning for each service on the nodes that leaves data or has invalid labels."""
    service_ids = {task.service for task in workload.tasks if task.alive and task.node in nodes}
    notes = {}
    for service in workload.services:
        if service.id not in service_ids:
            continue
        with draft.isolated(f"service {service.name}"):
            texts = [f"{service.name} has an {error}" for error in invalid_labels(service.labels)]
            mounts = [
                str(mount)
                for mount in local_mounts(service.spec)
                if marked_class(mount, service.spec) is not MountClass.DISPOSABLE
            ]
            if pin_of(service.spec):
                texts.insert(
                    0,
                    f"{service.name} is pinned to its data, and stays stopped until `undrain`. If its node "
                    "is terminated with --delete-volumes, it restarts elsewhere with empty volumes",
                )
            elif mounts and service.replicas is not None:
                empty = f"A moved task of {service.name} starts with an empty volume"
                texts.insert(0, f"{empty}: the data in {', '.join(mounts)} is not copied to its new node")
                texts.append(f"To move a named volume with its task, run `{IMPORT_COMMAND}` first")
            if texts:
                notes[service.name] = ". ".join(texts)
    return notes


def unplaced_services(
    now: Occupancy, nodes: frozenset[str], ignored: Container[str] = ()
) -> dict[str, tuple[str, ...]]:
    """Return by zone the services that would not all fit if it were lost while the nodes are drained."""
    zones = sorted({node.zone for node in now.nodes if node.zone and node.id not in nodes})
    unplaced = {}
    for zone in zones:
        lost = nodes | {node.id for node in now.nodes if node.zone == zone}
        names = tuple(
            outcome.service
            for outcome in without_nodes(now, lost)
            if not (outcome.fits or outcome.service in ignored)
        )
        if names:
            unplaced[zone] = names
    return unplaced


def _fate(service: SwarmService, outcome: PlacementOutcome | None, zones: list[str]) -> tuple[Leaving, str]:
    fate, reason = fate_on_drain(service)
    if fate not in {Leaving.MOVES, Leaving.INTERRUPTED}:
        return fate, reason
    if pin := pin_of(service.spec):
        return Leaving.PINNED, f"it is pinned to its data on {pin.value}"
    if outcome is not None and not outcome.fits:
        fate = Leaving.NOWHERE
        reason = _refusals(outcome)
    if fate is not Leaving.MOVES:
        return fate, reason + _whereabouts(zonal_volumes(service.template), zones)
    if service.update in HALTED and not service.touched:
        return Leaving.BLOCKED, "its last update failed, and any change would resume it"
    if service.update in UPDATING and not service.touched:
        return Leaving.BLOCKED, "another update is in progress"
    return fate, reason


def _address_shortage(now: Occupancy, service_id: str, nodes: frozenset[str]) -> str | None:
    """Describe a network that has no address for a replacement task while the old task still runs."""
    tight = [network for network in now.networks if network.free < MAX_NEEDED_TO_MOVE]
    if not tight:
        return None
    service = next((service for service in now.services if service.id == service_id), None)
    if service is None:
        return None
    destinations = frozenset(node.id for node in now.nodes if node.id not in nodes and suits(node, service))
    for network in tight:
        if max(0, network.free) < network.needed_to_move(service_id, destinations):
            return (
                f"{network.title} has too few free addresses for a replacement task ({network.summary}; see "
                "`quorate docs networking overlay-networks`)"
            )
    return None


def _whereabouts(volumes: list[str], zones: list[str]) -> str:
    """Return a message suffix that names the zones holding the volumes."""
    if not zones or not volumes:
        return ""
    where = f"zone {zones[0]}" if len(zones) == 1 else f"zones {' and '.join(zones)}"
    places = ", ".join(f"volume {volume} is in {where}" for volume in volumes)
    return f" ({places})"


def _refusals(outcome: PlacementOutcome) -> str:
    """Describe how many tasks cannot be scheduled, and why."""
    commonest = Counter(dict(outcome.reasons)).most_common(MAX_NODES)
    reasons = (
        ", ".join(f"{reason} ({counted(nodes, 'node')})" for reason, nodes in commonest) or "no node is left"
    )
    tasks = f"{outcome.wanted - outcome.placed} of its {outcome.wanted} tasks"
    if outcome.wanted == 1:
        tasks = "its task"
    return f"{tasks} cannot be rescheduled: {reasons}"
