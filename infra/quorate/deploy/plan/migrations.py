"""Plan a stack's migrations: the services that others need, or once needed, to have completed.

A migration runs unless its current spec has succeeded on its database's current volumes. A job always runs.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.contract.labels import LABEL_DRAIN_RULE, LABEL_JOB_SCHEDULE
from quorate.deploy.findings import Finding
from quorate.deploy.plan.migration_volumes import (
    VolumeCopy,
    database_volumes,
    volume_change,
    volume_record,
    with_volume_record,
)
from quorate.deploy.plan.preview import ServiceChange, replaces_tasks
from quorate.deploy.read.dependencies import migrations_of
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.revisions.store import Revision, read_revisions
from quorate.deploy.stack_specs import StackSpecs, container_of, with_force_update
from quorate.swarm.state.completion import fail_when_stopped, run_to_completion
from quorate.swarm.state.migrations import (
    LABEL_MIGRATION,
    LABEL_WITHDRAWN,
    is_migration,
    is_under_way,
    is_withdrawn,
    withdrawn_spec,
)
from quorate.swarm.state.reruns import may_finish
from quorate.swarm.state.service_state import CRASH_LOOP_FAILURES, Phase, service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, by_path

_FAILED = "its last run did not succeed"
_OWN_LABELS = frozenset({LABEL_MIGRATION, LABEL_WITHDRAWN})
_WITHDRAWAL = re.compile(
    rf"replicas 0 "  # as in `replicas 0 -> 1`
    rf"|Mode\.ReplicatedJob\."  # a job's counts
    rf"|Labels\.{LABEL_WITHDRAWN},"  # the label that marks it
)
"""The differences from the last revision that a withdrawal causes."""


@dataclass(frozen=True)
class MigrationPlan:
    """The specs to deploy.

    `completed` names the migrations to leave alone, and `repeated` unchanged ones that have not succeeded.
    `reasons` says why each of the others runs.
    """

    specs: StackSpecs
    completed: frozenset[str] = frozenset()
    repeated: frozenset[str] = frozenset()
    findings: Sequence[Finding] = field(default=(), kw_only=True)
    reasons: Mapping[str, str] = field(default_factory=dict, kw_only=True)

    def describe(self, change: ServiceChange) -> ServiceChange:
        """Correct a change that was found by comparing files."""
        name = change.service
        if name in self.completed:
            return ServiceChange(name, "unchanged")
        if name not in self.reasons or change.action == "create":
            return change
        details = tuple(detail for detail in change.details if not _WITHDRAWAL.match(detail))
        if name in self.repeated:
            details = (*details, _FAILED)
        return ServiceChange(name, "update", details)


def known_migrations(state: StackState, revisions: Sequence[Revision]) -> set[str]:
    """Return the services that earlier deployments have written as migrations."""
    recorded = revisions[-1].migrations if revisions else frozenset()
    return {service.name for service in state.services if is_migration(service) or service.name in recorded}


def plan_stack_migrations(
    request: DeployRequest, specs: StackSpecs, before: StackState, networks: Mapping[str, Raw]
) -> MigrationPlan:
    """Find the migrations in the files and decide which of them run. A rollback runs none."""
    if request.rollback:
        return MigrationPlan(specs)
    revisions = request.ask(partial(read_revisions, stack=request.stack))
    awaited = migrations_of(request.dependencies).keys()
    # With Swarm's default restart policy, a former migration would run forever.
    former = (known_migrations(before, revisions) & specs.services.keys()) - awaited
    former = {
        name for name in former if _may_run_once(SwarmService(name, version=0, spec=specs.services[name]))
    }
    names = {*awaited, *former}
    findings = [
        Finding(
            "former-migration",
            name,
            f"nothing waits for {name} any more, but it remains a migration",
            "To run it as a server, set `deploy.restart_policy.condition: any`",
        )
        for name in sorted(former)
    ]
    released = next((revision.specs for revision in reversed(revisions) if revision.converged), before.specs)
    read_volumes = volume_reader(request, specs.services)
    due = {}
    for live in before.services:
        if live.name not in names:
            continue
        name = live.name
        volumes = read_volumes(live.name, before)
        if (record := volume_record(live)) is None:  # An earlier release has written it.
            released_volumes = database_volumes(name, released, request.dependencies, before, registry=None)
            record = dict.fromkeys(released_volumes, "")
        due[name] = volume_change(name, record, volumes, before)
        if not due[name]:
            due[name] = _image_change(request, name, specs, before)
        if not due[name] and any(copy.durable and not copy.id for copy in volumes.values()):
            cause = f"cannot check whether a durable volume was restored since {name} last ran"
            findings.append(Finding("check-skipped", name, cause, "After a restore, pass --rerun"))
    withheld = names.intersection(request.rules.withheld if request.rules else ())
    for given in request.rerun:
        if matching := names & {given, f"{request.stack}_{given}"}:
            due |= dict.fromkeys(matching, "--rerun names it")
            withheld -= matching
        else:
            cause = f"--rerun names {given!r:.80}, which is not a migration in these files"
            remedy = f"Choose from: {', '.join(sorted(names))}" if names else "Remove the option"
            findings.append(Finding("not-a-migration", given, cause, remedy))
    withheld &= plan_migrations(specs, withheld, before, networks, due).reasons.keys()
    # The checks refuse the constraint that withdraws a global one, so it is not written at all.
    unwritten = {live.name for live in before.services if live.is_global and live.name in withheld}
    for name in sorted(withheld):
        cause = f"{name} will not run, because its image may not be that of the running release"
        findings.append(Finding("migration-withheld", name, cause, "To run it, deploy without --no-build"))
        specs = _with_withdrawn(specs, name)
        names.remove(name)
    if request.rules and request.rules.defers_migrations:
        for name in sorted(names.difference(request.rules.image_independent)):
            request.say(name, "this migration will not run. To run it, deploy again after the switch")
            specs = _with_withdrawn(specs, name)
            names.remove(name)
    plan = plan_migrations(specs, names, before, networks, due)
    return replace(plan, completed=plan.completed | unwritten, findings=[*findings, *plan.findings])


def _with_withdrawn(specs: StackSpecs, migration: str) -> StackSpecs:
    spec = with_volume_record(_run_once(specs.services[migration]), {})
    service = SwarmService(migration, version=0, spec=spec)
    # The checks would refuse the constraint that withdraws a global one, so the rollout adds that.
    if not service.is_global:
        spec = withdrawn_spec(service)
    return replace(specs, services={**specs.services, migration: spec})


def _image_change(request: DeployRequest, migration: str, specs: StackSpecs, before: StackState) -> str:
    """Return the reason to run a migration for the new image of a dependent, or an empty string."""
    if request.rules and migration in request.rules.image_independent:
        return ""
    if request.migrate_for_images:
        images = {service.name: container_of(service.spec).get("Image") for service in before.services}
        for name, awaited in sorted(request.dependencies.items()):
            if migration in awaited and container_of(specs.services[name])["Image"] != images.get(name):
                return f"{name} has a new image"
    return ""


def volume_reader(
    request: DeployRequest, specs: Mapping[str, Raw]
) -> Callable[[str, StackState], dict[str, VolumeCopy]]:
    """Return a function that reads a migration's volumes, and their present copies in a state."""

    def read(name: str, state: StackState) -> dict[str, VolumeCopy]:
        find = partial(database_volumes, name, specs, request.dependencies, state)
        volumes = find(registry=None)
        if any(copy.durable for copy in volumes.values()):
            return find(registry=request.readers.volume_facts().registry)
        return volumes

    return read


