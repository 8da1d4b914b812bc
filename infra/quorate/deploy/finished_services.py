"""Find the services of a stack that have run once and must not run again."""

from __future__ import annotations

from quorate.contract.labels import LABEL_PORT
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.service_state import Phase, is_periodic, service_state
from quorate.swarm.state.stacks import StackState


def finished_services(state: StackState) -> frozenset[str]:
    """Name the services, other than migrations, that have run to completion and stay stopped."""
    finished = set()
    for service in state.services:
        if is_migration(service) or is_periodic(service) or LABEL_PORT in service.labels:
            continue
        if is_done(service) or service_state(service, state.tasks).phase is Phase.FINISHED:
            finished.add(service.name)
    return frozenset(finished)
