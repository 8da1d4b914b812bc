"""Store the homes that `home_rules.py` decides, and keep each service's pin in line with its home.

The keeper also runs between reconciliation passes, because `docker stack deploy` removes a pin and can start
the task elsewhere at once. It makes no calls unless the plan sets `pin_volumes`. Every write goes through
Raft with the version that was read.
"""

from __future__ import annotations

import math
import time
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from quorate.agent.journal import Journal
from quorate.agent.steward import apply
from quorate.agent.steward.failures import describe_error
from quorate.agent.steward.pins.home_rules import is_available, is_gone, next_home
from quorate.agent.steward.pins.warnings import stopped_services
from quorate.agent.steward.pins.write_rules import may_run_again, reason_to_wait, rollback_undoes_pin
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.labels import LABEL_INSTANCE, LABEL_PIN
from quorate.contract.reports import ReportedWarning
from quorate.contract.requests import PIN, UNPIN
from quorate.errors import Unknown
from quorate.swarm.docker.home_store import HomeStore
from quorate.swarm.docker.local_socket import ServiceEvents
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.local_data import unpinned, why_not_pinnable
from quorate.swarm.state.homes import Home, PinState
from quorate.swarm.state.pins import Pin, has_pin, pin_of, with_pin, with_respelled_pin
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Snapshot
from quorate.swarm.state.volumes import local_mounts

QUIET_SECONDS = 30.0  # fallback poll interval, in case an event is lost
BUSY_SECONDS = 0.3  # poll interval just after a change, while a pin is missing; Swarm emits no task events
WAIT_SECONDS = 5.0  # the same once the change is older than URGENT_SECONDS
URGENT_SECONDS = 30.0
OBSOLETE_SECONDS = 120.0  # several inventory polls
STUCK_SECONDS = 5.0  # how long a task may stay pending after its node has returned


