"""Restore the replica count of a service that an interrupted client has left scaled in.

See `quorate.swarm.docker.pending_tasks`. This applies to all services, and does not depend on AWS.
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass, field

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.contract.events import EventKind
from quorate.contract.labels import LABEL_REDUCED
from quorate.errors import Failed
from quorate.plurals import counted
from quorate.swarm.docker.client import Engine
from quorate.swarm.state.reduced_count import intended_count, unreduced_spec
from quorate.swarm.state.services import HALTED, UPDATING, SwarmService, in_flight

GRACE_SECONDS = 10.0  # for the client's own second write, which normally follows within a second


@dataclass
class CountRestorer:
    """Tracks the reduced services for one leadership term."""

    engine: Engine
    journal: Journal
    _due: dict[tuple[str, int], float] = field(default_factory=dict)

    def step(self, services: Iterable[SwarmService], now: float) -> float:
        """Restore the services that are overdue, and return the time of the next attempt."""
        reduced = {
            (service.id, service.version): service for service in services if LABEL_REDUCED in service.labels
        }
        self._due = {key: self._due.get(key, now + GRACE_SECONDS) for key in reduced}
        for key, service in reduced.items():
            if now >= self._due[key]:
                self._due[key] = now + GRACE_SECONDS
                self._restore(service)
        return min(self._due.values(), default=math.inf)

    def _restore(self, service: SwarmService) -> None:
        # Any update would resume a paused rollout, or stop the old task in a slot that has two.
        if service.touched or service.update in UPDATING | HALTED:
            return
        count = intended_count(service)
        name = f"service {service.name}"
        try:
            if in_flight(self.engine.tasks(services=[service.id], wanted="running")):
                return
            apply.update_service(self.engine, service, unreduced_spec(service), recreate_pending=True)
        except Failed as refusal:
            self.journal.warning(f"cannot restore the count of {name}: {refusal}", once=f"count {name}")
            return
        if count != service.replicas:
            message = (
                f"{service.replicas} -> {counted(count or 0, 'replica')}: an "
                "interrupted update had left it scaled in"
            )
            self.journal.info(f"{name}: {message}")
            self.journal.event(EventKind.SCALING, "scale", name, "update-interrupted", message)
