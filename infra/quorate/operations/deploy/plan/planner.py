"""Turn Compose files or a revision into checked specs and a preview. Nothing here changes the swarm."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial

from quorate.contract.reports import Report
from quorate.errors import QuorateError
from quorate.operations.deploy.check.capacity import Offers
from quorate.operations.deploy.check.prepare import Prepared, prepare
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.plan.content_names import with_content_names
from quorate.operations.deploy.plan.durable_zones import (
    StackVolumes,
    VolumeFacts,
    has_named_volumes,
    plan_volumes,
)
from quorate.operations.deploy.plan.jobs import plan_jobs
from quorate.operations.deploy.plan.migrations import plan_migrations
from quorate.operations.deploy.plan.pinning import Pinning, plan_pins
from quorate.operations.deploy.plan.preview import (
    change_by_spec,
    file_changes,
)
from quorate.operations.deploy.plan.replica_counts import present_counts
from quorate.operations.deploy.plan.schedules import has_schedules, plan_schedules
from quorate.operations.deploy.plan.service_roles import RoleNames, with_role_variables
from quorate.operations.deploy.read.compose_document import ComposeDocument, read_document
from quorate.operations.deploy.read.convert import convert
from quorate.operations.deploy.read.dependencies import Dependencies, migrations_of, read_dependencies
from quorate.operations.deploy.read.ignored_keys import ignored_key_warnings, is_repeated
from quorate.operations.deploy.read.secret_sources import (
    SecretSource,
    sourced_secrets,
    with_secret_values,
)
from quorate.operations.deploy.read.stack_file import FileService, Fingerprints
from quorate.operations.deploy.revisions import Revision, read_revisions
from quorate.operations.deploy.stack_specs import Objects, StackSpecs
from quorate.operations.deploy.write.rollout_order import order_problems
from quorate.placement import Occupancy
from quorate.placement.offers import Offer
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.stacks import StackState, as_written


@dataclass(frozen=True)
class ComposeFiles:
    """The files to deploy. `services` is None if the Docker CLI cannot print them.

    `version` is the Compose format version. `counts` overrides replica counts by service. `warnings` are
    about the env files.
    """

    names: Sequence[str]
    services: Mapping[str, FileService] | None
    with_registry_auth: bool = False
    version: str = ""
    counts: Mapping[str, int] = field(default_factory=dict)
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    content_names: bool = False
    warnings: Sequence[str] = ()


@dataclass
class Planner:
    """Plans one deployment. `ask` calls the leader, and `meanwhile` runs while the Docker CLI does."""

    ask: Ask
    say: Callable[[str, str], None]
    meanwhile: Callable[[StackEngine], None]
    stack: str
    files: ComposeFiles | None
    prune: bool
    pools: Offers | None
    pinning: Pinning | None
    volume_facts: Callable[[], VolumeFacts]
    read_secret: Callable[[SecretSource], bytes]
    role_names: RoleNames
    read_report: Callable[[], Report | None]

    @cached_property
    def _documents(self) -> list[ComposeDocument]:
        names = self.files.names if self.files else ()
        return [read_document(name) for name in names]

    @cached_property
    def dependencies(self) -> Dependencies:
        """The order that the files ask for. A rollback has none."""
        variables = self.files.variables if self.files else {}
        return read_dependencies(self.stack, self._documents, variables)

    def prepare(self, source: ComposeFiles | Revision, before: StackState) -> Prepared:
        """Check the deployment of `source` onto the stack in the state `before`."""
        specs, existing = self._read_specs(source)
        # A rollback neither writes nor prunes the revision's migrations.
        untouched = source.migrations if isinstance(source, Revision) else frozenset[str]()
        current = {name: spec for name, spec in before.specs.items() if name not in untouched}
        labels = {name: spec.get("Labels") or {} for name, spec in specs.services.items()}
        counts = present_counts(labels, current, time.time())
        for name, count in sorted(counts.items()):
            self.say(name, f"keeping the autoscaled replica count of {count}")
        specs = specs.with_counts(counts)
        # Read outside `ask`, which would retry an AWS error as a failover.
        report = self.read_report() if has_schedules(specs) else None
        schedules = self.ask(partial(plan_schedules, specs=specs, report=report))
        for name, due in schedules.next_runs:
            self.say(name, f"scheduled; its next run is at {due}")
        jobs = self.ask(partial(plan_jobs, specs=schedules.specs, before=before, rollback=self.files is None))
        migrating = migrations_of(self.dependencies)
        migrations = plan_migrations(jobs.specs, migrating, before, existing["network"])
        specs = migrations.specs
        if isinstance(source, Revision):
            changes = [
                change_by_spec(spec, current.get(name)) for name, spec in sorted(specs.services.items())
            ]
        else:
            last = next(reversed(self.ask(partial(read_revisions, stack=self.stack))), None)
            changes = file_changes(specs.services, fingerprints_of(source), current, last)
            changes = [migrations.describe(change) for change in changes]
        volumes = self._plan_volumes(specs, before)
        specs = replace(specs, services=volumes.constrain(specs.services))
        pins = None
        if self.pinning is not None:
            plan = partial(plan_pins, pinning=self.pinning, before=before, networks=existing["network"])
            pins = self.ask(partial(plan, specs=specs.services))
        check = partial(
            prepare, stack=self.stack, prune=self.prune, pools=self._offers, pins=pins, volumes=volumes
        )
        check = partial(check, role_names=self.role_names, existing=existing)
        prepared = self.ask(partial(check, specs=specs, current=current, changes=changes))
        found = prepared.preview
        warnings = [] if isinstance(source, Revision) else [*source.warnings]
        warnings += ignored_key_warnings(self.stack, self._documents, ordered=bool(self.dependencies))
        problems = [*found.problems, *schedules.problems, *migrations.problems]
        # A migration has no task to lose once it has completed.
        zone_loss = {
            zone: tuple(outcome for outcome in short if outcome.service not in migrating)
            for zone, short in found.zone_loss.items()
        }
        preview = replace(
            found,
            zone_loss={zone: short for zone, short in zone_loss.items() if short},
            warnings=(*warnings, *found.warnings, *schedules.notes, *jobs.notes),
            problems=(*problems, *order_problems(prepared, self.dependencies)),
            migrations={
                name: "skip" if name in untouched | migrations.completed else "run"
                for name in sorted({*untouched, *migrating})
            },
            dependencies={name: sorted(own) for name, own in sorted(self.dependencies.items()) if own},
        )
        return replace(prepared, preview=preview, removed=(*prepared.removed, *jobs.recreated))

    def _read_specs(self, source: ComposeFiles | Revision) -> tuple[StackSpecs, Objects]:
        """Return the specs to deploy, and the swarm's objects of the kinds that they use."""
        if isinstance(source, Revision):
            specs = StackSpecs(
                {name: spec for name, spec in source.specs.items() if name not in source.migrations}
            )
        else:
            specs = with_secret_values(self._convert(source), self.read_secret)
        # An older client stores pins in its revisions.
        specs = replace(specs, services={name: as_written(spec) for name, spec in specs.services.items()})
        existing: Objects = {
            kind: self.ask(partial(StackEngine.objects, kind=kind)) if specs.uses(kind) else {}
            for kind in specs.objects
        }
        if isinstance(source, ComposeFiles) and has_versions(source, specs):
            rename = partial(with_content_names, existing=existing, only_sourced=not source.content_names)
            specs = self.ask(partial(rename, specs=specs))
        return specs, existing

    def _plan_volumes(self, specs: StackSpecs, before: StackState) -> StackVolumes:
        if not has_named_volumes(specs.services):
            return StackVolumes()
        rollback = self.files is None
        plan = partial(plan_volumes, facts=self.volume_facts(), prune=self.prune, rollback=rollback)
        return self.ask(partial(plan, specs=specs.services, before=before))

    def _convert(self, files: ComposeFiles) -> StackSpecs:
        options = ["--with-registry-auth"] * files.with_registry_auth
        run = partial(
            convert, stack=self.stack, files=files.names, options=options, variables=files.variables
        )
        specs = self.ask(lambda engine: run(engine, meanwhile=partial(self.meanwhile, engine)))
        inspected = not any(document.error for document in self._documents)
        for warning in specs.warnings:
            if not (inspected and is_repeated(warning)):
                self.say(self.stack, warning)
        return with_role_variables(specs.with_counts(files.counts))

    def _offers(self, now: Occupancy) -> Sequence[Offer]:
        try:
            return self.pools(now) if self.pools else ()
        except QuorateError as error:
            self.say("warning", f"the growth of autoscaled pools is not counted: {error}")
            return ()


def has_versions(files: ComposeFiles, specs: StackSpecs) -> bool:
    """Return whether any config or secret is named by its content. Those from AWS always are."""
    return files.content_names or bool(sourced_secrets(specs))


def fingerprints_of(source: ComposeFiles | Revision) -> Mapping[str, Fingerprints]:
    """Return the digests of each service's settings in its Compose files."""
    if isinstance(source, Revision):
        return source.fingerprints
    return {name: file_service.fingerprints for name, file_service in (source.services or {}).items()}
