"""Check a plan, and assemble the preview and the order of the writes. Nothing here changes the swarm."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Set
from dataclasses import dataclass, field, replace

from quorate.deploy.check.checks import run_checks
from quorate.deploy.check.context import Context, gather_context
from quorate.deploy.check.databases import unchecked_switches
from quorate.deploy.check.ports import port_holders, write_order
from quorate.deploy.check.volumes import new_volumes
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.deploy.plan.migration_volumes import database_services
from quorate.deploy.plan.planner import StackPlan
from quorate.deploy.plan.preview import DeployPreview, ServiceChange, preview
from quorate.deploy.read.registry_access import NO_LOGIN
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import StackSpecs, container_of
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import SwarmService

_DATA_LOSSES = {
    "anonymous-volume": "an anonymous volume of {} is deleted",
    "volume-deleted": "an anonymous volume of {} is deleted",
    "volume-replaced": "{} no longer mounts its data",
}
"""The findings that make a migration run again, with the reason that the preview gives."""


@dataclass(frozen=True)
class Prepared:
    """A checked deployment. `order` names the services to write, and `removed` has the IDs to remove.

    `replaced` names the existing services whose tasks will be replaced. `port_holders` has, for each service,
    those that must be written first to release its ports.
    """

    specs: StackSpecs
    preview: DeployPreview
    order: Sequence[str]
    removed: Sequence[str]
    replaced: Set[str]
    port_holders: Mapping[str, Sequence[str]] = field(default_factory=dict)

    @property
    def blockers(self) -> list[Finding]:
        """The problems that no option overrides."""
        return list(filter(RefusalPolicy(force=True).refuses, self.preview.findings))


def check_plan(request: DeployRequest, plan: StackPlan) -> Prepared:
    """Run all checks. The result has no `order` if it has `blockers`."""
    context = gather_context(request, plan)
    findings = (*run_checks(context), *unchecked_switches(request, plan.current, plan.specs.services))
    checked = replace(_preview(context, prune=request.prune), findings=findings)
    if not request.rollback:
        checked = _migrate_emptied_databases(checked, context)
    wanted = plan.specs.services
    removed = [*context.removed.values(), *plan.recreated]
    prepared = Prepared(
        plan.specs,
        checked,
        order=(),
        removed=removed,
        replaced=plan.replaced,
        port_holders=port_holders(wanted, context.live),
    )
    if prepared.blockers:
        return prepared
    # A pinned task has no other node, so it is scheduled before the others can fill that one.
    return replace(
        prepared,
        specs=_with_logins(request, plan),
        order=write_order(wanted, context.live, first={*checked.pins, *checked.volume_zones}),
    )


def _with_logins(request: DeployRequest, plan: StackPlan) -> StackSpecs:
    """Add the cluster's credentials only where tasks start anyway: new ones can make Swarm repeat a task."""
    starting = {*plan.replaced, *plan.resumed, *plan.migrations}
    registry = request.readers.registry
    logins = dict(plan.specs.logins)
    for name, spec in plan.specs.services.items():
        if name in starting or name not in plan.current or SwarmService(name, version=0, spec=spec).is_job:
            image = container_of(spec).get("Image", "")
            logins[name] = registry.login(image) or logins.get(name, "")
            former = container_of(plan.current[name]).get("Image", "") if name in plan.current else ""
            if not logins[name] and not registry.is_own(image) and registry.is_own(former):
                logins[name] = NO_LOGIN  # Nodes would send the cluster's token to the other registry.
    return replace(plan.specs, logins=logins)


def _migrate_emptied_databases(checked: DeployPreview, context: Context) -> DeployPreview:
    """Run a completed migration if a dependency loses its data in a way that only the checks find out."""
    emptied = {
        finding.subject: _DATA_LOSSES[finding.code].format(finding.subject)
        for finding in checked.findings
        if finding.code in _DATA_LOSSES and finding.subject in context.plan.replaced
    }
    reasons = {}
    for name, action in checked.migrations.items():
        if action != "skip":
            continue
        databases = emptied.keys() & database_services(name, context.dependencies)
        if databases:
            reasons[name] = emptied[min(databases)]
    return replace(
        checked,
        changes=tuple(
            ServiceChange(change.service, "update") if change.service in reasons else change
            for change in checked.changes
        ),
        migrations={
            name: "run" if name in reasons else action for name, action in checked.migrations.items()
        },
        migration_reasons={**checked.migration_reasons, **reasons},
    )


def _preview(context: Context, *, prune: bool) -> DeployPreview:
    plan = context.plan
    arriving = [read_service({"ID": service.name, "Spec": service.spec}) for service in context.services]
    reasons = dict.fromkeys(plan.resumed, "its last update has not finished")
    reasons |= dict.fromkeys(context.displaced, "its tasks move to their data")
    changes = []
    for change in plan.changes:
        if change.action == "unchanged" and change.service in reasons:
            changes.append(ServiceChange(change.service, "update", (reasons[change.service],)))
        else:
            changes.append(change)
    simulated = preview(context.now, arriving, changes, prune=prune, stack=list(plan.current))
    # A migration has no task to lose once it has completed.
    zone_loss = {
        zone: tuple(outcome for outcome in short if outcome.service not in plan.migrations)
        for zone, short in simulated.zone_loss.items()
    }
    return DeployPreview(
        simulated.changes,
        context.capacity.unplaced,
        {zone: short for zone, short in zone_loss.items() if short},
        growth=context.capacity.growth,
        pins={name: pin.value for name, pin in plan.pins.pins.items()} if plan.pins else {},
        volume_zones=plan.volume_zones,
        migrations=plan.migrations,
        migration_reasons=plan.migration_reasons,
        dependencies={
            name: sorted(awaited) for name, awaited in sorted(context.dependencies.items()) if awaited
        },
        next_runs=plan.next_runs,
        new_volumes=tuple(new_volumes(context)),
        has_unlisted_changes=plan.changes_constraints or plan.changes_objects,
    )
