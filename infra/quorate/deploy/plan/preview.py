"""Preview a deployment: changes, unschedulable tasks, and services that a zone outage would stop."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from typing import Any, Literal

from quorate.deploy.findings import Finding
from quorate.deploy.read.modes import format_mode, modes_of
from quorate.deploy.read.stack_file import FileService
from quorate.deploy.revisions.store import Revision
from quorate.deploy.scaled_counts import as_released
from quorate.deploy.stack_specs import (
    FILE_KINDS,
    PREDEFINED_NETWORKS,
    Fingerprints,
    published,
    referenced,
    with_references,
)
from quorate.placement.arrival import with_services
from quorate.placement.inputs import Occupancy, Service
from quorate.placement.scheduler import PlacementOutcome, without_zone
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_IMAGE, by_path, container_settings

IMAGE = "TaskTemplate.ContainerSpec.Image"
REPLICAS = "Mode.Replicated.Replicas"
NAMED_IMAGE = f"Labels.{LABEL_IMAGE}"
ENGINE_DEFAULTS = {"ContainerSpec.Isolation": "default", "RestartPolicy.Condition": "any"}


@dataclass(frozen=True)
class ServiceChange:
    """The change to one service. `leave` means that it exists but is no longer defined.

    `details` names the changed settings. Only the image and replica count show values, because others may be
    secret.
    """

    service: str
    action: Literal["create", "update", "unchanged", "remove", "leave"]
    details: tuple[str, ...] = ()


@dataclass(frozen=True)
class NewVolume:
    """A volume that will be created empty. Unless that is `certain`, it may already exist."""

    name: str
    service: str
    durable: bool
    certain: bool


@dataclass(frozen=True)
class DeployPreview:
    """A deployment preview. `zone_loss` lists, by failed zone, the services with unschedulable tasks."""

    changes: tuple[ServiceChange, ...]
    unplaced: tuple[PlacementOutcome, ...]
    zone_loss: Mapping[str, tuple[PlacementOutcome, ...]]
    _: KW_ONLY
    findings: Sequence[Finding] = ()
    growth: Mapping[str, int] = field(default_factory=dict)
    """The number of nodes that each autoscaled pool must add."""
    pins: Mapping[str, str] = field(default_factory=dict)
    """The instance to which each pinned service is constrained."""
    volume_zones: Mapping[str, str] = field(default_factory=dict)
    """The zone to which each service with durable volumes is constrained."""
    migrations: Mapping[str, Literal["run", "skip"]] = field(default_factory=dict)
    """Whether each migration runs. It is skipped if it has already succeeded, and in a rollback."""
    migration_reasons: Mapping[str, str] = field(default_factory=dict)
    """Why each migration that runs does so."""
    dependencies: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """The services for which each service waits."""
    next_runs: Mapping[str, str] = field(default_factory=dict)
    """The next due time of each scheduled job."""
    new_volumes: Sequence[NewVolume] = ()
    has_unlisted_changes: bool = False
    """Whether a pin, a zone constraint, a network, a config or a secret changes."""

    @property
    def changes_stack(self) -> bool:
        """Whether anything is created, updated, removed or run. An unchanged job that runs has details."""
        listed = (change.details or change.action not in {"unchanged", "leave"} for change in self.changes)
        return self.has_unlisted_changes or any(listed)


def preview(
    now: Occupancy,
    arriving: Sequence[Service],
    changes: Sequence[ServiceChange],
    *,
    prune: bool,
    stack: Sequence[str],
) -> DeployPreview:
    """Simulate scheduling the `arriving` services. `stack` names the stack's current services.

    Zone outages are reported for the arriving services, and for others that would previously have survived.
    """
    names = {service.name for service in arriving}
    others = sorted(set(stack) - names)
    after, outcomes = with_services(now, arriving, set(others) if prune else set())
    unplaced = tuple(outcome for outcome in outcomes if not outcome.fits)
    zone_loss = {}
    for zone in sorted({node.zone for node in now.nodes if node.zone}):
        known = {outcome.service for outcome in without_zone(now, zone) if not outcome.fits} - names
        known |= {outcome.service for outcome in unplaced}
        outage = without_zone(after, zone)
        short = tuple(outcome for outcome in outage if not outcome.fits and outcome.service not in known)
        if short:
            zone_loss[zone] = short
    rest = (ServiceChange(name, "remove" if prune else "leave") for name in others)
    return DeployPreview((*changes, *rest), unplaced, zone_loss)


def change_by_file(
    service: FileService, spec: Raw | None, last: Revision | None, digest: str | None
) -> ServiceChange:
    """Compare a service definition with its live `spec`. `digest` is its tag's current digest, if known.

    The file is compared with that of the `last` revision, so that changes have their Compose names, and that
    revision's spec is compared with the live one.
    """
    name = service.demands.name
    replicas = service.demands.replicas
    if spec is None:
        return ServiceChange(name, "create", (f"image {service.image}",))
    live = by_path(spec)
    details = []
    _, _, pinned = live.get(IMAGE, "").partition("@")
    if live.get(NAMED_IMAGE) != service.image:
        details.append(f"image {live.get(NAMED_IMAGE)} -> {service.image}")
    elif digest and digest != pinned:
        details.append(f"image {service.image} is now {digest:.19}")
    if REPLICAS in live and live[REPLICAS] != replicas:
        details.append(f"replicas {live[REPLICAS]} -> {replicas}")
    if not service.fingerprints:
        details.append("comparing other settings requires Docker CLI 23 or later")
    elif last and name in last.migrations and name not in last.fingerprints:
        details.append("other settings cannot be compared, because its last run did not come from the files")
    elif last is None or name not in last.fingerprints:
        details.append(
            "other settings cannot be compared, because the service was last updated by another tool"
        )
    else:
        details += differing(
            last.fingerprints[name], service.fingerprints, ignoring=("image", "deploy.replicas")
        )
        drift = differing(
            by_path(as_released(last.specs[name])), by_path(as_released(spec)), ignoring=(REPLICAS,)
        )
        details += [f"{path}, which was changed after revision {last.number}" for path in drift]
    return ServiceChange(name, "update" if details else "unchanged", tuple(details))


def change_by_spec(wanted: Raw, spec: Raw | None) -> ServiceChange:
    """Compare a service's spec in a revision with its live spec."""
    name = wanted["Name"]
    new = by_path(wanted)
    if spec is None:
        return ServiceChange(name, "create", (f"image {new.get(IMAGE)}",))
    live = by_path(spec)
    details = [
        f"{setting} {live.get(path)} -> {new.get(path)}"
        for setting, path in (("image", IMAGE), ("replicas", REPLICAS))
        if live.get(path) != new.get(path)
    ]
    details += differing(live, new, ignoring=(IMAGE, REPLICAS, NAMED_IMAGE))
    return ServiceChange(name, "update" if live != new else "unchanged", tuple(details))


