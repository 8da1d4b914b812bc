"""Adds services, tasks and load balancer targets to a snapshot, after membership has been applied.

Each read is isolated: a failure leaves only its own part of the snapshot unknown.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial

from quorate.agent.steward.ingress.read_targets import RecentTargets, read_ingress
from quorate.agent.steward.isolation import Isolation
from quorate.contract.labels import LABEL_DRAIN_UNTIL, LABEL_MOVING, LABEL_UNNEEDED
from quorate.contract.requests import PORTS, REPLACE, ROLL, ROLL_MANAGERS, TERMINATE
from quorate.placement.inputs import Occupancy
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.ingress import IngressState
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.pins import pin_of, with_pin
from quorate.swarm.state.services import Workload
from quorate.swarm.state.snapshot import GroupInstance, Snapshot
from quorate.swarm.state.task_progress import with_finished_work


@dataclass
class WorkloadReader:
    """Reads the workload for one leader."""

    engine: Engine
    aws: Aws
    isolation: Isolation
    _interrupted: frozenset[str] = frozenset()

    def __post_init__(self) -> None:
        self._targets = RecentTargets(self.aws, self.isolation.clock)

    def read(self, snapshot: Snapshot, complain: Callable[[str], None]) -> Snapshot:
        """Return the completed snapshot. `complain` receives a line for each failed AWS call."""
        if snapshot.plan is None or snapshot.groups is None:
            return snapshot
        run = self.isolation.run
        requests = snapshot.requests
        # An operator who has just asked expects the current states.
        source = self.aws if requests and requests.new else self._targets
        targets = partial(read_ingress, source, self.engine, snapshot.plan, snapshot.nodes)
        ingress = run("load balancer targets", lambda: targets(requests=requests, complain=complain))
        workload = run("drains", lambda: self._read_workload(snapshot))
        needs_ports = requests is not None and requests.check is not None and requests.check.kind == PORTS
        can_forecast = workload is not None and not (needs_ports and ingress is None)
        occupancy = partial(self._read_occupancy, snapshot, workload or Workload())
        return replace(
            snapshot,
            # While it is unknown which nodes serve their listeners, none becomes a target.
            ingress=ingress or IngressState(starting=frozenset(node.id for node in snapshot.nodes)),
            workload=workload or Workload(),
            workload_known=workload is not None,
            occupancy=run("forecasts", occupancy) if can_forecast else None,
            tasks=run("removal of drained nodes", lambda: self._count_tasks(snapshot)) or {},
        )

    def _read_occupancy(self, snapshot: Snapshot, workload: Workload) -> Occupancy | None:
        if not snapshot.requests or not snapshot.requests.needs_occupancy:
            return self.engine.occupancy() if snapshot.spreading else None
        occupancy = self.engine.occupancy()
        check = snapshot.requests.check
        if check is None or check.delete_volumes is None:
            return occupancy
        # Deleting a service's data releases its pin, so its task needs capacity on another node.
        released = {}
        for service in workload.services:
            pin = pin_of(service.spec)
            if pin and pin.value in check.nodes:
                released[service.id] = read_service({"ID": service.id, "Spec": with_pin(service.spec, None)})
        services = tuple(released.get(service.id, service) for service in occupancy.services)
        return replace(occupancy, services=services)

    def _read_workload(self, snapshot: Snapshot) -> Workload:
        """Return the services that are moving or run on a node to be drained, with all their tasks."""
        requests = snapshot.requests
        open_requests = []
        if requests:
            open_requests = [request for request in (requests.open, requests.check) if request]
        named = {name for request in open_requests for name in request.nodes}
        ending = {instance.id for instance in _instances(snapshot) if instance.ending or instance.retained}
        self._interrupted |= snapshot.interrupted or frozenset()
        ending |= self._interrupted
        draining = [
            node.id
            for node in snapshot.nodes
            if node.instance in ending
            or LABEL_DRAIN_UNTIL in node.labels
            or LABEL_UNNEEDED in node.labels
            or (named and node.names & named)
        ]
        moving = {service.id for service in self.engine.services(label=LABEL_MOVING)}
        tasks_there = self.engine.tasks(nodes=draining) if draining else []
        concerned = moving | {task.service for task in tasks_there if task.alive and task.service}
        concerned |= snapshot.spreading
        if requests and requests.progress:
            # A drain waits for these services to recover after they have left the node.
            concerned |= set(requests.progress.counts)
        # A manager that awaits its successor is paused only while every service can run elsewhere.
        departing = any(node.member and node.instance in ending for node in snapshot.nodes)
        may_pause = departing and snapshot.plan is not None and snapshot.plan.managers_schedulable
        read_all = may_pause or any(request.kind == "level" for request in open_requests)
        # A global service may have no live task on a new node, because the node rejects it.
        kinds = {request.kind for request in open_requests}
        read_globals = bool(kinds & {ROLL, TERMINATE, REPLACE, ROLL_MANAGERS})
        if not (concerned or read_all or read_globals):
            return Workload()
        # The tasks of a dead node outlive their service, so `concerned` can name removed services.
        services = tuple(
            service
            for service in self.engine.services()
            if service.id in concerned
            or read_all
            or (read_globals and service.is_global and not service.is_job)
        )
        tasks = self.engine.tasks(services=[service.id for service in services]) if services else []
        return with_finished_work(Workload(services, tuple(tasks)))

    def _count_tasks(self, snapshot: Snapshot) -> dict[str, int]:
        """Count live tasks on drained nodes whose instance is in Terminating:Wait."""
        terminating = {instance.id for instance in _instances(snapshot) if instance.terminating_wait}
        if not terminating:
            return {}
        counts = {}
        for node in snapshot.nodes:
            may_be_terminating = node.instance is None or node.instance in terminating
            if may_be_terminating and node.availability == "drain" and not node.member:
                counts[node.id] = self.engine.tasks_alive(node.id)
        return counts


def _instances(snapshot: Snapshot) -> list[GroupInstance]:
    return [instance for group in (snapshot.groups or {}).values() for instance in group.instances]
