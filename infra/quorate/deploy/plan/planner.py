"""Decide what a deployment writes. Nothing here changes the swarm."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import Literal

from quorate.deploy.findings import Finding
from quorate.deploy.plan.content_names import with_content_names
from quorate.deploy.plan.deferred_modes import DeferredModes
from quorate.deploy.plan.deferred_settings import defer_settings
from quorate.deploy.plan.durable_zones import StackVolumes, has_named_volumes, plan_volumes
from quorate.deploy.plan.followed_pins import FollowedPins, plan_followed_pins
from quorate.deploy.plan.images import (
    ImagePlan,
    plan_images,
    plan_revision_images,
    repulled_tags,
    unchecked_tags,
)
from quorate.deploy.plan.jobs import plan_jobs, protect_jobs
from quorate.deploy.plan.migrations import plan_stack_migrations
from quorate.deploy.plan.pinning import StackPins, plan_pins
from quorate.deploy.plan.preview import ServiceChange, change_by_spec, file_changes, replaces_tasks
from quorate.deploy.plan.probes import plan_probe
from quorate.deploy.plan.replica_counts import present_counts
from quorate.deploy.plan.schedules import plan_schedules
from quorate.deploy.probe_terms import terms_of, with_terms
from quorate.deploy.read.files import ComposeFiles
from quorate.deploy.read.modes import Target, WrittenMode
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.secret_sources import sourced_secrets
from quorate.deploy.read.specs import StackInput, fingerprints_of
from quorate.deploy.revisions.store import UNSTORED, Revision, read_revisions
from quorate.deploy.scaled_counts import keep_scaled_count
from quorate.deploy.stack_specs import Objects, StackSpecs, with_force_update
from quorate.swarm.state.services import Raw, constraints_of
from quorate.swarm.state.stacks import StackState


@dataclass(frozen=True, kw_only=True)
class StackPlan:
    """The changes that a deployment will write."""

    specs: StackSpecs
    existing: Objects
    """The swarm's networks, configs and secrets, if the specs use that kind."""
    before: StackState
    current: Mapping[str, Raw]
    """The present specs of the services that this deployment may write or prune."""
    changes: Sequence[ServiceChange]
    pins: StackPins | None = None
    """None without `pinVolumes`."""
    volume_zones: Mapping[str, str] = field(default_factory=dict)
    migrations: Mapping[str, Literal["run", "skip"]] = field(default_factory=dict)
    migration_reasons: Mapping[str, str] = field(default_factory=dict)
    next_runs: Mapping[str, str] = field(default_factory=dict)
    recreated: Sequence[str] = ()
    """The IDs of the jobs to remove before they are written."""
    written_modes: Mapping[str, Mapping[Target, WrittenMode]] = field(default_factory=dict)
    findings: Sequence[Finding] = ()
    """The findings of the readers and planners."""

    @cached_property
    def replaced(self) -> frozenset[str]:
        """The existing services whose tasks will be replaced."""
        updated = (change.service for change in self.changes if change.action == "update")
        wanted = self.specs.services
        networks = self.existing["network"]
        return frozenset(
            name for name in updated if replaces_tasks(wanted[name], self.current[name], networks)
        )

    @cached_property
    def resumed(self) -> frozenset[str]:
        """The services that still run tasks of an earlier spec. Any write resumes their paused update."""
        resumed = set()
        for service in self.before.services:
            if service.name not in self.specs.services or self.migrations.get(service.name) == "skip":
                continue
            if any(task.id in self.before.outdated for task in self.before.serving_tasks(service)):
                resumed.add(service.name)
        return frozenset(resumed)

    @property
    def changes_constraints(self) -> bool:
        """Whether a service gets other constraints, including those for data, which `changes` omits."""
        wanted = self.specs.services
        return any(
            set(constraints_of(wanted[service.name])) != set(constraints_of(service.spec))
            for service in self.before.services
            if service.name in wanted and self.migrations.get(service.name) != "skip"
        )

    @property
    def changes_objects(self) -> bool:
        """Whether a network, config or secret is created, or one of the latter two gets other labels."""
        for kind, objects in self.specs.objects.items():
            for name, spec in objects.items():
                live = self.existing[kind].get(name)
                if live is None:
                    return True
                if kind != "network" and (live["Spec"].get("Labels") or {}) != (spec.get("Labels") or {}):
                    return True
        return False


