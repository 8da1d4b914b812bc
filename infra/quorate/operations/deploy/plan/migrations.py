"""Plan a stack's migrations: the services that others need to have completed. This module performs no I/O.

A job runs in every deployment. Any other migration runs unless its current spec has already succeeded.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from quorate.compat.merged_fields import merged_fields
from quorate.contract.labels import LABEL_DRAIN_RULE, LABEL_JOB_SCHEDULE
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.plan.preview import ServiceChange, replaces_tasks
from quorate.operations.deploy.stack_specs import StackSpecs, with_force_update
from quorate.swarm.state.reruns import may_finish
from quorate.swarm.state.service_state import CRASH_LOOP_FAILURES, Phase, service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, by_path


@merged_fields("findings", "specs completed repeated problems")
@dataclass(frozen=True)
class MigrationPlan:
    """The specs to deploy.

    `completed` names the migrations to leave alone, and `repeated` unchanged ones that have not succeeded.
    """

    specs: StackSpecs
    completed: frozenset[str] = frozenset()
    repeated: frozenset[str] = frozenset()
    findings: Sequence[Finding] = field(default=(), kw_only=True)

    def describe(self, change: ServiceChange) -> ServiceChange:
        """Correct a change that was found by comparing files."""
        if change.service in self.completed:
            return ServiceChange(change.service, "unchanged")
        if change.service in self.repeated:
            return ServiceChange(change.service, "update", (*change.details, "its last run did not succeed"))
        return change


def plan_migrations(
    specs: StackSpecs, names: Collection[str], before: StackState, networks: Mapping[str, Raw]
) -> MigrationPlan:
    """Make each migration in `names` run once, unless it has already succeeded."""
    services, completed, repeated = dict(specs.services), set(), set()
    problems: list[Finding] = []
    existing, current = {service.name: service for service in before.services}, before.specs
    for name in sorted(names):
        wanted = SwarmService(name, 0, _run_once(specs.services[name]))
        services[name] = wanted.spec
        problems += _problems(wanted)
        if (live := existing.get(name)) is None:
            continue
        unchanged = _is_unchanged(wanted, replace(live, spec=current[name]), networks)
        if unchanged and not _has_succeeded(live, before):
            repeated.add(name)
        if wanted.is_job:
            continue
        if unchanged and name not in repeated:
            # Even an identical update can run it again (`swarm.state.reruns`), so it is not written at all.
            completed.add(name)
        else:
            # Swarm replaces only a task whose template differs, and the old one must not count as the result.
            services[name] = with_force_update(wanted.spec, live.template.get("ForceUpdate", 0) + 1)
    return MigrationPlan(
        replace(specs, services=services), frozenset(completed), frozenset(repeated), findings=problems
    )


def running_migrations(names: Collection[str], state: StackState) -> list[str]:
    """Return the migrations that an update would interrupt. One that keeps failing does not count."""
    return [
        service.name
        for service in state.services
        if service.name in names
        and may_finish(service)
        and any(
            slot.task.occupies and slot.task.wanted != "shutdown" and len(slot.failures) < CRASH_LOOP_FAILURES
            for slot in service_state(service, state.tasks).slots
        )
    ]


def unstarted_migrations(names: Collection[str], state: StackState) -> list[str]:
    """Return the migrations whose task Swarm has yet to create or schedule, as just after a write."""
    return [
        service.name
        for service in state.services
        if service.name in names
        and may_finish(service)
        and service.replicas != 0
        and _awaits_task([task for task in state.tasks_of(service) if task.id not in state.outdated])
    ]


def _awaits_task(tasks: Sequence[ServiceTask]) -> bool:
    return not tasks or any(task.state in {"new", "pending"} and task.wanted != "shutdown" for task in tasks)


def _run_once(spec: Raw) -> Raw:
    """Apply Compose's default of no restart, instead of Swarm's, which repeats the task forever."""
    policy = spec["TaskTemplate"].get("RestartPolicy") or {}
    condition = policy.get("Condition") or ("on-failure" if policy.get("MaxAttempts") else "none")
    spec = {
        **spec,
        "TaskTemplate": {**spec["TaskTemplate"], "RestartPolicy": {**policy, "Condition": condition}},
    }
    if SwarmService("", 0, spec).is_job:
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
        return service.is_job, service.replicas, service.labels, placement

    return settings(wanted) == settings(live) and not replaces_tasks(wanted.spec, live.spec, networks)


def _has_succeeded(service: SwarmService, stack: StackState) -> bool:
    state = service_state(service, stack.tasks)
    finished = [s for s in state.slots if s.phase is Phase.FINISHED and s.task.id not in stack.outdated]
    return len(finished) >= state.desired and (bool(finished) or service.replicas == 0)
