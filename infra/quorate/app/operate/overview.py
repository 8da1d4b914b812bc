"""List an application's services with their states."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.app.application import Application
from quorate.app.database.identity import relayed_database
from quorate.app.operate.services import select_services
from quorate.app.variables.released import released_mask
from quorate.cluster.status.service_overview import ServiceRow, read_rows
from quorate.contract.hostnames import with_hostnames
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.paused_services import any_paused
from quorate.swarm.state.services import Raw, ServiceTask
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.stacks import LABEL_STACK


@dataclass(frozen=True)
class Overview:
    """An application's services, with their tasks and the cluster's nodes.

    `tasks` are by service name, and include finished ones.
    """

    rows: list[ServiceRow]
    tasks: Mapping[str, Sequence[ServiceTask]]
    nodes: Sequence[Node]
    databases: Mapping[str, str]
    """The database that each service relays, which is empty for most."""
    is_stopped: bool = False
    specs: Mapping[str, Raw] = field(default_factory=dict)

    @property
    def is_partly_stopped(self) -> bool:
        """Whether more than databases run in a stopped application, as after an interrupted stop or start."""
        if not self.is_stopped:
            return False
        from quorate.app.operate.pause_rules import is_database  # noqa: PLC0415 - it would slow every `ps`

        names = (name for name, spec in self.specs.items() if not is_database(spec))
        tasks = (task for name in names for task in self.tasks.get(name, ()))
        return any(task.state == "running" and task.stays for task in tasks)


def read_overview(engine: StackEngine, application: Application, names: Sequence[str]) -> Overview:
    own = {"label": [f"{LABEL_STACK}={application.stack}"]}
    with engine.snapshot(listing("services"), listing("tasks", **own), listing("nodes")):
        services = engine.services()
        selected = select_services(application, services, names)
        selectors = [service.id for service in selected] if names else [application.stack]
        rows = read_rows(engine, selectors, time.time(), own)
        specs = {service.name: service.spec for service in selected}
        mask = released_mask(specs)
        rows = [row for row in rows if row.stack == application.stack]
        nodes = engine.nodes()
        hostnames = {node.id: node.hostname for node in nodes}
        rows = [replace(row, cause=row.cause and with_hostnames(mask(row.cause), hostnames)) for row in rows]
        tasks = engine.task_history({row.id for row in rows}, among=own)
        by_name = {row.name: [task for task in tasks if task.service == row.id] for row in rows}
        databases = {service.name: relayed_database(service.spec) for service in selected}
        is_stopped = any_paused(select_services(application, services))
        return Overview(rows, by_name, nodes, databases, is_stopped, specs)
