"""Identify the tasks that the routers avoid, which they know only by address."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from quorate.app.operate.overview import Overview
from quorate.contract.labels import LABEL_ZONE


@dataclass(frozen=True)
class AvoidedTask:
    """A running task, and the number of `routers` that avoid it. `service` is the name in the swarm."""

    service: str
    id: str
    slot: int
    node: str
    zone: str
    reasons: list[str]
    routers: int


def avoided_tasks(overview: Overview, routers: Sequence[Mapping[tuple[str, str], str]]) -> list[AvoidedTask]:
    hostnames = {node.id: node.hostname for node in overview.nodes}
    zones = {node.id: node.labels.get(LABEL_ZONE, "") for node in overview.nodes}
    avoided = []
    for service, tasks in overview.tasks.items():
        for task in tasks:
            keys = [(service, address) for address in task.addresses]
            reasons = [router[key] for router in routers for key in keys if key in router]
            if reasons and task.state == "running" and task.stays:
                place = hostnames.get(task.node, task.node), zones.get(task.node, "")
                avoided.append(
                    AvoidedTask(service, task.id, task.slot, *place, sorted(set(reasons)), len(reasons))
                )
    return avoided