@dataclass
class PinKeeper:
    """Maintains homes and pins for one leader. `warnings` is for `status`."""

    engine: StackEngine
    events: ServiceEvents
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    warnings: list[ReportedWarning] = field(default_factory=list)
    _state: PinState | None = None
    _seen: object = None
    _changed_at: float = -math.inf
    _poll_at: float = math.inf
    _unsettled: bool = False
    _obsolete: dict[str, float] = field(default_factory=dict)
    _waiting: dict[str, float] = field(default_factory=dict)
    """By the ID of a pending task, since when its node has been available again."""

    def __post_init__(self) -> None:
        self._store = HomeStore(self.engine, LABEL_INSTANCE)

    @property
    def next_step(self) -> float:
        """The number of seconds until the next poll is due."""
        return self._poll_at - self.clock()

    def attach(self, snapshot: Snapshot) -> Snapshot:
        """Return the snapshot with the homes of the last poll. Does no I/O."""
        return replace(snapshot, pins=self._state)

    def step(self, snapshot: Snapshot) -> None:
        """Poll and write if anything relevant has changed or a timer has expired. Raises as `Engine` does."""
        if snapshot.plan is None or snapshot.groups is None:
            self._poll_at = max(self._poll_at, self.clock() + WAIT_SECONDS)
            return
        if not snapshot.plan.pin_volumes:
            self._forget_homes()
            return
        now = self.clock()
        seen = _triggers(snapshot)
        if self.events.wait(0.0) or seen != self._seen:
            self._changed_at = now
        elif now < self._poll_at:
            return
        self._seen = seen
        self._poll_at = now + WAIT_SECONDS
        self._unsettled = False
        self._reconcile(ClusterView(snapshot, snapshot.plan, snapshot.groups))
        request = snapshot.requests.open if snapshot.requests else None
        if request and request.kind in {PIN, UNPIN}:
            self._poll_at = now + BUSY_SECONDS
        elif not self._unsettled:
            self._poll_at = now + QUIET_SECONDS
        elif now - self._changed_at < URGENT_SECONDS:
            self._poll_at = now + BUSY_SECONDS

    def _forget_homes(self) -> None:
        """Delete the homes when the key is turned off: they would be stale if it were turned on again."""
        self._seen = None
        self._poll_at = math.inf
        self.warnings = []
        if self._state is not None:
            for service in self._store.load():
                apply.update_home(self._store, service, None)
            self._state = None

    def _reconcile(self, view: ClusterView) -> None:
        homes = self._store.load()
        services = {
            service.name: service
            for service in self.engine.services()
            if service.name in homes or LABEL_PIN in service.labels or local_mounts(service.spec)
        }
        # Only a service with at most one replica is ever pinned, but one that was scaled out loses its pin.
        ids = [
            service.id
            for service in services.values()
            if service.replicas in {0, 1} or LABEL_PIN in service.labels
        ]
        listed: dict[str, list[ServiceTask]] = defaultdict(list)
        if ids:
            for task in self.engine.tasks(services=ids):
                listed[task.service].append(task)
        tasks = {name: tuple(listed[service.id]) for name, service in services.items()}
        all_tasks = (task for service_tasks in tasks.values() for task in service_tasks)
        pending = {task.id for task in all_tasks if task.stays and not task.node}
        self._waiting = {task: at for task, at in self._waiting.items() if task in pending}
        self._state = PinState(homes, services, tasks)
        self.warnings = [
            ReportedWarning("pin-missing", name, f"config {name} is not a valid home: remove it")
            for name in self._store.invalid
        ]
        self.warnings += stopped_services(view, self._state)
        # Tasks stop and start without an event, and the warnings depend on them.
        self._unsettled = any(
            not is_available(view, home.place) for home in homes.values() if home.service in services
        )
        for name in sorted({*homes, *services}):
            try:
                self._reconcile_service(view, homes, name, services.get(name), tasks.get(name, ()))
            except Unknown:
                raise
            except Exception as error:  # noqa: BLE001 - usually a version conflict; skips only this service
                self._postpone(name, describe_error(error))

    def _reconcile_service(
        self,
        view: ClusterView,
        homes: dict[str, Home],
        name: str,
        live: SwarmService | None,
        tasks: Sequence[ServiceTask],
    ) -> None:
        service = None
        live_pin = None
        if live:
            (service,) = unpinned([live], view.plan, view.snapshot.nodes)
            live_pin = pin_of(live.spec)
        before = homes.get(name)
        home = next_home(view, before, service, tasks, live_pin)
        if home is not None:
            self._obsolete.pop(name, None)
        if home is None and before is not None:
            # The inventory that lists none of its mounts may be older than they are.
            since = self._obsolete.setdefault(name, self.clock())
            if is_gone(view, before.place) or self.clock() - since >= OBSOLETE_SECONDS:
                apply.update_home(self._store, name, None)
                del homes[name], self._obsolete[name]
        elif home is not None and home != before:
            apply.update_home(self._store, name, home)
            homes[name] = home
            if home.released and not (before and before.released):
                self.journal.info(f"service {name}: released its pin to {home.place}")
        if live is None or service is None or may_run_again(live, tasks):
            return
        pinnable = not why_not_pinnable(service)
        pin = home.pin(LABEL_INSTANCE) if home and pinnable else None
        if pinnable and pin is None and live.replicas == 1:
            self._unsettled = True
        if not has_pin(live.spec, pin):
            self._write_pin(view, live, tasks, pin)
        elif rollback_undoes_pin(live) and not live.touched:
            # Writing the same spec again also makes it the one that Swarm rolls back to.
            apply.update_service(self.engine, live, live.spec)
        elif pin is not None:
            self._retry_pending(view, live, tasks, pin)

    def _write_pin(
        self, view: ClusterView, service: SwarmService, tasks: Sequence[ServiceTask], pin: Pin | None
    ) -> None:
        nodes = view.nodes_labelled.get(pin.value, ()) if pin else ()
        if reason := reason_to_wait(service, tasks, {node.id for node in nodes if not node.down}):
            self._postpone(service.name, reason)
            return
        apply.update_service(self.engine, service, with_pin(service.spec, pin))
        self._unsettled = True
        done = f"pinned to {pin.value}" if pin else "removed its pin"
        self.journal.info(f"service {service.name}: {done}", service=service.id)

    def _retry_pending(
        self, view: ClusterView, service: SwarmService, tasks: Sequence[ServiceTask], pin: Pin
    ) -> None:
        """Replace a task that stays pending although its node has returned.

        Swarm stops retrying a pending task after any update of its service (see `pending_tasks.py`), but
        replaces it when its constraints change, even if only in spelling.
        """
        pending = [task for task in tasks if task.stays and not task.node]
        for task in pending:
            if not is_available(view, pin.value):
                self._waiting[task.id] = math.inf  # The `min` below starts the timer once the node is back.
            elif task.id in self._waiting:
                self._unsettled = True
                since = min(self._waiting[task.id], self.clock())
                self._waiting[task.id] = since
                if self.clock() - since >= STUCK_SECONDS and not service.touched:
                    apply.update_service(self.engine, service, with_respelled_pin(service.spec, pin))
                    del self._waiting[task.id]

    def _postpone(self, service: str, reason: str) -> None:
        self._unsettled = True
        self.warnings.append(
            ReportedWarning("pin-missing", service, f"the pin of service {service} is not in place: {reason}")
        )


def _triggers(snapshot: Snapshot) -> object:
    """Return the parts of a snapshot whose change needs a new poll."""
    nodes = {(node.id, node.instance, node.state, node.availability) for node in snapshot.nodes}
    listed = {
        (instance.id, instance.lifecycle)
        for group in (snapshot.groups or {}).values()
        for instance in group.instances
    }
    known = snapshot.inventories
    requests = snapshot.requests
    request_state = None
    if requests:
        replacing = requests.progress.roll.current if requests.progress else None
        request_state = (requests.check, requests.open, replacing)
    return nodes, listed, request_state, known.restored, known.nodes
