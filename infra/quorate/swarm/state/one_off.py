"""The temporary services in which `quorate run` executes a command. This module performs no I/O.

Each is labelled as a job's run, so that deployments and alarms ignore it and drains wait for it.

1. The client creates it without tasks. Only the steward has the registry credentials, and starts it.
2. Its container idles. The client makes the node kill it when their connection closes, and marks it attached.
3. The client executes the command, and removes the service. Otherwise the steward removes it.
"""

from __future__ import annotations

from collections.abc import Sequence

from quorate.swarm.state.job_runs import REQUEST_SECONDS
from quorate.swarm.state.services import ServiceTask, SwarmService

ONE_OFF_PREFIX = "one-off:"
"""Precedes the original service in the place of a job's name. No service name has a colon."""
LABEL_ATTACHED = "quorate-attached"
LABEL_TRANSFER = "quorate-transfer"
"""Marks the tasks of `quorate data`, which keep running while it stops the application."""
START_SECONDS = 600.0
_ATTACH_SECONDS = 120.0
_ERROR_SECONDS = 30.0  # for the client to read why the task did not start


def one_off_of(service: SwarmService) -> str:
    """Return the name of the service that this one is a temporary copy of, or an empty string."""
    return service.run_of.removeprefix(ONE_OFF_PREFIX) if service.run_of.startswith(ONE_OFF_PREFIX) else ""


def is_abandoned(service: SwarmService, tasks: Sequence[ServiceTask], now: float) -> bool:
    """Return whether no client can still be using a one-off service, given its own tasks."""
    if LABEL_ATTACHED in service.labels:
        return not any(task.stays for task in tasks)
    if not service.replicas:
        return now - service.created > REQUEST_SECONDS
    return now - service.created > START_SECONDS + _ATTACH_SECONDS or any(
        now - task.changed > (_ATTACH_SECONDS if task.stays else _ERROR_SECONDS)
        for task in tasks
        if task.state == "running" or not task.stays
    )
