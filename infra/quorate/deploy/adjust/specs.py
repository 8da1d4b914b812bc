"""Decide the specs that restart or scale services. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from quorate.contract.labels import LABEL_APP_PREFIX
from quorate.deploy.findings import Finding
from quorate.deploy.plan.followed_pins import runs_to_completion
from quorate.deploy.scaled_counts import released_settings, with_scaled_count
from quorate.deploy.write.adoption import with_new_tasks
from quorate.deploy.written_data import written_data
from quorate.errors import Failed
from quorate.scaling.scale_labels import scale_labels
from quorate.suggestions import command_line, suggest, suggest_services
from quorate.swarm.rules.local_data import named_mounts
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.followed_pins import followed_pin
from quorate.swarm.state.held_services import held_reason, is_held
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.paused_services import is_paused, paused_reason
from quorate.swarm.state.pins import pin_of, starts_first
from quorate.swarm.state.service_state import Phase, is_periodic, service_state
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK, StackState

Adjustment = Callable[[StackState, Collection[str]], Mapping[str, Raw]]
"""Takes the stack and the names of its migrations, and returns the specs to write."""


def restart_specs(names: Sequence[str], state: StackState, migrations: Collection[str]) -> dict[str, Raw]:
    """Replace the tasks of the named services, or of all that keep running."""
    specs = {}
    for service in named_services(state, names):
        if is_paused(service.spec):
            raise Failed(f"cannot restart {service.name}: {paused_reason()}")
        reason = _why_job(service, state, migrations)
        if is_held(service.spec):
            reason = held_reason(service.spec)
        if not reason and service.replicas == 0:
            reason = f"it has no replicas. Run {suggest('cluster replicas', f'{service.name}=1')}"
        if reason and not names:
            continue
        reason = reason or _why_unsettled(service, state)
        if reason:
            raise Failed(f"cannot restart {service.name}: {reason}")
        specs[service.name] = with_new_tasks(state.specs[service.name], service, state)
    if not specs:
        raise Failed(f"the stack has only jobs and stopped services. See {suggest_services()}")
    return specs


def scale_specs(counts: Mapping[str, int], state: StackState, migrations: Collection[str]) -> dict[str, Raw]:
    """Give each named service its count."""
    specs = {}
    for service in named_services(state, list(counts)):
        count = counts[service.name]
        spec = with_scaled_count(state.specs[service.name], count)
        reason = _why_job(service, state, migrations) or _why_unscalable(service, spec, count)
        if not reason and count != 0:
            reason = _why_unsettled(service, state)
        if reason:
            raise Failed(f"cannot scale {service.name} to {count}: {reason}")
        specs[service.name] = spec
    return specs


def named_services(state: StackState, names: Sequence[str]) -> list[SwarmService]:
    """Return the named services, or all of the stack's."""
    services = {service.name: service for service in state.services if not service.run_of}
    for name in names:
        if name not in services:
            raise Failed(f"{name} is no longer deployed. See {suggest_services()}")
    return [services[name] for name in sorted(set(names or services))]


def volume_findings(specs: Mapping[str, Raw]) -> Iterator[Finding]:
    """Report the services whose new tasks could miss their data or share it."""
    for name, spec in specs.items():
        service = SwarmService(name, version=0, spec=spec)
        if service.replicas == 0:
            continue
        local = named_mounts(service)
        follows_pin = any(followed_pin(spec))
        stays_on_node = bool(pin_of(spec)) or follows_pin or service.is_global
        if local and not stays_on_node:
            yield Finding("not-pinned", name, f"{name} could start on a node without the data of {local[0]}")
        if written_data(spec).intersection(local) and starts_first(spec):
            cause = f"{name} updates start-first, so two tasks could write to {local[0]}"
            yield Finding("pin-start-first", name, cause)


def _why_job(service: SwarmService, state: StackState, migrations: Collection[str]) -> str:
    finished = service_state(service, state.tasks).count(Phase.FINISHED) > 0 or is_done(service)
    if runs_to_completion(service, migrations) or is_periodic(service) or finished:
        return f"it is a job or a migration, and would run again. For that, use `{_run_command(service)}`"
    return ""


def _run_command(service: SwarmService) -> str:
    if _is_released(service) or (service.is_job and not is_migration(service)):
        return command_line("cluster run", service.name)
    rerun = ["--rerun", service.name] if is_migration(service) else []
    return command_line("cluster deploy", service.labels[LABEL_STACK], "FILE", *rerun)


def _is_released(service: SwarmService) -> bool:
    """Return whether `quorate deploy` has deployed the service."""
    return any(key.startswith(LABEL_APP_PREFIX) for key in service.labels)


def _why_unscalable(service: SwarmService, spec: Raw, count: int) -> str:
    if is_held(service.spec):
        return held_reason(service.spec)
    if is_paused(service.spec):
        return paused_reason()
    if service.is_global:
        return "it runs one task on each node. Change `deploy.mode` in the Compose file"
    if scale_labels(service.labels):
        return "it is autoscaled. Change its quorate.scale.* labels instead"
    grows = count > (service.replicas or 0)
    if grows and count > 1:
        local = ", ".join(named_mounts(SwarmService(id="", version=0, spec=spec)))
        if local:
            return f"its replicas would each write to {local}, or to an empty copy. Use shared storage"
    return ""


def _why_unsettled(service: SwarmService, state: StackState) -> str:
    """Any write resumes a paused update, which would replace the tasks that still work."""
    running = (task for task in state.tasks_of(service) if task.stays and task.id in state.outdated)
    wanted = released_settings(service.template)
    if all(released_settings(task.template) == wanted for task in running):
        return ""
    if _is_released(service):
        return f"its last release has not finished. Run {suggest('deploy')} or {suggest('rollback')} first"
    return (
        "its last update has not finished. Deploy the stack again first, or roll back to one of "
        f"{suggest('cluster deploy', service.labels[LABEL_STACK], '--revisions')}"
    )
