"""Choose the pins that a deployment writes with its specs, so that no task starts away from its data.

The steward stores the home of a service that arrives with a pin, and pins any that is left out here.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from quorate.contract.inventory import MountKind
from quorate.contract.labels import LABEL_INSTANCE
from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.read.cluster import Pinning
from quorate.placement.arrival import with_services
from quorate.placement.inputs import Occupancy
from quorate.suggestions import suggest
from quorate.swarm.docker.home_store import HomeStore
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.local_data import (
    data_mounts,
    find_copies,
    first_home,
    task_instance,
    unpinned,
    why_not_pinnable,
)
from quorate.swarm.rules.service_mounts import may_run_on
from quorate.swarm.state.homes import Home
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.pins import Pin, pin_of, starts_first, with_pin, with_pin_as_in
from quorate.swarm.state.reruns import finished_slots
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.stacks import StackState


@dataclass
class StackPins:
    """The pins by service name, and the reasons why a service would not start on its data."""

    pins: dict[str, Pin] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list, kw_only=True)

    def constrain(self, specs: Mapping[str, Raw], before: StackState) -> dict[str, Raw]:
        live = {service.name: service.spec for service in before.services}
        return {
            name: with_pin_as_in(spec, self.pins.get(name), live.get(name, {}))
            for name, spec in specs.items()
        }


def plan_pins(
    engine: StackEngine,
    *,
    pinning: Pinning,
    specs: Mapping[str, Raw],
    before: StackState,
    networks: Mapping[str, Raw],
) -> StackPins:
    """Return the pins for the unpinned `specs`. `before` is the stack's current state."""
    nodes = engine.nodes()
    arriving = (SwarmService(name, version=0, spec=spec) for name, spec in sorted(specs.items()))
    services = [service for service in unpinned(arriving, pinning.plan, nodes) if data_mounts(service)]
    if not services:
        return StackPins()
    planner = _Planner(pinning, HomeStore(engine, LABEL_INSTANCE).load(), nodes, before, networks)
    homeless = []
    for service in services:
        needs_node = planner.pin_to_existing_data(service)
        if needs_node:
            homeless.append(service)
    if homeless:
        planner.pin_to_free_nodes(homeless, services, engine.occupancy())
    return planner.result


