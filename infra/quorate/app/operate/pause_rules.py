"""Decide which services `quorate stop` stops, and what it must wait for. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from quorate.app.database.identity import identities
from quorate.contract.labels import LABEL_PORT, LABEL_STOPPED
from quorate.deploy.check.volumes import exclusive_volumes
from quorate.suggestions import command_line
from quorate.swarm.data.servers import Program
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.job_runs import is_unfinished, schedule_of
from quorate.swarm.state.one_off import LABEL_TRANSFER, one_off_of
from quorate.swarm.state.paused_services import is_paused, paused_spec
from quorate.swarm.state.reduced_count import unreduced_spec
from quorate.swarm.state.reruns import finished_slots
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.start_first import restored_spec


def is_database(spec: Raw) -> bool:
    """Return whether a service keeps running while its application is stopped."""
    return bool(identities({spec["Name"]: spec}) or Program.of_spec(spec).official_server)


def pausable_services(state: StackState, migrations: Collection[str]) -> list[SwarmService]:
    """Return the services that are stopped, or are to be. A start would run any finished one again."""
    return [service for service in state.services if _is_pausable(service, state, migrations)]


def spec_to_stop(service: SwarmService) -> Raw:
    """Return the paused spec, without the temporary changes of a drain or a rebalance."""
    return paused_spec(restored_spec(service) if service.touched else unreduced_spec(service))


def stop_obstacle(state: StackState, runs: Sequence[SwarmService], migrations: Collection[str]) -> str:
    """Describe work that a start could not resume, or return an empty string."""
    for run in filter(_is_users_task, runs):
        return _ending(run)
    pausable = pausable_services(state, migrations)
    for service in state.services:
        if service in pausable:
            if LABEL_STOPPED in service.labels:  # The steward would start it afterwards.
                return f"the operation on the volume of {service.name} to finish"
        elif not is_database(service.spec) and any(map(is_unfinished, state.tasks_of(service))):
            return f"{service.name} to finish"
    return ""


def start_obstacle(state: StackState, runs: Sequence[SwarmService]) -> str:
    """Describe a one-off task that has a stopped service's volume open, or return an empty string."""
    paused = (service.spec for service in state.services if is_paused(service.spec))
    needed = {volume for spec in paused for volume in exclusive_volumes(spec)}
    for run in filter(_is_users_task, runs):
        if needed & exclusive_volumes(run.spec):
            return _ending(run)
    return ""


def _is_pausable(service: SwarmService, state: StackState, migrations: Collection[str]) -> bool:
    if is_paused(service.spec) or schedule_of(service):
        return True
    if service.is_job or service.name in migrations or is_done(service) or is_database(service.spec):
        return False
    if LABEL_PORT in service.labels or any(map(is_unfinished, state.tasks_of(service))):
        return True
    return not finished_slots(service, state.tasks)


def _is_users_task(run: SwarmService) -> bool:
    return bool(one_off_of(run)) and LABEL_TRANSFER not in run.labels


def _ending(run: SwarmService) -> str:
    abort = command_line("cluster docker -- service rm", run.name)
    return f"a one-off task of {one_off_of(run)} to end (to abort it: `{abort}`)"
