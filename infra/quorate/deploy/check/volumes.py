"""Find the mounts that would be empty, left behind, or rejected by every node."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from difflib import get_close_matches
from pathlib import PurePosixPath

from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.volume_options import DRIVER
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.plan.durable_checks import KnownData
from quorate.deploy.plan.followed_pins import local_sources, runs_to_completion, shareable_sources
from quorate.deploy.plan.preview import NewVolume
from quorate.deploy.stack_specs import driver_of, mounts_of
from quorate.placement.filters import suits
from quorate.swarm.rules.local_data import named_mounts
from quorate.swarm.state import services as swarm
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.one_off import one_off_of
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.volume_marks import MountClass, classify_mount
from quorate.swarm.state.volumes import VolumePlace, local_mount, volume_place


def new_volumes(context: Context) -> Iterator[NewVolume]:
    """List the local and durable volumes that the deployment will create empty."""
    before = context.plan.before
    facts = context.facts
    live = [*before.services, *map(swarm.read_service, context.live.values())]
    known = KnownData(facts.registry, facts.inventories, live, before.tasks)
    running = [service for service in live if service.replicas != 0]
    seen = {name for service in running for name in known.other_names(service)}
    if facts.registry is None:
        seen |= {name for service in live for name in known.durable_names(service)}
    inventories = facts.inventories or {}
    any_partial = any(inventory.from_specs or inventory.truncated for inventory in inventories.values())
    complete = bool(inventories) and not any_partial
    ids = {service.name: service.id for service in before.services}
    for planned in context.services:
        if planned.replicas == 0:
            continue
        service = replace(planned, id=ids.get(planned.name, planned.name))
        for name in known.durable_names(service):
            if name not in seen and not (facts.registry and facts.registry.active(name)):
                seen.add(name)
                yield NewVolume(name, service.name, durable=True, certain=facts.registry is not None)
        for name, mount in known.other_names(service).items():
            is_local = mount.source in local_sources(service.spec)
            if name not in seen and is_local and not known.local_holders(name):
                seen.add(name)
                is_template = "{{" in name
                yield NewVolume(name, service.name, durable=False, certain=complete and not is_template)


def check_replaced_mounts(context: Context) -> Iterator[Finding]:
    """Report a service that stops using the mount that has its data."""
    in_use = {mount.get("Source") for service in context.services for mount in mounts_of(service.spec)}
    for service in context.services:
        if service.name not in context.plan.current:
            continue
        if LABEL_DATABASE in service.labels:
            continue  # A switch to RDS needs its own consent.
        name = service.name
        live = context.plan.current[service.name]
        if is_held(live) and context.is_application:
            continue  # Its mounts may be those of an outdated backup. The data record decides.
        sources = {PurePosixPath(mount["Target"]): mount.get("Source") for mount in mounts_of(service.spec)}
        volumes = {mount.get("Source") for mount in mounts_of(service.spec) if volume_place(mount)}
        for mount in mounts_of(live):
            old = mount.get("Source")
            target = mount["Target"]
            if old in sources.values() or not _holds_data(mount, live):
                continue
            remedy = "The data stays where it is. To keep using it, restore the mount"
            if mount["Type"] == "volume":
                remedy += f", or give the new volume `name: {old}`"
            if new := sources.get(PurePosixPath(target)):
                if context.is_application and volume_place(mount) and new in volumes:
                    continue  # The stack's data record reports it.
                cause = f"{name} will mount {new} at {target} instead of {old}, which has its data"
                yield Finding("volume-replaced", name, cause, remedy)
            elif old not in in_use:
                cause = f"{name} will no longer mount {old}, which has its data from {target}"
                yield Finding("volume-replaced", name, cause, remedy)


def check_split_volumes(context: Context) -> Iterator[Finding]:
    """Report services that share local data with a job or a pinned service, but can run on other nodes."""
    users: dict[str, list[SwarmService]] = defaultdict(list)
    for service in context.services:
        if service.replicas != 0 and context.plan.migrations.get(service.name) != "skip":
            for source in sorted(shareable_sources(service.spec)):
                users[source].append(service)
    for source, services in users.items():
        has_job = any(runs_to_completion(service, context.plan.migrations) for service in services)
        has_pin = any(pin_of(service.spec) for service in services)
        if len(services) < 2 or not (has_job or has_pin):
            continue
        if not any(source in named_mounts(service) for service in services):
            continue
        demands = [read_service({"ID": service.name, "Spec": service.spec}) for service in services]
        eligible = [node for node in context.now.nodes if any(suits(node, demand) for demand in demands)]
        if len(eligible) > 1:
            names = " and ".join(service.name for service in services)
            cause = f"{names} mount {source}, but can run on different nodes, each of which has its own copy"
            remedy = (
                "Constrain them to one node, or use shared storage. With `pinVolumes`, jobs follow the data"
            )
            yield Finding("volume-split", services[0].name, cause, remedy)


def check_one_off_volumes(context: Context) -> Iterator[Finding]:
    """Refuse to start a service on data that a one-off task has open."""
    live = map(swarm.read_service, context.live.values())
    one_offs = [service for service in live if one_off_of(service)]
    held = {source: one_off.name for one_off in one_offs for source in exclusive_volumes(one_off.spec)}
    for service in context.services:
        if service.replicas != 0 and context.plan.migrations.get(service.name) != "skip":
            for source in sorted(held.keys() & exclusive_volumes(service.spec)):
                cause = f"{service.name} needs {source}, which the one-off task {held[source]} is using"
                yield Finding("volume-busy", service.name, cause, "Wait until its command has ended")


def exclusive_volumes(spec: Raw) -> set[str]:
    """Return a service's durable volumes, and the local data that it can write to."""
    return {mount["Source"] for mount in mounts_of(spec) if mount.get("Source") and _is_exclusive(mount)}


