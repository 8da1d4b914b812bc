"""Schedules inventory polls in a background thread, so that a slow node cannot delay the leader."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field, replace
from threading import Lock, Thread

from quorate.agent.journal import Journal
from quorate.agent.steward.data.poll import Fetch, Target, fetch_inventories, poll
from quorate.agent.steward.failures import describe_error
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.inventory_store import InventoryStore
from quorate.swarm.docker.client import Engine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.inventories import Inventories, NodeInventory
from quorate.swarm.state.snapshot import Snapshot

POLL_SECONDS = 30.0  # interval for routine polls of all nodes and for retries of the store
FRESH_SECONDS = 10.0  # maximum age of an inventory that can justify a termination
NO_TARGET = Target()
_PROMPT_SECONDS = 0.25  # how long a pass waits for the inventories of a new check; healthy nodes take less


@dataclass(frozen=True)
class Polled:
    """One poll of an instance: when it finished, and the node state and requests with which it began."""

    at: float
    state: object
    requests: object


def in_thread(work: Callable[[], None]) -> None:
    Thread(target=work, name="inventory", daemon=True).start()


@dataclass
class InventoryCollector:
    """One leader's inventories. Only the background thread uses `engine` and `store`: do not share them."""

    engine: Engine
    store: InventoryStore
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    fetch: Fetch = fetch_inventories
    spawn: Callable[[Callable[[], None]], None] = in_thread
    _result: tuple[Inventories, Mapping[str, Polled]] = field(default_factory=lambda: (Inventories(), {}))
    """Replaced as a whole, so that the leader can read it without a lock."""
    _busy: Lock = field(default_factory=Lock)
    """Held from the start of a poll until its thread ends."""
    _waiting_since: float | None = None
    _next_poll: float = -math.inf
    _saved: Mapping[str, NodeInventory] | None = None
    _store_retry: float = -math.inf
    _store_problem: str = ""
    _awaited: object = None

    def attach(self, snapshot: Snapshot) -> Snapshot:
        """Return the snapshot with the inventories collected so far. Does no I/O."""
        known, polled = self._result
        targets = _targets(snapshot)
        requests = _request_ids(snapshot)
        # A requested result counts however long the last pass took, or a slow leader would never decide.
        requested_at = self.clock() if self._waiting_since is None else self._waiting_since
        oldest = requested_at - FRESH_SECONDS
        fresh = frozenset(
            instance
            for instance, poll_result in polled.items()
            if poll_result.at >= oldest
            and poll_result.state == targets.get(instance, NO_TARGET).state
            and poll_result.requests == requests
        )
        problems = dict(known.problems)
        if self._store_problem:
            problems["table"] = self._store_problem
        return replace(snapshot, inventories=replace(known, fresh=fresh, problems=problems))

    def refresh(self, snapshot: Snapshot, requested: Collection[str], epoch: int | None) -> Snapshot:
        """Poll the requested instances, and attach the result if it arrives promptly.

        This saves a check its second pass. It waits only once per request, however slow a node is.
        """
        if self._awaited == _request_ids(snapshot):
            return snapshot
        self._awaited = _request_ids(snapshot)
        deadline = Deadline(_PROMPT_SECONDS)
        self._await_poll(deadline)
        self.step(snapshot, requested, epoch)
        self._await_poll(deadline)
        return self.attach(snapshot)

    def _await_poll(self, deadline: Deadline) -> None:
        if self._busy.acquire(timeout=deadline.left):
            self._busy.release()

    def step(self, snapshot: Snapshot, requested: Collection[str], epoch: int | None) -> None:
        """Start polling the requested instances and those that are due. Never waits."""
        self._waiting_since = self.clock() if requested else None
        if self._busy.locked():
            return
        targets = _targets(snapshot)
        _, polled = self._result
        routine = self.clock() >= self._next_poll
        if routine:
            self._next_poll = self.clock() + POLL_SECONDS
        due = {instance: targets.get(instance, NO_TARGET) for instance in requested}
        for instance, target in targets.items():
            if routine or instance not in polled or polled[instance].state != target.state:
                due[instance] = target
        if not due:
            return
        self._busy.acquire()
        try:
            self.spawn(lambda: self._run(snapshot, due, epoch))
        except RuntimeError as error:
            self._busy.release()
            self.journal.warning(f"cannot start the inventory poll: {error}", once="inventory")

    def _run(self, snapshot: Snapshot, due: Mapping[str, Target], epoch: int | None) -> None:
        known, polled = self._result
        try:
            try:
                known = poll(self._restore(known), due, self.engine, self.fetch)
            except Exception as error:  # noqa: BLE001 - the termination check must get a result, even if it is "unknown"
                problem = f"the inventory poll failed: {describe_error(error)}"
                errors = {**known.errors, **dict.fromkeys(due, problem)}
                known = replace(known, errors=errors, replicas={}, problems={"poll": problem})
            now = self.clock()
            requests = _request_ids(snapshot)
            results = {key: Polled(now, target.state, requests) for key, target in due.items()}
            polled = {**polled, **results}
            gone = _gone(snapshot, {*known.nodes, *polled} - due.keys())
            known = replace(
                known,
                nodes={key: inventory for key, inventory in known.nodes.items() if key not in gone},
                errors={key: error for key, error in known.errors.items() if key not in gone},
                agents={key: agent for key, agent in known.agents.items() if key not in gone},
                oom_kills={key: kills for key, kills in known.oom_kills.items() if key not in gone},
                disks={key: percent for key, percent in known.disks.items() if key not in gone},
            )
            self._result = known, {key: poll_result for key, poll_result in polled.items() if key not in gone}
            self._save(known, epoch)
        finally:
            self._busy.release()

    def _restore(self, known: Inventories) -> Inventories:
        if known.restored or self.clock() < self._store_retry:
            return known
        try:
            self._saved = self.store.load()
            self._store_problem = ""
        except (Unknown, Failed) as error:
            self._store_failed("read", error)
            return known
        reported = {
            instance: inventory for instance, inventory in known.nodes.items() if not inventory.from_specs
        }
        return replace(known, nodes={**known.nodes, **self._saved, **reported}, restored=True)

    def _save(self, known: Inventories, epoch: int | None) -> None:
        # A write before the first read would erase what earlier leaders knew.
        if not known.restored or epoch is None or self.clock() < self._store_retry:
            return
        try:
            if known.nodes != self._saved:
                self.store.save(known.nodes, epoch)
            self._saved = known.nodes
            self._store_problem = ""
        except (Unknown, Failed) as error:
            self._saved = None
            self._store_failed("write", error)

    def _store_failed(self, action: str, error: Exception) -> None:
        self._store_retry = self.clock() + POLL_SECONDS
        self._store_problem = (
            f"cannot {action} the stored volume inventories: {error}. If access is denied, run `pulumi up`"
        )
        self.journal.warning(self._store_problem, once="inventory")


