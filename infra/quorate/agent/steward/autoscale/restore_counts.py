"""Recreate a service's pending tasks, and restore the count of a service that was left scaled in.

See `quorate.swarm.docker.pending_tasks`. This applies to all services, and does not depend on AWS.
Nothing here waits: a count that cannot be restored yet stays reduced until a later step.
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
from quorate.swarm.docker.pending_tasks import awaits_deletion
from quorate.swarm.state.reduced_count import intended_count, unreduced_spec
from quorate.swarm.state.services import HALTED, UPDATING, SwarmService, in_flight

GRACE_SECONDS = 10.0  # for the client's own second write, which normally follows within a second
DELETION_POLL_SECONDS = 1.0
DELETION_LIMIT_SECONDS = 120.0  # a reduced count pauses autoscaling and hides the missing replicas


@dataclass
class Reduction:
    """One version of a reduced service. `own`: this leader reduced it, so no client will restore it."""

    since: float
    due: float
    own: bool = False


@dataclass
class CountRestorer:
    """Tracks the reduced services for one leadership term."""

    engine: Engine
    journal: Journal
    _reductions: dict[tuple[str, int], Reduction] = field(default_factory=dict)

    def step(self, services: Iterable[SwarmService], now: float) -> float:
        """Restore the services that are due, and return the time of the next attempt."""
        reduced = {
            (service.id, service.version): service for service in services if LABEL_REDUCED in service.labels
        }
        self._reductions = {
            key: self._reductions.get(key) or Reduction(now, due=now + GRACE_SECONDS) for key in reduced
        }
        for key, service in reduced.items():
            if now >= self._reductions[key].due:
                self._attempt(service, self._reductions[key], now)
        return min((reduction.due for reduction in self._reductions.values()), default=math.inf)

    def recreate_pending_tasks(self, service: SwarmService, now: float) -> bool:
        """Begin to recreate the pending tasks, unless that could stop a running one. Return whether it did.

        Raises Failed if a write is refused.
        """
        reduced = apply.reduce_count(self.engine, service)
        if reduced is service:
            return False
        reduction = Reduction(now, due=now, own=True)
        self._reductions[reduced.id, reduced.version] = reduction
        self._restore(reduced, reduction, now)
        return True

    def _attempt(self, service: SwarmService, reduction: Reduction, now: float) -> None:
        reduction.due = now + GRACE_SECONDS
        # Any update would resume a paused rollout, or stop the old task in a slot that has two.
        if service.touched or service.update in UPDATING | HALTED:
            return
        try:
            if in_flight(self.engine.tasks(services=[service.id], wanted="running")):
                return
            # The write would strand the tasks that have become pending since the reduction.
            reduced = apply.reduce_count(self.engine, service)
            self._reductions[reduced.id, reduced.version] = reduction
            self._restore(reduced, reduction, now)
        except Failed as refusal:
            name = f"service {service.name}"
            self.journal.warning(f"cannot restore the count of {name}: {refusal}", once=f"count {name}")

    def _restore(self, service: SwarmService, reduction: Reduction, now: float) -> None:
        slots_are_kept = awaits_deletion(self.engine, service)
        if slots_are_kept and now - reduction.since < DELETION_LIMIT_SECONDS:
            reduction.due = now + DELETION_POLL_SECONDS
            return
        apply.update_service(self.engine, service, unreduced_spec(service))
        count = intended_count(service)
        name = f"service {service.name}"
        if slots_are_kept:
            self.journal.warning(
                f"{name}: restored its count of {count}, but Swarm has not deleted its removed tasks within "
                f"{DELETION_LIMIT_SECONDS:.0f} s, so their slots may stay empty. "
                f"`docker service ps {service.name}` lists them"
            )
        elif reduction.own:
            self.journal.info(f"{name}: recreated its pending tasks, which Swarm no longer scheduled")
        elif count != service.replicas:
            message = (
                f"{service.replicas} -> {counted(count or 0, 'replica')}: an "
                "interrupted update had left it scaled in"
            )
            self.journal.info(f"{name}: {message}")
            self.journal.event(EventKind.SCALING, "scale", name, "update-interrupted", message)