def plan_stack(request: DeployRequest, given: StackInput, before: StackState) -> StackPlan:
    """Adapt the `given` specs to the stack in the state `before`, and compare them with it."""
    source = given.source
    networks = given.existing["network"]
    # A rollback neither writes nor prunes the revision's migrations.
    untouched = source.migrations if isinstance(source, Revision) else frozenset[str]()
    skipped = set(untouched)
    if request.rules:
        skipped.update(request.rules.untouched)
    current = {name: spec for name, spec in before.specs.items() if name not in skipped}

    images = _plan_images(request, given, current)
    deferred_modes = DeferredModes(given.modes, current)
    deferred = defer_settings(request, deferred_modes.withhold(images.specs), before, networks)
    is_release = not (isinstance(source, Revision) and source.number == UNSTORED)
    specs = _with_adjustments(request, deferred.specs, current) if is_release else deferred.specs
    specs = _with_autoscaled_counts(request, specs, current)
    specs, findings = _with_defaults(request, specs, current, networks)
    modes = deferred_modes.apply(specs, networks)
    specs = modes.specs
    if request.rules and request.rules.complete_setups:
        specs = request.rules.complete_setups(specs)
    schedules = request.ask(partial(plan_schedules, specs=specs))
    specs = protect_jobs(schedules.specs, before, rollback=request.rollback)
    jobs = request.ask(partial(plan_jobs, specs=specs, before=before, rollback=request.rollback))
    migrations = plan_stack_migrations(request, jobs.specs, before, networks)
    specs = migrations.specs
    findings = [*findings, *unchecked_tags(specs, current, networks)]
    if isinstance(source, Revision) and not request.rules:
        findings += repulled_tags(specs, current, networks, source, request.readers.registry)

    # Compare before adding the constraints for data, which `current` does not have either.
    changes = [migrations.describe(change) for change in _changes(request, source, specs, current)]
    changes = [jobs.describe(change, before, rollback=request.rollback) for change in changes]
    if request.rules:
        changes = [deferred_modes.describe(change, specs, networks) for change in changes]
    for index, change in enumerate(changes):
        if change.service not in migrations.completed:
            changes[index] = _with_replacement(change, specs, current, networks)

    probe = partial(plan_probe, request, before=before, networks=networks, now=time.time())
    specs = replace(specs, services={name: probe(spec) for name, spec in specs.services.items()})
    volumes = _plan_volumes(request, specs, before)
    specs = replace(specs, services=volumes.constrain(specs.services))
    pins = None
    followed = FollowedPins()
    if pinning := request.readers.pinning:
        pins = request.ask(
            partial(plan_pins, pinning=pinning, specs=specs.services, before=before, networks=networks)
        )
        specs = replace(specs, services=pins.constrain(specs.services, before))
        follow = partial(plan_followed_pins, before=before, networks=networks, rollback=request.rollback)
        followed = request.ask(
            partial(follow, specs=specs.services, migrations={*migrations.reasons, *migrations.completed})
        )
        specs = replace(specs, services=followed.constrain(specs.services))
        # A job that follows another service's pin needs none of its own.
        pins.findings = [
            finding
            for finding in pins.findings
            if finding.code != "not-pinned" or finding.subject not in followed.homes
        ]

    steps = (
        given,
        images,
        deferred,
        modes,
        schedules,
        jobs,
        migrations,
        volumes,
        pins or StackPins(),
        followed,
    )
    step_findings = [finding for step in steps for finding in step.findings]
    return StackPlan(
        specs=specs,
        existing=given.existing,
        before=before,
        current=current,
        changes=changes,
        pins=pins,
        volume_zones=volumes.zones,
        migrations={
            name: "run" if name in migrations.reasons else "skip"
            for name in sorted({*untouched, *migrations.completed, *migrations.reasons})
        },
        migration_reasons=migrations.reasons,
        next_runs=dict(schedules.next_runs),
        recreated=jobs.recreated,
        written_modes=given.modes,
        findings=[*findings, *step_findings],
    )