def _targets(snapshot: Snapshot) -> dict[str, Target]:
    """Return the instances that are in service, wait to be released, or have a labelled node."""
    addresses = {
        instance.id: instance.address or "" for zone in snapshot.zones.values() for instance in zone.values()
    }
    listed = (instance for group in (snapshot.groups or {}).values() for instance in group.instances)
    targets = {}
    for member in listed:
        address = addresses.get(member.id, "")
        awaits_release = member.ending or member.retained
        if member.in_service or (awaits_release and address):
            targets[member.id] = Target(address)
    for node in snapshot.nodes:
        if instance := node.instance:
            nodes = (*targets.get(instance, NO_TARGET).nodes, node)
            targets[instance] = Target(addresses.get(instance, node.address), nodes)
    return targets


def _gone(snapshot: Snapshot, instances: set[str]) -> set[str]:
    """Return the given instances that are no longer listed by any group or by the swarm."""
    if snapshot.groups is None:
        return set()
    listed = {instance.id for group in snapshot.groups.values() for instance in group.instances}
    return instances - listed - {node.instance for node in snapshot.nodes}


def _request_ids(snapshot: Snapshot) -> object:
    """Identify the operator's latest requests: each is decided on inventories taken after it was made."""
    requests = snapshot.requests
    if requests is None:
        return None
    request_id = requests.request.id if requests.request else None
    return requests.last_check, request_id