@dataclass
class _Planner:
    pinning: Pinning
    homes: Mapping[str, Home]
    nodes: Sequence[Node]
    before: StackState
    networks: Mapping[str, Raw]
    result: StackPins = field(default_factory=StackPins)

    def pin_to_existing_data(self, service: SwarmService) -> bool:
        """Pin the service or say why not. Return whether it has no data yet and needs a node."""
        name = service.name
        result = self.result
        home = self.homes.get(service.name)
        live = self.before.service(name)
        tasks = self.before.tasks_of(live) if live else []
        pin = pin_of(live.spec) if live else None
        if reason := why_not_pinnable(service):
            # A global service's tasks never move.
            may_move = service.replicas is not None or service.is_job
            cluster_uses_pins = bool(self.pinning.plan or self.homes)
            if may_move and cluster_uses_pins:
                cause = f"{name} cannot be pinned to its data: {reason}"
                result.findings.append(Finding("not-pinned", name, cause))
            return False
        if (
            live
            and finished_slots(live, tasks)
            and not replaces_tasks(service.spec, live.spec, self.networks)
        ):
            # A change of its placement could run it again.
            if pin:
                result.pins[name] = pin
            return False
        if home is None and pin is None:
            return self.pinning.plan is not None and self._pin_first_time(service, tasks)
        if home:
            pin = home.pin(LABEL_INSTANCE)
        if pin:
            self._pin(service, pin.value)
        return False

    def _pin_first_time(self, service: SwarmService, tasks: Sequence[ServiceTask]) -> bool:
        name = service.name
        result = self.result
        if len({task.node for task in tasks if task.stays and task.node}) > 1:
            return False  # Swarm chooses the task to keep, and the steward then pins that one.
        inventories = self.pinning.inventories or {}
        copies = find_copies(service, self.nodes, inventories)
        if instance := first_home(task_instance(tasks, self.nodes), copies, inventories):
            self._pin(service, instance)
        elif copies and service.replicas:  # A stopped service may have had several replicas.
            constraint = Pin(LABEL_INSTANCE, copies[0]).constraint
            cause = f"{name} has a copy of its data on each of {', '.join(copies)}"
            remedy = (
                f"Delete the stale ones, or choose one for this deployment with a constraint "
                f"such as {constraint}"
            )
            result.findings.append(Finding("pin-ambiguous", name, cause, remedy))
        if instance or copies:
            return False
        return service.replicas == 1 and self.pinning.inventories is not None

    def pin_to_free_nodes(
        self, homeless: Sequence[SwarmService], services: Sequence[SwarmService], now: Occupancy
    ) -> None:
        """Pin services without data where Swarm would place them, or next to one that shares a volume."""
        pins = self.result.pins
        instances = {node.id: node.instance for node in self.nodes}

        def place(now: Occupancy, service: SwarmService, pin: Pin | None) -> tuple[Occupancy, str | None]:
            arriving = read_service({"ID": service.name, "Spec": with_pin(service.spec, pin)})
            after, _ = with_services(now, [arriving])
            service_id = next(other.id for other in after.services if other.name == service.name)
            for task in after.tasks:
                if task.service == service_id:
                    return after, instances.get(task.node)
            return after, None

        for service in services:
            if service.name in pins:
                now, _ = place(now, service, pins[service.name])
        partners = {}
        for service in homeless:
            volumes = _volume_names(service)
            partners[service.name] = [other.name for other in services if volumes & _volume_names(other)]
        # The most constrained service chooses a node, and those that share its volumes follow it at once.
        waiting = sorted(homeless, key=lambda service: len(constraints_of(service.spec)), reverse=True)
        while waiting:
            followers = (other for other in waiting if pins.keys() & partners[other.name])
            service = next(followers, waiting[0])
            waiting.remove(service)
            partner_pins = [pins[name] for name in partners[service.name] if name in pins]
            for pin in (*partner_pins, None):  # None lets the scheduler choose any node.
                after, instance = place(now, service, pin)
                if instance:
                    now = after
                    self._pin(service, instance)
                    break

    def _pin(self, service: SwarmService, instance: str) -> None:
        name = service.name
        result = self.result
        result.pins[name] = Pin(LABEL_INSTANCE, instance)
        if starts_first(service.spec) and any(mount.services for mount in data_mounts(service)):
            cause = f"{name} is pinned and updates start-first, so two tasks will use its data at once"
            remedy = "Unless that is safe, set `order: stop-first`"
            result.findings.append(Finding("pin-start-first", name, cause, remedy))
        nodes = [node for node in self.nodes if node.instance == instance]
        if not nodes:
            code = "pin-instance-gone"
            state = "is gone"
            remedy = f"To start it empty, run {suggest('cluster unpin', name)} first"
        elif not any(node.ready and node.availability == "active" for node in nodes):
            code = "pin-node-unavailable"
            state = "is drained or down"
            remedy = f"See {suggest('cluster status')} and `undrain`"
        elif not any(may_run_on(service, node) for node in nodes):
            code = "pin-conflict"
            state = "its constraints exclude"
            remedy = f"Change them, or copy the data and run {suggest('cluster pin', name, 'NODE')} first"
        else:
            return
        if service.replicas:
            cause = f"{name} is pinned to {instance}, which {state}"
            result.findings.append(Finding(code, name, cause, remedy))


def _volume_names(service: SwarmService) -> set[str]:
    return {mount.name for mount in data_mounts(service) if mount.kind is MountKind.VOLUME}