def plan_migrations(
    specs: StackSpecs,
    names: Collection[str],
    before: StackState,
    networks: Mapping[str, Raw],
    due: Mapping[str, str] | None = None,
) -> MigrationPlan:
    """Make each migration in `names` run once, unless it has succeeded and `due` has no reason for it."""
    services = dict(specs.services)
    reasons = dict[str, str]()
    problems: list[Finding] = []
    current = before.specs
    for name in sorted(names):
        wanted = SwarmService(name, version=0, spec=_run_once(specs.services[name]))
        services[name] = wanted.spec
        problems += _problems(wanted)
        if (live := before.service(name)) is None:
            reasons[name] = "it is new"
        elif not _is_unchanged(wanted, replace(live, spec=_run_once(current[name])), networks):
            reasons[name] = "it has changed"
        elif is_withdrawn(live) or not has_succeeded(live, before):
            reasons[name] = _FAILED
        elif due and due.get(name):
            reasons[name] = due[name]
        elif wanted.is_job:
            reasons[name] = "it is a job, which runs in every deployment"
        if live and name in reasons and not wanted.is_job:
            # Swarm replaces only a task whose template differs, and the old one must not count as the result.
            services[name] = with_force_update(wanted.spec, live.template.get("ForceUpdate", 0) + 1)
    return MigrationPlan(
        replace(specs, services=services),
        # Even an identical update can run one again (`swarm.state.reruns`), so these are not written at all.
        frozenset(names) - reasons.keys(),
        frozenset(name for name, reason in reasons.items() if reason == _FAILED),
        findings=problems,
        reasons=reasons,
    )


