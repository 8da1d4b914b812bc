"""Find the uses of durable volumes that cannot work, or that would hide existing data."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from quorate.contract.durable_volumes import VolumeRegistry
from quorate.contract.inventory import MountKind
from quorate.contract.volume_options import DRIVER, VOLUME_NAME, parse_options
from quorate.deploy.findings import Finding
from quorate.scaling.scale_labels import scale_labels
from quorate.suggestions import command_line, suggest
from quorate.swarm.state.durable_mounts import DurableMount, durable_mounts, other_volume_mounts, volume_names
from quorate.swarm.state.inventories import NodeInventory
from quorate.swarm.state.job_runs import task_count
from quorate.swarm.state.pins import starts_first
from quorate.swarm.state.services import ServiceTask, SwarmService


def spec_problems(service: SwarmService) -> Iterator[Finding]:
    """Check what depends only on the spec of a service that has durable volumes."""
    name = service.name
    mounts = durable_mounts(service.template)
    for mount in mounts:
        if not VOLUME_NAME.fullmatch(mount.volume_name(name, slot=1)):
            message = (
                f"{name} has an invalid durable volume name {mount.source!r:.80}: expected 2 to 255 letters, "
                "digits, -, _ and ., and no templates but {{.Task.Slot}} and {{.Service.Name}}"
            )
            yield Finding("volume-name", name, message)
        try:
            parse_options(mount.options)
        except ValueError as error:
            yield Finding("volume-options", name, f"volume {mount.source:.80} of {name}: {error}")
    shared = next((mount.source for mount in mounts if not mount.per_slot), None)
    names = [mount.volume_name(name, slot=1) for mount in mounts]
    repeated = next((volume for volume in names if names.count(volume) > 1), None)
    job = (service.spec.get("Mode") or {}).get("ReplicatedJob")
    concurrent = min(job.get("MaxConcurrent", 1), task_count(service)) if job else 1
    rules = (
        (service.is_global, "global", "it is global", "Set `mode: replicated`"),
        (
            starts_first(service.spec),
            "start-first",
            "it updates start-first, so the new task would wait for the old one forever",
            "Set `order: stop-first` in `update_config` and `rollback_config`",
        ),
        (
            scale_labels(service.labels),
            "autoscaled",
            "it is autoscaled",
            "Remove its quorate.scale.* labels",
        ),
        (
            shared is not None and (service.replicas or 0) > 1,
            "replicas",
            f"its {service.replicas} replicas would share {shared}",
            # The quadruple braces print as {{.Task.Slot}}.
            f"Set `replicas: 1`, or give each replica its own volume "
            f"with `name: '{shared}-{{{{.Task.Slot}}}}'`",
        ),
        (concurrent > 1, "replicas", "it is a job with concurrent tasks", "Set `replicas: 1`"),
    )
    for applies, code, reason, remedy in rules:
        if applies:
            cause = f"{name} cannot use a durable volume, which serves one task at a time: {reason}"
            yield Finding(f"volume-{code}", name, cause, remedy)
    if repeated:
        cause = f"{name} mounts durable volume {repeated:.80} more than once, so its task could never start"
        yield Finding("volume-repeated", name, cause, "Mount it once, or use a separate volume for each path")


@dataclass(frozen=True)
class KnownData:
    """What exists before a deployment. `registry` and `inventories` are None if they cannot be read.

    `services` are all of the swarm's, and `tasks` those of the stack.
    """

    registry: VolumeRegistry | None
    inventories: Mapping[str, NodeInventory] | None
    services: Sequence[SwarmService]
    tasks: Sequence[ServiceTask]

    def durable_names(self, service: SwarmService) -> dict[str, DurableMount]:
        return volume_names(service, durable_mounts(service.template), self.tasks)

    def other_names(self, service: SwarmService) -> dict[str, DurableMount]:
        return volume_names(service, other_volume_mounts(service.template), self.tasks)

    def local_holders(self, name: str) -> list[str]:
        """Return the instances that have reported a local volume of this name."""
        return sorted(
            instance
            for instance, inventory in (self.inventories or {}).items()
            if any(mount.kind is MountKind.VOLUME and mount.name == name for mount in inventory.mounts)
        )


def sharing_problems(
    known: KnownData, arriving: Sequence[SwarmService], staying: Sequence[SwarmService]
) -> Iterator[Finding]:
    """Refuse two running services on one volume. `staying` are the services that are not deployed now."""
    running = [other for other in staying if other.replicas != 0]
    users = {name: other.name for other in running for name in known.durable_names(other)}
    for service in arriving:
        if service.replicas == 0:
            continue
        for name in known.durable_names(service):
            other = users.setdefault(name, service.name)
            if other != service.name:
                cause = (
                    f"{service.name} and {other} both mount durable volume {name}, which serves "
                    f"one task at a time"
                )
                remedy = (
                    "Give each its own volume, remove one of them, or share files through EFS. "
                    "If one only runs chown, set `driver_opts.owner` instead"
                )
                yield Finding("volume-shared", service.name, cause, remedy)
                break


def driver_problems(known: KnownData, arriving: Sequence[SwarmService]) -> Iterator[Finding]:
    """Refuse a durable volume's name without its driver: Docker would create an empty local volume."""
    if known.registry is None:
        existing = {name for service in known.services for name in known.durable_names(service)}
    else:
        existing = {volume.name for volume in known.registry.volumes if known.registry.active(volume.name)}
    existing |= {name for service in arriving for name in known.durable_names(service)}
    for service in arriving:
        if without_driver := existing & known.other_names(service).keys():
            name = min(without_driver)
            volume = known.registry.active(name) if known.registry else None
            size = volume.options.size if volume else "GIB"
            cause = (
                f"{service.name} mounts durable volume {name} without its driver, and could start on an "
                "empty local volume"
            )
            remedy = (
                f"Deploy a file that defines it with `driver: {DRIVER}` and `driver_opts: {{size: {size}}}`"
            )
            yield Finding("volume-driver-missing", service.name, cause, remedy)


def data_problems(known: KnownData, service: SwarmService) -> Iterator[Finding]:
    """Refuse a volume that a command is changing, or whose blank replacement would hide existing data."""
    registry = known.registry or VolumeRegistry(revision=0)
    operation = registry.operation
    durable = known.durable_names(service)
    if operation and not operation.finished:
        request = operation.request
        is_mounted = request.name in durable or request.name in known.other_names(service)
        if is_mounted and request.kind in {"restore", "move", "import"}:
            command = command_line("cluster volume", request.kind, request.name)
            cause = f"{service.name} cannot be deployed during `{command}`"
            yield Finding("volume-busy", service.name, cause, "Wait until it has finished")
            return
    # A node may not have reported a new local volume yet.
    local = {name: other.name for other in known.services for name in known.other_names(other)}
    for name in durable:
        if registry.active(name) is not None:
            continue
        holders = known.local_holders(name) if known.registry else []
        if holders or name in local:
            place = f"on {', '.join(holders)}" if holders else f"of service {local[name]}"
            cause = f"{name} is a local volume {place}, and {service.name} would start without its data"
            remedy = f"Run {suggest('cluster volume import', name)} first, or use another name"
            yield Finding("volume-local", service.name, cause, remedy)
        elif registry.named(name) and name not in registry.deleted:
            remedy = (
                f"Run {suggest('cluster volume restore', name)}, or {suggest('cluster volume delete', name)} "
                "to start empty"
            )
            yield Finding("volume-retired", service.name, f"volume {name} has only retired copies", remedy)
