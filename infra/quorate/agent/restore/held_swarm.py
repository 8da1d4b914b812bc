"""The reads and writes with which a restore controls scheduling."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from quorate.agent.restore.homes import own_placement
from quorate.swarm.docker.recovery_client import RecoveryEngine
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.held_services import held_spec
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService


@dataclass(frozen=True)
class HeldSwarm:
    """`heartbeat` extends the restoring manager's launch hook."""

    engine: RecoveryEngine
    heartbeat: Callable[[], None]
    clock: Callable[[], float]
    sleep: Callable[[float], None]
    assign_seconds: float

    def wanted(self, service: SwarmService) -> list[ServiceTask]:
        """Return the service's tasks that should be running."""
        return self.engine.tasks(services=[service.id], wanted="running ready")

    def await_assigned(
        self, service: SwarmService, count: int, deadline: Deadline | None = None
    ) -> list[ServiceTask]:
        """Wait until the service has exactly `count` tasks, each with a node. Return them, or none."""
        deadline = deadline or Deadline(self.assign_seconds, self.clock)
        for _ in Backoff(first=0.05, most=1.0, sleep=self.sleep).rounds(deadline):
            tasks = self.wanted(service)
            if len(tasks) == count and all(task.node for task in tasks):
                return tasks
        return []

    def set_availability(self, node_id: str, availability: str) -> None:
        node = self.engine.read_node(node_id)
        if node.availability != availability:
            self.engine.update_node(node, availability=availability)

    def stop_until_released(self, service: SwarmService) -> None:
        self.heartbeat()
        # The second update keeps `docker service rollback` from starting the service.
        for _ in range(2):
            current = self.engine.read_service(service.id)
            self.engine.update_service(current, held_spec(current))

    def scale(self, service: SwarmService, replicas: int, placement: Raw | None = None) -> None:
        """Set the replica count, and the placement if one is given."""
        self.heartbeat()
        current = self.engine.read_service(service.id)
        spec = {**current.spec, "Mode": {"Replicated": {"Replicas": replicas}}}
        if placement is not None and placement != own_placement(current):
            spec["TaskTemplate"] = {**current.template, "Placement": placement}
        self.engine.update_service(current, spec)