def running_migrations(names: Collection[str], state: StackState) -> list[str]:
    """Return the migrations that an update would interrupt."""
    return [
        service.name
        for service in state.services
        if service.name in names
        and may_finish(service)
        and is_under_way(service, state.tasks)
        and any(task.occupies and task.wanted != "shutdown" for task in state.tasks_of(service))
    ]


def unstarted_migrations(names: Collection[str], state: StackState) -> list[str]:
    """Return the migrations whose task Swarm has yet to create or schedule, as just after a write."""
    return [
        service.name
        for service in state.services
        if service.name in names
        and may_finish(service)
        and service.replicas != 0
        and not is_withdrawn(service)
        and _awaits_task([task for task in state.tasks_of(service) if task.id not in state.outdated])
    ]


def _awaits_task(tasks: Sequence[ServiceTask]) -> bool:
    return not tasks or any(task.state in {"new", "pending"} and task.wanted != "shutdown" for task in tasks)


def _may_run_once(service: SwarmService) -> bool:
    """Return whether the file leaves it open that the service runs once in a deployment."""
    condition = (service.template.get("RestartPolicy") or {}).get("Condition")
    return condition != "any" and LABEL_JOB_SCHEDULE not in service.labels


def _run_once(spec: Raw) -> Raw:
    """Apply Compose's default of no restart, instead of Swarm's, which repeats the task forever."""
    policy = spec["TaskTemplate"].get("RestartPolicy") or {}
    default_condition = "on-failure" if policy.get("MaxAttempts") else "none"
    condition = policy.get("Condition") or default_condition
    policy = {**policy, "Condition": condition}
    if condition == "on-failure":
        # Within a window, or without a maximum, Swarm would retry it long after the deployment has failed.
        default_restarts = CRASH_LOOP_FAILURES - 1  # The first run is not a restart.
        policy["MaxAttempts"] = policy.get("MaxAttempts") or default_restarts
        policy.pop("Window", None)
    template = run_to_completion({**spec["TaskTemplate"], "RestartPolicy": policy})
    spec = {**spec, "TaskTemplate": fail_when_stopped(template)}
    if SwarmService(id="", version=0, spec=spec).is_job:
        return spec
    return {
        **spec,
        # A drain then waits for it, as it does for a job.
        "Labels": {LABEL_DRAIN_RULE: "hold", **(spec.get("Labels") or {})},
        # Swarm counts even a successful exit as a failed update, and a rollback would run the old migration.
        "UpdateConfig": {**(spec.get("UpdateConfig") or {}), "FailureAction": "continue"},
    }


def _problems(service: SwarmService) -> Iterator[Finding]:
    name = service.name
    if not service.is_job and service.restart_condition == "any":
        cause = f"other services wait for {name} to complete, but its restart policy always restarts it"
        remedy = "Remove `restart`, or set `deploy.restart_policy.condition` to none or on-failure"
        yield Finding("migration-restarts", name, cause, remedy)
    if LABEL_JOB_SCHEDULE in service.labels:
        cause = f"other services wait for {name} to complete, but a scheduled job does not run at deployment"
        remedy = f"Remove its label {LABEL_JOB_SCHEDULE}, or the dependency"
        yield Finding("migration-scheduled", name, cause, remedy)


def _is_unchanged(wanted: SwarmService, live: SwarmService, networks: Mapping[str, Raw]) -> bool:
    def settings(service: SwarmService) -> object:
        placement = by_path(service.template.get("Placement") or {})
        labels = {key: value for key, value in service.labels.items() if key not in _OWN_LABELS}
        # A withdrawal sets the live count to 0, which is not a change of the file.
        replicas = None if is_withdrawn(live) else service.replicas
        return service.is_job, replicas, labels, placement

    return settings(wanted) == settings(live) and not replaces_tasks(wanted.spec, live.spec, networks)


def has_succeeded(service: SwarmService, stack: StackState) -> bool:
    state = service_state(service, stack.tasks)
    finished = [
        slot for slot in state.slots if slot.phase is Phase.FINISHED and slot.task.id not in stack.outdated
    ]
    if not finished and service.replicas != 0:
        return False
    return len(finished) >= state.desired