def has_versions(files: ComposeFiles, specs: StackSpecs) -> bool:
    """Return whether any config or secret is named by its content. Those from AWS always are."""
    return files.content_names or bool(sourced_secrets(specs))


def _plan_images(request: DeployRequest, given: StackInput, current: Mapping[str, Raw]) -> ImagePlan:
    if isinstance(given.source, Revision) and not request.rules:
        return plan_revision_images(given.specs, given.source, current)
    return plan_images(_with_versioned_names(request, given), current)


def _with_versioned_names(request: DeployRequest, given: StackInput) -> StackSpecs:
    if request.files is None or not has_versions(request.files, given.specs):
        return given.specs
    rename = partial(
        with_content_names, existing=given.existing, only_sourced=not request.files.content_names
    )
    return request.ask(partial(rename, specs=given.specs))


def _with_adjustments(request: DeployRequest, specs: StackSpecs, current: Mapping[str, Raw]) -> StackSpecs:
    """Keep scaled counts, and do not let a rollback replace tasks only because they were restarted."""
    services = dict(specs.services)
    for name in sorted(services.keys() & current.keys()):
        spec = keep_scaled_count(services[name], current[name])
        if spec.get("Mode") != services[name].get("Mode"):
            request.say(name, f"keeping the scaled replica count of {spec['Mode']['Replicated']['Replicas']}")
        restarts = current[name]["TaskTemplate"].get("ForceUpdate", 0)
        if request.rollback and restarts:
            spec = with_force_update(spec, restarts)
        services[name] = spec
    return replace(specs, services=services)


def _with_defaults(
    request: DeployRequest, specs: StackSpecs, current: Mapping[str, Raw], networks: Mapping[str, Raw]
) -> tuple[StackSpecs, Sequence[Finding]]:
    """Add an application's defaults. Each probe gets its present terms, so that they count as no change."""
    services = specs.services
    findings: Sequence[Finding] = ()
    if request.rules and request.rules.add_defaults:
        services, findings = request.rules.add_defaults(services, current, networks)
    kept = {name: with_terms(services[name], terms_of(current[name])) for name in services.keys() & current}
    return replace(specs, services={**services, **kept}), findings


def _with_autoscaled_counts(
    request: DeployRequest, specs: StackSpecs, current: Mapping[str, Raw]
) -> StackSpecs:
    labels = {name: spec.get("Labels") or {} for name, spec in specs.services.items()}
    counts = present_counts(labels, current, time.time())
    for name, count in sorted(counts.items()):
        request.say(name, f"keeping the autoscaled replica count of {count}")
    return specs.with_counts(counts)


def _changes(
    request: DeployRequest, source: ComposeFiles | Revision, specs: StackSpecs, current: Mapping[str, Raw]
) -> list[ServiceChange]:
    if isinstance(source, Revision):
        return [change_by_spec(spec, current.get(name)) for name, spec in sorted(specs.services.items())]
    revisions = request.ask(partial(read_revisions, stack=request.stack))
    last = revisions[-1] if revisions else None
    return file_changes(specs.services, fingerprints_of(source), current, last)


def _with_replacement(
    change: ServiceChange, specs: StackSpecs, current: Mapping[str, Raw], networks: Mapping[str, Raw]
) -> ServiceChange:
    """The same files can give another spec, for example with another Docker CLI."""
    name = change.service
    if change.action == "unchanged" and replaces_tasks(specs.services[name], current[name], networks):
        detail = "its settings are converted differently, which replaces its tasks"
        return ServiceChange(name, "update", (detail,))
    if "healthcheck.test" in change.details and not replaces_tasks(
        specs.services[name], current[name], networks
    ):
        # Version 0.4.0 recorded the readiness probe as a setting of the file.
        probe_keys = {"healthcheck", "volumes"}
        details = tuple(path for path in change.details if path.partition(".")[0] not in probe_keys)
        return ServiceChange(name, "update" if details else "unchanged", details)
    return change


def _plan_volumes(request: DeployRequest, specs: StackSpecs, before: StackState) -> StackVolumes:
    if not has_named_volumes(specs.services):
        return StackVolumes()
    facts = request.readers.volume_facts()
    plan = partial(plan_volumes, facts=facts, prune=request.prune, rollback=request.rollback)
    return request.ask(partial(plan, specs=specs.services, before=before))
