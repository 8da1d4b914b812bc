"""Writes the node list that `quorate cluster nodes` shows, from what the leader has already read."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace

from quorate._version import __version__
from quorate.agent.journal import Journal
from quorate.agent.steward.apply import Leadership
from quorate.agent.steward.failures import describe_error
from quorate.contract.labels import LABEL_POOL, LABEL_SLOT, LABEL_ZONE
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList, NodeLoad
from quorate.contract.reports import REPORT_SECONDS
from quorate.swarm.state.service_state import ServiceState
from quorate.swarm.state.snapshot import Node, Snapshot

_MIN_SECONDS = 1.0  # minimum interval between two writes
_REFRESH_SECONDS = REPORT_SECONDS / 2
_BYTES_PER_SECOND = 5000  # DynamoDB bills writes by size, so a longer list is written less often
_MAX_CHARACTERS = 64  # of a string that a node reports about itself


@dataclass
class NodeListWriter:
    """Writes the list when it changes, and refreshes it along with the report. A failure is only logged."""

    leadership: Leadership
    journal: Journal
    clock: Callable[[], float] = time.monotonic
    _last: tuple[ListedNode, ...] | None = None
    _tried_at: float = -math.inf
    _interval: float = _MIN_SECONDS

    def write(self, snapshot: Snapshot, loads: Mapping[str, NodeLoad], *, proved: bool) -> float:
        """Write the list if it is due, and return the number of seconds until a postponed change is.

        `proved` means that leadership has just been proved for the report.
        """
        age = self.clock() - self._tried_at
        try:
            nodes = list_nodes(snapshot, loads)
            needs_refresh = proved and age >= _REFRESH_SECONDS
            if nodes == self._last and not needs_refresh:
                return math.inf
            if age < self._interval:
                return self._interval - age
            if not proved:
                self.leadership.prove(snapshot.node_id)
            document = NodeList(snapshot.utc, nodes).to_document()
            self.leadership.table.write_fenced(NODE_LIST_ITEM, document, self.leadership.epoch or 0)
        except Exception as error:  # noqa: BLE001 - no rule depends on this write
            message = f"cannot write the node list: {describe_error(error)}"
            self.journal.warning(f"{message}. If access is denied, run `pulumi up`", once="node list")
            self._last = None
            self._interval = min(2 * self._interval, REPORT_SECONDS)
        else:
            self.journal.forget("node list")
            self._last = nodes
            self._interval = max(_MIN_SECONDS, len(document) / _BYTES_PER_SECOND)
        self._tried_at = self.clock()
        return math.inf


def list_nodes(snapshot: Snapshot, loads: Mapping[str, NodeLoad]) -> tuple[ListedNode, ...]:
    """Return the nodes with the managers first, because a list that is too long loses its end."""
    agents = {**snapshot.inventories.agents, snapshot.instance_id: __version__}
    listed = []
    for node in sorted(snapshot.nodes, key=lambda node: (not node.member, node.id)):
        instance = node.instance or ""
        listed.append(
            ListedNode(
                id=node.id,
                hostname=node.hostname[:_MAX_CHARACTERS],
                instance=instance,
                address=node.address,
                zone=node.labels.get(LABEL_ZONE, ""),
                slot=node.labels.get(LABEL_SLOT, ""),
                pool=node.labels.get(LABEL_POOL, ""),
                state=node.state,
                availability=node.availability,
                manager=_manager_status(node),
                engine=node.engine[:_MAX_CHARACTERS],
                agent=agents.get(instance),
                load=loads.get(node.id),
                disk_percent=snapshot.inventories.disks.get(instance),
            )
        )
    return tuple(listed)


def with_job_tasks(loads: Mapping[str, NodeLoad], states: Iterable[ServiceState]) -> dict[str, NodeLoad]:
    """Add the running tasks of jobs, which `Demand` omits because their desired state is `complete`."""
    totals = dict(loads)
    tasks = (slot.task for state in states for slot in state.slots)
    for task in tasks:
        if task.wanted != "complete" or task.state != "running":
            continue
        if load := totals.get(task.node):
            reserved = (task.template.get("Resources") or {}).get("Reservations") or {}
            totals[task.node] = replace(
                load,
                tasks=load.tasks + 1,
                reserved_cpus=load.reserved_cpus + reserved.get("NanoCPUs", 0),
                reserved_memory=load.reserved_memory + reserved.get("MemoryBytes", 0),
            )
    return totals


def _manager_status(node: Node) -> str:
    if node.leader:
        return "leader"
    if node.reachability is None:
        # The node is not in Raft.
        return "promoting" if node.member else ""
    return "reachable" if node.reachable else "unreachable"
