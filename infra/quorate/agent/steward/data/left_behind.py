"""Find data that stayed on a node when its service went elsewhere, and say how to return to it."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass

from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.memory import Memory
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_INSTANCE
from quorate.swarm.state.pins import Pin, pin_of

MAX_MOUNTS_CHARACTERS = 60  # a message is cut at 300 characters, and ends with a command


@dataclass(frozen=True)
class LeftBehind:
    """A service's data on an instance where it has no task."""

    service: str
    instance: str
    message: str


def left_behind(view: ClusterView) -> list[LeftBehind]:
    """Return the data of each replicated service that is on none of the instances that the service uses."""
    checker = TerminationChecker(view, Draft(view.snapshot.now, Memory()))
    places = _places(view)
    stranded: dict[tuple[str, str], list[LocalMount]] = defaultdict(list)
    for instance, inventory in view.snapshot.inventories.nodes.items():
        ec2 = view.instances.get(instance)
        terminated = ec2 is not None and ec2.ended
        if inventory.from_specs or instance not in view.assignment_of or terminated:
            continue
        data, _ = checker.holdings(instance)
        for mount in data:
            if mount.kind is MountKind.ANONYMOUS:
                continue
            for service in mount.services:
                if places.get(service) and instance not in places[service]:
                    stranded[service, instance].append(mount)
    return [
        LeftBehind(service, instance, _describe(view, service, instance, mounts, len(places[service])))
        for (service, instance), mounts in sorted(stranded.items())
    ]


def _places(view: ClusterView) -> dict[str, set[str]]:
    """Return, by service name, the instance of its pin or else the instances of its tasks."""
    snapshot = view.snapshot
    by_service = snapshot.inventories.replicas
    nodes = {
        name: set(replicas.running_on) for name, replicas in by_service.items() if not replicas.is_global
    }
    occupancy = snapshot.occupancy
    if occupancy is not None:
        # This is newer than the inventories, which may predate the last drain.
        names = {service.id: service.name for service in occupancy.services if service.replicas}
        nodes = {name: set() for name in names.values()}
        for task in occupancy.tasks:
            if task.service in names:
                nodes[names[task.service]].add(task.node)
    instances = {node.id: node.instance or node.id for node in snapshot.nodes}
    places = {name: {instances.get(node_id, node_id) for node_id in ids} for name, ids in nodes.items()}
    services = snapshot.pins.services if snapshot.pins else {}
    for name, service in services.items():
        if pin := pin_of(service.spec):
            places[name] = {pin.value}
    return places


def _describe(view: ClusterView, service: str, instance: str, mounts: list[LocalMount], places: int) -> str:
    listed = ", ".join(map(str, mounts))
    if len(listed) > MAX_MOUNTS_CHARACTERS:
        listed = listed[: MAX_MOUNTS_CHARACTERS - len("...")] + "..."
    name = next((node.hostname_or_id for node in view.nodes_labelled.get(instance, ())), instance)
    pins = view.snapshot.pins
    replicas = view.snapshot.inventories.replicas.get(service)
    if pins and service in pins.homes and service in pins.services and pin_of(pins.services[service].spec):
        return (
            f"{service} is pinned to {pins.homes[service].place}, and has left a stray copy of {listed} on "
            f"{name}. Delete it there, or switch to it with `quorate cluster pin {service} {instance}`"
        )
    left = f"{service} has left {listed} behind on {name}, and runs without that data"
    if places > 1 or (replicas and replicas.desired > 1):
        return (
            f"{left}. To return to it, constrain the service to the nodes with its data, such as {instance}"
        )
    update = f"service update --constraint-add {Pin(LABEL_INSTANCE, instance).constraint} {service}"
    return f"{left}. To return to it: `quorate cluster docker -- {update}`"
