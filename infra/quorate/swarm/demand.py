"""Everything that asks for room in a swarm at one moment: its tasks, and those that wait for a node."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from quorate.contract.pool_scaling import PoolHold
from quorate.contract.requests import Request
from quorate.placement import Occupancy
from quorate.swarm.occupancy import Raw, read_occupancy
from quorate.swarm.services import ALIVE, SwarmService, read_service


@dataclass(frozen=True)
class PendingTask:
    """A task for which Swarm's scheduler has found no node, since `since` in seconds since 1970.

    `error`: Swarm's words, which name only the first filter that refuses. `bound`: it is a global service's,
    and can run on one node alone.
    """

    id: str
    service: str
    since: float
    error: str = ""
    bound: bool = False


@dataclass(frozen=True)
class Demand:
    """The swarm as the scaling of pools needs it, and what else decides whether the leader may act.

    `leading_seconds`: for which this node has led. `holds`: by pool, also those whose time is over. `roll`:
    one that is under way or was interrupted. `launch_failures`: by pool, AWS's reason why an instance that is
    still missing was not launched.
    """

    occupancy: Occupancy
    services: tuple[SwarmService, ...] = ()
    pending: tuple[PendingTask, ...] = ()
    leading_seconds: float = 0.0
    holds: Mapping[str, PoolHold] = field(default_factory=dict)
    roll: Request | None = None
    launch_failures: Mapping[str, str] = field(default_factory=dict)
    running: Mapping[str, int] = field(default_factory=dict)
    """The number of running tasks by service ID."""
    desired: Mapping[str, int] = field(default_factory=dict)
    """The number of tasks that Swarm wants running or ready, by service ID."""


def read_demand(nodes: Iterable[Raw], services: Sequence[Raw], tasks: Sequence[Raw]) -> Demand:
    """Read the engine's lists; `tasks` are those that Swarm wants running, or ready to run."""
    alive = [task for task in tasks if task.get("Status", {}).get("State") in ALIVE]
    return Demand(
        _as_reserved(read_occupancy(nodes, services, alive), alive),
        tuple(map(read_service, services)),
        read_pending(tasks),
        running=Counter(task.get("ServiceID", "") for task in alive if task["Status"]["State"] == "running"),
        desired=Counter(task.get("ServiceID", "") for task in tasks),
    )


def read_pending(tasks: Iterable[Raw]) -> tuple[PendingTask, ...]:
    """Read the tasks that wait for the scheduler. One that is `new` waits for an address, not for room."""
    return tuple(
        PendingTask(
            id=task["ID"],
            service=task["ServiceID"],
            # Python reads six digits of a second, and Docker writes nine.
            since=datetime.fromisoformat(re.sub(r"(\.\d{6})\d+", r"\1", task["CreatedAt"])).timestamp(),
            error=task["Status"].get("Err", ""),
            bound=bool(task.get("NodeID")),
        )
        for task in tasks
        if task.get("Status", {}).get("State") == "pending"
        and task.get("DesiredState") == "running"
        and task.get("ServiceID")
    )


def _as_reserved(now: Occupancy, tasks: Iterable[Raw]) -> Occupancy:
    """Return the occupancy with each node's resources corrected by its tasks of former specs.

    Placement counts every task with its service's present reservations. During an update that changes them
    it would see room that Swarm does not see.
    """
    services = {service.id: service for service in now.services}
    cpus, memory = Counter[str](), Counter[str]()
    for task in tasks:
        if (service := services.get(task.get("ServiceID", ""))) and (node := task.get("NodeID")):
            reserved = ((task.get("Spec") or {}).get("Resources") or {}).get("Reservations") or {}
            cpus[node] += reserved.get("NanoCPUs", 0) - service.cpus
            memory[node] += reserved.get("MemoryBytes", 0) - service.memory
    nodes = (
        replace(node, cpus=node.cpus - cpus[node.id], memory=node.memory - memory[node.id])
        for node in now.nodes
    )
    return replace(now, nodes=tuple(nodes))