def _is_exclusive(mount: Raw) -> bool:
    if volume_place(mount) is VolumePlace.ATTACHED:
        return True
    return bool(local_mount(mount, service="")) and not mount.get("ReadOnly")


def check_unusable_mounts(context: Context) -> Iterator[Finding]:
    """Refuse a mount that every node would reject. One that a running task has is known to work."""
    tasks = [task for task in context.plan.before.tasks if task.state == "running"]
    working = {mount.get("Source") for task in tasks for mount in mounts_of({"TaskTemplate": task.template})}
    for service in context.services:
        if service.replicas == 0:
            continue
        for mount in mounts_of(service.spec):
            refusal = _target_refusal(mount)
            if refusal is None and mount["Type"] == "volume":
                refusal = _driver_refusal(mount, context, exists=mount.get("Source") in working)
            if refusal:
                reason, remedy = refusal
                name = mount.get("Source") or mount["Target"]
                cause = f"no node can mount {name:.200} for {service.name}: {reason}"
                yield Finding("unusable-mount", service.name, cause, remedy)


def _holds_data(mount: Raw, spec: Raw) -> bool:
    kind = classify_mount(mount, spec)
    stores = volume_place(mount) is not None or kind is not MountClass.NOT_DATA
    is_written = bool(mount.get("Source")) and not mount.get("ReadOnly")
    return is_written and stores and kind is not MountClass.DISPOSABLE


def _target_refusal(mount: Raw) -> tuple[str, str] | None:
    target = PurePosixPath(mount["Target"])
    if target.is_absolute() and target.name:  # The root directory has no name.
        return None
    return f"its target is {mount['Target']!r:.200}", "Use an absolute path other than /"


def _driver_refusal(mount: Raw, context: Context, *, exists: bool) -> tuple[str, str] | None:
    driver, options = driver_of(mount)
    if driver == "local":
        # Docker ignores the options of a volume that exists.
        return None if exists else _local_refusal(options)
    installed = context.answers.volume_drivers
    if driver == DRIVER or driver in installed or f"{driver}:latest" in installed:
        return None
    if similar := get_close_matches(driver[:80], [DRIVER, "local", *installed], n=1, cutoff=0.8):
        remedy = f"Set `driver: {similar[0]}`"
    else:
        remedy = f"Install it, or use a durable volume (`driver: {DRIVER}`)"
    return f"the volume driver {driver!r:.80} is not installed", remedy


def _local_refusal(options: Mapping[str, str]) -> tuple[str, str] | None:
    """Apply `validateOpts` of Moby's volume/local package. `size` needs quotas, which nodes lack."""
    if unknown := sorted(options.keys() - {"type", "o", "device"}):
        remedy = f"For a durable volume, add `driver: {DRIVER}`. Otherwise, remove the option"
        return f"the local driver does not support the option {unknown[0]!r:.40}", remedy
    missing = sorted({"type", "device"} - options.keys())
    if options and missing:
        remedy = "Set both `type` and `device` in `driver_opts`"
        return f"the local driver needs the option {missing[0]}", remedy
    return None
