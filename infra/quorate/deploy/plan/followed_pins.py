"""Run each job and migration on the home of the pinned service whose local data it mounts.

On any other node, Docker would create an empty volume, and the work would succeed without the data.
"""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.stack_specs import mounts_of
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.local_data import named_mounts
from quorate.swarm.state.followed_pins import followed_pin, with_followed_pin
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.reruns import finished_slots
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import VolumePlace, volume_place


@dataclass
class FollowedPins:
    """The pinned service and its instance, by the name of each service that follows one."""

    homes: dict[str, tuple[str, str]] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)

    def constrain(self, specs: Mapping[str, Raw]) -> dict[str, Raw]:
        constrained = {}
        for name, spec in specs.items():
            owner, instance = self.homes.get(name, ("", ""))
            constrained[name] = with_followed_pin(spec, owner, instance)
        return constrained


def plan_followed_pins(
    engine: StackEngine,
    *,
    specs: Mapping[str, Raw],
    migrations: Collection[str],
    before: StackState,
    networks: Mapping[str, Raw],
    rollback: bool,
) -> FollowedPins:
    """Choose the home that each job and migration follows. `specs` already have their own pins."""
    result = FollowedPins()
    services = [SwarmService(name, version=0, spec=spec) for name, spec in sorted(specs.items())]
    work = [
        service
        for service in services
        if runs_to_completion(service, migrations) and local_sources(service.spec) and not service.is_global
    ]
    if not work:
        return result
    others = [service for service in engine.services() if service.name not in specs]
    for service in work:
        if live := before.service(service.name):
            owner, instance = followed_pin(live.spec)
            follows_pin = bool(owner or instance)
            if not _will_run(service, live, before, networks, rollback=rollback):
                # A change of its placement could run it again.
                if follows_pin:
                    result.homes[service.name] = owner, instance
                continue
            may_serve = not (service.is_job or service.name in migrations or follows_pin)
            if may_serve and any(task.state == "running" for task in before.tasks_of(live)):
                continue  # It may be a server with its own data.
        # Services that keep running own the data, and those of this stack have the most recent pins.
        lasting = [other for other in services if other not in work]
        homes = _homes(service, lasting) or _homes(service, others) or _homes(service, work)
        if own_pin := pin_of(service.spec):
            homes.setdefault(own_pin.value, service.name)
        if len(homes) > 1:
            places = " and ".join(f"{owner} on {instance}" for instance, owner in homes.items())
            cause = f"{service.name} needs the local data of {places}, but a task runs on one node"
            remedy = f"Move them to one node with {suggest('cluster pin')}, after copying the data"
            result.findings.append(Finding("pin-split", service.name, cause, remedy))
        elif homes and not own_pin:
            instance, owner = homes.popitem()
            result.homes[service.name] = owner, instance
    return result


def runs_to_completion(service: SwarmService, migrations: Collection[str]) -> bool:
    return service.is_job or service.name in migrations or service.restart_condition == "none"


def local_sources(spec: Raw) -> set[str]:
    """Return the local volumes and host paths that a service mounts, also if it only reads them."""
    return {
        posixpath.normpath(mount["Source"])
        for mount in mounts_of(spec)
        if mount.get("Source") and (mount["Type"] == "bind" or volume_place(mount) is VolumePlace.NODE)
    }


def shareable_sources(spec: Raw) -> set[str]:
    """Leave out the templates that give each service its own volume."""
    return {source for source in local_sources(spec) if ".Service." not in source}


def _homes(service: SwarmService, owners: Sequence[SwarmService]) -> dict[str, str]:
    """Return the name of a pinned service for each instance that has data which `service` mounts."""
    sources = shareable_sources(service.spec)
    homes = {}
    for owner in owners:
        pin = pin_of(owner.spec)
        if pin and sources.intersection(named_mounts(owner)):
            homes[pin.value] = owner.name
    return homes


def _will_run(
    service: SwarmService,
    live: SwarmService,
    before: StackState,
    networks: Mapping[str, Raw],
    *,
    rollback: bool,
) -> bool:
    if schedule_of(service) or (service.is_job and not rollback):
        return True
    if not finished_slots(live, before.tasks_of(live)):
        return True
    return replaces_tasks(service.spec, live.spec, networks)