def file_changes(
    wanted: Mapping[str, Raw],
    fingerprints: Mapping[str, Fingerprints],
    current: Mapping[str, Raw],
    last: Revision | None,
) -> list[ServiceChange]:
    """Compare the specs that were converted from a file with the stack's `current` specs."""
    changes = []
    for name, spec in sorted(wanted.items()):
        demands = read_service({"ID": name, "Spec": spec})
        labels = spec["Labels"]
        service = FileService(demands, labels[LABEL_IMAGE], fingerprints.get(name, {}), labels)
        _, _, digest = by_path(spec)[IMAGE].partition("@")
        change = change_by_file(service, current.get(name), last, digest)
        changes.append(with_reference_changes(change, spec, current.get(name)))
    return changes


def with_reference_changes(change: ServiceChange, wanted: Raw, spec: Raw | None) -> ServiceChange:
    """Add the names of configs and secrets, and the modes. Both can change with an unchanged file."""
    if spec is None:
        return change
    kinds = [
        f"{kind}s"
        for kind in FILE_KINDS
        if set(referenced(wanted, kind)) != set(referenced(spec, kind)) and f"{kind}s" not in change.details
    ]
    running = modes_of(spec)
    modes = [
        f"mode of {target.path} {_mode_text(running[target])} -> {_mode_text(mode)}"
        for target, mode in modes_of(wanted).items()
        if running.get(target, mode) != mode
    ]
    if kinds or modes:
        return ServiceChange(change.service, "update", (*change.details, *kinds, *modes))
    return change


def _mode_text(mode: int) -> str:
    return format_mode(mode) if mode else "none"


def replaces_tasks(wanted: Raw, live: Raw, networks: Mapping[str, Raw]) -> bool:
    """Return whether an update replaces all tasks. Ignores the defaults and IDs that the engine fills in."""
    # A spec refers to a network by its ID or by its name.
    names = {raw["Id"]: name for name, raw in networks.items()} | {name: name for name in networks}

    def settings(spec: Raw) -> object:
        without_ids = with_references(spec, "ID", lambda _kind, _name: "")
        template = without_ids["TaskTemplate"]
        attached = []
        for network in template.get("Networks") or ():
            target = network["Target"]
            name = None if target in PREDEFINED_NETWORKS else names.get(target)
            attached.append({**network, "Target": name})
        explicit = _without_empty(container_settings({**template, "Networks": attached}))
        return ENGINE_DEFAULTS | explicit, published(spec.get("EndpointSpec"))

    return settings(wanted) != settings(live)


def _without_empty(document: Raw) -> dict[str, Any]:
    """Drop empty values, and make lists of objects comparable regardless of their order."""
    kept: dict[str, Any] = {}
    for path, value in by_path(document).items():
        if not value or path == "Consistency":  # Swarm does not store this mount option.
            continue
        if isinstance(value, list) and isinstance(value[0], dict):
            kept[path] = sorted(json.dumps(_without_empty(item), sort_keys=True) for item in value)
        else:
            kept[path] = value
    return kept


def differing(reference: Mapping[str, Any], other: Mapping[str, Any], ignoring: Sequence[str]) -> list[str]:
    paths = {*reference, *other}.difference(ignoring)
    return sorted(path for path in paths if reference.get(path) != other.get(path))
