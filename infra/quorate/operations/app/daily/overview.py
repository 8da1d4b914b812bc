"""List an application's services with their states."""

from __future__ import annotations

import time
from collections.abc import Sequence

from quorate.operations.app.application import Application
from quorate.operations.app.daily.services import select_services
from quorate.operations.cluster.service_overview import ServiceRow, read_rows
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.stacks import LABEL_STACK


def application_overview(
    engine: StackEngine, application: Application, names: Sequence[str]
) -> list[ServiceRow]:
    """Return the rows of the named services, or of all. Raises like `select_services`."""
    own = {"label": [f"{LABEL_STACK}={application.stack}"]}
    with engine.snapshot(listing("services"), listing("tasks", **own)):
        selected = select_services(application, engine.services(), names)
        selectors = [service.id for service in selected] if names else [application.stack]
        rows = read_rows(engine, selectors, time.time(), own)
    return [row for row in rows if row.stack == application.stack]
