"""The services of one model swarm, on the scheduler from the drain tests."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from copy import deepcopy
from typing import Any

from ..scheduler import Deployed, Scheduler
from .raft import Node


class Services:
    """Serves services and tasks as an engine does. `wanted` has the specs as operators wrote them."""

    def __init__(self) -> None:
        self._scheduler = Scheduler({}, seed=1)
        self.wanted: dict[str, dict[str, Any]] = {}
        self._deployed = 0
        self._stranded: list[dict[str, Any]] = []
        """Tasks on dead nodes. They stay listed as running until the node returns or is removed."""

    def __bool__(self) -> bool:
        return bool(self._deployed)

    def deploy(self, replicas: int) -> str:
        name = f"web{self._deployed}"
        self._deployed += 1
        self._scheduler.create(name, replicas)
        self.wanted[f"s-{name}"] = deepcopy(self._scheduler.services[f"s-{name}"].spec)
        return f"s-{name}"

    def remove(self, service: str) -> None:
        del self.wanted[service], self._scheduler.services[service]
        for task in self._stranded:
            if task["ServiceID"] == service:
                task["DesiredState"] = "remove"

    def tick(self, nodes: Collection[Node]) -> None:
        """Advance a swarm that has a leader by one second. Tasks on unreachable nodes are lost."""
        if not self:
            return
        heard = {node.id: node.availability for node in nodes if node.heard}
        for node, availability in heard.items():
            if self._scheduler.available.get(node) != availability:
                self._scheduler.write_node(node, availability)
        self._scheduler.available = heard
        dead = {node.id for node in nodes} - heard.keys()
        lost = [{**task, "DesiredState": "shutdown"} for task in self._live_tasks()] if dead else []
        self._stranded = [task for task in (*self._stranded, *lost) if task["NodeID"] in dead]
        for service in self._all():
            service.tasks = [task for task in service.tasks if task.node in heard]
        self._scheduler.tick()

    def write_node(self, node: str, availability: str) -> None:
        if self:
            self._scheduler.write_node(node, availability)

    def update(self, service: str, version: int, spec: dict[str, Any]) -> bool:
        """Store a service's spec if the version matches, and return whether it did."""
        return self._scheduler.write_service(service, version, spec)

    def _all(self) -> list[Deployed]:
        return list(self._scheduler.services.values())

    # Queries for the witness

    def running(self) -> dict[str, int]:
        return {service.id: service.running() for service in self._all()}

    def being_replaced(self) -> dict[str, int]:
        """Count by service the slots that have two tasks."""
        return {service.id: len(service.tasks) - len(service.slots()) for service in self._all()}

    def stops_first(self, service: str) -> bool:
        """Return whether the service has one replica, which stops before its replacement starts."""
        return bool(self.wanted[service]["Mode"]["Replicated"]["Replicas"] == 1)

    def troubles(self) -> list[str]:
        """List the services whose specs differ from what operators wrote."""
        return [
            f"{service.id} has settings of ours"
            for service in self._all()
            if service.spec != self.wanted[service.id]
        ]

    # The engine API

    def services(self, filters: Mapping[str, Any] | None) -> list[dict[str, Any]]:
        label = (filters or {}).get("label")
        return [
            {
                "ID": service.id,
                "Version": {"Index": service.version},
                "Spec": deepcopy(service.spec),
                "UpdateStatus": {"State": service.update},
            }
            for service in self._all()
            if label is None or label in service.spec["Labels"]
        ]

    def tasks(self, filters: Mapping[str, Any]) -> list[dict[str, Any]]:
        fields = {"node": "NodeID", "service": "ServiceID", "desired-state": "DesiredState"}
        return [
            task
            for task in (*self._live_tasks(), *self._stranded)
            if all(task[fields[key]] in values for key, values in filters.items())
        ]

    def _live_tasks(self) -> list[dict[str, Any]]:
        return [
            {
                "ID": task.id,
                "ServiceID": service.id,
                "NodeID": task.node,
                "Slot": task.slot,
                "Status": {"State": "running" if task.runs else "starting"},
                "DesiredState": "running",
            }
            for service in self._all()
            for task in service.tasks
        ]
